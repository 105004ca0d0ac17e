#include "client/cli/gateway/set_survey.h"

#include <fmt/format.h>
#include <sluice/discovery.h>

#include <algorithm>
#include <set>

namespace sluice::cli {
namespace {

constexpr std::int64_t kGatewaySilentAfterMs = gateway::kSilentAfterMs, kGatewayForgottenAfterMs = 60'000;
constexpr char kSilentGateway[] = "silent";

Result<void> read_gateways(const GatewaySet& set, SetSurvey& into) {
  constexpr std::size_t kMostGateways = 10'000;
  const auto catalog = set.admin().catalog(set.names.set, set.timeout).get();
  if (!catalog && catalog.error().code != ErrorCode::unauthorized) return catalog.error();
  std::map<std::string, std::string> last;
  const auto keep_last = [&](const Record& record) {
    last[std::string(record.key.value_or(""))] = record.value.value_or("");
    return last.size() < kMostGateways;
  };
  if (auto read = set.read_topic(set.names.figures_topic(), Position::start(), keep_last); !read) return read;
  for (const auto& [id, value] : last) {
    auto figures = gateway::decode_figures(value);
    if (!figures || figures->started_ms < 0 || figures->time_ms < into.now_ms - kGatewayForgottenAfterMs) continue;
    if (figures->state != "stopped" && figures->time_ms < into.now_ms - kGatewaySilentAfterMs)
      figures->state = kSilentGateway;
    into.gateways[id] = std::move(*figures);
  }
  const std::vector<Instance> instances = catalog ? catalog->instances : std::vector<Instance>();
  std::set<std::string> up;
  for (const Instance& instance : instances)
    if (instance.state == InstanceState::up) up.insert(instance.id);
  for (const Instance& instance : instances) {
    // A gateway that has come back through another host leaves its old instance behind for a while.
    if (instance.state != InstanceState::up && up.contains(instance.id)) continue;
    // The figures are in a memory topic, which is empty after each change of its leader.
    const bool is_new = !last.contains(instance.id) || instance.changed_ms >= into.now_ms - kGatewaySilentAfterMs;
    const gateway::Figures unheard{.version = instance.version,
                                   .state = std::string(is_new ? state_name(instance.state) : kSilentGateway)};
    std::string& state = into.gateways.try_emplace(instance.id, unheard).first->second.state;
    if (state != "stopped" && (instance.state == InstanceState::down || instance.state == InstanceState::suspect))
      state = kSilentGateway;
  }
  std::erase_if(into.gateways, [](const auto& one) { return one.second.state == "stopped"; });
  for (auto& [id, one] : into.gateways)
    if (one.state == kSilentGateway)
      one = {.version = one.version, .state = one.state, .listen = one.listen, .time_ms = one.time_ms};
  return {};
}

/// A problem appears once, with all gateways that report it.
void add_reported_problem(const std::string& id, const gateway::Problem& told, SetProblems& into) {
  auto same = std::ranges::find_if(into, [&](const SetProblem& known) {
    return known.code == told.code &&
           (known.text == told.text || (!known.about.empty() && told.text.starts_with("the " + known.about)));
  });
  if (same == into.end()) same = into.insert(same, as_set_problem(told));
  if (std::ranges::count(same->gateways, id) == 0) same->gateways.push_back(id);
}

void find_set_problems(const GatewaySet& set, SetSurvey& survey) {
  SetProblems& all = survey.problems;
  const bool is_served = std::ranges::any_of(survey.gateways, [](const auto& one) { return one.second.state == "up"; });
  if (!is_served && !(survey.routes.empty() && survey.webhooks.empty()))
    all.push_back(
        {{"no_gateway", true, "no gateway is known to serve the routes and webhooks",
          fmt::format("Start one with `sluice-gateway{}`, or read the log of one that runs", set.names.flag())}});
  for (const SetProblems& found :
       {problems_of_routes(set, survey.routes), problems_of_authors(set, survey.routes, survey.webhooks),
        problems_of_webhooks(set, survey.webhooks, survey.queues)})
    all.insert(all.end(), found.begin(), found.end());
  for (const auto& [id, one] : survey.gateways) {
    if (one.state == kSilentGateway) all.push_back(as_set_problem(gateway::silent_gateway(id)));
    for (const gateway::Problem& told : one.problems) add_reported_problem(id, told, all);
  }
  SetProblems ordered;
  for (const bool is_error : {true, false})
    std::ranges::copy_if(all, std::back_inserter(ordered),
                         [&](const SetProblem& one) { return one.is_error == is_error; });
  all = std::move(ordered);
}

}  // namespace

gateway::RouteFigures SetSurvey::figures_of_route(const std::string& name) const {
  gateway::RouteFigures sum;
  for (const auto& [id, one] : gateways) {
    if (!one.routes.contains(name)) continue;
    const gateway::RouteFigures& part = one.routes.at(name);
    sum.calls += part.calls;
    sum.failed += part.failed;
    sum.streams += part.streams;
    sum.calls_per_second += part.calls_per_second;
    sum.p99_ms = std::max(sum.p99_ms, part.p99_ms);
    for (const auto& [reason, count] : part.refusals) sum.refusals[reason] += count;
    for (const auto& [caller, count] : part.callers) sum.callers[caller] += count;
  }
  return sum;
}

gateway::WebhookFigures SetSurvey::figures_of_webhook(const std::string& name) const {
  gateway::WebhookFigures sum;
  for (const auto& [id, one] : gateways) {
    if (!one.webhooks.contains(name)) continue;
    const gateway::WebhookFigures& part = one.webhooks.at(name);
    sum.delivered += part.delivered;
    sum.failed += part.failed;
    if (!part.last_error.empty()) sum.last_error = part.last_error;
  }
  return sum;
}

Result<SetSurvey> survey_set(const GatewaySet& set) {
  const auto status = set.admin().auth_status(false, set.timeout).get();
  if (!status) return status.error();
  SetSurvey survey{.now_ms = status->broker_time_ms};
  if (const auto read = read_gateways(set, survey); !read) return read.error();
  auto routes = set.routes();
  if (!routes) return routes.error();
  auto webhooks = set.webhooks();
  if (!webhooks) return webhooks.error();
  auto queues = read_webhook_queues(set, *webhooks);
  if (!queues) return queues.error();
  survey.routes = std::move(*routes);
  survey.webhooks = std::move(*webhooks);
  survey.queues = std::move(*queues);
  find_set_problems(set, survey);
  return survey;
}

}  // namespace sluice::cli
