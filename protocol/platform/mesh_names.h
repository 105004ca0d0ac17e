// The names in the mesh's certificates. Pure.
#pragma once

#include <string>
#include <string_view>

#include "protocol/base/words.h"
#include "protocol/platform/label.h"

namespace sluice {

/// The common name of each user's certificate. It lacks the user's name, because TLS clients would take that for a
/// host's name in a certificate without services.
inline constexpr std::string_view kMeshUserSubject = "Sluice mesh user";
inline constexpr std::size_t kMostIdentityServices = 64;

inline std::string spiffe_id_of(std::string_view domain, std::string_view user) {
  return std::string("spiffe://").append(domain).append("/user/").append(user);
}

/// Whether SPIFFE allows a user's name as a part of a path.
constexpr bool fits_spiffe(std::string_view user) {
  return user != "." && user != ".." && user.find('@') == std::string_view::npos;
}

inline std::string mesh_host_of(std::string_view service) { return lower_cased(service) + ".service.sluice"; }

/// Errors: invalid_argument.
template <class Names>
base::Result<void> check_mesh_services(const Names& services) {
  if (static_cast<std::size_t>(services.size()) > kMostIdentityServices)
    return fail(Errc::invalid_argument, "an identity has at most 64 services: make several identities");
  for (const std::string& service : services) {
    if (auto legal = check_service_labels(service); !legal) return legal;
    if (service.find_first_of(":#") != std::string::npos)
      return fail(Errc::invalid_argument,
                  "the service '" + service +
                      "' can't be in the mesh, because a name in a certificate has no ':' or '#': "
                      "use '.' or '-' instead");
  }
  return {};
}

}  // namespace sluice
