// Consul's calls that read instances: the catalogue, health, and the lists of the caller's own host.
#include <fmt/core.h>

#include <algorithm>
#include <charconv>

#include "broker/http/platform/instance_list.h"
#include "protocol/base/label.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

/// Selects the instances of the service in the path that have all of the request's tags.
struct ServiceFilter {
  explicit ServiceFilter(const PlatformCall& call)
      : prefix(instance_keys(check_label("", call.rest) ? call.rest : "?")), tags(call.request.parameters("tag")) {
    std::erase(tags, "");
  }
  std::string id(std::string_view form) const {
    std::string text(form);
    for (const std::string& tag : tags) text += fmt::format(" {:?}", tag);
    return text;
  }
  bool has(const Instance& instance) const {
    return std::ranges::all_of(tags, [&](const std::string& tag) { return instance.has_tag(tag); });
  }

  std::string prefix;
  std::vector<std::string> tags;
};

void add_health_checks(const ShownInstance& shown, JsonItems& items) {
  for (const ShownCheck& check : shown.checks()) items.add(shown.health_check(check));
}
void add_agent_service(const ShownInstance& shown, JsonItems& items) {
  items.add(shown.instance.id, shown.agent_service());
}

}  // namespace

void get_services(PlatformCall& call) {
  const RegistryView& registry = call.registry();
  const auto measure = [&registry](const TableView&) {
    constexpr std::size_t kServiceBytes = 100;
    return Query::Measure{registry.names_revision(), registry.services().size() * kServiceBytes};
  };
  const PlatformCall::Sight sight = call.sight();
  const auto render = [&registry, rights = sight.rights](const TableView&) {
    QueryResponse response;
    JsonItems services(response, "{");
    for (const auto& [lower, service] : registry.services()) {
      if (!rights.allows({Resource::service, Operation::describe}, lower)) continue;
      services.add(service.name, "");
      JsonItems tags(response, "[");
      for (const auto& [tag, count] : service.tags) tags.add(json_string(tag));
      response.add("]");
    }
    response.add("}");
    return response;
  };
  call.answer_blocking({sight.id + "services", std::string(kInstanceKeys), measure, render, kDiscoveryTable});
}

/// A watch waits, so that it does not spin. The wait is short, because the caller has not logged in.
void get_no_services(PlatformCall& call) {
  auto blocking = blocking_of(call.request);
  if (!blocking) return call.done(http_error(blocking.error()));
  blocking->wait = std::min<Millis>(blocking->wait, std::chrono::seconds(2));
  const auto measure = [](const TableView&) { return Query::Measure(); };
  const auto render = [](const TableView&) {
    QueryResponse response;
    response.add("{}");
    return response;
  };
  call.queries.answer(call.request, call.caller,
                      {"no services", std::string(kInstanceKeys), measure, render, kDiscoveryTable}, *blocking,
                      std::move(call.done));
}

void get_catalog_service(PlatformCall& call) {
  const ServiceFilter filter(call);
  answer_list(call, {.id = filter.id("catalog"),
                     .prefix = filter.prefix,
                     .add = [filter](const ShownInstance& shown, JsonItems& items) {
                       if (filter.has(shown.instance)) items.add(shown.catalog_service());
                     }});
}

void get_health_service(PlatformCall& call) {
  const auto passing = flag_parameter(call.request, "passing");
  if (!passing) return call.done(http_error(passing.error()));
  const ServiceFilter filter(call);
  const bool all = !passing->value_or(false);
  answer_list(call, {.id = filter.id(all ? "health" : "passing"),
                     .prefix = filter.prefix,
                     .add = [filter, all](const ShownInstance& shown, JsonItems& items) {
                       if (filter.has(shown.instance) && (all || shown.passes())) items.add(shown.service_entry());
                     }});
}

void get_health_checks(PlatformCall& call) {
  answer_list(call, {.id = "checks", .prefix = ServiceFilter(call).prefix, .add = add_health_checks});
}

void get_health_node(PlatformCall& call) {
  answer_list(call, {.id = "node checks", .node = lower_cased(call.rest), .add = add_health_checks});
}

void get_health_state(PlatformCall& call) {
  constexpr std::array<std::string_view, 5> kStates = {"any", "passing", "warning", "critical", "unknown"};
  const auto* const state = find_word(kStates, call.rest);
  if (state == kStates.end()) return call.done(http_error(400, "the state is any, passing, warning or critical"));
  answer_list(call, {.id = fmt::format("state {}", *state),
                     .add = [state = *state](const ShownInstance& shown, JsonItems& items) {
                       for (const ShownCheck& check : shown.checks())
                         if (state == "any" || state == check.status) items.add(shown.health_check(check));
                     }});
}

/// The broker's own host is a node, even without instances.
void get_nodes(PlatformCall& call) {
  const RegistryView& registry = call.registry();
  const auto measure = [&registry](const TableView& table) {
    constexpr std::size_t kNodeBytes = 200;
    return Query::Measure{table.revision(), registry.instance_count() * kNodeBytes};
  };
  const PlatformCall::Sight sight = call.sight();
  const auto render = [&registry, sight, &datacenter = call.discovery.datacenter.name,
                       own = lower_cased(call.own_host())](const TableView&) {
    QueryResponse response;
    JsonItems nodes(response, "[");
    nodes.add(node_json(own, datacenter, nullptr));
    const auto is_shown = [&](const Row* row) { return sight.shows(kDiscoveryTable, row->key); };
    for (const Row* const row : registry.first_rows()) {
      const std::string_view node = instance_name(row->key).node;
      if (node != own && (is_shown(row) || std::ranges::any_of(registry.rows_of(node), is_shown)))
        nodes.add(node_json(node, datacenter, row));
    }
    response.add("]");
    return response;
  };
  call.answer_blocking({sight.id + "nodes", std::string(kInstanceKeys), measure, render, kDiscoveryTable});
}

/// An unknown node is `null`, as in Consul. Go's clients take every object for a node.
void get_catalog_node(PlatformCall& call) {
  const std::string node = lower_cased(call.rest);
  answer_list(call, {.id = "node",
                     .node = node,
                     .opening = fmt::format(R"({{"Node":{},"Services":{{)",
                                            node_json(node, call.discovery.datacenter.name, nullptr)),
                     .closing = "}}",
                     .may_be_null = !same_word(node, call.own_host()),
                     .add = add_agent_service});
}

void get_agent_services(PlatformCall& call) {
  answer_list(call, {.id = "agent services",
                     .node = call.agents_node(),
                     .opening = "{",
                     .closing = "}",
                     .is_own_node = true,
                     .add = add_agent_service});
}

void get_agent_checks(PlatformCall& call) {
  answer_list(call,
              {.id = "agent checks",
               .node = call.agents_node(),
               .opening = "{",
               .closing = "}",
               .is_own_node = true,
               .add = [&registry = call.registry(), sight = call.sight(), node = call.agents_node()](
                          const ShownInstance& shown, JsonItems& items) {
                 const auto is_seen = [&](const Row& row) {
                   return sight.shows(kDiscoveryTable, row.key) ||
                          right_to_write(kDiscoveryTable, row.key).is_held_by(sight.rights);
                 };
                 // If two instances name the same check, the later one has it.
                 for (const ShownCheck& check : shown.checks())
                   if (check.type == "maintenance" || registry.row_of_check(node, check.id, is_seen) == &shown.row)
                     items.add(check.id, shown.agent_check(check));
               }});
}

/// Clients wait here with `hash` instead of `index`. The hash is the index.
void get_agent_service(PlatformCall& call) {
  const RegistryView& registry = call.registry();
  const Row* const found = call.instance_in_path();
  if (found == nullptr)
    return call.done(http_error(404, call.discovery.unique_ids
                                         ? "Unknown service ID"
                                         : "Unknown service ID: the caller's address has no such instance"));
  AccessApi& access = call.broker.access();
  const std::string_view service = instance_name(found->key).service;
  if (!access.allows(*call.caller, {Resource::service, Operation::serve}, service) &&
      call.refuses(access.require(*call.caller, {Resource::service, Operation::call}, service)))
    return;
  auto blocking = blocking_of(call.request);
  if (!blocking) return call.done(http_error(blocking.error()));
  const std::string hash = call.request.parameter("hash").value_or(""), key = found->key;
  std::from_chars(hash.data(), hash.data() + hash.size(), blocking->index);
  const auto measure = [key](const TableView& table) {
    const Row* const row = table.find(key);
    return Query::Measure{row != nullptr ? row->revision : table.last_removal(key, false), 0};
  };
  const auto render = [&registry, &views = call.views, &datacenter = call.discovery.datacenter.name,
                       key](const TableView& table) {
    const Row* const row = table.find(key);
    const InstancePtr instance = row == nullptr ? nullptr : registry.instance(*row);
    if (!instance) return QueryResponse{.status = 404};
    QueryResponse response{.headers = fmt::format("X-Consul-ContentHash: {}\r\n", row->revision)};
    response.add(ShownInstance{*row, *instance, datacenter, views}.agent_service());
    return response;
  };
  call.queries.answer(call.request, call.caller, {"instance " + key, key, measure, render, kDiscoveryTable}, *blocking,
                      std::move(call.done));
}

}  // namespace sluice::broker
