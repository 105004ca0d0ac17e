// Native requests about topics: create, delete, alter, grow, describe, and usage.
#include <set>

#include "tests/broker/native/harness.h"

namespace sluice::broker {
namespace {

using native::FrameKind;
namespace pb = native::pb;

TEST_F(NativeHandlersTest, CreateTopic) {
  pb::CreateTopic asked;
  asked.set_name("new");
  asked.set_partitions(3);
  auto& setting = *asked.add_settings();
  setting.set_name("retention.ms");
  setting.set_value("1000");
  asked.set_validate_only(true);
  asked.set_timeout_ms(2000);
  for (const std::int64_t offset : {0, 7, -1}) asked.add_first_offsets(offset);
  send(FrameKind::create_topic, asked);
  ASSERT_EQ(broker_.fake_topics.creates.size(), 1U);
  const CreateTopicRequest& topic = broker_.fake_topics.creates[0].request[0];
  EXPECT_EQ(topic.name, "new");
  EXPECT_EQ(topic.partitions, 3);
  EXPECT_EQ(topic.replication_factor, -1);
  EXPECT_EQ(topic.settings[0].first, "retention.ms");
  EXPECT_TRUE(topic.validate_only);
  EXPECT_EQ(topic.first_offsets, (std::vector<std::int64_t>{0, 7, -1})) << "checked by who creates it";
  EXPECT_EQ(broker_.last_timeout, Millis(2000));
  CreateTopicResult result;
  result.topic = orders_;
  FakeBroker::answer(broker_.fake_topics.creates, {std::move(result)});
  EXPECT_EQ(client_->take<pb::TopicCreated>(FrameKind::topic_created, id_).topic().partitions_size(), 2);
  send(FrameKind::create_topic, asked);
  result = {};
  result.error = Error{Errc::topic_exists, "it is there"};
  FakeBroker::answer(broker_.fake_topics.creates, {std::move(result)});
  EXPECT_EQ(client_->take_error(id_).code(), 204U);
  asked.set_partitions(0x80000000);
  EXPECT_EQ(ask_in_vain(FrameKind::create_topic, asked).code(), 206U);
  asked.set_partitions(1);
  asked.set_replication_factor(70'000);
  EXPECT_EQ(ask_in_vain(FrameKind::create_topic, asked).code(), 207U);
}

TEST_F(NativeHandlersTest, DeleteAlterGrow) {
  pb::DeleteTopic gone;
  EXPECT_EQ(ask_in_vain(FrameKind::delete_topic, gone).code(), 103U);
  gone.set_topic_id(std::string(native::topic_id_bytes(paid_.id)));
  send(FrameKind::delete_topic, gone);
  EXPECT_EQ(broker_.fake_topics.deletes[0].request[0].id, paid_.id);
  FakeBroker::answer(broker_.fake_topics.deletes, {DeleteTopicResult{}});
  client_->take<pb::Done>(FrameKind::done, id_);

  pb::AlterTopic other;
  other.set_name("audit");
  other.add_changes()->set_name("retention.ms");
  other.add_changes()->set_name("retention.bytes");
  other.mutable_changes(1)->set_value("5");
  send(FrameKind::alter_topic, other);
  const auto& changes = broker_.fake_topics.alterations[0].request[0].changes;
  EXPECT_EQ(changes[0].operation, TopicSettingChange::Operation::remove);
  EXPECT_EQ(changes[1].operation, TopicSettingChange::Operation::set);
  EXPECT_EQ(changes[1].value, "5");
  std::vector<Result<void>> outcomes;
  outcomes.push_back(fail(Errc::config, "5 is too little"));
  FakeBroker::answer(broker_.fake_topics.alterations, std::move(outcomes));
  const auto error = client_->take_error(id_);
  EXPECT_EQ(error.code(), 208U);
  EXPECT_EQ(error.topic(), "audit");

  pb::GrowTopic more;
  more.set_name("audit");
  more.set_partitions(8);
  send(FrameKind::grow_topic, more);
  EXPECT_EQ(broker_.fake_topics.growths[0].request[0].count, 8);
  FakeBroker::answer(broker_.fake_topics.growths, std::vector<Result<void>>(1));
  client_->take<pb::Done>(FrameKind::done, id_);
}

TEST_F(NativeHandlersTest, DescribeTopic) {
  pb::DescribeTopic asked;
  asked.set_name("nowhere");
  EXPECT_EQ(ask_in_vain(FrameKind::describe_topic, asked).code(), 202U);
  asked.set_name("orders.created");
  send(FrameKind::describe_topic, asked);
  ASSERT_EQ(broker_.descriptions.size(), 1U);
  EXPECT_EQ(broker_.descriptions[0].request.size(), 2U);
  FakeBroker::answer(
      broker_.descriptions,
      {{.error = std::nullopt, .log_start_offset = Offset(3), .high_watermark = Offset(9), .size_bytes = 1234},
       {.error = Error{Errc::not_leader, "elsewhere"}}});
  const auto reply = client_->take<pb::TopicDescription>(FrameKind::topic_description, id_);
  EXPECT_EQ(reply.topic().name(), "orders.created");
  EXPECT_EQ(reply.replication_factor(), 1U);
  EXPECT_GT(reply.settings_size(), 3);
  ASSERT_EQ(reply.partitions_size(), 2);
  EXPECT_EQ(reply.partitions(0).start_offset(), 3);
  EXPECT_EQ(reply.partitions(0).end_offset(), 9);
  EXPECT_EQ(reply.partitions(0).size_bytes(), 1234U);
  EXPECT_EQ(reply.partitions(1).error().code(), 400U);
}

TEST_F(NativeHandlersTest, TopicUsageAddsUpPartitions) {
  pb::TopicUsage asked;
  asked.add_topics("orders.*");
  asked.add_topics("nowhere");
  send(FrameKind::topic_usage, asked);
  ASSERT_EQ(broker_.descriptions.size(), 1U);
  EXPECT_EQ(broker_.descriptions[0].request.size(), 3U);
  const auto holds = [](std::int64_t from, std::int64_t to, std::uint64_t bytes, std::int64_t newest_ms) {
    return PartitionDescription{std::nullopt, Offset(from), Offset(to), bytes, newest_ms};
  };
  FakeBroker::answer(broker_.descriptions,
                     {holds(3, 9, 100, 5000), holds(0, 1, 20, 7000), {.error = Error{Errc::not_leader, "elsewhere"}}});
  const auto reply = client_->take<pb::TopicUsageReply>(FrameKind::topic_usage_reply, id_);
  ASSERT_EQ(reply.topics_size(), 2);
  EXPECT_EQ(reply.topics(0).name(), "orders.created");
  EXPECT_EQ(reply.topics(0).records(), 7U);
  EXPECT_EQ(reply.topics(0).size_bytes(), 120U);
  EXPECT_EQ(reply.topics(0).newest_ms(), 7000);
  EXPECT_FALSE(reply.topics(0).has_error());
  EXPECT_EQ(reply.topics(1).newest_ms(), -1);
  EXPECT_EQ(reply.topics(1).error().code(), 400U);
  EXPECT_EQ(reply.topics(1).missing_partitions(), 1U);
  EXPECT_FALSE(reply.more());

  asked.Clear();
  for (int i = 0; i < 257; ++i) asked.add_topics(std::to_string(i) + ".*");
  EXPECT_EQ(ask_in_vain(FrameKind::topic_usage, asked).code(), 103U);
}

TEST_F(NativeHandlersTest, TopicUsageComesInPages) {
  broker_.add_topic("_cluster", 1);
  std::set<std::string> wanted = {"audit", "orders.created", "orders.paid"};
  for (int i = 0; i < 3000; ++i) wanted.insert(broker_.add_topic("t" + std::to_string(i), 1).name);
  std::vector<std::string> names;
  pb::TopicUsage asked;
  for (bool more = true; more;) {
    send(FrameKind::topic_usage, asked);
    ASSERT_EQ(broker_.descriptions.size(), 1U);
    const std::size_t parts = broker_.descriptions[0].request.size();
    EXPECT_LE(parts, 1025U);
    FakeBroker::answer(broker_.descriptions, std::vector<PartitionDescription>(parts));
    const auto reply = client_->take<pb::TopicUsageReply>(FrameKind::topic_usage_reply, id_);
    for (const auto& topic : reply.topics()) names.push_back(topic.name());
    ASSERT_GT(reply.topics_size(), 0);
    asked.set_after(names.back());
    more = reply.more();
  }
  EXPECT_EQ(names, std::vector<std::string>(wanted.begin(), wanted.end()));
}

}  // namespace
}  // namespace sluice::broker
