#include "broker/http/platform/consul_shapes.h"

#include <fmt/core.h>

#include "broker/http/platform/json.h"
#include "protocol/base/hash.h"
#include "protocol/base/route_choice.h"

namespace sluice::broker {
namespace {

/// Traefik joins two lists by this id, so it depends only on the name.
std::string node_id(std::string_view node) {
  const std::uint64_t high = point_of(node), low = spread_hash(high + 1);
  return fmt::format("{:08x}-{:04x}-{:04x}-{:04x}-{:012x}", high >> 32, (high >> 16) & 0xffff, high & 0xffff, low >> 48,
                     low & 0xffff'ffff'ffff);
}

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

std::string weights_json(const Instance& instance) {
  return fmt::format(R"({{"Passing":{},"Warning":{}}})", instance.weight, instance.warning_weight);
}

InstanceEndpoint first_endpoint(const Instance& instance) {
  return instance.endpoints.empty() ? InstanceEndpoint{{}, instance.node, 0} : instance.endpoints.front();
}

std::string check_members(const Instance& instance, const ShownCheck& check) {
  return fmt::format(R"("Node":{},"CheckID":{},"Name":{},"Status":"{}","Notes":{},"Output":{},"ServiceID":{},)"
                     R"("ServiceName":{},"Type":"{}","Definition":{{}})",
                     json_string(instance.node), json_string(check.id), json_string(check.name), check.status,
                     json_string(check.notes), json_string(check.output), json_string(instance.id),
                     json_string(instance.service), check.type);
}

}  // namespace

std::string node_json(std::string_view node, const std::string& datacenter, const Row* row) {
  return fmt::format(
      R"({{"ID":"{0}","Node":{1},"Address":{1},"Datacenter":{2},"TaggedAddresses":{{}},"Meta":{{}},{3}}})",
      node_id(node), json_string(node), json_string(datacenter), indexes_json(row));
}

std::vector<ShownCheck> ShownInstance::checks() const {
  std::vector<ShownCheck> shown;
  const std::string usual_name = fmt::format("Service '{}' check", instance.service);
  for (std::size_t nth = 0; nth < instance.checks.size(); ++nth) {
    const InstanceCheck& check = instance.checks[nth];
    const bool critical = check.status == CheckStatus::starting || is_failing(check.status);
    shown.push_back(
        {check.id, check.name.empty() ? usual_name : check.name, check.notes,
         name_of(critical ? CheckStatus::critical : check.status),
         check.status == CheckStatus::suspect ? "no sign of life came in time" : views.check_output(row, nth),
         is_probe(check.by) ? name_of(check.by) : "ttl"});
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
                     R"("EnableTagOverride":false,"Datacenter":{},{}}})",
                     json_string(instance.id), json_string(instance.service), tags_json(instance), meta_json(instance),
                     json_string(endpoint.host), endpoint.port, weights_json(instance), json_string(datacenter),
                     indexes_json(&row));
}

std::string ShownInstance::catalog_service() const {
  const InstanceEndpoint endpoint = first_endpoint(instance);
  return fmt::format(R"({{"ID":"{0}","Node":{1},"Address":{1},"Datacenter":{2},"TaggedAddresses":{{}},"NodeMeta":{{}},)"
                     R"("ServiceID":{3},"ServiceName":{4},"ServiceTags":{5},"ServiceMeta":{6},"ServiceAddress":{7},)"
                     R"("ServicePort":{8},"ServiceWeights":{9},"ServiceEnableTagOverride":false,{10}}})",
                     node_id(instance.node), json_string(instance.node), json_string(datacenter),
                     json_string(instance.id), json_string(instance.service), tags_json(instance), meta_json(instance),
                     json_string(endpoint.host), endpoint.port, weights_json(instance), indexes_json(&row));
}

std::string ShownInstance::service_entry() const {
  std::string all;
  for (const ShownCheck& check : checks()) all += (all.empty() ? "" : ",") + health_check(check);
  return fmt::format(R"({{"Node":{},"Service":{},"Checks":[{}]}})", node_json(instance.node, datacenter, &row),
                     agent_service(), all);
}

std::string ShownInstance::agent_check(const ShownCheck& check) const {
  return "{" + check_members(instance, check) + "}";
}

std::string ShownInstance::health_check(const ShownCheck& check) const {
  return fmt::format(R"({{{},"ServiceTags":{},{}}})", check_members(instance, check), tags_json(instance),
                     indexes_json(&row));
}

}  // namespace sluice::broker
