// A SpinGuess says whether the loop should look for work for a while before it sleeps. It learns this from whether work
// came in time recently. A loop's waits often alternate and differ: a client's next request comes at once, but the disk
// takes its time. So it learns separately for each outcome of the last waits, as processors predict branches (Yeh and
// Patt, "Two-level adaptive training branch prediction", 1991). It learns only from waits in which the loop spun,
// because sleep makes each wait longer. So the loop also spins in one of some tens of waits where that does not pay.
// Owner: EventLoop. One thread.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace sluice::broker {

class SpinGuess {
 public:
  /// The answer for the next wait. It stays the same until waited().
  bool spins() const { return spins_; }

  /// A wait has ended. `in_time`: it was no longer than the loop would spin.
  void waited(bool in_time) {
    Context& context = contexts_[last_];
    if (spins_) context.found = static_cast<std::uint8_t>((3 * context.found + (in_time ? kAlways : 0)) / 4);
    last_ = (last_ << 1 | static_cast<std::size_t>(in_time)) % contexts_.size();
    Context& next = contexts_[last_];
    spins_ = next.found >= kAlways / 2 || ++next.slept == kSleptBetween;
    if (spins_) next.slept = 0;
  }

 private:
  static constexpr std::uint8_t kAlways = 64;
  static constexpr std::uint8_t kSleptBetween = 61;  // odd, so that alternating waits are all tried
  struct Context {
    std::uint8_t found = kAlways;  ///< how often work came in time, out of kAlways; a moving average
    std::uint8_t slept = 0;        ///< waits since the loop last spun
  };
  std::array<Context, 4> contexts_;  // by whether the last two waits ended in time
  std::size_t last_ = 3;
  bool spins_ = true;
};

}  // namespace sluice::broker
