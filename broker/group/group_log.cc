#include "broker/group/group_log.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/group/replica.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {
constexpr std::size_t kMostReadAhead = 4U << 20;
/// A follower that is at most this many entries behind a checkpoint needs no copy, while the journal has their files.
constexpr std::uint32_t kTrailingEntries = 20'000;
}  // namespace

GroupLog::GroupLog(RaftGroupId group, std::string directory, ReplicaContext& context, Events& events,
                   DirectWrites& direct)
    : group_(group),
      context_(context),
      events_(events),
      direct_(direct),
      raft_(group, context.self, fmt::format("node-{}", context.self.value), context.raft_options, context.random,
            *this),
      lost_(context.disk, std::move(directory)) {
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

void GroupLog::recovered_entry(const storage::JournalEntry& entry, const SharedBytes& payload) {
  const std::uint64_t nth = entry.index > applied_ ? place_of(entry.index) : 0;
  if (nth > entries_.size()) {
    if (!recovered_gap_) recovered_gap_ = entry.index;
    return;
  }
  // It replaced what stood at its place and behind it, some of that perhaps behind the checkpoint.
  recovered_gap_.reset();
  entries_.resize(nth);
  recovery_.entries.resize(nth);
  const auto type = static_cast<EntryType>(entry.type);
  direct_.recovered(entry.index, type == EntryType::command && entry.index > applied_ ? payload.span() : ByteSpan());
  if (entry.index <= applied_) return;
  StoredEntry stored{entry.term, type, std::nullopt};
  if (type != EntryType::command)
    stored.payload = SharedBytes::copy_of(payload);
  else if (payload.owner())
    stored.payload = payload;
  recovery_.entries.push_back({entry.term, type, type == EntryType::change ? *stored.payload : SharedBytes{}});
  entries_.push_back(std::move(stored));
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

void GroupLog::recovered_commit(TermAndIndex entry) {
  const auto [term, index] = entry;
  if (index > applied_ && place_of(index) < entries_.size() && entries_[place_of(index)].term == term)
    applied_before_ = entry;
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
  lost_.regain({entries_.empty() ? applied_term_ : entries_.back().term, recovered_to_});
  auto started = raft_.start(recovery_, now());
  recovery_ = {};
  if (started && leads()) unopposed_term_ = term();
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
  if (context_.send && stored.type == EntryType::command) keep(*stored.payload);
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

// ---- Closing ----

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
