#include "broker/group/run_gather.h"

#include <algorithm>
#include <utility>

namespace sluice::broker {

std::optional<Nanos> RunGather::wait_of(std::size_t queued_bytes, SteadyTime now) {
  window_ = std::max(window_, queued_bytes + unanswered_);
  if (now < rests_until_) return std::nullopt;
  const bool is_full = queued_bytes >= window_ - window_ / 16;  // batches differ a little in size
  if (!is_full && window_ <= kLargestWindow && now < deadline_) {
    has_waited_ = true;
    return deadline_ - now;
  }
  if (std::exchange(has_waited_, false)) credit_ = std::min(credit_ + (is_full ? 1 : -kCostOfMiss), kMostCredit);
  if (credit_ < 0) {
    credit_ = 0;
    rests_until_ = now + kRest;
  }
  return std::nullopt;
}

void RunGather::submitted(std::size_t bytes, SteadyTime now) {
  window_ = unanswered_ += bytes;
  has_waited_ = false;
  submitted_at_ = now;
  deadline_ = now + kLongestRun;
}

void RunGather::answered(std::size_t bytes, SteadyTime now) {
  unanswered_ -= bytes;
  if (unanswered_ == 0) deadline_ = now + std::min(now - submitted_at_, kLongestWait);
}

}  // namespace sluice::broker
