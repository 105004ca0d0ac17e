// The changes of RegistryService that only Consul's API has: single checks, nodes and events.
//
// Each instance has a copy of its node's facts. The write that changes a node updates as many copies as fit. Every
// broker also looks for outdated copies in the rows that it takes, so a race or a crash leaves none behind.
#include <algorithm>
#include <memory>
#include <tuple>
#include <utility>

#include "broker/service/registry/registry_service.h"
#include "broker/service/tables/row_checks.h"
#include "protocol/base/utf8.h"

namespace sluice::broker {
namespace {

/// A node needs no row before its first change.
Result<Instance> to_edit(const InstancePtr& found, const std::string& key) {
  if (found) return *found;
  if (!key.starts_with(kNodeKeys)) return fail(Errc::not_found, "there is no such instance; it may have been removed");
  return Instance{.service = std::string(kEveryService), .node = std::string(instance_name(key).node)};
}

Result<void> put_edited(InstanceDraft& draft, const Caller& caller, const Instance& edited) {
  if (auto few = check_count_of_checks(edited); !few) return few;
  if (!edited.is_node() || !edited.endpoints.empty() || !edited.checks.empty() || edited.drain)
    return draft.put(edited, with_reason(attributes_of(caller), name_of(edited.state())));
  draft.remove(edited.key(), with_reason(attributes_of(caller), "left"));
  return {};
}

Result<void> draft_catalog_change(InstanceDraft& draft, const Caller& caller, const InstanceChange& change) {
  using enum InstanceChange::What;
  auto edited = to_edit(draft.find(change.key), change.key);
  if (!edited) return fail(edited.error());
  if (change.what == drain) {
    edited->drain = change.reason.empty() ? "no reason was given" : to_utf8(change.reason);
  } else if (change.what != remove_check) {
    edited->drain.reset();
  } else if (const auto check = std::ranges::find(edited->checks, change.check, &InstanceCheck::id);
             check != edited->checks.end()) {
    if (check->by == CheckKind::connection)
      return fail(Errc::invalid_argument, "this check is the connection of a program, and ends only with its instance");
    edited->checks.erase(check);
  }
  return put_edited(draft, caller, *edited);
}

UniqueFunction<void(const Result<void>&)> answering(std::string key, InstanceDone done) {
  return [key = std::move(key), done = std::move(done)](const Result<void>& result) mutable {
    done(result.map([&] { return key; }));
  };
}

}  // namespace

Result<void> RegistryService::require_for_node(const Caller& caller, const std::string& key) const {
  if (!key.starts_with(kNodeKeys) || std::ranges::all_of(view_.rows_of(instance_name(key).node),
                                                         [&](const Row* row) { return may_serve(caller, row->key); }))
    return {};
  return fail(Errc::unauthorized,
              "the node has an instance of a service that this user may not serve: ask an administrator");
}

void RegistryService::change_catalog(const CallerPtr& caller, InstanceChange change, InstanceDone done) {
  if (change.key.starts_with(kNodeKeys)) {
    if (auto legal = check_node_name(instance_name(change.key).node); !legal) return done(fail(legal.error()));
    change.key = node_key(instance_name(change.key).node);
  }
  if (auto allowed = require_for_node(*caller, change.key); !allowed) return done(fail(allowed.error()));
  if (change.what == InstanceChange::What::add_parts) return add_parts(caller, change, std::move(done));
  if (change.what == InstanceChange::What::remove) return remove_node(caller, change.key, std::move(done));
  writes_.add({[caller, change](InstanceDraft& draft) { return draft_catalog_change(draft, *caller, change); },
               answering(change.key, std::move(done))});
}

void RegistryService::add_parts(const CallerPtr& caller, const InstanceChange& change, InstanceDone done) {
  auto parts = to_edit(stored(change.key), change.key);
  if (!parts) return done(fail(parts.error()));
  RegistrationOrigin origin = origin_of(*caller);
  parts->checks = change.parts->checks;
  parts->external |= change.parts->external || parts->node != origin.node;
  if (parts->is_node()) {
    parts->endpoints = change.parts->endpoints;
    parts->tagged_addresses = change.parts->tagged_addresses;
    parts->meta = change.parts->meta;
  }
  if (auto sound = complete_parts(*parts); !sound) return done(fail(sound.error()));
  hosts_.place(std::nullopt, std::move(*parts), std::move(origin),
               [this, caller, answer = answering(change.key, std::move(done))](Result<Instance> placed) mutable {
                 if (!placed) return answer(fail(placed.error()));
                 writes_.add({[this, caller, given = std::move(*placed)](InstanceDraft& draft) {
                                return draft_parts(draft, *caller, given);
                              },
                              std::move(answer)});
               });
}

Result<void> RegistryService::draft_parts(InstanceDraft& draft, const Caller& caller, const Instance& parts) {
  const std::string key = parts.key();
  auto edited = to_edit(draft.find(key), key);
  if (!edited) return fail(edited.error());
  if (parts.is_node() && !parts.endpoints.empty()) {
    edited->endpoints = parts.endpoints;
    edited->tagged_addresses = parts.tagged_addresses;
    edited->meta = parts.meta;
  }
  for (InstanceCheck check : parts.checks) {
    const auto old = std::ranges::find(edited->checks, check.id, &InstanceCheck::id);
    if (old == edited->checks.end()) {
      edited->checks.push_back(std::move(check));
      continue;
    }
    if (old->by == CheckKind::connection)
      return fail(Errc::invalid_argument, "the connection of a program has this check's id: choose another");
    if (old->by == check.by && check.by != CheckKind::manual && old->probe.address == check.probe.address)
      check.status = old->status;
    *old = std::move(check);
  }
  if (auto put = put_edited(draft, caller, *edited); !put) return put;
  // An id names one check of a node. Its earlier holder would get no heartbeats any more.
  const auto is_other = [&](const Row& row) { return row.key != key && may_serve(caller, row.key); };
  for (const InstanceCheck& check : parts.checks)
    if (const Row* const other = view_.row_of_check(parts.node, check.id, is_other))
      std::ignore = draft_catalog_change(
          draft, caller, {.key = other->key, .what = InstanceChange::What::remove_check, .check = check.id});
  return {};
}

/// A node with many instances takes several writes. Its own row goes last.
void RegistryService::remove_node(const CallerPtr& caller, const std::string& key, InstanceDone done) {
  const auto is_whole = std::make_shared<bool>();
  auto make = [this, caller, key, is_whole](InstanceDraft& draft) {
    if (auto allowed = require_for_node(*caller, key); !allowed) return allowed;
    const RowAttributes attributes = with_reason(attributes_of(*caller), "removed");
    for (const Row* const row : view_.rows_of(instance_name(key).node))
      if (!draft.is_full()) draft.bar(row->key, attributes);
    *is_whole = !draft.is_full();
    if (*is_whole) draft.remove(key, attributes);
    return Result<void>();
  };
  writes_.add({std::move(make),
               [this, caller, key = key, is_whole, done = std::move(done)](const Result<void>& result) mutable {
                 if (result && !*is_whole) return remove_node(caller, key, std::move(done));
                 done(result.map([&] { return key; }));
               }});
}

void RegistryService::note_node_facts(const Row& row, const Instance* instance) {
  if (row.key.starts_with(kNodeKeys)) {
    for (const Row* const one : view_.rows_of(instance_name(row.key).node)) unfollowed_.insert(one->key);
  } else if (instance != nullptr && (instance->node_drains || instance->node_status != CheckStatus::passing ||
                                     view_.node(instance->node) != nullptr)) {
    unfollowed_.insert(row.key);
  }
  // A check that was added by itself may also be due.
  advance_at(now());
}

void RegistryService::follow_nodes() {
  for (const std::string& key : std::exchange(unfollowed_, {})) {
    const InstancePtr instance = stored(key);
    if (!instance || !Instance(*instance).follow(view_.node(instance->node))) continue;
    writes_.add({[key](InstanceDraft& draft) {
                   draft.follow_node(key);
                   return Result<void>();
                 },
                 [this, key](const Result<void>& result) {
                   if (result) return;
                   unfollowed_.insert(key);
                   advance_at(now() + std::chrono::seconds(1));
                 }});
  }
}

void RegistryService::fire_event(const CallerPtr& caller, std::string name, std::string json, InstanceDone done) {
  const auto key = std::make_shared<std::string>();
  writes_.add(
      {[caller, key, name = std::move(name), json = std::move(json)](InstanceDraft& draft) {
         return draft.add_event(name, json, attributes_of(*caller)).map([&](const std::string& made) { *key = made; });
       },
       [key, done = std::move(done)](const Result<void>& result) mutable { done(result.map([&] { return *key; })); }});
}

}  // namespace sluice::broker
