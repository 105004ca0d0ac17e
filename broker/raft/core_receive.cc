// A message from a peer on its way into the core. Some messages are dropped, delayed
// or corrected first, because the core would handle them wrongly. Owner: RaftGroup.
#include <algorithm>
#include <utility>

#include "broker/raft/core.h"
#include "protocol/base/check.h"
#include "protocol/base/log.h"

namespace sluice::broker {

/// Turns the offer of a checkpoint into a heartbeat, so that the leader and this replica stay in contact. If the log
/// has the checkpoint's last entry, the heartbeat is at that entry, and the leader continues behind it.
void RaftGroup::Core::take_offer(RaftMessage& message) {
  const SnapshotMeta offered = *std::exchange(message.snapshot, std::nullopt);
  const bool has_it = term_at(offered.last_index) == offered.last_term;
  message.kind = RaftMessage::Kind::append;
  message.entries.clear();
  message.entry_count = 0;
  message.leader_commit = message.prev_index = has_it ? offered.last_index : LogIndex();
  message.prev_term = has_it ? offered.last_term : Term();
  if (message.term < term() || has_entry(offered.last_index, offered.last_term)) return;
  stepping_ = true;
  output_.checkpoint_offered(message.from, offered);
  stepping_ = false;
}

bool RaftGroup::Core::must_wait(const RaftMessage& message) const {
  // If entries were cut off while they are being written, their completions would be ambiguous. The same entry may
  // come back after the cut, and a late completion of its first write would then count for the second one (rule 5).
  if (!writing() || message.term < term()) return false;
  for (std::size_t i = 0; i < message.entries.size(); ++i) {
    const Term here = term_at(message.prev_index.plus(i + 1));
    if (here.value == 0) return false;
    if (here != message.entries[i].term) return true;
  }
  return false;
}

void RaftGroup::Core::skip_snapshotted(RaftMessage& message) const {
  // Entries up to our snapshot are committed, so a leader of our term or a later one has the same
  // entries. The core has forgotten them. It takes a late copy of the log's beginning for new entries.
  // It also refuses entries that follow the last forgotten one, although it has acknowledged that one.
  const LogIndex forgotten = raft_.last_forgotten(), base = raft_.snapshot_index();
  if (message.term < term() || forgotten.value == 0 || message.prev_index > forgotten || message.prev_index == base)
    return;
  const std::uint64_t skipped = std::min<std::uint64_t>(base.value - message.prev_index.value, message.entries.size());
  message.entries.erase(message.entries.begin(), message.entries.begin() + static_cast<std::ptrdiff_t>(skipped));
  message.entry_count = static_cast<std::uint32_t>(message.entries.size());
  message.prev_index = base;
  message.prev_term = raft_.snapshot_term();
}

void RaftGroup::Core::settle_earlier_change(const RaftMessage& message, Millis now) {
  // A change is made only after the one before it is committed. But the core remembers only one uncommitted
  // change. If it had to give up the second, it would take back both. So it is told that the first one is
  // committed before it sees the second. That is true only if its log agrees with the leader's.
  const LogIndex earlier = raft_.uncommitted_change();
  if (earlier.value == 0 || message.entries.empty() || message.entries[0].type != EntryType::change) return;
  if (message.term < term() || earlier > message.prev_index || term_at(message.prev_index) != message.prev_term) return;
  const ConfigurationLog::Item* change = configurations_.at(earlier);
  CHECK(change != nullptr && change->index == earlier);
  apply_configuration(earlier, RaftConfiguration(change->configuration), now);
}

void RaftGroup::Core::discount_late_refusal(RaftMessage& message) const {
  // A follower never refuses an entry that it has acknowledged in this term, so this refusal
  // is an older message. Because of it, the core would go back behind the acknowledged index,
  // count a negative number of entries under way, and never send the follower another entry.
  raft_index match = 0;
  if (message.rejected.value == 0 || message.term != term() || role() != RaftRole::leader ||
      raft_match_index(raft_.get(), static_cast<raft_id>(message.from.value), &match) != 0)
    return;
  message.last_log_index = std::max(message.last_log_index, LogIndex(match));
  if (message.rejected.value > match) return;
  message.rejected = {};
  message.last_log_index = LogIndex(match);
}

void RaftGroup::Core::receive(RaftMessage message, Millis now) {
  CHECK(!stepping_, "RaftOutput must not call back");
  if (running()) notice_pause(now);
  if (!running()) return;
  if (const char* fault = fault_of(message, self_); fault != nullptr) {
    log_warn("Raft group {} of node {} drops a message of node {}: {}", group_.value, self_.value, message.from.value,
             fault);
    return;
  }
  switch (message.kind) {
    case RaftMessage::Kind::append:
    case RaftMessage::Kind::install_snapshot:
      if (role() == RaftRole::leader && message.term == term()) {
        log_error("Raft group {}: node {} claims to lead term {}, which node {} leads", group_.value,
                  message.from.value, term().value, self_.value);
        return;
      }
      if (message.term >= term()) leader_heard_ = now_ = std::max(now_, now);
      if (message.kind == RaftMessage::Kind::install_snapshot) take_offer(message);
      skip_snapshotted(message);
      if (must_wait(message)) {
        waiting_ = std::move(message);
        return;
      }
      if (message.term >= term()) leader_term_ = message.term;
      break;
    case RaftMessage::Kind::append_result: discount_late_refusal(message); break;
    case RaftMessage::Kind::vote:
      if (role() == RaftRole::follower && !votes()) {
        vote_as_asked(message, now);
        return;
      }
      break;
    case RaftMessage::Kind::vote_result:
      // The core reads a candidate's fields before it checks that it is one.
      if (role() != RaftRole::candidate) return;
      break;
    case RaftMessage::Kind::timeout_now:
      // The core would lead the current term, which this term's
      // leader may still lead. tick() handles this case correctly.
      if (sole_voter()) return;
      planned_term_ = message.term.next();
      break;
    default: break;
  }
  deliver(message, now);
  continue_hand_over(now);
}

void RaftGroup::Core::deliver(const RaftMessage& message, Millis now) {
  settle_earlier_change(message, now);
  if (failed_) return;
  const Event brought{
      .first = message.prev_index.next(), .entries = message.entries, .outdated = message.term < term()};
  scratch_.clear();
  if (!message.entries.empty()) {
    // The core frees a batch or passes it on. The payloads stay here, so the batch is only a token.
    void* batch = raft_malloc(1);
    CHECK(batch != nullptr);
    to_core_entries(message.entries, batch, scratch_);
  }
  raft_message core = broker::to_core(message, scratch_.data());
  raft_event received = event(RAFT_RECEIVE, now);
  received.receive.message = &core;
  must_step(received, brought, "take a message");
}

bool RaftGroup::Core::votes() const {
  return std::ranges::any_of(raft_.servers(), [&](const raft_server& server) {
    return server.id == static_cast<raft_id>(self_.value) && server.role == RAFT_VOTER;
  });
}

void RaftGroup::Core::vote_as_asked(const RaftMessage& message, Millis now) {
  now_ = std::max(now_, now);
  // The candidate's configuration decides who may vote (Ongaro's dissertation, 4.2). A server learns
  // of its promotion by an entry, and that entry may need the server's own vote to be committed. If
  // the server refused to vote, a group that grows from one voter to two might never have a leader
  // again. The core does refuse, so it sees this server as a voter while it handles this one message.
  //
  // The core also never forgets a leader that it can't succeed. Here a leader counts only if it was heard of lately.
  if (now_ - leader_heard_ >= Millis(options_.election_timeout_ms)) raft_.forget_leader();
  raft_configuration voting = broker::to_core(RaftConfiguration{{self_, "self", ServerRole::voter}});
  raft_.swap_configuration(voting);
  deliver(message, now);
  raft_.swap_configuration(voting);
  raft_configuration_close(&voting);
}

}  // namespace sluice::broker
