#include "client/core/platform/discovery.h"

#include <fmt/format.h>

#include <array>

#include "protocol/base/utf8.h"
#include "protocol/base/words.h"
#include "protocol/platform/label.h"
#include "protocol/platform/mesh_choice.h"
#include "protocol/platform/mesh_names.h"

namespace sluice_discovery {

std::string_view state_name(InstanceState state) {
  constexpr std::array<std::string_view, 5> kNames = {"starting", "up", "draining", "suspect", "down"};
  return kNames[std::min(static_cast<std::size_t>(state), kNames.size() - 1)];
}

bool ServiceSnapshot::tls() const {
  sluice::MeshCensus census;
  for (const Instance& one : instances) census.count(one.endpoints, one.state == InstanceState::up);
  return !known || census.tls(static_cast<sluice::MeshSwitch>(policy.mesh));
}

const Endpoint* called_endpoint(const Instance& instance, bool tls) {
  return sluice::endpoint_to_call(instance.endpoints, tls);
}

std::string mesh_server_name(std::string_view service) { return sluice::mesh_host_of(service); }

std::map<std::string, ServiceSnapshot> Catalog::by_service() const {
  std::map<std::string, ServiceSnapshot> all;
  for (const Instance& one : instances) all[sluice::lower_cased(one.service)].instances.push_back(one);
  for (const auto& [name, split] : routes) all[name].split = split;
  for (const auto& [name, policy] : policies) all[name].policy = policy;
  for (const auto& [name, changed] : policy_revisions) all[name].policy_revision = changed;
  for (auto& [name, service] : all) service.known = true;
  return all;
}

}  // namespace sluice_discovery

namespace sluice {

Result<native::pb::Register> registration_of(const RegisterOptions& options) {
  if (const auto legal = check_service_labels(options.name); !legal) return to_public(legal.error());
  if (same_word(options.name, "application"))
    return make_error(ErrorCode::invalid_argument, "the name 'application' stands for all services: choose another");
  if (options.weight == 0) return make_error(ErrorCode::invalid_argument, "the weight of an instance is at least 1");
  native::pb::Register asked;
  native::pb::Instance& instance = *asked.mutable_instance();
  instance.set_service(options.name);
  instance.set_id(to_utf8(options.id));
  instance.set_version(to_utf8(options.version));
  instance.set_state(options.starting ? native::pb::STARTING : native::pb::UP);
  instance.set_weight(options.weight);
  for (const std::string& tag : options.tags) instance.add_tags(to_utf8(tag));
  for (const auto& [key, value] : options.meta) {
    auto& meta = *instance.add_meta();
    meta.set_key(to_utf8(key));
    meta.set_value(to_utf8(value));
  }
  std::vector<Endpoint> endpoints = options.endpoints;
  if (options.port != 0) endpoints.insert(endpoints.begin(), {"http", {}, options.port});
  for (const Endpoint& one : endpoints) {
    if (one.port < 1 || one.port > UINT16_MAX)
      return make_error(ErrorCode::invalid_argument, fmt::format("{} is no port: ports are 1 to 65535", one.port));
    auto& endpoint = *instance.add_endpoints();
    endpoint.set_name(to_utf8(one.name));
    endpoint.set_host(to_utf8(one.host.empty() ? options.host : one.host));
    endpoint.set_port(static_cast<std::uint32_t>(one.port));
  }
  if (options.id.empty() && !endpoints.empty())
    instance.set_id(fmt::format("{}-{}", options.name, endpoints.front().port));
  asked.set_check_path(to_utf8(options.check_path));
  asked.set_check_interval_ms(
      static_cast<std::uint32_t>(std::clamp<std::int64_t>(options.check_interval.count(), 0, INT32_MAX)));
  constexpr std::size_t kMostInstanceBytes = 64U << 10;
  if (asked.ByteSizeLong() > kMostInstanceBytes)
    return make_error(ErrorCode::too_large, "an instance has at most 64 KiB: give it fewer tags or less metadata");
  return asked;
}

std::string route_key_of(const std::string& service) { return "route/" + lower_cased(service); }

std::string policy_key_of(const std::string& service) { return "policy/" + lower_cased(service); }

ServicePolicy service_policy_of(const native::pb::Row& row) {
  if (row.removed()) return {};
  const native::pb::CallPolicy& told = row.policy();
  const bool is_known = row.has_policy() && told.mesh() < kMeshSwitchNames.size();
  return {is_known ? static_cast<MeshPolicy>(told.mesh()) : MeshPolicy::on, Millis(told.deadline_ms()), told.retry()};
}

Result<std::unique_ptr<native::pb::ReadRows>> read_of_service(const std::string& service) {
  if (const auto legal = check_service_labels(service); !legal && !service.empty()) return to_public(legal.error());
  auto question = std::make_unique<native::pb::ReadRows>();
  question->set_table(kTableOfDiscovery);
  question->add_prefixes(fmt::format("instance/{}{}", lower_cased(service), service.empty() ? "" : "/"));
  question->add_prefixes(route_key_of(service));
  // One read has all three, so no instance is seen before the policy that governs it.
  question->add_prefixes(policy_key_of(service));
  return question;
}

InstanceState state_of(native::pb::InstanceState told) {
  return told >= native::pb::STARTING && told <= native::pb::DOWN ? static_cast<InstanceState>(told)
                                                                  : InstanceState::down;
}

Instance instance_of(const native::pb::Row& row) {
  const native::pb::Instance& told = row.instance();
  Instance instance{.key = row.key(),
                    .service = told.service(),
                    .id = told.id(),
                    .node = told.node(),
                    .version = told.version(),
                    .state = state_of(told.state()),
                    .weight = std::max(told.weight(), 1U),
                    .tags = {told.tags().begin(), told.tags().end()},
                    .drain_reason = told.drain_reason(),
                    .changed_ms = row.changed_time_ms(),
                    .external = told.external()};
  for (const auto& meta : told.meta()) instance.meta[meta.key()] = meta.value();
  for (const auto& one : told.endpoints())
    instance.endpoints.push_back({one.name(), one.host(), static_cast<int>(one.port())});
  for (const auto& one : told.checks())
    instance.checks.push_back({one.id(), one.by(), one.status(), one.target(), Millis(one.interval_ms())});
  return instance;
}

}  // namespace sluice
