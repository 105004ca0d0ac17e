#include "broker/http/platform/consul_shapes.h"

#include <fmt/format.h>

#include "broker/core/registry/catalog_nodes.h"
#include "broker/http/platform/json.h"
#include "protocol/base/hash.h"
#include "protocol/platform/route_choice.h"

namespace sluice::broker {
namespace {

std::string indexes_json(const Row* row) {
  return fmt::format(R"("CreateIndex":{},"ModifyIndex":{})", row == nullptr ? kEmptyRevision : row->created,
                     row == nullptr ? kEmptyRevision : row->revision);
}

std::string tags_json(const Instance& instance) {
  std::string json;
  for (const std::string& tag : instance.tags) json += (json.empty() ? "" : ",") + json_string(tag);
  return "[" + json + "]";
}

std::string meta_json(const Instance& instance) {
  std::string json = instance.version.empty() ? "" : R"("version":)" + json_string(instance.version);
  for (const auto& [name, value] : instance.meta)
    if (name != "version" || instance.version.empty())
      json += fmt::format("{}{}:{}", json.empty() ? "" : ",", json_string(name), json_string(value));
  return "{" + json + "}";
}

/// The endpoint `mesh` is a tagged address, too.
std::string tagged_json(const Instance& instance) {
  std::vector<InstanceEndpoint> addresses = instance.tagged_addresses;
  if (const InstanceEndpoint* const mesh = instance.endpoint(kMeshEndpointName)) addresses.push_back(*mesh);
  std::string json;
  for (const InstanceEndpoint& one : addresses)
    json +=
        fmt::format("{}{}:{}", json.empty() ? "" : ",", json_string(one.name),
                    instance.is_node() ? json_string(one.host)
                                       : fmt::format(R"({{"Address":{},"Port":{}}})", json_string(one.host), one.port));
  return "{" + json + "}";
}

std::string tagged_member(std::string_view name, const Instance& instance) {
  const std::string json = tagged_json(instance);
  return json == "{}" ? "" : fmt::format(R"("{}":{},)", name, json);
}

std::string weights_json(const Instance& instance) {
  return fmt::format(R"({{"Passing":{},"Warning":{}}})", instance.weight, instance.warning_weight);
}

InstanceEndpoint first_endpoint(const Instance& instance) {
  return instance.endpoints.empty() ? InstanceEndpoint{{}, instance.node, 0} : instance.endpoints.front();
}

std::string check_members(const ClusterView& cluster, const Instance& instance, const ShownCheck& check) {
  return fmt::format(R"("Node":{},"CheckID":{},"Name":{},"Status":"{}","Notes":{},"Output":{},"ServiceID":{},)"
                     R"("ServiceName":{},"Type":"{}","Definition":{{}})",
                     json_string(shown_node_name(cluster, instance.node)), json_string(check.id),
                     json_string(check.name), check.status, json_string(check.notes), json_string(check.output),
                     json_string(instance.id), json_string(instance.is_node() ? "" : instance.service), check.type);
}

}  // namespace

std::string uuid_text(std::uint64_t high, std::uint64_t low) {
  return fmt::format("{:08x}-{:04x}-{:04x}-{:04x}-{:012x}", high >> 32, (high >> 16) & 0xffff, high & 0xffff, low >> 48,
                     low & 0xffff'ffff'ffff);
}

std::string node_id(std::string_view node) { return uuid_text(point_of(node), spread_hash(point_of(node) + 1)); }

std::string ShownNode::members(std::string_view name_of_meta) const {
  const Instance* const own = registry.node(name);
  return fmt::format(R"("ID":"{}","Node":{},"Address":{},"Datacenter":{},"TaggedAddresses":{},"{}":{})", node_id(name),
                     json_string(shown_node_name(cluster, name)), json_string(host_of_node(registry, name, one)),
                     json_string(datacenter), own == nullptr ? "{}" : tagged_json(*own), name_of_meta,
                     own == nullptr ? "{}" : meta_json(*own));
}

std::string ShownNode::json(const Row* row) const {
  if (registry.node(name) != nullptr) row = registry.table().find(node_key(name));
  return fmt::format("{{{},{}}}", members("Meta"), indexes_json(row));
}

std::vector<ShownNode::Check> ShownNode::checks(bool of_agent) const {
  std::vector<Check> all;
  const Instance* const own = registry.node(name);
  const bool is_external = one != nullptr ? one->external : own != nullptr && !own->endpoints.empty();
  if (!of_agent && !is_external) {
    const ShownCheck serf{
        "serfHealth", "Serf Health Status", "Sluice has no agents, so this always passes", "passing", "", ""};
    all.push_back({serf.id,
                   fmt::format(R"({{{},"ServiceTags":[],{}}})",
                               check_members(cluster, {.node = std::string(name)}, serf), indexes_json(nullptr)),
                   serf.status});
  }
  if (own == nullptr) return all;
  const ShownInstance shown{*registry.table().find(own->key()), *own, datacenter, views, registry, cluster};
  for (const ShownCheck& check : shown.checks())
    all.push_back({check.id, of_agent ? shown.agent_check(check) : shown.health_check(check), check.status});
  return all;
}

std::vector<ShownCheck> ShownInstance::checks() const {
  std::vector<ShownCheck> shown;
  const std::string usual_name =
      instance.is_node() ? "Node check" : fmt::format("Service '{}' check", instance.service);
  for (std::size_t nth = 0; nth < instance.checks.size(); ++nth) {
    const InstanceCheck& check = instance.checks[nth];
    const bool critical = check.status == CheckStatus::starting || is_failing(check.status);
    shown.push_back(
        {check.id, check.name.empty() ? usual_name : check.name, check.notes,
         name_of(critical ? CheckStatus::critical : check.status),
         check.status == CheckStatus::suspect ? "no sign of life came in time" : views.check_output(row, nth),
         is_probe(check.by)              ? name_of(check.by)
         : check.by == CheckKind::manual ? ""
                                         : "ttl"});
  }
  if (instance.is_node()) {
    if (instance.drain)
      shown.push_back({"_node_maintenance", "Node Maintenance Mode", *instance.drain, "critical", "", "maintenance"});
    return shown;
  }
  if (shown.empty()) shown.push_back({usual_check_id(instance, 0), usual_name, "it has no check", "passing", "", ""});
  if (instance.drain)
    shown.push_back({"_service_maintenance:" + instance.id, "Service Maintenance Mode", *instance.drain, "critical", "",
                     "maintenance"});
  return shown;
}

std::string ShownInstance::agent_service() const {
  const InstanceEndpoint endpoint = first_endpoint(instance);
  return fmt::format(R"({{"ID":{},"Service":{},"Tags":{},"Meta":{},"Address":{},"Port":{},"Weights":{},)"
                     R"("EnableTagOverride":{},{}"Datacenter":{},{}}})",
                     json_string(instance.id), json_string(instance.service), tags_json(instance), meta_json(instance),
                     json_string(endpoint.host), endpoint.port, weights_json(instance), instance.tag_override,
                     tagged_member("TaggedAddresses", instance), json_string(datacenter), indexes_json(&row));
}

std::string ShownInstance::catalog_service() const {
  const InstanceEndpoint endpoint = first_endpoint(instance);
  return fmt::format(R"({{{},"ServiceID":{},"ServiceName":{},"ServiceTags":{},"ServiceMeta":{},"ServiceAddress":{},)"
                     R"("ServicePort":{},"ServiceWeights":{},"ServiceEnableTagOverride":{},{}{}}})",
                     node().members("NodeMeta"), json_string(instance.id), json_string(instance.service),
                     tags_json(instance), meta_json(instance), json_string(endpoint.host), endpoint.port,
                     weights_json(instance), instance.tag_override, tagged_member("ServiceTaggedAddresses", instance),
                     indexes_json(&row));
}

std::string ShownInstance::service_entry() const {
  std::string all;
  for (const ShownCheck& check : checks()) all += (all.empty() ? "" : ",") + health_check(check);
  for (const ShownNode::Check& check : node().checks()) all.append(",").append(check.json);
  return fmt::format(R"({{"Node":{},"Service":{},"Checks":[{}]}})", node().json(&row), agent_service(), all);
}

std::string ShownInstance::agent_check(const ShownCheck& check) const {
  return "{" + check_members(cluster, instance, check) + "}";
}

std::string ShownInstance::health_check(const ShownCheck& check) const {
  return fmt::format(R"({{{},"ServiceTags":{},{}}})", check_members(cluster, instance, check), tags_json(instance),
                     indexes_json(&row));
}

}  // namespace sluice::broker
