// Consul's calls that read instances: the catalogue, health, and the lists of the caller's own host.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "broker/core/registry/catalog_nodes.h"
#include "broker/http/platform/instance_list.h"
#include "protocol/base/words.h"
#include "protocol/platform/label.h"

namespace sluice::broker {
namespace {

/// Selects the instances of the service in the path that have all of the request's tags.
struct ServiceFilter {
  explicit ServiceFilter(const PlatformCall& call)
      : prefix(instance_keys(check_service_labels(call.rest) ? call.rest : "?")), tags(call.request.parameters("tag")) {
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

void add_selected(const ShownInstance& shown, const ListSelection& selection, MatchBudget& budget,
                  RegistryView::Services& into) {
  if (budget.is_spent() || !selection.has_node(shown.registry, shown.instance.node) ||
      !selection.filter.passes(shown.catalog_service(), budget))
    return;
  ServiceSummary& service = into[lower_cased(shown.instance.service)];
  service.name = shown.instance.service;
  for (const std::string& tag : shown.instance.tags) ++service.tags[tag];
}

void add_services(const RegistryView::Services& all, const Access& rights, JsonItems& items) {
  for (const auto& [lower, service] : all) {
    if (!rights.allows({Resource::service, Operation::describe}, lower)) continue;
    std::string tags;
    for (const auto& [tag, count] : service.tags) tags += (tags.empty() ? "" : ",") + json_string(tag);
    items.add(service.name, "[" + tags + "]");
  }
}

void answer_node(PlatformCall& call, bool as_list) {
  answer_list(call, {.id = as_list ? "node services" : "node",
                     .shape = ConsulShape::agent_service,
                     .node = stored_node_name(call.cluster(), call.rest),
                     .opening = as_list ? "[" : "{",
                     .closing = as_list ? "]" : "}",
                     .within_node = true,
                     .add = [as_list](const ShownInstance& shown, JsonItems& items) {
                       as_list ? items.add(shown.agent_service()) : add_agent_service(shown, items);
                     }});
}

}  // namespace

/// Proxies make a route for each service. So the brokers are listed only if the operator has named the datacenter.
void get_services(PlatformCall& call) {
  const RegistryView& registry = call.registry();
  const auto asked = ListSelection::of(call, ConsulShape::catalog_service);
  if (!asked) return call.done(http_error(asked.error()));
  const bool selects = !asked->id.empty();
  const auto measure = [&registry, selects](const TableView& table) {
    constexpr std::size_t kServiceBytes = 100;
    return Query::Measure{selects ? table.revision() : registry.names_revision(),
                          registry.services().size() * kServiceBytes};
  };
  const PlatformCall::Sight sight = call.sight();
  const auto render = [&registry, &views = call.views, &datacenter = call.discovery.datacenter,
                       &cluster = call.cluster(), selects, selection = *asked,
                       rights = sight.rights](const TableView&) {
    RegistryView::Services selected;
    MatchBudget budget;
    const auto select = [&](const Row& row, const Instance& instance) {
      add_selected({row, instance, datacenter.name, views, registry, cluster}, selection, budget, selected);
    };
    if (datacenter.is_set && registry.service(kBrokersService) == nullptr)
      for (const Instance& broker : broker_instances(cluster)) select(row_of_brokers(), broker);
    if (selects) registry.for_each(kInstanceKeys, select);
    if (budget.is_spent()) return costly_filter_refusal();
    QueryResponse response;
    JsonItems services(response, "{");
    add_services(selected, rights, services);
    if (!selects) add_services(registry.services(), rights, services);
    response.add("}");
    return response;
  };
  call.answer_blocking({sight.id + "services " + asked->id, "", measure, render, kDiscoveryTable});
}

/// No instance is a part of a mesh.
void get_mesh_instances(PlatformCall& call) {
  answer_list(call, {.id = "mesh",
                     .shape = call.request.path.starts_with("/v1/health/") ? ConsulShape::service_entry
                                                                           : ConsulShape::catalog_service,
                     .prefix = ServiceFilter(call).prefix,
                     .add = [](const ShownInstance&, JsonItems&) {}});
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
                     .shape = ConsulShape::catalog_service,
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
                     .shape = ConsulShape::service_entry,
                     .prefix = filter.prefix,
                     .add = [filter, all](const ShownInstance& shown, JsonItems& items) {
                       if (filter.has(shown.instance) && (all || shown.passes())) items.add(shown.service_entry());
                     }});
}

void get_health_checks(PlatformCall& call) {
  answer_list(call, {.id = "checks", .prefix = ServiceFilter(call).prefix, .add = add_health_checks});
}

void get_health_node(PlatformCall& call) {
  answer_list(call, {.id = "node checks",
                     .node = stored_node_name(call.cluster(), call.rest),
                     .add = add_health_checks,
                     .add_node = [](const ShownNode& node, JsonItems& items) {
                       for (const ShownNode::Check& check : node.checks()) items.add(check.json);
                     }});
}

void get_health_state(PlatformCall& call) {
  constexpr std::array<std::string_view, 5> kStates = {"any", "passing", "warning", "critical", "unknown"};
  const auto* const state = find_word(kStates, call.rest);
  if (state == kStates.end()) return call.done(http_error(400, "the state is any, passing, warning or critical"));
  answer_list(call, {.id = fmt::format("state {}", *state),
                     .add =
                         [state = *state](const ShownInstance& shown, JsonItems& items) {
                           for (const ShownCheck& check : shown.checks())
                             if (state == "any" || state == check.status) items.add(shown.health_check(check));
                         },
                     .add_node =
                         [state = *state](const ShownNode& node, JsonItems& items) {
                           for (const ShownNode::Check& check : node.checks())
                             if (state == "any" || state == check.status) items.add(check.json);
                         }});
}

void get_nodes(PlatformCall& call) {
  answer_list(call,
              {.id = "nodes", .shape = ConsulShape::node, .add_node = [](const ShownNode& node, JsonItems& items) {
                 items.add(node.json(node.one == nullptr ? nullptr : node.registry.table().find(node.one->key())));
               }});
}

/// An unknown node is `null`, as in Consul. Go's clients take every object for a node.
void get_catalog_node(PlatformCall& call) { answer_node(call, false); }
void get_node_services(PlatformCall& call) { answer_node(call, true); }

void get_agent_services(PlatformCall& call) {
  answer_list(call, {.id = "agent services",
                     .shape = ConsulShape::agent_service,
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
               .add =
                   [&registry = call.registry(), sight = call.sight(), node = call.agents_node()](
                       const ShownInstance& shown, JsonItems& items) {
                     const auto is_seen = [&](const Row& row) {
                       return sight.shows(kDiscoveryTable, row.key) ||
                              right_to_write(kDiscoveryTable, row.key).is_held_by(sight.rights);
                     };
                     // If two instances name the same check, the later one has it.
                     for (const ShownCheck& check : shown.checks())
                       if (check.type == "maintenance" || registry.row_of_check(node, check.id, is_seen) == &shown.row)
                         items.add(check.id, shown.agent_check(check));
                   },
               .add_node =
                   [](const ShownNode& node, JsonItems& items) {
                     for (const ShownNode::Check& check : node.checks(true)) items.add(check.id, check.json);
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
                       &cluster = call.cluster(), key](const TableView& table) {
    const Row* const row = table.find(key);
    const InstancePtr instance = row == nullptr ? nullptr : registry.instance(*row);
    if (!instance) return QueryResponse{.status = 404};
    QueryResponse response{.headers = fmt::format("X-Consul-ContentHash: {}\r\n", row->revision)};
    response.add(ShownInstance{*row, *instance, datacenter, views, registry, cluster}.agent_service());
    return response;
  };
  call.queries.answer(call.request, call.caller, {"instance " + key, key, measure, render, kDiscoveryTable}, *blocking,
                      std::move(call.done));
}

}  // namespace sluice::broker
