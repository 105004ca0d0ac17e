// DescribeClientQuotas and AlterClientQuotas: the rows `limit/` of `_auth`.
//
// Only users and the default for users have quotas, and only byte rates. A description of client ids or addresses is
// empty. A change of anything else is refused, because a quota that is stored but not enforced would mislead.
#include "protocol/kafka/client_quotas.h"

#include <cmath>
#include <map>
#include <memory>
#include <set>

#include "broker/kafka/handlers/auth_writes.h"

namespace sluice::broker {
namespace {

constexpr std::string_view kUserEntity = "user";
constexpr std::string_view kProduceRateKey = "producer_byte_rate", kFetchRateKey = "consumer_byte_rate";
constexpr std::int8_t kMatchName = 0, kMatchDefault = 1, kMatchAny = 2;
/// Kafka's rates are signed numbers of 64 bits.
constexpr double kHighestRate = 0x1p63;

Refusal refusal_of_quota_filter(const kafka::DescribeClientQuotasRequest& request) {
  using enum kafka::ErrorCode;
  std::set<std::string_view> types;
  for (const kafka::QuotaFilterComponent& component : request.components) {
    if (component.entity_type != kUserEntity && component.entity_type != "client-id" && component.entity_type != "ip")
      return {invalid_request, "the entity type must be user, client-id or ip"};
    if (!types.insert(component.entity_type).second) return {invalid_request, "the filter names an entity type twice"};
    if (component.match_type < kMatchName || component.match_type > kMatchAny)
      return {invalid_request, "the match type must be 0, 1 or 2"};
    if (component.match.has_value() != (component.match_type == kMatchName))
      return {invalid_request, "the match type 0 needs a name, and the others take none"};
  }
  return {};
}

bool quota_filter_matches(const kafka::DescribeClientQuotasRequest& request, std::string_view user) {
  if (request.components.empty()) return !request.strict;
  const kafka::QuotaFilterComponent& component = request.components.front();
  if (request.components.size() > 1 || component.entity_type != kUserEntity) return false;
  if (user == kEveryName) return component.match_type != kMatchName;
  return component.match_type != kMatchDefault && component.match.value_or(user) == user;
}

kafka::DescribedQuotas described_quotas(const std::string& user, const UserLimits& limits) {
  kafka::DescribedQuotas described;
  described.entity.push_back({std::string(kUserEntity), user == kEveryName ? std::nullopt : std::optional(user)});
  if (limits.produce) described.values.push_back({std::string(kProduceRateKey), *limits.produce});
  if (limits.fetch) described.values.push_back({std::string(kFetchRateKey), *limits.fetch});
  return described;
}

/// The name in the key of the entity's row.
Result<std::string_view> limited_user(const std::vector<kafka::QuotaEntity>& entity) {
  if (entity.size() != 1 || entity.front().entity_type != kUserEntity)
    return fail(Errc::invalid_argument,
                "Sluice has quotas only for users and their default, not for client ids or addresses");
  const std::optional<std::string>& name = entity.front().entity_name;
  if (!name) return kEveryName;
  return check_user_name(*name).map([&] { return std::string_view(*name); });
}

Result<UserLimits> changed_limits(UserLimits limits, const std::vector<kafka::QuotaChange>& changes) {
  std::set<std::string_view> keys;
  for (const kafka::QuotaChange& change : changes) {
    const bool is_known = change.key == kProduceRateKey || change.key == kFetchRateKey;
    if (!is_known && change.remove) continue;
    if (!is_known)
      return fail(Errc::invalid_argument, "Sluice has only the quotas producer_byte_rate and consumer_byte_rate");
    if (!keys.insert(change.key).second)
      return fail(Errc::invalid_argument, "the request changes the same quota twice");
    if (!change.remove &&
        !(change.value >= 1 && change.value <= kHighestRate && std::trunc(change.value) == change.value))
      return fail(Errc::invalid_argument, "a rate must be a whole number of bytes a second, from 1 to 2^63");
    (change.key == kProduceRateKey ? limits.produce : limits.fetch) =
        change.remove ? std::nullopt : std::optional(change.value);
  }
  return limits;
}

struct QuotaChanges {
  const kafka::AlterClientQuotasRequest request;
  std::map<std::string_view, std::size_t> mentions;  ///< by user

  explicit QuotaChanges(kafka::AlterClientQuotasRequest asked) : request(std::move(asked)) {
    for (const kafka::QuotaAlteration& entry : request.entries)
      if (const auto user = limited_user(entry.entity)) ++mentions[*user];
  }

  PlannedRows plan(const AuthView& view, const kafka::QuotaAlteration& entry) const {
    constexpr auto kInvalid = kafka::ErrorCode::invalid_request;
    const auto user = limited_user(entry.entity);
    if (!user) return refused_with(kInvalid, user.error().message);
    if (mentions.at(*user) > 1) return refused_with(kInvalid, "the request names the same entity twice");
    const auto found = view.limits().find(*user);
    const UserLimits before = found == view.limits().end() ? UserLimits{} : found->second;
    const auto limits = changed_limits(before, entry.ops);
    if (!limits) return refused_with(kInvalid, limits.error().message);
    if (*limits == before) return {};
    const std::string key = limit_key(*user);
    return std::vector<RowChange>{
        {key, *limits == UserLimits{} ? std::nullopt : std::optional(encode_row(*limits)), view.revision_of(key)}};
  }

  void reply(KafkaCall& call, const std::vector<Refusal>& outcomes) const {
    kafka::AlterClientQuotasResponse response;
    for (std::size_t nth = 0; nth < outcomes.size(); ++nth) {
      response.entries.emplace_back().entity = request.entries[nth].entity;
      set_refusal(response.entries.back(), outcomes[nth]);
    }
    call.reply(response);
  }
};

}  // namespace

void handle_describe_client_quotas(CallPtr call) {
  const auto request = call->decode<kafka::DescribeClientQuotasRequest>();
  if (!request) return;
  kafka::DescribeClientQuotasResponse response;
  set_refusal(response, cluster_refusal(*call));
  if (response.error_code == kafka::ErrorCode::none) set_refusal(response, refusal_of_quota_filter(*request));
  if (response.error_code != kafka::ErrorCode::none) return call->reply(response);
  if (call->offloaded(auth_view_of(*call).limits().size())) return;
  response.entries.emplace();
  for (const auto& [user, limits] : auth_view_of(*call).limits())
    if ((limits.produce || limits.fetch) && quota_filter_matches(*request, user))
      response.entries->push_back(described_quotas(user, limits));
  call->reply(response);
}

void handle_alter_client_quotas(CallPtr call) {
  auto request = call->decode<kafka::AlterClientQuotasRequest>();
  if (!request) return;
  const auto changes = std::make_shared<const QuotaChanges>(std::move(*request));
  write_auth_rows(
      std::move(call),
      {changes->request.entries.size(),
       [changes](const AuthView& view, std::size_t nth) { return changes->plan(view, changes->request.entries[nth]); },
       [changes](KafkaCall& answered, const std::vector<Refusal>& outcomes) { changes->reply(answered, outcomes); },
       changes->request.validate_only});
}

}  // namespace sluice::broker
