#include "broker/shard/damage/repair_source.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace sluice::broker {
namespace {

using storage::Progress;

constexpr std::size_t kMostRepairQuestions = 64;
/// A follower learns of a commit a little later than its leader.
constexpr Nanos kSourceCatchesUpWithin = std::chrono::milliseconds(500);

}  // namespace

void RepairSource::answer(const CopyQuestion& question, CopyAnswered done) {
  if (!question.partition || question.from < 0 || question.from >= question.end || question.max_bytes == 0)
    return done(fail(Errc::invalid_argument, "a repair asks for nothing"));
  if (asked_.size() >= kMostRepairQuestions) return done(fail(Errc::not_ready, "it serves too many repairs"));
  asked_.push_back({question, *question.partition, std::move(done), site_.context.clock.steady()});
  was_asked_ = true;
  site_.context.wake();
}

Progress RepairSource::step() {
  const Asked& asked = asked_.front();
  const CopyQuestion& question = asked.question;
  Replica* const replica = site_.replica(question.group);
  if (replica == nullptr || replica->stopped())
    return end(fail(Errc::not_ready, fmt::format("group {} is not open there", question.group.value)));
  Partition* const partition = replica->find(asked.partition);
  // Committed batches are the same everywhere, so a replica that lags may send those that it has.
  if (partition != nullptr && partition->log && question.from < partition->state.end_offset().value)
    return read(*replica, *partition);
  if (replica->applied_index() >= question.checkpoint)
    return end(fail(Errc::unknown_topic, "there is no partition " + asked.partition.text()));
  // The damage may be the reason why its copy does not end.
  if (replica->held() || replica->checkpoint_index() == LogIndex())
    return end(CopyAnswer{.checkpoint = {}, .pieces = {}, .lacks_below = Offset(question.end)});
  if (site_.context.clock.steady() - asked.since < kSourceCatchesUpWithin) return Progress::waits;
  return end(fail(Errc::not_ready, fmt::format("group {} is behind there", question.group.value)));
}

Progress RepairSource::read(Replica& replica, Partition& partition) {
  const CopyQuestion& question = asked_.front().question;
  if (!std::exchange(reads_, true)) {
    if (std::exchange(salvaged_, partition.state.id()) != partition.state.id()) salvage_ = {};
    salvage_.begin(Offset(question.from), std::min(Offset(question.end), partition.state.end_offset()),
                   std::min(question.max_bytes, kMostCopiedAtOnce));
    purged_below_ = partition.log->purged_below();
  }
  const Result<Progress> progress = salvage_.step(site_.steps_on(*partition.log));
  if (progress && *progress != Progress::done) return *progress;
  if (partition.log->has_suspects()) replica.suspect(salvaged_);
  if (!progress) return end(fail(progress.error()));
  reads_ = false;
  // The answer must name exactly the purges that its batches have seen.
  if (purged_below_ != partition.log->purged_below()) return Progress::worked;
  storage::Salvaged found = salvage_.take();
  return end(CopyAnswer{.checkpoint = {},
                        .pieces = std::move(found.batches),
                        .purged_below = purged_below_,
                        .lacks_below = found.hole.to});
}

Progress RepairSource::end(Result<CopyAnswer> answer) {
  if (std::exchange(reads_, false)) salvage_ = {};
  CopyAnswered done = std::move(asked_.front().done);
  asked_.pop_front();
  done(std::move(answer));
  return Progress::done;
}

void RepairSource::look() {
  if (!std::exchange(was_asked_, false) && asked_.empty()) salvage_ = {};
}

void RepairSource::forget(RaftGroupId group) {
  if (reads_ && asked_.front().question.group != group) return;
  reads_ = false;
  salvage_ = {};
}

}  // namespace sluice::broker
