#include "client/cli/gateway/registered_sets.h"

#include <fmt/format.h>
#include <sluice/discovery.h>

#include <algorithm>
#include <set>

#include "client/cli/base/own_rights.h"
#include "client/cli/gateway/set_survey.h"

namespace sluice::cli {
namespace {

/// A broker in trouble must still show its status soon.
std::chrono::milliseconds patience_for_sets(const Session& session) {
  return std::min(session.timeout(), std::chrono::milliseconds(2'000));
}

/// A set without gateways counts too, if it has routes or webhooks.
std::set<std::string> names_in_use(const Session& session, const Client& client,
                                   const std::vector<RegisteredSet>& registered) {
  std::set<std::string> names;
  for (const RegisteredSet& set : registered) names.insert(set.name);
  if (const auto keys =
          client.admin().read_config({std::string(gateway::kDefaultName)}, patience_for_sets(session)).get())
    for (const ConfigEntry& entry : keys->entries)
      if (std::string name = entry.key.substr(0, entry.key.find('/')); gateway::check_set_name(name))
        names.insert(std::move(name));
  return names;
}

}  // namespace

std::vector<RegisteredSet> registered_sets(const Session& session, const Client& client) {
  const auto topics =
      client.admin().list_topics({gateway::Names{"*"}.figures_topic()}, patience_for_sets(session)).get();
  if (!topics || topics->empty()) return {};
  const auto catalog = client.admin().catalog({}, patience_for_sets(session)).get();
  if (!catalog) return {};
  std::vector<RegisteredSet> sets;
  for (const Instance& instance : catalog->instances) {
    if (!gateway::check_set_name(instance.service)) continue;
    if (sets.empty() || sets.back().name != instance.service)
      sets.push_back({instance.service, GatewaySet{session, client, {instance.service}}.command("status")});
    ++sets.back().registered;
    if (instance.state != InstanceState::up) continue;
    ++sets.back().up;
    sets.back().alerting += instance.meta.count(gateway::kAlertsMeta);
  }
  return sets;
}

std::vector<ClusterProblem> problems_of_sets(const Session& session, const Client& client,
                                             const std::vector<RegisteredSet>& sets) {
  if (!may_read_everything(client.admin(), patience_for_sets(session))) return {};
  std::vector<ClusterProblem> found;
  for (const std::string& name : names_in_use(session, client, sets)) {
    const GatewaySet set{session, client, {name}, patience_for_sets(session)};
    const auto add_notice = [&](std::string text, std::string_view advice) {
      found.push_back(
          {"gateway_problems", {}, "notice", std::move(text), fmt::format("{} {}", set.command("status"), advice)});
    };
    const auto survey = survey_set(set);
    if (!survey) {
      add_notice(fmt::format("the state of {} is not known: {}", name, survey.error().message), "asks again");
      if (survey.error().code == ErrorCode::timed_out) break;
      continue;
    }
    SetProblems all;
    for (const SetProblem& one : survey->problems)
      if (one.code == gateway::kRouteFailing || one.code == gateway::kOtlpRefused)
        found.push_back({"gateway_" + one.code, one.subject, "warning", one.text, one.advice});
      else
        all.push_back(one);
    if (!all.empty())
      add_notice(fmt::format("{} has {}{}: {}", name, count_of(all.size(), "problem"),
                             all.size() > 1 ? ", among them" : "", all.front().text),
                 "says what to do");
  }
  return found;
}

}  // namespace sluice::cli
