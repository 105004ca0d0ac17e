#include "broker/http/platform/instance_list.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <set>

#include "broker/core/registry/catalog_nodes.h"
#include "protocol/base/crc32c.h"

namespace sluice::broker {
namespace {

struct VisibleList : InstanceList {
  PlatformCall::Sight sight;
  ListSelection selection;
  std::string callers_node;  ///< only for lists that show it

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

/// Each node that the caller may see, with one of its instances if it has some.
using SeenNodes = std::map<std::string, InstancePtr>;

SeenNodes seen_nodes(const RegistryView& registry, const ClusterView& cluster, const VisibleList& list) {
  SeenNodes nodes;
  if (!list.callers_node.empty()) nodes[list.callers_node];
  if (list.is_own_node) return nodes;
  const auto wanted = [&](std::string_view node) { return !list.node || node == *list.node; };
  for (Instance& broker : broker_instances(cluster))
    if (const std::string node = broker.node; wanted(node))
      nodes[node] = std::make_shared<const Instance>(std::move(broker));
  const auto add_host = [&](const std::string& node) {
    std::vector<const Row*> rows = registry.rows_of(node);
    std::erase_if(rows, [&](const Row* row) { return !list.shows(*row); });
    if (!rows.empty()) nodes.emplace(node, registry.instance(*std::ranges::min(rows, {}, &Row::created)));
  };
  if (list.node)
    add_host(*list.node);
  else
    for (const Row* const row : registry.first_rows()) add_host(std::string(instance_name(row->key).node));
  if (list.sight.shows(kDiscoveryTable, kNodeKeys))
    for (const auto& [node, own] : registry.nodes())
      if (wanted(node)) nodes[node];
  return nodes;
}

/// No revision counts the brokers that are up, because each node has its own view of them. A checksum is equal on all
/// nodes that agree, so a client may change its node. A single node has only itself, and adds nothing.
std::uint64_t index_of_brokers(const ClusterView& cluster) {
  if (cluster.node_rows().size() <= 1) return 0;
  std::string all;
  for (const auto& [id, node] : cluster.nodes())
    all += fmt::format("{} {} {} {}\n", id.value, node.kafka_host, node.kafka_port, node.name);
  return crc32c(as_bytes(all)) / 4;  // some clients keep the index in 31 bits
}

Query::Measure measure_list(const RegistryView& registry, const VisibleList& list) {
  constexpr std::size_t kShapeBytes = 700;  // that Consul's forms add to a row, roughly
  const TableView& table = registry.table();
  // The list of all instances is not looked through for each change.
  if (list.prefix == kInstanceKeys && !list.node)
    return {table.revision(), (registry.instance_count() + registry.nodes().size()) * kShapeBytes};
  Query::Measure found{table.last_removal(list.prefix, true), 0};
  const auto count = [&](const Row& row) {
    found.index = std::max(found.index, row.revision);
    found.bytes += row.value.size() + kShapeBytes;
  };
  const auto count_node = [&](std::string_view node) {
    const Row* const row = table.find(node_key(node));
    if (row != nullptr) return count(*row);
    found.index = std::max(found.index, table.last_removal(node_key(node), false));
  };
  const bool has_nodes = !registry.nodes().empty() || table.last_removal(kNodeKeys, true) > found.index;
  if (list.node) count_node(*list.node);
  for_each_listed(registry, list, [&](const Row& row) {
    count(row);
    if (has_nodes && !list.node) count_node(instance_name(row.key).node);
  });
  return found;
}

QueryResponse render_list(const VisibleList& list, const RegistryView& registry, const ClusterView& cluster,
                          const TableViews& views, const std::string& datacenter) {
  QueryResponse response;
  std::vector<ShownNode> nodes;
  const SeenNodes seen = list.add_node || list.within_node ? seen_nodes(registry, cluster, list) : SeenNodes();
  for (const auto& [name, one] : seen)
    if (list.selection.has_node(registry, name))
      nodes.push_back({name, one.get(), datacenter, views, registry, cluster});
  if (list.within_node) {
    response.add(nodes.empty() ? "null" : fmt::format(R"({{"Node":{},"Services":)", nodes.front().json()));
    if (nodes.empty()) return response;
  }
  JsonItems items(response, list.opening, list.selection.filter);
  if (list.add_node)
    for (const ShownNode& node : nodes) list.add_node(node, items);
  const auto add = [&](const Row& row, const Instance* instance) {
    if (instance != nullptr && !items.is_too_costly() && list.selection.has_node(registry, instance->node))
      list.add({row, *instance, datacenter, views, registry, cluster}, items);
  };
  if (list.add) for_each_listed(registry, list, [&](const Row& row) { add(row, registry.instance(row).get()); });
  if (list.prefix == instance_keys(kBrokersService) && registry.service(kBrokersService) == nullptr)
    for (const Instance& broker : broker_instances(cluster)) add(row_of_brokers(), &broker);
  if (items.is_too_costly()) return costly_filter_refusal();
  response.add(list.closing);
  if (list.within_node) response.add("}");
  return response;
}

}  // namespace

QueryResponse costly_filter_refusal() {
  QueryResponse response{400, "text/plain; charset=utf-8"};
  response.add(
      "Bad Request: the filter's regular expressions need too much work for this list: simplify them, or put a test "
      "with == or `in` before them\n");
  return response;
}

const Row& row_of_brokers() {
  static const Row row = [] {
    Row made;
    made.created = made.revision = kEmptyRevision;
    return made;
  }();
  return row;
}

Result<ListSelection> ListSelection::of(const PlatformCall& call, ConsulShape shape) {
  const HttpRequest& request = call.request;
  const std::string text = request.parameter("filter").value_or("");
  auto filter = ConsulFilter::parse(text, shape, call.discovery.datacenter);
  if (!filter) return fail(filter.error());
  ListSelection made{std::move(*filter), request.parameters("node-meta")};
  std::erase(made.node_meta, "");
  if (!text.empty()) made.id = fmt::format("filter {:?}", text);
  for (const std::string& pair : made.node_meta) made.id += fmt::format(" meta {:?}", pair);
  return made;
}

bool ListSelection::has_node(const RegistryView& registry, std::string_view node) const {
  return std::ranges::all_of(node_meta, [&](const std::string& pair) {
    const Instance* const own = registry.node(node);
    if (own == nullptr) return false;
    const auto found = own->meta.find(pair.substr(0, pair.find(':')));
    return found != own->meta.end() && found->second == pair.substr(std::min(found->first.size() + 1, pair.size()));
  });
}

void answer_list(PlatformCall& call, InstanceList list) {
  const RegistryView& registry = call.registry();
  if (call.refuses_to_list(kDiscoveryTable, std::span(&list.prefix, 1))) return;
  auto selection = ListSelection::of(call, list.shape);
  if (!selection) return call.done(http_error(selection.error()));
  std::string callers_node =
      list.add_node && (list.is_own_node || list.node == call.callers_node()) ? call.callers_node() : "";
  const auto shared = std::make_shared<const VisibleList>(
      VisibleList{std::move(list), call.sight(), std::move(*selection), std::move(callers_node)});
  const bool shows_nodes = (shared->add_node || shared->within_node) && !shared->is_own_node;
  const bool shows_brokers = shows_nodes || shared->prefix == instance_keys(kBrokersService);
  const auto measure = [&registry, &cluster = call.cluster(), shared, shows_nodes, shows_brokers](const TableView&) {
    Query::Measure found = measure_list(registry, *shared);
    if (shows_nodes || (shows_brokers && registry.service(kBrokersService) == nullptr))
      found.index += index_of_brokers(cluster);
    return found;
  };
  const auto render = [&registry, &cluster = call.cluster(), &views = call.views,
                       &datacenter = call.discovery.datacenter.name,
                       shared](const TableView&) { return render_list(*shared, registry, cluster, views, datacenter); };
  call.answer_blocking({fmt::format("{}list {:?} {:?} {:?} {} {}", shared->sight.id, shared->prefix,
                                    shared->node.value_or(""), shared->callers_node, shared->id, shared->selection.id),
                        shared->prefix, measure, render, kDiscoveryTable, kNodeKeys, shows_brokers});
}

}  // namespace sluice::broker
