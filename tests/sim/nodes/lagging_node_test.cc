// Calls at a node whose view lacks a new topic or a new credential.
#include "protocol/base/record_batch.h"
#include "protocol/sasl/crypto.h"
#include "tests/sim/nodes/quiet_trio.h"
#include "tests/sim/nodes/users.h"

namespace sluice::broker::sim {
namespace {

struct LaggingNode : QuietTrio {
  /// Returns a partition's leader that lags, at the moment at which the controller has finished the topic.
  Machine* create_topic() {
    Machine& first = controller();
    first.life()->api(0).topics().create_topics(Users::caller(), {{"new", 12, -1, {}, {}}}, Millis(5'000),
                                                [](const std::vector<CreateTopicResult>&) {});
    const auto has_it = [](const Machine& node) {
      return !lacks_partition(view_at(node).find("new"), PartitionIndex(0));
    };
    if (!run_to_event(kEndsWithin, [&] { return has_it(first); })) return nullptr;
    for (const PartitionPlacement& placed : view_at(first).find("new")->partitions) {
      for (Machine* const node : running())
        if (node->id() == view_at(first).leadership(placed.group).leader && !has_it(*node)) return node;
      partition = partition.next();
    }
    return nullptr;
  }
  void produce(const Machine& node, const std::string& topic, std::int32_t sequence = -1) {
    BatchBuilder builder({.producer_id = ProducerId(sequence < 0 ? -1 : 1),
                          .producer_epoch = static_cast<std::int16_t>(sequence < 0 ? -1 : 0),
                          .base_sequence = sequence});
    builder.add(true_time().count(), std::nullopt, as_bytes(topic));
    ProduceRequest request;
    request.parts.push_back({{topic, {}}, partition, SharedBytes::take(builder.build())});
    node.life()->api(0).gate().produce(
        Users::caller(), std::move(request), [this, nth = outcomes.size()](const std::vector<ProducePartResult>& all) {
          const ProducePartResult& one = all.front();
          outcomes[nth] = one.error ? std::string(errc_name(one.error->code)) : std::to_string(one.base_offset.value);
        });
    outcomes.emplace_back();
  }

  PartitionIndex partition{0};
  std::vector<std::string> outcomes;
};

TEST_F(LaggingNode, TakesTheRecordsOfANewTopicInTheirOrder) {
  const Machine* const node = create_topic();
  ASSERT_NE(node, nullptr);
  produce(*node, "new");
  produce(*node, "nowhere");
  ASSERT_TRUE(run_to_event(kEndsWithin, [&] { return !lacks_partition(view_at(*node).find("new"), partition); }));
  produce(*node, "new");
  run_for(Millis(500));
  EXPECT_EQ(outcomes, (std::vector<std::string>{"0", "unknown_topic", "1"}));
}

TEST_F(LaggingNode, AProducerContinuesItsSequenceInATopicThatHasHadNoOtherLeader) {
  const Machine* const node = create_topic();
  ASSERT_NE(node, nullptr);
  produce(*node, "new", 7);
  run_for(Millis(500));
  EXPECT_EQ(outcomes.at(0), "0");
}

struct LaggingLogins : QuietTrio {
  static constexpr std::string_view kSecret = "slu_anna";

  static AccessApi& access_at(const Machine& node) { return node.life()->api(0).access(); }
  /// Returns at the moment of the controller's answer.
  void add_anna() {
    bool is_written = false;
    controller().life()->api(0).gate().rows().write_rows(
        caller_as({}, {.kind = Login::Kind::owner}),
        {std::string(kAuthTable),
         {{user_key("anna"), encode_row(User{})},
          {secret_key("anna", 0), encode_row(Secret{.sha256 = sasl::digest(sasl::Hash::sha256, kSecret)})}}},
        [&](const Result<std::uint64_t>& written) { is_written = written.has_value(); });
    ASSERT_TRUE(run_to_event(kEndsWithin, [&] { return is_written; }));
  }
  std::string first_token() {
    std::string token;
    AccessApi& access = access_at(controller());
    access.issue_token(caller_as({}, access.log_in({kSecret, {}, "test"}, "client").value()), {},
                       [&](const Result<IssuedToken>& issued) { token = issued.value().token; });
    EXPECT_TRUE(run_to_event(kEndsWithin, [&] { return !token.empty(); }));
    return token;
  }
  /// The controller dies before the others learn of its last commit. Returns one of them.
  Machine& lose_controller() {
    Machine& lost = controller();
    cut_off(lost);
    lost.die(false);
    return other_than(lost);
  }
  /// Logs in as the sessions of all protocols do.
  bool logs_in(const Machine& node, const std::string& credential) {
    AccessApi& access = access_at(node);
    bool has_waited = !access.lacks_key(credential);
    if (!has_waited) access.await_key(credential, [&] { has_waited = true; });
    EXPECT_TRUE(run_to_event(kEndsWithin, [&] { return has_waited; }));
    return access.log_in({credential, {}, "test"}, "client").has_value();
  }
};

TEST_F(LaggingLogins, ANewSecretWorksAtEveryNodeAtOnce) {
  add_anna();
  const Machine& node = other_than(controller());
  ASSERT_EQ(access_at(node).view().user("anna"), nullptr);
  EXPECT_TRUE(logs_in(node, std::string(kSecret)));
  EXPECT_FALSE(access_at(node).lacks_key(kSecret));
  EXPECT_FALSE(logs_in(node, "slu_wrong"));
}

TEST_F(LaggingLogins, TheFirstTokenWorksAlthoughTheControllerDiesWithItsAnswer) {
  add_anna();
  const std::string token = first_token();
  const Machine& node = lose_controller();
  ASSERT_TRUE(access_at(node).view().signing_keys().empty());
  EXPECT_TRUE(logs_in(node, token));
  EXPECT_FALSE(access_at(node).lacks_key(token));
}

TEST_F(LaggingLogins, FewWaitAndNoneForLongIfNoControllerAnswers) {
  Machine& node = other_than(controller());
  cut_off(node);
  AccessApi& access = access_at(node);
  EXPECT_FALSE(access.lacks_key("a token of Consul"));
  int waiting = 0;
  for (; waiting < 1'000 && access.lacks_key("slu_wrong"); ++waiting) access.await_key("slu_wrong", [&] { --waiting; });
  EXPECT_EQ(waiting, 256);
  run_for(Millis(2'100));
  EXPECT_EQ(waiting, 0);
  EXPECT_TRUE(access.lacks_key("slu_wrong"));
}

}  // namespace
}  // namespace sluice::broker::sim
