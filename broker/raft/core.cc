#include "broker/raft/core.h"

#include <algorithm>
#include <utility>

#include "protocol/base/check.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

constexpr Millis kNever = std::chrono::hours(1);
constexpr std::uint32_t kBeatsOfPause = 6;
constexpr std::uint32_t kMostBackOff = 8;  // of the election timeout

raft_snapshot_metadata to_core(const SnapshotMeta& snapshot) {
  raft_snapshot_metadata core{};
  core.index = snapshot.last_index.value;
  core.term = snapshot.last_term.value;
  core.configuration = to_core(snapshot.configuration);
  core.configuration_index = snapshot.configuration_index.value;
  return core;
}

}  // namespace

RaftGroup::Core::Core(RaftGroupId group, NodeId self, std::string address, RaftOptions options, Random& random,
                      RaftOutput& output)
    : group_(group),
      self_(self),
      options_(options),
      output_(output),
      raft_(self, address.c_str()),
      tail_(options.max_uncommitted_entries, options.max_uncommitted_bytes) {
  raft_seed(raft_.get(), static_cast<unsigned>(random.next()));
  raft_set_election_timeout(raft_.get(), options.election_timeout_ms);
  raft_set_heartbeat_timeout(raft_.get(), options.heartbeat_ms);
  raft_set_install_snapshot_timeout(raft_.get(), options.install_snapshot_timeout_ms);
  raft_set_max_inflight_entries(raft_.get(), std::max(options.max_uncommitted_entries, 32U));
  raft_set_pre_vote(raft_.get(), true);
}

raft_event RaftGroup::Core::event(raft_event_type type, Millis now) {
  CHECK(!stepping_, "RaftOutput must not call back");
  now_ = std::max(now_, now);
  raft_event event{};
  event.time = static_cast<raft_time>(now_.count());
  event.type = type;
  event.capacity = kRaftCapacity;
  return event;
}

int RaftGroup::Core::step(raft_event& event, const Event& brought) {
  raft_update update{};
  const int code = raft_step(raft_.get(), &event, &update);
  if (code != 0) return code;
  stepping_ = true;
  publish(update, brought);
  stepping_ = false;
  // A new leader needs a barrier of its own term, unless the core has just appended one.
  if (role() == RaftRole::leader && barrier_term_ != term()) {
    const Entry barrier{term(), EntryType::barrier, {}};
    if (auto appended = append({&barrier, 1}, now_); !appended) fail_group("submit a barrier", RAFT_SHUTDOWN);
  }
  return 0;
}

void RaftGroup::Core::must_step(raft_event& event, const Event& brought, const char* doing) {
  if (const int code = step(event, brought); code != 0) fail_group(doing, code);
}

void RaftGroup::Core::fail_group(const char* doing, int code) {
  log_error(
      "Raft group {} of node {} stops: to {} failed with '{}' (term {}, last index {}, commit index {}). Its log "
      "contradicts "
      "its leader's; compare the replicas before restarting it.",
      group_.value, self_.value, doing, raft_strerror(code), term().value, last_index().value, commit_.value);
  failed_ = true;
  publish_standing();
}

Result<void> RaftGroup::Core::start(const RaftRecovery& recovery, Millis now) {
  CHECK(!started_);
  if (auto sound = check_recovery(group_, recovery); !sound) return fail(sound.error());
  const auto last = last_configuration(recovery);
  CHECK(!last || !is_sole_voter(last->configuration, self_) ||
            (recovery.hard_state.vote == self_ && recovery.hard_state.term > last_log_term(recovery)),
        "a sole voter starts with start_state()");

  raft_event start = event(RAFT_START, now);
  start.start.term = recovery.hard_state.term.value;
  start.start.voted_for = static_cast<raft_id>(recovery.hard_state.vote.value);
  start.start.start_index = recovery.first_index.value;
  raft_snapshot_metadata metadata{};
  if (recovery.snapshot) {
    metadata = to_core(*recovery.snapshot);
    start.start.metadata = &metadata;
    snapshot_ = recovery.snapshot;
    commit_ = given_ = applied_ = snapshot_->last_index;
  }
  for (auto& change : recovered_changes(recovery))
    configurations_.append(change.index, std::move(change.configuration));
  to_core_entries(recovery.entries, nullptr, scratch_);
  raft_entry* entries = nullptr;
  if (!scratch_.empty()) {  // on libraft's heap, because libraft frees them if it fails
    entries = static_cast<raft_entry*>(raft_malloc(scratch_.size() * sizeof(raft_entry)));
    CHECK(entries != nullptr);
    std::ranges::copy(scratch_, entries);
  }
  start.start.entries = entries;
  start.start.n_entries = static_cast<unsigned>(scratch_.size());
  gate_.start(recovery.hard_state);
  started_ = true;
  if (const int code = step(start, {}); code != 0) {
    fail_group("start", code);
    return fail(Errc::internal, "Raft group " + std::to_string(group_.value) + " can't start: " + raft_strerror(code));
  }
  if (entries != nullptr) raft_free(entries);
  return {};
}

Result<void> RaftGroup::Core::may_submit() const {
  if (failed_) return fail(Errc::internal, "the Raft group has stopped; see the log");
  if (role() != RaftRole::leader || hands_over()) return fail(Errc::not_leader, "not the leader of the Raft group");
  if (!ready()) return fail(Errc::not_ready, "the new leader's barrier is not applied yet");
  return {};
}

Result<LogIndex> RaftGroup::Core::append(std::span<const Entry> entries, Millis now) {
  const LogIndex first = last_index().next();
  to_core_entries(entries, nullptr, scratch_);
  raft_event submit = event(RAFT_SUBMIT, now);
  submit.submit.entries = scratch_.data();
  submit.submit.n = static_cast<unsigned>(scratch_.size());
  if (const int code = step(submit, {.first = first, .entries = entries}); code != 0) {
    const Errc error = code == RAFT_NOTLEADER    ? Errc::not_leader
                       : code == RAFT_CANTCHANGE ? Errc::busy
                                                 : Errc::internal;
    if (error == Errc::internal) log_error("Raft group {}: submit failed with '{}'", group_.value, raft_strerror(code));
    return fail(error, std::string("the Raft core refused entries: ") + raft_strerror(code));
  }
  return first;
}

Result<LogIndex> RaftGroup::Core::submit(std::span<const SharedBytes> commands, Millis now) {
  CHECK(!commands.empty());
  if (auto may = may_submit(); !may) return fail(may.error());
  std::uint64_t bytes = 0;
  for (const SharedBytes& command : commands) bytes += command.size();
  if (!tail_.fits(commands.size(), bytes)) {
    if (tail_.empty()) return fail(Errc::too_large, "more commands at once than may ever be uncommitted");
    return fail(Errc::busy, "too much is submitted and not committed yet");
  }
  std::vector<Entry> entries;
  entries.reserve(commands.size());
  for (const SharedBytes& command : commands) entries.push_back({term(), EntryType::command, command});
  return append(entries, now);
}

bool RaftGroup::Core::can_submit(std::size_t bytes) const { return may_submit().has_value() && tail_.fits(1, bytes); }

Result<LogIndex> RaftGroup::Core::submit_configuration(const RaftConfiguration& configuration, Millis now) {
  if (auto may = may_submit(); !may) return fail(may.error());
  if (raft_.uncommitted_change().value != 0) return fail(Errc::busy, "another configuration change is under way");
  if (!tail_.fits(1, 0)) return fail(Errc::busy, "too much is submitted and not committed yet");
  const ConfigurationLog::Item* current = configurations_.latest();
  CHECK(current != nullptr, "a leader has a configuration");
  auto next = ordered_change(current->configuration, configuration);
  if (!next) return fail(next.error());
  if (std::ranges::find_if(*next, [&](const RaftServer& server) {
        return server.id == self_ && server.role == ServerRole::voter;
      }) == next->end())
    return fail(Errc::invalid_argument, "a leader can't take away its own vote: hand over leadership first");
  for (const RaftServer& server : *next) {
    if (server.role != ServerRole::voter || server.id == self_) continue;
    if (std::ranges::find(current->configuration, server) != current->configuration.end()) continue;
    // A voter that is far behind could cost the group its majority.
    raft_index match = 0;
    if (raft_match_index(raft_.get(), static_cast<raft_id>(server.id.value), &match) != 0 ||
        match + options_.max_uncommitted_entries < last_index().value)
      return fail(Errc::busy, "server " + std::to_string(server.id.value) + " has not caught up yet");
  }
  const Entry change{term(), EntryType::change, SharedBytes::take(encode_configuration(*next))};
  return append({&change, 1}, now);
}

void RaftGroup::Core::hard_state_persisted(const HardState& state, Millis now) {
  CHECK(!stepping_, "RaftOutput must not call back");
  now_ = std::max(now_, now);
  gate_.written(state);
  if (failed_) return;
  if (role() == RaftRole::candidate) raft_.start_election_timer(now_);
  stepping_ = true;
  while (auto message = gate_.release()) output_.send(std::move(*message));
  write_hard_state();
  stepping_ = false;
}

void RaftGroup::Core::entries_persisted(LogIndex last, Term last_term, Millis now) {
  if (!running()) return;
  if (last <= raft_.last_stored()) return;                        // reported before
  if (term_at(last) != last_term || last > last_index()) return;  // cut off since then
  raft_event persisted = event(RAFT_PERSISTED_ENTRIES, now);
  persisted.persisted_entries.index = last.value;
  must_step(persisted, {}, "note persisted entries");
  if (waiting_ && !writing()) {
    RaftMessage message = std::move(*waiting_);
    waiting_.reset();
    receive(std::move(message), now);
  }
}

void RaftGroup::Core::apply_configuration(LogIndex index, const RaftConfiguration& configuration, Millis now) {
  raft_event change = event(RAFT_CONFIGURATION, now);
  change.configuration.index = index.value;
  change.configuration.conf = to_core(configuration);
  must_step(change, {}, "apply a configuration");
}

void RaftGroup::Core::applied(LogIndex index, Millis now) {
  if (!running() || index <= applied_) return;
  CHECK(index <= given_, "only committed entries are applied");
  while (const ConfigurationLog::Item* change = configurations_.next_after(applied_)) {
    if (change->index > index) break;
    applied_ = change->index;
    apply_configuration(change->index, change->configuration, now);
    if (failed_) return;
  }
  applied_ = index;
  continue_hand_over(now);
}

void RaftGroup::Core::snapshot_taken(LogIndex last_index, std::uint32_t trailing, Millis now) {
  if (!running() || (snapshot_ && last_index <= snapshot_->last_index)) return;
  CHECK(last_index <= applied_ && last_index.value > 0, "a checkpoint holds applied entries");
  const ConfigurationLog::Item* configuration = configurations_.at(last_index);
  CHECK(configuration != nullptr, "entry 1 is a configuration");
  snapshot_ = {last_index, term_at(last_index), configuration->configuration, configuration->index};
  raft_event taken = event(RAFT_SNAPSHOT, now);
  taken.snapshot.metadata = to_core(*snapshot_);
  taken.snapshot.trailing = trailing;
  must_step(taken, {}, "note a snapshot");
  configurations_.trim(raft_.last_forgotten());
}

bool RaftGroup::Core::sole_voter() const {
  const ConfigurationLog::Item* latest = configurations_.latest();
  return latest != nullptr && is_sole_voter(latest->configuration, self_);
}

void RaftGroup::Core::claim_next_term(Millis now) {
  // The node votes for itself in the next term, in the way of any other vote.
  // Otherwise the core of a sole voter would become the leader of its current term.
  // Another node may lead that term: the one that has made this node the sole voter.
  RaftMessage vote;
  vote.kind = RaftMessage::Kind::vote;
  vote.from = vote.to = self_;
  vote.term = claimed_term_ = term().next();
  vote.last_log_index = last_index();
  vote.last_log_term = term_at(last_index());
  vote.disrupt_leader = true;
  raft_message core = broker::to_core(vote, nullptr);
  raft_event received = event(RAFT_RECEIVE, now);
  received.receive.message = &core;
  must_step(received, {}, "claim a term");
}

/// The core counts the contacts since its previous tick, however long ago that was. So a leader that stood still gets
/// the tick that it missed. The tick at the present time then finds no contact.
void RaftGroup::Core::notice_pause(Millis now) {
  if (role() != RaftRole::leader) return;
  if (now - now_ > Millis(kBeatsOfPause * options_.heartbeat_ms)) resumed_at_ = now;
  if (now - now_ <= Millis(leader_timeout_ms_)) return;
  for (const Millis time : {now_ + Millis(1), now}) {
    raft_event timeout = event(RAFT_TIMEOUT, time);
    if (role() == RaftRole::leader) must_step(timeout, {}, "note a pause");
  }
}

bool RaftGroup::Core::set_leader_timeout(Millis timeout, Millis now) {
  const auto wanted = std::max(static_cast<std::uint32_t>(timeout.count()), options_.election_timeout_ms);
  if (std::exchange(leader_timeout_ms_, wanted) == wanted || leader() == NodeId()) return false;
  raft_set_election_timeout(raft_.get(), wanted);
  // A shorter timeout may be over on all followers at once. Its random part stays ahead, so that they don't split the vote.
  if (role() == RaftRole::follower && now > Millis(wanted)) {
    now_ = std::max(now_, now);
    raft_.start_election_timer(std::max(raft_.election_timer_start(), now - Millis(wanted)));
  }
  return true;
}

/// A vote takes the candidate's sync and then the voter's. With a fixed time-out, slow disks would never elect anybody.
/// Returns false while the candidate's own vote is not durable, because it has asked nobody yet.
bool RaftGroup::Core::prepare_next_election() {
  if (raft_.in_pre_vote()) return true;
  if (!gate_.durable()) return false;
  raft_.set_next_election_timeout(
      std::min(2 * raft_.election_timeout_ms(), kMostBackOff * options_.election_timeout_ms));
  return true;
}

void RaftGroup::Core::tick(Millis now) {
  if (running()) notice_pause(now);
  if (!running()) return;
  raft_event timeout = event(RAFT_TIMEOUT, now);
  last_tick_ = now_;
  if (role() == RaftRole::follower && sole_voter() && !writing() && timeout.time >= raft_timeout(raft_.get())) {
    if (claimed_term_ != term()) return claim_next_term(now);
    if (!gate_.durable()) return;
  }
  if (role() == RaftRole::candidate && timeout.time >= raft_timeout(raft_.get()) && !prepare_next_election()) return;
  must_step(timeout, {}, "note a timeout");
  continue_hand_over(now);
}

Millis RaftGroup::Core::next_timeout() const {
  if (!running()) return now_ + kNever;
  // A leader without other servers sends no heartbeats and can't lose contact.
  if (role() == RaftRole::leader && raft_.servers().size() == 1) return now_ + kNever;
  const Millis at(static_cast<Millis::rep>(raft_timeout(raft_.get())));
  // The core still counts a server that it does not send to any more. That must not make a busy loop.
  return at > last_tick_ ? at : last_tick_ + Millis(options_.heartbeat_ms);
}

std::optional<LogIndex> RaftGroup::Core::acknowledged_by(NodeId server) const {
  raft_index match = 0;
  if (role() != RaftRole::leader || raft_match_index(raft_.get(), static_cast<raft_id>(server.value), &match) != 0)
    return std::nullopt;
  return LogIndex(match);
}

std::optional<RaftMessage> RaftGroup::Core::heartbeat(NodeId server, Millis now) {
  if (running()) notice_pause(now);
  const auto acknowledged = acknowledged_by(server);
  if (!acknowledged || server == self_ || !gate_.durable()) return std::nullopt;
  RaftMessage beat;
  beat.from = self_;
  beat.to = server;
  beat.term = term();
  beat.prev_term = term_at(*acknowledged);
  beat.prev_index = beat.prev_term == Term() ? LogIndex() : *acknowledged;
  beat.acknowledged = true;
  beat.leader_commit = commit_;
  return beat;
}

bool RaftGroup::Core::ready() const {
  return role() == RaftRole::leader && barrier_term_ == term() && applied_ >= barrier_index_;
}

NodeId RaftGroup::Core::leader() const {
  if (failed_ || role() == RaftRole::candidate) return {};
  if (role() == RaftRole::leader) return self_;
  if (leader_term_ != term()) return {};  // the core keeps the old leader when a vote raises the term
  return raft_.leader();
}

const RaftConfiguration& RaftGroup::Core::configuration() const {
  static const RaftConfiguration none;
  // Entry 1 is the same on every node, so it is committed from the start.
  const ConfigurationLog::Item* item = configurations_.at(std::max(applied_, LogIndex(1)));
  return item == nullptr ? none : item->configuration;
}

LogIndex RaftGroup::Core::configuration_index() const {
  const ConfigurationLog::Item* item = configurations_.at(std::max(applied_, LogIndex(1)));
  return item == nullptr ? LogIndex() : item->index;
}

}  // namespace sluice::broker
