#include "client/core/worker/handler_threads.h"

#include <fmt/format.h>

#include <algorithm>
#include <exception>

#include "client/core/errors.h"
#include "client/core/workers.h"

namespace sluice {
namespace {

constexpr std::uint32_t kMostHandlerThreads = 1'024;
thread_local const Job::Impl* handled_job = nullptr;

void handle_jobs(JobDesk& desk, const sluice_work::AnyJobHandler& handler) {
  while (Result<Job> job = desk.next(kNoDeadline).get()) {
    // An exception destroys the handler's job before its text is known. This copy delays the retry until then.
    const std::shared_ptr<Job::Impl> kept = Job::Impl::of(*job);
    handled_job = kept.get();
    try {
      const Result<void> outcome = handler.function(std::exchange(*job, {}));
      if (handler.returns_outcome && !kept->has_outcome)
        outcome ? Job(kept).done() : kept->fail(outcome.error().message);
    } catch (...) {
      kept->exception = exception_text();
    }
    if (desk.runtime().inherited()) return;
    if (std::exchange(handled_job, nullptr) != nullptr) desk.handler_returned();
  }
}

}  // namespace

Result<void> HandlerThreads::provide(std::uint32_t threads) {
  try {
    for (; handler_ && started_ < std::min(threads, kMostHandlerThreads); ++started_)
      LibraryThread([desk = desk_, handler = handler_] { handle_jobs(*desk, handler); }, signal_mask_).leave();
    return {};
  } catch (const std::exception& error) {
    end();
    return make_error(ErrorCode::limit_reached,
                      fmt::format("this process can start only {} threads for jobs: {}", started_, error.what()), true);
  }
}

void HandlerThreads::end() {
  if (handler_)
    call_program("the end of a handler", [handler = std::exchange(handler_, nullptr)]() mutable { handler = nullptr; });
}

bool runs_handler_of(const JobDesk& desk) { return handled_job != nullptr && handled_job->desk.get() == &desk; }

void excuse_own_handler(JobDesk& desk) {
  if (!runs_handler_of(desk)) return;
  const Job::Impl& job = *std::exchange(handled_job, nullptr);
  if (!job.has_outcome) job.held->lost_at = HeldJob::kLost;
  desk.settle(job.held, {});
  desk.handler_returned();
}

}  // namespace sluice
