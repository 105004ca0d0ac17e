// Work queues: each record is a job, which is done, retried later, or at last set aside as dead.
//
//   auto worker = client.work({.topics = {"mail"}, .queue = "mailer", .parallel = 8}, [](const sluice::Job& job) {
//     return send_mail(job.record().value.value_or(""));  // a Result<void>: an error retries the job
//   }).get();
//   auto ended = client.run();
#pragma once

#include <sluice/client.h>
#include <sluice/worker_types.h>

namespace sluice {
using sluice_work::Job, sluice_work::Worker, sluice_work::WorkerStatistics, sluice_work::WorkOptions;
}
