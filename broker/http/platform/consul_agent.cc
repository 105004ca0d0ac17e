// Consul's calls that change instances. In Consul they go to an agent on the caller's host, so here they reach only the
// instances of the caller's address. With `discovery.unique_ids`, all callers share one agent.
#include <fmt/format.h>

#include "broker/http/platform/call.h"
#include "broker/http/platform/consul_registration.h"
#include "protocol/base/utf8.h"

namespace sluice::broker {
namespace {

InstanceDone answer_change(PlatformCall& call) {
  return [done = std::move(call.done)](const Result<std::string>& key) mutable {
    done(key ? HttpReply() : http_error(key.error()));
  };
}

void refuse_unknown(PlatformCall& call, std::string_view what, int status = 404) {
  constexpr std::size_t kShown = 300;
  // Clients look for the words 'Unknown service' and 'Unknown check'.
  const std::string advice = call.discovery.unique_ids
                                 ? ". Register the instance again"
                                 : fmt::format(
                                       " at {}. An instance belongs to the address that registered it, unless the "
                                       "broker has discovery.unique_ids",
                                       call.callers_node());
  call.done(
      http_error(status, fmt::format("Unknown {} ID {:?}{}", what, to_utf8(call.rest.substr(0, kShown)), advice)));
}

void change_own_instance(PlatformCall& call, InstanceChange::What what, std::string reason = {}) {
  const Row* const row = call.instance_in_path();
  if (row == nullptr) return refuse_unknown(call, "service");
  call.broker.instances().change_instance(call.caller, {row->key, what, std::move(reason)}, answer_change(call));
}

/// The checks of a node belong to its own address, also with unique ids.
const Row* row_of_own_check(const PlatformCall& call) {
  const auto is_near = [own = node_key(call.callers_node())](const Row& row) {
    return !row.key.starts_with(kNodeKeys) || row.key == own;
  };
  const Row* const row =
      call.registry().row_of_check(call.agents_node(), call.rest,
                                   [&, is_own = call.is_own()](const Row& one) { return is_near(one) && is_own(one); });
  return row != nullptr ? row : call.registry().row_of_check(call.agents_node(), call.rest, is_near);
}

void change_own_node(PlatformCall& call, InstanceChange::What what, std::string reason = {}) {
  call.broker.instances().change_instance(call.caller, {node_key(call.callers_node()), what, std::move(reason)},
                                          answer_change(call));
}

void switch_maintenance(PlatformCall& call, void (*change)(PlatformCall&, InstanceChange::What, std::string)) {
  using What = InstanceChange::What;
  const auto enable = flag_parameter(call.request, "enable").value_or(std::nullopt);
  if (!enable) return call.done(http_error(400, "the call needs ?enable=true or ?enable=false"));
  change(call, *enable ? What::drain : What::undrain, call.request.parameter("reason").value_or(""));
}

void report_own_check(PlatformCall& call, CheckReport report) {
  const Row* const row = row_of_own_check(call);
  if (row == nullptr) return refuse_unknown(call, "check");
  report.key = row->key;
  report.check = call.rest;
  call.broker.instances().report_check(call.caller, std::move(report), answer_change(call));
}

void report_with_note(PlatformCall& call, CheckStatus status) {
  report_own_check(call, {{}, {}, status, call.request.parameter("note").value_or("")});
}

}  // namespace

void put_register(PlatformCall& call) {
  auto instance = parse_registration(call.request.body);
  if (!instance) return call.done(http_error(instance.error()));
  const auto replaces = flag_parameter(call.request, "replace-existing-checks");
  if (!replaces) return call.done(http_error(replaces.error()));
  call.broker.instances().register_instance(call.caller, std::move(*instance), !replaces->value_or(false),
                                            answer_change(call));
}

void put_deregister(PlatformCall& call) { change_own_instance(call, InstanceChange::What::leave); }

void put_maintenance(PlatformCall& call) { switch_maintenance(call, change_own_instance); }
void put_node_maintenance(PlatformCall& call) { switch_maintenance(call, change_own_node); }

void put_check_register(PlatformCall& call) {
  auto asked = parse_check_registration(call.request.body);
  if (!asked) return call.done(http_error(asked.error()));
  call.rest = asked->instance;
  const Row* const row = call.instance_in_path();
  if (row == nullptr && !asked->instance.empty()) return refuse_unknown(call, "service", 400);
  call.broker.instances().change_instance(
      call.caller,
      {.key = row != nullptr ? row->key : node_key(call.callers_node()),
       .what = InstanceChange::What::add_parts,
       .parts = std::make_shared<const Instance>(Instance{.checks = {std::move(asked->check)}})},
      answer_change(call));
}

void put_check_deregister(PlatformCall& call) {
  using What = InstanceChange::What;
  if (call.rest == "_node_maintenance") return change_own_node(call, What::undrain);
  if (constexpr std::string_view kOfInstance = "_service_maintenance:"; call.rest.starts_with(kOfInstance)) {
    call.rest.erase(0, kOfInstance.size());
    return change_own_instance(call, What::undrain);
  }
  const Row* const row = row_of_own_check(call);
  if (row == nullptr) return refuse_unknown(call, "check");
  call.broker.instances().change_instance(
      call.caller, {.key = row->key, .what = What::remove_check, .check = call.rest}, answer_change(call));
}

void put_check_pass(PlatformCall& call) { report_with_note(call, CheckStatus::passing); }
void put_check_warn(PlatformCall& call) { report_with_note(call, CheckStatus::warning); }
void put_check_fail(PlatformCall& call) { report_with_note(call, CheckStatus::critical); }

void put_check_update(PlatformCall& call) {
  auto report = parse_check_update(call.request.body);
  if (!report) return call.done(http_error(report.error()));
  report_own_check(call, std::move(*report));
}

}  // namespace sluice::broker
