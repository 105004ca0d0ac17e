// Sorts the calls of one route into successes, failures and those that say nothing about its target.
//
// A scanner gets 404s, and may provoke a 500. So the sorter remembers hashes of calls that have succeeded, and a 404
// counts only for such a call. Pure. Thread safety: one thread. Owner: RouteCounts.
#pragma once

#include <utility>
#include <vector>

#include "client/gateway/definitions/kept_problems.h"
#include "protocol/base/clock.h"
#include "protocol/transport/web/head.h"

namespace sluice::gateway {

class CallSorter {
 public:
  struct Call {
    const web::Head& request;
    std::string_view caller;
    int status = 0;                ///< 499: the caller has left
    std::string_view reason = {};  ///< empty unless the gateway has made the answer
    Nanos waited{0};               ///< for the target, since the request was whole
  };

  void take(const Call& call, SteadyTime now);
  /// For a failure after the head of the answer.
  void take_failure(std::string reason);
  /// For a call that still waits. Returns whether it has counted.
  bool take_if_overdue(Nanos waited);
  /// Returns the results since the last call. A reason is a status, or the reason of a refusal.
  Results collect() { return std::exchange(results_, {}); }

 private:
  void learn(const Call& call);
  bool knows(std::uint64_t hash) const;
  void take_client_error(const Call& call, SteadyTime now);
  bool is_provoked(const Call& call, SteadyTime now) const;

  Results results_;
  std::vector<std::uint32_t> succeeded_;  ///< a newer hash replaces the one in its place; empty: no success so far
  std::vector<std::pair<std::uint64_t, SteadyTime>> probing_until_;  ///< the callers of unknown paths, likewise
  Nanos usual_wait_{0};
};

}  // namespace sluice::gateway
