// ListOffsets: the start, the end, or the record at a time. It also tells where leader epochs
// end, so that clients notice that a log was cut. Until a leader has passed its barrier, it
// does not know 'latest' (offset_not_available), because that offset must never go back.
// A leader that has heard no majority for a second may have been replaced, whatever the election timeout is. So 'latest'
// then waits until it hears one, steps down, or the request's time is over.
//
// A look-up by time may have to unpack a batch (TimeLookup). So a shard makes one of them at a time, and begins
// the next one in a later turn. Requests take turns, so one with many look-ups does not hold up the others.
// Owner: ShardServices.
#pragma once

#include <list>
#include <memory>
#include <vector>

#include "broker/service/service_context.h"

namespace sluice::broker {

class OffsetService {
 public:
  static constexpr ServiceName kName = ServiceName::offsets;

  explicit OffsetService(ServiceContext& context);

  void list(std::vector<ListOffsetsPart> parts, Millis limit,
            UniqueFunction<void(std::vector<ListOffsetsResult>)> done);
  void epoch_ends(std::vector<EpochEndPart> parts, UniqueFunction<void(std::vector<EpochEndResult>)> done);

  /// Answers one part, on the shard of its partition.
  static void list_local(ServiceContext& owner, const PartitionRoute& to, const ListOffsetsPart& part,
                         UniqueFunction<void(ListOffsetsResult)> done);

 private:
  /// On the owning shard: a look-up by time that waits for its turn.
  using Lookup = UniqueFunction<void(std::shared_ptr<const void> turn)>;
  /// The look-ups of one request. They arrive together, and have the same deadline.
  struct Lookups {
    SteadyTime deadline;
    std::list<Lookup> waiting = {};
  };
  void look_up(SteadyTime deadline, Lookup lookup);
  void next_lookup();
  void list_later(const PartitionRoute& to, ListOffsetsPart part, UniqueFunction<void(ListOffsetsResult)> done);

  static void epoch_end_local(ServiceContext& owner, const PartitionRoute& to, const EpochEndPart& part,
                              UniqueFunction<void(EpochEndResult)> done);
  ServiceContext& context_;
  std::list<Lookups> lookups_;  ///< the memory bound of requests limits it
  bool looking_up_ = false;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::broker
