// Decides whether the callers of a service use the mesh's TLS, and which endpoint of an instance they call. The library
// and the broker share this rule, so agents, gateways, the command line and the console agree. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

namespace sluice {

inline constexpr std::string_view kMeshEndpointName = "mesh";
inline constexpr std::uint32_t kLongestCallDeadlineMs = 24 * 3'600'000;

/// The field `mesh` of a service's policy. The protocol and the library's MeshPolicy have the same numbers.
enum class MeshSwitch : std::uint8_t { unset, on, off };
inline constexpr std::array<std::string_view, 3> kMeshSwitchNames = {"unset", "on", "off"};

/// A client writes this in place of a policy to have the broker turn `unset` into `on`. It is never stored.
inline constexpr std::string_view kSettleMeshJson = R"({"mesh":"settle"})";

/// With TLS, callers use `mesh`. Otherwise they use the first endpoint, unless it is `mesh`: a later one has another
/// purpose, such as metrics. nullptr: the instance gets no such calls.
template <class Place>
const Place* endpoint_to_call(const std::vector<Place>& endpoints, bool tls) {
  for (const Place& one : endpoints) {
    if ((one.name == kMeshEndpointName) == tls) return one.port == 0 ? nullptr : &one;
    if (!tls) break;
  }
  return nullptr;
}

/// Whether an instance takes calls, but not those of the mesh.
template <class Place>
bool is_outside_mesh(const std::vector<Place>& endpoints) {
  return endpoint_to_call(endpoints, true) == nullptr && endpoint_to_call(endpoints, false) != nullptr;
}

/// The numbers of a service's instances. An instance without a port gets no calls, so it is neither inside nor outside.
struct MeshCensus {
  int inside = 0, outside = 0;        ///< with and without a `mesh` endpoint, in all states
  int up_inside = 0, up_outside = 0;  ///< those of them that are up
  int up_plain = 0;                   ///< those that are up, and have an endpoint for plaintext

  /// `change` is 1 for an instance that comes, and -1 for one that goes.
  template <class Place>
  void count(const std::vector<Place>& endpoints, bool is_up, int change = 1) {
    const bool has_mesh = endpoint_to_call(endpoints, true) != nullptr;
    const bool has_plain = endpoint_to_call(endpoints, false) != nullptr;
    if (!has_mesh && !has_plain) return;
    (has_mesh ? inside : outside) += change;
    if (is_up) (has_mesh ? up_inside : up_outside) += change;
    if (is_up && has_plain) up_plain += change;
  }

  bool tls(MeshSwitch mesh) const {
    if (mesh != MeshSwitch::unset) return mesh != MeshSwitch::off;
    return up_outside == 0 && (inside != 0 || outside == 0);
  }
  /// Whether the service has anything to do with the mesh.
  bool concerns_mesh(MeshSwitch mesh) const { return mesh != MeshSwitch::unset || inside != 0; }
  /// Whether instances are up, and the policy keeps the callers from all of them.
  bool is_cut_off(MeshSwitch mesh) const {
    return up_inside + up_outside != 0 && (tls(mesh) ? up_inside : up_plain) == 0;
  }
};

}  // namespace sluice
