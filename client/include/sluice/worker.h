// Work queues: each record is a job, which is done, retried later, or at last set aside as dead.
//
//   auto worker = client.work({.topics = {"mail"}, .queue = "mailer", .parallel = 8}, [](sluice::Job job) {
//     const auto error = send_mail(job.record().value.value_or(""));
//     if (error) job.retry(*error);
//     else job.done();
//   }).get();
//   worker->wait();
#pragma once

#include <sluice/client.h>
#include <sluice/worker_types.h>

namespace sluice {
using sluice_work::Job, sluice_work::Worker, sluice_work::WorkerStatistics, sluice_work::WorkOptions;
}
