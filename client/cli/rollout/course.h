// The steps of a rollout. It is told what was seen and when, and says what to do.
//
//   deployment --> wait for instances --> raise the share --> judge the step --> done
//                          ^----------------------------------------'
//
// Invariants: a step begins when the split's row shows it, so a lost write does no harm. The calls are also judged while
// the rollout waits for instances or for a check. Time without a broker does not count for a step.
// Pure. Owner: `sluice rollout`.
#pragma once

#include <deque>
#include <set>

#include "client/cli/rollout/health.h"
#include "client/cli/rollout/verdict.h"
#include "protocol/base/clock.h"

namespace sluice::cli::rollout {

struct Rules {
  std::vector<std::uint32_t> steps = {5, 25, 50, 100};  ///< they rise
  Millis each = std::chrono::minutes(2), patience = std::chrono::minutes(15);
  std::uint64_t min_calls = 100;
  double tolerance = 0.01;
  bool has_check = false;
  Millis settle{0};  ///< the first step waits so long for the late evidence of an earlier rollout
};

struct Sight {
  std::uint32_t percent = 0;  ///< in the split's row
  std::vector<Instance> instances = {};
  Findings findings = {};  ///< the calls that have ended only grow
  bool is_deployed = true;
  std::optional<SteadyTime> checked_at = {};  ///< the start of the last check that has passed
};

struct Ending {
  enum class Kind : std::uint8_t { done, back, undecided, interrupted, no_old_instances };
  Kind kind = Kind::done;
  std::string reason = {};
  std::string source = {};   ///< the evidence whose failed calls are the reason
  std::string stray = {};    ///< the version that was deployed in the place of the expected one
  bool of_refusals = false;  ///< the calls in `source` were refused, and have not failed
};

struct Orders {
  std::vector<std::string> notes = {};
  std::optional<std::string> passed = {};  ///< the present step has just passed, with these figures
  std::optional<std::uint32_t> raise_to = {};
  bool wants_check = false;
  std::optional<Ending> ending = {};
};

class Course {
 public:
  /// It continues at the step of `rollout`.
  Course(Rules rules, RolloutState rollout, const std::vector<Instance>& instances, SteadyTime now);

  Orders look(const Sight& sight, SteadyTime now);
  /// The broker has not answered.
  Orders miss(SteadyTime now);

 private:
  void begin_step(const Sight& sight, SteadyTime now);
  std::optional<Ending> judge_instances(const Sight& sight);
  std::optional<Ending> judge_calls(const Findings& findings, SteadyTime now);
  // These two return what the rollout waits for.
  std::string try_to_pass(const Sight& sight, SteadyTime now, Orders& orders);
  std::string try_to_raise(const Sight& sight, SteadyTime now, Orders& orders) const;
  void warn(const Findings& findings, Orders& orders);
  std::string refusals_of(const Comparison& seen) const;
  std::string figures_of(const Comparison& seen) const;

  const Rules rules_;
  RolloutState rollout_;
  const std::size_t old_count_;
  const std::string old_name_;
  std::set<std::string> first_versions_;
  Health health_;
  bool has_passed_;     ///< the present step; the step of 0 % needs no verdict
  SteadyTime since_;    ///< the start of the step, or of the wait for the next one
  SteadyTime over_at_;  ///< the step can pass from then on
  SteadyTime looked_at_, told_at_;
  Findings before_step_;
  Findings of_earlier_share_;  ///< it also has the step's first seconds, in which reports of the last step arrive
  std::deque<std::pair<SteadyTime, Findings>> recent_;
  std::set<std::string> warned_;  ///< in this step
};

}  // namespace sluice::cli::rollout
