// An identity's file in ClientOptions::cache_dir. There is one for each login and set of services. It is replaced as a
// whole, so key and certificate match even if several processes share it.
// Thread safety: the loop's thread. Owner: Identity::Impl.
#pragma once

#include "client/core/platform/row_cache.h"
#include "protocol/native/mesh.pb.h"

namespace sluice {

struct CachedIdentity {
  std::string key_pem;
  native::pb::Certified certificate;
  WallTime asked_at{0};  ///< for the certificate
  native::pb::MeshDescription mesh;
};

class IdentityCache {
 public:
  /// `services` are ascending.
  IdentityCache(Core& core, const std::vector<std::string>& services);

  /// nullopt: there is no file, or it is damaged or not private.
  std::optional<CachedIdentity> load() const;
  void store(const CachedIdentity& identity);

 private:
  const std::string owner_;  ///< the login and the services; the file's name has only their checksum
  RowCache file_;
};

}  // namespace sluice
