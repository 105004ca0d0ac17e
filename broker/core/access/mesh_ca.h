// The CAs of the mesh, and the steps of a rotation:
//
//   next                 signing                 retired
//     |---- one wait -----|---- up to 9 years -----|---- one wait ----| removed
//
// Peers trust a CA in all three stages. A wait lasts as long as a certificate, or kShortMeshWait in a hurry.
// All CAs are in the row `key/mesh-ca` of `_auth`, so of two conditional writes only one succeeds. Their private keys
// are the rows `secret/key/mesh-ca-ID`. Earlier releases ignore rows with such keys, and no backup has them.
//
// Invariants: one CA signs, unless there is none. At most one is next. Pure.
#pragma once

#include <vector>

#include "broker/core/access/rows.h"
#include "protocol/base/clock.h"

namespace sluice::broker {

inline constexpr std::string_view kMeshCaKey = "key/mesh-ca";
inline constexpr Millis kMeshCaLife = std::chrono::days(3'652), kMeshCaSignsFor = std::chrono::days(3'287);
/// A certificate is valid from so long before it is made, for peers whose clocks are behind.
inline constexpr Millis kMeshBackdating = std::chrono::minutes(5);
/// It is enough for all connected clients to write their files, and for their programs to read these.
inline constexpr Millis kShortMeshWait = std::chrono::seconds(5);
inline constexpr std::size_t kMostMeshCas = 4;

struct MeshCa {
  enum class Stage : std::uint8_t { next, signing, retired };
  std::string id = {};
  std::string certificate_pem = {};
  std::int64_t created_ms = 0;
  Stage stage = Stage::next;
  std::int64_t until_ms = 0;  ///< the planned end of the stage
  bool hurries = false;       ///< its wait is short

  WallTime valid_from() const { return WallTime(created_ms) - kMeshBackdating; }
  WallTime expiry() const { return WallTime(created_ms) + kMeshCaLife; }
  /// Its name in AuthView::sealed_keys().
  std::string key_name() const { return "mesh-ca-" + id; }
  friend bool operator==(const MeshCa&, const MeshCa&) = default;
};
std::string_view stage_name(MeshCa::Stage stage);

/// In these functions `wait` is the lifetime of a certificate.
struct MeshCas {
  std::string domain = {};       ///< it stays, even if a recovery gives the cluster another id
  std::vector<MeshCa> all = {};  ///< the oldest first

  /// nullptr: no CA is in this stage.
  const MeshCa* in(MeshCa::Stage stage) const;
  /// The first CA signs at once. A later one is next, and replaces another that is. Errors: limit_reached (never in a hurry).
  base::Result<void> add(MeshCa made, WallTime now, Millis wait);
  /// Ends the waits that are over. A CA takes only one step, however late the call is.
  void advance(WallTime now, Millis wait);
  friend bool operator==(const MeshCas&, const MeshCas&) = default;
};

/// The cluster's id in hexadecimal digits, because SPIFFE forbids capitals.
std::string mesh_domain_of(std::string_view cluster_id);

std::string encode_row(const MeshCas& cas);
/// Errors: invalid_argument.
base::Result<MeshCas> decode_mesh_cas(std::string_view value);

}  // namespace sluice::broker
