// Work queues and Kafka's share groups, as listeners see them. work_api.h has the sessions of workers, and
// ClusterView::queues() the definitions. Any thread of any node may call, unless a call says otherwise. Every callback is called
// exactly once, on the calling thread, and never inside the call itself.
//
// Errors of all calls: unsupported (the cluster's level), unknown_queue, those of a missing right, and not_ready (ask again).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/api/group_api.h"
#include "broker/core/queues/job_requests.h"
#include "broker/core/queues/queue_description.h"

namespace sluice::broker {

struct QueueEdit {
  enum class Kind : std::uint8_t {
    create,     ///< errors: queue_exists
    alter,      ///< errors: unknown_queue
    configure,  ///< only settings, which may precede their queue
  };
  Kind kind = Kind::alter;
  std::string queue;
  std::vector<TopicSettingChange> settings = {};  ///< in either spelling
  std::vector<std::string> attach = {};           ///< topics
  std::vector<std::string> detach = {};           ///< topics; their jobs are dropped
  bool replace = false;                           ///< settings that are not named go back to their defaults
  bool validate_only = false;
  bool only_if_idle = false;  ///< errors: group_not_empty, if the queue has workers of either kind
};

struct Enlistment {
  std::string queue;
  QueueId id = {};  ///< 0: the worker's first call. Otherwise the queue must have this id
  std::vector<std::string> topics = {};
  bool create = true;       ///< false: it makes no queue and attaches no topic
  bool from_start = false;  ///< the topics have appeared after the worker began, so `from` does not apply
};

struct EditedQueue {
  QueueId id = {};
  bool created = false;
  std::string note = {};  ///< for the caller's log: the queue lacks `keep`, and this command turns it on
  /// Only of enlist(): the topics that the worker does not get. Errors: unknown_topic, invalid_topic (memory or internal),
  /// topic_unauthorized, limit_reached, not_found (it is not attached, and `create` is false).
  std::map<std::string, Error> refused = {};
};

/// Also the place at which a partition's jobs begin.
struct JobName {
  std::string topic;
  PartitionIndex partition;
  Offset offset;
  /// It makes a reset() a restore. These ascending jobs below `offset` are not finished.
  std::optional<std::vector<SavedJob>> saved = {};
};
struct NamedJob {
  std::string topic;
  PartitionIndex partition;
  JobFacts facts;
};
struct JobPage {
  std::vector<NamedJob> jobs = {};
  std::string cursor = {};  ///< printable; empty: no job follows
};
struct ChosenJobs {
  std::string queue;
  JobChoice::States states = JobChoice::States::dead;
  std::optional<JobName> job = {};  ///< only this job, if it has one of the states
};
struct JobQuestion {
  std::string queue;
  JobName job;
  bool with_record = false, searches_on = false;  ///< as in JobLookup
};

class QueueApi {
 public:
  template <class Value>
  using Done = UniqueFunction<void(Result<Value>)>;

  virtual ~QueueApi() = default;

  /// Whether the cluster's level allows queues. Errors: unsupported, not_ready.
  virtual Result<void> available() const = 0;
  /// The lease of a queue whose rules have none.
  virtual Millis default_lease() const = 0;

  // ---- Definitions. When `done` is called, the change is in all partitions and in this thread's view ----

  /// Makes all changes or none. Errors: invalid_group (the name), name_taken, config, unknown_topic (also: not attached),
  /// invalid_topic, invalid_argument, limit_reached.
  virtual void edit(const CallerPtr& caller, QueueEdit edit, Done<EditedQueue> done) = 0;
  /// Creates the queue of a native worker and attaches its topics, as far as they are missing. A queue is not created if all its
  /// topics are refused for another reason than their absence; the call then has the first topic's error.
  /// Errors: invalid_group, name_taken, limit_reached, not_found (no queue, and `create` is false).
  virtual void enlist(const CallerPtr& caller, Enlistment worker, Done<EditedQueue> done) = 0;
  /// Deletes the queue with its jobs and settings. `only_if_idle` is as in QueueEdit.
  virtual void remove(const CallerPtr& caller, std::string queue, bool only_if_idle, Done<void> done) = 0;

  // ---- Figures. They leave out the queues and topics that the caller may not describe ----

  /// By name. With a topic, it lists the queues of that topic and counts only there. Below the level the list is empty.
  virtual void list(const CallerPtr& caller, std::string topic, Done<std::vector<QueueSummary>> done) = 0;
  virtual void describe(const CallerPtr& caller, std::string queue, Done<DescribedQueue> done) = 0;

  // ---- Jobs. Further errors are in broker/service/jobs/job_operations.h ----

  /// Goes through the partitions in order, and leaves out the topics that the caller may not read.
  virtual void peek(const CallerPtr& caller, std::string queue, JobPeek peek, Done<JobPage> done) = 0;
  virtual void look_up(const CallerPtr& caller, JobQuestion question, Done<JobFacts> done) = 0;
  /// These two return the number of jobs. After an error, some partitions may be done.
  virtual void redrive(const CallerPtr& caller, ChosenJobs jobs, Done<std::uint64_t> done) = 0;
  virtual void purge(const CallerPtr& caller, ChosenJobs jobs, Done<std::uint64_t> done) = 0;
  /// Drops all jobs of these partitions, which go on at these offsets. It creates the queue and attaches the topics if need be.
  /// The results are in the order of the parts. Errors: those of enlist(), and group_not_empty.
  virtual void reset(const CallerPtr& caller, std::string queue, std::vector<JobName> parts,
                     Done<std::vector<Result<void>>> done) = 0;

  // ---- Kafka's members. Only the node that coordinates the name answers; others have not_leader ----

  /// Uses only the member's id, epoch, rack, client and topics. Errors: those of enlist() and its topics, unknown_member,
  /// fenced_member_epoch, group_full, invalid_argument.
  virtual void beat(const CallerPtr& caller, std::string queue, ConsumerBeat request,
                    UniqueFunction<void(ConsumerBeatReply)> done) = 0;
  /// In the order of the queues.
  virtual void describe_members(const CallerPtr& caller, std::vector<std::string> queues,
                                UniqueFunction<void(std::vector<ConsumerGroupDescription>)> done) = 0;
  /// The queues that this node coordinates, with the protocol type `share`. GroupApi::list() leaves them out.
  virtual void list_share_groups(const CallerPtr& caller, UniqueFunction<void(GroupList)> done) = 0;
};

}  // namespace sluice::broker
