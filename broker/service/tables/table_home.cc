#include "broker/service/tables/table_home.h"

#include <algorithm>
#include <utility>

#include "broker/core/cluster/levels.h"
#include "broker/core/locks/lock_rules.h"
#include "broker/core/tables/table_feed.h"
#include "broker/service/cluster/leaders.h"
#include "broker/service/cluster/stored_formats.h"
#include "broker/service/tables/platform_service.h"
#include "broker/shard/shard.h"
#include "protocol/platform/recovered_epochs.h"

namespace sluice::broker {

const TableState* TableHome::stored(std::size_t table) const {
  const Replica* const replica = context_.shard == nullptr ? nullptr : context_.shard->replica(kControllerGroup);
  return replica == nullptr ? nullptr : replica->table(kPlatformTables[table]);
}

void TableHome::start() {
  for (std::size_t table = 0; table < kPlatformTables.size(); ++table)
    if (stored(table) != nullptr) {
      news_.changes[table] = changes_of(*stored(table));
      flush_due_ = true;
    }
  flush();
}

// ---- Writes ----

void TableHome::write(std::uint64_t number, WriteTableCommand command) {
  if (!command.lock_request.empty() && !allows_locks_) return allow_locks(number, std::move(command));
  const std::size_t table = platform_table_number(command.table);
  std::deque<Waiting>& waiting = by_number_[table].waiting;
  if (waiting.empty() && (by_number_[table].prepared || stored(table) != nullptr))
    return submit(number, std::move(command));
  waiting.push_back({number, std::move(command)});
  if (waiting.size() == 1) mark(table, StoredKind::platform);
}

/// A cluster shuts older releases out with its level, and a single node with a mark.
void TableHome::allow_locks(std::uint64_t number, WriteTableCommand command) {
  auto go_on = [this, number, command = std::move(command)](const Result<void>& allowed) mutable {
    if (!allowed) return answer(number, fail(allowed.error()));
    allows_locks_ = true;
    write(number, std::move(command));
  };
  if (context_.nodes == nullptr)
    return context_.options.before_storing ? context_.options.before_storing(StoredKind::locks, std::move(go_on))
                                           : go_on({});
  if (context_.view.level() >= kLevelOfLocks) return go_on({});
  if (context_.view.level() == 0) return go_on(fail(Errc::not_ready, "the cluster is starting; retry"));
  go_on(fail(Errc::unsupported,
             "the cluster still keeps the formats of an older release, which has no sessions, locks or transactions: "
             "upgrade all nodes, and run `sluice cluster upgrade --finish`"));
}

/// Some builds know only `_config`, so each other table has a second mark.
void TableHome::mark(std::size_t table, StoredKind kind) {
  if (!context_.options.before_storing) return prepare(table);
  context_.options.before_storing(kind, [this, table, kind](const Result<void>& marked) {
    if (!marked) return prepared(table, marked);
    if (kind == StoredKind::platform && kPlatformTables[table] != kConfigTable)
      return mark(table, kPlatformTables[table] == kAuthTable ? StoredKind::auth : StoredKind::discovery);
    prepare(table);
  });
}

/// A lost history may have had the table, which the recovery could not raise. The floor of the epochs has its mark.
void TableHome::prepare(std::size_t table) {
  const std::int64_t mark = context_.view.epoch_floor();
  if (mark < kLeastRecoveredEpoch) return write_cluster_rows(table, 0);
  allow_formats(context_, kArchiveFormats, Errc::unsupported, "skipped revisions",
                [this, table, mark](const Result<void>& allowed) {
                  if (!allowed && allowed.error().code != Errc::unsupported) return prepared(table, allowed);
                  write_cluster_rows(table, allowed ? mark * static_cast<std::int64_t>(kRevisionsASecond) : 0);
                });
}

void TableHome::write_cluster_rows(std::size_t table, std::int64_t skipped_revisions) {
  tables_.update(
      kClusterTable,
      [name = kPlatformTables[table], skipped_revisions](const TableState& cluster) -> Result<std::vector<TableWrite>> {
        std::vector<TableWrite> writes;
        const std::string key = topic_row_key(name);
        if (cluster.find(key) == nullptr)
          writes.push_back({key, encode_topic_row(table_feed_topic(name, kControllerGroup)), {}});
        if (skipped_revisions > 0)
          writes.push_back({std::string(kSkippedRevisionsKeys).append(name), encode_number_row(skipped_revisions), {}});
        return writes;
      },
      [this, table](const Result<std::uint64_t>& written) { prepared(table, written.map([](std::uint64_t) {})); });
}

void TableHome::prepared(std::size_t table, const Result<void>& result) {
  by_number_[table].prepared = result.has_value();
  for (Waiting& one : std::exchange(by_number_[table].waiting, {})) {
    if (result)
      submit(one.number, std::move(one.command));
    else
      answer(one.number, fail(result.error()));
  }
}

void TableHome::submit(std::uint64_t number, WriteTableCommand command) {
  // The disk's reserve is for the changes that free space, for the states of the instances that are there, and for
  // access: an administrator must be able to disable the user that fills the disk.
  const bool is_auth = command.table == kAuthTable;
  const auto needs_room = [&](const TableWrite& write) {
    // `sluice apply` writes its lock and its list before it can shorten a retention or delete a topic.
    if (write.value && command.table == kConfigTable && write.key.starts_with("apply/"))
      return context_.shard->replica(kControllerGroup)->reserve_spent();
    return write.value && !write.key.starts_with(kRemovedKeys) &&
           (instance_name(write.key).node.empty() || command.table != kDiscoveryTable || write.expected_revision == 0U);
  };
  const auto locks_need_room = [&] {
    lock_pb::LockRequest request;
    return request.ParseFromString(command.lock_request) && stores_values(request);
  };
  if (context_.shard->disk_full() && !is_auth && (std::ranges::any_of(command.writes, needs_room) || locks_need_room()))
    return answer(number, fail(Errc::no_space, "the broker's disk is full; try again once there is room"));
  when_controller_is_led(context_, [this, number, is_auth, command = std::move(command)]() mutable {
    submit_to_leader(context_, kControllerGroup, std::move(command),
                     [this, number, is_auth](Result<std::uint64_t> revision) {
                       is_auth ? answer_when_spread(number, std::move(revision)) : answer(number, std::move(revision));
                     });
  });
}

// ---- To all threads ----

void TableHome::spread_auth(TableChanges& changes) {
  for (std::uint32_t peer = 0; peer < context_.peers.size(); ++peer)
    context_.post(ShardId(peer),
                  [rows = changes.rows, take = take_auth_](ServiceContext& there) { take(there, rows); });
  for (RowPtr& row : changes.rows) {
    if (!is_secret_row(kAuthTable, row->key)) continue;
    Row emptied = *row;
    emptied.value.clear();
    row = std::make_shared<const Row>(std::move(emptied));
  }
}

/// Mailboxes keep the order, so a thread that answers has taken the rows.
void TableHome::answer_when_spread(std::uint64_t number, Result<std::uint64_t> revision) {
  context_.post_to<TableHome>(context_.id, [number, revision = std::move(revision)](TableHome& home) {
    home.flush();
    home.spreading_.emplace(number, std::pair(home.context_.peers.size(), revision));
    for (std::uint32_t peer = 0; peer < home.context_.peers.size(); ++peer)
      home.context_.post(ShardId(peer), [origin = home.context_.id, number](ServiceContext& there) {
        there.post_to<TableHome>(origin, [number](TableHome& back) {
          if (--back.spreading_.at(number).first == 0)
            back.answer(number, back.spreading_.extract(number).mapped().second);
        });
      });
  });
}

// ---- To the platform's thread ----

void TableHome::answer(std::uint64_t number, Result<std::uint64_t> revision) {
  news_.outcomes.push_back({number, std::move(revision)});
  flush_later();
}

void TableHome::catch_up() {
  context_.service<Leaders>().catch_up([this](const Result<void>& newest) {
    flush();
    context_.post_to<PlatformService>(context_.platform,
                                      [newest](PlatformService& platform) { platform.caught_up(newest); });
  });
}

void TableHome::row_changed(std::string_view table, const std::string& key) {
  by_number_[platform_table_number(table)].changed.insert(key);
  flush_later();
}

void TableHome::flush_later() {
  if (std::exchange(flush_due_, true)) return;
  news_.committed_at = context_.clock.steady();
  context_.post_to<TableHome>(context_.id, [](TableHome& home) { home.flush(); });
}

void TableHome::flush() {
  if (!std::exchange(flush_due_, false)) return;
  for (std::size_t table = 0; table < kPlatformTables.size(); ++table)
    if (std::set<std::string>& changed = by_number_[table].changed; !changed.empty())
      news_.changes[table] = changes_of(*stored(table), std::exchange(changed, {}));
  if (auto& auth = news_.changes[platform_table_number(kAuthTable)]) spread_auth(*auth);
  context_.post_to<PlatformService>(
      context_.platform,
      [news = std::exchange(news_, {})](PlatformService& platform) mutable { platform.take(std::move(news)); });
}

}  // namespace sluice::broker
