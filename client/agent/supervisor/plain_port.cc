#include "client/agent/supervisor/plain_port.h"

#include <fmt/core.h>

namespace sluice::agent {
namespace {

constexpr std::chrono::seconds kUsualPortWait{3}, kPortWaitAlone{20}, kLongestPortWait{600};
/// The first pause also outlasts the survey's memory of the last run's port.
constexpr std::chrono::milliseconds kFirstPortPause{50}, kLaterPortPause{250}, kRarePortPause{10'000};

}  // namespace

void PlainPort::program_started() {
  takes_calls_ = port_ == 0;
  started_at_ = Time::clock::now();
  if (port_ != 0) look_at_ = started_at_ + kFirstPortPause;
}

void PlainPort::drain() {
  takes_calls_ = false;
  look_at_ = Time::max();
  obstacle_.clear();
}

void PlainPort::step(KeptRegistration& /*registration*/) {
  const Time now = Time::clock::now();
  if (now < look_at_) return;
  if (survey_.is_open(port_, now)) {
    takes_calls_ = true;
    look_at_ = Time::max();
    return obstacle_.clear();
  }
  const auto waited = now - started_at_;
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
