// Where the queue groups of a cluster stand. A leader sends a note to all nodes a moment after each change of a group in
// one of its partitions. The next leader asks all nodes, because it may have been cut off or down. It continues from the
// newest note. So no record is lost, and only those behind the last note that has reached some node come again.
//
// Notes are only in memory, and end like a group whose members have lost their connections. A group without a note
// continues from what its members know. Only the object on the controller's shard is used.
// Owner: QueueGroups. Thread safety: the shard's thread.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "broker/core/partition/offset_ranges.h"
#include "broker/service/questions.pb.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

using QueueNote = pb::Question::QueueNotes::Note;

void store_ranges(const OffsetRanges& ranges, std::vector<std::int64_t>& into);
OffsetRanges load_ranges(const std::vector<std::int64_t>& pairs);

class QueueNotes {
 public:
  static constexpr ServiceName kName = ServiceName::queue_notes;
  static constexpr Nanos kKeptFor = std::chrono::seconds(60);
  static constexpr std::size_t kMostBytes = 32U << 20;

  explicit QueueNotes(ServiceContext& context);

  /// Keeps the notes, unless a later leader or a younger group has sent others.
  void take(const pb::Question::QueueNotes& notes);
  /// Notes that these partitions are new to a running group. So their leaders begin at their start, also for a new member.
  void take_unread(const std::string& group, const std::vector<PartitionId>& partitions);
  /// The epoch of those notes. Any leader's note replaces them.
  static constexpr std::int32_t kUnreadEpoch = -2;
  /// `done` gets the newest notes of a group that any node tells in time. It may be called inside this call.
  void collect(const std::string& group, UniqueFunction<void(std::vector<QueueNote>)> done);

 private:
  struct Kept {
    QueueNote note;
    std::int64_t born = 0, sent = 0;
    SteadyTime taken{0};
    std::size_t bytes = 0;
  };
  /// The notes of a group that this node has.
  pb::Answer kept_of(const std::string& group) const;
  std::vector<QueueNote> continued_from(const std::string& group) const;
  void forget_old();

  ServiceContext& context_;
  std::map<std::pair<std::string, PartitionId>, Kept> kept_;
  std::size_t bytes_ = 0;
  SteadyTime next_sweep_{0};
};

}  // namespace sluice::broker
