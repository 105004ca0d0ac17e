// A user loses its right while its subscriptions are being made, in virtual time.
#include "protocol/sasl/crypto.h"
#include "tests/sim/node/access_world.h"
#include "tests/sim/node/lone_node.h"

namespace sluice::broker::sim {
namespace {

TEST_F(LoneNode, ASubscriptionHasItsNamedTopicOrIsRefused) {
  guard(identity_);
  lose_power();
  BrokerApi& gate = life_->api(0).gate();
  const auto owner = std::make_shared<const Caller>(Caller{.login = {.kind = Login::Kind::owner}});
  const auto write = [&](std::vector<RowChange> rows) {
    gate.rows().write_rows(owner, {std::string(kAuthTable), std::move(rows)},
                           [](const Result<std::uint64_t>& written) { EXPECT_TRUE(written); });
  };
  const Rule rule{"User:anna", Resource::topic, "t", false, Operation::read};
  CreateTopicRequest topic;
  topic.name = "t";
  topic.partitions = 6;
  gate.topics().create_topics(owner, {topic}, Millis(1'000), [](const auto&) {});
  write({{user_key("anna"), encode_row(User())},
         {secret_key("anna", 0), encode_row(Secret{.sha256 = sasl::digest(sasl::Hash::sha256, std::string("secret"))})},
         {rule_key(rule), encode_row(rule)}});
  scheduler_.run_for(Millis(1'000));
  const CallerPtr anna = caller_as({}, life_->api(0).access().log_in({"secret", {}, "test"}, "client").value());

  write({{rule_key(rule), std::nullopt}});
  std::set<std::string> outcomes;
  for (int step = 0; step < 100'000 && !outcomes.contains("refused"); ++step) {
    SubscribeRequest request;
    request.names = {"t"};
    gate.subscribe(anna, std::move(request), [&](const Result<SubscribeResult>& result) {
      outcomes.insert(result ? std::to_string(result->partitions.size()) : "refused");
    });
    scheduler_.run_for(std::chrono::microseconds(5));
  }
  scheduler_.run_for(Millis(1'000));
  EXPECT_EQ(outcomes, (std::set<std::string>{"6", "refused"}));
}

}  // namespace
}  // namespace sluice::broker::sim
