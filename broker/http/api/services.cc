// Services, their instances and their subjects.
#include <fmt/format.h>

#include <map>
#include <set>

#include "broker/api/registry_api.h"
#include "broker/core/access/mesh_callers.h"
#include "broker/core/console/phrases.h"
#include "broker/core/registry/instance_json.h"
#include "broker/core/request_figures.h"
#include "broker/core/tables/tables.h"
#include "broker/http/api/plan.h"
#include "protocol/base/shell_word.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

JsonText service_json(const ApiCall& call, const ServiceSummary& service) {
  const RegistryView& registry = call.views.registry(call.caller);
  JsonText json = JsonText::object({{"name", service.name}});
  for (std::size_t state = 0; state < kStateNames.size(); ++state)
    json.add(kStateNames[state], service.by_state[state]);
  std::map<std::string, std::size_t> up;
  std::vector<std::string> first_up;
  registry.for_each(instance_keys(service.name), [&](const Row&, const Instance& instance) {
    constexpr std::size_t kMostNamed = 5;
    if (instance.state() != InstanceState::up) return;
    ++up[instance.version];
    if (first_up.size() < kMostNamed) first_up.push_back(instance.id);
  });
  JsonText versions = JsonText::object();
  for (const auto& [version, count] : up) versions.add(version, count);
  const Row* const route = registry.table().find(route_key(service.name));
  const Split split = route ? decode_split(route->value).value_or(Split()) : Split();
  if (const auto rollout = route ? decode_rollout(route->value).value_or(std::nullopt) : std::nullopt)
    json.add("rollout", JsonText::object({{"version", rollout->version}, {"percent", rollout->percent}}));
  return json.add({{"first_up", JsonText::list(first_up)},
                   {"versions", versions},
                   {"split", JsonText::list(split, [](const SplitPart& part) {
                      return JsonText::object({{"versions", part.versions}, {"weight", part.weight}});
                    })}});
}

JsonText instance_json(const ApiCall& call, const Row& row, const Instance& instance) {
  JsonText meta = JsonText::object(), checks = JsonText::list();
  for (const auto& [name, value] : instance.meta) meta.add(name, value);
  for (std::size_t nth = 0; nth < instance.checks.size(); ++nth) {
    const InstanceCheck& check = instance.checks[nth];
    checks.add(JsonText::object({{"id", check.id},
                                 {"by", name_of(check.by)},
                                 {"status", name_of(check.status)},
                                 {"output", call.views.check_output(row, nth)}}));
  }
  if (instance.node_drains || instance.node_status != CheckStatus::passing)
    checks.add(
        JsonText::object({{"id", instance.node},
                          {"by", "node"},
                          {"status", name_of(instance.node_drains ? CheckStatus::critical : instance.node_status)},
                          {"output", std::string_view(instance.node_drains ? "the node is in maintenance"
                                                                           : "a check of the node does not pass")}}));
  const auto endpoint_json = [](const InstanceEndpoint& one) {
    return JsonText::object({{"name", one.name}, {"host", one.host}, {"port", one.port}});
  };
  return JsonText::object({{"service", instance.service},
                           {"id", instance.id},
                           {"node", instance.node},
                           {"version", instance.version},
                           {"state", name_of(instance.state())},
                           {"changed_ms", row.changed_ms},
                           {"weight", instance.weight},
                           {"tags", JsonText::list(instance.tags)},
                           {"meta", meta},
                           {"endpoints", JsonText::list(instance.endpoints, endpoint_json)},
                           {"checks", checks},
                           {"drain_reason", instance.drain}});
}

/// Adds `policy` and `mesh` to a service that has them.
void add_policy_and_mesh(ApiCall& call, const std::string& name, JsonText& json) {
  constexpr std::size_t kMostNamed = 100;
  const RegistryView& registry = call.views.registry(call.caller);
  const PolicyRow policy = registry.policy(name);
  if (policy.mesh != MeshSwitch::unset || policy.deadline_ms != 0 || policy.retry)
    json.add("policy",
             JsonText::object({{"mesh", kMeshSwitchNames[static_cast<std::size_t>(policy.mesh)]},
                               {"deadline_ms", policy.deadline_ms == 0 ? JsonText() : JsonText(policy.deadline_ms)},
                               {"retry", policy.retry}}));
  const ServiceSummary* const service = registry.service(name);
  const MeshCensus census = service == nullptr ? MeshCensus() : service->census;
  if (!census.concerns_mesh(policy.mesh)) return;
  JsonText outside = JsonText::list();
  std::size_t named = 0;
  registry.for_each(instance_keys(name), [&](const Row&, const Instance& one) {
    if (is_outside_mesh(one.endpoints) && ++named <= kMostNamed)
      outside.add(JsonText::object({{"id", one.id}, {"node", one.node}, {"state", name_of(one.state())}}));
  });
  JsonText mesh = JsonText::object({{"tls", census.tls(policy.mesh)},
                                    {"cut_off", census.is_cut_off(policy.mesh)},
                                    {"outside", outside},
                                    {"outside_total", census.outside}});
  if (call.rights().allows({Resource::service, Operation::serve}, name) ||
      call.rights().allows({Resource::cluster, Operation::describe}, kClusterName)) {
    std::vector<std::string> callers = mesh_callers(call.broker.access().view(), name);
    mesh.add("callers_total", callers.size());
    callers.resize(std::min(callers.size(), kMostNamed));
    mesh.add("callers", JsonText::list(callers));
  }
  json.add("mesh", mesh);
}

const ServiceSummary* service_for(ApiCall& call, Operation operation, const std::string& name) {
  if (call.lacks(Resource::service, operation, lower_cased(name))) return nullptr;
  const ServiceSummary* const service = call.views.registry(call.caller).service(name);
  if (service == nullptr)
    call.fail({Errc::not_found, fmt::format("the service '{}' has no instance", name)}, "sluice service list");
  return service;
}

using native::pb::SubjectList;

std::uint64_t errors_of_subject(const SubjectList::Subject& subject) {
  std::uint64_t errors = 0;
  for (const auto& failure : subject.failures()) errors += failure.count();
  return errors;
}

JsonText subject_json(const SubjectList::Subject& one) {
  JsonText failures = JsonText::object();
  for (const auto& failure : one.failures()) failures.add(failure.outcome(), failure.count());
  const auto time_json = [](std::uint64_t us) { return us == 0 ? JsonText() : JsonText(us); };
  return JsonText::object({{"subject", one.subject()},
                           {"version", one.version()},
                           {"servers", one.servers()},
                           {"requests", one.requests()},
                           {"requests_per_second", static_cast<double>(one.requests_an_hour()) / 3600},
                           {"errors", errors_of_subject(one)},
                           {"failures", failures},
                           {"p50_us", time_json(one.p50_us())},
                           {"p99_us", time_json(one.p99_us())},
                           {"total_requests", one.total_requests()},
                           {"total_errors", one.total_errors()}});
}

/// The sums over the subjects of one service.
struct ServiceRequests {
  std::set<std::string_view> served;
  std::uint64_t requests = 0, errors = 0, an_hour = 0;

  void add(const SubjectList::Subject& subject) {
    if (subject.servers() != 0) served.insert(subject.subject());
    requests += subject.requests();
    errors += errors_of_subject(subject);
    an_hour += subject.requests_an_hour();
  }
};

/// A service needs no instance, because a server does not have to register.
JsonText service_json(const ApiCall& call, const std::string& name, const ServiceRequests& sums) {
  const ServiceSummary* const registered = call.views.registry(call.caller).service(name);
  ServiceSummary none{};
  none.name = name;
  JsonText json = service_json(call, registered != nullptr ? *registered : none);
  if (sums.served.empty() && sums.requests == 0) return json;
  return json.add({{"subjects", sums.served.size()},
                   {"requests", sums.requests},
                   {"requests_per_second", static_cast<double>(sums.an_hour) / 3600},
                   {"errors", sums.errors}});
}

}  // namespace

void get_service_list(const ApiCallPtr& call) {
  const ListPage page(call->given);
  if (call->refuses_arguments()) return;
  call->console.inspection().subjects(call->caller, {}, [call, page](const SubjectList& list) {
    std::map<std::string, ServiceRequests> services;
    for (const auto& [name, service] : call->views.registry(call->caller).services())
      if (call->rights().allows({Resource::service, Operation::describe}, name)) services.try_emplace(name);
    for (const auto& [name, policy] : call->views.registry(call->caller).policies())
      if (call->rights().allows({Resource::service, Operation::describe}, name)) services.try_emplace(name);
    const auto is_listed = [&](const std::string& name) { return services.contains(name); };
    for (const auto& subject : list.subjects())
      if (!subject.only_figures()) services[service_of_subject(subject.subject(), is_listed)].add(subject);
    JsonText items = JsonText::list();
    std::size_t total = 0;
    for (const auto& [name, sums] : services)
      if (page.finds(name) && page.has(total++)) items.add(service_json(*call, name, sums));
    call->reply(JsonText::object({{"items", items}, {"total", total}}));
  });
}

void get_service(const ApiCallPtr& call) {
  const std::string name = call->given.text("name");
  const ListPage page(call->given);
  if (call->refuses_arguments() || call->lacks(Resource::service, Operation::describe, lower_cased(name))) return;
  call->console.inspection().subjects(call->caller, name, [call, name, page](const SubjectList& list) {
    const bool has_policy = call->views.registry(call->caller).policies().contains(lower_cased(name));
    if ((name.empty() || list.subjects_size() == 0) && !has_policy &&
        service_for(*call, Operation::describe, name) == nullptr)
      return;
    ServiceRequests sums;
    for (const auto& subject : list.subjects()) sums.add(subject);
    JsonText instances = JsonText::list();
    std::size_t total = 0;
    call->views.registry(call->caller).for_each(instance_keys(name), [&](const Row& row, const Instance& instance) {
      if (page.finds(row.key) && page.has(total++)) instances.add(instance_json(*call, row, instance));
    });
    JsonText json = service_json(*call, name, sums);
    add_policy_and_mesh(*call, lower_cased(name), json);
    call->reply(json.add({{"instances", instances}, {"total", total}}));
  });
}

void get_subjects(const ApiCallPtr& call) {
  const std::string service = call->given.optional_text("service").value_or("");
  const ListPage page(call->given);
  if (call->refuses_arguments()) return;
  call->console.inspection().subjects(call->caller, service, [call, page](const SubjectList& list) {
    JsonText items = JsonText::list();
    std::size_t total = 0;
    for (const bool with_errors : {true, false})
      for (const auto& subject : list.subjects())
        if ((subject.failures_size() != 0) == with_errors && page.finds(subject.subject()) && page.has(total++))
          items.add(subject_json(subject));
    call->reply(
        JsonText::object({{"items", items}, {"total", total}, {"missing", JsonText::list(list.missing_nodes())}}));
  });
}

void post_service_drain(const ApiCallPtr& call) {
  const auto plan = std::make_shared<Plan>(call->given);
  const std::string name = call->given.text("name"), id = call->given.text("id"),
                    reason = call->given.optional_text("comment").value_or("");
  const std::optional<std::string> node = call->given.optional_text("node");
  const bool ends = call->given.flag("end");
  const ServiceSummary* const service =
      call->refuses_arguments() ? nullptr : service_for(*call, Operation::serve, name);
  if (service == nullptr) return;
  std::vector<Instance> named;
  call->views.registry(call->caller).for_each(instance_keys(name), [&](const Row&, const Instance& one) {
    if (one.id == id && one.node == node.value_or(one.node)) named.push_back(one);
  });
  if (named.size() != 1)
    return call->fail(named.empty()
                          ? Error{Errc::not_found, fmt::format("the service has no instance '{}'", id)}
                          : Error{Errc::invalid_argument, "several hosts have an instance with this id; give `node`"},
                      "sluice service describe " + shell_word(name));
  const Instance& instance = named.front();
  plan->command = fmt::format("sluice service drain{} --node {} -- {} {}", ends ? " --undo" : "",
                              shell_word(instance.node), shell_word(name), shell_word(id));
  plan->effects = {fmt::format("Instance {} on {} gets {}.", id, instance.node,
                               ends ? "calls again, if its checks pass" : "no more calls")};
  const std::uint32_t others =
      service->by_state[static_cast<std::size_t>(InstanceState::up)] - (instance.state() == InstanceState::up ? 1 : 0);
  if (!ends)
    plan->effects.push_back(others == 0
                                ? "No other instance is up, so calls to the service fail."
                                : fmt::format("The service keeps {}.", phrase::count(others, "other instance")));
  plan->depends_on(plan->command + plan->effects.back());
  if (plan->goes_ahead(*call))
    call->broker.instances().change_instance(
        call->caller,
        {instance.key(), ends ? InstanceChange::What::undrain : InstanceChange::What::drain,
         ends             ? ""
         : reason.empty() ? "drained in the console"
                          : reason},
        [call, plan](const Result<std::string>& key) { plan->report(*call, key.map([](const std::string&) {})); });
}

}  // namespace sluice::broker
