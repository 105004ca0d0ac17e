#include "client/agent/xds/followed_service.h"

#include <fmt/format.h>

#include "client/agent/xds/loop_signal.h"
#include "protocol/base/shell_word.h"

namespace sluice::agent::xds {
namespace {

/// gRPC takes a resource for missing after 15 s.
constexpr std::chrono::seconds kLongestFirstList{10};
/// The plain endpoints are there before the route leads to them, and they stay while the peer moves away.
constexpr std::chrono::seconds kBeforePlaintext{2}, kAfterPlaintext{5};
constexpr std::chrono::seconds kLookUpEvery{5};

/// A right often follows soon after its refusal. Later attempts are rarer, because the broker counts each one.
std::chrono::seconds pause_after(unsigned failures) { return std::chrono::seconds(failures <= 60 ? 1 : 5); }

}  // namespace

FollowedService::FollowedService(const Context& context, std::string name)
    : context_(context),
      name_(std::move(name)),
      first_list_(*context.loop,
                  [this] {
                    tell(told_state_, fmt::format("calls to {} fail until the broker lists its instances", name_));
                    publish();
                  }),
      next_attempt_(*context.loop, [this] { follow(); }),
      next_look_up_(*context.loop, [this] { look_up(); }),
      handover_(*context.loop, [this] {
        if (destination_.tls) destination_.plain.clear();
        destination_.leaves_mesh = false;
        publish();
      }) {
  first_list_.set(kLongestFirstList);
  follow();
}

/// A Service that has failed never resumes, so each attempt makes a new one.
void FollowedService::follow() {
  following_.renew();
  service_ = context_.client.service(name_);
  service_.on_change(loop_signal(context_.loop, following_.guard([this] { take_change(); })));
}

void FollowedService::take_change() {
  if (const auto failure = service_.failure()) return take_failure(*failure);
  take_list();
}

void FollowedService::take_failure(const Error& failure) {
  following_.renew();
  if (failure.code != ErrorCode::invalid_argument) next_attempt_.set(pause_after(++failures_));
  host_names_.clear();
  destination_ = {};
  if (failure.code == ErrorCode::unauthorized)
    destination_.refusal = fmt::format(
        "the user {} may not call {}. If that name is right, an administrator permits it with: sluice auth allow {} "
        "--call {}",
        context_.user, name_, shell_word(context_.user), shell_word(name_));
  tell(told_state_, destination_.refusal.empty() ? fmt::format("calls to {} fail: {}", name_, failure.message)
                                                 : destination_.refusal);
  publish();
}

void FollowedService::look_up() {
  looking_up_.renew();
  if (host_names_.empty()) return hosts_.clear();
  context_.resolver->resolve(host_names_, looking_up_.guard([this](HostAddresses found) {
    next_look_up_.set(kLookUpEvery);
    if (found == hosts_) return;
    hosts_ = std::move(found);
    take_list();
  }));
}

void FollowedService::take_list() {
  const ServiceSnapshot now = service_.snapshot();
  if (!now.known) return;
  if (auto names = host_names_of(now); names != host_names_) {
    host_names_ = std::move(names);
    next_look_up_.set({});
  }
  if (first_list_.is_set() && !host_names_.empty() && hosts_.empty()) return;

  const bool tls = now.tls();
  Parts found = parts_of(now, tls, hosts_, context_.upstreams);
  tell(told_address_, std::move(found.left_out));
  if (found.parts.empty())
    tell(told_state_, fmt::format("{} has no instance that takes calls. See: sluice mesh status", name_));
  else if (!tls)
    tell(told_state_, fmt::format("calls to {} go in plaintext, because {}. See: sluice mesh status", name_,
                                  now.policy.mesh == MeshPolicy::off ? "its policy has --mesh off"
                                                                     : "it has instances outside the mesh"));
  else if (!told_state_.empty())
    tell(told_state_, fmt::format("calls to {} now go through the mesh", name_));

  failures_ = 0;
  if (std::exchange(destination_.tls, tls) != tls) {
    destination_.leaves_mesh = !tls && !destination_.mesh.empty();
    handover_.set(tls ? kAfterPlaintext : kBeforePlaintext);
  }
  if (!tls) destination_.mesh = parts_of(now, true, hosts_, context_.upstreams).parts;
  (tls ? destination_.mesh : destination_.plain) = std::move(found.parts);
  destination_.policy = now.policy;
  destination_.refusal.clear();
  publish();
}

void FollowedService::publish() {
  first_list_.clear();
  context_.changed(name_, destination_);
}

void FollowedService::tell(std::string& last, std::string line) const {
  if (!line.empty() && line != last) context_.note(line);
  last = std::move(line);
}

}  // namespace sluice::agent::xds
