// Consul's `catalog/register` and `catalog/deregister`. They name their node, so they reach the instances of every host.
// A call may be several changes: first the instance, then the checks of other instances, then the node.
#include <algorithm>
#include <deque>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "broker/core/registry/catalog_nodes.h"
#include "broker/core/registry/networks.h"
#include "broker/http/platform/call.h"
#include "broker/http/platform/consul_locks.h"
#include "broker/http/platform/consul_registration.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

using CatalogChanges = std::deque<InstanceChange>;

/// Makes the changes one after another, until one fails.
InstanceDone then_change(RegistryApi& registry, CallerPtr caller, CatalogChanges changes, HttpDone done) {
  return [&registry, caller = std::move(caller), changes = std::move(changes),
          done = std::move(done)](const Result<std::string>& before) mutable {
    if (!before || changes.empty()) return done(before ? json_reply("true") : http_error(before.error()));
    InstanceChange next = std::move(changes.front());
    changes.pop_front();
    registry.change_instance(caller, std::move(next),
                             then_change(registry, caller, std::move(changes), std::move(done)));
  };
}

Result<CatalogEntry> entry_of(const PlatformCall& call) {
  auto entry = parse_catalog_entry(call.request.body);
  if (entry && !entry->datacenter.empty() && !call.discovery.datacenter.has_name(entry->datacenter))
    return fail(Errc::invalid_argument,
                "No path to datacenter: the body names another one than this broker's setting `datacenter`");
  if (entry) entry->node.node = stored_node_name(call.cluster(), entry->node.node);
  return entry;
}

/// Users may choose the same ids, so each finds its own first. nullptr: there is none.
const Row* catalog_row(const PlatformCall& call, const std::string& node, const std::string& id) {
  const std::vector<const Row*> rows = call.registry().rows_of(node, id);
  for (const Row* const row : rows)
    if (call.is_own()(*row)) return row;
  return rows.empty() ? nullptr : rows.front();
}

void place_at_node(Instance& instance, const Instance& node) {
  instance.external = true;
  instance.node = node.node;
  if (instance.id.empty()) instance.id = instance.service;
  instance.at_node_address = instance.endpoints.front().host.empty();
  if (instance.at_node_address) instance.endpoints.front().host = node.endpoints.front().host;
}

/// Whether an instance that the caller may not serve has got another address from this node.
bool contradicts_others(const PlatformCall& call, const Instance& node) {
  const PlatformCall::Sight sight = call.sight();
  return std::ranges::any_of(call.registry().rows_of(node.node), [&](const Row* row) {
    if (right_to_write(kDiscoveryTable, row->key).is_held_by(sight.rights)) return false;
    const InstancePtr other = call.registry().instance(*row);
    return other->at_node_address && !same_word(other->endpoints.front().host, node.endpoints.front().host);
  });
}

/// Completes the entry's service, and returns the changes that follow its registration.
Result<CatalogChanges> plan_entry(const PlatformCall& call, CatalogEntry& entry) {
  Instance& node = entry.node;
  const Instance* const known = call.registry().node(node.node);
  const std::vector<const Row*> rows = call.registry().rows_of(node.node);
  const bool keeps_node = entry.keeps_node && (known != nullptr || !rows.empty());
  const bool has_address = known != nullptr && !known->endpoints.empty();
  // An address that only an instance gives may be another user's. So the one in the body wins over it.
  if (const std::string host = find_host_of_node(call.registry(), call.cluster(), node.node);
      keeps_node && (has_address || node.endpoints.empty() || !address_bytes(node.node).empty()))
    node.endpoints = {{"node", host}};
  if (node.endpoints.empty()) return fail(Errc::invalid_argument, "the body needs the Address of the node");
  if (entry.service && !has_address && contradicts_others(call, node))
    return fail(Errc::unauthorized,
                "another user's service has this node at another Address: give that address, choose another Node, or "
                "ask an administrator to move the node");
  if (entry.service) place_at_node(*entry.service, node);
  std::map<std::string, Instance> parts;
  for (auto& [id, check] : entry.checks) {
    const bool is_of_service = entry.service && id == entry.service->id;
    const Row* const row = catalog_row(call, node.node, id);
    if (!id.empty() && !is_of_service && row == nullptr)
      return fail(Errc::invalid_argument,
                  "Unknown service ID: a check has a ServiceID that the node lacks; register the service first");
    (id.empty() ? node : is_of_service ? *entry.service : parts[row->key]).checks.push_back(std::move(check));
  }
  if (auto sound = complete_parts(node); !sound) return fail(sound.error());
  // The right to serve one service is enough for an instance at a bare address.
  const bool is_bare = entry.service && node.checks.empty() && node.meta.empty() && node.tagged_addresses.empty() &&
                       (known == nullptr || known->endpoints == node.endpoints);
  constexpr Right kToChangeNodes{Resource::service, Operation::serve};
  const bool only_checks = keeps_node && node.checks.empty();
  if (!only_checks && (!is_bare || call.broker.access().allows(*call.caller, kToChangeNodes, kEveryService))) {
    if (auto allowed = call.broker.access().require(*call.caller, kToChangeNodes, kEveryService); !allowed)
      return fail(allowed.error());
    if (keeps_node) node.endpoints.clear();
    parts[node.key()] = node;
  }
  CatalogChanges changes;
  for (auto& [key, one] : parts)
    changes.push_back({.key = key,
                       .what = InstanceChange::What::add_parts,
                       .parts = std::make_shared<const Instance>(std::move(one))});
  return changes;
}

void remove_catalog_node(PlatformCall& call, const std::string& node) {
  call.broker.instances().change_instance(
      call.caller, {node_key(node), InstanceChange::What::remove},
      [&locks = call.broker.locks(), &view = call.views.table(call.caller, kConfigTable), caller = call.caller, node,
       done = std::move(call.done)](const Result<std::string>& removed) mutable {
        if (!removed) return done(http_error(removed.error()));
        end_sessions_of_node(locks, view, caller, node, std::move(done));
      });
}

}  // namespace

void put_catalog_register(PlatformCall& call) {
  auto entry = entry_of(call);
  if (!entry) return call.done(http_error(entry.error()));
  auto changes = plan_entry(call, *entry);
  if (!changes) return call.done(http_error(changes.error()));
  InstanceDone rest = then_change(call.broker.instances(), call.caller, std::move(*changes), std::move(call.done));
  if (!entry->service) return rest(std::string());
  call.broker.instances().register_instance(call.caller, std::move(*entry->service), true, std::move(rest));
}

/// The removal of an unknown thing succeeds, as in Consul.
void put_catalog_deregister(PlatformCall& call) {
  using What = InstanceChange::What;
  const auto entry = entry_of(call);
  if (!entry) return call.done(http_error(entry.error()));
  const std::string& node = entry->node.node;
  CatalogChanges changes;
  if (!entry->instance_id.empty()) {
    if (const Row* const row = catalog_row(call, node, entry->instance_id)) changes.push_back({row->key, What::remove});
  } else if (entry->check_id.empty()) {
    return remove_catalog_node(call, node);
  } else if (entry->check_id == "_node_maintenance") {
    changes.push_back({node_key(node), What::undrain});
  } else if (const Row* const row = call.registry().row_of_check(node, entry->check_id)) {
    changes.push_back({.key = row->key, .what = What::remove_check, .check = entry->check_id});
  }
  then_change(call.broker.instances(), call.caller, std::move(changes), std::move(call.done))(std::string());
}

}  // namespace sluice::broker
