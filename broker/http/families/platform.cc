// The metrics of HTTP, discovery and DNS.
#include "broker/http/families/family.h"

namespace sluice::broker::metrics {
namespace {

MetricFamily http_requests(const FamilySource& source) {
  MetricFamily family{"sluice_http_requests_total", "Requests answered at http.listen.", kCounter, {}};
  for (const auto& [api, stats] : source.node.http.apis)
    for (const auto& [code, count] : stats.requests)
      add_sample(family, {{"api", std::string(api)}, {"code", std::to_string(code)}}, static_cast<double>(count));
  return family;
}
MetricFamily http_times(const FamilySource& source) {
  MetricFamily family{
      "sluice_http_seconds", "Time until a response is made, without blocking queries.", MetricType::Histogram, {}};
  for (const auto& [api, stats] : source.node.http.apis) add_times(family, {"api", std::string(api)}, stats.answer_ns);
  return family;
}
MetricFamily http_connections(const FamilySource& source) {
  MetricFamily family{"sluice_http_connections", "Open connections at http.listen.", kGauge, {}};
  if (!source.node.http.apis.empty()) add_sample(family, {}, static_cast<double>(source.node.http.connections));
  return family;
}
MetricFamily http_evictions(const FamilySource& source) {
  MetricFamily family{"sluice_http_evictions_total", "Connections at http.listen ended to make room.", kCounter, {}};
  if (!source.node.http.apis.empty()) add_sample(family, {}, static_cast<double>(source.node.http.evictions));
  return family;
}

MetricFamily service_instances(const FamilySource& source) {
  MetricFamily family{"sluice_service_instances", "Instances of the first 1,000 services.", kGauge, {}};
  for (const RegistryStats::Service& service : source.node.registry.services)
    for (std::size_t nth = 0; nth < kStateNames.size(); ++nth)
      add_sample(family, {{"service", service.name}, {"state", std::string(kStateNames[nth])}}, service.by_state[nth]);
  return family;
}
MetricFamily rollout_share(const FamilySource& source) {
  MetricFamily family{
      "sluice_rollout_share", "The share of the calls that a rollout gives its version, from 0 to 1.", kGauge, {}};
  for (const SeenRollout& rollout : source.node.registry.rollouts)
    add_sample(family, {{"service", rollout.service}, {"version", rollout.version}}, rollout.percent / 100.0);
  return family;
}
MetricFamily mesh_instances(const FamilySource& source) {
  MetricFamily family{"sluice_mesh_instances",
                      "Instances that are up, inside and outside the mesh, of 1,000 services that use it.",
                      kGauge,
                      {}};
  for (const MeshedService& service : source.node.registry.meshed) {
    add_sample(family, {{"service", service.name}, {"place", "inside"}}, service.census.up_inside);
    add_sample(family, {{"service", service.name}, {"place", "outside"}}, service.census.up_outside);
  }
  return family;
}
MetricFamily mesh_encrypted(const FamilySource& source) {
  MetricFamily family{
      "sluice_mesh_encrypted", "1 if agents and gateways call the service with TLS, and 0 for plaintext.", kGauge, {}};
  for (const MeshedService& service : source.node.registry.meshed)
    add_sample(family, {{"service", service.name}}, service.census.tls(service.mesh) ? 1 : 0);
  return family;
}
MetricFamily service_leases(const FamilySource& source) {
  MetricFamily family{"sluice_service_leases", "Checks of instances.", kGauge, {}};
  for (std::size_t nth = 0; nth < kCheckKindNames.size(); ++nth)
    add_sample(family, {{"by", std::string(kCheckKindNames[nth])}},
               static_cast<double>(source.node.registry.leases[nth]));
  return family;
}
MetricFamily service_expiries(const FamilySource& source) {
  MetricFamily family{
      "sluice_service_expired_total", "Instances that became suspect, went down or were forgotten.", kCounter, {}};
  add_sample(family, {{"reason", "suspect"}}, static_cast<double>(source.node.registry.became_suspect));
  add_sample(family, {{"reason", "down"}}, static_cast<double>(source.node.registry.became_down));
  add_sample(family, {{"reason", "forgotten"}}, static_cast<double>(source.node.registry.forgotten));
  return family;
}
MetricFamily dns_queries(const FamilySource& source) {
  MetricFamily family{"sluice_dns_queries_total", "Queries answered at dns.listen.", kCounter, {}};
  for (const auto& [kind, count] : source.node.dns)
    add_sample(family, {{"type", std::string(kind.first)}, {"rcode", std::string(kind.second)}},
               static_cast<double>(count));
  return family;
}

}  // namespace

void list_platform_families(Families& all) {
  all.insert(all.end(), {http_requests, http_times, http_connections, http_evictions, service_instances, service_leases,
                         service_expiries, rollout_share, mesh_instances, mesh_encrypted, dns_queries});
}

}  // namespace sluice::broker::metrics
