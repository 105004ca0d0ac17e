#include "broker/http/platform/instance_list.h"

#include <fmt/core.h>

#include <algorithm>
#include <memory>
#include <set>

namespace sluice::broker {
namespace {

struct VisibleList : InstanceList {
  PlatformCall::Sight sight;

  bool shows(const Row& row) const {
    return sight.shows(kDiscoveryTable, row.key) ||
           (is_own_node && right_to_write(kDiscoveryTable, row.key).is_held_by(sight.rights));
  }
};

template <class Visit>
void for_each_listed(const RegistryView& registry, const VisibleList& list, Visit visit) {
  const auto if_shown = [&](const Row& row) {
    if (list.shows(row)) visit(row);
  };
  // The agent that all callers share has one instance for each id.
  if (!list.node && list.is_own_node) {
    std::set<std::string_view> ids;
    return registry.for_each(list.prefix, [&](const Row& row, const Instance& instance) {
      if (instance.is_of_consul() && list.shows(row) && ids.insert(instance_name(row.key).id).second) visit(row);
    });
  }
  if (!list.node) return registry.table().for_each(list.prefix, [&](const RowPtr& row) { if_shown(*row); });
  for (const Row* const row : registry.rows_of(*list.node)) if_shown(*row);
}

}  // namespace

void answer_list(PlatformCall& call, InstanceList list) {
  constexpr std::size_t kShapeBytes = 500;  // that Consul's forms add to a row, roughly
  const RegistryView& registry = call.registry();
  if (call.refuses_to_list(kDiscoveryTable, std::span(&list.prefix, 1))) return;
  const auto shared = std::make_shared<const VisibleList>(VisibleList{std::move(list), call.sight()});
  const auto measure = [&registry, shared](const TableView& table) {
    // The list of all instances is not looked through for each change.
    if (shared->prefix == kInstanceKeys && !shared->node)
      return Query::Measure{table.revision(), registry.instance_count() * kShapeBytes};
    Query::Measure found{table.last_removal(shared->prefix, true), 0};
    for_each_listed(registry, *shared, [&](const Row& row) {
      found.index = std::max(found.index, row.revision);
      found.bytes += row.value.size() + kShapeBytes;
    });
    return found;
  };
  const auto render = [&registry, &views = call.views, &datacenter = call.discovery.datacenter.name,
                       shared](const TableView&) {
    QueryResponse response;
    if (shared->may_be_null && std::ranges::none_of(registry.rows_of(shared->node.value_or("")),
                                                    [&](const Row* row) { return shared->shows(*row); })) {
      response.add("null");
      return response;
    }
    JsonItems items(response, shared->opening);
    for_each_listed(registry, *shared, [&](const Row& row) {
      if (const InstancePtr instance = registry.instance(row)) shared->add({row, *instance, datacenter, views}, items);
    });
    response.add(shared->closing);
    return response;
  };
  call.answer_blocking(
      {fmt::format("{}list {:?} {:?} {}", shared->sight.id, shared->prefix, shared->node.value_or(""), shared->id),
       shared->prefix, measure, render, kDiscoveryTable});
}

}  // namespace sluice::broker
