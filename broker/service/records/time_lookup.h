// One look-up of a record by its time, on the shard of its partition. The log finds batches by the times in
// their headers, and the records have the exact times. Records may have to be unpacked, and a small batch may
// unpack to a lot. So one turn of the loop unpacks a little, and after kLongestLookup the look-up gives up.
//
// Thread safety: the shard's thread. Owner: the thing that it waits for, which is the log's disk or a timer.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "broker/service/service_context.h"
#include "storage/log/batch_times.h"

namespace sluice::broker {

inline constexpr Nanos kLongestLookup = std::chrono::seconds(30);

class TimeLookup : public std::enable_shared_from_this<TimeLookup> {
 public:
  using Found = Result<std::optional<storage::TimeMatch>>;
  struct Query {
    PartitionRoute to;
    std::optional<std::int64_t> from_ms;  ///< the first record at or after it; nullopt: the one with the largest time
    Offset limit;                         ///< records from here on are left out
    SteadyTime deadline;                  ///< of its request
  };

  /// `done` is called once, perhaps inside this call, unless `alive` ends
  /// first; that is the life of the services. Errors: as the log's, timed_out.
  static void begin(ServiceContext& owner, Clock& clock, Query query, std::weak_ptr<const int> alive,
                    UniqueFunction<void(Found)> done);

  TimeLookup(ServiceContext& owner, Clock& clock, Query query, std::weak_ptr<const int> alive,
             UniqueFunction<void(Found)> done);

 private:
  void ask(Offset from);
  void look_through(std::vector<SharedBytes> batches);
  void go_on();
  void in_the_next_turn(UniqueFunction<void()> work);
  void end(Found found);

  ServiceContext& owner_;
  Clock& clock_;
  const Query query_;
  const std::weak_ptr<const int> alive_;
  UniqueFunction<void(Found)> done_;
  const SteadyTime deadline_;
  std::vector<storage::TimeScan> scans_;  ///< the last one is under way
  std::optional<storage::TimeMatch> best_;
};

}  // namespace sluice::broker
