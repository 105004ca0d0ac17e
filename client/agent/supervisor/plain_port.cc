#include "client/agent/supervisor/plain_port.h"

#include <fmt/format.h>

namespace sluice::agent {
namespace {

constexpr std::chrono::seconds kUsualPortWait{3}, kTakenPortWait{10}, kPortWaitAlone{20}, kLongestPortWait{600};
/// The first pause also outlasts the survey's memory of the last run's port.
constexpr std::chrono::milliseconds kFirstPortPause{50}, kLaterPortPause{250}, kRarePortPause{10'000};

}  // namespace

/// The other process would pass the check, and answer this service's calls. A refusal would break programs that share or
/// inherit their socket, so the program only gets time to fail.
void PlainPort::before_start() {
  is_taken_ = port_ != 0 && survey_.is_taken(port_);
  if (!is_taken_) return obstacle_.clear();
  obstacle_ = fmt::format("another process already listens at the port {}", port_);
  notes_.note(fmt::format(
      "warning: {}, so the instance gets no calls for {} seconds; choose another --port, unless both share it",
      obstacle_, kTakenPortWait.count()));
}

void PlainPort::program_started() {
  takes_calls_ = port_ == 0 || (is_checked_ && !is_taken_);
  started_at_ = Time::clock::now();
  if (!takes_calls_) look_at_ = started_at_ + kFirstPortPause;
}

void PlainPort::drain() {
  takes_calls_ = false;
  look_at_ = Time::max();
  obstacle_.clear();
}

void PlainPort::step(KeptRegistration& /*registration*/) {
  const Time now = Time::clock::now();
  if (now < look_at_) return;
  const auto waited = now - started_at_;
  const bool is_open = survey_.is_open(port_, now);
  is_taken_ = is_taken_ && is_open && waited < kTakenPortWait;
  if (is_taken_) {
    look_at_ = now + kLaterPortPause;
    return;
  }
  if (is_open || is_checked_) {
    takes_calls_ = true;
    look_at_ = Time::max();
    return obstacle_.clear();
  }
  look_at_ = now + (takes_calls_ ? kRarePortPause : waited < kUsualPortWait ? kFirstPortPause : kLaterPortPause);
  if (waited >= kUsualPortWait) obstacle_ = fmt::format("nothing listens at the port {}", port_);
  if (takes_calls_ || waited < kPortWaitAlone) return;
  takes_calls_ = waited >= kLongestPortWait || !survey_.has_working_instance(now).value_or(true);
  if (takes_calls_)
    notes_.note(
        fmt::format("{}, but the instance gets calls from now on; with --check tcp it gets them only while the "
                    "broker reaches that port",
                    obstacle_));
}

}  // namespace sluice::agent
