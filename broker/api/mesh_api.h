// The mesh's CA and callers, as listeners see them. AuthView::mesh() has the bundle.
// Thread safety: every thread has a MeshApi. Its calls and callbacks are on that thread, and `done` may be called inside
// the call.
#pragma once

#include "broker/api/caller.h"
#include "broker/core/access/mesh_callers.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

struct CertificateRequest {
  std::string public_key;  ///< a SubjectPublicKeyInfo in DER
  std::vector<std::string> services;
};
struct MeshCertificate {
  std::string pem, authority_id;
  Millis lifetime{0};
  WallTime expiry{0};
};

class MeshApi {
 public:
  using Done = UniqueFunction<void(Result<void>)>;
  using Certified = UniqueFunction<void(Result<MeshCertificate>)>;

  /// The first call makes the CA. Errors: unauthenticated, unauthorized, invalid_argument, unsupported, busy, not_ready.
  virtual void certify(const CallerPtr& caller, CertificateRequest request, Certified done) = 0;
  /// Adds a successor of the CA. Errors: unauthorized, unsupported, limit_reached, busy, not_ready.
  virtual void rotate(const CallerPtr& caller, bool hurries, Done done) = 0;
  /// Calls `done` when this thread's view of `_auth` has all writes that any node had before the call. Errors: not_ready.
  virtual void catch_up(Done done) = 0;
  virtual Millis certificate_lifetime() const = 0;
  /// A handler checks a right before it returns these.
  MeshCallers::Names callers(std::string_view service) { return callers_.of(service); }

 protected:
  explicit MeshApi(const AuthView& view) : callers_(view) {}
  ~MeshApi() = default;

 private:
  MeshCallers callers_;
};

}  // namespace sluice::broker
