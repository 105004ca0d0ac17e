#include "broker/connection/awaited_logins.h"

#include <algorithm>
#include <utility>

#include "broker/connection/connection.h"

namespace sluice::broker {
namespace {

/// Other threads take and free places without telling this one, so it looks.
constexpr Nanos kLookWhilePaused = std::chrono::milliseconds(10), kLookOtherwise = std::chrono::milliseconds(100);
constexpr std::size_t kMostClosedATurn = 64;

}  // namespace

AwaitedLogins::AwaitedLogins(Clock& clock, std::shared_ptr<ConnectionLimit> limit, UniqueFunction<void(bool)> pause)
    : clock_(clock), limit_(std::move(limit)), pause_(std::move(pause)) {
  ++places_.servers;
}

AwaitedLogins::~AwaitedLogins() { --places_.servers; }

void AwaitedLogins::add(Connection& connection) {
  place_.emplace(&connection, entries_.insert(entries_.end(), {&connection, clock_.steady()}));
  ++places_.used;
  pause_or_resume();
  if (paused_ || timer_ == 0) look_after(paused_ ? Nanos(0) : kLookOtherwise);
}

void AwaitedLogins::remove(Connection& connection) {
  entries_.erase(place_.extract(&connection).mapped());
  --places_.used;
  pause_or_resume();
  if (entries_.empty()) clock_.cancel(std::exchange(timer_, 0));
}

std::size_t AwaitedLogins::share() const { return std::max<std::size_t>(places_.max / places_.servers, 1); }

bool AwaitedLogins::has_room() const {
  return places_.used < places_.max && (entries_.size() < share() || places_.starving == (starving_ ? 1U : 0U));
}

void AwaitedLogins::pause_or_resume() {
  const bool paused = !entries_.empty() && !has_room();
  const bool starving = paused && entries_.size() < share();
  if (std::exchange(starving_, starving) != starving) starving ? ++places_.starving : --places_.starving;
  if (std::exchange(paused_, paused) != paused) pause_(paused);
}

void AwaitedLogins::look_after(Nanos delay) {
  clock_.cancel(timer_);
  timer_ = clock_.call_after(delay, [this] { look(); });
}

void AwaitedLogins::look() {
  timer_ = 0;
  std::size_t closed = 0;
  for (; closed < kMostClosedATurn && !entries_.empty(); ++closed) {
    if (clock_.steady() - entries_.front().since >= kLoginTimeout) {
      ++places_.timed_out;
      entries_.front().connection->end_unauthenticated("it has not logged in within 10 s");
    } else if (has_room() || !evict()) {
      break;
    }
  }
  pause_or_resume();
  if (!entries_.empty())
    look_after(closed == kMostClosedATurn ? Nanos(0) : paused_ ? kLookWhilePaused : kLookOtherwise);
}

bool AwaitedLogins::evict() {
  Connection* chosen = nullptr;
  SteadyTime before = clock_.steady() - kLeastOwed + Nanos(1);
  for (const Entry& entry : entries_) {
    if (entry.since >= before) break;  // none of the rest has owed bytes for longer
    const auto owed = entry.connection->owes_bytes_since();
    if (!owed || *owed >= before) continue;
    before = std::max(*owed, entry.since);
    chosen = entry.connection;
  }
  if (chosen == nullptr) return false;
  ++places_.evicted;
  chosen->end_unauthenticated("it does not go on with its login, and too many connections have not logged in");
  return true;
}

}  // namespace sluice::broker
