// The interface between the load program for jobs (jobs_load.cc) and a queue of Sluice, RabbitMQ or JetStream. The program
// is linked with one of them. The publisher and each worker have their own connections. Any failure ends the process.
// Thread safety: one thread. Each worker calls back on a thread of its own.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "bench/messaging.h"

namespace sluice::bench {

struct NewJob {
  std::string_view body;
  std::string key = {};      ///< only for Sluice
  std::int64_t due_ms = -1;  ///< only for Sluice
};

class JobQueue {
 public:
  using OnJob = std::function<void(std::string_view body)>;
  virtual ~JobQueue() = default;
  /// Sends a job, and does not wait.
  virtual void publish(const NewJob& job) = 0;
  /// Waits until all published jobs are durable.
  virtual void flush() = 0;
  /// Adds a worker that has one job at a time. Its next job comes when the server has accepted the last outcome.
  virtual void work(OnJob on_job) = 0;
};

/// The queue has the name of the target's topic.
std::unique_ptr<JobQueue> open_job_queue(const Target& target);

}  // namespace sluice::bench
