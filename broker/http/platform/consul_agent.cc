// Consul's calls that change instances. In Consul they go to an agent on the caller's host, so here they reach only the
// instances of the caller's address. With `discovery.unique_ids`, all callers share one agent.
#include <fmt/core.h>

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

void refuse_unknown(PlatformCall& call, std::string_view what) {
  constexpr std::size_t kShown = 300;
  // Clients look for the words 'Unknown service' and 'Unknown check'.
  const std::string advice = call.discovery.unique_ids
                                 ? ". Register the instance again"
                                 : fmt::format(
                                       " at {}. An instance belongs to the address that registered it, unless the "
                                       "broker has discovery.unique_ids",
                                       call.callers_node());
  call.done(http_error(404, fmt::format("Unknown {} ID {:?}{}", what, to_utf8(call.rest.substr(0, kShown)), advice)));
}

void change_own_instance(PlatformCall& call, InstanceChange::What what, std::string reason = {}) {
  const Row* const row = call.instance_in_path();
  if (row == nullptr) return refuse_unknown(call, "service");
  call.broker.instances().change_instance(call.caller, {row->key, what, std::move(reason)}, answer_change(call));
}

void report_own_check(PlatformCall& call, CheckReport report) {
  const Row* row = call.registry().row_of_check(call.agents_node(), call.rest, call.is_own());
  if (row == nullptr) row = call.registry().row_of_check(call.agents_node(), call.rest);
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

void put_maintenance(PlatformCall& call) {
  using What = InstanceChange::What;
  const auto enable = flag_parameter(call.request, "enable").value_or(std::nullopt);
  if (!enable) return call.done(http_error(400, "the call needs ?enable=true or ?enable=false"));
  change_own_instance(call, *enable ? What::drain : What::undrain, call.request.parameter("reason").value_or(""));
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
