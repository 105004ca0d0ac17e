// Takes one partition from a suspicion back to health, one task at a time:
//
//   check the suspect segments -> seal -> repair each damaged one -> wait for a checkpoint
//                                           ^ | it fails
//                                           | v
//                                          survey, again and again, until each offset has a source or is given up
//
// Invariants: a suspicion without a place checks all segments. The destructor does not use the partition, which may be gone.
// Owner: Healer, which calls nothing but end_task() while the replica copies or closes. Thread safety: the shard's thread.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "broker/shard/damage/file_checks.h"
#include "broker/shard/damage/loss_survey.h"
#include "broker/shard/damage/repair.h"

namespace sluice::broker {

class PartitionCure {
 public:
  PartitionCure(DamageSite& site, Replica& replica, Partition& partition);

  /// Returns false if no task is due.
  bool begin_task();
  /// `done`: call end_task().
  storage::Progress step();
  /// It also ends a task that is not done.
  void end_task();
  bool is_cured() const;

  /// Errors: against_policy, with the reason why neither a repair nor a trim can go on.
  Result<DamageReport> report() const;
  /// Lets repairs drop the offsets of report().
  void give_up_lost();
  void count(DamageStats& into) const;

 private:
  struct Damaged {
    storage::SegmentState segment;
    std::vector<storage::Hole> holes;
    enum class Next : std::uint8_t { repair, survey, trim } next = Next::repair;  ///< surveys go on before a trim
    std::vector<LostOffsets> lost = {}, given_up = {};
    std::string obstacle = {};
    unsigned failures = 0;
    SteadyTime again_at{0};
  };
  void take_news();
  bool begin_check();
  bool begin_on(Damaged& damaged);
  void checked(const SegmentCheck& check);
  void surveyed(Damaged& damaged);
  void repaired();
  void failed(Damaged& damaged, const Error& why);
  void rest(Damaged& damaged, std::uint64_t bytes) const;
  std::vector<Offset> next_to_trim() const;
  std::string name() const { return site_.context.observer.text_of(partition_.state.id()); }

  DamageSite& site_;
  Replica& replica_;
  Partition& partition_;
  storage::PartitionLog& log_;
  Offset start_;  ///< of the log at the last look
  std::set<Offset> unchecked_;
  std::map<Offset, Damaged> damaged_;  ///< by base
  std::uint64_t checkpoint_ = 0;       ///< it makes the repairs durable

  Offset task_;  ///< the key of its segment
  std::unique_ptr<SegmentCheck> check_;
  std::unique_ptr<LossSurvey> survey_;
  std::unique_ptr<Repair> repair_;
};

}  // namespace sluice::broker
