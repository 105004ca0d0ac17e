#include "client/cli/gateway/registered_sets.h"

#include <fmt/format.h>
#include <sluice/discovery.h>

#include <algorithm>

#include "client/cli/base/own_rights.h"
#include "client/cli/gateway/set_survey.h"

namespace sluice::cli {
namespace {

/// A broker in trouble must still show its status soon.
std::chrono::milliseconds patience_for_sets(const Session& session) {
  return std::min(session.timeout(), std::chrono::milliseconds(2'000));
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
  for (const TopicInfo& topic : *topics)
    if (const std::string name = topic.name.substr(0, topic.name.rfind('.'));
        gateway::check_set_name(name) && std::ranges::count(sets, name, &RegisteredSet::name) == 0)
      sets.push_back({name, GatewaySet{session, client, {name}}.command("status")});
  return sets;
}

std::vector<ClusterProblem> problems_of_sets(const Session& session, const Client& client,
                                             const std::vector<RegisteredSet>& sets) {
  if (sets.empty() || !may_read_everything(client.admin(), patience_for_sets(session))) return {};
  std::vector<ClusterProblem> found;
  for (const RegisteredSet& set : sets) {
    const auto survey = survey_set({session, client, {set.name}, patience_for_sets(session)});
    if (!survey) break;
    SetProblems all;
    for (const SetProblem& one : survey->problems)
      if (one.code == gateway::kRouteFailing || one.code == gateway::kOtlpRefused)
        found.push_back({"gateway_" + one.code, one.subject, "warning", one.text, one.advice});
      else
        all.push_back(one);
    if (!all.empty())
      found.push_back({"gateway_problems",
                       {},
                       "notice",
                       fmt::format("{} has {}{}: {}", set.name, count_of(all.size(), "problem"),
                                   all.size() > 1 ? ", among them" : "", all.front().text),
                       set.command + " says what to do"});
  }
  return found;
}

}  // namespace sluice::cli
