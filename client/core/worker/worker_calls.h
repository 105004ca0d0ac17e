// A client starts and ends its workers with these functions. Thread safety: any thread, unless a comment says otherwise.
#pragma once

#include <sluice/worker.h>

#include "client/core/core.h"

namespace sluice {

Pending<Worker> start_worker(const std::shared_ptr<Core>& core, WorkOptions options, sluice_work::AnyJobHandler handler,
                             Millis timeout);
void stop_workers(Core& core);
/// The calls complete within `timeout`.
std::vector<Pending<void>> close_workers(Core& core, Millis timeout);
/// On the loop's thread.
void abandon_workers(Core& core);

}  // namespace sluice
