// Tells compaction which tombstones have to stay (broker/core/partition/hiding_tombstones.h).
//
// One thread of the node reads the topics from their leaders, one at a time. A result serves all tombstones that the topic had
// then, so a topic is checked about once in each `delete.retention.ms`. Owner: ShardServices. Thread safety: its thread.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <vector>

#include "broker/core/partition/hiding_tombstones.h"
#include "broker/group/apply_observer.h"
#include "broker/service/records/scan.h"

namespace sluice::broker {

class TombstoneChecks {
 public:
  static constexpr ServiceName kName = ServiceName::tombstones;
  using Done = ApplyObserver::TombstonesChecked;

  explicit TombstoneChecks(ServiceContext& context) : context_(context) { context.offer(*this); }

  /// See ApplyObserver::check_tombstones().
  void check(const PartitionId& partition, Offset below, Done done);

 private:
  struct Asked {
    PartitionId partition;
    Offset below;
    ShardId origin;
    Done done;
  };
  struct Checked {
    std::vector<ScanRange> ranges;  ///< by partition
    HidingTombstones tombstones;
  };
  void take(Asked asked);
  /// Returns the result that covers the question, or nullptr.
  std::shared_ptr<const Checked> result_for(const Asked& asked) const;
  void answer(Asked asked);
  void begin_topic();
  void read(const std::shared_ptr<Checked>& checked, std::vector<ScanRange> ranges, int failures);
  /// nullptr: the check has failed.
  void end_topic(std::shared_ptr<const Checked> checked);

  ServiceContext& context_;
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);
  const SearchThread thread_{context_, alive_};
  std::deque<Asked> waiting_;  ///< the topic of the first one is being read
  std::map<TopicId, std::shared_ptr<const Checked>> results_;
  std::optional<SteadyTime> busy_since_;
};

}  // namespace sluice::broker
