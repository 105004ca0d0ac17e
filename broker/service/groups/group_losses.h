// Notices when a commit leaps over deleted records. A consumer that retention overtakes goes on at once, so its position shows
// the loss only for a moment.
//
// No commit waits for it. A check without room or without an answer is made later, and counts only if the partition's start has
// not moved since the commit. The counts are stored, and a commit's record has its open check for the next coordinator.
// Owner: GroupCoordinator. Thread safety: the shard's thread.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/core/groups/consumer_group_rows.h"
#include "broker/core/groups/group_facts.h"
#include "broker/service/records/log_figures.h"
#include "protocol/base/deadline.h"
#include "protocol/base/line_budget.h"

namespace sluice::broker {

class GroupLosses : public std::enable_shared_from_this<GroupLosses> {
 public:
  struct Advance {
    WantedLog log;
    Offset from, to;
    std::int64_t committed_ms = 0;  ///< check() sets it
  };
  /// Writes a group's record; nullopt deletes it.
  using Store = UniqueFunction<void(const std::string& group, std::optional<std::string> value)>;

  GroupLosses(ServiceContext& context, Store store) : context_(context), store_(std::move(store)) {}

  /// Takes a record of an earlier coordinator.
  void restore(const std::string& group, std::string_view value);
  /// Call it before the commit is written, because some programs trim their topics right after a commit.
  void check(const std::string& group, bool by_member, std::vector<Advance> advances);
  /// Repeats the check of a recent commit at an earlier coordinator, unless that has counted a loss since. Call it after restore().
  void resume(const std::string& group, Advance advance);
  /// Where the postponed checks of a position begin.
  std::optional<Offset> unchecked_from(const std::string& group, const PartitionId& partition) const;
  /// The caller deletes the record.
  void forget(const std::string& group);
  PassedLoss recent(std::string_view group) const;
  std::uint64_t total(std::string_view group) const;

 private:
  struct OfGroup {
    std::uint64_t total = 0;
    PassedLoss recent;
    SteadyTime recent_until{0};
    std::int64_t latest_ms = 0;
  };
  using Position = std::pair<std::string, PartitionId>;
  using Advances = std::vector<std::pair<std::string, Advance>>;  ///< with their groups

  void ask(Advances advances, bool are_postponed);
  void postpone(const std::string& group, const Advance& advance);
  void ask_postponed();
  void count(const std::string& group, const Advance& advance, Offset start);

  ServiceContext& context_;
  Store store_;
  std::map<std::string, OfGroup, std::less<>> groups_;
  std::map<Position, Advance> postponed_;  ///< one for each stored position at most, and these have a limit
  std::map<Position, Advance> retried_;    ///< the postponed checks that are under way
  Deadline retry_{context_.clock, [this] { ask_postponed(); }};
  std::map<Position, Offset> counted_below_;  ///< a repeated commit must not count again
  std::size_t checks_ = 0;                    ///< under way
  LineBudget lines_{5, std::chrono::minutes(1)};
};

}  // namespace sluice::broker
