// The token buckets of all limits. Each gateway has the whole bucket, and subtracts what the others have admitted.
//
// A bucket is one time: until then its calls are paid. A call costs its share of the period, and passes unless that time
// would lie more than a period ahead. So the counts of other gateways need no knowledge of the limit:
//
//   (bucket id u64 | cost in ns i64)*      little endian
//
// Invariants: a refused call costs nothing. Pure. Thread safety: one thread. Owner: Limits.
#pragma once

#include <unordered_map>

#include "client/gateway/base/recent.h"
#include "client/gateway/metering/allowances.h"
#include "protocol/base/bytes.h"

namespace sluice::gateway {

class Buckets {
 public:
  explicit Buckets(std::size_t most) : paid_until_(most) {}

  /// Counts a call and returns 0, or returns the time until it could pass. `caller_id` may be that of an address.
  Nanos admit(std::uint64_t route_id, const Allowances& limits, const Caller* caller, std::uint64_t caller_id,
              SteadyTime now);
  /// Writes the calls since the last time.
  void write_counts(ByteWriter& into);
  void subtract_counts(ByteReader counts, SteadyTime now);
  std::size_t size() const { return paid_until_.size(); }

 private:
  void charge(std::uint64_t bucket, Nanos cost, SteadyTime now);

  Recent<SteadyTime> paid_until_;
  std::unordered_map<std::uint64_t, Nanos> untold_;
};

}  // namespace sluice::gateway
