// Chooses the direct writes of a simulated node: none, runs for every append, or runs that only busy moments have.
// A node with runs also reads ahead for small fetches.
#pragma once

#include "broker/app/settings/settings.h"
#include "protocol/base/random.h"

namespace sluice::broker::sim {

inline void choose_direct_writes(Settings& settings, Random& random) {
  settings.log_run_bytes = 0;
  if (random.one_in(3)) return;
  settings.log_run_bytes = 1 + random.below(random.one_in(4) ? 16 << 10 : 256);
  settings.log_run_batch_bytes = settings.read_ahead_from_bytes = 1;
  settings.log_run_stretch_bytes = random.one_in(2) ? 1 : random.below(400);
  settings.log_run_most_bytes = 1 + random.below(64 << 10);
  settings.log_run_backlog_bytes = random.below(random.one_in(2) ? 1'000 : 32 << 10);
}

}  // namespace sluice::broker::sim
