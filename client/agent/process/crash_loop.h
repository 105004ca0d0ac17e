// Says whether a program that starts again and again is in a crash loop. Pure. Owner: the program's supervisor.
//
// Invariant: a loop lasts through the runs between its crashes. It ends only with a run that is much longer than those.
#pragma once

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

namespace sluice::agent {

class CrashLoop {
 public:
  using Span = std::chrono::nanoseconds;

  /// The program has ended by itself. Some workers do that with the status 0 after a number of jobs, which is no crash.
  void ended_after(Span run, bool has_succeeded, std::string how) {
    if (has_succeeded && run >= kOrderlyRun) return forget();
    if (run >= kLongestProof && crashes_ < kCrashes) forget();
    crashes_ = std::min(crashes_ + 1, kCrashes);
    // The first run may have served for long, and says nothing about the later ones.
    if (crashes_ > 1) longest_ = std::max(longest_, run);
    last_ = std::move(how);
  }
  /// The present run is ready for calls, and has lasted so long.
  void works_after(Span run) {
    if (crashes_ == kCrashes && run >= std::clamp(3 * longest_, kShortestProof, kLongestProof)) forget();
  }
  /// How the last run of the loop has ended. Empty: there is no loop.
  std::string report() const { return crashes_ == kCrashes ? last_ : ""; }

 private:
  static constexpr int kCrashes = 3;
  static constexpr Span kOrderlyRun = std::chrono::seconds(10), kShortestProof = std::chrono::seconds(20),
                        kLongestProof = std::chrono::minutes(5);

  void forget() {
    crashes_ = 0;
    longest_ = {};
  }

  int crashes_ = 0;
  Span longest_{0};
  std::string last_;
};

}  // namespace sluice::agent
