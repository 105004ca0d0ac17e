// The APIs of Kafka's admin tools for ACLs, SCRAM credentials and quotas, on a table `_auth` that the test plays.
#include <gtest/gtest.h>

#include <cmath>

#include "protocol/sasl/scram.h"
#include "tests/broker/kafka/harness.h"

namespace sluice::broker {
namespace {

using kafka::ErrorCode;
using Codes = std::vector<ErrorCode>;

constexpr std::int8_t kAnyCode = 1, kTopicCode = 2, kGroupCode = 3, kClusterCode = 4, kMatchCode = 2, kLiteralCode = 3,
                      kPrefixedCode = 4, kReadCode = 3, kDenyCode = 2, kAllowCode = 3;

template <class Entries>
Codes codes_in(const Entries& entries) {
  Codes codes;
  for (const auto& entry : entries) codes.push_back(entry.error_code);
  return codes;
}

class AccessHandlers : public ListenerTest {
 protected:
  AccessHandlers() { put(user_key("admin"), encode_row(User{})); }

  AuthView& view() { return broker_.fake_access.rows; }
  void put(const std::string& key, const std::optional<std::string>& value) { view().apply(key, value, ++revision_); }
  void put(const Rule& rule) { put(rule_key(rule), encode_row(rule)); }

  /// Carries out the oldest write, as the table would.
  void serve_write() {
    FakeRows::Write write = std::move(broker_.fake_rows.writes.front());
    broker_.fake_rows.writes.pop_front();
    writes_.push_back(write.request);
    for (const RowChange& row : write.request.rows)
      if (row.expected_revision && *row.expected_revision != view().revision_of(row.key))
        return write.done(fail(Errc::conflict, "another revision"));
    if (write.request.validate_only) return write.done(revision_);
    for (const RowChange& row : write.request.rows) put(row.key, row.value);
    write.done(revision_);
  }
  template <class Request>
  void send(const Request& request) {
    client_->send(1, kafka::api_info(Request::kApi).max, request);
    settle();
  }
  template <class Response>
  Response take() {
    while (!broker_.fake_rows.writes.empty()) serve_write();
    return client_->take<Response>(1, kafka::api_info(Response::kApi).max);
  }
  template <class Response, class Request>
  Response ask(const Request& request) {
    send(request);
    return take<Response>();
  }

  std::unique_ptr<TestClient> client_ = connect();
  std::uint64_t revision_ = 0;
  std::vector<WriteRowsRequest> writes_;
};

// ---- ACLs ----

class AclHandlers : public AccessHandlers {
 protected:
  static kafka::AclCreation read_of(std::string_view topic) {
    return {kTopicCode, topic, kLiteralCode, "User:anna", "*", kReadCode, kAllowCode};
  }
  Codes create(std::vector<kafka::AclCreation> acls) {
    return codes_in(ask<kafka::CreateAclsResponse>(kafka::CreateAclsRequest{std::move(acls)}).results);
  }
  /// The names of the rules that the filter finds; `>` marks a prefix.
  std::string found(const kafka::DescribeAclsRequest& filter) {
    const auto response = ask<kafka::DescribeAclsResponse>(filter);
    std::string names = response.error_code == ErrorCode::none ? "" : std::string(error_name(response.error_code));
    for (const auto& resource : response.resources)
      for (std::size_t nth = 0; nth < resource.acls.size(); ++nth)
        names += resource.resource_name + (resource.pattern_type == kPrefixedCode ? "> " : " ");
    return names;
  }
  const kafka::DeleteAclsFilter everything_{kAnyCode, {}, kAnyCode, {}, {}, kAnyCode, kAnyCode};
};

TEST_F(AclHandlers, AnAclIsTheRowThatSluiceAuthWrites) {
  const kafka::AclCreation denial{kGroupCode, "shop.", kPrefixedCode, "Role:web", "*", 6, kDenyCode};
  EXPECT_EQ(create({denial, denial}), Codes(2, ErrorCode::none));
  const Rule rule{"Role:web", Resource::group, "shop.", true, Operation::remove, true};
  EXPECT_EQ(view().rules().at(rule_key(rule)), rule);
  EXPECT_EQ(writes_.size(), 1U);

  const auto described =
      ask<kafka::DescribeAclsResponse>(kafka::DescribeAclsRequest{kAnyCode, {}, kAnyCode, {}, {}, kAnyCode, kAnyCode});
  const kafka::DescribeAclsResource& resource = described.resources.at(0);
  const kafka::AclDescription& acl = resource.acls.at(0);
  EXPECT_EQ(std::tuple(resource.resource_type, resource.resource_name, resource.pattern_type, acl.principal, acl.host,
                       acl.operation, acl.permission_type),
            std::tuple(kGroupCode, "shop.", kPrefixedCode, "Role:web", "*", 6, kDenyCode));
}

TEST_F(AclHandlers, EachInvalidAclIsRefusedAlone) {
  std::vector<kafka::AclCreation> acls(11, read_of("orders"));
  acls[0].host = "10.0.0.1";
  acls[1].resource_name = "";
  acls[2].resource_type = kClusterCode;
  acls[3].resource_type = kAnyCode;
  acls[4].resource_type = 8;
  acls[5].resource_pattern_type = kMatchCode;
  acls[6].operation = kAnyCode;
  acls[7].operation = static_cast<std::int8_t>(Operation::serve);
  acls[8].permission_type = kAnyCode;
  acls[9].principal = "anna";
  const auto results = ask<kafka::CreateAclsResponse>(kafka::CreateAclsRequest{acls}).results;
  Codes expected(10, ErrorCode::invalid_request);
  expected.push_back(ErrorCode::none);
  EXPECT_EQ(codes_in(results), expected);
  EXPECT_EQ(results.at(0).error_message, "Sluice has no rules by host: the host must be *");
  EXPECT_EQ(view().rules().size(), 1U);
}

TEST_F(AclHandlers, FiltersSelectAsInKafka) {
  put({"User:anna", Resource::topic, "pay", true, Operation::read, false});
  put({"User:anna", Resource::topic, "payments", false, Operation::write, true});
  put({"User:*", Resource::topic, "*", false, Operation::all, false});
  put({"User:bob", Resource::group, "pay", false, Operation::read, false});
  EXPECT_EQ(found({kAnyCode, {}, kAnyCode, {}, {}, kAnyCode, kAnyCode}), "* pay> payments pay ");
  EXPECT_EQ(found({kTopicCode, "payments", kMatchCode, {}, {}, kAnyCode, kAnyCode}), "* pay> payments ");
  EXPECT_EQ(found({kTopicCode, "pa", kMatchCode, {}, {}, kAnyCode, kAnyCode}), "* ");
  EXPECT_EQ(found({kAnyCode, "pay", kAnyCode, {}, {}, kAnyCode, kAnyCode}), "pay> pay ");
  EXPECT_EQ(found({kAnyCode, "pay", kLiteralCode, {}, {}, kAnyCode, kAnyCode}), "pay ");
  EXPECT_EQ(found({kAnyCode, {}, kPrefixedCode, {}, "*", kAnyCode, kAnyCode}), "pay> ");
  EXPECT_EQ(found({kAnyCode, {}, kAnyCode, "User:anna", {}, kAnyCode, kAnyCode}), "pay> payments ");
  EXPECT_EQ(found({kAnyCode, {}, kAnyCode, {}, {}, kReadCode, kAnyCode}), "pay> pay ");
  EXPECT_EQ(found({kAnyCode, {}, kAnyCode, {}, {}, kAnyCode, kDenyCode}), "payments ");
  EXPECT_EQ(found({kAnyCode, {}, kAnyCode, {}, "10.0.0.1", kAnyCode, kAnyCode}), "");
  EXPECT_EQ(found({0, {}, kAnyCode, {}, {}, kAnyCode, kAnyCode}), "invalid_request");
}

TEST_F(AclHandlers, SluicesOwnRulesAreNeitherShownNorDeleted) {
  put({"User:anna", Resource::service, "orders", false, Operation::call, false});
  put({"User:anna", Resource::config, "orders/", true, Operation::read, false});
  put({"User:anna", Resource::topic, "orders", false, Operation::read, false});
  EXPECT_EQ(found({kAnyCode, {}, kAnyCode, {}, {}, kAnyCode, kAnyCode}), "orders ");
  const auto results =
      ask<kafka::DeleteAclsResponse>(kafka::DeleteAclsRequest{{everything_, {}, everything_}}).filter_results;
  EXPECT_EQ(codes_in(results), (Codes{ErrorCode::none, ErrorCode::invalid_request, ErrorCode::none}));
  EXPECT_EQ(codes_in(results.at(0).matching_acls), Codes{ErrorCode::none});
  EXPECT_EQ(results.at(2).matching_acls.at(0).resource_name, "orders");
  EXPECT_EQ(view().rules().size(), 2U);
}

TEST_F(AclHandlers, ManyAclsTakeSeveralWritesAndAFailureShowsWhichAreMissing) {
  std::vector<std::string> topics;
  for (int nth = 0; nth < 300; ++nth) topics.push_back("t" + std::to_string(nth));
  kafka::CreateAclsRequest request;
  for (const std::string& topic : topics) request.creations.push_back(read_of(topic));
  send(request);
  serve_write();
  const std::size_t written = view().rules().size();
  std::exchange(broker_.fake_rows.writes, {}).at(0).done(fail(Errc::limit_reached, "the table is full"));
  const auto results = take<kafka::CreateAclsResponse>().results;
  ASSERT_EQ(results.size(), 300U);
  for (std::size_t nth = 0; nth < 300; ++nth)
    EXPECT_EQ(results[nth].error_code == ErrorCode::none, nth < written) << nth;
  EXPECT_EQ(results.back().error_message, "the table is full");

  EXPECT_EQ(create(request.creations), Codes(300, ErrorCode::none));
  const auto deleted = ask<kafka::DeleteAclsResponse>(kafka::DeleteAclsRequest{{everything_}});
  EXPECT_EQ(codes_in(deleted.filter_results.at(0).matching_acls), Codes(300, ErrorCode::none));
  EXPECT_TRUE(view().rules().empty());
  EXPECT_EQ(
      codes_in(ask<kafka::DeleteAclsResponse>(kafka::DeleteAclsRequest{std::vector(1001, everything_)}).filter_results),
      Codes(1001, ErrorCode::invalid_request));
}

// ---- SCRAM credentials ----

class ScramHandlers : public AccessHandlers {
 protected:
  kafka::ScramCredentialUpsertion password(std::string_view user, std::int8_t mechanism,
                                           std::int32_t iterations = 4096) const {
    return {user, mechanism, iterations, as_bytes(std::string_view("salt")),
            as_bytes(salted_).first(mechanism == 1 ? 32 : 64)};
  }
  Codes alter(const kafka::AlterUserScramCredentialsRequest& request) {
    return codes_in(ask<kafka::AlterUserScramCredentialsResponse>(request).results);
  }
  std::string described(std::optional<std::vector<kafka::ScramUserName>> users = {}) {
    std::string text;
    const kafka::DescribeUserScramCredentialsRequest request{std::move(users)};
    for (const auto& result : ask<kafka::DescribeUserScramCredentialsResponse>(request).results) {
      text +=
          result.user + (result.error_code == ErrorCode::none ? "" : " " + std::string(error_name(result.error_code)));
      for (const auto& info : result.credential_infos)
        text += " " + std::to_string(info.mechanism) + ":" + std::to_string(info.iterations);
      text += ";";
    }
    return text;
  }
  /// A user as `sluice auth user rotate --keep` leaves it.
  void put_rotated_user() {
    put(user_key("anna"), encode_row(User{.comment = "hers", .scram = {ScramSalt{"a"}, ScramSalt{"b"}}}));
    Secret secret{.scram = {ScramVerifier{salted_.substr(32), salted_.substr(32)}, ScramVerifier{salted_, salted_}},
                  .sha256 = salted_.substr(32)};
    put(secret_key("anna", 0), encode_row(secret));
    secret.expires_ms = 5;
    put(secret_key("anna", 1), encode_row(secret));
  }
  const std::string salted_ = std::string(64, 'p');
  const Codes fine_{ErrorCode::none};
};

TEST_F(ScramHandlers, APasswordCreatesItsUserAndKeepsThatOfTheOtherMechanism) {
  EXPECT_EQ(alter({{}, {password("anna", 1, 8192)}}), fine_);
  EXPECT_EQ(alter({{}, {password("anna", 2), password("bob", 1), password("bob", 2, 16384)}}),
            Codes(2, ErrorCode::none));
  EXPECT_EQ(described(), "anna 1:8192 2:4096;bob 1:4096 2:16384;");
  const Secret& secret = *view().secret("anna", 0);
  const sasl::ScramKeys keys = sasl::scram_keys_of_salted(sasl::Hash::sha512, salted_);
  EXPECT_EQ(secret.scram[kScram512], (ScramVerifier{keys.stored_key, keys.server_key}));
  EXPECT_EQ(secret.sha256, "") << "it does not log in with PLAIN";
  EXPECT_EQ(described({{{"bob"}, {"admin"}, {"nobody"}, {"bob"}}}),
            "bob duplicate_resource;admin resource_not_found;nobody resource_not_found;");
}

TEST_F(ScramHandlers, APasswordEndsTheSecretsThatSluiceMade) {
  put_rotated_user();
  EXPECT_EQ(described(), "anna 1:4096 2:4096;");
  EXPECT_EQ(alter({{}, {password("anna", 1)}}), fine_);
  EXPECT_EQ(described(), "anna 1:4096;");
  EXPECT_EQ(view().secret_with_hash(salted_.substr(32)), nullptr);
  EXPECT_EQ(view().secret("anna", 1), nullptr);
  EXPECT_EQ(view().user("anna")->comment, "hers");
}

TEST_F(ScramHandlers, DeletingTheLastCredentialEndsEveryWayToLogIn) {
  put_rotated_user();
  EXPECT_EQ(alter({{{"anna", 1}}, {}}), fine_);
  EXPECT_EQ(described(), "anna 2:4096;");
  EXPECT_FALSE(view().secret("anna", 1)->scram[kScram256]);
  EXPECT_EQ(view().secret("anna", 1)->expires_ms, 5);
  EXPECT_FALSE(view().user("anna")->revoke_tokens);
  EXPECT_EQ(alter({{{"anna", 1}}, {}}), Codes{ErrorCode::resource_not_found});
  EXPECT_EQ(alter({{{"anna", 2}}, {}}), fine_);
  EXPECT_EQ(described(), "");
  EXPECT_EQ(view().secret_with_hash(salted_.substr(32)), nullptr);
  EXPECT_TRUE(view().user("anna")->revoke_tokens);
}

TEST_F(ScramHandlers, AUserWithOneBadChangeGetsNoneOfItsChanges) {
  auto no_salt = password("f", 1), short_password = password("g", 2);
  no_salt.salt = {};
  short_password.salted_password = short_password.salted_password.first(32);
  EXPECT_EQ(alter({{},
                   {password("a", 1, 4095), password("b", 1, 16385), password("c", 1, -1), password("", 1),
                    password("LOCAL", 1), no_salt, short_password}}),
            Codes(7, ErrorCode::unacceptable_credential));
  EXPECT_EQ(alter({{{"a", 1}, {"d", 2}},
                   {password("a", 1), password("b", 1), password("b", 1), password("c", 1), password("c", 3),
                    password("d", 1)}}),
            (Codes{ErrorCode::duplicate_resource, ErrorCode::resource_not_found, ErrorCode::duplicate_resource,
                   ErrorCode::unsupported_sasl_mechanism}));
  EXPECT_TRUE(writes_.empty());
}

TEST_F(ScramHandlers, APasswordDoesNotUndoADisableThatCameInBetween) {
  put_rotated_user();
  send(kafka::AlterUserScramCredentialsRequest{{}, {password("anna", 1)}});
  put(user_key("anna"), encode_row(User{.enabled = false}));
  EXPECT_EQ(codes_in(take<kafka::AlterUserScramCredentialsResponse>().results), fine_);
  EXPECT_FALSE(view().user("anna")->enabled);
  EXPECT_EQ(described(), "anna 1:4096;");
}

// ---- Quotas ----

class QuotaHandlers : public AccessHandlers {
 protected:
  static kafka::QuotaAlteration rate_of(std::optional<std::string> user, kafka::QuotaChange change) {
    return {{{"user", std::move(user)}}, {change}};
  }
  Codes alter(std::vector<kafka::QuotaAlteration> entries, bool validate_only = false) {
    return codes_in(
        ask<kafka::AlterClientQuotasResponse>(kafka::AlterClientQuotasRequest{std::move(entries), validate_only})
            .entries);
  }
  std::string described(std::vector<kafka::QuotaFilterComponent> components, bool strict = false) {
    const auto response =
        ask<kafka::DescribeClientQuotasResponse>(kafka::DescribeClientQuotasRequest{std::move(components), strict});
    if (!response.entries) return std::string(error_name(response.error_code));
    std::string text;
    for (const auto& entry : *response.entries) {
      text += entry.entity.at(0).entity_name.value_or("default");
      for (const auto& value : entry.values)
        text += " " + value.key.substr(0, 1) + std::to_string(std::lround(value.value));
      text += ";";
    }
    return text;
  }
};

TEST_F(QuotaHandlers, RatesOfUsersAndOfTheDefaultAreSetDescribedAndRemoved) {
  EXPECT_EQ(alter({rate_of("anna", {"producer_byte_rate", 10}), rate_of({}, {"consumer_byte_rate", 20})}),
            Codes(2, ErrorCode::none));
  EXPECT_EQ(view().limits_of("anna"), (UserLimits{10, 20}));
  alter({rate_of("anna", {"consumer_byte_rate", 30})});
  EXPECT_EQ(alter({rate_of("bob", {"consumer_byte_rate", 40})}, true), Codes{ErrorCode::none});
  EXPECT_EQ(described({}), "default c20;anna p10 c30;");
  EXPECT_EQ(described({{"user", 2, {}}}, true), "default c20;anna p10 c30;");
  EXPECT_EQ(described({{"user", 1, {}}}), "default c20;");
  EXPECT_EQ(described({{"user", 0, "anna"}}), "anna p10 c30;");
  EXPECT_EQ(described({{"user", 0, "*"}}), "");
  EXPECT_EQ(described({}, true), "");
  EXPECT_EQ(described({{"user", 2, {}}, {"client-id", 2, {}}}), "");
  alter({rate_of("anna", {"producer_byte_rate", 0, true}), rate_of({}, {"consumer_byte_rate", 0, true})});
  EXPECT_EQ(described({}), "anna c30;");
  EXPECT_EQ(view().limits().size(), 1U);
}

TEST_F(QuotaHandlers, EverythingElseIsRefused) {
  const kafka::QuotaChange rate{"producer_byte_rate", 10};
  EXPECT_EQ(alter({{{{"client-id", "a"}}, {rate}},
                   {{{"user", "a"}, {"client-id", "a"}}, {rate}},
                   {{}, {rate}},
                   {{{"user", "b"}}, {rate, rate}},
                   rate_of("*", rate),
                   rate_of("c", {"request_percentage", 10}),
                   rate_of("d", {"producer_byte_rate", 0}),
                   rate_of("e", {"producer_byte_rate", 1.5}),
                   rate_of("f", {"producer_byte_rate", NAN}),
                   rate_of("g", {"producer_byte_rate", INFINITY}),
                   rate_of("h", rate),
                   rate_of("h", rate)}),
            Codes(12, ErrorCode::invalid_request));
  EXPECT_TRUE(writes_.empty());
  for (const kafka::QuotaFilterComponent& bad :
       {kafka::QuotaFilterComponent{"team", 2, {}}, {"user", 3, {}}, {"user", 0, {}}, {"user", 1, "anna"}})
    EXPECT_EQ(described({bad}), "invalid_request");
  EXPECT_EQ(described({{"user", 2, {}}, {"user", 1, {}}}), "invalid_request");
}

}  // namespace
}  // namespace sluice::broker
