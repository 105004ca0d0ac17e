// `sluice service list`, `describe`, `watch` and `resolve`: the verbs that read instances.
#include <fmt/format.h>

#include <array>
#include <condition_variable>
#include <mutex>
#include <nlohmann/json.hpp>
#include <set>

#include "broker/core/request_figures.h"
#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/base/values.h"
#include "client/cli/services/policy.h"
#include "client/cli/services/service.h"
#include "client/cli/services/subjects.h"
#include "protocol/base/words.h"
#include "protocol/platform/refusal_mark.h"

namespace sluice::cli {
namespace {

using nlohmann::ordered_json;

constexpr int kNoInstance = 3;
constexpr std::array kListedStates = {InstanceState::up, InstanceState::starting, InstanceState::draining,
                                      InstanceState::suspect, InstanceState::down};

struct ServiceReadOptions {
  std::string name, output = "table";
  PickOptions pick;
};

ordered_json instance_json(const Instance& instance) {
  ordered_json json = {{"service", instance.service},
                       {"id", instance.id},
                       {"name", instance.id},
                       {"node", instance.node},
                       {"version", instance.version},
                       {"state", state_name(instance.state)},
                       {"changed", moment_text(instance.changed_ms)},
                       {"time_ms", instance.changed_ms},
                       {"weight", instance.weight},
                       {"tags", instance.tags},
                       {"meta", instance.meta},
                       {"endpoints", ordered_json::array()},
                       {"checks", ordered_json::array()}};
  json["drain_reason"] = instance.drain_reason;
  for (const Endpoint& one : instance.endpoints)
    json["endpoints"].push_back({{"name", one.name}, {"host", one.host}, {"port", one.port}});
  for (const InstanceCheck& one : instance.checks)
    json["checks"].push_back({{"id", one.id}, {"by", one.by}, {"status", one.status}, {"target", one.target}});
  return json;
}

std::string endpoints_text(const Instance& instance) {
  std::string text;
  for (const Endpoint& one : instance.endpoints)
    text += (text.empty() ? "" : " " + visible(one.name) + "=") + address_text(one.host, one.port);
  return text.empty() ? "-" : text;
}

std::string checks_text(const Instance& instance) {
  std::string text;
  for (const InstanceCheck& one : instance.checks)
    text +=
        (text.empty() ? "" : ", ") + visible(one.by + " " + one.target + (one.target.empty() ? "" : " ") + one.status);
  return text.empty() ? "none" : text;
}

std::vector<RoutePart> split_of(const Catalog& catalog, const std::string& service) {
  const auto found = catalog.routes.find(lower_cased(service));
  return found == catalog.routes.end() ? std::vector<RoutePart>() : found->second;
}

/// Adds `policy` to the JSON of a service that has one. Returns its text, or an empty one.
std::string add_service_policy(const Catalog& catalog, const std::string& service, ordered_json& json) {
  const auto found = catalog.policies.find(lower_cased(service));
  if (found == catalog.policies.end()) return "";
  json["policy"] = service_policy_json(found->second);
  return service_policy_text(found->second);
}

std::string subjects_text(const std::set<std::string>& subjects) {
  constexpr std::size_t kMostNamed = 3;
  if (subjects.size() > kMostNamed) return count_of(subjects.size(), "subject");
  std::string text;
  for (const std::string& subject : subjects) text += (text.empty() ? "" : " ") + visible(subject);
  return text;
}

int list_services(Session& session, const ServiceReadOptions& given) {
  struct Summary {
    std::string name;
    std::map<InstanceState, std::size_t> counts;
    std::set<std::string> versions, subjects;
  };
  auto client = session.connect();
  if (!client) return kFailed;
  const auto catalog = client->admin().catalog({}, session.timeout()).get();
  if (!catalog) return complain_of_service(session, "cannot list the services", catalog.error());
  std::map<std::string, Summary> services;
  const auto subjects = served_subjects(session, client->admin(), {});
  if (!subjects) return complain_of_service(session, "cannot list the subjects", subjects.error());
  for (const auto& [name, split] : catalog->routes) services[name].name = name;
  for (const auto& [name, policy] : catalog->policies) services[name].name = name;
  for (const Instance& instance : catalog->instances) {
    Summary& summary = services[lower_cased(instance.service)];
    summary.name = instance.service;
    ++summary.counts[instance.state];
    if (!instance.version.empty()) summary.versions.insert(instance.version);
  }
  for (const SubjectFigures& one : *subjects) {
    if (one.servers == 0) continue;
    const std::string name =
        broker::service_of_subject(one.subject, [&](const std::string& known) { return services.contains(known); });
    if (services[name].name.empty()) services[name].name = name;
    services[name].subjects.insert(one.subject);
  }
  ordered_json all = ordered_json::array();
  std::vector<std::vector<std::string>> rows;
  for (auto& [name, summary] : services) {
    ordered_json& json = all.emplace_back(ordered_json{{"name", summary.name}});
    std::vector<std::string>& row = rows.emplace_back(1, visible(summary.name));
    for (const InstanceState state : kListedStates) {
      json[std::string(state_name(state))] = summary.counts[state];
      row.push_back(count_text(summary.counts[state]));
    }
    json.update({{"versions", summary.versions}, {"split", split_json(split_of(*catalog, name))}});
    if (!summary.subjects.empty()) json["subjects"] = summary.subjects;
    std::string versions;
    for (const std::string& version : summary.versions) versions += (versions.empty() ? "" : " ") + visible(version);
    const char* const mark = add_rollout(*catalog, name, json).empty() ? "" : " (rollout)";
    row.insert(row.end(), {versions, split_text(split_of(*catalog, name)) + mark, subjects_text(summary.subjects)});
    if (!catalog->policies.empty()) row.push_back(add_service_policy(*catalog, name, json));
  }
  if (given.output == "json") return session.print(config_json(all));
  if (rows.empty()) session.note("no service has an instance; `sluice service run` starts one");
  std::vector<Column> columns = {{"SERVICE"},        {"UP", true},      {"STARTING", true},
                                 {"DRAINING", true}, {"SUSPECT", true}, {"DOWN", true},
                                 {"VERSIONS"},       {"SPLIT"},         {"SUBJECTS"}};
  if (!catalog->policies.empty()) columns.push_back({"POLICY"});
  return rows.empty() ? kDone : session.print(table(std::move(columns), std::move(rows), session.terminal.colour_out));
}

std::string instances_table(const Session& session, const std::vector<Instance>& instances) {
  std::vector<std::vector<std::string>> rows;
  rows.reserve(instances.size());
  for (const Instance& one : instances)
    rows.push_back({visible(one.id), visible(one.node), std::string(state_name(one.state)), endpoints_text(one),
                    one.version.empty() ? "-" : visible(one.version), checks_text(one), moment_text(one.changed_ms)});
  return rows.empty() ? ""
                      : table({{"ID"}, {"NODE"}, {"STATE"}, {"ADDRESS"}, {"VERSION"}, {"CHECKS"}, {"CHANGED"}},
                              std::move(rows), session.terminal.colour_out);
}

int show_service(Session& session, const ServiceReadOptions& given) {
  if (given.name.empty()) return session.misused("the name is empty", "`sluice service list` shows the names");
  auto client = session.connect();
  if (!client) return kFailed;
  const auto catalog = client->admin().catalog(given.name, session.timeout()).get();
  if (!catalog) return complain_of_service(session, "cannot read the instances", catalog.error());
  const auto servers = client->admin().servers(given.name, session.timeout()).get();
  if (!servers) return complain_of_service(session, "cannot list the servers", servers.error());
  const auto subjects = served_subjects(session, client->admin(), given.name);
  if (!subjects) return complain_of_service(session, "cannot list the subjects", subjects.error());
  const std::vector<RoutePart> split = split_of(*catalog, given.name);
  if (catalog->instances.empty() && servers->empty() && subjects->empty() && split.empty() && catalog->policies.empty())
    return session.complain(ErrorCode::not_found, fmt::format("the service '{}' has no instances", visible(given.name)),
                            "`sluice service list` shows the services");
  ordered_json json = {{"name", given.name},
                       {"instances", ordered_json::array()},
                       {"split", split_json(split)},
                       {"servers", ordered_json::array()},
                       {"subjects", subjects_json(*subjects)}};
  for (const Instance& instance : catalog->instances) json["instances"].push_back(instance_json(instance));
  std::string text = instances_table(session, catalog->instances) + agent_reports_text(catalog->instances);
  for (const Instance& one : catalog->instances)
    if (!one.drain_reason.empty())
      text += fmt::format("{} is draining: {}\n", visible(one.id), visible(one.drain_reason));
  for (const Instance& one : catalog->instances)
    if (const std::size_t count = refusal_marks(one.meta).size(); count != 0 && one.state != InstanceState::down)
      text += fmt::format("{} refuses {}: see `sluice config explain --service {}`\n", visible(one.id),
                          count_of(count, "setting"), visible(one.service));
  if (!split.empty()) text += fmt::format("split: {}\n", split_text(split));
  if (const std::string step = add_rollout(*catalog, given.name, json); !step.empty())
    text += fmt::format("rollout: {}\n", step);
  if (const std::string policy = add_service_policy(*catalog, given.name, json); !policy.empty())
    text += fmt::format("policy: {}\n", policy);
  if (const std::string why = uncalled_text(given.name, service_in(*catalog, given.name)); !why.empty())
    text += why + "\n";
  for (const SubjectServer& one : *servers) {
    json["servers"].push_back({{"subject", one.subject},
                               {"client", one.client_name},
                               {"address", one.address},
                               {"registered", one.registered}});
    text += fmt::format("requests for {}: {} at {}{}\n", visible(one.subject), visible(one.client_name),
                        visible(one.address), one.registered ? "" : ", not registered");
  }
  if (!subjects->empty()) text += "\n" + subjects_table(session, *subjects);
  return session.print(given.output == "json" ? config_json(json) : text);
}

/// The latest state of each instance that is not printed yet. A slow reader of the output misses steps in between.
struct UnprintedInstances {
  std::mutex mutex;
  std::condition_variable added;
  std::map<std::string, InstanceChange> by_key;
};

std::string instance_line(const InstanceChange& change, bool as_json) {
  const Instance instance = (change.after ? change.after : change.before).value_or(Instance());
  const std::string_view state = change.after ? state_name(instance.state) : "gone";
  if (!as_json)
    return fmt::format("{} {} {} {}\n", visible(instance.service), visible(instance.id), state,
                       endpoints_text(instance));
  ordered_json json = instance_json(instance);
  json["state"] = state;
  return config_json(json, -1);
}

int watch_instances(Session& session, const ServiceReadOptions& given) {
  auto client = session.connect();
  if (!client) return kFailed;
  const Service service = client->service(given.name);
  if (const auto ready = service.ready(session.timeout()).get(); !ready)
    return complain_of_service(session, "cannot read the instances", ready.error());
  const Interrupt interrupt;
  const auto unprinted = std::make_shared<UnprintedInstances>();
  service.watch([unprinted](const InstanceChange& change) {
    const std::lock_guard lock(unprinted->mutex);
    unprinted->by_key[(change.after ? change.after : change.before).value_or(Instance()).key] = change;
    unprinted->added.notify_one();
  });
  Output output;
  ConnectionNotes notes(session, *client);
  Progress none(false, "");
  for (; output.usable() && !interrupt.raised(); output.flush()) {
    std::unique_lock lock(unprinted->mutex);
    unprinted->added.wait_for(lock, std::chrono::milliseconds(100), [&] { return !unprinted->by_key.empty(); });
    const auto changes = std::exchange(unprinted->by_key, {});
    lock.unlock();
    if (const auto why = service.failure(); why && changes.empty())
      return complain_of_service(session, "cannot follow the instances", *why);
    for (const auto& [key, change] : changes) output.write(instance_line(change, given.output == "json"));
    output.look();
    notes.look(none);
  }
  return output.failure() == 0 ? kDone : session.complain("cannot write to standard output", "look at where it goes");
}

int resolve_service(Session& session, const ServiceReadOptions& given) {
  auto client = session.connect();
  if (!client) return kFailed;
  PickOptions wishes = given.pick;
  wishes.mesh = wishes.endpoint.empty();
  const auto chosen = client->service(given.name).pick(wishes);
  if (!chosen) {
    complain_of_service(session, "cannot choose an instance", chosen.error());
    return chosen.error().code == ErrorCode::not_found ? kNoInstance : kFailed;
  }
  if (given.output != "json") return session.print(address_text(chosen->host, chosen->port) + "\n");
  ordered_json json{{"host", chosen->host}, {"port", chosen->port}, {"id", chosen->id}, {"version", chosen->version}};
  if (!chosen->server_name.empty()) json["server_name"] = chosen->server_name;
  return session.print(config_json(json));
}

Command service_read_verb(Session& session, const std::shared_ptr<ServiceReadOptions>& given, std::string name,
                          std::string summary, int (*run)(Session&, const ServiceReadOptions&)) {
  Command verb;
  verb.name = std::move(name);
  verb.summary = std::move(summary);
  verb.flags = {cli::output_flag(given->output)};
  verb.run = [given, run, &session] { return run(session, *given); };
  return verb;
}

}  // namespace

std::string add_rollout(const Catalog& catalog, const std::string& service, ordered_json& json) {
  const auto found = catalog.rollouts.find(lower_cased(service));
  if (found == catalog.rollouts.end()) return "";
  json["rollout"] = {{"version", found->second.version}, {"percent", found->second.percent}};
  return fmt::format("{} at {} %", visible(found->second.version), found->second.percent);
}

Command service_list_verb(Session& session) {
  Command verb = service_read_verb(session, std::make_shared<ServiceReadOptions>(), "list",
                                   "list the services, and the states of their instances", list_services);
  verb.details = {
      R"(json is [{"name", "up", "starting", "draining", "suspect", "down", "versions", "split"}].)",
      R"(A service that answers requests also has "subjects". It is listed even if no server has registered.)"};
  verb.examples = {{"sluice service list", "which services lack instances"}};
  return verb;
}

Command service_show_verb(Session& session) {
  auto given = std::make_shared<ServiceReadOptions>();
  Command verb =
      service_read_verb(session, given, "describe", "show the instances of a service, and their checks", show_service);
  verb.arguments = {service_argument(&given->name)};
  verb.details = {
      R"(It also lists the connections that answer the service's requests. json is {"name", "instances", "split", "servers", "subjects"}.)"};
  verb.examples = {{"sluice service describe orders", "where it runs, and why an instance is not up"}};
  return verb;
}

Command service_watch_verb(Session& session) {
  auto given = std::make_shared<ServiceReadOptions>();
  Command verb =
      service_read_verb(session, given, "watch", "print the instances, and then each change", watch_instances);
  verb.arguments = {service_argument(&given->name, false)};
  verb.details = {
      "It goes on over restarts of the broker, until Ctrl-C. A line has the service, the id, the state and the "
      "address. "
      "A removed instance has the state gone. json is one instance a line, as in `describe`."};
  verb.examples = {{"sluice service watch orders", "follow a deployment"}};
  return verb;
}

Command service_resolve_verb(Session& session) {
  auto given = std::make_shared<ServiceReadOptions>();
  Command verb =
      service_read_verb(session, given, "resolve", "print HOST:PORT of one instance that is up", resolve_service);
  verb.arguments = {service_argument(&given->name)};
  verb.flags.insert(verb.flags.end(),
                    {{"--endpoint", "NAME", "the port that is wanted [each instance's first]", &given->pick.endpoint},
                     {"--version", "RANGE", "only these versions: 1.4.2, 1.5.* or '>=1.4 <2'", &given->pick.versions},
                     {"--key", "TEXT", "the same key gets the same part of the split", &given->pick.key}});
  verb.details = {
      R"(It follows the service's split. The exit status is 3 if no instance fits. json is {"host", "port", "id", "version"}.)",
      R"(Without --endpoint, a service of the mesh gives its endpoint mesh, which needs mutual TLS. json then also has "server_name".)"};
  verb.examples = {{"curl \"http://$(sluice service resolve orders)/health\"", "call an instance from a script"}};
  return verb;
}

}  // namespace sluice::cli
