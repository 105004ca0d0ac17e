// Clusters and their endpoints. Each part of a split is a weighted locality, so a split changes only the endpoints.
#include "client/agent/xds/names.h"
#include "client/agent/xds/resources.h"
#include "client/agent/xds/transport.h"

namespace sluice::agent::xds {
namespace {

/// Envoy and gRPC would fail all calls beyond 1,024 at a time.
constexpr std::uint32_t kMostCalls = 1'000'000;
constexpr std::chrono::milliseconds kLongestConnect{3'500};
/// The caller must close an idle connection first, or a call can meet the close. Some programs wait for only 1 s.
constexpr std::chrono::milliseconds kIdleToProgram{750}, kIdleInMesh{50'000};

Proto percent_of(double value) { return Proto().real(percent::kValue, value); }

Proto envoy_limits() {
  // All calls at a dead instance need their retry at the same moment.
  constexpr std::uint32_t kFreeRetries = 1'000;
  const Proto budget = Proto()
                           .message(retry_budget::kBudgetPercent, percent_of(20))
                           .wrapped(retry_budget::kMinRetryConcurrency, kFreeRetries);
  const Proto limits = Proto()
                           .wrapped(thresholds::kMaxConnections, kMostCalls)
                           .wrapped(thresholds::kMaxPendingRequests, kMostCalls)
                           .wrapped(thresholds::kMaxRequests, kMostCalls)
                           .message(thresholds::kRetryBudget, budget);
  return Proto().message(circuit_breakers::kThresholds, limits);
}

Proto ejection(std::uint32_t most_percent) {
  return Proto()
      .duration(outlier_detection::kInterval, std::chrono::seconds(2))
      .duration(outlier_detection::kBaseEjectionTime, std::chrono::seconds(10))
      .duration(outlier_detection::kMaxEjectionTime, std::chrono::seconds(30))
      .wrapped(outlier_detection::kMaxEjectionPercent, most_percent)
      .wrapped(outlier_detection::kEnforcingSuccessRate, 0);
}

Proto discovered_cluster(const Options& options, std::string_view service, bool tls) {
  Proto made = Proto()
                   .text(cluster::kName, cluster_name(service, tls))
                   .number(cluster::kType, cluster::kEds)
                   .message(cluster::kEdsClusterConfig, Proto().message(eds_cluster_config::kEdsConfig, from_agent()));
  if (tls) made.message(cluster::kTransportSocket, client_tls(options, service));
  return made;
}

Proto callers_version() {
  const Proto both = Proto()
                         .message(same_http::kHttpProtocolOptions, http1_options())
                         .message(same_http::kHttp2ProtocolOptions, http2_options());
  return Proto().message(upstream_http::kUseDownstreamProtocolConfig, both);
}

Proto only_http2() {
  return Proto().message(upstream_http::kExplicitHttpConfig,
                         Proto().message(fixed_http::kHttp2ProtocolOptions, http2_options()));
}

Proto with_http(Proto made, Proto protocol, std::chrono::milliseconds longest_idle) {
  protocol.message(upstream_http::kCommonHttpProtocolOptions,
                   http_options(longest_idle).wrapped(http::kMaxResponseHeadersKb, kMostHeadKiB));
  return made.duration(cluster::kConnectTimeout, kLongestConnect)
      .message(cluster::kCircuitBreakers, envoy_limits())
      .any_entry(cluster::kTypedExtensionProtocolOptions, upstream_http::kMessage, upstream_http::kMessage, protocol);
}

Proto endpoint_of(const Member& member) {
  Proto at = Proto().message(endpoint::kAddress, tcp_address(member.addresses.front(), member.port));
  for (std::size_t nth = 1; nth < member.addresses.size(); ++nth)
    at.message(endpoint::kAdditionalAddresses,
               Proto().message(additional_address::kAddress, tcp_address(member.addresses[nth], member.port)));
  return Proto().message(lb_endpoint::kEndpoint, at).wrapped(lb_endpoint::kLoadBalancingWeight, member.weight);
}

}  // namespace

std::string cluster_name(std::string_view service, bool tls) {
  return std::string(tls ? kMeshClusterPrefix : kPlainClusterPrefix).append(service);
}

Proto envoy_cluster(const Options& options, std::string_view service, bool tls) {
  // Envoy's panic ignores the split and the ejections. So it begins only when no other instance is left.
  const Proto balancing = Proto()
                              .message(common_lb_config::kHealthyPanicThreshold, percent_of(1))
                              .message(common_lb_config::kLocalityWeightedLbConfig, {})
                              .duration(common_lb_config::kUpdateMergeWindow, {});
  // Envoy checks the share that it would have after the ejection, so 34 % permits one of three.
  const Proto outliers = ejection(34)
                             .wrapped(outlier_detection::kEnforcingConsecutive5xx, 0)
                             .wrapped(outlier_detection::kEnforcingConsecutiveGatewayFailure, 100);
  const Proto probes = Proto()
                           .wrapped(tcp_keepalive::kKeepaliveTime, kProbeAfterSeconds)
                           .wrapped(tcp_keepalive::kKeepaliveInterval, kProbeEverySeconds)
                           .wrapped(tcp_keepalive::kKeepaliveProbes, kMostProbes);
  return with_http(discovered_cluster(options, service, tls), callers_version(), tls ? kIdleInMesh : kIdleToProgram)
      .number(cluster::kLbPolicy, cluster::kLeastRequest)
      .message(cluster::kCommonLbConfig, balancing)
      .message(cluster::kOutlierDetection, outliers)
      .message(cluster::kUpstreamConnectionOptions, Proto().message(connection_options::kTcpKeepalive, probes));
}

Proto grpc_cluster(const Options& options, std::string_view service, bool tls, std::size_t ejectable) {
  constexpr std::uint32_t kFewestInstances = 3, kFewestCalls = 10;
  const Proto limits = Proto().wrapped(thresholds::kMaxRequests, kMostCalls);
  Proto made = discovered_cluster(options, service, tls)
                   .number(cluster::kLbPolicy, cluster::kRoundRobin)
                   .message(cluster::kCircuitBreakers, Proto().message(circuit_breakers::kThresholds, limits));
  // gRPC has no panic, so the ejections must end before an ejected instance is the last one.
  if (ejectable < kFewestInstances) return made;
  // gRPC checks the share before the ejection, so 34 % would permit two of three.
  return made.message(cluster::kOutlierDetection,
                      ejection(33)
                          .wrapped(outlier_detection::kEnforcingFailurePercentage, 100)
                          .wrapped(outlier_detection::kFailurePercentageMinimumHosts, kFewestInstances)
                          .wrapped(outlier_detection::kFailurePercentageRequestVolume, kFewestCalls));
}

Proto program_cluster(const Options& options, std::string_view name) {
  const Part only{.members = {{{options.program_host}, options.program_port}}};
  return with_http(Proto().text(cluster::kName, name), name == kGrpcProgramCluster ? only_http2() : callers_version(),
                   kIdleToProgram)
      .message(cluster::kLoadAssignment, endpoints_of(name, {only}));
}

Proto endpoints_of(std::string_view cluster, const std::vector<Part>& parts) {
  // With this factor, a part keeps its whole share until Envoy has ejected its last member.
  constexpr std::uint32_t kCapacityPercent = 100'000;
  Proto made =
      Proto()
          .text(load_assignment::kClusterName, cluster)
          .message(load_assignment::kPolicy, Proto().wrapped(load_policy::kOverprovisioningFactor, kCapacityPercent));
  for (const Part& part : parts) {
    const std::string name = "part-" + std::to_string(part.index);
    Proto group = Proto()
                      .message(locality_endpoints::kLocality, Proto().text(locality::kSubZone, name))
                      .wrapped(locality_endpoints::kLoadBalancingWeight, part.weight);
    for (const Member& member : part.members) group.message(locality_endpoints::kLbEndpoints, endpoint_of(member));
    made.message(load_assignment::kEndpoints, group);
  }
  return made;
}

}  // namespace sluice::agent::xds
