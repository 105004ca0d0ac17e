#include "broker/shard/damage/partition_cure.h"

#include <algorithm>
#include <utility>

#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

using storage::Progress;

/// Attempts that fail read no more than this on average.
constexpr std::uint64_t kFutileBytesASecond = 8U << 20;
constexpr Nanos kLoneSurveyEvery = std::chrono::hours(1);

}  // namespace

PartitionCure::PartitionCure(DamageSite& site, Replica& replica, Partition& partition)
    : site_(site), replica_(replica), partition_(partition), log_(*partition.log), start_(log_.start_offset()) {
  if (log_.has_suspects()) return;
  for (const storage::PartitionLog::SegmentInfo& segment : log_.segments()) unchecked_.insert(segment.base);
}

bool PartitionCure::is_cured() const {
  return unchecked_.empty() && damaged_.empty() && !log_.has_suspects() && replica_.has_checkpointed(checkpoint_);
}

// ---- Choosing a task ----

bool PartitionCure::begin_task() {
  take_news();
  return begin_check() || std::ranges::any_of(damaged_, [this](auto& item) { return begin_on(item.second); });
}

void PartitionCure::take_news() {
  std::erase_if(damaged_, [this](const auto& item) { return !log_.has_segment(item.second.segment); });
  for (const Offset base : log_.take_suspects())
    if (!damaged_.contains(base)) unchecked_.insert(base);
  if (std::exchange(start_, log_.start_offset()) == log_.start_offset()) return;
  for (auto& [base, damaged] : damaged_) {
    if (damaged.next == Damaged::Next::trim) damaged.next = Damaged::Next::survey;
    damaged.obstacle.clear();
    damaged.again_at = {};
  }
}

bool PartitionCure::begin_check() {
  while (!unchecked_.empty()) {
    task_ = *unchecked_.begin();
    const auto segment = log_.segment_at(task_);
    if (!segment) {
      unchecked_.erase(task_);
      continue;
    }
    log_.flush_index();
    auto walk = storage::SegmentWalk::open(site_.steps_on(log_), *segment, segment->state.base);
    if (walk) {
      check_ = std::make_unique<SegmentCheck>(std::move(*walk));
      return true;
    }
    if (!replica_.log().replicated()) return false;
    // The error may pass, but a repair does no harm.
    unchecked_.erase(task_);
    const Offset base = segment->state.base;
    site_.stats.found += damaged_.try_emplace(base, Damaged{segment->state, {{base, segment->next}}}).second ? 1 : 0;
  }
  return false;
}

bool PartitionCure::begin_on(Damaged& damaged) {
  const bool may_write = site_.context.observer.allows_repairs();
  const auto segment = log_.segment_at(damaged.segment.base);
  // The journal may still have runs for the segments of a replica that recovers.
  if (!segment || site_.context.clock.steady() < damaged.again_at || replica_.recovering()) return false;
  if (!may_write && replica_.log().replicated()) return false;
  task_ = damaged.segment.base;
  if (damaged.next != Damaged::Next::repair || !may_write) {
    survey_ = std::make_unique<LossSurvey>(site_, replica_, partition_, damaged.holes);
    return true;
  }
  partition_.repairing = true;
  const Offset reaches = std::max(segment->next, log_.purged_below());
  if (log_.sealed_end() < reaches) replica_.roll_log(partition_);
  // A roll may spill, and so make the segment longer.
  const auto sealed = log_.segment_at(task_);
  partition_.repairing = sealed && log_.sealed_end() >= std::max(reaches, sealed->next);
  if (sealed && partition_.repairing)
    repair_ = std::make_unique<Repair>(site_, replica_, partition_, *sealed, damaged.given_up);
  return repair_ != nullptr;
}

// ---- The task ----

Progress PartitionCure::step() {
  if (check_) {
    const Progress progress = check_->step(partition_.state);
    if (progress == Progress::done) checked(*check_);
    return progress;
  }
  const Result<Progress> progress = repair_ ? repair_->step() : survey_->step();
  if (!progress)
    failed(damaged_.at(task_), progress.error());
  else if (*progress == Progress::done)
    repair_ ? repaired() : surveyed(damaged_.at(task_));
  return progress.value_or(Progress::done);
}

void PartitionCure::end_task() {
  if (repair_) repair_->abandon();
  partition_.repairing = false;
  check_.reset();
  survey_.reset();
  repair_.reset();
}

void PartitionCure::checked(const SegmentCheck& check) {
  const storage::SegmentState& segment = check.walk().segment().state;
  unchecked_.erase(task_);
  if (!log_.has_segment(segment)) return;
  if (!check.is_damaged()) {
    damaged_.erase(segment.base);
    if (partition_.failed) log_.renew_index(segment.base);
    return;
  }
  const auto [known, is_new] = damaged_.try_emplace(segment.base, Damaged{segment, {}});
  known->second.holes = check.holes();
  if (!is_new) return;
  ++site_.stats.found;
  log_error("{}: segment {} is damaged between the offsets {} and {}", name(), check.walk().path(),
            check.holes().front().from.value, check.holes().back().to.value - 1);
  if (replica_.log().replicated()) return;
  known->second.next = Damaged::Next::survey;
  // The next spill could end the process.
  if (check.walk().is_file_short())
    replica_.read_failed(partition_.state.id(), {Errc::corrupt, "a segment is missing or too short"});
}

void PartitionCure::surveyed(Damaged& damaged) {
  const std::vector<LostOffsets>& lost = survey_->lost();
  if (!lost.empty() && lost != damaged.lost)
    log_error("{}: no replica has some offsets from {} to {}; `sluice topic trim --damaged` gives them up", name(),
              lost.front().from.value, lost.back().to.value - 1);
  damaged.lost = lost;
  if ((lost.empty() || lost == damaged.given_up) && site_.context.observer.allows_repairs()) {
    damaged.next = Damaged::Next::repair;
    return;
  }
  damaged.next = Damaged::Next::trim;
  damaged.obstacle.clear();
  rest(damaged, survey_->bytes());
  if (!replica_.log().replicated()) damaged.again_at += kLoneSurveyEvery;
}

void PartitionCure::repaired() {
  log_warn("{}: the segment at offset {} is repaired{}", name(), task_.value,
           damaged_.at(task_).given_up.empty() ? "" : ", without the offsets that were given up");
  site_.stats.repaired +=
      std::erase_if(damaged_, [this](const auto& one) { return !log_.has_segment(one.second.segment); });
  replica_.count_log(partition_);
  checkpoint_ = replica_.renew_checkpoint();
}

void PartitionCure::failed(Damaged& damaged, const Error& why) {
  damaged.next = Damaged::Next::survey;
  rest(damaged, repair_ ? repair_->bytes() : survey_->bytes());
  if (why.code == Errc::not_found) unchecked_.insert(task_);  // the segment may have new holes
  if (why.code == Errc::not_found || why.code == Errc::offset_out_of_range) return;
  if (std::exchange(damaged.obstacle, why.message).empty()) log_warn("{}: its repair waits: {}", name(), why.message);
}

void PartitionCure::rest(Damaged& damaged, std::uint64_t bytes) const {
  damaged.again_at = site_.context.clock.steady() + Millis(500) * (1 << std::min(damaged.failures++, 4U)) +
                     std::chrono::seconds(bytes / kFutileBytesASecond);
}

// ---- For the operator ----

/// The first segments that wait for a trim. Their lost offsets fit into one answer.
std::vector<Offset> PartitionCure::next_to_trim() const {
  std::vector<Offset> bases;
  std::size_t ranges = 0;
  for (const auto& [base, damaged] : damaged_) {
    if (damaged.next != Damaged::Next::trim) continue;
    ranges += damaged.lost.size();
    if (ranges <= SegmentCheck::kMostHoles) bases.push_back(base);
  }
  return bases;
}

Result<DamageReport> PartitionCure::report() const {
  const auto is_busy = [](const auto& one) {
    return one.second.next != Damaged::Next::trim && one.second.obstacle.empty();
  };
  if (!unchecked_.empty() || damaged_.empty() || start_ != log_.start_offset() ||
      std::ranges::any_of(damaged_, is_busy))
    return DamageReport{DamageState::healing};
  const std::vector<Offset> bases = next_to_trim();
  if (bases.empty() && repair_) return DamageReport{DamageState::healing};
  if (bases.empty()) return fail(Errc::against_policy, damaged_.begin()->second.obstacle);
  DamageReport report{DamageState::needs_trim};
  for (const Offset base : bases) std::ranges::copy(damaged_.at(base).lost, std::back_inserter(report.lost));
  return report;
}

void PartitionCure::give_up_lost() {
  for (const Offset base : next_to_trim()) {
    Damaged& damaged = damaged_.at(base);
    damaged.given_up = damaged.lost;
    damaged.next = Damaged::Next::repair;
    damaged.failures = 0;
    damaged.again_at = {};
  }
}

void PartitionCure::count(DamageStats& into) const {
  into.damaged_segments += damaged_.size();
  for (const auto& [base, damaged] : damaged_) into.lost_segments += damaged.next == Damaged::Next::trim ? 1 : 0;
}

}  // namespace sluice::broker
