#include "broker/shard/copies.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/shard/checkpoint_schedule.h"
#include "broker/shard/compactor.h"
#include "broker/shard/damage/healer.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

constexpr Nanos kStuckCopyRests = std::chrono::seconds(15);
/// A repair that has failed asks again within this time.
constexpr Nanos kCopyRestsForRepair = std::chrono::seconds(20);

bool is_moving_to(NodeId node, const Replica& replica) {
  return replica.group() != kControllerGroup &&
         std::ranges::none_of(replica.log().members(), [node](const RaftServer& server) {
           return server.id == node && server.role == ServerRole::voter;
         });
}

/// Whether a copy has put the log's segments aside. An empty read ends at once.
bool is_copied_anew(storage::PartitionLog& log) {
  bool is_refused = false;
  log.read(log.end_offset(), 0, log.end_offset(), [&](const Result<storage::LogRead>& read) { is_refused = !read; });
  return is_refused;
}

}  // namespace

std::optional<CopyProgress> Copies::progress(RaftGroupId group) const {
  for (const auto& copier : copiers_)
    if (copier && copier->group() == group) return copier->progress();
  return std::nullopt;
}

bool Copies::step() {
  for (auto& replica : site_.replicas)
    if (replica->log().has_offer()) begin_copy(*replica);
  bool worked = false;
  for (auto& copier : copiers_)
    if (copier && !site_.dead) worked |= continue_copy(copier);
  return worked;
}

void Copies::begin_copy(Replica& replica) {
  const RaftGroupId group = replica.group();
  const bool is_empty = replica.checkpoint_index() == LogIndex();
  std::unique_ptr<Copier>& copier = copiers_[is_moving_to(site_.options.node, replica) ? 1 : 0];
  // Only the offer for an empty replica stays true while it waits. A leader repeats the others.
  if (is_empty && copier && !copier->is_stuck()) return;
  auto offer = replica.take_offer();
  if (!offer || site_.draining || replica.stopped() || progress(group) ||
      site_.context.clock.steady() < copies_again_at_[group])
    return;
  if (site_.context.disk_exhausted && group != kControllerGroup && !Copier::has_to_shed(replica, site_.context)) return;
  if (!copier) {
    const LogIndex least = is_empty && !site_.options.copies_older_checkpoints ? invited_at_[group] : LogIndex();
    copier = std::make_unique<Copier>(replica, site_.context, ask_, std::move(*offer), least);
  } else if (copier->is_stuck()) {
    log_warn("no node can send a copy of group {}, so other groups go first", copier->group().value);
    copies_again_at_[copier->group()] = site_.context.clock.steady() + kStuckCopyRests;
    copier->abandon();
  }
}

bool Copies::continue_copy(std::unique_ptr<Copier>& copier) {
  const RaftGroupId group = copier->group();
  // The leader may have compacted the records that fill the disk, and a held replica can't swap its segments.
  if (copier->has_paused_for_long() && !site_.replica(group)->compacted().empty()) {
    copies_again_at_[group] = site_.context.clock.steady() + kStuckCopyRests;
    copier->abandon();
  }
  const bool worked = copier->step() || (copier->waits_for_checkpoint() && checkpoints_.begin(group));
  const auto outcome = copier->outcome();
  if (!outcome || site_.dead) return worked;
  copier.reset();
  if (outcome != Copier::Outcome::needless) closed_(group, *outcome);
  return true;
}

void Copies::answer(const CopyQuestion& question, CopyAnswered done) {
  Replica* const replica = site_.dead ? nullptr : site_.replica(question.group);
  if (replica == nullptr) return done(fail(Errc::not_ready, fmt::format("group {} is not here", question.group.value)));
  const CopyStep step =
      copy_pace_.next(question.max_bytes, site_.context.journal_is_shared(), site_.context.journal.stats().bytes);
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
    compactor_.serves_copy(question.group);
  if (question.repairs) {
    // The damage may be the reason why the own copy is stuck. That copy must not block the repair in turn.
    const bool has_offset =
        partition != nullptr && partition->log && question.from < partition->state.end_offset().value;
    for (const auto& copier : copiers_)
      if (has_offset && copier && copier->group() == question.group && copier->is_stuck() &&
          is_copied_anew(*partition->log)) {
        copies_again_at_[question.group] = site_.context.clock.steady() + kCopyRestsForRepair;
        copier->abandon();
      }
    if (!has_offset && replica->applied_index() < question.checkpoint &&
        site_.context.clock.steady() < copies_again_at_[question.group])
      return paced(CopyAnswer{.checkpoint = {}, .pieces = {}, .lacks_below = Offset(question.end)});
    return healer_.answer(bounded, std::move(paced));
  }
  answer_copy_question(*replica, site_.context.disk, bounded,
                       [replica, id = question.partition, paced = std::move(paced)](Result<CopyAnswer> answer) mutable {
                         if (!answer && id) replica->read_failed(*id, answer.error());
                         paced(std::move(answer));
                       });
}

}  // namespace sluice::broker
