// The problems of work queues. Only a loss with `keep` is a warning, because the others are no faults of the broker. Pure.
#pragma once

#include <vector>

#include "broker/core/console/figures.h"
#include "broker/core/console/problem.h"

namespace sluice::broker {

/// At most `most` are about single queues. Warnings come first, and then the queues with most jobs.
std::vector<Problem> problems_of_queues(const Figures& figures, const Access& rights, std::size_t most);
/// Adds the queue that keeps most bytes to a problem of the disk.
void name_queue_on_disk(const Figures& figures, const Access& rights, Problem& problem);

}  // namespace sluice::broker
