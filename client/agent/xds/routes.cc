// Routes. They carry all that changes beside the endpoints: the policy, the choice of the transport, and the callers.
#include <fmt/format.h>

#include "client/agent/xds/names.h"
#include "client/agent/xds/resources.h"
#include "client/agent/xds/transport.h"
#include "protocol/base/words.h"

namespace sluice::agent::xds {
namespace {

constexpr std::uint32_t kRepeats = 2;

Proto any_host() { return Proto().text(virtual_host::kName, "all").text(virtual_host::kDomains, "*"); }
Proto any_path() { return Proto().text(route_match::kPrefix, ""); }
Proto any_grpc_call() { return any_path().message(route_match::kGrpc, {}); }

Proto has_method(std::string_view method) {
  return Proto().text(header_matcher::kName, ":method").message(header_matcher::kStringMatch, exact_text(method));
}

Proto routes_of(std::string_view name, const Proto& host) {
  return Proto().text(route_configuration::kName, name).message(route_configuration::kVirtualHosts, host);
}

Proto route_of(const Proto& match, Field kind, const Proto& action) {
  return Proto().message(route::kMatch, match).message(kind, action);
}

/// Without a timeout, Envoy cuts each call after 15 s.
Proto forward_to(std::string_view cluster, std::chrono::milliseconds timeout = kNoTimeLimit) {
  return Proto().text(route_action::kCluster, cluster).duration(route_action::kTimeout, timeout);
}

/// This limit ends a call of gRPC with DEADLINE_EXCEEDED. The caller's own deadline counts if it is shorter.
Proto forward_grpc_to(std::string_view cluster, std::chrono::milliseconds deadline) {
  Proto action = forward_to(cluster);
  if (deadline == kNoTimeLimit) return action;
  return action.message(route_action::kMaxStreamDuration,
                        Proto().duration(max_stream_duration::kMaxStreamDuration, deadline));
}

Proto envoy_retries(bool may_repeat) {
  constexpr std::uint32_t kReconnects = 4;
  constexpr std::uint32_t kChoices = 100;  // the only other instance may have 1 % of the split
  const std::string unreached = "connect-failure,refused-stream,reset-before-request,retriable-headers";
  const Proto elsewhere = Proto()
                              .text(retry_host_predicate::kName, "envoy.retry_host_predicates.previous_hosts")
                              .any(retry_host_predicate::kTypedConfig, previous_hosts::kMessage, {});
  Proto made =
      Proto()
          .text(retry_policy::kRetryOn,
                may_repeat ? unreached + ",reset,retriable-status-codes,unavailable" : unreached)
          .wrapped(retry_policy::kNumRetries, may_repeat ? kRepeats : kReconnects)
          .message(retry_policy::kRetryHostPredicate, elsewhere)
          .number(retry_policy::kHostSelectionRetryMaxAttempts, kChoices)
          .message(retry_policy::kRetriableHeaders,
                   Proto().text(header_matcher::kName, kUnreachedHeader).number(header_matcher::kPresentMatch, true));
  if (may_repeat) made.number(retry_policy::kRetriableStatusCodes, 503);
  return made;
}

Proto envoy_host(std::string_view cluster, const ServicePolicy& policy) {
  Proto host = any_host()
                   .message(virtual_host::kRetryPolicy, envoy_retries(policy.retry))
                   .text(virtual_host::kResponseHeadersToRemove, kUnreachedHeader);
  if (policy.deadline != kNoTimeLimit)
    host.message(virtual_host::kRoutes,
                 route_of(any_grpc_call(), route::kRoute, forward_grpc_to(cluster, policy.deadline)));
  return host.message(virtual_host::kRoutes, route_of(any_path(), route::kRoute, forward_to(cluster, policy.deadline)));
}

/// A program may close an idle connection just when a call arrives. Only the policy may repeat a call that was sent.
Proto forward_to_program() {
  const Proto unsent =
      Proto().text(retry_policy::kRetryOn, "reset-before-request").wrapped(retry_policy::kNumRetries, 1);
  return forward_to(kProgramCluster).message(route_action::kRetryPolicy, unsent);
}

Proto answering_route(std::uint32_t status, const std::string& why) {
  const Proto answer = Proto()
                           .number(direct_response::kStatus, status)
                           .message(direct_response::kBody, Proto().text(data_source::kInlineString, why + "\n"));
  return route_of(any_path(), route::kDirectResponse, answer);
}

Proto refusing_host(const std::string& why) {
  return any_host().message(virtual_host::kRoutes, answering_route(403, why));
}

Proto host_for(const std::vector<MeshCaller>& callers) {
  return any_host().any_entry(virtual_host::kTypedPerFilterConfig, kRbacFilter, rbac_per_route::kMessage,
                              Proto().message(rbac_per_route::kRbac, admit_only(callers)));
}

/// gRPC sends calls only to connected instances, so it needs no rule for a failed connect.
Proto grpc_host(std::string_view cluster, const ServicePolicy& policy) {
  Proto action = forward_grpc_to(cluster, policy.deadline);
  if (policy.retry)
    action.message(route_action::kRetryPolicy,
                   Proto().text(retry_policy::kRetryOn, "unavailable").wrapped(retry_policy::kNumRetries, kRepeats));
  return any_host().message(virtual_host::kRoutes, route_of(any_path(), route::kRoute, action));
}

}  // namespace

std::string routes_name(std::string_view service) { return std::string(kOutboundPrefix) + lower_cased(service); }

Proto grpc_routes(std::string_view service, const Destination& destination, const ServicePolicy& policy) {
  // Go fails calls for a moment if a route leads to a cluster that is new to it. So a second route, which no call
  // reaches, names the other cluster ahead of the change.
  const bool tls = destination.tls || (destination.leaves_mesh && !destination.mesh.empty());
  Proto host = grpc_host(cluster_name(service, tls), policy);
  if (!destination.tls && !(tls ? destination.plain : destination.mesh).empty())
    host.message(virtual_host::kRoutes, route_of(any_path(), route::kRoute, forward_to(cluster_name(service, !tls))));
  return routes_of(routes_name(service), host);
}

Proto envoy_routes(std::string_view service, const Destination& destination) {
  if (!destination.refusal.empty()) return routes_of(routes_name(service), refusing_host(destination.refusal));
  return routes_of(routes_name(service), envoy_host(cluster_name(service, destination.tls), destination.policy));
}

Proto admit_only(const std::vector<MeshCaller>& callers) {
  Proto rules = Proto().number(rbac::kAction, rbac::kAllow);
  for (const MeshCaller& caller : callers) {
    const Proto name = Proto().message(authenticated::kPrincipalName, exact_text(caller.spiffe_id));
    rules.entry(rbac::kPolicies, caller.name,
                Proto()
                    .message(rbac_policy::kPermissions, Proto().number(permission::kAny, true))
                    .message(rbac_policy::kPrincipals, Proto().message(principal::kAuthenticated, name)));
  }
  return Proto().message(rbac_filter::kRules, rules);
}

Proto closed_inbound_routes(const std::vector<MeshCaller>& callers) {
  return routes_of(kInbound, host_for(callers)
                                 .message(virtual_host::kResponseHeadersToAdd, set_header(kUnreachedHeader, "1"))
                                 .message(virtual_host::kRoutes, answering_route(503, "This instance stops.")));
}

Proto inbound_routes(Mode mode, const std::vector<MeshCaller>& callers) {
  Proto host = host_for(callers);
  if (mode == Mode::grpc)
    return routes_of(kInbound,
                     host.message(virtual_host::kRoutes, route_of(any_path(), route::kNonForwardingAction, {})));
  // CGI, WSGI and PHP take these spellings for one name.
  for (const char* name : {"sluice-peer", "sluice_peer", "sluice.peer"})
    host.text(virtual_host::kRequestHeadersToRemove, name);
  // The policy that has admitted the caller has the caller's name.
  const std::string peer = fmt::format("%DYNAMIC_METADATA({}:enforced_effective_policy_id)%", kRbacFilter);
  host.message(virtual_host::kRequestHeadersToAdd, set_header("sluice-peer", peer))
      .text(virtual_host::kResponseHeadersToRemove, kUnreachedHeader)
      .text(virtual_host::kResponseHeadersToRemove, kProxyErrorHeader)
      .message(virtual_host::kRoutes, route_of(any_grpc_call(), route::kRoute, forward_to(kGrpcProgramCluster)))
      .message(virtual_host::kRoutes, route_of(any_path(), route::kRoute, forward_to_program()));
  return routes_of(kInbound, host);
}

Proto metrics_routes() {
  constexpr const char* kAdminPath = "/stats/prometheus";
  const Proto action =
      forward_to(kAdminCluster, std::chrono::seconds(30)).text(route_action::kPrefixRewrite, kAdminPath);
  Proto host = any_host();
  for (const char* path : {"/metrics", kAdminPath})
    host.message(virtual_host::kRoutes,
                 route_of(Proto().text(route_match::kPath, path).message(route_match::kHeaders, has_method("GET")),
                          route::kRoute, action));
  return routes_of(kMetricsListener, host);
}

}  // namespace sluice::agent::xds
