// Puts load on the queue that jobs.h was linked with, and prints one number. A damaged or repeated job ends the run with status 1.
//
//   --mode drain   publishes --jobs, and then starts the workers. It prints the jobs a second, after the first fifth.
//   --mode take    publishes nothing, and ends when the workers have taken at least --jobs of any content.
//   --mode idle    publishes each job when the workers are idle. It prints the median µs from publish to a worker.
//   --mode delay   publishes jobs that are due at random times within --spread-ms, from --delay-ms on. It has no workers.
//   --mode due     does the same with workers. It prints the p99 of the ms by which the jobs are late.
#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdlib>
#include <random>
#include <semaphore>
#include <thread>
#include <vector>

#include "bench/check_message.h"
#include "bench/jobs.h"
#include "bench/kafka_client.h"

namespace sluice::bench {
namespace {

constexpr std::int64_t kNsInMs = 1'000'000;
constexpr std::uint64_t kJobsOfAFlush = 1000;

std::int64_t wall_ns() { return std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count(); }

class JobLoad {
 public:
  explicit JobLoad(const Arguments& given)
      : given_(given),
        queue_(open_job_queue({given.number("port", 0), given.text("topic", "bench")})),
        jobs_(given.number("jobs", 1000)),
        keys_(given.number("keys", 0)),
        body_(std::max<std::size_t>(given.number("size", 1024), kLeastMessage), 'x') {}

  double drain() {
    for (std::uint64_t nth = 0; nth < jobs_; ++nth) publish(nth, 0);
    queue_->flush();
    start_workers(jobs_);
    await_workers();
    std::ranges::sort(waits_ns_);
    const std::uint64_t warm = jobs_ / 5;
    return static_cast<double>(jobs_ - warm) * 1e9 / static_cast<double>(waits_ns_.back() - waits_ns_[warm]);
  }

  double take() {
    for (std::uint64_t left = given_.number("workers", 1); left > 0; --left)
      queue_->work([this](std::string_view) {
        if (++arrived_ == jobs_) steps_.release();
      });
    await_workers();
    return static_cast<double>(jobs_);
  }

  double idle() {
    start_workers(1);
    for (std::uint64_t nth = 0; nth < jobs_; ++nth) {
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
      publish(nth, wall_ns());
      queue_->flush();
      await_workers();
    }
    return wait_ns(50) / 1e3;
  }

  double delay() {
    const std::int64_t first_ms = wall_ns() / kNsInMs + static_cast<std::int64_t>(given_.number("delay-ms", 0));
    std::uniform_int_distribution<std::int64_t> later_ms(0, static_cast<std::int64_t>(given_.number("spread-ms", 0)));
    for (std::uint64_t nth = 0; nth < jobs_; ++nth) {
      const std::int64_t due_ms = first_ms + later_ms(random_);
      publish(nth, due_ms * kNsInMs, due_ms);
    }
    queue_->flush();
    return static_cast<double>(jobs_);
  }

  double due() {
    start_workers(jobs_);
    delay();
    await_workers();
    if (wait_ns(0) < 0) void_run("a job came before its time");
    return wait_ns(99) / kNsInMs;
  }

 private:
  void publish(std::uint64_t nth, std::int64_t stamp_ns, std::int64_t due_ms = -1) {
    seal_message(body_, {.sequence = nth, .stamp_ns = stamp_ns});
    queue_->publish({body_, keys_ == 0 ? "" : std::to_string(random_() % keys_), due_ms});
    if (nth % kJobsOfAFlush == 0) queue_->flush();
  }

  /// await_workers() returns once for each `step` jobs.
  void start_workers(std::uint64_t step) {
    waits_ns_.assign(jobs_, kNotYet);
    for (std::uint64_t left = given_.number("workers", 1); left > 0; --left)
      queue_->work([this, step, size = body_.size()](std::string_view body) {
        const auto seal = open_message(body, size);
        if (!seal || seal->sequence >= jobs_) void_run("a job came damaged");
        if (waits_ns_[seal->sequence] != kNotYet) void_run("a job came twice");
        waits_ns_[seal->sequence] = wall_ns() - seal->stamp_ns;
        if (++arrived_ % step == 0) steps_.release();
      });
  }

  void await_workers() {
    if (!steps_.try_acquire_for(std::chrono::minutes(2)))
      void_run(fmt::format("{} of {} jobs came", arrived_.load(), jobs_));
  }

  double wait_ns(std::uint64_t percentile) {
    std::ranges::sort(waits_ns_);
    return static_cast<double>(waits_ns_[jobs_ * percentile / 100]);
  }

  static constexpr std::int64_t kNotYet = INT64_MIN;
  const Arguments& given_;
  const std::unique_ptr<JobQueue> queue_;
  const std::uint64_t jobs_, keys_;
  std::string body_;
  std::mt19937_64 random_{std::random_device()()};
  std::vector<std::int64_t> waits_ns_;  ///< from each job's stamp to its worker
  std::atomic<std::uint64_t> arrived_{0};
  std::counting_semaphore<> steps_{0};
};

}  // namespace
}  // namespace sluice::bench

int main(int argc, char** argv) {
  const sluice::bench::Arguments given(
      argc, argv,
      "--port P --mode drain|take|idle|delay|due [--topic T] [--jobs N] [--size BYTES] [--workers N] [--keys N] "
      "[--delay-ms N] [--spread-ms N]",
      {"port", "mode", "topic", "jobs", "size", "workers", "keys", "delay-ms", "spread-ms"});
  sluice::bench::JobLoad load(given);
  const std::string mode = given.text("mode", "drain");
  const double figure = mode == "idle"    ? load.idle()
                        : mode == "take"  ? load.take()
                        : mode == "delay" ? load.delay()
                        : mode == "due"   ? load.due()
                                          : load.drain();
  std::this_thread::sleep_for(std::chrono::milliseconds(300));  // the last outcomes reach the server
  fmt::print("{}\n", figure);
  std::_Exit(std::fflush(stdout) == 0 ? 0 : 1);
}
