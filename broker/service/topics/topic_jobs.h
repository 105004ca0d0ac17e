// The steps that take topics from one state to the next, and that finish them after a crash. They run only on
// the controller's shard. TopicService and TopicChangeService decide before which topics, and whether they may.
//
//   create   row `creating`                    -> a create command for each partition to its group  -> row `live`
//   change   row with `growing` and `altering` -> a create command for each new partition, an alter
//                                                 command for each old one                          -> row without
//   remove   row `deleting`                    -> a delete command for each partition               -> no row, floor up
//   command  a queue's command for each partition. The queue's rows say what is left to do (queues/queue_jobs.h)
//
// New partitions get the topic's queues before the last row.
//
// A job ends when every shard has seen its last row. Each step is idempotent. A controller that begins to lead
// continues with every unfinished row. Clients see only partitions whose commands were applied. Invariants: at
// most one job per topic. A row is written only at the revision that was seen. Owner: ShardServices.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/service/cluster/table_client.h"

namespace sluice::broker {

class TopicJobs {
 public:
  TopicJobs(ServiceContext& context, TableClient& tables) : context_(context), tables_(tables) {}

  /// Called when every shard has seen the end of the job, or with the error that stopped it. Errors: busy (somebody
  /// else has changed the row), not_leader, shutting_down, and other errors of a command to the controller.
  using Done = UniqueFunction<void(std::optional<Error>)>;

  /// Errors: not_ready (the controller is starting), not_leader.
  Result<void> controller_ready() const;
  bool busy(std::string_view topic) const { return working_.contains(topic); }
  /// Calls `work` when the topic has no job: at once, or when the job ends. Errors: busy (too many wait).
  void when_free(const std::string& topic, UniqueFunction<void(Result<void>)> work);

  /// Checks that the node, and the `limited_user` of a request, may have `count` more partitions. Errors: limit_reached.
  Result<void> has_room_for(std::size_t count, std::string_view limited_user = {}) const;
  /// Lets later partitions begin above the leader epochs that consumers may know from another installation.
  void raise_epoch_floor();
  /// Chooses groups and epoch bases for `count` more partitions of a topic that has `present`.
  /// Errors: limit_reached (not for the broker's own topics), not_ready (there is no group yet).
  Result<std::vector<PartitionPlacement>> place(std::size_t count, bool internal = false,
                                                const std::vector<PartitionPlacement>& present = {}) const;

  // These functions begin a job. The topic must have none. create() takes a new topic, the others one from the view.
  // `attributes` say who asks, and why.
  void create(TopicInfo topic, const RowAttributes& attributes, Done done);
  /// `topic.growing` and `topic.altering` describe the change.
  void change(TopicInfo topic, const RowAttributes& attributes, Done done);
  void remove(TopicInfo topic, const RowAttributes& attributes, Done done);

  /// Sends a queue's command to each partition. An attach with `since` begins at the first record from that time on.
  void command(TopicInfo topic, Command of_queue, std::optional<WallTime> since, Done done);

  /// Continues unfinished jobs. Called when the controller's group begins to lead.
  void resume();

 private:
  std::int64_t epoch_floor() const;
  void add_epoch_floor(std::vector<TableWrite>& writes) const;

  enum class Kind : std::uint8_t { create, change, remove, command };
  struct Job {
    Kind kind = Kind::create;
    TopicInfo topic;          ///< as in its present row
    std::size_t planned = 0;  ///< partitions that were placed, but are not in the view yet
    std::size_t waiting = 0;
    Term controller;  ///< the job ends when this node does not lead the controller in that term any more
    Done done;
    std::vector<Command>
        of_queues;  ///< if there are any, the steps bring each of them to each partition from `first` on
    std::size_t first = 0;
    std::optional<WallTime> since;
  };
  using JobPtr = std::shared_ptr<Job>;
  /// A command for one partition's group.
  struct Step {
    RaftGroupId group;
    Command command;
  };
  static std::size_t step_count(const Job& job);
  static TopicSettings partition_settings(const TopicInfo& topic);
  static Step step_of(const Job& job, std::size_t nth);

  JobPtr begin(Kind kind, TopicInfo topic, std::size_t planned, Done done);
  void write(const JobPtr& job, std::vector<TableWrite> writes, void (TopicJobs::*then)(const JobPtr&));
  TableWrite row_of(const Job& job) const;
  TableWrite first_row_of(const Job& job, const RowAttributes& attributes) const;
  void send_commands(const JobPtr& job);
  void send_command(const JobPtr& job, std::size_t nth);
  void take_answer(const JobPtr& job, std::size_t nth, const Result<std::uint64_t>& answer);
  void attach_queues(const JobPtr& job);
  void write_end(const JobPtr& job);
  void write_last(const JobPtr& job, const TableWrite& row);
  bool in_time(const Job& job) const;
  void until_all_shards_saw(const JobPtr& job);
  void finish(const JobPtr& job, std::optional<Error> error);
  void wake_waiting(const std::string& topic);

  ServiceContext& context_;
  TableClient& tables_;
  std::size_t planned_partitions_ = 0;  ///< placed, but not in the view yet
  std::int64_t epoch_floor_ = 0;        ///< as deletions and restores have raised it; the view may lag
  std::map<std::string, std::size_t, std::less<>>
      working_;  ///< topics with a job under way, and their planned partitions
  std::map<std::string, std::deque<UniqueFunction<void(Result<void>)>>, std::less<>> waiting_;  ///< bounded per topic
};

}  // namespace sluice::broker
