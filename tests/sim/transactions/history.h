// Judges what the clients of transactions and of compacted topics have sent and seen. Pure.
//
// Each record has a number of its own, and belongs to a transaction. A plain batch counts as a transaction, too. A
// transaction is committed if its writer was told so, or if a committed reader has seen a part of it. The records of these
// transactions make up the *true log*, which nothing compacts.
//
// These rules hold. The first five are those of Jepsen's analyses of Redpanda and Bufstream.
// - Nobody reads a record or a position of a transaction that is open or aborted.
// - A committed transaction is neither lost nor torn.
// - A record has one offset, and an offset has one record.
// - A poll does not go back.
// - A poll skips nothing of the true log, except replaced records and old tombstones of a compacted partition.
// - The last stable offset does not go back, and a poll does not pass it.
// - A writer commits nothing after its successor has begun. Two writers never get one epoch.
// - A stable position is that of the last committed transaction.
// - A conditional append succeeds only if its keys are unchanged.
// - A view equals the true log up to one offset. So no deleted key comes back.
//
// The calls come in the order of their events. finish() checks the rules that need the whole true log. So each transaction
// must write to a partition that keeps all records, unless its writer learns the outcome.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocol/base/clock.h"
#include "protocol/base/ids.h"

namespace sluice::broker::sim::txn {

using PartitionNumber = std::size_t;
using TransactionNumber = std::size_t;
using RecordNumber = std::size_t;
using Key = std::uint64_t;
/// The record that gives each key its value.
using Values = std::map<Key, RecordNumber>;

struct Change {
  Key key = 0;
  bool deletes = false;
  friend bool operator==(const Change&, const Change&) = default;
};
struct SeenRecord {
  Offset offset;
  RecordNumber number = 0;
  Change change;
};
/// The committed records of [from, next), as a reader has got them.
struct Poll {
  PartitionNumber partition = 0;
  Offset from, next, stable;
  std::vector<SeenRecord> records = {};
};
struct Author {
  std::string id;  ///< the transactional id; empty: the author writes plain batches
  ProducerId producer{-1};
  std::int16_t epoch = 0;
};

class History {
 public:
  /// Adds the next partition. Only a compacted one has a time for which it keeps tombstones.
  void add_partition(std::optional<Nanos> keeps_tombstones) { partitions_.push_back({keeps_tombstones}); }

  // ---- Writers ----
  /// The coordinator has given this epoch to the writer with the number `writer`.
  void given(const Author& author, std::uint64_t writer);
  TransactionNumber begin(Author author);
  RecordNumber write(TransactionNumber transaction, PartitionNumber partition, Change change,
                     std::optional<Offset> unchanged_since = {});
  void write_position(TransactionNumber transaction) { transactions_[transaction].has_position = true; }
  void stored(RecordNumber record, Offset offset);
  void asks_to_commit(TransactionNumber transaction, SteadyTime now);
  void committed(TransactionNumber transaction);
  /// The broker has said that the commit has not happened.
  void refused(TransactionNumber transaction);

  // ---- Readers. A `floor` is the result of stable_offset() or position() from before the request ----
  void polled(Poll poll, SteadyTime now);
  void saw_stable_offset(PartitionNumber partition, Offset floor, Offset stable);
  /// A position names the transaction that wrote it.
  void saw_position(std::optional<TransactionNumber> floor, std::optional<TransactionNumber> position);
  void saw_values(PartitionNumber partition, Offset end, Values values);
  /// A reader has got to the end of a replica, after all writers have ended.
  void saw_last_end(PartitionNumber partition, Offset end);

  Offset stable_offset(PartitionNumber partition) const { return partitions_[partition].stable; }
  /// The offset behind all records whose offsets are known.
  Offset end_offset(PartitionNumber partition) const;
  std::optional<TransactionNumber> position(const std::string& id) const;

  void finish();
  void violate(const std::string& what);
  /// The first violation; empty: there is none.
  const std::string& violation() const { return violation_; }

 private:
  enum class Fate : std::uint8_t { not_asked, fenced, asked, refused, committed };
  struct Transaction {
    Author author;
    Fate fate = Fate::not_asked;
    SteadyTime asked_at{0};
    bool has_position = false;
  };
  struct Record {
    TransactionNumber transaction = 0;
    PartitionNumber partition = 0;
    Change change;
    std::optional<Offset> unchanged_since;
    std::optional<Offset> offset = {};
  };
  struct Partition {
    std::optional<Nanos> keeps_tombstones;
    std::map<Offset, RecordNumber> log = {};  ///< also with aborted records
    Offset stable{0};
    std::optional<Offset> last_end = {};  ///< the lowest one
    std::multimap<Offset, Values> views = {};
  };

  bool is_committed(const Record& record) const { return transactions_[record.transaction].fate == Fate::committed; }
  std::string text_of(RecordNumber number) const;
  void check_kept(RecordNumber number);
  void check_condition(RecordNumber number);
  void check_complete(const Poll& poll, SteadyTime at);
  bool may_be_compacted(const Record& record, SteadyTime at) const;
  void check_views(const Partition& partition);
  void compare(const Values& view, const Values& truth, Offset end);

  std::vector<Partition> partitions_;
  std::vector<Transaction> transactions_;
  std::vector<Record> records_;
  std::vector<std::pair<Poll, SteadyTime>> polls_;
  std::map<ProducerId, std::map<std::int16_t, std::uint64_t>> writers_;  ///< of each epoch
  std::map<std::string, TransactionNumber> positions_;                   ///< by transactional id
  std::string violation_;
};

}  // namespace sluice::broker::sim::txn
