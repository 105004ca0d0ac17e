#include "client/cli/bench/load.h"

#include <algorithm>
#include <thread>

namespace sluice::cli {

namespace {
constexpr LoadTime kLongestSleep = 50'000'000;  ///< short enough to notice a signal
}

void Latencies::record(LoadTime due, LoadTime now) {
  if (due < warm_up_) return;
  const std::uint64_t took = now > due ? now - due : 0;
  histogram_->record(took);
  least_ = std::min(least_, took);
  most_ = std::max(most_, took);
  last_ = std::max(last_, now);
}

double Latencies::quantile_us(double q) const {
  if (count() == 0) return 0;
  // The histogram's value is at most a thousandth too large. Limit it to the largest measured one.
  return static_cast<double>(std::min(histogram_->quantile(q), most_)) / 1e3;
}

void Load::run(const std::function<bool(LoadTime due)>& send, std::size_t message_bytes) {
  while (!interrupt_.raised()) {
    LoadTime time = now();
    progress_.update(sent_, sent_ * message_bytes);
    if (schedule_.open_loop()) {
      const LoadTime due = schedule_.due(sent_);
      if (due >= end_) return;
      if (time < due) {
        std::this_thread::sleep_for(std::chrono::nanoseconds(std::min(due - time, kLongestSleep)));
        continue;
      }
      lateness_.record(due, time);
      time = due;
    } else if (time >= end_) {
      return;
    }
    if (!send(time)) return;
    ++sent_;
  }
}

}  // namespace sluice::cli
