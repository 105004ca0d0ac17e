// GroupLog, towards the journal. Entries and votes wait in one queue until their runs are durable and the journal has room.
//
//   to_journal_:  examined, perhaps with runs under way | not examined  ->  in_journal_  ->  durable
#include <algorithm>
#include <cstring>
#include <ranges>

#include "broker/core/topics/coordinator_topics.h"
#include "broker/group/direct_writes.h"
#include "broker/group/group_log.h"
#include "broker/group/run_entries.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {
/// Followers leave as much of the journal free as leaders do (AppendPace).
constexpr std::uint64_t kJournalReserveShare = 20;
constexpr Millis kStalledAfter{1'000};

bool has_producers_records(ByteSpan entry) {
  bool has = false;
  for_each_append(entry, [&has](const AppendCommand& append) {
    const auto header = parse_batch_header(append.batch);
    has |= !keeps_latest_records(append.partition.topic) && header && !header->control();
  });
  return has;
}
}  // namespace

Result<LogIndex> GroupLog::submit(const SharedBytes& payload, storage::ReservationId reserved) {
  submitting_ = reserved;  // Raft calls persist_entries() with this entry first
  auto index = raft_.submit(std::span(&payload, 1), now());
  submitting_ = 0;
  CHECK(reserved == 0 || to_journal_.empty(), "a reserved entry never waits");
  return index;
}

void GroupLog::persist_hard_state(const HardState& state) {
  to_journal_.push_back({true, {}, {}, state});
  write_waiting();
  context_.wake();
}

void GroupLog::persist_entries(LogIndex first, std::span<const Entry> entries) {
  CHECK(first > applied_ && first.value <= applied_.value + 1 + entries_.size(),
        "entries follow the log without a gap");
  // After a start, a replica does not know which entries of its last second were committed.
  if (const std::size_t dropped = entries_.size() - place_of(first); dropped > 0 && first <= recovered_to_)
    log_warn(
        "group {}: this node drops {} entries that its leader lacks. They were not committed, unless another node was "
        "started from an older copy",
        group_.value, dropped);
  const bool replaces = place_of(first) < entries_.size() || direct_.knows(first);
  replacing_ += replaces ? 1 : 0;
  entries_.resize(place_of(first));
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const Entry& entry = entries[i];
    entries_.push_back({entry.term, entry.type, entry.payload});
    to_journal_.push_back({false,
                           {group_, first.plus(i), entry.term, static_cast<std::uint8_t>(entry.type)},
                           entry.payload,
                           {},
                           std::exchange(submitting_, 0),
                           !leads(),
                           replaces && i == 0});
    if (!leads()) direct_.count_arrival(entry.payload.size());
  }
  write_waiting();
  context_.wake();
}

/// An entry that is not committed keeps its journal file, while other groups fill the journal. To commit or replace that
/// entry, its group has to write, here and on other nodes. So such records may overdraw the journal, and the others wait.
GroupLog::Room GroupLog::room_for(const ToJournal& record) const {
  const storage::Journal& journal = context_.journal;
  if (!replicated() || journal.append_room() > journal.capacity_bytes() / kJournalReserveShare) return Room::usual;
  // The reservation may have taken the last room. If its entry waited, the next one of any group would overwrite it.
  if (record.reserved != 0) return Room::usual;
  const auto keeps_oldest_file = [&] {
    return raft_.checkpoint() && raft_.checkpoint()->last_index == applied_ &&
           std::ranges::count(journal.usage().oldest_pinned_by, group_) > 0;
  };
  if (record.is_vote || now() - progressed_at_ >= kStalledAfter || keeps_oldest_file()) return Room::overdraft;
  return leads() && journal.append_room() > 0 ? Room::usual : Room::none;
}

/// A follower keeps the rest of its disk for the controller's group, and for the groups that can't commit without it. Their
/// leaders refuse producers, so only a few records can still come, unless the follower is behind already.
/// Cuts the append before the first entry that has no room. Returns false if the whole message is to be dropped.
bool GroupLog::passes_despite_full_disk(RaftMessage& append) {
  if (append.kind != RaftMessage::Kind::append || append.acknowledged || append.term < term()) return true;
  const auto declines = [this](bool has_records) {
    return context_.disk_exhausted && group_ != kControllerGroup &&
           (voters_room_ == VotersRoom::enough || (context_.reserve_nearly_gone && !delays_deletion_) ||
            (has_records && is_behind()));
  };
  // The leader would answer each refusal with the same entries. Its heartbeats still pass.
  if (declined_ && declined_->in == append.term && declines(declined_->has_records)) return false;
  declined_.reset();
  if (!raft_.has_entry(append.prev_index, append.prev_term)) return true;
  for (std::uint32_t nth = 0; nth < append.entries.size(); ++nth) {
    const Entry& entry = append.entries[nth];
    if (entry.type != EntryType::command || raft_.has_entry(append.prev_index.plus(nth + 1), entry.term)) continue;
    const bool has_records = has_producers_records(entry.payload);
    if (!declines(has_records)) continue;
    declined_ = Declined{append.term, has_records};
    append.entry_count = nth;
    append.entries.resize(nth);
  }
  return true;
}

void GroupLog::take_progress(LogIndex commit) {
  if (commit <= progress_) return;
  progress_ = commit;
  progressed_at_ = now();
}

bool GroupLog::write_waiting() {
  if (stopped_) {
    // Nobody was told of these records. A closed replica must not wait for room, which only its successor may free.
    for (; !to_journal_.empty(); to_journal_.pop_back())
      if (const ToJournal& last = to_journal_.back(); !last.is_vote)
        entries_.resize(std::min(entries_.size(), place_of(last.entry.index)));
    examined_ = 0;
    direct_.stop();
  }
  for (bool worked = false;; worked = true) {
    while (examined_ < to_journal_.size() && examine(to_journal_[examined_])) ++examined_;
    if (examined_ == 0 || !append_next()) return worked;
    to_journal_.pop_front();
    --examined_;
  }
}

/// Begins the direct writes of an entry that suits them. Returns false if it has to wait for earlier ones.
bool GroupLog::examine(ToJournal& record) {
  if (record.is_vote || static_cast<EntryType>(record.entry.type) != EntryType::command) return true;
  // A crash may still bring replaced entries back, so nothing may overwrite their runs.
  auto wanted = record.reserved == 0 && replacing_ == 0 ? direct_.choose(record.payload) : DirectWrites::Ends();
  if (!wanted.empty() && !direct_.has_room()) return false;
  const auto waiting =
      std::ranges::subrange(to_journal_.begin(), to_journal_.begin() + static_cast<std::ptrdiff_t>(examined_) + 1);
  if (!wanted.empty() && std::ranges::all_of(waiting, [this](ToJournal& each) { return copy_received(each); })) {
    for (LogIndex index = std::max(applied_, direct_.announced_to()).next(); index <= record.entry.index;
         index = index.next())
      if (const StoredEntry& stored = entries_[place_of(index)]; stored.type == EntryType::command)
        direct_.announce(index, *stored.payload);
    record.has_runs = direct_.begin(record.entry.index, record.payload, std::move(wanted));
  }
  if (!record.has_runs && leads() && has_appends(record.payload)) context_.journal_shared = context_.clock.steady();
  return true;
}

/// The leader sends no more while this node holds the memory of its link. But a commit may need later entries.
bool GroupLog::copy_received(ToJournal& record) {
  if (!record.received || record.payload.empty()) return true;
  auto memory = context_.journal.borrow(record.payload.size());
  if (!memory) return false;
  std::memcpy(memory->bytes.data(), record.payload.data(), record.payload.size());
  entries_[place_of(record.entry.index)].payload = record.payload = std::move(memory->slice);
  record.received = false;
  return true;
}

/// Hands the first record to the journal. Returns false if it has to wait.
bool GroupLog::append_next() {
  ToJournal& next = to_journal_.front();
  if (next.has_runs) {
    auto payload = direct_.take_written();
    if (!payload) return false;
    next.payload = std::move(*payload);
    next.has_runs = false;
    next.is_short = true;
  }
  // Appends wait behind this record, so nobody else would say what is wanted.
  const auto refused = [this](Errc why) {
    starved_ |= why == Errc::busy;
    return false;
  };
  const Room room = room_for(next);
  if (room == Room::none) return refused(Errc::busy);
  const auto with_room = [&](auto append) {
    if (room == Room::usual) return append();
    context_.journal.set_overdraft(true);
    auto appended = append();
    context_.journal.set_overdraft(false);
    return appended;
  };
  if (next.is_vote) {
    auto sequence = with_room([&] { return context_.journal.append_vote({group_, next.vote.term, next.vote.vote}); });
    if (!sequence) return refused(sequence.error().code);
    in_journal_.push_back({*sequence, true, {}, {}, next.vote});
    return true;
  }
  auto appended = with_room([&] { return context_.journal.append_entry(next.entry, next.payload, next.reserved); });
  if (!appended) return refused(appended.error().code);
  in_journal_.push_back({appended->sequence, false, next.entry.index, next.entry.term, {}, next.replaces});
  // From now on the flush buffer's slice is the entry, also for the tail cache.
  if (next.entry.index > applied_ && !next.is_short) {
    const std::size_t nth = place_of(next.entry.index);
    if (nth < entries_.size() && entries_[nth].term == next.entry.term) entries_[nth].payload = appended->payload;
  }
  return true;
}

bool GroupLog::durable() const {
  return to_journal_.empty() && in_journal_.empty() && context_.journal.carried_group() != group_;
}

void GroupLog::journal_durable(std::uint64_t sequence) {
  std::optional<InJournal> last;
  while (!in_journal_.empty() && in_journal_.front().sequence <= sequence) {
    const InJournal record = in_journal_.front();
    in_journal_.pop_front();
    if (record.replaces) {
      --replacing_;
      direct_.cancel(record.index);
    }
    if (record.is_vote)
      raft_.hard_state_persisted(record.vote, now());
    else
      last = record;
  }
  if (!last) return;
  if (leads()) events_.in_journal(last->index);
  raft_.entries_persisted(last->index, last->term, now());
}

}  // namespace sluice::broker
