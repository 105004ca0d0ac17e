// A few threads that share many pieces of work. The verb's own thread meanwhile shows progress and waits for Ctrl-C.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>

#include "client/cli/base/terminal.h"

namespace sluice::cli {

class Crew {
 public:
  Crew(const Interrupt& interrupt, Progress& progress) : interrupt_(interrupt), progress_(progress) {}

  /// Calls `work` with each number from 0 to `count` - 1, once, on several threads at a
  /// time. After stopped() it begins no more of them. Returns when all calls have ended.
  void run(std::size_t count, const std::function<void(std::size_t)>& work);
  /// Whether a signal came, or stop() was called. Work in progress then ends soon.
  bool stopped() const { return stop_ || interrupt_.raised(); }
  void stop() { stop_ = true; }
  /// Begins no further piece of work. Those in progress continue.
  void begin_no_more() { no_more_ = true; }
  bool goes_on() const { return !stopped() && !no_more_; }
  /// Adds to the figures in the progress line.
  void did(std::uint64_t records, std::uint64_t bytes) {
    records_ += records;
    bytes_ += bytes;
  }

 private:
  const Interrupt& interrupt_;
  Progress& progress_;
  std::atomic<bool> stop_ = false, no_more_ = false;
  std::atomic<std::uint64_t> records_ = 0, bytes_ = 0;
};

}  // namespace sluice::cli
