// The narrow waist of the broker. Every listener turns its bytes into these calls, and does nothing
// more. There is one BrokerApi per shard. Calls and callbacks are on that shard's thread. Every callback
// is called exactly once, and never inside the call itself, unless the BrokerApi is destroyed first. The
// caller may be gone by then, so everything that a callback holds must outlive it or be weak.
//
// Each subject has a header of its own, such as topic_api.h. This header only declares the subjects' classes, so that a
// change of one subject rebuilds only its users.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/api/caller.h"
#include "broker/core/cluster/cluster_view.h"
#include "broker/core/partition/producer_table.h"
#include "broker/core/topics/topic_ref.h"
#include "broker/core/transactions/transaction_types.h"
#include "protocol/base/bytes.h"
#include "protocol/base/clock.h"
#include "protocol/base/error.h"
#include "protocol/base/ids.h"
#include "protocol/base/marker.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

class AccessApi;
class GroupApi;
class LockApi;
class NodeApi;
class QueueApi;
class RegistryApi;
class TableApi;
class TopicApi;
class TransactionApi;
class WorkApi;
// request_api.h
class Responder;
class ResponderSink;
struct RequestCall;
struct RequestReply;
struct ServerInfo;
// subscription_api.h
struct SubscribeRequest;
struct SubscribeResult;

enum class Acks : std::int8_t { none = 0, leader = 1, all = -1 };

struct ProducePart {
  TopicRef topic;
  PartitionIndex partition;
  SharedBytes batch;  ///< one record batch as the client sent it, not validated yet
  /// Stores the batch only if none of its keys has a record at or after this offset. Otherwise the error is conflict.
  std::optional<Offset> unchanged_since = {};
  std::uint32_t most_partitions = 0;  ///< that condition also fails if the topic has more; 0: any number
  /// The gate sets it if the user's storage is used up. Only the retry of a stored batch succeeds then.
  std::shared_ptr<const Error> refusal_if_new = {};
  std::size_t most_unpacked_bytes = 0;  ///< see BatchLimits
};
struct ProduceRequest {
  Acks acks = Acks::all;
  Millis timeout{30'000};
  std::vector<ProducePart> parts;
  std::string transactional_id = {};  ///< of the transactional batches
  TransactionVersion transaction_version = TransactionVersion::v1;
  /// Each batch may have gaps, and is stored only at its own base offset. Otherwise the error is conflict.
  bool restores = false;
};
struct ProducePartResult {
  std::optional<Error> error;
  Offset base_offset{-1};
  std::int64_t append_time_ms = -1;  ///< only with LogAppendTime
  Offset log_start_offset{-1};
  bool memory = false;                     ///< the topic is a memory topic: the records are on no disk
  std::vector<std::int32_t> keyless = {};  ///< the indexes of the records for which a compacted topic refused the batch
};

struct FetchPart {
  TopicRef topic;
  PartitionIndex partition;
  Offset offset;
  std::size_t max_bytes = 1U << 20;
  std::optional<LeaderEpoch> current_leader_epoch;
  std::optional<LeaderEpoch> last_fetched_epoch;
  bool at_any_replica = false;  ///< a follower reads its own committed records, instead of answering not_leader
};
/// Bounds the memory that a fetch holds, besides its own max_bytes. The fetch asks it before each read.
class ReadBudget {
 public:
  virtual ~ReadBudget() = default;
  /// Returns the number of bytes that may be read now. They are reserved until end_read(), or `first_batch`
  /// bytes if that is more, because the first batch is read whole, however large it is. 0: nothing may be
  /// read now. `later` is then called when it is worth asking again, but never inside this call.
  virtual std::size_t begin_read(std::size_t first_batch, UniqueFunction<void()> later) = 0;
  virtual void end_read() = 0;
  /// The fetch waits for more records until the next begin_read(). `enough` is called if others want
  /// the fetch's memory, so that it must be answered early. It is never called inside this call.
  virtual void waits(UniqueFunction<void()> enough) = 0;
};

struct FetchRequest {
  Millis max_wait{500};
  std::size_t min_bytes = 1;
  std::size_t max_bytes = 50U << 20;
  Isolation isolation = Isolation::read_uncommitted;
  std::vector<FetchPart> parts;
  std::unique_ptr<ReadBudget> budget;  ///< nullptr: only max_bytes limits it
};
struct DivergingEpoch {
  LeaderEpoch epoch;
  Offset end_offset;
};
struct FetchPartResult {
  std::optional<Error> error;
  Offset high_watermark{-1};
  Offset last_stable_offset{-1};
  Offset log_start_offset{-1};
  std::optional<DivergingEpoch> diverging;
  std::vector<SharedBytes> batches;  ///< whole batches in order; the first contains the requested offset
  std::size_t bytes = 0;
  std::vector<AbortedTransaction> aborted = {};  ///< with read_committed: those among the batches, by first offset
};

enum class OffsetQuery : std::uint8_t {
  earliest,
  latest,
  max_timestamp,
  at_time,
  latest_tiered,  ///< in remote storage, which does not exist: -1
};
struct ListOffsetsPart {
  TopicRef topic;
  PartitionIndex partition;
  OffsetQuery query = OffsetQuery::latest;
  std::int64_t timestamp_ms = 0;  ///< with at_time
  std::optional<LeaderEpoch> current_leader_epoch;
  bool at_any_node = false;                           ///< a follower asks the leader, instead of answering not_leader
  Isolation isolation = Isolation::read_uncommitted;  ///< list_offsets() sets it
  SteadyTime deadline = SteadyTime::max();            ///< list_offsets() sets it, too
};
struct ListOffsetsResult {
  std::optional<Error> error;
  Offset offset{-1};  ///< -1 = no record matches
  std::int64_t timestamp_ms = -1;
  LeaderEpoch leader_epoch{-1};  ///< of the record at `offset`; with `latest` the leader's own; -1 = none or unknown
};

struct DescribePartitionPart {
  TopicRef topic;
  PartitionIndex partition;
  bool with_newest = false;
  bool with_producers = false;
};
struct PartitionDescription {
  std::optional<Error> error;
  Offset log_start_offset{-1};
  Offset high_watermark{-1};
  std::uint64_t size_bytes = 0;
  /// The approximate time of the newest record. If that record is stamped ahead of its append, this is the time
  /// of the append. Records in memory keep their own stamp. -1: there is no record, or this was not requested.
  std::int64_t newest_ms = -1;
  std::vector<PartitionProducer> producers = {};  ///< by id, if they were requested
  Offset last_stable_offset{-1};
  Offset committed_end{-1};  ///< see PartitionState::committed_end()
  std::optional<OpenTransaction> oldest_transaction = {};
  bool has_gaps = false;                  ///< some offsets may have no readable record
  std::int64_t aborted_before_start = 0;  ///< as in PartitionState
};

struct EpochEndPart {
  TopicRef topic;
  PartitionIndex partition;
  LeaderEpoch asked;
  std::optional<LeaderEpoch> current_leader_epoch;
};
struct EpochEndResult {
  std::optional<Error> error;
  /// The largest known epoch that is not above the requested one, and its end; -1 and -1: undefined or in the future.
  LeaderEpoch epoch{-1};
  Offset end_offset{-1};
};

/// The data that the node keeps on disk.
struct LogDirectory {
  std::optional<Error> error;  ///< the system does not report the disk's space
  std::string path;
  std::uint64_t total_bytes = 0;  ///< of the disk
  std::uint64_t free_bytes = 0;
  struct Entry {
    TopicId topic;
    PartitionIndex partition;
    std::uint64_t size_bytes = 0;
  };
  std::vector<Entry> partitions;  ///< in no order; partitions of memory topics are on no disk
};

/// One setting of the node, for descriptions.
struct NodeSetting {
  std::string name, value;
  std::string default_value;
  bool is_default = true;
  SettingType type = SettingType::text;
  std::string help;
  std::string also_named;  ///< the name under which it can be set, if `name` is only Kafka's word for it
};

class BrokerApi {
 public:
  virtual ~BrokerApi() = default;

  /// The results are in the order of the parts. With Acks::none,
  /// `done` is called when the batches were accepted or refused.
  virtual void produce(const CallerPtr& caller, ProduceRequest request,
                       UniqueFunction<void(std::vector<ProducePartResult>)> done) = 0;
  /// Waits up to max_wait for min_bytes, but answers at once if a part has an error or lags. The results
  /// are in the order of the parts, with every part exactly once, even if the budget is spent.
  virtual void fetch(const CallerPtr& caller, FetchRequest request,
                     UniqueFunction<void(std::vector<FetchPartResult>)> done) = 0;
  virtual void list_offsets(const CallerPtr& caller, std::vector<ListOffsetsPart> parts, Isolation isolation,
                            Millis timeout, UniqueFunction<void(std::vector<ListOffsetsResult>)> done) = 0;

  /// Errors: unknown_topic and other errors of the named topics, limit_reached,
  /// shutting_down. The subscription delivers records after its start().
  virtual void subscribe(const CallerPtr& caller, SubscribeRequest request,
                         UniqueFunction<void(Result<SubscribeResult>)> done) = 0;

  /// `done` is called once, at the call's deadline at the latest, and perhaps inside
  /// this call. Errors: no_responders, responders_busy, responder_gone, timed_out,
  /// too_large (for the clients that serve the subject), busy, shutting_down.
  virtual void request(const CallerPtr& caller, RequestCall call, UniqueFunction<void(Result<RequestReply>)> done) = 0;
  /// For a connection that serves subjects. Its sink outlives the Responder.
  virtual std::unique_ptr<Responder> connect_responder(const CallerPtr& caller, ResponderSink& sink) = 0;
  /// Lists up to kMostListedServers servers of the subjects of one service, or of all for an empty name.
  virtual void list_servers(const CallerPtr& caller, std::string service,
                            UniqueFunction<void(std::vector<ServerInfo>)> done) = 0;

  virtual AccessApi& access() = 0;
  virtual GroupApi& groups() = 0;
  virtual TransactionApi& transactions() = 0;
  virtual QueueApi& queues() = 0;
  virtual WorkApi& work() = 0;
  virtual TopicApi& topics() = 0;
  virtual NodeApi& nodes() = 0;
  virtual TableApi& rows() = 0;
  virtual RegistryApi& instances() = 0;
  virtual LockApi& locks() = 0;

  /// This shard's view of the cluster. It changes only between turns of the loop. It has all topics, so a handler asks
  /// access() before it returns one.
  virtual const ClusterView& cluster(const CallerPtr& caller) const = 0;
  virtual const std::string& cluster_id() const = 0;
  virtual NodeId self() const = 0;
  virtual bool auto_create_allowed() const = 0;
  /// The leader epoch of a partition, as this shard knows it; nullopt while there is no ready leader.
  virtual std::optional<LeaderEpoch> leader_epoch(const TopicInfo& topic, PartitionIndex partition) const = 0;

  /// Counts the changes of cluster() and of the results of leader_epoch().
  virtual std::uint64_t layout_revision() const = 0;
  /// Calls `changed` once, after the next of these changes, or after several that came together.
  virtual void next_layout_change(UniqueFunction<void()> changed) = 0;

  /// Gives a Raft group to its preferred leader. `done` is called when that has begun. Errors: not_ready,
  /// leadership_lost.
  virtual void hand_back(const CallerPtr& caller, RaftGroupId group, UniqueFunction<void(Result<void>)> done) = 0;
  /// Returns where leader epochs end. Errors: fenced_leader_epoch, unknown_leader_epoch,
  /// and those of a partition that is not led here.
  virtual void epoch_ends(const CallerPtr& caller, std::vector<EpochEndPart> parts,
                          UniqueFunction<void(std::vector<EpochEndResult>)> done) = 0;
  /// Describes any partitions. Only the leader's node lists producers. Errors: those of a partition without a leader.
  virtual void describe_partitions(const CallerPtr& caller, std::vector<DescribePartitionPart> parts, Millis timeout,
                                   UniqueFunction<void(std::vector<PartitionDescription>)> done) = 0;
  /// Returns the sizes of all partitions of live topics on this node.
  virtual void describe_log_directory(const CallerPtr& caller, UniqueFunction<void(LogDirectory)> done) = 0;
  virtual const std::vector<NodeSetting>& node_settings() const = 0;
  /// Gives a new producer id with epoch 0. `current` is the identity that the client holds already.
  /// It makes no difference: producers without a transactional id always get a new id, as in Kafka.
  virtual void init_producer_id(const CallerPtr& caller, std::optional<ProducerIdentity> current, Millis timeout,
                                UniqueFunction<void(Result<ProducerIdentity>)> done) = 0;
  /// The same for a producer that reports its end with end_producer(). It
  /// may get the id of a producer that has ended, with the next epoch.
  virtual void begin_producer(const CallerPtr& caller, Millis timeout,
                              UniqueFunction<void(Result<ProducerIdentity>)> done) = 0;
  /// A producer of begin_producer() has ended, and knows the outcome of everything that it sent.
  virtual void end_producer(const CallerPtr& caller, ProducerIdentity producer) = 0;
};

}  // namespace sluice::broker
