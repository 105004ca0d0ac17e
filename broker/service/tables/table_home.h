// The platform's tables on the shard of the controller. It submits their writes, and tells the platform's thread what
// has changed. Everything that one turn has applied goes there as one message, together with the outcomes of the writes.
// So a writer gets its answer when the node's view has its write.
//
// Every thread has a view of `_auth`. The writer of that table gets its answer when all of them have the write.
//
// Before the first write of a table, the data directory is marked and the table's feed becomes a topic.
// Owner: ShardServices. Thread safety: the shard's thread.
#pragma once

#include <array>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "broker/core/tables/table_view.h"
#include "broker/service/cluster/table_client.h"

namespace sluice::broker {

struct WriteOutcome {
  std::uint64_t number = 0;  ///< PlatformService numbers its writes
  Result<std::uint64_t> revision;
};

/// The message of one turn to the platform's thread.
struct TableNews {
  std::array<std::optional<TableChanges>, kPlatformTables.size()> changes = {};
  std::vector<WriteOutcome> outcomes = {};
  SteadyTime committed_at{0};
};

class TableHome {
 public:
  static constexpr ServiceName kName = ServiceName::table_home;

  /// Gives changed rows of `_auth` to the view of one thread. It runs on that thread.
  using TakeAuth = void (*)(ServiceContext& there, const std::vector<RowPtr>& rows);
  TableHome(ServiceContext& context, TableClient& tables, TakeAuth take_auth)
      : context_(context), tables_(tables), take_auth_(take_auth) {
    context.offer(*this);
  }

  /// Sends the tables as the recovery has found them.
  void start();
  void write(std::uint64_t number, WriteTableCommand command);
  /// Answers PlatformService::catch_up(), behind the rows.
  void catch_up();
  /// A row of a platform table was applied.
  void row_changed(std::string_view table, const std::string& key);
  /// Sends what is waiting for the end of the turn.
  void flush();
  bool has_sent_locks() const { return allows_locks_; }

 private:
  struct Waiting {
    std::uint64_t number = 0;
    WriteTableCommand command;
  };
  struct Table {
    std::deque<Waiting> waiting;  ///< while the first write is prepared
    bool prepared = false;
    std::set<std::string> changed;
  };
  const TableState* stored(std::size_t table) const;
  void allow_locks(std::uint64_t number, WriteTableCommand command);
  void mark(std::size_t table, StoredKind kind);
  void prepare(std::size_t table);
  void write_cluster_rows(std::size_t table, std::int64_t skipped_revisions);
  void prepared(std::size_t table, const Result<void>& result);
  void submit(std::uint64_t number, WriteTableCommand command);
  void answer(std::uint64_t number, Result<std::uint64_t> revision);
  void flush_later();
  /// Sends changes of `_auth` to all threads, and then empties the values of its secret rows.
  void spread_auth(TableChanges& changes);
  void answer_when_spread(std::uint64_t number, Result<std::uint64_t> revision);

  ServiceContext& context_;
  TableClient& tables_;
  const TakeAuth take_auth_;
  std::array<Table, kPlatformTables.size()> by_number_;
  TableNews news_;
  /// Writes of `_auth` by number: how many threads have not confirmed them, and their outcomes.
  std::map<std::uint64_t, std::pair<std::size_t, Result<std::uint64_t>>> spreading_;
  bool flush_due_ = false;
  bool allows_locks_ = false;  ///< older releases are shut out
};

}  // namespace sluice::broker
