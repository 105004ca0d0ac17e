// The rate limits of a set of gateways. Each one tells the others its counts every 100 ms, in the memory topic NAME.counts:
//
//   version u8 (1) | run u64 | time in ms since 1970 i64 | the counts of Buckets      little endian
//
// Invariants: no call waits for the broker. Counts that took over a second are ignored, or an outage would end in a debt.
// Thread safety: the loop's thread. Owner: Gateway.
#pragma once

#include "client/gateway/base/own_topic.h"
#include "client/gateway/metering/buckets.h"

namespace sluice::gateway {

class Limits {
 public:
  explicit Limits(const Context& context);

  /// Some route has a limit, so the counts of the others matter from now on.
  void start();
  /// As Buckets::admit(). An anonymous caller is its address's site.
  Nanos admit(std::uint64_t route_id, const Allowances& limits, const Caller* caller, const web::IpAddress& address);

 private:
  void tell();
  void hear(const Record& record);

  const Context& context_;
  Buckets buckets_;
  OwnTopic topic_;
  ProblemSlot clocks_differ_;
  Deadline next_telling_, clocks_agree_;
};

}  // namespace sluice::gateway
