// A change in two steps. With `"plan": true`, a call returns its effects and an `expect`, and changes nothing. A call with
// that `expect` makes the change only if the plan still holds, and otherwise gets 409 with a new plan. A call with neither
// makes the change at once.
//
// `expect` has a hash of the state that the plan depends on, and the offsets that it has chosen. The end of a busy topic
// moves all the time, so the change takes these offsets and does not look them up again.
#pragma once

#include "broker/http/api/api_call.h"

namespace sluice::broker {

struct Plan {
  /// Reads `plan` and `expect`.
  explicit Plan(Arguments& given) : only_plans(given.flag("plan")), expected(given.optional_text("expect")) {}

  /// Adds a fact that must not change. The arguments of the call are such facts, too.
  void depends_on(std::string_view fact);
  /// Takes the offsets of `expect`, if that is of this state and has as many. Call it behind the last depends_on().
  void choose(std::vector<std::int64_t> proposed);
  /// Returns true if the change is to be made. Otherwise the call has been answered.
  bool goes_ahead(ApiCall& call) const;
  /// Answers after the change. `more` has further members.
  void report(ApiCall& call, const Result<void>& outcome, std::initializer_list<JsonText::Member> more = {}) const;

  const bool only_plans;
  const std::optional<std::string> expected;
  std::vector<std::string> effects = {};
  std::string command = {};  ///< that does the same
  std::vector<std::int64_t> offsets = {};
  bool is_logged = false;  ///< no table records who makes this change

 private:
  std::string expect() const;
  JsonText json(bool is_done) const;

  std::string state_hash_;
};
using PlanPtr = std::shared_ptr<Plan>;

/// `sluice queue VERB NAME FLAGS`. Each flag begins with a space.
std::string queue_command(std::string_view verb, std::string_view name, std::string_view flags = {});

/// Where the positions of a group, or the start of a topic, are to go: `to` is start or end, or one of the others is given.
struct Target {
  explicit Target(Arguments& given);
  /// As `sluice` takes it.
  std::string text() const;
  /// Finds the offset in each partition, within its log. An error answers the call instead.
  void look_up(
      const ApiCallPtr& call, const std::vector<std::pair<std::string, std::int32_t>>& partitions,
      UniqueFunction<void(std::vector<std::int64_t> offsets, std::vector<PartitionFigures> ranges)> then) const;

  std::optional<std::string> to;
  std::optional<std::int64_t> time_ms, offset;
};

}  // namespace sluice::broker
