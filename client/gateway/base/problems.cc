#include "client/gateway/base/problems.h"

#include "protocol/base/log.h"

namespace sluice::gateway {

void ProblemSlot::raise(Problem problem) {
  if (!place_) place_ = problems_.present.emplace(problems_.present.end());
  if ((*place_)->code != problem.code) {
    ++problems_.changes;
    log(problem.is_error ? base::LogLevel::error : base::LogLevel::warn, "{}. {}", problem.text, problem.advice);
  }
  if (!about_.empty()) problem.about = about_;
  **place_ = std::move(problem);
}

void ProblemSlot::raise(std::string_view what, const Error& error) {
  if (is_outage(error)) return;
  const std::string_view code = error.code == ErrorCode::unauthorized ? "missing_right" : error_name(error.code);
  raise({std::string(code), fmt::format("{}: {}", what, error.message),
         std::string(error.advice().empty() ? "Check the broker: sluice status" : error.advice())});
}

void ProblemSlot::clear() {
  if (place_)
    log_info("this problem has ended: {}", std::string_view((*place_)->text).substr(0, (*place_)->text.find(": ")));
  remove();
}

void ProblemSlot::remove() {
  if (!place_) return;
  problems_.present.erase(*std::exchange(place_, std::nullopt));
  ++problems_.changes;
}

bool is_outage(const Error& error) {
  switch (error.code) {
    case ErrorCode::not_connected:
    case ErrorCode::connection_lost:
    case ErrorCode::closed:
    case ErrorCode::outcome_unknown:
    case ErrorCode::buffer_full:
    case ErrorCode::offset_not_available:
    case ErrorCode::not_leader:
    case ErrorCode::leadership_lost:
    case ErrorCode::not_ready:
    case ErrorCode::busy:
    case ErrorCode::timed_out:
    case ErrorCode::shutting_down: return true;
    default: return false;
  }
}

}  // namespace sluice::gateway
