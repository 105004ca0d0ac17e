#include "broker/core/registry/instance_json.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>

#include "broker/core/tables/tables.h"

namespace sluice::broker {
namespace {

using RowJson = nlohmann::ordered_json;

RowJson parse_row(std::string_view text) {
  return text.size() > 2 * kMostInstanceBytes ? RowJson() : RowJson::parse(text, nullptr, false);
}
std::string dump_row(const RowJson& json) { return json.dump(-1, ' ', false, RowJson::error_handler_t::replace); }

/// Reads the members of objects. An absent member keeps its default. A member of the wrong type makes the row unsound.
struct RowFields {
  bool sound = true;

  RowJson* member(RowJson& object, const char* name, RowJson::value_t type) {
    sound &= object.is_object();
    const auto found = object.find(name);
    if (found == object.end()) return nullptr;
    sound &= found->type() == type;
    return sound ? &*found : nullptr;
  }
  void take(RowJson& value, std::string& into) {
    sound &= value.is_string();
    if (sound) into = std::move(value.get_ref<std::string&>());
  }
  void text(RowJson& object, const char* name, std::string& into) {
    if (RowJson* const found = member(object, name, RowJson::value_t::string)) take(*found, into);
  }
  void flag(RowJson& object, const char* name, bool& into) {
    if (const RowJson* const found = member(object, name, RowJson::value_t::boolean)) into = found->get<bool>();
  }
  template <class Number>
  void number(RowJson& object, const char* name, Number& into, std::uint64_t least, std::uint64_t most) {
    const RowJson* const found = member(object, name, RowJson::value_t::number_unsigned);
    if (found == nullptr) return;
    const auto value = found->get<std::uint64_t>();
    sound &= value >= least && value <= most;
    if (sound) into = static_cast<Number>(value);
  }
  void time(RowJson& object, const char* name, Millis& into) {
    number(object, name, into, 1, static_cast<std::uint64_t>(InstanceCheck::kLongest.count()));
  }
  template <class Enum, class Names>
  void choice(RowJson& object, const char* name, const Names& names, Enum& into) {
    std::string word;
    text(object, name, word);
    const auto found = std::ranges::find(names, word);
    sound &= found != names.end();
    if (sound) into = static_cast<Enum>(found - names.begin());
  }
  template <class Visit>
  void each(RowJson& object, const char* name, Visit visit) {
    if (RowJson* const list = member(object, name, RowJson::value_t::array))
      for (RowJson& item : *list) visit(item);
  }
};

std::optional<PolicyRow> policy_in_row(RowJson& row) {
  RowFields read;
  PolicyRow policy;
  if (row.contains("mesh")) read.choice(row, "mesh", kMeshSwitchNames, policy.mesh);
  read.number(row, "deadline_ms", policy.deadline_ms, 0, kLongestCallDeadlineMs);
  read.flag(row, "retry", policy.retry);
  return read.sound ? std::optional(policy) : std::nullopt;
}

Split decode_parts(RowFields& read, RowJson& json, const char* name) {
  Split split;
  read.each(json, name, [&](RowJson& one) {
    SplitPart& part = split.emplace_back();
    read.text(one, "versions", part.versions);
    read.number(one, "weight", part.weight, 0, UINT32_MAX);
  });
  return split;
}

const char* period_name(CheckKind kind) { return is_probe(kind) ? "interval_ms" : "ttl_ms"; }

void encode_probe(const InstanceCheck& check, RowJson& json) {
  const Probe& probe = check.probe;
  const bool brackets = probe.address.find(':') != std::string::npos;
  json["to"] =
      brackets ? fmt::format("[{}]:{}", probe.address, probe.port) : fmt::format("{}:{}", probe.address, probe.port);
  json["timeout_ms"] = probe.timeout.count();
  json["failures"] = check.failures;
  if (!probe.loopback_of.empty()) json["loopback_of"] = probe.loopback_of;
  if (check.by == CheckKind::tcp) return;
  json["get"] = probe.path;
  if (probe.method != "GET") json["method"] = probe.method;
  if (!probe.host.empty()) json["host"] = probe.host;
  if (!probe.body.empty()) json["body"] = probe.body;
  if (!probe.tls_name.empty()) json["tls_name"] = probe.tls_name;
  if (probe.tls_skip_verify) json["tls_skip_verify"] = true;
  if (!probe.follows_redirects) json["follows_redirects"] = false;
  for (const auto& [name, value] : probe.headers) json["headers"].push_back({{"name", name}, {"value", value}});
}

void decode_probe(RowFields& read, RowJson& json, InstanceCheck& check) {
  Probe& probe = check.probe;
  std::string to;
  read.text(json, "to", to);
  const std::size_t colon = to.rfind(':');
  read.sound &= colon != std::string::npos && colon > (to.starts_with('[') ? 1U : 0U);
  if (!read.sound) return;
  std::from_chars(to.data() + colon + 1, to.data() + to.size(), probe.port);
  probe.address = to.starts_with('[') ? to.substr(1, colon - 2) : to.substr(0, colon);
  read.time(json, "timeout_ms", probe.timeout);
  read.number(json, "failures", check.failures, 1, UINT16_MAX);
  read.text(json, "loopback_of", probe.loopback_of);
  read.text(json, "get", probe.path);
  read.text(json, "method", probe.method);
  read.text(json, "host", probe.host);
  read.text(json, "body", probe.body);
  read.text(json, "tls_name", probe.tls_name);
  read.flag(json, "tls_skip_verify", probe.tls_skip_verify);
  read.flag(json, "follows_redirects", probe.follows_redirects);
  read.each(json, "headers", [&](RowJson& header) {
    auto& [name, value] = probe.headers.emplace_back();
    read.text(header, "name", name);
    read.text(header, "value", value);
  });
}

RowJson encode_check(const InstanceCheck& check) {
  RowJson json = {{"id", check.id}, {"by", name_of(check.by)}};
  if (!check.name.empty()) json["name"] = check.name;
  if (!check.notes.empty()) json["notes"] = check.notes;
  if (is_probe(check.by)) encode_probe(check, json);
  json[period_name(check.by)] = check.period.count();
  json["forget_ms"] = check.forget.count();
  if (check.separate) json["separate"] = true;
  json["status"] = name_of(check.status);
  return json;
}

InstanceCheck decode_check(RowFields& read, RowJson& json) {
  InstanceCheck check;
  read.text(json, "id", check.id);
  read.text(json, "name", check.name);
  read.text(json, "notes", check.notes);
  read.flag(json, "separate", check.separate);
  read.choice(json, "by", kCheckKindNames, check.by);
  read.choice(json, "status", kStatusNames, check.status);
  read.time(json, period_name(check.by), check.period);
  read.time(json, "forget_ms", check.forget);
  read.sound &= check.period >= InstanceCheck::kLeastPeriod;
  if (is_probe(check.by)) decode_probe(read, json, check);
  return check;
}

RowJson encode_endpoint(const InstanceEndpoint& one) {
  return {{"name", one.name}, {"host", one.host}, {"port", one.port}};
}

InstanceEndpoint decode_endpoint(RowFields& read, RowJson& json) {
  InstanceEndpoint endpoint;
  read.text(json, "name", endpoint.name);
  read.text(json, "host", endpoint.host);
  read.number(json, "port", endpoint.port, 0, UINT16_MAX);
  return endpoint;
}

/// These members come last, and only if they have something to say.
void encode_standing(const Instance& instance, RowJson& row) {
  for (const char* const name : {"drain", "node_drains", "node_status"}) row.erase(name);
  if (instance.drain) row["drain"] = *instance.drain;
  if (instance.node_drains) row["node_drains"] = true;
  if (instance.node_status != CheckStatus::passing) row["node_status"] = name_of(instance.node_status);
}

}  // namespace

std::string encode_instance(const Instance& instance) {
  RowJson json = {{"service", instance.service},
                  {"id", instance.id},
                  {"node", instance.node},
                  {"version", instance.version},
                  {"state", name_of(instance.state())},
                  {"weight", instance.weight},
                  {"tags", instance.tags},
                  {"meta", instance.meta},
                  {"endpoints", RowJson::array()},
                  {"checks", RowJson::array()}};
  for (const InstanceEndpoint& one : instance.endpoints) json["endpoints"].push_back(encode_endpoint(one));
  for (const InstanceEndpoint& one : instance.tagged_addresses)
    json["tagged_addresses"].push_back(encode_endpoint(one));
  for (const InstanceCheck& check : instance.checks) json["checks"].push_back(encode_check(check));
  if (instance.warning_weight != 1) json["warning_weight"] = instance.warning_weight;
  if (instance.external) json["external"] = true;
  if (instance.foreign_name) json["foreign_name"] = true;
  if (instance.tag_override) json["tag_override"] = true;
  if (instance.at_node_address) json["at_node_address"] = true;
  encode_standing(instance, json);
  return dump_row(json);
}

Result<Instance> decode_instance(std::string_view json) {
  RowJson row = parse_row(json);
  RowFields read;
  Instance instance;
  read.text(row, "service", instance.service);
  read.text(row, "id", instance.id);
  read.text(row, "node", instance.node);
  read.text(row, "version", instance.version);
  read.number(row, "weight", instance.weight, 1, Instance::kMostWeight);
  read.number(row, "warning_weight", instance.warning_weight, 0, Instance::kMostWeight);
  read.each(row, "tags", [&](RowJson& tag) { read.take(tag, instance.tags.emplace_back()); });
  if (RowJson* const meta = read.member(row, "meta", RowJson::value_t::object))
    for (auto& [name, value] : meta->get_ref<RowJson::object_t&>()) read.take(value, instance.meta[name]);
  read.each(row, "endpoints", [&](RowJson& one) { instance.endpoints.push_back(decode_endpoint(read, one)); });
  read.each(row, "tagged_addresses",
            [&](RowJson& one) { instance.tagged_addresses.push_back(decode_endpoint(read, one)); });
  read.each(row, "checks", [&](RowJson& one) { instance.checks.push_back(decode_check(read, one)); });
  read.flag(row, "external", instance.external);
  read.flag(row, "foreign_name", instance.foreign_name);
  read.flag(row, "tag_override", instance.tag_override);
  read.flag(row, "at_node_address", instance.at_node_address);
  read.flag(row, "node_drains", instance.node_drains);
  if (row.contains("node_status")) read.choice(row, "node_status", kStatusNames, instance.node_status);
  if (row.contains("drain")) read.text(row, "drain", instance.drain.emplace());
  if (!read.sound || instance.service.empty()) return fail(Errc::malformed, "it is not the JSON of an instance");
  return instance;
}

std::string with_state_of(std::string_view json, const Instance& instance) {
  RowJson row = parse_row(json);
  row["state"] = name_of(instance.state());
  for (std::size_t nth = 0; nth < instance.checks.size(); ++nth)
    row["checks"][nth]["status"] = name_of(instance.checks[nth].status);
  if (instance.at_node_address && !instance.endpoints.empty())
    row["endpoints"][0]["host"] = instance.endpoints.front().host;
  encode_standing(instance, row);
  return dump_row(row);
}

Result<Split> decode_split(std::string_view json) {
  RowJson row = parse_row(json);
  RowFields read;
  Split split = decode_parts(read, row, "split");
  if (!read.sound)
    return fail(Errc::invalid_argument, R"(a route is JSON such as {"split":[{"versions":"1.5.*","weight":10}]})");
  if (auto sound = check_split(split); !sound) return fail(sound.error());
  return split;
}

Result<std::optional<RolloutRow>> decode_rollout(std::string_view json) {
  RowJson row = parse_row(json);
  if (!row.contains("rollout")) return std::nullopt;
  RowJson& state = row["rollout"];
  RowFields read;
  RolloutRow rollout;
  read.text(state, "version", rollout.version);
  read.number(state, "percent", rollout.percent, 0, 100);
  read.number(state, "run", rollout.run, 0, UINT64_MAX);
  read.number(state, "beat", rollout.beat, 0, UINT64_MAX);
  rollout.before = decode_parts(read, state, "before");
  if (!read.sound || !check_one_version(rollout.version) || (!rollout.before.empty() && !check_split(rollout.before)))
    return fail(Errc::invalid_argument, R"(the rollout of a route is JSON such as {"version":"1.5.0","percent":25})");
  return rollout;
}

Result<PolicyRow> decode_new_policy(std::string_view json) {
  constexpr std::size_t kMostPolicyBytes = 256;
  RowJson row = json.size() > kMostPolicyBytes ? RowJson() : parse_row(json);
  const std::optional<PolicyRow> policy = policy_in_row(row);
  if (policy && row.size() == row.count("mesh") + row.count("deadline_ms") + row.count("retry")) return *policy;
  return fail(
      Errc::invalid_argument,
      R"(a policy is JSON such as {"mesh":"on","deadline_ms":2000,"retry":true}, with a deadline of up to 24 h)");
}

PolicyRow decode_stored_policy(std::string_view json) {
  RowJson row = parse_row(json);
  return policy_in_row(row).value_or(PolicyRow{MeshSwitch::on});
}

}  // namespace sluice::broker
