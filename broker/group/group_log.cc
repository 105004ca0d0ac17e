#include "broker/group/group_log.h"

#include <fmt/core.h>

#include <algorithm>

#include "broker/group/replica.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {
constexpr std::size_t kMostReadAhead = 4U << 20;
/// A follower that is at most this many entries behind a checkpoint needs no copy, while the journal has their files.
constexpr std::uint32_t kTrailingEntries = 20'000;
/// Followers leave as much of the journal free as leaders do (AppendPace).
constexpr std::uint64_t kJournalReserveShare = 20;
constexpr Millis kStalledAfter{1'000};
}  // namespace

GroupLog::GroupLog(RaftGroupId group, ReplicaContext& context, Events& events)
    : group_(group),
      context_(context),
      events_(events),
      raft_(group, context.self, fmt::format("node-{}", context.self.value), context.raft_options, context.random,
            *this) {
  recovery_.first_index = LogIndex(1);
}

GroupLog::~GroupLog() = default;

Millis GroupLog::now() const { return std::chrono::duration_cast<Millis>(context_.clock.steady()); }

// ---- Start-up ----

void GroupLog::begin_behind(const SnapshotMeta& checkpoint) {
  applied_ = commit_ = checkpoint.last_index;
  applied_term_ = checkpoint.last_term;
  recovery_.snapshot = checkpoint;
  recovery_.first_index = checkpoint.last_index.next();
  recovery_.hard_state = {Term(1), NodeId(0)};  // of the entry that format() stands for; nobody voted in it
}

bool GroupLog::recovered_entry(const storage::JournalEntry& entry, const SharedBytes& payload) {
  const std::uint64_t nth = entry.index > applied_ ? place_of(entry.index) : 0;
  if (nth > entries_.size()) {
    if (!recovered_gap_) recovered_gap_ = entry.index;
    return false;
  }
  // It replaced what stood at its place and behind it, some of that perhaps behind the checkpoint.
  recovered_gap_.reset();
  entries_.resize(nth);
  recovery_.entries.resize(nth);
  if (entry.index <= applied_) return false;
  const auto type = static_cast<EntryType>(entry.type);
  StoredEntry stored{entry.term, type, std::nullopt};
  if (type != EntryType::command)
    stored.payload = SharedBytes::copy_of(payload);
  else if (payload.owner())
    stored.payload = payload;
  recovery_.entries.push_back({entry.term, type, type == EntryType::change ? *stored.payload : SharedBytes{}});
  entries_.push_back(std::move(stored));
  return type == EntryType::command;
}

Result<void> GroupLog::recovered() const {
  // Behind a gap may stand what a newer leader replaced, whose beginning is gone with its file; never what counts.
  if (!recovered_gap_) return {};
  return fail(Errc::corrupt,
              fmt::format("group {}: the journal goes on at index {}, but the checkpoint and the journal before it end "
                          "at {}: entries between them are missing",
                          group_.value, recovered_gap_->value, applied_.value + entries_.size()));
}

void GroupLog::recovered_vote(const storage::JournalVote& vote) {
  if (vote.term >= recovery_.hard_state.term) recovery_.hard_state = {vote.term, vote.vote};
}

GroupLog::Unapplied GroupLog::force_alone(std::uint64_t more_terms) {
  const Term later = start_state().term.plus(more_terms);
  const RaftConfiguration alone{{context_.self, fmt::format("node-{}", context_.self.value), ServerRole::voter}};
  Unapplied change{{group_, applied_.plus(entries_.size() + 1), later, static_cast<std::uint8_t>(EntryType::change)},
                   SharedBytes::take(encode_configuration(alone))};
  recovered_vote({group_, later, context_.self});
  recovered_entry(change.entry, change.payload);
  return change;
}

HardState GroupLog::start_state() const { return RaftGroup::start_state(context_.self, recovery_); }

Result<void> GroupLog::start() {
  recovery_.hard_state = start_state();
  recovered_to_ = LogIndex(applied_.value + entries_.size());
  auto started = raft_.start(recovery_, now());
  recovery_ = {};
  return started;
}

// ---- Applying ----

void GroupLog::committed(LogIndex upto) {
  commit_ = std::max(commit_, upto);
  if (replicated()) take_progress(upto);
  context_.wake();
}

const SharedBytes* GroupLog::next() {
  if (!has_committed()) return nullptr;
  CHECK(!entries_.empty(), "a committed entry is in the log");
  return entries_.front().payload ? &*entries_.front().payload : nullptr;
}

GroupLog::Committed GroupLog::take() {
  StoredEntry stored = std::move(entries_.front());
  entries_.pop_front();
  read_bytes_ -= stored.read_bytes;
  applied_ = applied_.next();
  applied_term_ = stored.term;
  if (context_.send && stored.payload) count_applied(stored.payload->size());
  return {stored.term, stored.type, std::move(*stored.payload)};
}

std::pair<std::uint64_t, std::uint64_t> GroupLog::next_place() const {
  const auto position = context_.journal.position(group_, applied_.next());
  return position ? std::pair(position->file, position->offset) : std::pair(std::uint64_t{0}, std::uint64_t{0});
}

void GroupLog::read_ahead() {
  read_to_ = std::max(read_to_, applied_);
  while (!stopped_ && read_to_ < std::min(commit_, recovered_to_) && read_bytes_ < kMostReadAhead) {
    const LogIndex index = read_to_.next();
    StoredEntry& stored = entries_[place_of(index)];
    read_to_ = index;
    if (stored.payload) continue;
    const auto position = context_.journal.position(group_, index);
    if (!position) return events_.log_failed(position.error(), true);
    stored.read_bytes = position->payload_bytes;
    read_bytes_ += stored.read_bytes;
    context_.journal.read(*position, [this, alive = std::weak_ptr(alive_), index](Result<SharedBytes> payload) {
      if (!alive.expired()) read_back(index, std::move(payload));
    });
    if (read_to_ < index) return;  // there was no memory for it
  }
}

void GroupLog::read_back(LogIndex index, Result<SharedBytes> payload) {
  StoredEntry& stored = entries_[place_of(index)];  // nobody else gives it what it lacks
  if (payload) {
    stored.payload = std::move(*payload);
  } else if (payload.error().code == Errc::busy) {
    // Said at once. The shard's spill, which begins now, brings the next turn, or a read of another group.
    read_bytes_ -= stored.read_bytes;
    read_to_ = LogIndex(index.value - 1);
    starved_ = true;
    return;
  } else {
    return events_.log_failed(
        {payload.error().code, fmt::format("entry {} can't be read back: {}", index.value, payload.error().message)},
        true);
  }
  context_.wake();
}

// ---- Roles ----

void GroupLog::role_changed(RaftRole role, Term, NodeId) {
  if (!led_) led_since_ = now();
  if (std::exchange(led_, role == RaftRole::leader) && !led_) events_.not_leading();
  events_.role_changed();
  context_.wake();
}

Millis GroupLog::next_timeout() const {
  const Millis due = raft_.next_timeout(), beat(context_.raft_options.heartbeat_ms);
  return context_.send && leads() ? (due + beat - Millis(1)) / beat * beat : due;
}

void GroupLog::tick() {
  if (!stopped_ && now() >= raft_.next_timeout()) raft_.tick(now());
}

// ---- Journal ----

Result<LogIndex> GroupLog::submit(const SharedBytes& payload, storage::ReservationId reserved) {
  submitting_ = reserved;  // Raft calls persist_entries() with this entry first
  auto index = raft_.submit(std::span(&payload, 1), now());
  submitting_ = 0;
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
  // After a start, a replica does not know which of its last entries were committed.
  if (const std::size_t dropped = entries_.size() - place_of(first); dropped > 0 && first <= recovered_to_)
    log_warn(
        "group {}: this node drops {} entries that its leader lacks. They were not committed, unless another node was "
        "started from an older copy",
        group_.value, dropped);
  entries_.resize(place_of(first));
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const Entry& entry = entries[i];
    entries_.push_back({entry.term, entry.type, entry.payload});
    to_journal_.push_back({false,
                           {group_, first.plus(i), entry.term, static_cast<std::uint8_t>(entry.type)},
                           entry.payload,
                           {},
                           std::exchange(submitting_, 0)});
  }
  write_waiting();
  context_.wake();
}

/// An entry that is not committed keeps its journal file, while other groups fill the journal. To commit or replace that
/// entry, its group has to write, here and on other nodes. So such records may overdraw the journal, and the others wait.
GroupLog::Room GroupLog::room_for(const ToJournal& record) const {
  const storage::Journal& journal = context_.journal;
  if (!replicated() || journal.append_room() > journal.capacity_bytes() / kJournalReserveShare) return Room::usual;
  const auto keeps_oldest_file = [&] {
    return raft_.checkpoint() && raft_.checkpoint()->last_index == applied_ &&
           std::ranges::count(journal.usage().oldest_pinned_by, group_) > 0;
  };
  if (record.is_vote || now() - progressed_at_ >= kStalledAfter || keeps_oldest_file()) return Room::overdraft;
  return leads() && journal.append_room() > 0 ? Room::usual : Room::none;
}

void GroupLog::take_progress(LogIndex commit) {
  if (commit <= progress_) return;
  progress_ = commit;
  progressed_at_ = now();
}

bool GroupLog::write_waiting() {
  // Nobody was told of these records. A closed replica must not wait for room, which only its successor may free.
  for (; stopped_ && !to_journal_.empty(); to_journal_.pop_back())
    if (const ToJournal& last = to_journal_.back(); !last.is_vote)
      entries_.resize(std::min(entries_.size(), place_of(last.entry.index)));
  bool worked = false;
  // Appends wait behind these records, so that nobody else would say what is wanted.
  const auto refused = [this, &worked](const Error& error) {
    starved_ |= error.code == Errc::busy;
    return worked;
  };
  const auto with_room = [this](Room room, auto append) {
    if (room == Room::usual) return append();
    context_.journal.set_overdraft(true);
    auto appended = append();
    context_.journal.set_overdraft(false);
    return appended;
  };
  while (!to_journal_.empty()) {
    const ToJournal& next = to_journal_.front();
    const Room room = room_for(next);
    if (room == Room::none) return refused({Errc::busy, {}});
    if (next.is_vote) {
      auto sequence =
          with_room(room, [&] { return context_.journal.append_vote({group_, next.vote.term, next.vote.vote}); });
      if (!sequence) return refused(sequence.error());
      in_journal_.push_back({*sequence, true, {}, {}, next.vote});
    } else {
      auto appended =
          with_room(room, [&] { return context_.journal.append_entry(next.entry, next.payload, next.reserved); });
      if (!appended) return refused(appended.error());
      in_journal_.push_back({appended->sequence, false, next.entry.index, next.entry.term, {}});
      // From now on the flush buffer's slice is the entry, also for the tail cache.
      if (next.entry.index > applied_) {
        const std::size_t nth = place_of(next.entry.index);
        if (nth < entries_.size() && entries_[nth].term == next.entry.term) entries_[nth].payload = appended->payload;
      }
    }
    to_journal_.pop_front();
    worked = true;
  }
  return worked;
}

void GroupLog::journal_durable(std::uint64_t sequence) {
  std::optional<InJournal> last;
  while (!in_journal_.empty() && in_journal_.front().sequence <= sequence) {
    const InJournal record = in_journal_.front();
    in_journal_.pop_front();
    if (record.is_vote)
      raft_.hard_state_persisted(record.vote, now());
    else
      last = record;
  }
  if (!last) return;
  if (leads()) events_.in_journal(last->index);
  raft_.entries_persisted(last->index, last->term, now());
}

std::vector<GroupLog::Unapplied> GroupLog::unapplied() const {
  CHECK(stopped_ && durable());
  std::vector<Unapplied> all;
  for (const StoredEntry& stored : entries_)
    all.push_back({{group_, applied_.plus(all.size() + 1), stored.term, static_cast<std::uint8_t>(stored.type)},
                   stored.payload.value_or(SharedBytes())});
  return all;
}

// ---- Checkpoints ----

SnapshotMeta GroupLog::snapshot() const {
  return {applied_, applied_term_, raft_.configuration(), raft_.configuration_index()};
}

void GroupLog::trim(LogIndex index) {
  const std::uint32_t trailing = replicated() ? kTrailingEntries : 0;
  raft_.snapshot_taken(index, trailing, now());
  context_.journal.release(group_, index, trailing);
}

}  // namespace sluice::broker
