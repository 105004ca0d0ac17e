// GroupLog, towards the other replicas of its group: messages, and the entries that they carry. The core keeps no
// entries. Those that are not applied are in memory, and the others are read back from the journal.
#include <fmt/format.h>

#include <algorithm>

#include "broker/group/group_log.h"
#include "broker/group/replica.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {
/// The size of an entry with runs is known only when it is read.
constexpr std::size_t kMostReadWithRuns = 16;
}  // namespace

struct GroupLog::Outgoing {
  RaftMessage message;
  Attached done;
  std::size_t max_bytes = 0;
  std::size_t missing = 1;  ///< payloads to be read back, and one for attach()
  std::optional<Error> failed = {};
  std::size_t restored = 0, restored_bytes = 0;  ///< of the first entries, which have no runs
};

void GroupLog::receive(RaftMessage message) {
  if (stopped_ || shows_old_copy(message) || contradicts_applied(message)) return;
  // An empty replica begins with a checkpoint. It has no mark that would tell its entries from those of an earlier one.
  if (!raft_.checkpoint() && message.prev_index == LogIndex() && !message.entries.empty()) return;
  // The candidate may have an old configuration, which names an earlier replica of this node (rule 12).
  if (!raft_.checkpoint() && message.kind == RaftMessage::Kind::vote && !context_.raft_options.empty_replica_votes)
    return;
  if (!passes_despite_loss(message)) return;
  if (message.kind == RaftMessage::Kind::append_result) answered_[message.from] = now();
  if (message.kind == RaftMessage::Kind::append) take_progress(message.leader_commit);
  if ((context_.disk_exhausted || declined_) && !passes_despite_full_disk(message)) return;
  raft_.receive(std::move(message), now());
  context_.wake();
}

RaftMessage GroupLog::with_configuration(RaftMessage message) const {
  const auto since = raft_.only_voter_since();
  message.only_voter = since.has_value();
  message.configuration = since.value_or(raft_.configuration_index());
  return message;
}

/// Only an only voter can make the next configuration, and it stores that before it sends it. So an only voter that lacks
/// a configuration is an old copy. It needs no votes, so its terms prove nothing. It judges that itself, because the
/// others can't tell its messages from late ones.
bool GroupLog::shows_old_copy(const RaftMessage& message) {
  if (const auto since = raft_.only_voter_since(); since && *since < message.configuration) {
    events_.log_failed(
        {Errc::in_use,
         fmt::format("this data directory is an old copy: node {} knows later members of the cluster. Move the "
                     "directory away, and let this node join again. Records that the copy has taken are only there",
                     message.from.value)},
        true);
    return true;
  }
  if (!message.only_voter || message.configuration >= raft_.configuration_index()) return false;
  RaftMessage answer;
  answer.kind = RaftMessage::Kind::append_result;
  answer.from = message.to;
  answer.to = message.from;
  answer.term = Term(1);  // a core ignores it
  send(std::move(answer));
  return true;
}

Error parted_from(NodeId leader) {
  return {Errc::in_use,
          fmt::format("node {} leads without committed entries that this node has, so the cluster has lost "
                      "acknowledged writes. Some node was started from an older copy. Move this data directory away, "
                      "and let this node join again. `sluiced recover` opens the directory, with the lost writes",
                      leader.value)};
}

/// Each later leader has the applied entries, and their terms ascend. The core has forgotten those of a checkpoint, and would
/// acknowledge any others in their place.
bool GroupLog::contradicts_applied(const RaftMessage& message) {
  const bool of_leader = message.kind == RaftMessage::Kind::append || message.snapshot;
  if (!of_leader || message.term < term() || message.term <= applied_term_) return false;
  const auto is_foreign = [&](LogIndex index, Term of) {
    return (index <= applied_ && of > applied_term_) || (index <= applied_before_.second && of > applied_before_.first);
  };
  bool contradicts = message.snapshot ? is_foreign(message.snapshot->last_index, message.snapshot->last_term)
                                      : is_foreign(message.prev_index, message.prev_term);
  for (std::size_t nth = 0; nth < message.entries.size(); ++nth)
    contradicts |= is_foreign(message.prev_index.plus(nth + 1), message.entries[nth].term);
  if (contradicts) events_.log_failed(parted_from(message.from), true);
  return contradicts;
}

/// A replica can lose entries that it has acknowledged, if its directory is an older copy. The leader would never send them
/// again in its term, so the replica answers with a later term. Until it has them again, it votes as if it had them.
bool GroupLog::passes_despite_loss(const RaftMessage& message) {
  if (message.kind == RaftMessage::Kind::vote)
    return lost_.is_covered_by({message.last_log_term, message.last_log_index});
  if (!message.acknowledged || message.term < term() || !raft_.checkpoint()) return true;
  if (raft_.has_entry(message.prev_index, message.prev_term)) {
    lost_.regain({message.prev_term, message.prev_index});
    return true;
  }
  if (!lost_.is_set())
    log_error(
        "group {}: this node has acknowledged entry {}, and has lost it. Its directory is an older copy, or its disk "
        "does not keep synced data. It copies the entries again",
        group_.value, message.prev_index.value);
  RaftMessage refusal;
  refusal.kind = RaftMessage::Kind::append_result;
  refusal.from = message.to;
  refusal.to = message.from;
  refusal.term = message.term.next();
  refusal.rejected = message.prev_index;
  // No later leader knows of the loss, so the mark must be durable before this term ends.
  lost_.raise({message.prev_term, message.prev_index}, [this, refusal] {
    if (!stopped_) send(refusal);
  });
  context_.wake();
  return false;
}

void GroupLog::send(RaftMessage message) {
  if (lost_.is_set() && message.kind == RaftMessage::Kind::vote) return;
  if (!context_.send)
    return log_debug("group {}: a message for node {} has no way to leave", group_.value, message.to.value);
  const bool is_beat = message.kind == RaftMessage::Kind::append && message.entry_count == 0 &&
                       raft_.acknowledged_by(message.to) == message.prev_index;
  if (!is_beat) context_.send(group_, with_configuration(std::move(message)));
}

void GroupLog::count_applied(std::size_t bytes) {
  const RaftOptions& most = context_.raft_options;
  applied_bytes_ += applied_sizes_.emplace_back(bytes);
  while (applied_sizes_.size() > most.max_uncommitted_entries || applied_bytes_ > most.max_uncommitted_bytes) {
    applied_bytes_ -= applied_sizes_.front();
    applied_sizes_.pop_front();
    in_sync_from_ = LogIndex(applied_.value - applied_sizes_.size());
  }
}

GroupReplicas GroupLog::replicas(Millis heard_within) const {
  const auto needs_copy = [this](LogIndex has) {
    return has < applied_ && (raft_.term_at(has) == Term() || !context_.journal.position(group_, has.next()));
  };
  const auto is_in_sync = [&](NodeId node) {
    const auto answered = answered_.find(node);
    const LogIndex has = raft_.acknowledged_by(node).value_or(LogIndex());
    return answered != answered_.end() && now() - answered->second <= heard_within &&
           has >= std::max(raft_.configuration_index(), in_sync_from_) &&
           has.plus(context_.raft_options.max_uncommitted_entries) >= last_index() && !needs_copy(has);
  };
  // After a crash, a replica applies its last changes only once it has a leader. But they decide the election already.
  RaftConfiguration servers = leads() ? members() : raft_.newest_configuration();
  std::ranges::sort(servers, {}, &RaftServer::id);
  GroupReplicas replicas;
  for (const RaftServer& server : servers) {
    replicas.all.push_back(server.id);
    if (server.role == ServerRole::voter) replicas.voters.push_back(server.id);
    if (server.id == context_.self || is_in_sync(server.id)) replicas.in_sync.push_back(server.id);
  }
  return replicas;
}

std::optional<Millis> GroupLog::silence_of(NodeId follower) const {
  const auto answered = answered_.find(follower);
  return answered == answered_.end() ? std::nullopt : std::optional(now() - answered->second);
}

bool GroupLog::is_new_leader() const {
  constexpr Millis kNewFor = std::chrono::minutes(1);
  return term() != unopposed_term_ && now() - led_since_ < kNewFor &&
         std::ranges::count(members(), ServerRole::voter, &RaftServer::role) > 1;
}

std::optional<RaftMessage> GroupLog::beat_for(NodeId node) {
  if (stopped_ || !leads()) return std::nullopt;
  auto beat = raft_.heartbeat(node, now());
  return beat ? std::optional(with_configuration(std::move(*beat))) : std::nullopt;
}

void GroupLog::attach(RaftMessage append, std::size_t max_bytes, Attached done) {
  if (!leads_term(append.term)) return done(fail(Errc::not_leader, "the term is over"));
  const auto outgoing =
      std::make_shared<Outgoing>(Outgoing{with_configuration(std::move(append)), std::move(done), max_bytes});
  RaftMessage& message = outgoing->message;
  message.prev_term = raft_.term_at(message.prev_index);
  if (message.prev_term == Term()) outgoing->failed = {Errc::not_found, "a checkpoint has replaced the entries"};
  std::vector<std::pair<std::size_t, storage::JournalPosition>> in_journal;
  for (std::size_t i = 0, bytes = 0; i < message.entry_count && bytes < max_bytes && !outgoing->failed; ++i) {
    const LogIndex index = message.prev_index.plus(i + 1);
    const StoredEntry* const stored = index > applied_ ? &entries_[place_of(index)] : nullptr;
    const SharedBytes* const in_memory = stored == nullptr ? kept(index)
                                         : stored->payload ? &*stored->payload
                                                           : nullptr;
    if (!in_memory && in_journal.size() >= kMostReadWithRuns && direct_.may_have_runs(index)) break;
    const auto position = in_memory ? storage::JournalPosition() : context_.journal.position(group_, index);
    if (!position) {
      outgoing->failed = position.error();
      break;
    }
    const EntryType type = !in_memory ? static_cast<EntryType>(position->entry_type)
                           : stored   ? stored->type
                                      : EntryType::command;
    if (type == EntryType::change && i > 0) break;  // a change is the first entry of its message
    message.entries.push_back({raft_.term_at(index), type, in_memory ? *in_memory : SharedBytes()});
    bytes += in_memory ? in_memory->size() : position->payload_bytes;
    if (!in_memory) in_journal.emplace_back(i, *position);
  }
  message.entry_count = static_cast<std::uint32_t>(message.entries.size());
  if (outgoing->failed) in_journal.clear();
  outgoing->missing += in_journal.size();
  for (const auto& [nth, position] : in_journal)
    context_.journal.read(position, [this, alive = std::weak_ptr(alive_), outgoing, i = nth](Result<SharedBytes> read) {
      if (read)
        outgoing->message.entries[i].payload = std::move(*read);
      else
        outgoing->failed = std::move(read.error());
      if (!alive.expired()) return depart(outgoing);
      if (--outgoing->missing == 0) outgoing->done(fail(Errc::not_leader, "the group has closed"));
    });
  depart(outgoing);
}

/// One of the things that the message waited for is there.
void GroupLog::depart(const std::shared_ptr<Outgoing>& outgoing) {
  if (--outgoing->missing > 0) return;
  // Within a term its leader's log only grows, so that what was read is still what it says.
  if (!leads_term(outgoing->message.term)) return outgoing->done(fail(Errc::not_leader, "the term is over"));
  if (!outgoing->failed && !restore_runs(outgoing)) return;
  if (!outgoing->failed) return outgoing->done(std::move(outgoing->message));
  const Errc code = outgoing->failed->code;
  if (code == Errc::busy) {
    starved_ = true;
    context_.wake();
  } else {
    if (code != Errc::not_found)
      log_error("group {}: an entry for node {} can't be read back: {}", group_.value, outgoing->message.to.value,
                outgoing->failed->message);
    offer_checkpoint(outgoing->message);
  }
  outgoing->done(fail(std::move(*outgoing->failed)));
}

/// Puts the batches in place of the runs, one entry after the other. Returns false while it reads some.
bool GroupLog::restore_runs(const std::shared_ptr<Outgoing>& outgoing) {
  RaftMessage& message = outgoing->message;
  std::size_t& nth = outgoing->restored;
  for (; nth < message.entries.size() && outgoing->restored_bytes < outgoing->max_bytes; ++nth) {
    const Entry& entry = message.entries[nth];
    if (entry.type == EntryType::command && direct_.may_have_runs(message.prev_index.plus(nth + 1)) &&
        has_runs(entry.payload)) {
      outgoing->missing = 1;
      direct_.restore(entry.payload, [this, alive = std::weak_ptr(alive_), outgoing](Result<SharedBytes> read) {
        if (alive.expired()) return outgoing->done(fail(Errc::not_leader, "the group has closed"));
        if (read)
          outgoing->message.entries[outgoing->restored].payload = std::move(*read);
        else
          outgoing->failed = std::move(read.error());
        depart(outgoing);
      });
      return false;
    }
    outgoing->restored_bytes += entry.payload.size();
  }
  message.entries.resize(nth);
  message.entry_count = static_cast<std::uint32_t>(nth);
  return true;
}

/// The slower follower usually gets an entry after it was applied.
void GroupLog::keep(const SharedBytes& payload) {
  if (leads() && replicated() && direct_.may_have_runs(applied_)) {
    kept_.emplace_back(applied_, payload);
    kept_bytes_ += payload.size();
  }
  const auto is_needed = [this](LogIndex index) {
    return leads() && kept_bytes_ <= context_.raft_options.max_uncommitted_bytes &&
           std::ranges::any_of(members(), [&](const RaftServer& server) {
             return server.id != context_.self && raft_.acknowledged_by(server.id) < index;
           });
  };
  for (; !kept_.empty() && !is_needed(kept_.front().first); kept_.pop_front())
    kept_bytes_ -= kept_.front().second.size();
}

const SharedBytes* GroupLog::kept(LogIndex index) const {
  const auto found = std::ranges::lower_bound(kept_, index, {}, &std::pair<LogIndex, SharedBytes>::first);
  return found != kept_.end() && found->first == index ? &found->second : nullptr;
}

void GroupLog::drop_kept() {
  kept_.clear();
  kept_bytes_ = 0;
}

/// The core still counts on entries whose file the journal has reused. The follower would wait for them for ever.
void GroupLog::offer_checkpoint(const RaftMessage& instead_of) {
  RaftMessage offer;
  offer.kind = RaftMessage::Kind::install_snapshot;
  offer.from = instead_of.from;
  offer.to = instead_of.to;
  offer.term = instead_of.term;
  offer.snapshot = raft_.checkpoint();
  context_.send(group_, with_configuration(std::move(offer)));
}

void GroupLog::checkpoint_offered(NodeId leader, const SnapshotMeta& checkpoint) { offer_ = {leader, checkpoint}; }

}  // namespace sluice::broker
