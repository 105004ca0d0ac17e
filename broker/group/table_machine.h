// The tables of a group as part of its state. Each has a topic, the feed, that tells of every write.
// Owner: Replica. Thread safety: the shard's thread.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "broker/core/tables/table_state.h"
#include "broker/group/spill.h"
#include "broker/group/state_machine.h"

namespace sluice::broker {

class TableMachine final : public StateMachine {
 public:
  TableMachine(GroupShared& group, Spill& spill) : group_(group), spill_(spill) {}

  /// Adds an empty table and its feed. A platform table is added by its first write.
  void add(std::string_view name);
  /// nullptr: the group has no such table.
  const TableState* find(std::string_view name) const;
  /// Of the platform's tables.
  void skip_revisions(std::uint64_t count);

  /// The revision of each row, by table and key.
  using Revisions = std::map<std::pair<std::string, std::string>, std::uint64_t>;
  Revisions revisions() const;
  /// Tells the observer each row that differs from `earlier`, which is of the replica that this one has replaced.
  void tell_changes_since(Revisions earlier) const;

  // StateMachine
  std::optional<Result<std::uint64_t>> apply(const Command& command, std::int64_t time_ms) override;
  void capture(Capture& into) override;
  Result<void> restore(const Checkpoint& from) override;

 private:
  Result<std::uint64_t> apply_write(const WriteTableCommand& write, std::int64_t time_ms);
  Result<std::uint64_t> apply_locks(TableState& table, const std::string& encoded, std::int64_t time_ms);
  /// These two bring applied rows to the feed and to the observer. They return `revision`.
  Result<std::uint64_t> publish(const WriteTableCommand& changes, std::uint64_t revision, std::int64_t time_ms);
  Result<std::uint64_t> publish_in_parts(WriteTableCommand changes, std::uint64_t revision, std::int64_t time_ms);
  Result<void> append_to_feed(const WriteTableCommand& write, std::uint64_t revision, std::int64_t time_ms);

  GroupShared& group_;
  Spill& spill_;
  std::map<std::string, TableState, std::less<>> tables_;
};

}  // namespace sluice::broker
