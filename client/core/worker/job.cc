// The program's handle of a job. See sluice/worker_types.h.
#include <algorithm>

#include "client/core/no_handle.h"
#include "client/core/worker/job_desk.h"

namespace sluice_work {

using namespace sluice;

namespace {

using OutcomeFrame = native::pb::JobOutcome;
constexpr NoHandle kNoJob{"Job", "a Worker"};

/// The part of a reason that the queue keeps. A character stays whole.
std::string kept_reason(std::string_view reason) {
  constexpr std::size_t kMost = 256;
  std::size_t size = std::min(reason.size(), kMost);
  while (size < reason.size() && size > kMost - 3 && (reason[size] & 0xc0) == 0x80) --size;
  return std::string(reason.substr(0, size));
}

void give_verdict(const std::shared_ptr<Job::Impl>& job, JobVerdict verdict) {
  if (job && !job->desk->runtime().inherited()) {
    job->has_outcome = true;
    return job->desk->settle(job->held, std::move(verdict), true);
  }
  if (verdict.confirmed)
    Pending<void>::done(job ? inherited_error() : kNoJob.error()).then(std::move(verdict.confirmed));
}

}  // namespace

Job::Impl::~Impl() {
  if (!has_outcome) fail(exception.empty() ? "the worker dropped the job without an outcome" : exception);
}

void Job::Impl::fail(std::string_view reason) {
  if (has_outcome.exchange(true) || desk->runtime().inherited()) return;
  desk->settle(held, {.kind = OutcomeFrame::KIND_RETRY, .reason = kept_reason(reason), .warns = true});
}

const Record& Job::record() const {
  static constexpr Record kNone;
  return impl_ ? impl_->held->record : kNone;
}
std::string Job::id() const { return impl_ ? impl_->held->id() : std::string(); }
std::string Job::unique_id() const { return impl_ ? impl_->held->unique_id() : std::string(); }
std::uint32_t Job::attempt() const { return impl_ ? impl_->held->attempt : 0; }
bool Job::lost() const { return time_left() == Millis(0); }

Millis Job::time_left() const {
  if (!impl_) return Millis(0);
  const Nanos left = impl_->held->time_left(impl_->desk->runtime().any_steady());
  return left == Nanos::max() ? Millis::max() : std::chrono::ceil<Millis>(left);
}

void Job::on_lost(Callback<void()> call) const {
  if (impl_ && !impl_->desk->runtime().inherited()) impl_->desk->on_lost(*impl_->held, std::move(call));
}

void Job::done(Confirmation confirmed) const {
  give_verdict(impl_, {OutcomeFrame::KIND_DONE, {}, {}, std::move(confirmed)});
}
void Job::retry(std::string_view reason, std::optional<Millis> after, Confirmation confirmed) const {
  give_verdict(impl_, {OutcomeFrame::KIND_RETRY, kept_reason(reason), after, std::move(confirmed)});
}
void Job::reject(std::string_view reason, Confirmation confirmed) const {
  give_verdict(impl_, {OutcomeFrame::KIND_REJECT, kept_reason(reason), {}, std::move(confirmed)});
}
void Job::postpone(Millis after, Confirmation confirmed) const {
  give_verdict(impl_, {OutcomeFrame::KIND_POSTPONE, {}, after, std::move(confirmed)});
}

}  // namespace sluice_work
