// Divides the budget of telemetry among its topics (telemetry_share.h). The controller's leader begins a job for each
// topic whose size is not the right one. So a crash leaves nothing to remember. Each member of a cluster keeps its offer
// in its own row, where it also counts while the node is down.
//
// Invariants: a new or rising share takes only room that the other topics have given up. Without a topic that has a
// share, no timer runs and no row is written.
// Owner: ShardServices. Thread safety: the controller's shard. The objects of other shards stay empty.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "broker/core/topics/telemetry_share.h"
#include "broker/service/topics/topic_jobs.h"

namespace sluice::broker {

class TelemetryShares {
 public:
  static constexpr ServiceName kName = ServiceName::telemetry_shares;

  TelemetryShares(ServiceContext& context, TableClient& tables, TopicJobs& jobs)
      : context_(context), tables_(tables), jobs_(jobs) {
    context.offer(*this);
  }

  /// The view has all stored rows now.
  void start() { started_ = true; }
  /// Sets the sizes of a topic that is about to be made or changed, and will have so many partitions. Unless the
  /// request is only validated, the share is held for the topic's job. Errors: config, limit_reached.
  Result<void> fit(TopicInfo& topic, std::uint64_t partitions, bool validate_only);
  /// The view has taken this row of `_cluster`.
  void row_changed(std::string_view key);
  /// Begins the next jobs. The owner calls it every second, because disks and leaders change.
  void divide();

 private:
  /// The room that a topic may take. It rises at once, and falls when the replicas have had time to remove files.
  struct Held {
    std::uint64_t partitions = 0, bytes = 0;
    SteadyTime until{0};
  };
  static Held held_by(const TopicInfo* topic);
  void hold(const std::string& name, const Held& now);
  void release();
  void divide_soon();
  std::uint64_t own_offer() const;
  void write_offer(std::uint64_t bytes);

  ServiceContext& context_;
  TableClient& tables_;
  TopicJobs& jobs_;
  std::map<std::string, Held, std::less<>> held_;  ///< by topic; also those that are not in the view yet
  std::size_t running_ = 0;                        ///< jobs
  bool started_ = false, divides_soon_ = false, writes_offer_ = false;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< the timer holds it weakly
};

}  // namespace sluice::broker
