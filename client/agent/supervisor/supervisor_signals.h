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
  };

  SupervisorSignals();
  Signal await(std::chrono::milliseconds limit) const;

 private:
  Meaning meaning_of(const siginfo_t& info) const;

  sigset_t awaited_{};
  bool ends_with_terminal_ = false;
};

}  // namespace sluice::agent
