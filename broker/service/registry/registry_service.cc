#include "broker/service/registry/registry_service.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "broker/core/registry/instance_json.h"
#include "broker/service/cluster/question_handlers.h"
#include "broker/service/requests/request_service.h"
#include "broker/service/tables/row_checks.h"
#include "protocol/base/log.h"
#include "protocol/base/utf8.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostOutputBytes = 256, kMostMaintenanceReasonBytes = 1U << 10;

bool is_drained_by_others(const Instance& instance) { return instance.drain && !instance.drain->empty(); }

tl::unexpected<Error> no_instance() {
  return fail(Errc::not_found, "there is no such instance; it may have been removed");
}

Result<std::string> key_if(const Result<void>& result, const std::string& key) {
  return result.map([&] { return key; });
}

/// The admin socket counts as loopback.
std::string address_of(const Caller& caller) {
  return std::string(caller.host() == "unix" ? "127.0.0.1" : caller.host());
}

/// The probes of an instance's own host follow the instance to its new host.
InstanceCheck kept_check(InstanceCheck check, const Instance& before, const Instance& after, const Caller& caller) {
  const bool has_moved = before.node != after.node && before.endpoints != after.endpoints;
  if (has_moved && is_probe(check.by) && (check.probe.address == before.node || is_loopback(check.probe.address)) &&
      after.endpoint() != nullptr && after.endpoint()->host == after.node) {
    check.probe.address = address_of(caller);
    check.status = CheckStatus::starting;
  }
  return check;
}

}  // namespace

RegistryService::RegistryService(ServiceContext& context, PlatformService& platform)
    : context_(context), view_(platform.registry(nullptr)), writes_(context, platform), holders_(context) {
  context.offer(*this);
  platform.set_keeper(*this);
  context.service<QuestionHandlers>().add_for_node(
      [](const pb::Question& question) { return question.has_signs(); },
      [this](const pb::Question& question, QuestionHandlers::RawReply done) {
        take_lease_signs(context_, question.signs());
        done({});
      });
}

void RegistryService::configure(const DiscoveryOptions& options, HostResolver& resolver) {
  hosts_.configure(options.check_networks, resolver);
  unique_ids_ = options.unique_ids;
}

InstancePtr RegistryService::stored(const std::string& key) const {
  const Row* const row = view_.table().find(key);
  return row == nullptr ? nullptr : view_.instance(*row);
}

std::string RegistryService::advertised_host() const {
  const auto self = context_.view.nodes().find(context_.options.node);
  return self == context_.view.nodes().end() ? "" : self->second.kafka_host;
}

RegistrationOrigin RegistryService::origin_of(const Caller& caller) const {
  return {.address = address_of(caller), .node = node_of(address_of(caller), advertised_host())};
}

bool RegistryService::may_serve(const Caller& caller, std::string_view key) const {
  return context_.auth.access_of(caller.login)
      .allows({Resource::service, Operation::serve}, instance_name(key).service);
}

// ---- Registrations ----

void RegistryService::add(const CallerPtr& caller, std::optional<HolderId> holder, HeldInstance held,
                          InstanceDone done) {
  const std::string last_node = held.instance.node;
  if (auto sound = complete_instance(held.instance, address_of(*caller), advertised_host()); !sound)
    return done(fail(sound.error()));
  if (auto room = hosts_.check_room(holder); !room) return done(fail(room.error()));
  if (holder) holders_.open(*holder);
  Instance instance = std::exchange(held.instance, {});
  Registration asked{caller, holder, std::move(held), instance.key()};
  if (asked.held.resumes)
    asked.last_key = Instance{.service = instance.service, .id = instance.id, .node = last_node}.key();
  hosts_.place(holder, std::move(instance), origin_of(*caller),
               [this, asked = std::move(asked), done = std::move(done)](Result<Instance> placed) mutable {
                 if (!placed) return done(fail(placed.error()));
                 asked.held.instance = std::move(*placed);
                 write_registration(std::move(asked), std::move(done));
               });
}

void RegistryService::write_registration(Registration registration, InstanceDone done) {
  const auto asked = std::make_shared<const Registration>(std::move(registration));
  writes_.add({[this, asked](InstanceDraft& draft) { return draft_registration(draft, *asked); },
               [this, asked, done = std::move(done)](const Result<void>& result) mutable {
                 claims_.erase(asked->key);
                 if (result) registered(*asked);
                 done(key_if(result, asked->key));
               }});
}

/// In Consul's API the id alone names an instance of a node. With unique ids it names one of all nodes.
std::vector<InstancePtr> RegistryService::replaced_by(const InstanceDraft& draft, const Registration& asked) const {
  const Instance& instance = asked.held.instance;
  if (asked.holder && asked.held.resumes)
    if (const InstancePtr left = draft.find(tokens_.key_of(asked.held.token));
        left && left->node != instance.node && left->id == instance.id && same_word(left->service, instance.service))
      return {left};
  // Of the external registrations, only those of Consul's catalogue keep checks.
  if (asked.holder || (instance.external && !asked.held.keeps_checks)) return {};
  const bool everywhere = unique_ids_ && !instance.external;
  std::set<std::string> keys;
  for (const Row* const row : everywhere ? view_.rows_with_id(instance.id) : view_.rows_of(instance.node, instance.id))
    keys.insert(row->key);
  if (everywhere)
    for (const auto& [key, token] : claims_)
      if (instance_name(key).id == instance.id) keys.insert(key);
  keys.erase(asked.key);
  std::vector<InstancePtr> replaced;
  for (const std::string& key : keys)
    if (InstancePtr other = draft.find(key); other && holders_.find(key) == nullptr &&
                                             (!everywhere || other->is_of_consul()) && may_serve(*asked.caller, key))
      replaced.push_back(std::move(other));
  return replaced;
}

Result<void> RegistryService::draft_registration(InstanceDraft& draft, const Registration& asked) {
  const InstanceHolders::Hold* const hold = holders_.find(asked.key);
  if (asked.held.resumes && hold != nullptr && hold->token != asked.held.token)
    return fail(Errc::in_use, "a newer registration has the same service, host and id");
  if (asked.held.resumes && !draft.find(asked.key) && (draft.is_barred(asked.key) || draft.is_barred(asked.last_key)))
    return fail(Errc::not_found, "somebody has removed it");
  Instance instance = asked.held.instance;
  if (const ServiceSummary* const service = view_.service(instance.service)) instance.service = service->name;
  const std::vector<InstancePtr> replaced = replaced_by(draft, asked);
  InstancePtr before = draft.find(asked.key);
  for (const InstancePtr& other : replaced)
    if (!before && same_word(other->service, instance.service)) before = other;
  if (before) {
    if (is_drained_by_others(*before)) instance.drain = before->drain;
    // An edit through the catalogue leaves the instance with its program.
    if (instance.external && asked.held.keeps_checks && !before->external) {
      if (!before->is_of_consul())
        return fail(Errc::invalid_argument, "a running program holds this instance: choose another ID");
      instance.foreign_name = instance.endpoints == before->endpoints ? before->foreign_name : true;
      instance.external = false;
    }
    const bool keeps_checks = asked.held.keeps_checks && instance.checks.empty();
    for (const InstanceCheck& old : before->checks) {
      if (old.by == CheckKind::connection) continue;
      const bool stays = old.separate && (asked.held.keeps_checks || asked.held.resumes) &&
                         std::ranges::find(instance.checks, old.id, &InstanceCheck::id) == instance.checks.end();
      if (keeps_checks || stays) instance.checks.push_back(kept_check(old, *before, instance, *asked.caller));
      // A program that has a new connection may be a new process, which has to pass its check first.
      const auto same = std::ranges::find(instance.checks, old.id, &InstanceCheck::id);
      if (same != instance.checks.end() && same->by == old.by && old.by != CheckKind::manual &&
          same->probe.address == old.probe.address && (!asked.holder || asked.held.resumes))
        same->status = old.status;
    }
    if (!asked.held.resumes || replaced.empty()) note_collision(*before, instance);
  }
  if (auto few = check_count_of_checks(instance); !few) return few;
  instance.follow(draft.find(node_key(instance.node)).get());
  const RowAttributes attributes = attributes_of(*asked.caller);
  if (auto put = draft.put(instance, with_reason(attributes, "registered")); !put) return put;
  claims_[asked.key] = asked.held.token;
  for (const InstancePtr& other : replaced) draft.remove(other->key(), with_reason(attributes, "left"));
  return {};
}

void RegistryService::note_collision(const Instance& before, const Instance& after) {
  const InstanceEndpoint *const old = before.endpoint(), *const wanted = after.endpoint();
  if (before.state() != InstanceState::up || old == nullptr || wanted == nullptr || *old == *wanted) return;
  if (lines_.take(now()))
    log_warn(
        "the instance '{}' of '{}' at {} port {} replaces the one at {} port {}; if both run, give each its own id",
        after.id, after.service, wanted->host, wanted->port, old->host, old->port);
}

void RegistryService::registered(const Registration& asked) {
  if (view_.table().find(asked.key) == nullptr) return;  // the same write has removed it again
  leases_.registered(asked.key, now());
  std::optional<InstanceHolders::Hold> hold;
  if (asked.holder) hold = {*asked.holder, asked.held.token};
  if (signs_.wanted()) tokens_.set(asked.key, hold ? hold->token : 0);
  if (holders_.give(asked.key, hold)) ++counts_.taken_over;
  signs_.add({LeaseSign::What::registered, asked.key, hold ? std::optional(hold->token) : std::nullopt});
  if (asked.holder) {
    leases_.heard(asked.key, asked.held.instance.checks.front().status, now());
    if (!holders_.is_open(*asked.holder)) {
      leases_.closed(asked.key, now());
      signs_.add({LeaseSign::What::closed, asked.key});
    }
    const InstancePtr instance = stored(asked.key);
    holders_.tell({asked.key, InstanceNews::What::changed, instance->state(), instance->version});
  }
  advance_at(now());
}

// ---- Changes ----

void RegistryService::change(const CallerPtr& caller, std::optional<HolderId> holder, InstanceChange change,
                             InstanceDone done) {
  if (change.reason.size() > kMostMaintenanceReasonBytes)
    return done(fail(Errc::too_large, fmt::format("a reason has at most {} bytes", kMostMaintenanceReasonBytes)));
  if (auto room = hosts_.check_room(holder); !room) return done(fail(room.error()));
  if (!holder && (change.key.starts_with(kNodeKeys) || change.what >= InstanceChange::What::add_parts))
    return change_catalog(caller, std::move(change), std::move(done));
  std::string key = change.key;
  InstanceWrites::Edit edit{[this, caller, holder, change = std::move(change)](InstanceDraft& draft) {
                              return draft_change(draft, *caller, holder, change);
                            },
                            [key = std::move(key), done = std::move(done)](const Result<void>& result) mutable {
                              done(key_if(result, key));
                            }};
  hosts_.in_turn(holder, [this, edit = std::move(edit)]() mutable { writes_.add(std::move(edit)); });
}

Result<void> RegistryService::draft_change(InstanceDraft& draft, const Caller& caller, std::optional<HolderId> holder,
                                           const InstanceChange& change) {
  using enum InstanceChange::What;
  const InstancePtr before = draft.find(change.key);
  const InstanceHolders::Hold* const hold = holders_.find(change.key);
  // A client may close its connection right behind its last change.
  const bool holds =
      holder && (hold != nullptr ? hold->holder == *holder && hold->token == change.token : !holders_.is_open(*holder));
  const auto claim = claims_.find(change.key);
  if (!before || (holder && (!holds || (claim != claims_.end() && claim->second != change.token))))
    return no_instance();
  RowAttributes attributes = attributes_of(caller);
  add_attribute(attributes, attribute::kComment, to_utf8(change.reason));
  // The gate also removes the instances of a caller that has lost its right. These may resume when it is back.
  if (change.what == remove && may_serve(caller, change.key)) {
    draft.bar(change.key, with_reason(std::move(attributes), "removed"));
    return {};
  }
  if (change.what == leave || change.what == remove) {
    draft.remove(change.key, with_reason(std::move(attributes), change.what == leave ? "left" : "removed"));
    return {};
  }
  Instance after = *before;
  const std::string reason = holder ? "" : change.reason.empty() ? "no reason was given" : to_utf8(change.reason);
  if (!holder || !is_drained_by_others(after))
    after.drain = change.what == drain ? std::optional(reason) : std::nullopt;
  if (change.what == up && holder && hold != nullptr) {
    leases_.heard(change.key, CheckStatus::passing, now());
    leases_.apply_statuses(change.key, after);
  }
  draft.put_state(after, with_reason(std::move(attributes), name_of(after.state())));
  return {};
}

void RegistryService::report(CheckReport report, InstanceDone done) {
  const InstancePtr instance = stored(report.key);
  if (!instance) return done(no_instance());
  const auto check = std::ranges::find(instance->checks, report.check, &InstanceCheck::id);
  if (check == instance->checks.end()) return done(no_instance());
  if (check->by != CheckKind::ttl)
    return done(fail(Errc::invalid_argument, "this check has no TTL, so it takes no heartbeats"));
  const auto nth = static_cast<std::size_t>(check - instance->checks.begin());
  report.output.resize(std::min(report.output.size(), kMostOutputBytes));
  if (signs_.wanted()) signs_.add({LeaseSign::What::reported, report.key, {}, nth, report.output});
  const bool changes = leases_.report(report.key, nth, report.status, std::move(report.output), now());
  if (!changes && check->status == report.status) return done(std::move(report.key));
  write_state(std::move(report.key), std::move(done));
  advance_at(now());
}

void RegistryService::heard(HolderId holder) {
  for (const std::string& key : holders_.keys_of(holder)) {
    leases_.heard(key, std::nullopt, now());
    if (signs_.wanted()) signs_.add({LeaseSign::What::heard, key, holders_.find(key)->token});
  }
}

void RegistryService::closed(HolderId holder) {
  for (const std::string& key : holders_.close(holder)) {
    leases_.closed(key, now());
    signs_.add({LeaseSign::What::closed, key});
  }
}

// ---- Other nodes ----

void RegistryService::take_sign(const LeaseSign& sign) {
  using enum LeaseSign::What;
  if (sign.what == reported) return leases_.renew(sign.key, sign.check, sign.output.substr(0, kMostOutputBytes), now());
  // The end of an old connection says nothing about the one that this node has.
  if (sign.what == closed) return holders_.find(sign.key) == nullptr ? leases_.closed(sign.key, now()) : void();
  if (sign.what == registered || sign.token) tokens_.set(sign.key, sign.token.value_or(0));
  if (sign.what == registered) {
    leases_.registered(sign.key, now());
    holders_.give(sign.key, sign.token ? std::optional(InstanceHolders::Hold{{}, *sign.token}) : std::nullopt);
  }
  if (sign.what == heard || sign.token) leases_.heard(sign.key, std::nullopt, now());
}

void RegistryService::nodes_changed(bool lost_one) {
  const GroupLeadership controller = context_.view.leadership(kControllerGroup);
  const bool decided = leases_.decides();
  leases_.set_decides(!signs_.wanted() || (controller.ready && controller.leader == context_.options.node));
  if (prober_ == nullptr || !leases_.decides() || (decided && !lost_one)) return;
  leases_.begin(now());
  advance_at(now());
}

// ---- The table ----

/// A late frame of a dead connection may move an instance back. `expired` makes its program register again.
void RegistryService::take_moves(const TableChanges& changes) {
  if (!signs_.wanted()) return;
  for (const RowPtr& left : changes.rows) {
    if (!left->removed || holders_.find(left->key) == nullptr) continue;
    const auto succeeds = [&, name = instance_name(left->key)](const RowPtr& row) {
      return !row->removed && row->created == left->revision && instance_name(row->key).id == name.id &&
             instance_name(row->key).service == name.service;
    };
    if (std::ranges::any_of(changes.rows, succeeds)) holders_.tell({left->key, InstanceNews::What::expired});
  }
}

void RegistryService::take_instance(const Row& row, const Instance* instance) {
  using enum InstanceNews::What;
  if (holders_.find(row.key) != nullptr) {
    if (instance != nullptr)
      holders_.tell({row.key, changed, instance->state(), instance->version});
    else
      holders_.tell({row.key, leases_.is_forgotten(row.key) || (signs_.wanted() && leases_.is_down(row.key))
                                  ? expired
                                  : removed});
  }
  if (signs_.wanted() && instance != nullptr && !writes_.is_own(row)) {
    leases_.adopt(row.key, *instance, now());
    advance_at(now());
  }
  if (instance == nullptr) tokens_.set(row.key, 0);
  leases_.take(row.key, instance, now());
  note_node_facts(row, instance);
}

void RegistryService::take_routes(const TableChanges& changes) {
  std::vector<std::pair<std::string, SplitPtr>> routes;
  for (const RowPtr& row : changes.rows) {
    if (!row->key.starts_with(kRouteKeys)) continue;
    auto split = decode_split(row->value);
    routes.emplace_back(row->key.substr(kRouteKeys.size()),
                        split ? std::make_shared<const Split>(std::move(*split)) : nullptr);
    if (const auto rollout = decode_rollout(row->value).value_or(std::nullopt))
      rollouts_[routes.back().first] = {rollout->version, rollout->percent, now()};
    else
      rollouts_.erase(routes.back().first);
  }
  for (std::uint32_t shard = 0; shard < context_.shard_count && !routes.empty(); ++shard)
    context_.post_to<RequestService>(ShardId(shard), [routes](RequestService& requests) {
      for (const auto& [service, split] : routes) requests.take_route(service, split);
    });
}

// ---- Leases ----

void RegistryService::begin(Prober& prober) {
  nodes_changed(false);
  if (context_.options.is_drill) return;
  prober_ = &prober;
  leases_.begin(now());
  advance_at(now());
}

void RegistryService::stop() {
  prober_ = nullptr;
  if (timer_ != 0) context_.clock.cancel(std::exchange(timer_, 0));
}

void RegistryService::advance_at(SteadyTime when) {
  if (prober_ == nullptr || (timer_ != 0 && timer_at_ <= when)) return;
  if (timer_ != 0) context_.clock.cancel(timer_);
  timer_at_ = when;
  timer_ = context_.clock.call_at(when, [this] {
    timer_ = 0;
    advance();
  });
}

void RegistryService::advance() {
  LeaseBook::Due due = leases_.advance(now());
  if (std::exchange(counts_.holds, leases_.holds()) != leases_.holds())
    log_warn("{}", counts_.holds ? "most instances have fallen silent at once, so all keep their states for up to 10 "
                                   "minutes; look at the network"
                                 : "instances that are silent become suspect again");
  for (const std::string& key : due.changed) write_state(key, nullptr);
  follow_nodes();
  for (LeaseBook::DueProbe& probe : due.probes) run_probe(std::move(probe));
  if (const auto next = leases_.next_due()) advance_at(*next);
}

/// The node on the caller's machine runs a probe, because the address may mean another host elsewhere.
/// nullptr: any node can run the probe.
const NodeInfo* RegistryService::home_of(const Instance& instance, const InstanceCheck& check) const {
  const std::string& address = check.probe.address;
  if (!signs_.wanted() || (!is_loopback(address) && address == instance.node)) return nullptr;
  static const NodeInfo gone{};
  const std::string& origin = check.probe.loopback_of.empty() ? instance.node : check.probe.loopback_of;
  for (const auto& [id, node] : context_.view.nodes())
    if (node_of(is_loopback(origin) ? origin : "::1", node.kafka_host) == origin) return &node;
  return is_loopback(address) ? &gone : nullptr;
}

void RegistryService::run_probe(LeaseBook::DueProbe probe) {
  const InstancePtr instance = stored(probe.key);
  const InstanceCheck& check = instance->checks[probe.nth];
  const NodeInfo* const home = home_of(*instance, check);
  if (home != nullptr && home->id == NodeId() && leases_.decides())
    return leases_.probed(probe, CheckStatus::suspect, "the node that runs this check is down", now());
  if (home != nullptr ? home->id != context_.options.node : !leases_.decides())
    return leases_.probed(probe, std::nullopt, {}, now());
  auto done = [this, probe = std::move(probe)](ProbeResult result) {
    leases_.probed(probe, result.status, std::move(result.output), now());
    advance_at(now());
  };
  hosts_.locate(check.probe.address,
                [this, located = check, done = std::move(done)](Result<std::string> address) mutable {
                  if (prober_ == nullptr) return done({});
                  if (!address) return done({CheckStatus::critical, address.error().message});
                  located.probe.address = std::move(*address);
                  prober_->probe(located, std::move(done));
                });
}

void RegistryService::write_state(std::string key, InstanceDone done) {
  auto make = [this, key](InstanceDraft& draft) {
    draft_state(draft, key);
    return Result<void>();
  };
  writes_.add(
      {std::move(make), [this, key = std::move(key), done = std::move(done)](const Result<void>& result) mutable {
         if (!result) leases_.touch(key);
         if (done) done(key_if(result, key));
       }});
}

void RegistryService::draft_state(InstanceDraft& draft, const std::string& key) {
  const InstancePtr before = draft.find(key);
  if (!before) return;
  // The leases know nothing yet of a registration in this draft.
  if (draft.has_edited(key)) return leases_.touch(key);
  if (leases_.is_forgotten(key)) {
    ++counts_.forgotten;
    return draft.remove(key, with_reason({}, "expired"));
  }
  Instance after = *before;
  if (!leases_.apply_statuses(key, after)) return;
  if (after.state() != before->state()) {
    counts_.became_suspect += after.state() == InstanceState::suspect ? 1 : 0;
    counts_.became_down += after.state() == InstanceState::down ? 1 : 0;
  }
  draft.put_state(after, with_reason({}, name_of(after.state())));
}

RegistryStats RegistryService::stats() const {
  RegistryStats stats = counts_;
  for (const auto& [lower, service] : view_.services()) {
    if (stats.services.size() < RegistryStats::kMostServices)
      stats.services.push_back({service.name, service.by_state});
    if (const MeshSwitch mesh = view_.policy(lower).mesh; service.census.concerns_mesh(mesh))
      stats.meshed.push_back({lower, mesh, service.census});
    if (auto version = view_.stand_in(lower); version && stats.stand_ins.size() < RegistryStats::kMostServices)
      stats.stand_ins.push_back({lower, std::move(*version)});
    if (service.refusing != 0 && ++stats.refusing_count <= RegistryStats::kMostServices)
      stats.refusing.push_back(service.name);
    if (service.marked != 0 && ++stats.marked_services <= RegistryStats::kMostServices)
      view_.list_marks(service, stats.marked);
    if (service.by_state[static_cast<std::size_t>(InstanceState::up)] != 0) continue;
    if (++stats.unavailable_count <= RegistryStats::kMostServices) stats.unavailable.push_back(service.name);
  }
  for (std::size_t kind = 0; kind < stats.leases.size(); ++kind)
    stats.leases[kind] = view_.check_count(static_cast<CheckKind>(kind));
  for (const auto& [service, written] : rollouts_)
    stats.rollouts.push_back({service, written.version, written.percent, now() - written.at});
  std::ranges::sort(stats.rollouts, std::greater(), &SeenRollout::still_for);
  stats.rollouts.resize(std::min(stats.rollouts.size(), RegistryStats::kMostServices));
  std::ranges::partition(stats.meshed, [](const MeshedService& one) { return one.census.is_cut_off(one.mesh); });
  stats.meshed.resize(std::min(stats.meshed.size(), RegistryStats::kMostServices));
  return stats;
}

}  // namespace sluice::broker
