#include "client/core/platform/standings.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "protocol/base/words.h"
#include "protocol/native/instances.pb.h"
#include "protocol/platform/agent_marks.h"

namespace sluice {
namespace {

constexpr Nanos kStandingConfirmedWithin = std::chrono::milliseconds(500);
constexpr Nanos kLeastRenewalPause = std::chrono::seconds(2), kRenewalLimit = std::chrono::minutes(1);
constexpr std::size_t kMostEndedServices = 100;

/// The agent of `sluice service run` holds the registration. A later standing or registration replaces this one.
void tell_agents_version(Connection& connection, SteadyTime deadline, const auto& own_services) {
  const char* const given = std::getenv(kRunsAsVariable);
  const std::string_view text = given != nullptr ? given : "";
  const std::size_t slash = text.find('/');
  const std::string service = lower_cased(text.substr(0, slash));
  if (slash == std::string_view::npos || own_services.contains(service)) return;
  native::pb::Standing frame;
  frame.set_service(service);
  frame.set_available(true);
  frame.set_version(std::string(text.substr(slash + 1)));
  connection.ask(native::FrameKind::standing, frame, {}, deadline, [](const Result<native::Frame>&) {});
}

}  // namespace

void Standings::serves_on(const ConnectionPtr& connection) {
  if ((connection->welcome().features() & native::kFeatureStandings) == 0) return;
  std::erase_if(served_, [](const Served& one) { return one.connection.expired(); });
  if (std::ranges::any_of(served_, [&](const Served& one) { return one.connection.lock() == connection; })) return;
  served_.push_back({connection});
  tell_agents_version(*connection, runtime_.clock().steady() + kRenewalLimit, services_);
  for (const auto& [service, instances] : services_) tell(served_.back(), service);
  for (const std::string& service : ended_) tell(served_.back(), service);
}

void Standings::set(const std::string& service, std::uint64_t token, Standing standing, const Connection* home) {
  const std::string name = lower_cased(service);
  services_[name][token] = {std::move(standing), home};
  for (Served& node : served_) tell(node, name);
}

void Standings::remove(const std::string& service, std::uint64_t token, bool was_accepted) {
  const std::string name = lower_cased(service);
  const auto found = services_.find(name);
  if (found == services_.end() || found->second.erase(token) == 0) return;
  if (found->second.empty()) services_.erase(found);
  if (was_accepted && std::ranges::count(ended_, name) == 0) ended_.push_back(name);
  if (ended_.size() > kMostEndedServices) ended_.pop_front();
  for (Served& node : served_) {
    tell(node, name);
    node.told.erase(name);
  }
}

std::optional<Standings::Standing> Standings::standing_of(const std::string& service) const {
  const auto found = services_.find(service);
  if (found == services_.end())
    return std::ranges::count(ended_, service) == 0 ? std::nullopt : std::optional(Standing());
  for (const auto& [token, one] : found->second)
    if (one.standing.available) return one.standing;
  return found->second.begin()->second.standing;
}

void Standings::tell(Served& node, const std::string& service) {
  const ConnectionPtr connection = node.connection.lock();
  if (!connection || !connection->ready()) return;
  if (const auto found = services_.find(service);
      found != services_.end() &&
      std::ranges::any_of(found->second, [&](const auto& one) { return one.second.home == connection.get(); })) {
    node.told.erase(service);  // this node learns of changes before the client does
    return;
  }
  native::pb::Standing frame;
  frame.set_service(service);
  frame.set_renewed(true);
  if (const std::optional<Standing> standing = standing_of(service)) {
    const auto [told, is_new] = node.told.try_emplace(service);
    if (std::exchange(told->second, *standing) == *standing && !is_new) return;
    frame.set_available(standing->available);
    frame.set_version(standing->version);
  }
  unconfirmed_.insert(++sent_);
  connection->ask(
      native::FrameKind::standing, frame, {}, runtime_.clock().steady() + kStandingConfirmedWithin,
      [self = shared_from_this(), number = sent_](const Result<native::Frame>&) { self->confirmed(number); });
}

void Standings::renew() {
  const SteadyTime now = runtime_.clock().steady();
  if (now < renew_again_) return;
  renew_again_ = now + kLeastRenewalPause;
  for (const Served& node : served_)
    if (const ConnectionPtr connection = node.connection.lock();
        connection && connection->ready() && !node.told.empty())
      connection->ask(native::FrameKind::ping, native::pb::Ping(), {}, now + kRenewalLimit,
                      [](const Result<native::Frame>&) {});
}

void Standings::when_told(UniqueFunction<void()> done) {
  if (unconfirmed_.empty()) return done();
  waiters_.emplace(sent_, std::move(done));
}

void Standings::confirmed(std::uint64_t number) {
  unconfirmed_.erase(number);
  while (!waiters_.empty() && (unconfirmed_.empty() || waiters_.begin()->first < *unconfirmed_.begin()))
    waiters_.extract(waiters_.begin()).mapped()();
}

}  // namespace sluice
