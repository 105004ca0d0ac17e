// Producers, workers of both kinds and an operator of work queues. history.h has the rules that they check. Each seed has
// its own kinds of topics, settings of queues, and limits.
//
// After wind_down() all jobs must finish, except dead ones and those for tomorrow. check_everything() looks for these in
// the operators' answers and in each replica's spool. Then it redrives them, and the spools must become empty.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string_view>

#include "tests/sim/stage/shared_workload.h"

namespace sluice::broker::sim::queues {

/// Each queue has this partition.
inline constexpr Address kFirstAddress{"mail", {}};

/// A fault may follow such an event at once. The stops are counted, too.
struct WeakMoment {
  std::string_view event, stop;
};
inline constexpr std::array<WeakMoment, 5> kWeakMoments{{{"leases", "stops before a delivery"},
                                                         {"done jobs", "stops before a confirmation"},
                                                         {"appends to spools", "stops within a move"},
                                                         {"jobs moved to runs", "stops after a move"},
                                                         {"jobs taken from runs", "stops after a due run"}}};

/// A client usually pauses for up to `pace` between two steps.
std::unique_ptr<SharedWorkload> make_workload(SimScheduler& scheduler, ServingNodes nodes, std::uint64_t seed,
                                              Millis pace);

}  // namespace sluice::broker::sim::queues
