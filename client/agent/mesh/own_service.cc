#include "client/agent/mesh/own_service.h"

#include <fmt/format.h>

#include "client/agent/mesh/repeated_probe.h"

namespace sluice::agent {
namespace {

constexpr std::chrono::seconds kWaitForPolicy{2}, kWritePolicyAgain{5}, kLongestSettlePause{30};
constexpr std::chrono::milliseconds kLookAtWriteEvery{10};
constexpr char kAllInside[] = "all instances are in the mesh";

bool is_plain_instance(const Instance& one) {
  return one.state != InstanceState::down && !one.endpoints.empty() && called_endpoint(one, true) == nullptr;
}

}  // namespace

OwnService::OwnService(const Notes& notes, const MeshPlan& plan, const Client& client)
    : notes_(notes), plan_(plan), client_(client), service_(client.service(plan.service)), host_(plan.host) {
  service_.on_change([has_changed = has_changed_] {
    *has_changed = true;
    wake_main_thread();
  });
}

void OwnService::step(const std::string& key) {
  if (writing_ && writing_->ready()) take_answer();
  if (!has_changed_->exchange(false) && key == key_) return;
  key_ = key;
  const auto failure = service_.failure();
  // A rule that denies `call` also hides the service from its own servers, so the broker has to decide.
  if (failure && failure->code == ErrorCode::unauthorized) {
    is_plaintext_ = false;
    wanted_ = PolicyWrite{.comment = kAllInside, .settles_mesh = true};
    return;
  }
  if (failure && !std::exchange(has_complained_, true))
    notes_.note(fmt::format("cannot follow the policy of {}, so this agent never sets --mesh on: {}", plan_.service,
                            visible(failure->message)));
  const ServiceSnapshot now = service_.snapshot();
  const auto own = std::ranges::find(now.instances, key, &Instance::key);
  const Endpoint* const endpoint = own == now.instances.end() ? nullptr : called_endpoint(*own, true);
  is_listed_ = endpoint != nullptr;
  if (endpoint != nullptr) host_ = endpoint->host;
  is_off_ = now.policy.mesh == MeshPolicy::off;
  is_plaintext_ = is_listed_ && !now.tls();
  has_warned_ &= is_plaintext_;
  wanted_.reset();
  if (!is_listed_ || now.policy.mesh != MeshPolicy::unset || std::ranges::any_of(now.instances, is_plain_instance))
    return;
  wanted_ = PolicyWrite{now.policy, now.policy_revision, kAllInside};
  wanted_->policy.mesh = MeshPolicy::on;
}

void OwnService::take_answer() {
  const auto written = std::exchange(writing_, std::nullopt)->get();
  if (written)
    notes_.note(fmt::format("all instances of {} are in the mesh, so its policy is now --mesh on", plan_.service));
  const bool is_overtaken = written || written.error().code == ErrorCode::conflict;
  if (!is_overtaken && !std::exchange(has_complained_, true))
    notes_.note("cannot store the policy --mesh on, and goes on trying: " + visible(written.error().message));
  // The new policy reaches us in a moment.
  write_at_ = Steady::now() + (is_overtaken ? std::chrono::seconds(1) : kWritePolicyAgain);
  if (!wanted_ || !wanted_->settles_mesh) return;
  // This agent hears of no change, so it has to ask again.
  settle_pause_ = std::min(2 * settle_pause_, kLongestSettlePause);
  write_at_ = written ? Steady::time_point::max() : Steady::now() + settle_pause_;
}

bool OwnService::settle_policy() {
  if (!wait_until_) wait_until_ = Steady::now() + kWaitForPolicy;
  if (wanted_ && !writing_ && (wanted_->settles_mesh || !service_.stale()) && Steady::now() >= write_at_)
    writing_ = client_.admin().write_policy(plan_.service, *wanted_);
  if (is_listed_ && !wanted_) wait_until_ = Steady::time_point();
  return Steady::now() >= *wait_until_;
}

void OwnService::warn_of_plaintext() {
  // It checks each time, because the program may have started again at another address.
  const bool is_missed = is_plaintext_ && plan_.mode == Mode::envoy && bind_error(host_, plan_.port) == 0;
  unreachable_ = is_missed ? "nothing listens at " + address_text(host_, plan_.port) : "";
  if (!is_plaintext_ || std::exchange(has_warned_, true)) return;
  std::string harm;
  if (plan_.mode != Mode::envoy) harm = ", and this instance gets no calls";
  if (is_missed) harm = ", and cannot reach this instance, because " + unreachable_;
  if (is_off_ || !harm.empty())
    notes_.note(
        fmt::format("warning: {1}, so its callers use plaintext{2}; `sluice service policy {0} --mesh on` sends all "
                    "calls to the instances in the mesh",
                    plan_.service,
                    is_off_ ? "the policy of " + plan_.service + " is --mesh off"
                            : plan_.service + " has instances outside the mesh",
                    harm));
}

Steady::time_point OwnService::due_at() const {
  return writing_ ? Steady::now() + kLookAtWriteEvery : Steady::time_point::max();
}

}  // namespace sluice::agent
