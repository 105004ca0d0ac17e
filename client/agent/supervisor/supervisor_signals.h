// Takes the signals of a supervisor, and says what they mean for its copies.
//
// Invariant: the signals stay blocked until the process ends. Owner: the supervisor, on the main thread.
#pragma once

#include <chrono>
#include <csignal>
#include <cstdint>

namespace sluice::agent {

class SupervisorSignals {
 public:
  enum class Meaning : std::uint8_t { nothing, child, stop, pass_on };
  struct Signal {
    Meaning meaning = Meaning::nothing;
    int number = 0;
    pid_t sender = 0;
    bool from_terminal = false;  ///< a program in the foreground has got it, too
  };

  /// With `in_foreground`, the program runs in our place, and job control applies to both.
  explicit SupervisorSignals(bool in_foreground);
  /// `keeper` is that of such a program.
  Signal await(std::chrono::milliseconds limit, pid_t keeper) const;

 private:
  Meaning meaning_of(const siginfo_t& info) const;

  const bool in_foreground_;
  sigset_t awaited_{};
  bool ends_with_terminal_ = false;
};

}  // namespace sluice::agent
