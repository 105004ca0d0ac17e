#include "broker/service/topics/defaults_service.h"

#include <utility>

#include "broker/core/cluster/levels.h"
#include "broker/core/topics/topic_defaults.h"
#include "broker/service/cluster/on_shard.h"
#include "broker/service/topics/compaction_level.h"
#include "broker/service/topics/topic_service.h"
#include "broker/shard/shard.h"

namespace sluice::broker {

namespace {

constexpr std::size_t kMostSpreadingJobs = 64, kMostWaitingForDefaults = 1000;

std::string default_key(std::string_view name) { return std::string(kDefaultKeys).append(name); }

TopicDefaults defaults_in(const TableState& table) {
  TopicDefaults defaults;
  for (const DefaultName& name : kDefaultNames)
    if (const TableRow* const row = table.find(default_key(name.topic))) defaults.emplace(name.topic, row->value);
  return defaults;
}

std::vector<TableWrite> writes_between(const TopicDefaults& from, const TopicDefaults& to,
                                       const RowAttributes& attributes) {
  std::vector<TableWrite> writes;
  for (const auto& [name, value] : from)
    if (!to.contains(name)) writes.push_back({default_key(name), std::nullopt, {}});
  for (const auto& [name, value] : to)
    if (!from.contains(name) || from.at(name) != value) writes.push_back({default_key(name), value, {}});
  for (TableWrite& write : writes) write.attributes = attributes;
  return writes;
}

}  // namespace

void DefaultsService::alter(AlterDefaultsRequest request, RowAttributes attributes, Millis limit, Done done) {
  on_shard_of(context_, kControllerGroup, limit, std::move(done),
              [request = std::move(request), attributes = std::move(attributes)](ServiceContext& there, Done answer) {
                there.service<DefaultsService>().alter_here(request, attributes, std::move(answer));
              });
}

// ---- The rows ----

void DefaultsService::alter_here(const AlterDefaultsRequest& request, const RowAttributes& attributes, Done done) {
  if (waiting_.size() >= kMostWaitingForDefaults)
    return done(fail(Errc::busy, "earlier changes of the defaults have not reached all topics yet; retry later"));
  if (context_.nodes != nullptr || !context_.options.before_storing) return store(request, attributes, std::move(done));
  // A single node has no level. It shuts older releases out, but only for a request that leaves a default.
  const auto planned = plan(context_.view.topic_defaults(), request);
  if (!planned) return done(fail(planned.error()));
  if (planned->empty() || request.validate_only) return store(request, attributes, std::move(done));
  if (with_defaults({}, *planned).compacts() && !has_formats(context_, kTransactionFormats))
    return allow_compaction(context_,
                            [this, request, attributes, done = std::move(done)](const Result<void>& allowed) mutable {
                              allowed ? alter_here(request, attributes, std::move(done)) : done(allowed);
                            });
  context_.options.before_storing(
      StoredKind::defaults, [this, request, attributes, done = std::move(done)](const Result<void>& prepared) mutable {
        if (!prepared) return done(prepared);
        store(request, attributes, std::move(done));
      });
}

void DefaultsService::store(const AlterDefaultsRequest& request, const RowAttributes& attributes, Done done) {
  tables_.update(
      kClusterTable,
      [this, request, attributes](const TableState& table) -> Result<std::vector<TableWrite>> {
        const TopicDefaults from = defaults_in(table);
        const auto to = plan(from, request);
        if (!to) return fail(to.error());
        return writes_between(from, request.validate_only ? from : *to, attributes);
      },
      [this, validated = request.validate_only, done = std::move(done)](const Result<std::uint64_t>& written) mutable {
        if (!written || validated) return done(written.map([](std::uint64_t) {}));
        waiting_.push_back(std::move(done));
        spread_soon();
      });
}

Result<TopicDefaults> DefaultsService::plan(const TopicDefaults& from, const AlterDefaultsRequest& request) const {
  auto to = change_topic_defaults(from, request.changes, request.replace);
  if (!to || *to == from) return to;
  if (context_.nodes != nullptr && context_.view.level() < kLevelOfLiveSettings)
    return fail(Errc::config,
                "the cluster still keeps the formats of an older release, which has no defaults for topics: upgrade "
                "all nodes, and run `sluice cluster upgrade --finish`");
  if (!with_defaults({}, from).needs_two_replicas)
    if (auto enough = check_replicas_for(context_, with_defaults({}, *to)); !enough) return fail(enough.error());
  return to;
}

// ---- The topics ----

void DefaultsService::row_changed(std::string_view key) {
  if (context_.id != context_.shard_of(kControllerGroup)) return;
  if (key.starts_with(kDefaultKeys)) defaults_changed_ = true;
  if (const auto topic = topic_of_row(key)) look_at(std::string(*topic));
  if (defaults_changed_ || !behind_.empty() || !waiting_.empty()) spread_soon();
}

void DefaultsService::look_at(const std::string& name) {
  const TopicInfo* const topic = context_.view.find(name);
  const bool inherits = topic != nullptr && !topic->internal && topic->phase != TopicPhase::deleting;
  if (inherits && with_defaults(topic->settings, context_.view.topic_defaults()) != topic->settings)
    behind_.insert(name);
  else if (!inherits || !topic->altering)
    behind_.erase(name);
}

/// The rows of one write come one by one, and no job may begin between them.
void DefaultsService::spread_soon() {
  if (std::exchange(spreads_soon_, true)) return;
  context_.defer([this] {
    spreads_soon_ = false;
    spread();
  });
}

void DefaultsService::spread() {
  if (std::exchange(defaults_changed_, false))
    for (const auto& [name, topic] : context_.view.topics()) look_at(name);
  if (!behind_.empty()) return begin_jobs();
  if (running_ == 0)
    for (Done& done : std::exchange(waiting_, {})) done({});
}

void DefaultsService::begin_jobs() {
  if (!jobs_.controller_ready()) return;
  // At a start, the view gets the journal's rows before those of the checkpoint. A missing default could delete records.
  const TableState* const table = context_.shard->replica(kControllerGroup)->table(kClusterTable);
  if (table == nullptr || defaults_in(*table) != context_.view.topic_defaults()) return;
  std::vector<TopicInfo> next;
  for (const std::string& name : behind_) {
    if (running_ + next.size() >= kMostSpreadingJobs) break;
    const TopicInfo& topic = *context_.view.find(name);
    if (topic.phase == TopicPhase::live && !jobs_.busy(name)) next.push_back(topic);
  }
  for (TopicInfo& topic : next) {
    topic.settings = with_defaults(std::move(topic.settings), context_.view.topic_defaults());
    topic.altering = true;
    ++running_;
    jobs_.change(std::move(topic), {}, [this](const std::optional<Error>& error) {
      --running_;
      if (!error) spread_soon();
    });
  }
}

}  // namespace sluice::broker
