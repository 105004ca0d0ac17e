#include "client/cli/rollout/verdict.h"

#include <algorithm>
#include <cmath>

namespace sluice::cli::rollout {
namespace {

constexpr std::uint64_t kFewestFailures = 3;
/// Callers cause refusals, too, and their mix changes. So these have a wider tolerance than failures.
constexpr double kRefusalTolerance = 0.1;
constexpr double kUnknownRefusals =
    0.5;  ///< the share that the old versions are taken to refuse while they have no calls

double rate_of(std::uint64_t hits, std::uint64_t calls) {
  return calls == 0 ? 0 : static_cast<double>(hits) / static_cast<double>(calls);
}

Tally tally_since(const Tally& now, const Tally& earlier) {
  return {now.calls - earlier.calls, now.failed - earlier.failed, now.slow - earlier.slow, 0,
          now.refused - earlier.refused};
}

}  // namespace

Comparison Comparison::since(const Comparison& earlier) const {
  return {tally_since(fresh, earlier.fresh), tally_since(old, earlier.old)};
}

double least_rate(std::uint64_t hits, std::uint64_t calls) {
  constexpr double kZ = 3;
  if (hits == 0) return 0;
  const auto k = static_cast<double>(hits), n = static_cast<double>(calls);
  return (k + kZ * kZ / 2 - kZ * std::sqrt(k * (n - k) / n + kZ * kZ / 4)) / (n + kZ * kZ);
}

Verdict judge(const Comparison& seen, double tolerance) {
  const auto& [fresh, old] = seen;
  const double may_fail = rate_of(old.failed, old.calls) + tolerance;
  if (fresh.failed >= kFewestFailures && least_rate(fresh.failed, fresh.calls) > may_fail) return Verdict::failing;
  // Long polls wait in the old versions, too. A few slow calls only delay the verdict until they have ended.
  const double may_wait = rate_of(old.slow + old.unanswered, old.calls + old.unanswered) + tolerance;
  const std::uint64_t begun = fresh.calls + fresh.unanswered;
  if (fresh.unanswered >= kFewestFailures && fresh.unanswered > fresh.calls &&
      least_rate(fresh.unanswered, begun) > may_wait)
    return Verdict::hanging;
  const double margin = std::max(tolerance, kRefusalTolerance);
  const double usual = old.calls == 0 ? kUnknownRefusals : rate_of(old.refused, old.calls);
  const double most_usual = old.calls == 0 ? usual : 1 - least_rate(old.calls - old.refused, old.calls);
  if (least_rate(fresh.refused, fresh.calls) > most_usual + margin) return Verdict::refusing;
  if (rate_of(fresh.refused, fresh.calls) > usual + margin) return Verdict::doubtful;
  return rate_of(fresh.failed, fresh.calls) > may_fail || rate_of(fresh.unanswered, begun) > may_wait
             ? Verdict::doubtful
             : Verdict::sound;
}

bool is_far_from_weight(const Comparison& seen, std::uint32_t percent) {
  constexpr double kFar = 0.1;
  const std::uint64_t all = seen.fresh.calls + seen.old.calls;
  const double weight = percent / 100.0, most = 1 - least_rate(seen.old.calls, all);
  return least_rate(seen.fresh.calls, all) > weight + kFar || most < weight - kFar || most < weight / 2;
}

}  // namespace sluice::cli::rollout
