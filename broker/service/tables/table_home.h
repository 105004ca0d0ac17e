// The platform's tables on the shard of the controller. It submits their writes, and tells the platform's thread what
// has changed. Everything that one turn has applied goes there as one message, together with the outcomes of the writes.
// So a writer gets its answer when the node's view has its write.
//
// Before the first write of a table, the data directory is marked and the table's feed becomes a topic.
// Owner: ShardServices. Thread safety: the shard's thread.
#pragma once

#include <deque>
#include <set>
#include <string>
#include <vector>

#include "broker/service/tables/table_client.h"

namespace sluice::broker {

struct WriteOutcome {
  std::uint64_t number = 0;  ///< PlatformService numbers its writes
  Result<std::uint64_t> revision;
};

class TableHome {
 public:
  static constexpr ServiceName kName = ServiceName::table_home;

  TableHome(ServiceContext& context, TableClient& tables) : context_(context), tables_(tables) { context.offer(*this); }

  /// Sends the tables as the recovery has found them.
  void start();
  void write(std::uint64_t number, WriteTableCommand command);
  /// A row of `_config` was applied.
  void row_changed(const std::string& key);
  /// Sends what is waiting for the end of the turn.
  void flush();

 private:
  struct Waiting {
    std::uint64_t number = 0;
    WriteTableCommand command;
  };
  const TableState* config() const;
  void prepare();
  void prepared(const Result<void>& result);
  void submit(std::uint64_t number, WriteTableCommand command);
  void answer(std::uint64_t number, Result<std::uint64_t> revision);
  void flush_later();

  ServiceContext& context_;
  TableClient& tables_;
  std::deque<Waiting> waiting_;  ///< while the first write is prepared
  bool prepared_ = false;
  std::set<std::string> changed_;
  std::vector<WriteOutcome> outcomes_;
  bool flush_due_ = false;
};

}  // namespace sluice::broker
