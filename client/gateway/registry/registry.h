// Serves the OCI distribution API 1.1 at the ports of --registry, from the bucket `oci`.
//
// Invariants: all state is in the bucket, so one push may use several gateways. A caller reaches an object only through a
// row of a repository for which it has the right. Thread safety: the loop's thread. All calls end before it. Owner: Gateway.
#pragma once

#include <memory>

#include "client/gateway/routing/admission.h"

namespace sluice::gateway::registry {

class Registry {
 public:
  /// `started` is called when has_started() becomes true.
  static std::unique_ptr<Registry> make(Desk& desk, Admission& admission, const FollowedKeys& auth,
                                        UniqueFunction<void()> started);
  virtual ~Registry() = default;

  /// Whether it has tried to open its bucket. A script can change the bucket as soon as the gateway is ready.
  virtual bool has_started() const = 0;
  virtual void serve(web::Exchange& exchange) = 0;
  virtual void add_figures(Figures& figures) = 0;
};

}  // namespace sluice::gateway::registry
