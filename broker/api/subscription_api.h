// Subscriptions, as listeners see them. The broker pushes the records of many
// partitions, as far as the subscriber's credit goes. Thread safety: all calls and
// callbacks are on the shard of the connection. Owner of a Subscription: the listener.
#pragma once

#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "broker/api/caller.h"
#include "broker/core/partition/offset_ranges.h"
#include "broker/core/topics/topic_ref.h"
#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/ids.h"
#include "protocol/base/topic_pattern.h"

namespace sluice::broker {

/// The most credit that a subscription can have, in records and in bytes.
inline constexpr std::int64_t kMostCredit = std::int64_t{1} << 40;

enum class StartAt : std::uint8_t { start, end, offset, time };
/// The records of all epochs up to `epoch` end at `offset`. A reader that has got further in one of them has read lost records.
struct RecoveredEnd {
  LeaderEpoch epoch{-1};
  Offset offset{-1};
};

struct StartPosition {
  StartAt at = StartAt::end;
  std::int64_t value = 0;   ///< an offset or a time in ms
  LeaderEpoch read_in{-1};  ///< of the leader from which the records before the offset came
};

/// Records of one partition of a subscription.
struct RecordRange {
  std::uint32_t handle = 0;
  OffsetRange range;
};

/// A queue group's position in a partition, as one of its members knows it.
struct GroupPosition {
  PartitionId partition;
  Offset offset;                       ///< all records below went to some member
  std::vector<OffsetRange> unclaimed;  ///< except these: this member had them, and gives them back
  LeaderEpoch read_in{-1};             ///< as in StartPosition
};

struct SubscribeRequest {
  std::vector<std::string> names;      ///< whole topics that must exist
  std::vector<TopicPattern> patterns;  ///< whole topics that match, also later ones
  struct Single {
    TopicRef topic;
    PartitionIndex partition;
    StartPosition from;
  };
  std::vector<Single> partitions;  ///< single partitions, or other starts for partitions of a whole topic
  std::string queue_group;         ///< if not empty, shares the records with all that name the same group and topics
  /// For a member of a queue group: a random number that it keeps over all its connections.
  /// With a number, it claims records before it uses them. 0: it does not claim records.
  std::uint64_t member = 0;
  std::vector<GroupPosition> known;           ///< from an earlier connection of this member
  std::vector<RaftGroupId> raft_groups = {};  ///< only partitions of these are read; empty: of all
  StartPosition from;  ///< of all other partitions that exist now; later ones begin at their start
  std::int64_t credit_records = 0, credit_bytes = 0;
  std::size_t max_deliver_bytes = 1U << 20;
  /// Delivers each batch by itself while there is room. The sink keeps account of the credit.
  bool batch_by_batch = false;
  /// The number of subscribers that share this subscription. Each of them is told of every
  /// partition, so a partition that joins counts for each of them. nullptr: there is one subscriber.
  std::shared_ptr<const std::size_t> sharers = {};
  /// A larger batch can't be delivered. Its partition is then gone for the subscriber.
  std::size_t most_batch_bytes = std::numeric_limits<std::size_t>::max();
  /// The broker sets it. The subscription has only the topics that the caller may read at the moment.
  CallerPtr caller = {};
  bool uncommitted = false;     ///< it also reads the records of open and aborted transactions
  bool watches_groups = false;  ///< it reads nothing, and only tells the Raft groups of its partitions
  bool watches_starts = false;  ///< see SubscriptionSink::start_moved()
  std::string lineage = {};     ///< the broker sets it: the name of the queue group at all nodes
};

/// A partition of a subscription. The subscription never uses its handle again.
struct SubscribedPartition {
  std::uint32_t handle = 0;
  std::string topic;
  TopicId topic_id;
  PartitionIndex partition;
  Offset offset{-1};  ///< the first offset to read; -1 = not known yet: reset() tells it
  LeaderEpoch leader_epoch{-1};
  Offset high_watermark{0};
  bool memory = false;  ///< the topic is a memory topic
  std::vector<RecoveredEnd> recovered = {};
};

struct Delivery {
  std::uint32_t handle = 0;
  std::uint32_t generation = 0;
  Offset base_offset;     ///< of the first batch
  Offset high_watermark;  ///< the last stable offset, unless the subscription is `uncommitted`
  LeaderEpoch leader_epoch;
  std::vector<SharedBytes> batches;  ///< at least one, whole
  std::size_t bytes = 0;
  Offset purged_below{0};  ///< compaction has removed tombstones below it
};

struct SeekPart {
  std::uint32_t handle = 0;
  StartPosition to;
  std::uint32_t generation = 0;
  std::optional<Error> refused = {};  ///< the reason why `to` is not possible; the result has it, and nothing changes
};
struct SeekResult {
  std::uint32_t handle = 0;
  std::uint32_t generation = 0;
  Offset offset{-1};
  std::optional<Error> error;  ///< if set, nothing of the partition is delivered until the next seek
};

/// Gets the events of a Subscription. It may end the Subscription from within a call.
class SubscriptionSink {
 public:
  /// The number of bytes that can be delivered now; a delivery
  /// may exceed it by one batch. 0: room_grew() is called later.
  virtual std::size_t room() = 0;
  virtual void deliver(Delivery delivery) = 0;
  /// With `batch_by_batch`, this is called after the last batch of a read.
  virtual void delivered() {}
  virtual void joined(SubscribedPartition partition) = 0;
  virtual void gone(std::uint32_t handle, const Error& why) = 0;
  /// The position has moved from `from` to `to`. If it was unknown, `from` is -1 and `why` is missing.
  virtual void reset(std::uint32_t handle, Offset from, Offset to, const std::optional<Error>& why) = 0;
  virtual void sought(std::vector<SeekResult> results) = 0;
  /// With `watches_groups`: all groups so far. It is called at the start, and whenever there are more.
  virtual void found_groups(std::span<const RaftGroupId>) {}
  /// With `watches_starts`: the partition begins later than at 0, or than the last call has said.
  virtual void start_moved(std::uint32_t /*handle*/, Offset /*start*/, Offset /*high_watermark*/) {}

 protected:
  ~SubscriptionSink() = default;
};

/// Its destruction ends the subscription. The sink is not called after that.
class Subscription {
 public:
  virtual ~Subscription() = default;
  /// Begins to deliver to a sink that outlives this object. Called once.
  virtual void start(SubscriptionSink& sink) = 0;
  virtual void add_credit(std::int64_t records, std::int64_t bytes) = 0;
  /// One sought() answers each call.
  virtual void seek(std::vector<SeekPart> parts) = 0;
  /// Unknown handles are ignored.
  virtual void pause(std::span<const std::uint32_t> handles) = 0;
  virtual void resume(std::span<const std::uint32_t> handles) = 0;
  virtual void room_grew() = 0;
  /// In a queue group: these records now belong to the member, and go to nobody
  /// else. A claim also says that the records of the previous claim were used.
  virtual void claim(std::vector<RecordRange>) {}
  /// The member is about to leave its queue group by itself.
  /// `unclaimed` are the records of its last claim that it did not use.
  virtual void leave(std::vector<RecordRange>, bool /*comes_back*/) {}
};

struct SubscribeResult {
  std::unique_ptr<Subscription> subscription;
  std::vector<SubscribedPartition> partitions;
};

}  // namespace sluice::broker
