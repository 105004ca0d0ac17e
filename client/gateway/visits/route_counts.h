// The figures of one route. They outlast its changes. Pure. Thread safety: one thread. Owner: the route's LiveRoutes.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "client/gateway/definitions/figures.h"
#include "client/gateway/visits/call_sorter.h"
#include "protocol/base/clock.h"
#include "protocol/base/histogram.h"

namespace sluice::gateway {

class RouteCounts {
 public:
  /// `reason` is empty unless the gateway has refused the call.
  void count(int status, std::string_view reason, std::string_view caller, Nanos took, SteadyTime now);
  /// For an answer that is cut off after its count().
  void count_error(bool is_failure, std::string_view reason);
  RouteFigures figures(SteadyTime now);

  std::uint64_t streams = 0;
  CallSorter sorter;

 private:
  struct Minute {
    SteadyTime start{0};
    Histogram took_ns = {};
    std::map<std::string, std::uint64_t, std::less<>> callers = {};
  };
  void forget_old_minutes(SteadyTime now);

  RouteFigures totals_;
  std::unique_ptr<Minute> present_, last_;  ///< null: it had no call
};

}  // namespace sluice::gateway
