// The rules that compare the calls of a new version with those of the other versions. Pure. Owner: `sluice rollout`.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace sluice::cli::rollout {

struct Tally {
  std::uint64_t calls = 0, failed = 0;  ///< of the calls that have ended
  std::uint64_t slow = 0;               ///< they took gateway::kUnansweredAfterMs or longer
  std::uint64_t unanswered = 0;         ///< they have waited that long, and have not ended
  std::uint64_t refused = 0;            ///< the answer blames the caller, as a status of 4xx does
};

/// The calls that one source of evidence has seen.
struct Comparison {
  Tally fresh, old;
  Comparison since(const Comparison& earlier) const;
};
/// By the name of the source. One call may be in several sources, so each is judged alone.
using Findings = std::map<std::string, Comparison>;

/// The lower end of Wilson's score interval with z = 3. It is 0 without calls.
double least_rate(std::uint64_t hits, std::uint64_t calls);

enum class Verdict : std::uint8_t {
  sound,     ///< the rates of failures and refusals are within the tolerance
  doubtful,  ///< one is higher, which may be chance
  failing,
  hanging,
  refusing,  ///< its share of refused calls is far above the old one
};
/// `tolerance` is a share of all calls: 0.01 is 1 %.
Verdict judge(const Comparison& seen, double tolerance);

/// Whether chance can't explain the distance between the version's share of the calls and its weight.
bool is_far_from_weight(const Comparison& seen, std::uint32_t percent);

}  // namespace sluice::cli::rollout
