// A table is a map that every replica builds from conditional writes. The conditions are evaluated when a
// write is applied. The history of a table is a topic (table_feed.h). Pure. Rows and bytes are bounded. The
// checkpoint holds the map; installing one replaces the map, and never merges. Owner: Replica (broker/group).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/commands.h"
#include "broker/core/locks/lock_index.h"
#include "broker/core/tables/removed_rows.h"
#include "broker/core/tables/tables.h"
#include "protocol/base/error.h"

namespace sluice::broker {

struct TableRow {
  std::string value;
  std::uint64_t revision = 0;  ///< of the write that made it, > 0
  // Only rows of the platform's tables have the rest.
  std::uint64_t created = 0;    ///< the revision since which the key has had a row
  std::int64_t changed_ms = 0;  ///< the group's time at `revision`
  RowAttributes attributes = {};
};

/// The revision of a platform table before its first write. Consul's clients take 0 for 'no index'.
inline constexpr std::uint64_t kEmptyRevision = 1;

/// Checks that `row` has the revision that `write` expects. nullptr: there is no row. Errors: conflict.
Result<void> check_expectation(std::string_view table, const TableWrite& write, const TableRow* row);

/// The source of the rows of a write.
enum class RowSource : std::uint8_t {
  client,       ///< a key keeps its lock
  lock_rules,   ///< the rows have their locks among their attributes
  session_end,  ///< the same, and the table may grow over its limits
};

class TableState {
 public:
  using Rows = std::map<std::string, TableRow, std::less<>>;

  explicit TableState(std::string name, TableLimits limits = {});

  /// Applies all writes or none. Returns the table's revision, which is new unless `unless_same` left nothing to write.
  /// Errors: conflict if an expectation did not hold (the message names the key and its current revision),
  /// limit_reached, too_large, invalid_argument (no rows, the same row twice, or wrong attributes).
  Result<std::uint64_t> apply(const WriteTableCommand& command, std::int64_t time_ms = 0,
                              RowSource source = RowSource::client);
  /// Leaves out revisions that a lost history may have used. Readers at any earlier one must load all rows again.
  void skip_revisions(std::uint64_t count) {
    revision_ += count;
    removed_.forget(revision_);
  }
  /// The part of `command` that apply() would write at the moment.
  WriteTableCommand without_same(const WriteTableCommand& command) const;

  const std::string& name() const { return name_; }
  std::uint64_t revision() const { return revision_; }
  const TableRow* find(std::string_view key) const;
  const Rows& rows() const { return rows_; }
  std::size_t bytes() const { return bytes_; }  ///< of all keys, values and attributes
  const RemovedRows& removed() const { return removed_; }
  const LockIndex& locks() const { return locks_; }

  /// Encodes name, revision and rows as chunks of at most `chunk_bytes` (or one larger row). It encodes all
  /// at once; checkpoints take the chunks one by one (TableSnapshot). table_state.proto has the format.
  std::vector<std::string> encode(std::size_t chunk_bytes) const;
  /// Errors: malformed, unsupported (version), limit_reached. A platform table loads above its limits, too.
  static Result<TableState> decode(const std::vector<std::string>& chunks, TableLimits limits = {});

 private:
  Result<void> check(const WriteTableCommand& command, RowSource source) const;
  bool leaves_same(const TableWrite& write) const;
  void put(const TableWrite& write, std::int64_t time_ms, RowSource source);

  std::string name_;
  TableLimits limits_;
  Rows rows_;
  RemovedRows removed_;
  LockIndex locks_;
  std::uint64_t revision_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace sluice::broker
