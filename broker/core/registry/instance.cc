#include "broker/core/registry/instance.h"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "broker/core/registry/networks.h"
#include "protocol/base/utf8.h"
#include "protocol/base/words.h"
#include "protocol/platform/label.h"

namespace sluice::broker {
namespace {

constexpr int kMostPort = 65'535;

tl::unexpected<Error> wrong_instance(std::string message) { return fail(Errc::invalid_argument, std::move(message)); }

Result<void> check_short_text(std::string_view what, std::string_view text) {
  if (text.size() <= Instance::kMostTextBytes && is_printable(text)) return {};
  return wrong_instance(
      fmt::format("{} is UTF-8 of at most {} bytes, without control characters", what, Instance::kMostTextBytes));
}

bool has_only(std::string_view text, std::string_view signs) {
  return std::ranges::all_of(text, [&](char c) {
    return (lower_case(c) >= 'a' && lower_case(c) <= 'z') || (c >= '0' && c <= '9') ||
           signs.find(c) != std::string_view::npos;
  });
}

/// Refuses what is neither a name nor the address of one machine.
bool is_host(const std::string& host) {
  in6_addr bytes{};
  if (host.find(':') != std::string::npos)
    return host != "::" && has_only(host, ".-_:%") &&
           ::inet_pton(AF_INET6, host.substr(0, host.find('%')).c_str(), &bytes) == 1;
  if (host.find_first_not_of("0123456789.") == std::string::npos && host.find('.') != std::string::npos)
    return host != "0.0.0.0" && ::inet_pton(AF_INET, host.c_str(), &bytes) == 1;
  return !host.empty() && has_only(host, ".-_") && !host.starts_with('.') && host.find("..") == std::string::npos;
}

Result<void> check_endpoints(const Instance& instance) {
  if (instance.endpoints.size() > Instance::kMostEndpoints)
    return wrong_instance(fmt::format("an instance has at most {} endpoints", Instance::kMostEndpoints));
  for (const InstanceEndpoint& endpoint : instance.endpoints) {
    if (auto legal = check_label("an endpoint", endpoint.name); !legal) return legal;
    if (instance.endpoint(endpoint.name) != &endpoint)
      return wrong_instance(fmt::format("two endpoints have the name '{}'", endpoint.name));
    if (endpoint.host.size() > Instance::kMostTextBytes || !is_host(endpoint.host))
      return wrong_instance("the host of an instance is the name or the IP address of one machine, without a port");
    if (endpoint.port < 0 || endpoint.port > kMostPort) return wrong_instance("a port is at most 65535");
  }
  return {};
}

/// The texts of a probe become an HTTP request, and must not be able to begin another line there.
Result<void> check_probe(const Probe& probe) {
  if (probe.port < 1 || probe.port > kMostPort) return wrong_instance("a check needs a port from 1 to 65535");
  const auto is_token = [](std::string_view text) { return !text.empty() && has_only(text, "!#$%&'*+-.^_`|~"); };
  const auto is_word = [](std::string_view text) { return is_printable(text) && text.find(' ') == std::string::npos; };
  if (!is_token(probe.method)) return wrong_instance("the method of a check is a word, such as GET");
  if (!probe.path.starts_with('/') || !is_word(probe.path) || !is_word(probe.host) || !is_word(probe.tls_name))
    return wrong_instance("the path of a check begins with /, and its URL has no spaces or control characters");
  for (const auto& [name, value] : probe.headers)
    if (!is_token(name) || !is_printable(value)) return wrong_instance("a header of a check is not valid in HTTP");
  return {};
}

Result<void> complete_checks(Instance& instance) {
  if (auto few = check_count_of_checks(instance); !few) return few;
  std::set<std::string_view> ids;
  for (std::size_t nth = 0; nth < instance.checks.size(); ++nth) {
    InstanceCheck& check = instance.checks[nth];
    if (auto sound = check_short_text("the id of a check", check.id); !sound && !check.id.starts_with("service:"))
      return sound;
    if (check.id.empty()) check.id = usual_check_id(instance, nth);
    if (!ids.insert(check.id).second) return wrong_instance("two checks have the same id");
    check.period = std::clamp(check.period, InstanceCheck::kLeastPeriod, InstanceCheck::kLongest);
    check.forget = std::clamp(check.forget, InstanceCheck::kLeastForget, InstanceCheck::kLongest);
    // Nobody would register such an instance again.
    if (instance.external && check.forget == InstanceCheck::kUsualForget) check.forget = InstanceCheck::kLongest;
    if (instance.is_node()) check.forget = InstanceCheck::kLongest;
    if (!is_probe(check.by)) continue;
    std::string& host = check.probe.address;
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    if (host.empty() || host == "0.0.0.0" || host == "::")
      host = instance.external && !instance.endpoints.empty() ? instance.endpoints.front().host : instance.node;
    if (host.size() > Instance::kMostTextBytes || !is_host(host))
      return wrong_instance("the host of a check is the name or the IP address of one machine");
    check.probe.timeout = std::clamp<Millis>(check.probe.timeout, Millis(1), std::chrono::minutes(1));
    if (auto sound = check_probe(check.probe); !sound) return sound;
  }
  return {};
}

}  // namespace

std::size_t InstanceCheck::definition() const {
  std::string all = fmt::format("{} {} {} {}", id, name_of(by), period.count(), forget.count());
  if (by == CheckKind::manual) all += name_of(status);
  if (is_probe(by)) {
    all += fmt::format(" {} {} {} {}", failures, probe.address, probe.port, probe.timeout.count());
    if (by != CheckKind::tcp) all += fmt::format(" {} {} {} {}", probe.method, probe.path, probe.host, probe.body);
    if (!probe.tls_name.empty()) all += fmt::format("\ntls {} {}", probe.tls_name, probe.tls_skip_verify);
    if (!probe.follows_redirects) all += "\nno redirects";
    for (const auto& [field, value] : probe.headers) all += fmt::format("\n{}: {}", field, value);
  }
  return std::hash<std::string>()(all);
}

InstanceCheck connection_check(CheckStatus status) {
  return {.by = CheckKind::connection,
          .period = std::chrono::seconds(15),
          .forget = std::chrono::minutes(10),
          .status = status};
}

InstanceState Instance::state() const {
  const auto has = [this](CheckStatus status) {
    return std::ranges::find(checks, status, &InstanceCheck::status) != checks.end();
  };
  if (drain || node_drains) return InstanceState::draining;
  if (has(CheckStatus::critical) || node_status == CheckStatus::critical) return InstanceState::down;
  if (has(CheckStatus::suspect)) return InstanceState::suspect;
  return has(CheckStatus::starting) ? InstanceState::starting : InstanceState::up;
}

bool Instance::warns() const {
  return node_status == CheckStatus::warning ||
         std::ranges::find(checks, CheckStatus::warning, &InstanceCheck::status) != checks.end();
}

bool Instance::needs_catalog() const {
  return !check_label("", service) || (external && (!checks.empty() || !same_word(node, endpoints.front().host))) ||
         std::ranges::any_of(checks, [](const InstanceCheck& check) { return check.by > CheckKind::tcp; });
}

bool Instance::follow(const Instance* of_node) {
  static const Instance plain;
  const Instance& from = of_node == nullptr ? plain : *of_node;
  const bool fails = std::ranges::any_of(from.checks, [](const InstanceCheck& check) {
    return check.status == CheckStatus::starting || is_failing(check.status);
  });
  const CheckStatus status = fails ? CheckStatus::critical : from.warns() ? CheckStatus::warning : CheckStatus::passing;
  bool changes = std::exchange(node_status, status) != status;
  changes |= std::exchange(node_drains, from.drain.has_value()) != from.drain.has_value();
  if (const InstanceEndpoint* const address = from.endpoint();
      at_node_address && address != nullptr && !endpoints.empty())
    changes |= std::exchange(endpoints.front().host, address->host) != address->host;
  return changes;
}

bool Instance::is_of_consul() const {
  return !external && std::ranges::find(checks, CheckKind::connection, &InstanceCheck::by) == checks.end();
}

std::string Instance::key() const {
  return is_node() ? node_key(node) : fmt::format("{}{}/{}", instance_keys(service), node, id);
}

const InstanceEndpoint* Instance::endpoint(std::string_view name) const {
  const auto found = name.empty() ? endpoints.begin() : std::ranges::find(endpoints, name, &InstanceEndpoint::name);
  return found == endpoints.end() ? nullptr : &*found;
}

bool Instance::has_tag(std::string_view tag) const { return find_word(tags, tag) != tags.end(); }

std::string instance_keys(std::string_view service) {
  return fmt::format("{}{}/", kInstanceKeys, lower_cased(service));
}
std::string route_key(std::string_view service) { return std::string(kRouteKeys) + lower_cased(service); }
std::string node_key(std::string_view node) { return std::string(kNodeKeys) + lower_cased(node); }

InstanceName instance_name(std::string_view key) {
  if (key.starts_with(kNodeKeys)) return {kEveryService, key.substr(kNodeKeys.size()), {}};
  if (!key.starts_with(kInstanceKeys)) return {};
  key.remove_prefix(kInstanceKeys.size());
  const std::size_t first = key.find('/'), second = key.find('/', first + 1);
  if (second == std::string_view::npos) return {};
  return {key.substr(0, first), key.substr(first + 1, second - first - 1), key.substr(second + 1)};
}

std::string usual_check_id(const Instance& instance, std::size_t nth) {
  return instance.checks.size() > 1 ? fmt::format("service:{}:{}", instance.id, nth + 1) : "service:" + instance.id;
}

std::string node_of(std::string_view address, std::string_view advertised_host) {
  if (!is_loopback(address) || advertised_host.empty()) return std::string(address);
  // On a node for one machine, the addresses 127.0.0.2 and so on can play different hosts.
  const bool is_local = is_loopback(advertised_host) || advertised_host == "localhost";
  return is_local && address != "127.0.0.1" && address != "::1" ? std::string(address) : lower_cased(advertised_host);
}

Result<void> check_service_name(std::string_view name) {
  if (same_word(name, "application"))
    return wrong_instance("the name 'application' stands for all services in the configuration: choose another");
  return check_service_labels(name);
}

Result<void> check_node_name(std::string_view name) {
  if (!name.empty() && name.size() <= Instance::kMostTextBytes && has_only(name, ".-_:%")) return {};
  return wrong_instance("the name of a node has 1 to 255 letters, digits, '.', ':', '_' and '-'");
}

Result<void> check_count_of_checks(const Instance& instance) {
  const std::size_t most = instance.is_node() ? Instance::kMostNodeChecks : Instance::kMostChecks;
  if (instance.checks.size() <= most) return {};
  return wrong_instance(fmt::format("{} has at most {} checks", instance.is_node() ? "a node" : "an instance", most));
}

Result<void> complete_parts(Instance& parts) {
  if (auto sound = check_endpoints(parts); !sound) return sound;
  return complete_checks(parts);
}

Result<void> complete_instance(Instance& instance, std::string_view address, std::string_view advertised_host) {
  if (auto legal = check_service_name(instance.service); !legal) return legal;
  if (instance.id.empty()) instance.id = instance.service;
  if (instance.external && (instance.endpoints.empty() || instance.endpoints.front().host.empty()))
    return wrong_instance("an instance that somebody else registers needs a host");
  if (!instance.external)
    instance.node = node_of(address, advertised_host);
  else if (instance.node.empty())
    instance.node = lower_cased(instance.endpoints.front().host);
  for (InstanceEndpoint& endpoint : instance.endpoints) {
    if (endpoint.host.starts_with('[') && endpoint.host.ends_with(']'))
      endpoint.host = endpoint.host.substr(1, endpoint.host.size() - 2);
    // Programs often register the address that they listen on.
    if (endpoint.host.empty() || endpoint.host == "0.0.0.0" || endpoint.host == "::") endpoint.host = instance.node;
  }
  if (auto sound = check_endpoints(instance); !sound) return sound;
  if (auto sound = check_short_text("the id of an instance", instance.id); !sound) return sound;
  if (auto sound = check_instance_version(instance.version); !sound) return sound;
  if (instance.tags.size() > Instance::kMostTags)
    return wrong_instance(fmt::format("an instance has at most {} tags", Instance::kMostTags));
  if (instance.weight == 0 || std::max(instance.weight, instance.warning_weight) > Instance::kMostWeight)
    return wrong_instance(fmt::format("the weight of an instance is 1 to {}", Instance::kMostWeight));
  return complete_checks(instance);
}

Result<void> check_instance_version(std::string_view version) { return check_short_text("a version", version); }

}  // namespace sluice::broker
