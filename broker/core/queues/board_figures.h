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

}  // namespace sluice::broker
