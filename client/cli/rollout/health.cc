#include "client/cli/rollout/health.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocol/platform/agent_marks.h"

namespace sluice::cli::rollout {
namespace {

/// Other checks may fail while a program starts.
bool has_lost_connection(const Instance& instance) {
  return std::ranges::any_of(instance.checks, [](const InstanceCheck& check) {
    return check.by == "connection" && check.status == "critical";
  });
}

/// It takes calls, but not of the kind that agents and gateways make.
bool is_shunned(const Instance& instance, bool tls) {
  return called_endpoint(instance, tls) == nullptr && called_endpoint(instance, !tls) != nullptr;
}

}  // namespace

Health::Health(std::string version, const std::vector<Instance>& instances) : version_(std::move(version)) {
  for (const Instance& one : instances)
    if (one.version == version_) known_[one.key] = {one.id, one.state, true};
}

std::string Health::look(const std::vector<Instance>& instances, bool has_calls) {
  using enum InstanceState;
  std::map<std::string, Known> before = std::exchange(known_, {});
  std::string fault;
  const auto blame = [&](const std::string& id, std::string_view what) {
    fault = fmt::format("the instance {} {}", id, what);
  };
  for (const Instance& one : instances) {
    if (one.version != version_) continue;
    const Known& last = before[one.key];
    if (restarts_in_order(one)) {
      known_[one.key] = {one.id, starting, last.is_earlier};
      continue;
    }
    // A copy under `service run --instances` drains when it crashes. Only its return tells that from an orderly end.
    const bool pauses =
        has_calls && last.state == up && (one.state == starting || (one.state == draining && one.drain_reason.empty()));
    known_[one.key] = {one.id, one.state, last.is_earlier, last.has_paused || pauses};
    if (last.has_paused && one.state == up) blame(one.id, "has restarted");
    if (one.meta.contains(kCrashesMeta) && !last.is_earlier)
      blame(one.id, "keeps crashing: " + one.meta.at(kCrashesMeta));
    if ((last.is_earlier && !has_calls) || (one.state != down && one.state != suspect)) continue;
    if (last.state == up || (last.state == starting && has_lost_connection(one)))
      blame(one.id, one.state == down ? "is down" : "has fallen silent");
  }
  for (const auto& [key, last] : before)
    if (last.state == up && (has_calls || !last.is_earlier) && !known_.contains(key)) blame(last.id, "has ended");
  return fault;
}

bool restarts_in_order(const Instance& instance) {
  return instance.meta.contains(kRestartsMeta) && !has_lost_connection(instance);
}

std::string why_not_up(const std::string& version, const std::vector<Instance>& instances) {
  for (const Instance& one : instances)
    for (const char* const mark : {kCrashesMeta, kWaitsMeta})
      if (one.version == version && one.meta.contains(mark)) return fmt::format(" ({}: {})", one.id, one.meta.at(mark));
  return "";
}

std::vector<Instance> instances_that_count(const std::string& version, ServiceSnapshot service) {
  const bool tls = service.tls();
  if (std::ranges::any_of(service.instances, [&](const Instance& one) {
        return one.version != version && one.state == InstanceState::up && !is_shunned(one, tls);
      }))
    std::erase_if(service.instances,
                  [&](const Instance& one) { return one.version != version && is_shunned(one, tls); });
  return std::move(service.instances);
}

std::string fault_of_policy(const std::string& version, const ServiceSnapshot& service) {
  const bool tls = service.tls();
  const Instance* shunned = nullptr;
  bool has_others = false;
  for (const Instance& one : service.instances) {
    if (one.state != InstanceState::up) continue;
    const bool is_called = called_endpoint(one, tls) != nullptr;
    if (is_called && one.version == version) return "";
    has_others |= is_called;
    if (one.version == version && is_shunned(one, tls)) shunned = &one;
  }
  if (shunned == nullptr || !has_others) return "";
  return fmt::format("the instance {} can get no calls: {}", shunned->id,
                     tls ? "the mesh is on, so it needs `sluice service run --mesh`"
                         : "it takes only TLS, and the service is called in plaintext");
}

}  // namespace sluice::cli::rollout
