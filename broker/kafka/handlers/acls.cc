// Access control lists. The answers are those of a Kafka broker without security: everybody may do everything.
#include "protocol/kafka/acls.h"

#include "broker/kafka/handlers.h"
#include "protocol/kafka/client_quotas.h"
#include "protocol/kafka/scram_credentials.h"

namespace sluice::broker {

namespace {

constexpr std::string_view kNoSecurity = "this broker has no access control: everybody may do everything";

/// One refusal for each of `count` elements of a request.
template <class Entry>
std::vector<Entry> refuse_each(std::size_t count) {
  Entry refused;
  refused.error_code = kafka::ErrorCode::security_disabled;
  refused.error_message = kNoSecurity;
  return std::vector<Entry>(count, refused);
}

}  // namespace

void handle_describe_acls(CallPtr call) {
  if (!call->decode<kafka::DescribeAclsRequest>()) return;
  kafka::DescribeAclsResponse response;
  response.error_code = kafka::ErrorCode::security_disabled;
  response.error_message = kNoSecurity;
  call->reply(response);
}

void handle_create_acls(CallPtr call) {
  const auto request = call->decode<kafka::CreateAclsRequest>();
  if (!request) return;
  kafka::CreateAclsResponse response;
  response.results = refuse_each<kafka::AclCreationResult>(request->creations.size());
  call->reply(response);
}

void handle_delete_acls(CallPtr call) {
  const auto request = call->decode<kafka::DeleteAclsRequest>();
  if (!request) return;
  kafka::DeleteAclsResponse response;
  response.filter_results = refuse_each<kafka::DeleteAclsFilterResult>(request->filters.size());
  call->reply(response);
}

void handle_describe_client_quotas(CallPtr call) {
  if (call->decode<kafka::DescribeClientQuotasRequest>())
    call->reply(refuse_each<kafka::DescribeClientQuotasResponse>(1)[0]);
}

void handle_describe_user_scram_credentials(CallPtr call) {
  if (call->decode<kafka::DescribeUserScramCredentialsRequest>())
    call->reply(refuse_each<kafka::DescribeUserScramCredentialsResponse>(1)[0]);
}

void handle_alter_client_quotas(CallPtr call) {
  const auto request = call->decode<kafka::AlterClientQuotasRequest>();
  if (!request) return;
  kafka::AlterClientQuotasResponse response;
  response.entries = refuse_each<kafka::QuotaAlterationResult>(request->entries.size());
  call->reply(response);
}

void handle_alter_user_scram_credentials(CallPtr call) {
  const auto request = call->decode<kafka::AlterUserScramCredentialsRequest>();
  if (!request) return;
  kafka::AlterUserScramCredentialsResponse response;
  response.results = refuse_each<kafka::AlteredScramUser>(request->deletions.size() + request->upsertions.size());
  call->reply(response);
}

}  // namespace sluice::broker
