// Consul's events: `consul event` fires one, and `consul watch` or Spring Cloud Bus waits for it.
#include <fmt/core.h>
#include <re2/re2.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "broker/core/registry/catalog_nodes.h"
#include "broker/core/registry/events.h"
#include "broker/http/platform/instance_list.h"
#include "protocol/base/base64.h"
#include "protocol/base/hash.h"
#include "protocol/base/utf8.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostPayloadBytes = 4U << 10, kMostEventTextBytes = 255;

re2::RE2 event_expression(const std::string& text) {
  re2::RE2::Options options(re2::RE2::Quiet);
  options.set_max_mem(32 << 10);
  return {text, options};
}

std::uint64_t index_of_event(std::string_view key) { return kEmptyRevision + event_number(key); }

/// Clients find the last event that they have seen by the index of a response: it is the XOR of the two halves of the id.
std::string event_json(std::string_view key, std::string_view value) {
  const std::uint64_t index = index_of_event(key), half = spread_hash(index);
  return fmt::format(R"({{"ID":"{}","Version":1,"LTime":{},{})", uuid_text(half, half ^ index), event_number(key),
                     value.substr(1));
}

struct EventRead {
  const RegistryView& registry;
  Access rights;
  std::string name, node, shown_node;

  bool is_for_node(const nlohmann::json& event) const {
    const std::string nodes = event.value("NodeFilter", ""), services = event.value("ServiceFilter", "");
    if (!nodes.empty() && !re2::RE2::PartialMatch(shown_node, event_expression(nodes))) return false;
    if (services.empty()) return true;
    const re2::RE2 service = event_expression(services), tag = event_expression(event.value("TagFilter", ""));
    return std::ranges::any_of(registry.rows_of(node), [&](const Row* row) {
      const InstancePtr one = registry.instance(*row);
      return re2::RE2::PartialMatch(one->service, service) &&
             (tag.pattern().empty() ||
              std::ranges::any_of(one->tags, [&](const std::string& has) { return re2::RE2::PartialMatch(has, tag); }));
    });
  }
  bool shows(const Row& row) const {
    if (!row.value.starts_with(R"({"Name":)" + (name.empty() ? "" : json_string(name)))) return false;
    const auto event = nlohmann::json::parse(row.value, nullptr, false);
    return event.is_object() &&
           rights.allows({Resource::service, Operation::describe}, lower_cased(event.value("Name", ""))) &&
           is_for_node(event);
  }
  Query::Measure measure(const TableView& table) const {
    Query::Measure found;
    std::vector<const Row*> rows;
    table.for_each(kEventKeys, [&](const RowPtr& row) {
      rows.push_back(row.get());
      found.bytes += row->value.size();
    });
    const auto last = std::find_if(rows.rbegin(), rows.rend(), [this](const Row* row) { return shows(*row); });
    if (last != rows.rend()) found.index = index_of_event((*last)->key);
    return found;
  }
  QueryResponse render(const TableView& table) const {
    QueryResponse response;
    JsonItems events(response, "[");
    table.for_each(kEventKeys, [&](const RowPtr& row) {
      if (shows(*row)) events.add(event_json(row->key, row->value));
    });
    response.add("]");
    return response;
  }
};

}  // namespace

void put_event(PlatformCall& call) {
  const std::string_view payload = call.request.body;
  if (call.rest.empty() || call.rest.size() > kMostEventTextBytes || !is_printable(call.rest))
    return call.done(http_error(400, "the path ends with the name of the event, which has 1 to 255 bytes of text"));
  if (payload.size() > kMostPayloadBytes)
    return call.done(
        http_error(413, fmt::format("an event has at most {} bytes: use a topic for more", kMostPayloadBytes)));
  if (!call.request.parameter("tag").value_or("").empty() && call.request.parameter("service").value_or("").empty())
    return call.done(http_error(400, "the parameter `tag` needs `service`"));
  std::string json = fmt::format(R"({{"Name":{},"Payload":{})", json_string(call.rest),
                                 payload.empty() ? "null" : json_string(to_base64(payload)));
  for (const std::string_view kind : {"Node", "Service", "Tag"}) {
    const std::string filter = call.request.parameter(lower_cased(kind)).value_or("");
    if (filter.size() > kMostEventTextBytes || !event_expression(filter).ok())
      return call.done(
          http_error(400, fmt::format("`{}` is a regular expression of at most 255 bytes", lower_cased(kind))));
    json += fmt::format(R"(,"{}Filter":{})", kind, json_string(filter));
  }
  json += "}";
  call.broker.instances().fire_event(call.caller, call.rest, json,
                                     [json, done = std::move(call.done)](const Result<std::string>& key) mutable {
                                       done(key ? json_reply(event_json(*key, json)) : http_error(key.error()));
                                     });
}

void get_events(PlatformCall& call) {
  const PlatformCall::Sight sight = call.sight();
  const EventRead read{call.registry(), sight.rights, call.request.parameter("name").value_or(""), call.callers_node(),
                       shown_node_name(call.cluster(), call.callers_node())};
  call.answer_blocking({fmt::format("{}events {:?} {}", sight.id, read.name, read.node), std::string(kEventKeys),
                        [read](const TableView& table) { return read.measure(table); },
                        [read](const TableView& table) { return read.render(table); }, kDiscoveryTable});
}

}  // namespace sluice::broker
