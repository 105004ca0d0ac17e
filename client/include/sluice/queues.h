// The arguments and answers of Admin's calls for work queues. A worker needs only sluice/worker.h.
#pragma once

#include <sluice/client.h>
#include <sluice/queue_types.h>

namespace sluice {
using sluice_queues::JobCounts, sluice_queues::QueueDescription, sluice_queues::QueueInfo;
using sluice_queues::JobInfo, sluice_queues::JobPage, sluice_queues::SavedJobs;
using sluice_queues::PeekOptions, sluice_queues::PurgeOptions, sluice_queues::RedriveOptions;
using sluice_queues::QueueChange, sluice_queues::QueueSpec;
}  // namespace sluice
