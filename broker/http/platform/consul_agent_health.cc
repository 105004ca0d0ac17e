// Consul's `agent/health/service`: the health of the caller's own instances, as a status that load balancers understand.
#include <fmt/format.h>

#include <optional>
#include <string>

#include "broker/http/platform/instance_list.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

struct AggregatedHealth {
  int status = 200;
  std::string_view word = "passing";
};

AggregatedHealth aggregated(const Instance& instance) {
  if (instance.state() == InstanceState::draining) return {503, "maintenance"};
  if (instance.state() != InstanceState::up) return {503, "critical"};
  return instance.warns() ? AggregatedHealth{429, "warning"} : AggregatedHealth{};
}

std::string aggregated_json(const ShownInstance& shown) {
  std::string checks;
  for (const ShownCheck& check : shown.checks()) checks += (checks.empty() ? "" : ",") + shown.health_check(check);
  for (const ShownNode::Check& check : shown.node().checks(true)) checks.append(",").append(check.json);
  return fmt::format(R"({{"AggregatedStatus":"{}","Service":{},"Checks":[{}]}})", aggregated(shown.instance).word,
                     shown.agent_service(), checks);
}

/// `id` selects one instance of the service, and makes the response an object.
void answer_aggregated(PlatformCall& call, const std::string& service, const std::optional<std::string>& id) {
  AccessApi& access = call.broker.access();
  if (!access.allows(*call.caller, {Resource::service, Operation::serve}, service) &&
      call.refuses(access.require(*call.caller, {Resource::service, Operation::call}, service)))
    return;
  const bool as_text = call.request.parameter("format") == "text" ||
                       call.request.header("accept").value_or("").starts_with("text/plain");
  const std::string prefix = instance_keys(service) + (call.agents_node() ? call.callers_node() + "/" : "");
  const auto measure = [prefix](const TableView& table) {
    Query::Measure found{table.revision()};
    table.for_each(prefix, [&](const RowPtr& row) { found.bytes += 2 * row->value.size(); });
    return found;
  };
  const auto render = [&registry = call.registry(), &views = call.views, &datacenter = call.discovery.datacenter.name,
                       &cluster = call.cluster(), prefix, id, as_text](const TableView&) {
    QueryResponse json;
    JsonItems items(json, id ? "" : "[");
    std::optional<AggregatedHealth> worst;
    registry.for_each(prefix, [&](const Row& row, const Instance& instance) {
      if (id && (instance.id != *id || worst)) return;
      if (!worst || aggregated(instance).status > worst->status) worst = aggregated(instance);
      if (!as_text) items.add(aggregated_json({row, instance, datacenter, views, registry, cluster}));
    });
    json.add(id ? "" : "]");
    json.status = worst ? worst->status : 404;
    if (worst && !as_text) return json;
    QueryResponse text{.status = json.status, .content_type = "text/plain; charset=utf-8"};
    text.add(worst ? worst->word : "the caller's address has no instance of this service");
    return text;
  };
  call.answer_blocking({fmt::format("agent health {:?} {:?} {}", prefix, id.value_or(""), as_text), "", measure, render,
                        kDiscoveryTable});
}

}  // namespace

void get_agent_health_by_name(PlatformCall& call) {
  if (!call.refuses(check_service_name(call.rest))) answer_aggregated(call, lower_cased(call.rest), std::nullopt);
}

void get_agent_health_by_id(PlatformCall& call) {
  const Row* const row = call.instance_in_path();
  if (row == nullptr)
    return call.done(http_error(404, "Unknown service ID: the caller's address has no such instance"));
  answer_aggregated(call, std::string(instance_name(row->key).service), call.rest);
}

}  // namespace sluice::broker
