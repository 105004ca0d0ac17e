// The calls of a client and of the program's handles. See worker_calls.h and sluice/worker_types.h.
#include "client/core/worker/worker_calls.h"

#include <fmt/format.h>

#include "client/core/no_handle.h"
#include "client/core/worker/worker.h"
#include "protocol/base/topic_pattern.h"
#include "protocol/base/utf8.h"

namespace sluice {
namespace {

constexpr NoHandle kNoWorker{"Worker", "Client::work()"};
constexpr std::uint32_t kMostParallel = 100'000;
constexpr std::size_t kMostWorkerNameBytes = 255;
constexpr Millis kLastConfirmations{5'000};

std::vector<std::shared_ptr<Worker::Impl>> workers_of(Core& core) {
  const std::lock_guard lock(core.mutex);
  return core.workers;
}

}  // namespace

Pending<Worker> start_worker(const std::shared_ptr<Core>& core, WorkOptions options, sluice_work::AnyJobHandler handler,
                             Millis timeout) {
  if (core->runtime->inherited()) return core->pending<Worker>();
  const auto refuse = [&](std::string why) {
    return core->refuse<Worker>(make_error(ErrorCode::invalid_argument, std::move(why)));
  };
  if (options.topics.empty() || options.queue.empty()) return refuse("work() needs `topics` and a `queue`");
  for (const std::string& text : options.topics)
    if (const auto pattern = TopicPattern::parse(text); !pattern)
      return core->refuse<Worker>(to_public(pattern.error()));
  if (!is_utf8(options.queue)) return refuse("the name of a queue is UTF-8 text");
  if (!is_printable(options.name) || options.name.size() > kMostWorkerNameBytes)
    return refuse(
        fmt::format("the `name` of a worker is one line of UTF-8 text, with at most {} bytes", kMostWorkerNameBytes));
  if (options.parallel > kMostParallel)
    return refuse(fmt::format("`parallel` is {}, and may be at most {}", options.parallel, kMostParallel));
  auto pending = core->pending<Worker>();
  pending.when_unwanted([](Result<Worker> worker, bool cancelled) {
    if (cancelled) worker->close().forget();
  });
  core->post([core, options = std::move(options), handler = std::move(handler), mask = program_signal_mask(), timeout,
              done = pending.finisher()]() mutable {
    std::make_shared<Worker::Impl>(core, std::move(options), std::move(handler), mask)->start(timeout, done);
  });
  return pending;
}

void stop_workers(Core& core) {
  for (const auto& worker : workers_of(core)) worker->stop();
}

std::vector<Pending<void>> close_workers(Core& core, Millis timeout) {
  timeout = std::max(timeout, Millis(1));
  const Millis more = std::min(timeout / 5, kLastConfirmations);
  std::vector<Pending<void>> closing;
  for (const auto& worker : workers_of(core)) {
    worker->close(timeout - more, more);
    excuse_own_handler(worker->desk());
    closing.push_back(worker->ended());
  }
  return closing;
}

void abandon_workers(Core& core) {
  for (const auto& worker : workers_of(core)) worker->abandon();
}

}  // namespace sluice

namespace sluice_work {

using namespace sluice;

Pending<Job> Worker::next(Millis timeout) const {
  if (!impl_) return kNoWorker;
  const Core& core = *impl_->core;
  if (core.runtime->inherited()) return core.pending<Job>();
  if (impl_->has_handler)
    return core.refuse<Job>(
        make_error(ErrorCode::invalid_argument, "this worker gives its jobs to its handler, and none to next()"));
  return impl_->desk().next(
      timeout == Millis(0) || timeout == kForever ? kNoDeadline : core.runtime->any_steady() + core.limit(timeout));
}

void Worker::set_parallel(std::uint32_t parallel) const {
  if (impl_ && !impl_->core->runtime->inherited()) impl_->desk().set_parallel(std::min(parallel, kMostParallel));
}

Pending<void> Worker::close(Millis timeout) const {
  if (!impl_) return kNoWorker;
  const Core& core = *impl_->core;
  if (core.runtime->inherited()) return core.pending<void>();
  impl_->close(core.limit(timeout), kLastConfirmations);
  return runs_handler_of(impl_->desk()) ? Pending<void>::done({}, core.runtime->driver()) : impl_->ended();
}

Pending<void> Worker::ended() const {
  if (!impl_) return kNoWorker;
  if (impl_->core->runtime->inherited()) return impl_->core->pending<void>();
  return impl_->ended();
}

std::optional<Error> Worker::wait() const {
  if (!impl_) return kNoWorker.error();
  if (impl_->core->runtime->inherited()) return inherited_error();
  if (impl_->core->runtime->here() || runs_handler_of(impl_->desk())) return sluice_detail::would_deadlock();
  // This call has no driver. A thread that waits for the loop would keep the handlers from turning it.
  const CallsBack another(nullptr);
  const Pending<void> over;
  impl_->ended().then(over.finisher());
  const Result<void> outcome = over.get();
  return outcome ? std::nullopt : std::optional(outcome.error());
}

std::optional<Error> Worker::failure() const { return impl_ ? impl_->facts().failure : kNoWorker.error(); }
bool Worker::created() const { return impl_ && impl_->facts().created; }
std::string Worker::hint() const { return impl_ ? impl_->facts().hint : std::string(); }
WorkerStatistics Worker::statistics() const {
  return impl_ && !impl_->core->runtime->inherited() ? impl_->statistics() : WorkerStatistics{};
}

}  // namespace sluice_work
