#include "broker/service/archive/uploads.h"

#include <fmt/format.h>

#include "broker/shard/shard.h"

namespace sluice::broker {
namespace {

/// Deletions of topics wait meanwhile.
constexpr Nanos kLongestMarking = std::chrono::seconds(10);
constexpr Nanos kUploadIsForgottenAfter = std::chrono::seconds(30);
constexpr unsigned kMostUploadFailures = 3;

}  // namespace

Replica* Uploads::replica_of(const Task& task) const {
  const bool has_mark = task.mark && task.mark->stage != RoundMark::Stage::lost;
  return has_mark ? context_.shard->replica(task.order.folder.group) : nullptr;
}

pb::RoundAnswer::Group Uploads::answer(const pb::RoundQuestion& round, const pb::RoundQuestion::Group& asked) {
  const auto step = static_cast<RoundStep>(round.step());
  const auto found = tasks_.find(RaftGroupId(asked.group()));
  const std::uint64_t known = found == tasks_.end() ? 0 : found->second.order.round;
  Task* task = known == round.round() && known != 0 ? &found->second : nullptr;
  if (known < round.round() && step == RoundStep::announce) task = announce(round, asked);
  if (task == nullptr) {
    pb::RoundAnswer::Group refusal;
    refusal.set_group(asked.group());
    refusal.set_ended(true);
    refusal.set_obstacle(step == RoundStep::announce ? "its leader has changed" : "its node has restarted");
    return refusal;
  }

  task->asked = context_.clock.steady();
  if (Replica* const replica = replica_of(*task)) {
    if (step == RoundStep::pause && task->mark->stage == RoundMark::Stage::announced) pause(*task);
    if (step == RoundStep::release) replica->release_mark();
    task->state.set_ready(step == RoundStep::announce ? !replica->captures() : step == RoundStep::pause);
  } else if (task->mark) {
    end(*task, task->mark->why_lost);
  }
  return task->state;
}

Uploads::Task* Uploads::announce(const pb::RoundQuestion& round, const pb::RoundQuestion::Group& asked) {
  const RaftGroupId group(asked.group());
  Replica* const replica = context_.shard->replica(group);
  if (replica == nullptr || !replica->leadership().ready || context_.draining) return nullptr;
  tasks_.erase(group);
  Task& task = tasks_[group];
  task.order = {.folder = {round.series(), group},
                .round = round.round(),
                .looks_for_losses = asked.looks_for_losses(),
                .directory = replica->directory(),
                .options = context_.options.archive};
  if (asked.has_last_part()) task.order.last_part = archive::object_of(asked.last_part());
  task.state.set_group(group.value);
  task.began = context_.clock.steady();
  task.mark = replica->announce_mark();
  task.mark->settled = task.life.guard([this, &task] { step_after(task, Nanos(0)); });
  return &task;
}

void Uploads::pause(Task& task) {
  if (task.order.options.without == ArchiveOptions::Without::pause) return;
  task.mark->stage = RoundMark::Stage::paused;
  context_.clock.call_after(kLongestPause, task.life.guard([this, &task] {
    if (task.mark->stage != RoundMark::Stage::paused) return;
    task.state.set_obstacle(fmt::format("the leaders took more than {} ms to pause together", kLongestPause.count()));
    replica_of(task)->release_mark();
  }));
}

void Uploads::look() {
  const SteadyTime now = context_.clock.steady();
  for (auto& [group, task] : tasks_) {
    if (!task.mark) continue;
    if (now - task.began > kLongestMarking) task.mark->delays_deletions = false;
    if (now - task.began > kLongestMarking && task.mark->stage < RoundMark::Stage::applied)
      end(task, "its leader could not commit an entry");
    else if (now - task.asked > kUploadIsForgottenAfter)
      end(task, "the controller has stopped asking");
  }
  std::erase_if(keeps_tombstones_until_, [now](const auto& one) { return one.second < now; });
  for (const auto& [group, until] : keeps_tombstones_until_) context_.shard->delay_purges(group);
}

// ---- The upload ----

void Uploads::step_after(Task& task, Nanos delay) {
  context_.clock.call_after(delay, task.life.guard([this, &task] { step(task); }));
}

void Uploads::step(Task& task) {
  using enum archive::Upload::Haste;
  const RaftGroupId group = task.order.folder.group;
  if (replica_of(task) == nullptr) return end(task, task.mark->why_lost);
  // An upload has its group's last part in memory, so large ones take turns.
  if (!task.upload) {
    std::uint64_t held_bytes = 0;
    for (const auto& [id, other] : tasks_)
      if (other.upload && other.order.last_part) held_bytes += other.order.last_part->size_bytes;
    if (held_bytes > task.order.options.object_bytes / 8) return step_after(task, Millis(10));
  }
  if (!at_workers_.insert(group).second) return step_after(task, Millis(100));
  if (!task.upload) {
    task.order.checkpoint = task.mark->index;
    task.order.now_ms = context_.cluster_time().count();
    task.upload = std::make_shared<archive::Upload>(task.order);
  }
  // However long the first steps take, each upload gains something.
  const Nanos age = task.steps < 3 ? Nanos(0) : context_.clock.steady() - task.began;
  const ArchiveOptions& options = task.order.options;
  const bool ends = age >= options.longest_upload || task.failures >= kMostUploadFailures;
  const auto haste = ends ? end_now : age >= options.every / 2 ? no_renewals : none;
  auto then = task.life.guard([this, &task](const auto& progress) { stepped(task, progress); });
  workers_.run(
      archive::Workers::Lane::data,
      [upload = task.upload, haste](archive::Site& site) { return upload->step(site, haste); },
      life_.guard([this, group, then](const Result<archive::UploadProgress>& progress) mutable {
        at_workers_.erase(group);
        then(progress);
      }));
}

void Uploads::stepped(Task& task, const Result<archive::UploadProgress>& progress) {
  // A copy may have changed the files during the step.
  if (replica_of(task) == nullptr) return end(task, task.mark->why_lost);
  if (!progress) {
    task.last_error = progress.error().message;
    if (progress.error().code == Errc::config) task.failures = std::max(task.failures, kMostUploadFailures - 1);
    if (++task.failures > kMostUploadFailures) return end(task, task.last_error);
    return step_after(task, Millis(100) * (1 << task.failures));
  }
  const std::uint64_t bytes = progress->done_bytes - task.state.done_bytes();
  task.state.set_done_bytes(progress->done_bytes);
  task.state.set_total_bytes(progress->total_bytes);
  const RaftGroupId group = task.order.folder.group;
  const ArchiveOptions& options = task.order.options;
  keeps_tombstones_until_.erase(group);
  if (progress->needs_tombstones)
    keeps_tombstones_until_[group] = context_.clock.steady() + options.every + options.longest_upload;
  if (progress->part) return end_with_part(task, *progress);
  task.failures = 0;
  task.steps += bytes > 0 ? 1 : 0;
  step_after(task, context_.shard->pause_after_upload(bytes));
}

void Uploads::end_with_part(Task& task, const archive::UploadProgress& progress) {
  const RoundMark& mark = *task.mark;
  Replica& replica = *replica_of(task);
  if (progress.hole && mark.keeps_files)
    if (const Partition* const partition = replica.find(progress.hole->first)) {
      partition->log->suspect(progress.hole->second);
      replica.suspect(progress.hole->first);
    }
  pb::PartSummary& part = *task.state.mutable_part() = progress.part.value();
  if (!progress.obstacle.empty())
    return end(task, mark.keeps_files || !progress.hole ? progress.obstacle
                                                        : "its disk is too full to keep the files for the upload");
  task.state.set_gained(!part.finished() && task.failures < kMostUploadFailures);
  if (!part.finished()) return end(task, task.state.gained() ? "its upload needs more rounds" : task.last_error);
  part.set_finished(mark.is_whole);
  if (!mark.is_whole) return end(task, "a topic or queue was deleted during its checkpoint");
  end(task, mark.is_exact ? task.state.obstacle() : "it was taking another checkpoint");
}

void Uploads::end(Task& task, const std::string& obstacle) {
  task.state.set_obstacle(obstacle);
  task.state.set_ready(false);
  task.state.set_ended(true);
  task.life.renew();
  if (Replica* const replica = replica_of(task)) replica->end_mark();
  task.mark.reset();
  task.upload.reset();
}

}  // namespace sluice::broker
