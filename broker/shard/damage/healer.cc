#include "broker/shard/damage/healer.h"

#include <fmt/format.h>

#include "broker/shard/damage/partition_cure.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

using storage::Progress;

/// Between two slices, while the journal writes and while it can't keep up. A busy node must heal, too.
constexpr Nanos kHealerRests = std::chrono::milliseconds(2), kHealerRestsInBacklog = std::chrono::milliseconds(10);

}  // namespace

Healer::Healer(const DamageSite& site, std::string scrub_path, Millis scrub_period)
    : site_(site), scrubber_(site_, std::move(scrub_path), scrub_period) {}
Healer::~Healer() = default;

void Healer::keep_marks() {
  for (const auto& replica : site_.replicas)
    if (!replica->stopped())
      marks_.try_emplace(replica->group(), *replica, site_.context.disk).first->second.update(*replica);
}

/// False also if the partition is gone.
bool Healer::is_damaged(const Key& key) const {
  const Replica* const replica = site_.replica(key.first);
  return replica != nullptr && replica->damaged_partitions().contains(key.second);
}

void Healer::look() {
  std::erase_if(cures_, [this](const auto& item) {
    const auto& [key, cure] = item;
    if (has_task_ && key == last_) return false;
    if (!is_damaged(key)) return true;
    Replica* const replica = site_.running(key.first);
    if (replica == nullptr || !cure->is_cured()) return false;
    log_info("{} is sound", site_.context.observer.text_of(key.second));
    replica->healed(key.second);
    return true;
  });
  keep_marks();
  for (const auto& replica : site_.replicas)
    for (const PartitionId& id : replica->damaged_partitions())
      if (auto& cure = cures_[{replica->group(), id}]; !cure)
        cure = std::make_unique<PartitionCure>(site_, *replica, *replica->find(id));
  chooses_ = !cures_.empty();
  source_.look();
  swap_.look();
  scrubber_.look();
}

bool Healer::step() {
  const std::size_t in_flight = site_.context.disk.in_flight();
  bool worked = source_.has_work() && site_.run_slice([this] { return source_.step(); }) != Progress::waits;
  // The swap goes first, so that it has left a damaged partition before the cure begins.
  if (swap_.has_work()) worked |= site_.run_slice([this] { return swap_.step(); }) != Progress::waits;
  if (!has_task_ && std::exchange(chooses_, false)) choose_task();
  if (has_task_) {
    worked |= work_on_task();
  } else if (scrubber_.has_work() && !yields_to_journal()) {
    worked |= site_.run_slice([this] { return scrubber_.step(); }) != Progress::waits;
  }
  worked |= site_.context.disk.in_flight() > in_flight;  // the turn has to submit it
  if (worked) last_slice_ = site_.context.clock.steady();
  return worked;
}

/// The end of the journal's write brings the next turn.
bool Healer::yields_to_journal() const {
  const storage::Journal& journal = site_.context.journal;
  if (journal.clean() || journal.waits_for_space()) return false;
  return site_.context.clock.steady() - last_slice_ <
         (journal.flushes_waiting() > 0 ? kHealerRestsInBacklog : kHealerRests);
}

void Healer::choose_task() {
  auto next = cures_.upper_bound(last_);
  for (std::size_t left = cures_.size(); left > 0 && !has_task_; --left, ++next) {
    if (next == cures_.end()) next = cures_.begin();
    last_ = next->first;
    has_task_ = is_damaged(last_) && site_.running(last_.first) != nullptr && next->second->begin_task();
  }
}

bool Healer::work_on_task() {
  if (is_damaged(last_)) {
    PartitionCure& cure = *cures_.at(last_);
    if (site_.running(last_.first) != nullptr) {
      if (yields_to_journal()) return false;
      const Result<Progress> progress = site_.run_slice([&cure] { return cure.step(); });
      if (progress != Progress::done) return progress == Progress::worked;
    }
    cure.end_task();
  } else {
    cures_.erase(last_);
  }
  has_task_ = false;
  chooses_ = true;
  return true;
}

void Healer::forget(RaftGroupId group) {
  if (last_.first == group) has_task_ = false;
  std::erase_if(cures_, [group](const auto& item) { return item.first.first == group; });
  marks_.erase(group);
  source_.forget(group);
  swap_.cancel(group);
  scrubber_.forget(group);
}

Result<DamageReport> Healer::damage_of(RaftGroupId group, const PartitionId& partition, DamageRequest request) {
  const Replica* const replica = site_.running(group);
  if (replica == nullptr || !replica->ready())
    return fail(Errc::not_leader, fmt::format("group {} is not led here", group.value));
  if (!marks_.contains(group)) keep_marks();
  if (!is_damaged({group, partition})) return DamageReport{DamageState::sound};
  const auto cure = cures_.find({group, partition});
  if (cure == cures_.end()) return DamageReport{DamageState::healing};
  auto report = cure->second->report();
  if (request == DamageRequest::trim && report && report->state == DamageState::needs_trim) {
    cure->second->give_up_lost();
    chooses_ = true;
    site_.context.wake();
  }
  return report;
}

DamageStats Healer::stats() const {
  DamageStats stats = site_.stats;
  for (const auto& [key, cure] : cures_) cure->count(stats);
  return stats;
}

}  // namespace sluice::broker
