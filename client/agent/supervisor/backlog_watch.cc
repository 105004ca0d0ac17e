#include "client/agent/supervisor/backlog_watch.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace sluice::agent {
namespace {

constexpr std::chrono::milliseconds kScalerPatience{10'000};

}  // namespace

Result<void> BacklogWatch::step(Scaler::Time now) {
  if (!question_ && (!has_looked_ || now >= asked_at_ + scaler_.interval())) {
    question_ = admin_.backlog(name_, std::min(kScalerPatience, timeout_));
    asked_at_ = now;
  }
  if (!question_ || !question_->ready()) return {};
  const auto answer = std::exchange(question_, std::nullopt)->get();
  if (!std::exchange(has_looked_, true))
    if (auto sound = check_first(answer); !sound) return sound;
  const int before = copies();
  scaler_.look(answer, now);
  report(answer, before);
  return {};
}

Result<void> BacklogWatch::check_first(const Result<Backlog>& answer) const {
  if (answer && !answer->is_queue && to_zero_)
    return Error{ErrorCode::invalid_argument,
                 "a consumer group without members loses its positions, so it needs --instances 1..MAX"};
  for (const ErrorCode lasting : {ErrorCode::unauthorized, ErrorCode::unsupported, ErrorCode::invalid_argument})
    if (!answer && answer.error().code == lasting) return answer.error();
  return {};
}

void BacklogWatch::report(const Result<Backlog>& answer, int copies_before) {
  const std::string name = visible(name_);
  const auto earlier = std::exchange(trouble_, answer ? std::nullopt : std::optional(answer.error().code));
  if (!answer) {
    if (earlier == trouble_) return;
    if (trouble_ == ErrorCode::unknown_group)
      return notes_.note(fmt::format("there is no queue or group '{}' yet; a copy runs, and may create it", name));
    return notes_.note(fmt::format("the backlog of '{}' is unknown, so the number of copies stays at {}: {}", name,
                                   copies(), visible(answer.error().message)));
  }
  if (!std::exchange(is_group_, !answer->is_queue) && is_group_ && to_zero_)
    notes_.note(fmt::format("'{}' is a consumer group, so one copy stays and keeps its positions", name));
  if (copies() != copies_before)
    notes_.note(fmt::format("the backlog of '{}' is {}, so the copies go from {} to {}", name,
                            count_text(answer->backlog), copies_before, copies()));
  else if (earlier)
    notes_.note(fmt::format("the backlog of '{}' is {}", name, count_text(answer->backlog)));
}

}  // namespace sluice::agent
