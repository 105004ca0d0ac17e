#include "client/gateway/outcomes/judge.h"

#include <algorithm>

namespace sluice::gateway {
namespace {

/// A restart or a failover is over within this time.
constexpr Nanos kLeastFault = std::chrono::seconds(10);
constexpr std::uint64_t kLeastWindowCalls = 20;
/// One broken instance or gateway of three is a fault. The gap between the two shares prevents flapping.
constexpr std::uint64_t kFailingPercent = 30, kSoundPercent = 15;
constexpr std::uint64_t kLeastFailures = 6, kLeastFailuresInARow = 3, kLeastMisses = 5;
/// The third attempt of a lone record comes only after 5 minutes.
constexpr std::uint64_t kLeastMissedPosts = 2;

}  // namespace

bool Judge::is_suspicious(const Results& results) {
  if (results.good == 0) return !results.empty();
  return (100 - kFailingPercent) * results.failed >= kFailingPercent * results.good;
}

void Judge::take(const Results& results, SteadyTime now) {
  if (missed_in_a_row_ == 0) first_miss_ = now;
  missed_in_a_row_ = results.good > 0 ? 0 : missed_in_a_row_ + results.missed;
  failed_in_a_row_ = results.good > 0 ? 0 : failed_in_a_row_ + results.failed;
  good_in_a_row_ += results.good;
  if (results.failed > 0) {
    if (failed_ == 0) first_failure_ = now;
    last_failure_ = now;
    good_in_a_row_ = results.ends_well ? 1 : 0;
  }
  const Sample sample{now, std::uint64_t{results.good} + results.failed, results.failed};
  if (sample.calls == 0) return;
  window_.push_back(sample);
  calls_ += sample.calls;
  failed_ += sample.failed;
  while (now - window_.front().at > kLeastFault && calls_ - window_.front().calls >= kLeastWindowCalls) {
    calls_ -= window_.front().calls;
    failed_ -= window_.front().failed;
    window_.pop_front();
  }
}

void Judge::excuse(SteadyTime now) {
  calls_ = failed_ = std::min<std::uint64_t>(failed_, 1);
  window_.assign(calls_, {now, 1, 1});
  failed_in_a_row_ = std::min<std::uint64_t>(failed_in_a_row_, 1);
  missed_in_a_row_ = std::min<std::uint64_t>(missed_in_a_row_, 1);
  first_failure_ = first_miss_ = now;
}

Judge::Finding Judge::finding(Kind kind, SteadyTime now) const {
  using namespace std::chrono_literals;
  const bool misses_last = now - first_miss_ >= kLeastFault;
  if (kind == Kind::webhook ? missed_in_a_row_ >= (misses_last ? kLeastMissedPosts : kLeastMisses)
                            : misses_last && missed_in_a_row_ >= kLeastMisses)
    return Finding::failing;
  const Nanos calm_for = now - last_failure_;
  const bool has_recovered = good_in_a_row_ > 0 && calm_for >= (good_in_a_row_ >= 10 ? 3s : 30s);
  if (has_recovered || (100 * failed_ < kSoundPercent * calls_ && failed_in_a_row_ == 0))
    return missed_in_a_row_ == 0 ? Finding::sound : Finding::undecided;
  const bool are_many = failed_ >= kLeastFailures ||
                        (failed_in_a_row_ >= kLeastFailuresInARow && last_failure_ - first_failure_ >= kLeastFault);
  const bool is_present = good_in_a_row_ == 0 || calm_for < 1s;
  return are_many && is_present && 100 * failed_ >= kFailingPercent * calls_ && now - first_failure_ >= kLeastFault
             ? Finding::failing
             : Finding::undecided;
}

}  // namespace sluice::gateway
