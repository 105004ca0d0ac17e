// Limits the work of regular expressions, because one thread serves all queries. Pure.
//
// RE2 takes at most one step for each instruction of its program and each byte of the text.
#pragma once

#include <cstddef>

namespace sluice::broker {

class MatchBudget {
 public:
  static constexpr std::size_t kStepsAQuery = 10'000'000;

  explicit MatchBudget(std::size_t steps = kStepsAQuery) : steps_(steps) {}
  void add(std::size_t steps) { steps_ += steps; }
  /// Returns whether the match may run. After one refusal, none may.
  bool pays(int instructions, std::size_t text_bytes) {
    const std::size_t steps = static_cast<std::size_t>(instructions) * (text_bytes + 1);
    is_spent_ |= steps > steps_;
    if (!is_spent_) steps_ -= steps;
    return !is_spent_;
  }
  bool is_spent() const { return is_spent_; }

 private:
  std::size_t steps_;
  bool is_spent_ = false;
};

}  // namespace sluice::broker
