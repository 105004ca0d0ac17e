#include "broker/http/health.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace sluice::broker {

Health::Health(Clock& clock, std::vector<AskShard> shards) : clock_(clock), shard_count_(shards.size()) {
  for (AskShard& ask : shards) loops_.push_back({std::move(ask)});
}

Health::~Health() {
  for (const auto& look : looks_) clock_.cancel(look->timer);
}

void Health::live(UniqueFunction<void(Verdict)> done) {
  if (phase_ < Phase::serving) return done({true, "live: the broker starts", {}});
  if (phase_ == Phase::ending) return done({true, "live: the broker ends", {}});
  look([this, done = std::move(done)]() mutable { done(judge(false)); });
}

void Health::ready(UniqueFunction<void(Verdict)> done) {
  if (phase_ == Phase::starting) return done({false, "not ready: the broker starts, and reads its data", {}});
  if (phase_ < Phase::serving) return done({false, "not ready: the node waits for the other nodes of its cluster", {}});
  if (phase_ == Phase::ending) return done({false, "not ready: the broker ends", {}});
  look([this, done = std::move(done)]() mutable { done(judge(true)); });
}

void Health::look(UniqueFunction<void()> done) {
  const auto look = looks_.emplace_back(std::make_shared<Look>());
  look->done = std::move(done);
  look->timer = clock_.call_after(kPatience, [this, look] {
    std::erase(looks_, look);
    look->done();
  });
  for (std::size_t nth = 0; nth < loops_.size(); ++nth) {
    if (loops_[nth].since) continue;
    loops_[nth].since = clock_.steady();
    loops_[nth].ask([this, alive = std::weak_ptr(alive_), nth](bool led) {
      if (!alive.expired()) answered(nth, led);
    });
  }
}

void Health::answered(std::size_t loop, bool led) {
  loops_[loop].since.reset();
  loops_[loop].led = led;
  if (std::ranges::any_of(loops_, [](const Asked& other) { return other.since.has_value(); })) return;
  for (const auto& look : std::exchange(looks_, {})) {
    clock_.cancel(look->timer);
    look->done();
  }
}

bool Health::is_stuck(const Asked& loop) const { return loop.since && clock_.steady() - *loop.since >= kStuckAfter; }

/// A shard that is late but not stuck counts as it did at its last answer. So a busy machine does not become unready.
Health::Verdict Health::judge(bool with_leaders) const {
  Verdict verdict{true, with_leaders ? "ready" : "live", {}};
  const auto blame = [&](std::string reason) {
    if (std::exchange(verdict.good, false))
      verdict.reason = fmt::format("not {}: {}", with_leaders ? "ready" : "live", reason);
  };
  const auto stuck_for = [this](const Asked& loop) {
    return std::chrono::duration_cast<std::chrono::seconds>(clock_.steady() - *loop.since).count();
  };
  for (std::size_t nth = 0; nth < shard_count_; ++nth) {
    const Asked& shard = loops_[nth];
    const char* state = member_ ? "its loop turns" : "its loop turns and its groups are led";
    if (is_stuck(shard)) {
      blame(fmt::format("the loop of shard {} has not turned for {} s", nth, stuck_for(shard)));
      state = "its loop does not turn";
    } else if (!shard.led.value_or(true) && member_) {
      if (with_leaders) blame("some replicas have not been in sync since the start, or the disk takes no writes");
    } else if (!shard.led.value_or(true)) {
      if (with_leaders) blame(fmt::format("shard {} has groups without a leader", nth));
      state = "it has groups without a leader";
    }
    verdict.details.push_back(fmt::format("shard {}: {}", nth, state));
  }
  if (loops_.size() > shard_count_ && is_stuck(loops_.back())) {
    blame(fmt::format("the platform's loop, which serves HTTP and DNS, has not turned for {} s",
                      stuck_for(loops_.back())));
    verdict.details.emplace_back("platform: its loop does not turn");
  }
  return verdict;
}

}  // namespace sluice::broker
