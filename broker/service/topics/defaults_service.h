// Changes the cluster's defaults for topics (topic_defaults.h), and brings them to the topics.
//
// Any node writes the rows. Each node knows which topics are behind them, and the controller's leader begins a job for
// each of these. So a crash leaves nothing to remember. All but alter() runs on the controller's shard.
// Owner: ShardServices.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "broker/api/topic_api.h"
#include "broker/service/topics/topic_jobs.h"

namespace sluice::broker {

class DefaultsService {
 public:
  static constexpr ServiceName kName = ServiceName::defaults;
  using Done = UniqueFunction<void(Result<void>)>;

  DefaultsService(ServiceContext& context, TableClient& tables, TopicJobs& jobs)
      : context_(context), tables_(tables), jobs_(jobs) {
    context.offer(*this);
  }

  /// As TopicApi::alter_defaults(). `attributes` say who asks.
  void alter(AlterDefaultsRequest request, RowAttributes attributes, Millis limit, Done done);
  /// The view has taken this row of `_cluster`.
  void row_changed(std::string_view key);
  /// Begins the next jobs, or answers the requests if no topic is behind. The owner calls it every second, for jobs
  /// that could not begin or have failed.
  void spread();

 private:
  void alter_here(const AlterDefaultsRequest& request, const RowAttributes& attributes, Done done);
  void store(const AlterDefaultsRequest& request, const RowAttributes& attributes, Done done);
  Result<TopicDefaults> plan(const TopicDefaults& from, const AlterDefaultsRequest& request) const;
  void look_at(const std::string& name);
  void spread_soon();
  void begin_jobs();

  ServiceContext& context_;
  TableClient& tables_;
  TopicJobs& jobs_;
  std::set<std::string> behind_;   ///< the topics whose rows or partitions have other defaults
  bool defaults_changed_ = false;  ///< `behind_` lacks the topics that this has left behind
  bool spreads_soon_ = false;
  std::size_t running_ = 0;    ///< jobs
  std::vector<Done> waiting_;  ///< requests whose rows are written; bounded
};

}  // namespace sluice::broker
