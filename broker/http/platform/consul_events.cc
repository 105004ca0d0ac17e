// Consul's events: `consul event` fires one, and `consul watch` or Spring Cloud Bus waits for it.
#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

#include "broker/api/registry_api.h"
#include "broker/core/registry/catalog_nodes.h"
#include "broker/core/registry/events.h"
#include "broker/http/platform/instance_list.h"
#include "broker/http/platform/match_budget.h"
#include "protocol/base/base64.h"
#include "protocol/base/hash.h"
#include "protocol/base/utf8.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostPayloadBytes = 4U << 10, kMostEventTextBytes = 255;
/// For the expressions of services and tags. Each host has many of these, and only one name.
constexpr int kMostEventInstructions = 400;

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

/// Tells whether the filters of events select one host. It lives for one pass over the events.
class EventHost {
 public:
  EventHost(const RegistryView& registry, std::string_view node, std::string_view shown_node)
      : registry_(registry), node_(node), shown_node_(shown_node) {}

  /// Filters that exceed the budget select nothing.
  bool is_selected(const nlohmann::json& event, MatchBudget& budget) {
    const Filters filters = {event.value("NodeFilter", ""), event.value("ServiceFilter", ""),
                             event.value("TagFilter", "")};
    if (const auto known = results_.find(filters); known != results_.end()) return known->second;
    if (budget.is_spent()) return false;
    const auto& [nodes, services, tags] = filters;
    const bool selected = (nodes.empty() || matches(shown_node_, event_expression(nodes), budget)) &&
                          (services.empty() || has_service(event_expression(services), event_expression(tags), budget));
    if (!budget.is_spent()) results_[filters] = selected;
    return selected;
  }

 private:
  using Filters = std::array<std::string, 3>;

  static bool matches(const std::string& text, const re2::RE2& expression, MatchBudget& budget) {
    return budget.pays(expression.ProgramSize(), text.size()) && re2::RE2::PartialMatch(text, expression);
  }
  bool has_service(const re2::RE2& service, const re2::RE2& tag, MatchBudget& budget) {
    if (tags_.empty())
      for (const Row* const row : registry_.rows_of(node_)) {
        const InstancePtr one = registry_.instance(*row);
        tags_[one->service].insert(one->tags.begin(), one->tags.end());
      }
    for (const auto& [name, tags] : tags_) {
      if (!matches(name, service, budget)) continue;
      if (tag.pattern().empty()) return true;
      for (const std::string& one : tags) {
        if (matches(one, tag, budget)) return true;
        if (budget.is_spent()) return false;
      }
    }
    return false;
  }

  const RegistryView& registry_;
  const std::string node_, shown_node_;
  std::map<std::string, std::set<std::string>> tags_;  ///< by service
  std::map<Filters, bool> results_ = {{Filters(), true}};
};

struct EventRead {
  const RegistryView& registry;
  PlatformCall::Sight sight;
  std::string name, node, shown_node;

  /// The newest comes first. Rights go by names, so each name has its own share of the budget.
  std::vector<const Row*> latest(const TableView& table, std::size_t most) const {
    const std::string start = R"({"Name":)" + (name.empty() ? "" : json_string(name));
    std::vector<const Row*> rows, shown;
    std::map<std::string_view, MatchBudget> budgets;
    table.for_each(kEventKeys, [&](const RowPtr& row) {
      if (!row->value.starts_with(start) || !sight.shows(kDiscoveryTable, row->key)) return;
      rows.push_back(row.get());
      budgets.try_emplace(event_name(row->key), 0);
    });
    for (auto& [of, budget] : budgets) budget.add(MatchBudget::kStepsAQuery / budgets.size());
    EventHost host(registry, node, shown_node);
    for (; !rows.empty() && shown.size() < most; rows.pop_back()) {
      const auto event = nlohmann::json::parse(rows.back()->value, nullptr, false);
      if (event.is_object() && host.is_selected(event, budgets.at(event_name(rows.back()->key))))
        shown.push_back(rows.back());
    }
    return shown;
  }
  Query::Measure measure(const TableView& table) const {
    Query::Measure found;
    table.for_each(kEventKeys, [&](const RowPtr& row) { found.bytes += row->value.size(); });
    if (const auto last = latest(table, 1); !last.empty()) found.index = index_of_event(last.front()->key);
    return found;
  }
  QueryResponse render(const TableView& table) const {
    QueryResponse response;
    JsonItems events(response, "[");
    for (auto rows = latest(table, kKeptEvents); !rows.empty(); rows.pop_back())
      events.add(event_json(rows.back()->key, rows.back()->value));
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
    if (kind != "Node" && event_expression(filter).ProgramSize() > kMostEventInstructions)
      return call.done(http_error(
          400,
          fmt::format("the regular expression of `{}` needs too much work: use fewer repetitions", lower_cased(kind))));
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
  const EventRead read{call.registry(), sight, call.request.parameter("name").value_or(""), call.callers_node(),
                       shown_node_name(call.cluster(), call.callers_node())};
  call.answer_blocking({fmt::format("{}events {:?} {}", sight.id, read.name, read.node), std::string(kEventKeys),
                        [read](const TableView& table) { return read.measure(table); },
                        [read](const TableView& table) { return read.render(table); }, kDiscoveryTable});
}

}  // namespace sluice::broker
