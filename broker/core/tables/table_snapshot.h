// The content of a table at one moment, as chunks for a checkpoint. The chunks are taken a few at a time
// while the table keeps changing (MapSnapshot): before() is called for each write first. table_state.proto
// has the format. Pure. The table outlives the snapshot and does not move. Owner: the code that takes it.
#pragma once

#include <cstddef>
#include <string>

#include "broker/core/map_snapshot.h"
#include "broker/core/tables/table_state.h"

namespace sluice::broker {

inline constexpr std::uint32_t kPlatformTableVersion = 2;
/// The version of a table's stored form.
constexpr std::uint32_t table_version(std::string_view name) {
  return is_platform_table(name) ? kPlatformTableVersion : 1;
}

class TableSnapshot {
 public:
  /// The snapshot shows `table` as it is at this moment.
  explicit TableSnapshot(const TableState& table);

  const std::string& name() const { return table_.name(); }
  bool done() const { return done_; }
  /// Returns the next chunk, of at most `chunk_bytes` or one larger row. done() must be false.
  std::string next(std::size_t chunk_bytes);
  /// Called before `write` is applied to the table.
  void before(const WriteTableCommand& write);
  /// The bytes of rows that are kept because they have changed.
  std::size_t kept_bytes() const { return kept_bytes_; }

 private:
  const TableState& table_;
  MapSnapshot<TableState::Rows> rows_;
  std::string header_;           ///< until the first chunk is taken
  RemovedRows::ByKey removals_;  ///< those that are not taken yet
  std::size_t kept_bytes_ = 0;
  bool done_ = false;
};

}  // namespace sluice::broker
