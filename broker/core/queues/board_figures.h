// The figures of a queue in a partition that follow from its board. Pure.
#pragma once

#include <cstdint>

#include "broker/core/queues/job_board.h"
#include "broker/core/queues/led_queues.pb.h"
#include "broker/core/queues/queue_options.h"

namespace sluice::broker {

/// `end` is where the partition ends for the queue. The time grows with the running and the blocked jobs.
void add_board_figures(const JobBoard& board, const QueueOptions& options, Offset end, std::int64_t now_ms,
                       pb::LedQueue& into);

/// Calls `visit(from, range)`. One walk costs much less than a look-up for each of many leases.
template <class Visit>
void for_running_ranges(const JobBoard& board, Visit visit) {
  std::size_t left = board.index().leased.size();
  for (auto next = board.jobs().ranges().begin(); left > 0; ++next) {
    if (next->second.job.state != JobState::running) continue;
    visit(next->first, next->second);
    --left;
  }
}

}  // namespace sluice::broker
