// Shard, as its links to other nodes see it.
#include <fmt/format.h>

#include "broker/shard/applied_notes.h"
#include "broker/shard/compactor.h"
#include "broker/shard/damage/healer.h"
#include "broker/shard/shard.h"

namespace sluice::broker {
namespace {

/// A repair that has failed asks again within this time.
constexpr Nanos kCopyRestsForRepair = std::chrono::seconds(20);

/// Whether a copy has put the log's segments aside. An empty read ends at once.
bool is_copied_anew(storage::PartitionLog& log) {
  bool is_refused = false;
  log.read(log.end_offset(), 0, log.end_offset(), [&](const Result<storage::LogRead>& read) { is_refused = !read; });
  return is_refused;
}

}  // namespace

void Shard::receive(RaftGroupId group, RaftMessage message) {
  Replica* const replica = dead_ ? nullptr : this->replica(group);
  if (replica != nullptr) replica->receive(std::move(message));
}

void Shard::was_paused() {
  followers_tick_from_ = std::chrono::duration_cast<Millis>(seams_.clock.steady()) + Millis(options_.raft.heartbeat_ms);
}

std::string Shard::probe_path() const {
  return fmt::format("{}/shard-{}/probe", options_.data_directory, options_.id.value);
}

NodeFaults Shard::look_for_faults() {
  // A journal can also wait for its next file, so the time of its last progress identifies the wait.
  const bool owes = !journal_->clean() && !journal_->waits_for_space();
  const std::uint64_t owed = owes ? static_cast<std::uint64_t>(durable_at_.count()) + 1 : 0;
  NodeFaults faults{.disk_full = disk_full(), .disk_slow = syncs_.is_slow(owed, seams_.clock.steady())};
  if (probes_.empty()) {
    const auto notes = [this] { return applied_notes_of(replicas_); };
    probes_.emplace_back(probe_path(), notes);
    if (journal_disk_) probes_.emplace_back(options_.journal.directory + ".probe", notes);
  }
  if (!draining_ && !dead_)
    for (DiskProbe& probe : probes_) faults.disk_slow |= probe.is_slow(seams_.disk, seams_.clock.steady());
  healer_->keep_marks();
  for (const auto& replica : replicas_)
    if (replica->damaged()) faults.damaged.insert(replica->group());
  if (seams_.disk.in_flight() > 0) seams_.wake();
  faults.clock_ahead = std::chrono::round<std::chrono::minutes>(context_.time.ahead(seams_.clock));
  return faults;
}

std::vector<GroupMessage> Shard::beats_for(NodeId node) {
  std::vector<GroupMessage> beats;
  for (auto& replica : replicas_)
    if (auto beat = replica->beat_for(node)) beats.push_back({replica->group(), std::move(*beat)});
  return beats;
}

void Shard::attach(RaftGroupId group, RaftMessage append, std::size_t max_bytes, GroupLog::Attached done) {
  Replica* const replica = this->replica(group);
  if (replica == nullptr) return done(fail(Errc::not_leader, fmt::format("group {} is not here", group.value)));
  replica->attach(std::move(append), max_bytes, std::move(done));
}

void Shard::answer(const CopyQuestion& question, CopyAnswered done) {
  Replica* const replica = dead_ ? nullptr : this->replica(question.group);
  if (replica == nullptr) return done(fail(Errc::not_ready, fmt::format("group {} is not here", question.group.value)));
  const CopyStep step = copy_pace_.next(question.max_bytes, context_.journal_is_shared(), journal_->stats().bytes);
  CopyQuestion bounded = question;
  if (question.partition) bounded.max_bytes = step.most_bytes;
  CopyAnswered paced = [step, done = std::move(done)](Result<CopyAnswer> answer) mutable {
    if (answer) {
      std::size_t bytes = 0;
      for (const SharedBytes& piece : answer->pieces) bytes += piece.size();
      answer->pause = step.pause_after(bytes);
    }
    done(std::move(answer));
  };
  // A repair may ask for days. So it delays purges only while it fetches purged offsets, where one would make it begin again.
  const Partition* const partition = question.partition ? replica->find(*question.partition) : nullptr;
  const bool asks_for_start = question.partition && question.end == 0;
  if ((!question.repairs && !asks_for_start) || (question.repairs && partition != nullptr && partition->log &&
                                                 question.from < partition->log->purged_below().value))
    compactor_->serves_copy(question.group);
  if (question.repairs) {
    // The damage may be the reason why the own copy is stuck. That copy must not block the repair in turn.
    const bool has_offset =
        partition != nullptr && partition->log && question.from < partition->state.end_offset().value;
    for (const auto& copier : copiers_)
      if (has_offset && copier && copier->group() == question.group && copier->is_stuck() &&
          is_copied_anew(*partition->log)) {
        copies_again_at_[question.group] = seams_.clock.steady() + kCopyRestsForRepair;
        copier->abandon();
      }
    if (!has_offset && replica->applied_index() < question.checkpoint &&
        seams_.clock.steady() < copies_again_at_[question.group])
      return paced(CopyAnswer{.checkpoint = {}, .pieces = {}, .lacks_below = Offset(question.end)});
    return healer_->answer(bounded, std::move(paced));
  }
  answer_copy_question(*replica, seams_.disk, bounded,
                       [replica, id = question.partition, paced = std::move(paced)](Result<CopyAnswer> answer) mutable {
                         if (!answer && id) replica->read_failed(*id, answer.error());
                         paced(std::move(answer));
                       });
}

}  // namespace sluice::broker
