// Reads the stored records of a lagging reader's next fetch, while its last reply is still on the way. So the disk and the
// CRC work beside the network.
//
// A read that nobody takes is dropped after a few seconds. No read begins while the memory is in use, so readers that
// never come back waste little. Owner: FetchService, on the shard of the partitions.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <tuple>

#include "broker/group/replica.h"
#include "protocol/base/deadline.h"

namespace sluice::broker {

class ReadAhead {
 public:
  static constexpr Nanos kKeptFor = std::chrono::seconds(2);
  struct Place {
    PartitionId partition;
    Offset offset;
    Isolation isolation{};
    std::size_t max_bytes = 0;
  };
  using Done = UniqueFunction<void(Result<ReadResult>)>;

  ReadAhead(Clock& clock, std::size_t most_bytes) : clock_(clock), most_bytes_(most_bytes) {}

  /// Does nothing unless the place is in a segment.
  void begin(Replica& replica, const Place& place);
  /// As Replica::read_applied(), but it takes a read that has begun at this place.
  void read(Replica& replica, const Place& place, Done done);

 private:
  struct Read {
    Term term;
    storage::SegmentState segment;  ///< compaction or a repair may replace it
    std::size_t reserved_bytes = 0;
    SteadyTime expires{0};
    std::optional<Result<ReadResult>> result;
    Done taker;  ///< it has come before the result
  };
  /// A read under way has its callback as a second owner.
  using Reads = std::map<std::tuple<PartitionId, Offset, Isolation>, std::shared_ptr<Read>>;

  std::shared_ptr<Read> extract(Reads::iterator at);
  void expire();

  Clock& clock_;
  const std::size_t most_bytes_;
  std::size_t reserved_bytes_ = 0;
  Reads reads_;
  Deadline expiry_{clock_, [this] { expire(); }};
};

}  // namespace sluice::broker
