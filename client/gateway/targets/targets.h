// Makes the targets of routes with --service, --request, --publish and --check, and has what they share.
// Thread safety: the loop's thread. It outlives its targets. Owner: Routes.
#pragma once

#include <memory>
#include <string>

#include "client/gateway/base/shared_by_name.h"
#include "client/gateway/targets/backend.h"
#include "client/gateway/targets/budget.h"
#include "client/gateway/visits/live_route.h"
#include "protocol/transport/web/client.h"

namespace sluice::gateway {

struct Targets {
  explicit Targets(const Context& of);
  std::unique_ptr<Target> make(const std::string& name, const Route& route);

  const Context& context;
  web::Pool pool;
  Budget held_bytes, kept_bytes;
  SlowCallers slow_bodies{context.options.bounds.held_bytes};
  std::weak_ptr<MeshIdentity> identity;
  SharedByName<Backend> backends;
  SharedByName<Budget> subjects;  ///< the calls under way
};

std::unique_ptr<Target> make_service_target(Targets& targets, const Route& route);
std::unique_ptr<Target> make_request_target(Targets& targets, const std::string& name, const Route& route);
std::unique_ptr<Target> make_publish_target(Targets& targets, const std::string& name, const Route& route);

/// The request's path and query for the target. With --strip it lacks the route's own path.
std::string target_of(Visit& visit);

}  // namespace sluice::gateway
