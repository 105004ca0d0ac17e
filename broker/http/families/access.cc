// The metrics of TLS, logins and rights.
#include <algorithm>
#include <map>

#include "broker/http/families/family.h"

namespace sluice::broker::metrics {
namespace {

MetricFamily tls_connections(const FamilySource& source) {
  MetricFamily family{"sluice_tls_connections", "Open connections that use TLS, of all listeners.", kGauge, {}};
  add_sample(family, {}, static_cast<double>(source.node.tls.connections));
  return family;
}
MetricFamily tls_handshakes(const FamilySource& source) {
  MetricFamily family{"sluice_tls_handshakes_total", "TLS handshakes that clients began.", kCounter, {}};
  add_sample(family, {{"result", "ok"}}, static_cast<double>(source.node.tls.handshakes));
  add_sample(family, {{"result", "failed"}}, static_cast<double>(source.node.tls.failed_handshakes));
  add_sample(family, {{"result", "refused"}}, static_cast<double>(source.node.tls.refused_connections));
  return family;
}
MetricFamily tls_certificate(const FamilySource& source) {
  MetricFamily family{"sluice_tls_certificate_days_left", "Days until the certificate in use expires.", kGauge, {}};
  if (const auto& left = source.node.tls.certificate_left)
    add_sample(family, {}, std::chrono::duration<double, std::chrono::days::period>(*left).count());
  return family;
}
MetricFamily unauthenticated_connections(const FamilySource& source) {
  MetricFamily family{"sluice_unauthenticated_connections", "Connections that must still log in.", kGauge, {}};
  add_sample(family, {}, static_cast<double>(source.node.unauthenticated.connections));
  return family;
}
MetricFamily unauthenticated_closed(const FamilySource& source) {
  MetricFamily family{
      "sluice_unauthenticated_closed_total", "Connections that did not log in soon enough.", kCounter, {}};
  add_sample(family, {{"reason", "timeout"}}, static_cast<double>(source.node.unauthenticated.timed_out));
  add_sample(family, {{"reason", "evicted"}}, static_cast<double>(source.node.unauthenticated.evicted));
  return family;
}
MetricFamily failed_logins(const FamilySource& source) {
  MetricFamily family{"sluice_auth_failed_logins_total", "Logins that failed.", kCounter, {}};
  for (const auto& [mechanism, count] : source.node.access.failed_logins)
    add_sample(family, {{"mechanism", std::string(mechanism)}}, static_cast<double>(count));
  return family;
}
MetricFamily denials(const FamilySource& source) {
  MetricFamily family{"sluice_auth_denials_total", "Operations that were denied.", kCounter, {}};
  for (const auto& [operation, count] : source.node.access.denials)
    add_sample(family, {{"operation", std::string(operation)}}, static_cast<double>(count));
  return family;
}
MetricFamily issuer_keys(const FamilySource& source) {
  MetricFamily family{"sluice_auth_issuer_keys", "Known keys of an outside issuer of tokens.", kGauge, {}};
  for (const IssuerState& issuer : source.node.access.issuers)
    add_sample(family, {{"issuer", issuer.name}}, static_cast<double>(issuer.keys));
  return family;
}
MetricFamily issuer_failures(const FamilySource& source) {
  MetricFamily family{
      "sluice_auth_issuer_failing_seconds", "Time for which the fetches of an issuer's keys have failed.", kGauge, {}};
  for (const IssuerState& issuer : source.node.access.issuers)
    add_sample(family, {{"issuer", issuer.name}}, std::chrono::duration<double>(issuer.failing_for).count());
  return family;
}
/// A subject of an outside issuer is measured once for each set of its roles, and shows the largest amount.
MetricFamily with_limited_users(MetricFamily family, const UserAmounts& users, auto figure) {
  const auto add = [&](const AmountLimit& limit, const std::vector<UserAmount>& amounts) {
    std::map<std::string, double> by_user;
    for (const UserAmount& one : amounts)
      if (one.limit != 0) by_user[one.user] = std::max(by_user[one.user], static_cast<double>(one.*figure));
    for (const auto& [user, value] : by_user) add_sample(family, {{"user", user}, {"limit", limit.member}}, value);
  };
  add(kLimitOfConnections, users.connections);
  add(kLimitOfPartitions, users.partitions);
  add(kLimitOfStorage, users.stored_bytes);
  return family;
}
MetricFamily user_usage(const FamilySource& source) {
  return with_limited_users({"sluice_auth_user_usage",
                             "Connections, partitions or stored bytes of a user that has such a limit.",
                             kGauge,
                             {}},
                            source.node.users, &UserAmount::used);
}
MetricFamily user_limit(const FamilySource& source) {
  return with_limited_users(
      {"sluice_auth_user_limit", "A user's limit on connections, partitions or stored bytes.", kGauge, {}},
      source.node.users, &UserAmount::limit);
}
MetricFamily mesh_certificates(const FamilySource& source) {
  MetricFamily family{"sluice_mesh_certificates_total",
                      "Requests for certificates of the mesh: signed, or deferred by a limit.",
                      kCounter,
                      {}};
  const AccessStats& stats = source.node.access;
  if (stats.mesh_cas == 0) return family;
  add_sample(family, {{"outcome", "signed"}}, static_cast<double>(stats.mesh_certificates));
  add_sample(family, {{"outcome", "deferred"}}, static_cast<double>(stats.mesh_certificates_deferred));
  return family;
}
MetricFamily mesh_authorities(const FamilySource& source) {
  MetricFamily family{"sluice_mesh_authorities", "CAs in the mesh's bundle. A rotation has more than one.", kGauge, {}};
  if (source.node.access.mesh_cas != 0) add_sample(family, {}, static_cast<double>(source.node.access.mesh_cas));
  return family;
}
MetricFamily mesh_ca_expiry(const FamilySource& source) {
  MetricFamily family{"sluice_mesh_ca_days_left", "Days until the mesh's signing CA expires.", kGauge, {}};
  if (source.node.access.mesh_cas != 0)
    add_sample(family, {},
               std::chrono::duration<double, std::chrono::days::period>(source.node.access.mesh_ca_left).count());
  return family;
}

}  // namespace

void list_access_families(Families& all) {
  all.insert(all.end(), {tls_connections, tls_handshakes, tls_certificate, unauthenticated_connections,
                         unauthenticated_closed, failed_logins, denials, issuer_keys, issuer_failures, user_usage,
                         user_limit, mesh_certificates, mesh_authorities, mesh_ca_expiry});
}

}  // namespace sluice::broker::metrics
