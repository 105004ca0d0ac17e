// DescribeAcls, CreateAcls and DeleteAcls: the rows `rule/` of `_auth`. Until that table is first written, the answers
// are those of a Kafka broker without an authorizer, which MirrorMaker accepts.
#include "protocol/kafka/acls.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <tuple>

#include "broker/kafka/handlers/acl_rules.h"
#include "broker/kafka/handlers/auth_writes.h"

namespace sluice::broker {
namespace {

/// The limits of one DeleteAcls. Each filter may read all rules, and the reply repeats each match.
constexpr std::size_t kMostAclFilters = 1'000, kMostAclMatches = 100'000;

Refusal acl_refusal(const KafkaCall& call) {
  if (auth_view_of(call).written()) return cluster_refusal(call);
  return {kafka::ErrorCode::security_disabled,
          "this broker has no users or rules yet; create an administrator with `sluice auth user add NAME --admin`"};
}

std::vector<kafka::DescribeAclsResource> acls_by_resource(std::vector<const Rule*> rules) {
  const auto place = [](const Rule* rule) { return std::tie(rule->resource, rule->name, rule->prefixed, *rule); };
  std::ranges::sort(rules, {}, place);
  std::vector<kafka::DescribeAclsResource> resources;
  for (const Rule* const rule : rules) {
    const AclNumbers numbers = *acl_numbers(*rule);
    if (resources.empty() || resources.back().resource_type != numbers.resource_type ||
        resources.back().resource_name != rule->name || resources.back().pattern_type != numbers.pattern_type)
      resources.push_back({numbers.resource_type, rule->name, numbers.pattern_type, {}});
    resources.back().acls.push_back(
        {rule->principal, std::string(kEveryHost), numbers.operation, numbers.permission_type});
  }
  return resources;
}

kafka::DeleteAclsMatchingAcl deleted_acl(const Rule& rule) {
  const AclNumbers numbers = *acl_numbers(rule);
  return {.error_code = kafka::ErrorCode::none,
          .error_message = {},
          .resource_type = numbers.resource_type,
          .resource_name = rule.name,
          .pattern_type = numbers.pattern_type,
          .principal = rule.principal,
          .host = std::string(kEveryHost),
          .operation = numbers.operation,
          .permission_type = numbers.permission_type};
}

/// The rules that a DeleteAcls removes. A rule that several filters match is removed once, and reported for each.
struct AclDeletion {
  kafka::DeleteAclsResponse response;
  std::vector<std::string> keys;
  std::vector<std::size_t> key_of_match;  ///< places in `keys`, in the order of the response

  AclDeletion(const AuthView& view, const std::vector<AclFilter>& filters) {
    std::map<const Rule*, std::size_t> places;
    for (const AclFilter& filter : filters) {
      kafka::DeleteAclsFilterResult& result = response.filter_results.emplace_back();
      auto rules = matching_rules(view, filter);
      if (rules && key_of_match.size() + rules->size() > kMostAclMatches)
        rules = fail(Errc::too_large,
                     fmt::format("the filters match more than {} rules: make several requests", kMostAclMatches));
      if (!rules) {
        set_refusal(result, {kafka::ErrorCode::invalid_request, rules.error().message});
        continue;
      }
      for (const Rule* const rule : *rules) {
        const auto [place, added] = places.emplace(rule, keys.size());
        if (added) keys.push_back(rule_key(*rule));
        key_of_match.push_back(place->second);
        result.matching_acls.push_back(deleted_acl(*rule));
      }
    }
  }

  void reply(KafkaCall& call, const std::vector<Refusal>& outcomes) {
    std::size_t match = 0;
    for (kafka::DeleteAclsFilterResult& result : response.filter_results)
      for (kafka::DeleteAclsMatchingAcl& acl : result.matching_acls) set_refusal(acl, outcomes[key_of_match[match++]]);
    call.reply(response);
  }
};

}  // namespace

void handle_describe_acls(CallPtr call) {
  const auto request = call->decode<kafka::DescribeAclsRequest>();
  if (!request) return;
  kafka::DescribeAclsResponse response;
  set_refusal(response, acl_refusal(*call));
  if (response.error_code != kafka::ErrorCode::none) return call->reply(response);
  if (call->offloaded(auth_view_of(*call).rules().size())) return;
  auto rules =
      matching_rules(auth_view_of(*call),
                     {request->resource_type_filter, request->resource_name_filter, request->pattern_type_filter,
                      request->principal_filter, request->host_filter, request->operation, request->permission_type});
  if (rules) {
    response.resources = acls_by_resource(std::move(*rules));
  } else {
    set_refusal(response, {kafka::ErrorCode::invalid_request, rules.error().message});
  }
  call->reply(response);
}

void handle_create_acls(CallPtr call) {
  auto request = call->decode<kafka::CreateAclsRequest>();
  if (!request) return;
  const auto reply = [](KafkaCall& answered, const std::vector<Refusal>& outcomes) {
    kafka::CreateAclsResponse response;
    for (const Refusal& outcome : outcomes) set_refusal(response.results.emplace_back(), outcome);
    answered.reply(response);
  };
  const std::size_t count = request->creations.size();
  if (!auth_view_of(*call).written()) return reply(*call, std::vector(count, acl_refusal(*call)));
  auto plan = [acls = std::move(request->creations)](const AuthView& view, std::size_t nth) -> PlannedRows {
    const Result<Rule> rule = rule_of_acl(acls[nth]);
    if (!rule) return refused_with(kafka::ErrorCode::invalid_request, rule.error().message);
    std::string key = rule_key(*rule);
    if (view.rules().contains(key)) return {};
    return std::vector<RowChange>{{std::move(key), encode_row(*rule)}};
  };
  write_auth_rows(std::move(call), {count, std::move(plan), reply});
}

void handle_delete_acls(CallPtr call) {
  const auto request = call->decode<kafka::DeleteAclsRequest>();
  if (!request) return;
  Refusal refusal = acl_refusal(*call);
  if (refusal.code == kafka::ErrorCode::none && request->filters.size() > kMostAclFilters)
    refusal = {kafka::ErrorCode::invalid_request,
               fmt::format("a request may have {} filters: make several requests", kMostAclFilters)};
  if (refusal.code != kafka::ErrorCode::none) {
    kafka::DeleteAclsResponse response;
    response.filter_results.resize(request->filters.size());
    for (kafka::DeleteAclsFilterResult& result : response.filter_results) set_refusal(result, refusal);
    return call->reply(response);
  }
  if (call->offloaded(request->filters.size() * auth_view_of(*call).rules().size())) return;
  const auto deletion = std::make_shared<AclDeletion>(auth_view_of(*call), request->filters);
  write_auth_rows(std::move(call), {deletion->keys.size(),
                                    [deletion](const AuthView&, std::size_t nth) -> PlannedRows {
                                      return std::vector<RowChange>{{deletion->keys[nth], std::nullopt}};
                                    },
                                    [deletion](KafkaCall& answered, const std::vector<Refusal>& outcomes) {
                                      deletion->reply(answered, outcomes);
                                    }});
}

}  // namespace sluice::broker
