// The targets for Prometheus' `http_sd_configs`: /prometheus/sd?endpoint=NAME&service=NAME. The list has instances that
// are down, because Prometheus alerts on dead targets.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>

#include "broker/http/platform/instance_list.h"
#include "protocol/transport/net/address.h"

namespace sluice::broker {
namespace {

std::string target_json(const ShownInstance& shown, const InstanceEndpoint& endpoint, std::string_view environment) {
  const Instance& instance = shown.instance;
  std::string tags = ",";
  for (const std::string& tag : instance.tags) tags += tag + ",";
  std::map<std::string, std::string_view> labels = {
      {"service", instance.service}, {"id", instance.id},
      {"node", instance.node},       {"version", instance.version},
      {"endpoint", endpoint.name},   {"tags", tags},
      {"environment", environment},  {"state", name_of(instance.state())}};
  for (const auto& [name, value] : instance.meta) {
    std::string label = "meta_" + name;
    std::ranges::replace_if(label, [](unsigned char c) { return c > 'z' || std::isalnum(c) == 0; }, '_');
    labels[label] = value;
  }
  std::string members;
  for (const auto& [name, value] : labels)
    members += fmt::format(R"({}"__meta_sluice_{}":{})", members.empty() ? "" : ",", name, json_string(value));
  return fmt::format(R"({{"targets":[{}],"labels":{{{}}}}})", json_string(host_port_text(endpoint.host, endpoint.port)),
                     members);
}

}  // namespace

void get_prometheus_targets(PlatformCall& call) {
  const std::string name = call.request.parameter("endpoint").value_or("");
  const auto service = call.request.parameter("service");
  answer_list(call, {.id = "targets " + name,
                     .prefix = service ? instance_keys(*service) : std::string(kInstanceKeys),
                     .add = [name, &environment = call.broker.rows().environment()](const ShownInstance& shown,
                                                                                    JsonItems& items) {
                       const InstanceEndpoint* const endpoint = shown.instance.endpoint(name);
                       if (endpoint != nullptr && endpoint->port != 0 && !shown.instance.drain)
                         items.add(target_json(shown, *endpoint, environment));
                     }});
}

}  // namespace sluice::broker
