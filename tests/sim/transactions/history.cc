#include "tests/sim/transactions/history.h"

#include <fmt/format.h>

#include <algorithm>

namespace sluice::broker::sim::txn {

void History::violate(const std::string& what) {
  if (violation_.empty()) violation_ = what;
}

std::string History::text_of(RecordNumber number) const {
  const Record& record = records_[number];
  return fmt::format("{} {} (key {}, transaction {}, partition {}, offset {})",
                     record.change.deletes ? "tombstone" : "record", number, record.change.key, record.transaction,
                     record.partition, record.offset.value_or(Offset(-1)).value);
}

// ---- Writers ----

void History::given(const Author& author, std::uint64_t writer) {
  if (writers_[author.producer].emplace(author.epoch, writer).first->second != writer)
    violate(fmt::format("shared epoch: two writers of '{}' have epoch {}", author.id, author.epoch));
}

TransactionNumber History::begin(Author author) {
  transactions_.push_back({std::move(author)});
  return transactions_.size() - 1;
}

RecordNumber History::write(TransactionNumber transaction, PartitionNumber partition, Change change,
                            std::optional<Offset> unchanged_since) {
  records_.push_back({transaction, partition, change, unchanged_since});
  return records_.size() - 1;
}

void History::stored(RecordNumber record, Offset offset) {
  std::optional<Offset>& known = records_[record].offset;
  if (known && *known != offset)
    return violate(fmt::format("duplicate: {} is also at {}", text_of(record), offset.value));
  known = offset;
  const RecordNumber there = partitions_[records_[record].partition].log.emplace(offset, record).first->second;
  if (there != record) violate(fmt::format("shared offset: {} and {}", text_of(there), text_of(record)));
}

void History::asks_to_commit(TransactionNumber transaction, SteadyTime now) {
  Transaction& asked = transactions_[transaction];
  const auto& epochs = writers_[asked.author.producer];
  asked.fate = epochs.upper_bound(asked.author.epoch) == epochs.end() ? Fate::asked : Fate::fenced;
  asked.asked_at = now;
}

void History::committed(TransactionNumber transaction) {
  Transaction& done = transactions_[transaction];
  if (done.fate == Fate::fenced)
    return violate(
        fmt::format("zombie: a fenced writer of '{}' has committed transaction {}", done.author.id, transaction));
  if (done.fate == Fate::not_asked || done.fate == Fate::refused)
    return violate(fmt::format("aborted read: transaction {} of '{}' is open or aborted", transaction, done.author.id));
  done.fate = Fate::committed;
  if (done.has_position) positions_[done.author.id] = std::max(positions_[done.author.id], transaction);
}

void History::refused(TransactionNumber transaction) {
  if (std::exchange(transactions_[transaction].fate, Fate::refused) == Fate::committed)
    violate(fmt::format("aborted read: transaction {} was seen, and then its commit was refused", transaction));
}

// ---- Readers ----

void History::polled(Poll poll, SteadyTime now) {
  Offset least = poll.from;
  for (const SeenRecord& seen : poll.records) {
    if (seen.number >= records_.size() || records_[seen.number].partition != poll.partition ||
        records_[seen.number].change != seen.change)
      return violate(fmt::format("foreign record: offset {} of partition {}", seen.offset.value, poll.partition));
    if (seen.offset < std::exchange(least, seen.offset.next())) violate("poll goes back: to " + text_of(seen.number));
    stored(seen.number, seen.offset);
    committed(records_[seen.number].transaction);
  }
  if (poll.next < least)
    violate(fmt::format("poll goes back: from {} to {} in partition {}", least.value, poll.next.value, poll.partition));
  if (poll.next <= poll.from) return;
  if (poll.next > poll.stable)
    violate(fmt::format("unstable read: partition {} is read to {}, and is stable to {}", poll.partition,
                        poll.next.value, poll.stable.value));
  polls_.emplace_back(std::move(poll), now);
}

void History::saw_stable_offset(PartitionNumber partition, Offset floor, Offset stable) {
  if (stable < floor)
    violate(
        fmt::format("stable offset goes back: from {} to {} in partition {}", floor.value, stable.value, partition));
  partitions_[partition].stable = std::max(partitions_[partition].stable, stable);
}

void History::saw_position(std::optional<TransactionNumber> floor, std::optional<TransactionNumber> position) {
  if (position < floor) violate(fmt::format("lost position: that of transaction {}", *floor));
  if (position) committed(*position);
}

void History::saw_values(PartitionNumber partition, Offset end, Values values) {
  partitions_[partition].views.emplace(end, std::move(values));
}

void History::saw_last_end(PartitionNumber partition, Offset end) {
  std::optional<Offset>& lowest = partitions_[partition].last_end;
  lowest = std::min(lowest.value_or(end), end);
}

Offset History::end_offset(PartitionNumber partition) const {
  const auto& log = partitions_[partition].log;
  return log.empty() ? Offset(0) : log.rbegin()->first.next();
}

std::optional<TransactionNumber> History::position(const std::string& id) const {
  const auto found = positions_.find(id);
  return found == positions_.end() ? std::nullopt : std::optional(found->second);
}

// ---- The true log ----

void History::finish() {
  for (RecordNumber number = 0; number < records_.size(); ++number) {
    if (!is_committed(records_[number])) continue;
    check_kept(number);
    check_condition(number);
  }
  for (const auto& [poll, at] : polls_) check_complete(poll, at);
  for (const Partition& partition : partitions_) check_views(partition);
}

void History::check_kept(RecordNumber number) {
  const Record& record = records_[number];
  if (!record.offset) return violate("torn transaction: it lacks " + text_of(number));
  if (const auto& end = partitions_[record.partition].last_end; end && *end <= *record.offset)
    violate(fmt::format("lost write: a replica ends at {}, before {}", end->value, text_of(number)));
}

void History::check_condition(RecordNumber number) {
  const Record& record = records_[number];
  if (!record.unchanged_since) return;
  const auto& log = partitions_[record.partition].log;
  for (auto at = log.lower_bound(*record.unchanged_since); at != log.end() && at->first < record.offset; ++at)
    if (const Record& other = records_[at->second];
        other.change.key == record.change.key && other.transaction != record.transaction)
      violate(fmt::format("lost update: {} has not seen {}", text_of(number), text_of(at->second)));
}

void History::check_complete(const Poll& poll, SteadyTime at) {
  const auto& log = partitions_[poll.partition].log;
  for (auto entry = log.lower_bound(poll.from); entry != log.end() && entry->first < poll.next; ++entry) {
    const Record& record = records_[entry->second];
    if (is_committed(record) && !std::ranges::binary_search(poll.records, entry->first, {}, &SeenRecord::offset) &&
        !may_be_compacted(record, at))
      violate(fmt::format("poll skips: [{}, {}) lacks {} at {} ms", poll.from.value, poll.next.value,
                          text_of(entry->second), std::chrono::duration_cast<Millis>(at).count()));
  }
}

bool History::may_be_compacted(const Record& record, SteadyTime at) const {
  const Partition& partition = partitions_[record.partition];
  if (!partition.keeps_tombstones) return false;
  if (record.change.deletes && transactions_[record.transaction].asked_at + *partition.keeps_tombstones <= at)
    return true;
  return std::any_of(partition.log.upper_bound(*record.offset), partition.log.end(), [&](const auto& entry) {
    const Record& later = records_[entry.second];
    return later.change.key == record.change.key && is_committed(later) &&
           transactions_[later.transaction].asked_at <= at;
  });
}

void History::check_views(const Partition& partition) {
  Values truth;
  auto entry = partition.log.begin();
  for (const auto& [end, view] : partition.views) {
    for (; entry != partition.log.end() && entry->first < end; ++entry) {
      const Record& record = records_[entry->second];
      if (!is_committed(record)) continue;
      truth[record.change.key] = entry->second;
      if (record.change.deletes) truth.erase(record.change.key);
    }
    if (view != truth) compare(view, truth, end);
  }
}

void History::compare(const Values& view, const Values& truth, Offset end) {
  for (const auto& [key, number] : view)
    if (!truth.contains(key))
      violate(fmt::format("deleted key comes back: a view at {} has {}", end.value, text_of(number)));
  for (const auto& [key, number] : truth)
    if (const auto seen = view.find(key); seen == view.end() || seen->second != number)
      violate(fmt::format("wrong view: at {} it lacks {}", end.value, text_of(number)));
}

}  // namespace sluice::broker::sim::txn
