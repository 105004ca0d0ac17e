// A timer that ends with its owner. Clearing it or moving it to a later time costs nothing, so each request may do that.
// Thread safety: the clock's thread.
#pragma once

#include <utility>

#include "protocol/base/clock.h"

namespace sluice {

class Deadline {
 public:
  /// `passed` may destroy this object, as its last step.
  Deadline(Clock& clock, UniqueFunction<void()> passed) : clock_(clock), passed_(std::move(passed)) {}
  Deadline(const Deadline&) = delete;
  Deadline& operator=(const Deadline&) = delete;
  ~Deadline() { disarm(); }

  void set(Nanos from_now) {
    due_ = clock_.steady() + from_now;
    if (timer_ == 0 || due_ < armed_for_) arm();
  }
  void clear() { due_ = SteadyTime::max(); }
  bool is_set() const { return due_ != SteadyTime::max(); }

 private:
  void disarm() {
    if (timer_ != 0) clock_.cancel(std::exchange(timer_, 0));
  }
  void arm() {
    disarm();
    armed_for_ = due_;
    timer_ = clock_.call_at(due_, [this] {
      timer_ = 0;
      if (!is_set()) return;
      if (due_ > armed_for_) return arm();
      clear();
      passed_();
    });
  }

  Clock& clock_;
  UniqueFunction<void()> passed_;
  SteadyTime due_ = SteadyTime::max(), armed_for_{0};
  Clock::TimerId timer_ = 0;
};

}  // namespace sluice
