#include "client/cli/gateway/target_checks.h"

#include <fmt/format.h>
#include <sluice/discovery.h>

#include "client/cli/auth/auth.h"
#include "client/cli/base/own_rights.h"
#include "client/cli/base/topic_facts.h"
#include "client/gateway/definitions/grpc_only.h"
#include "protocol/base/shell_word.h"
#include "protocol/base/words.h"

namespace sluice::cli {
namespace {

/// A record also has a key and headers, which come from the request's head.
std::uint64_t record_bytes_of(const gateway::Route& route) { return route.most_body_bytes() + (128U << 10); }

void note_small_records(const Session& session, const gateway::Route& route, const TopicDescription& told) {
  for (const SettingInfo& setting : told.settings)
    if (setting.name == "max.message.bytes" && std::strtoll(setting.value.c_str(), nullptr, 10) < route.max_body_bytes)
      session.note(
          fmt::format("warning: the topic takes no body as large as --max-body; `sluice topic set {} --set "
                      "max.message.bytes={}` lets it",
                      route.publish, record_bytes_of(route)));
}

Result<TopicDescription> found_or_created(const GatewaySet& set, const std::string& topic, bool needs_bound,
                                          std::uint64_t record_bytes = 0) {
  auto told = set.admin().describe_topic(topic, set.timeout).get();
  if (told || told.error().code != ErrorCode::unknown_topic) return told;
  TopicSpec spec{.name = topic};
  if (needs_bound) spec.settings = {{"retention.bytes", std::to_string(1 << 30)}};
  if (record_bytes != 0) spec.settings.push_back({"max.message.bytes", std::to_string(record_bytes)});
  const auto made = set.admin().create_topic(spec, set.timeout).get();
  if (!made && made.error().code != ErrorCode::topic_exists) return made.error();
  if (made)
    set.session.note(
        fmt::format("the topic '{}' is created{}", topic, needs_bound ? "; each partition keeps 1 GiB" : ""));
  return set.admin().describe_topic(topic, set.timeout).get();
}

int check_published_topic(const Session& session, const gateway::Route& route, const TopicDescription& told) {
  const Retention retention = retention_of(told);
  if (told.topic.memory)
    session.note(
        fmt::format("'{}' is a memory topic, so its records are not durable, and a POST gets 202", route.publish));
  else if (route.is_public && retention.bytes < 0)
    return session.complain(
        fmt::format("the size of the topic '{}' has no limit, so anybody could fill the disk through a public route",
                    route.publish),
        fmt::format("use --allow, or let the topic delete its oldest records: `sluice topic set {} --set "
                    "retention.bytes=1GiB{}`",
                    route.publish, retention.compacts ? " --set cleanup.policy=compact,delete" : ""));
  note_small_records(session, route, told);
  if (retention.compacts && route.key.empty())
    session.note(
        fmt::format("warning: '{}' is compacted, and refuses records without a key. Give the route a --key, unless "
                    "its callers send CloudEvents with a partitionkey",
                    route.publish));
  return kDone;
}

/// The right that a gateway needs for a target.
struct TargetRight {
  Grant grant;
  bool is_subject = false;  ///< it belongs to each service that its first words name

  bool is_covered_by(const Rule& rule) const {
    const bool calls = grant.kind == Grant::Kind::call;
    const Operation operation = calls                                ? Operation::call
                                : grant.kind == Grant::Kind::produce ? Operation::write
                                                                     : Operation::read;
    if (rule.resource != (calls ? Resource::service : Resource::topic)) return false;
    if (rule.operation != operation && rule.operation != Operation::all) return false;
    if (rule.prefixed) return grant.name.starts_with(rule.name);
    return rule.name == broker::kEveryName || rule.name == grant.name ||
           (is_subject && grant.name.starts_with(rule.name + "."));
  }
};

std::optional<TargetRight> right_for(const gateway::Route& route) {
  if (route.check) return std::nullopt;
  if (!route.publish.empty()) return TargetRight{{Grant::Kind::produce, route.publish}};
  if (!route.stream.empty()) return TargetRight{{Grant::Kind::consume, route.stream}};
  return TargetRight{{Grant::Kind::call, lower_cased(route.service + route.request)}, !route.request.empty()};
}

/// The users that have got `--gateway` for the set, also through a role.
std::set<std::string> users_of_gateways(const GatewaySet& set, const AuthRows& rows) {
  std::set<std::string> users;
  for (const Rule& rule : rows.rules) {
    if (rule.deny || rule.operation != Operation::serve || rule.name != set.names.set) continue;
    const std::string name = rule.principal.substr(rule.principal.find(':') + 1);
    if (rule.principal.starts_with(broker::kUserPrefix) && rows.users.contains(name)) users.insert(name);
    if (rule.principal.starts_with(broker::kRolePrefix) && rows.members.contains(name))
      users.insert(rows.members.at(name).begin(), rows.members.at(name).end());
  }
  return users;
}

void note_missing_right(const GatewaySet& set, const AuthRows& rows, const TargetRight& right) {
  for (const std::string& user : users_of_gateways(set, rows)) {
    bool is_allowed = false, is_denied = false;
    for (const Rule& rule : rules_applying_to(rows, std::string(broker::kUserPrefix) + user))
      if (right.is_covered_by(rule)) (rule.deny ? is_denied : is_allowed) = true;
    if (is_denied)
      set.session.note(fmt::format("warning: a rule denies {} to the gateway's user; `sluice auth list {}` shows it",
                                   grant_text(right.grant), user));
    else if (!is_allowed)
      set.session.note(fmt::format("warning: the gateway's user lacks a right; `sluice auth allow {} {}` gives it",
                                   user, grant_text(right.grant)));
  }
}

bool is_role_in_use(const AuthRows& rows, const std::string& role) {
  for (const auto& [name, issuer] : rows.issuers)
    if (std::ranges::count(issuer.roles, role, &broker::ClaimMatch::role) != 0) return true;
  return rows.members.contains(role);
}

/// Empty: the caller is known.
std::string doubt_about_caller(const AuthRows& rows, const std::string& principal) {
  const std::string rest = principal.substr(principal.find(':') + 1), name = visible(rest.substr(0, rest.find(':')));
  if (principal.starts_with(broker::kRolePrefix)) {
    if (!is_role_in_use(rows, name))
      return fmt::format("nobody has the role '{}'; `sluice auth user create NAME --role {}` adds a user with it", name,
                         shell_word(name));
  } else if (!principal.starts_with(broker::kUserPrefix) || broker::subject_in(principal)) {
    if (!rows.issuers.contains(name))
      return fmt::format("there is no issuer '{}'; `sluice auth issuer create --help` explains how to add it", name);
  } else if (principal != broker::kEveryUser && !rows.users.contains(name)) {
    return fmt::format("there is no user '{}'; `sluice auth user create {}` adds it", name, shell_word(name));
  } else if (rows.has(broker::role_key(broker::kAdminRole, name))) {
    return fmt::format("'{}' is an administrator, and gateways accept no administrator's secret", name);
  }
  return {};
}

void note_missing_instances(const GatewaySet& set, const std::string& service) {
  const auto target = set.admin().catalog(service, set.timeout).get();
  if (!target) return;
  if (target->instances.empty())
    set.session.note(
        fmt::format("the service '{}' has no instance now; `sluice service list` shows those that have", service));
  else if (std::ranges::all_of(target->instances, gateway::speaks_only_grpc, &Instance::meta))
    set.session.note(fmt::format("warning: {}. {}", gateway::grpc_only_text(service), gateway::kGrpcOnlyAdvice));
}

void note_all_obstacles(const GatewaySet& set, const std::optional<TargetRight>& right, const gateway::Route& route,
                        bool of_instances) {
  if (!may_read_everything(set.admin(), set.timeout)) return;
  const auto catalog = set.admin().catalog(set.names.set, set.timeout).get();
  if (of_instances && catalog && std::ranges::count(catalog->instances, InstanceState::up, &Instance::state) == 0)
    set.session.note(fmt::format("no gateway runs now; `sluice-gateway{}` starts one", set.names.flag()));
  if (of_instances && right && right->grant.kind == Grant::Kind::call && !right->is_subject)
    note_missing_instances(set, right->grant.name);
  using namespace broker::auth_key;
  const auto rows = AuthTable(set.client, set.timeout)
                        .read({std::string(kUsers), std::string(kRoles), std::string(kRules), std::string(kIssuers)});
  if (!rows) return;
  if (right) note_missing_right(set, *rows, *right);
  for (const std::string& doubt : unknown_callers(*rows, route)) set.session.note("warning: " + doubt);
}

}  // namespace

int prepare_topic(const GatewaySet& set, const gateway::Route& route) {
  const std::string topic = route.publish + route.stream;
  if (topic.empty()) return kDone;
  const bool needs_bound = route.is_public && !route.publish.empty();
  const auto told = found_or_created(set, topic, needs_bound, route.publish.empty() ? 0 : record_bytes_of(route));
  if (!told) {
    if (needs_bound || told.error().code != ErrorCode::unauthorized)
      return set.session.complain(fmt::format("cannot check or create the topic '{}'", topic), told.error());
    set.session.note(fmt::format("warning: the topic '{}' is neither checked nor created: {}", topic,
                                 visible(told.error().message)));
    return kDone;
  }
  if (!route.publish.empty()) return check_published_topic(set.session, route, *told);
  if (told->partitions.size() <= gateway::kMostStreamedPartitions) return kDone;
  return set.session.complain(fmt::format("the topic '{}' has {} partitions, and a stream takes up to {}", topic,
                                          told->partitions.size(), gateway::kMostStreamedPartitions),
                              "stream a topic with fewer partitions");
}

int prepare_topic(const GatewaySet& set, const gateway::Webhook& webhook) {
  const auto told = found_or_created(set, webhook.topic, false);
  if (told && told->topic.memory)
    return set.session.complain(
        fmt::format("'{}' is a memory topic, and a webhook needs its records on disk", webhook.topic),
        "name another topic");
  // A user with Read alone may still give the topic a queue.
  if (told ||
      (told.error().code == ErrorCode::unauthorized && set.admin().list_topics({webhook.topic}, set.timeout).get()))
    return kDone;
  return set.session.complain(fmt::format("cannot check or create the topic '{}'", webhook.topic), told.error());
}

std::vector<std::string> unknown_callers(const AuthRows& rows, const gateway::Route& route) {
  std::set<std::string> callers(route.allow.begin(), route.allow.end());
  for (const auto* const allowances : {&route.limits, &route.quotas})
    for (const std::string& text : *allowances)
      if (text.find(':') != std::string::npos) callers.insert(text.substr(0, text.rfind('=')));
  std::vector<std::string> doubts;
  for (const std::string& principal : callers)
    if (std::string doubt = doubt_about_caller(rows, principal); !doubt.empty()) doubts.push_back(std::move(doubt));
  return doubts;
}

void note_obstacles(const GatewaySet& set, const gateway::Route& route, bool of_instances) {
  note_all_obstacles(set, right_for(route), of_instances ? route : gateway::Route(), of_instances);
}

void note_obstacles(const GatewaySet& set, const gateway::Webhook& webhook, bool of_instances) {
  if (lower_cased(webhook.url).starts_with("http:"))
    set.session.note("a gateway posts by plain http only to the addresses of its flag --webhook-allow");
  note_all_obstacles(set, TargetRight{{Grant::Kind::consume, webhook.topic}}, {}, of_instances);
}

}  // namespace sluice::cli
