#include "broker/service/registry/instance_hosts.h"

#include <utility>

#include "protocol/base/log.h"

namespace sluice::broker {

void InstanceHosts::configure(Networks allowed, HostResolver& resolver) {
  allowed_ = std::move(allowed);
  resolver_ = &resolver;
}

void InstanceHosts::resolve(const std::set<std::string>& names, UniqueFunction<void(HostResolver::Found)> done) {
  resolver_ == nullptr ? done({}) : resolver_->resolve(names, std::move(done));
}

Result<void> InstanceHosts::check_room(std::optional<HolderId> holder) const {
  constexpr std::size_t kMostTurns = 4096;
  const auto found = holder ? turns_.find(*holder) : turns_.end();
  if (found == turns_.end() || found->second.size() < kMostTurns) return {};
  return fail(Errc::busy, "too many changes of instances wait for a name server; retry");
}

void InstanceHosts::place(std::optional<HolderId> holder, Instance instance, RegistrationOrigin origin,
                          UniqueFunction<void(Result<Instance>)> done) {
  const auto turn = holder ? turns_[*holder].emplace_back(std::make_shared<Turn>()) : nullptr;
  const std::set<std::string> names = names_to_place(instance);
  resolve(names, [this, holder, turn, instance = std::move(instance), origin = std::move(origin),
                  done = std::move(done)](HostResolver::Found found) mutable {
    auto result = placed(std::move(instance), std::move(origin), std::move(found));
    if (!holder) return done(std::move(result));
    *turn = [result = std::move(result), done = std::move(done)]() mutable { done(std::move(result)); };
    take_turns(*holder);
  });
}

Result<Instance> InstanceHosts::placed(Instance instance, RegistrationOrigin origin, HostResolver::Found names) {
  origin.names = std::move(names);
  origin.is_of_node = [this](const std::string& one) { return resolver_ != nullptr && resolver_->is_own(one); };
  if (auto sound = place_instance(instance, origin, allowed_); !sound) return fail(sound.error());
  for (const auto& [name, addresses] : origin.names)
    if (addresses.empty() && !instance.foreign_name && !instance.external && lines_.take(clock_.steady()))
      log_warn(
          "the name '{}' in the instance '{}' of '{}' has no address, so it counts as a name of the caller, {}; if it "
          "is another machine, register its address or its full name",
          name, instance.id, instance.service, origin.address);
  return instance;
}

void InstanceHosts::in_turn(std::optional<HolderId> holder, UniqueFunction<void()> then) {
  if (!holder || !turns_.contains(*holder)) return then();
  turns_[*holder].push_back(std::make_shared<Turn>(std::move(then)));
}

void InstanceHosts::take_turns(HolderId holder) {
  auto& turns = turns_.at(holder);
  for (; !turns.empty() && *turns.front(); turns.pop_front()) (*turns.front())();
  if (turns.empty()) turns_.erase(holder);
}

void InstanceHosts::locate(const std::string& host, UniqueFunction<void(Result<std::string>)> done) {
  if (!address_bytes(host).empty()) return done(host);
  resolve({host}, [this, host, done = std::move(done)](HostResolver::Found found) mutable {
    done(address_to_check(host, found[host], allowed_));
  });
}

}  // namespace sluice::broker
