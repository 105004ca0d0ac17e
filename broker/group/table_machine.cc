#include "broker/group/table_machine.h"

#include <fmt/format.h>

#include <utility>

#include "broker/core/locks/lock_rules.h"
#include "broker/core/tables/table_feed.h"
#include "broker/group/group_log.h"

namespace sluice::broker {

void TableMachine::add(std::string_view name) {
  tables_.emplace(std::string(name), TableState(std::string(name), table_limits(name)));
  const PartitionId feed = table_feed_partition(name);
  auto log = group_.make_log(feed, table_feed_settings(name));
  log->create(Offset(0));
  PartitionState state(feed, LeaderEpoch(0), table_feed_settings(name), group_.context.producers);
  group_.partitions[feed] = std::make_unique<Partition>(std::move(state), std::move(log));
  group_.partitions[feed]->table_feed = true;
  if (group_.capture) group_.partitions[feed]->captured = group_.capture->number();
}

void TableMachine::skip_revisions(std::uint64_t count) {
  for (auto& [name, table] : tables_)
    if (is_platform_table(name)) table.skip_revisions(count);
}

const TableState* TableMachine::find(std::string_view name) const {
  const auto it = tables_.find(name);
  return it == tables_.end() ? nullptr : &it->second;
}

std::optional<Result<std::uint64_t>> TableMachine::apply(const Command& command, std::int64_t time_ms) {
  const auto* const write = std::get_if<WriteTableCommand>(&command);
  if (write == nullptr) return std::nullopt;
  return apply_write(*write, time_ms);
}

Result<std::uint64_t> TableMachine::apply_write(const WriteTableCommand& write, std::int64_t time_ms) {
  if (group_.id == kControllerGroup && is_platform_table(write.table) && !tables_.contains(write.table)) {
    add(write.table);
    const TableRow* const row = find(kClusterTable)->find(std::string(kSkippedRevisionsKeys) + write.table);
    if (const std::int64_t skipped = row == nullptr ? 0 : decode_number_row(row->value).value_or(0); skipped > 0)
      tables_.at(write.table).skip_revisions(static_cast<std::uint64_t>(skipped));
  }
  const auto it = tables_.find(write.table);
  if (it == tables_.end())
    return fail(Errc::not_found, fmt::format("group {} has no table {}", group_.id.value, write.table));
  if (!write.lock_request.empty()) return apply_locks(it->second, write.lock_request, time_ms);
  if (group_.capture) group_.capture->before_write(write);
  WriteTableCommand changes = it->second.without_same(write);
  auto revision = it->second.apply(write, group_.time_ms);
  if (!revision || changes.writes.empty()) return revision;
  // The turn of a write of routes comes last (shared_key_writes.h).
  if (write.table == kConfigTable && changes.writes.back().key.starts_with(kOwnKeys)) {
    const TableWrite& turn = changes.writes.back();
    group_.context.observer.table_row_changed(changes.table, turn.key, turn.value, *revision);
    changes.writes.pop_back();
  }
  return changes.writes.empty() ? revision : publish(changes, *revision, time_ms);
}

Result<std::uint64_t> TableMachine::apply_locks(TableState& table, const std::string& encoded, std::int64_t time_ms) {
  lock_pb::LockRequest request;
  if (table.name() != kConfigTable || !request.ParseFromString(encoded))
    return fail(Errc::malformed, "a request for locks can't be read");
  LockPlan plan = plan_locks(KeyDraft(table), request, group_.time_ms);
  WriteTableCommand changes{table.name(), std::move(plan.writes)};
  if (!changes.writes.empty()) {
    if (group_.capture) group_.capture->before_write(changes);
    const RowSource source = only_ends_sessions(request) ? RowSource::session_end : RowSource::lock_rules;
    auto revision = table.apply(changes, group_.time_ms, source);
    if (revision) revision = publish_in_parts(std::move(changes), *revision, time_ms);
    if (!revision) return revision;
  }
  if (NodeId(request.origin()) == group_.context.self)
    group_.context.observer.locks_applied(request.token(), std::move(plan.outcome));
  return table.revision();
}

/// A short request may change a whole tree, and readers of the feed take no batch of that size.
Result<std::uint64_t> TableMachine::publish_in_parts(WriteTableCommand changes, std::uint64_t revision,
                                                     std::int64_t time_ms) {
  constexpr std::size_t kPartBytes = 256U << 10;
  WriteTableCommand part{changes.table, {}};
  std::size_t bytes = 0;
  for (TableWrite& row : changes.writes) {
    if (row.key.starts_with(kOwnKeys)) {
      group_.context.observer.table_row_changed(changes.table, row.key, row.value, revision);
      continue;
    }
    bytes += row.key.size() + (row.value ? row.value->size() : 0) + attribute_bytes(row.attributes);
    part.writes.push_back(std::move(row));
    if (bytes < kPartBytes) continue;
    if (auto published = publish(part, revision, time_ms); !published) return published;
    part.writes.clear();
    bytes = 0;
  }
  return part.writes.empty() ? revision : publish(part, revision, time_ms);
}

Result<std::uint64_t> TableMachine::publish(const WriteTableCommand& changes, std::uint64_t revision,
                                            std::int64_t time_ms) {
  // A feed that can't be continued means that replicas would part: nothing of this group may be believed any more.
  if (auto fed = append_to_feed(changes, revision, time_ms); !fed) {
    group_.stop(fed.error(), !group_.log.replicated());
    return fail(fed.error());
  }
  for (const TableWrite& row : changes.writes)
    group_.context.observer.table_row_changed(changes.table, row.key, row.value, revision);
  return revision;
}

Result<void> TableMachine::append_to_feed(const WriteTableCommand& write, std::uint64_t revision,
                                          std::int64_t time_ms) {
  Partition* const feed = group_.find(table_feed_partition(write.table));
  CHECK(feed != nullptr, "a table has its feed from the start");
  auto epoch = feed->state.leader_epoch(group_.log.applied_term());
  if (!epoch) return fail(epoch.error());
  SharedBytes batch = encode_table_feed(write, revision, feed->state.end_offset(), *epoch, time_ms);
  auto header = parse_batch_header(batch);
  CHECK(header, "what was just built has a header");
  group_.before_change(*feed);
  if (auto applied = feed->state.apply_append(*header, group_.time_ms); !applied) return applied;
  feed->log->append(std::move(batch), time_ms);
  spill_.count(*feed);
  group_.context.observer.partition_changed(feed->state.id(), false);
  return {};
}

TableMachine::Revisions TableMachine::revisions() const {
  Revisions all;
  for (const auto& [name, table] : tables_)
    for (const auto& [key, row] : table.rows()) all.emplace_hint(all.end(), std::pair(name, key), row.revision);
  return all;
}

void TableMachine::tell_changes_since(Revisions earlier) const {
  ApplyObserver& observer = group_.context.observer;
  for (const auto& [place, revision] : earlier)
    if (const TableState* const table = find(place.first); table != nullptr && table->find(place.second) == nullptr)
      observer.table_row_changed(place.first, place.second, std::nullopt, table->revision());
  for (const auto& [name, table] : tables_)
    for (const auto& [key, row] : table.rows())
      if (earlier[{name, key}] != row.revision) observer.table_row_changed(name, key, row.value, row.revision);
}

void TableMachine::capture(Capture& into) {
  for (const auto& [name, table] : tables_) into.add_table(table);
}

Result<void> TableMachine::restore(const Checkpoint& checkpoint) {
  for (const CheckpointedTable& from : checkpoint.tables) {
    auto table = TableState::decode(from.chunks, table_limits(from.name));
    if (!table) return fail(fmt::format("table {}", from.name), table.error());
    if (is_platform_table(from.name)) {
      Partition* const feed = group_.find(table_feed_partition(from.name));
      if (feed == nullptr) return fail(Errc::corrupt, fmt::format("table {} has no feed", from.name));
      feed->table_feed = true;
    }
    tables_.insert_or_assign(from.name, std::move(*table));
  }
  return {};
}

}  // namespace sluice::broker
