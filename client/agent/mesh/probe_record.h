// The rules that turn the findings of a repeated probe into a state, and into the time of its next run. Pure.
// Owner: RepeatedProbe.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace sluice::agent {

struct Finding {
  enum class Kind : std::uint8_t {
    good,
    absent,  ///< nobody listens, so further probes disturb nobody
    silent,  ///< no answer has come in time
    wrong,
  };
  Kind kind = Kind::good;
  std::string problem = {};
  /// The time that is left to the server's certificate, if it is not the newest one.
  std::optional<std::chrono::seconds> old_certificate = {};
};

class ProbeRecord {
 public:
  using Time = std::chrono::steady_clock::time_point;
  using Span = std::chrono::milliseconds;

  explicit ProbeRecord(Span every) : every_(every) {}

  void take(Finding finding, Time now) {
    const bool is_good = finding.kind == Finding::Kind::good;
    misses_ = is_good ? 0 : std::min(misses_ + 1, kMostCountedMisses);
    // A busy machine must not take all instances out at once.
    passes_ = is_good || (passes_ && finding.kind == Finding::Kind::silent && misses_ < kFailingSilences);
    has_passed_ |= is_good;
    pause_ = std::min(finding.kind == last_.kind ? 2 * pause_ : kFirstPause, every_);
    due_at_ = now + (is_good                                 ? every_
                     : finding.kind == Finding::Kind::absent ? std::min(pause_, kLongestAbsentPause)
                                                             : pause_);
    last_ = std::move(finding);
  }
  void hurry() { due_at_ = {}; }

  Time due_at() const { return due_at_; }
  bool passes() const { return passes_; }
  bool has_passed() const { return has_passed_; }
  /// The number of findings since the last good one.
  int misses() const { return misses_; }
  const Finding& last() const { return last_; }

 private:
  static constexpr int kFailingSilences = 3, kMostCountedMisses = 1'000;
  static constexpr Span kFirstPause{25}, kLongestAbsentPause{200};

  Span every_, pause_ = kFirstPause;
  Time due_at_;
  Finding last_;
  int misses_ = 0;
  bool passes_ = false, has_passed_ = false;
};

/// Says when a program has kept an old certificate for too long: for a minute, or for half of its remaining time.
class CertificateLag {
 public:
  /// Returns true once for each lag.
  bool take(std::optional<std::chrono::seconds> old_certificate, ProbeRecord::Time now) {
    using std::chrono::seconds;
    if (!old_certificate)
      warn_at_.reset();
    else if (!warn_at_)
      warn_at_ = now + std::clamp(*old_certificate / 2, seconds(2), seconds(60));
    if (!warn_at_ || now < *warn_at_) return false;
    warn_at_ = ProbeRecord::Time::max();
    return true;
  }

 private:
  std::optional<ProbeRecord::Time> warn_at_;
};

}  // namespace sluice::agent
