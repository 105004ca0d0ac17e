// The load for `sluice bench`: the times at which messages are due, and the latencies from there.
//
// Open loop: message n is due at start + n / rate, whatever happened to earlier messages.
// Its latency counts from that time. So a stall of the broker (or of this program) adds to
// the latency of all messages that were due meanwhile: no coordinated omission. Without a
// rate, a message is due when it can be sent. Latencies then only show the length of queues.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "client/cli/base/session.h"
#include "protocol/base/histogram.h"

namespace sluice::cli {

using BenchClock = std::chrono::steady_clock;

/// Nanoseconds since the load began.
using LoadTime = std::uint64_t;

class Schedule {
 public:
  /// `rate` is the number of messages a second; 0 = as fast as possible.
  explicit Schedule(double rate) : rate_(rate) {}
  bool open_loop() const { return rate_ > 0; }
  /// The time when message `nth`, from 0, is due. Only in open loop.
  LoadTime due(std::uint64_t nth) const { return static_cast<LoadTime>(static_cast<double>(nth) * 1e9 / rate_); }
  double rate() const { return rate_; }

 private:
  double rate_;
};

/// The latencies since the end of the warm-up. One thread at a time.
class Latencies {
 public:
  explicit Latencies(LoadTime warm_up) : warm_up_(warm_up) {}
  void record(LoadTime due, LoadTime now);
  std::uint64_t count() const { return histogram_->count(); }
  /// The time from the end of the warm-up to the last recorded message.
  double seconds() const { return last_ > warm_up_ ? static_cast<double>(last_ - warm_up_) / 1e9 : 0; }
  double quantile_us(double q) const;
  double mean_us() const {
    return count() == 0 ? 0 : static_cast<double>(histogram_->sum()) / static_cast<double>(count()) / 1e3;
  }
  double least_us() const { return count() == 0 ? 0 : static_cast<double>(least_) / 1e3; }
  double most_us() const { return static_cast<double>(most_) / 1e3; }

 private:
  const LoadTime warm_up_;
  const std::unique_ptr<FineHistogram> histogram_ = std::make_unique<FineHistogram>();
  LoadTime last_ = 0;
  std::uint64_t least_ = UINT64_MAX, most_ = 0;
};

/// One run: sends the messages that are due until its time is over, or a signal comes.
class Load {
 public:
  Load(Schedule schedule, double warm_up_s, double seconds, const Interrupt& interrupt, Progress& progress)
      : schedule_(schedule),
        warm_up_(static_cast<LoadTime>(warm_up_s * 1e9)),
        end_(static_cast<LoadTime>((warm_up_s + seconds) * 1e9)),
        interrupt_(interrupt),
        progress_(progress),
        lateness_(warm_up_) {}

  /// Calls `send` with the time at which each message is due. `send` may block, and ends the run by returning false.
  void run(const std::function<bool(LoadTime due)>& send, std::size_t message_bytes);
  LoadTime now() const {
    return static_cast<LoadTime>(
        std::chrono::duration_cast<std::chrono::nanoseconds>(BenchClock::now() - start_).count());
  }
  LoadTime warm_up() const { return warm_up_; }
  /// The number of messages for which `send` returned true.
  std::uint64_t sent() const { return sent_; }
  /// The delays of this program itself when it sent messages.
  const Latencies& lateness() const { return lateness_; }

 private:
  const Schedule schedule_;
  const LoadTime warm_up_, end_;
  const Interrupt& interrupt_;
  Progress& progress_;
  const BenchClock::time_point start_ = BenchClock::now();
  std::uint64_t sent_ = 0;
  Latencies lateness_;
};

}  // namespace sluice::cli
