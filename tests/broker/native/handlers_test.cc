// The call of the broker for each native request, and the answers for its results.
#include "broker/native/handlers.h"

#include "tests/broker/native/harness.h"

namespace sluice::broker {
namespace {

using native::FrameKind;
namespace pb = native::pb;

// ---- Layout ----

TEST_F(NativeHandlersTest, LayoutTellsTopicsByNameWithTheirLeaders) {
  pb::Layout asked;
  asked.add_names("orders.created");
  asked.add_names("nowhere");
  asked.add_names("not a name");
  asked.add_names("orders.created");  // each is told once
  const pb::LayoutReply reply = layout(asked);
  ASSERT_EQ(reply.topics_size(), 1);
  const pb::TopicLayout& topic = reply.topics(0);
  EXPECT_EQ(topic.name(), "orders.created");
  EXPECT_EQ(topic.topic_id(), native::topic_id_bytes(orders_.id));
  EXPECT_EQ(topic.storage(), pb::STORAGE_LOG);
  ASSERT_EQ(topic.partitions_size(), 2);
  EXPECT_EQ(topic.partitions(0).leader_node(), 1);
  EXPECT_EQ(topic.partitions(0).leader_epoch(), 5);
  ASSERT_EQ(reply.errors_size(), 2);
  EXPECT_EQ(reply.errors(0).code(), 202U);
  EXPECT_EQ(reply.errors(0).topic(), "nowhere");
  EXPECT_EQ(reply.errors(1).code(), 205U);
  ASSERT_EQ(reply.nodes_size(), 1);
  EXPECT_EQ(reply.nodes(0).host(), "native.broker-1.test");
}

TEST_F(NativeHandlersTest, LayoutFindsTopicsByPatternAndEachOnce) {
  broker_.add_topic("_cluster", 1);
  broker_.add_topic("_schemas", 1);
  broker_.add_topic("orders.new", 1, 1, TopicPhase::creating);
  pb::Layout asked;
  asked.add_patterns("orders.*");
  asked.add_patterns("orders.>");
  asked.add_names("orders.paid");
  const auto names = [](const pb::LayoutReply& reply) {
    std::string all;
    for (const auto& topic : reply.topics()) all += topic.name() + " ";
    return all;
  };
  EXPECT_EQ(names(layout(asked)), "orders.created orders.paid ");
  asked.Clear();
  asked.set_all(true);
  EXPECT_EQ(names(layout(asked)), "_schemas audit orders.created orders.paid ") << "without the broker's own";
  asked.Clear();
  asked.add_names("_cluster");
  EXPECT_EQ(names(layout(asked)), "_cluster ") << "but by name";
  asked.Clear();
  asked.add_patterns("no*pe");
  EXPECT_EQ(ask_in_vain(FrameKind::layout, asked).code(), 103U);
}

TEST_F(NativeHandlersTest, LayoutTakesAsManyPatternsAsASubscription) {
  pb::Layout asked;
  for (int nth = 0; nth < 256; ++nth) asked.add_patterns("orders.*");
  EXPECT_EQ(layout(asked).topics_size(), 2);
  asked.add_patterns("orders.*");
  EXPECT_NE(ask_in_vain(FrameKind::layout, asked).message().find("257 patterns"), std::string::npos);
}

TEST_F(NativeHandlersTest, ALaggingNodeCatchesUpBeforeItDeniesATopic) {
  broker_.add_node(2, "broker-2.test", 9093);
  broker_.view.set_leadership(kControllerGroup, {NodeId(2), Term(1), true});
  broker_.fake_rows.catching_up = [this] { broker_.add_topic("new", 1); };
  pb::Layout asked;
  asked.add_names("new");
  asked.add_names("nowhere");
  const pb::LayoutReply reply = layout(asked);
  EXPECT_EQ(reply.topics_size(), 1);
  EXPECT_EQ(reply.errors_size(), 1);
}

TEST_F(NativeHandlersTest, LayoutOfAPartitionWithoutALeader) {
  broker_.add_topic("lost", 1, 0);
  pb::Layout asked;
  asked.add_names("lost");
  const pb::LayoutReply reply = layout(asked);
  EXPECT_EQ(reply.topics(0).partitions(0).leader_node(), 0);
  EXPECT_EQ(reply.topics(0).partitions(0).leader_epoch(), -1);
}

TEST_F(NativeHandlersTest, LayoutTellsWhatIsKeptInMemory) {
  TopicSettings settings;
  settings.storage = TopicStorage::memory;
  broker_.add_topic("ticks", 1, 1, TopicPhase::live, settings);
  pb::Layout asked;
  asked.add_names("ticks");
  EXPECT_EQ(layout(asked).topics(0).storage(), pb::STORAGE_MEMORY);
}

TEST_F(NativeHandlersTest, LayoutMakesWhatIsMissingIfAsked) {
  pb::Layout asked;
  asked.add_names("orders.paid");
  asked.add_names("fresh");
  asked.add_names("_auth");
  asked.set_create_missing(true);
  send(FrameKind::layout, asked);
  ASSERT_EQ(broker_.fake_topics.creates.size(), 1U);
  ASSERT_EQ(broker_.fake_topics.creates[0].request.size(), 1U);
  EXPECT_EQ(broker_.fake_topics.creates[0].request[0].name, "fresh");
  EXPECT_EQ(client_->untaken(), "");
  broker_.add_topic("fresh", 1);
  FakeBroker::answer(broker_.fake_topics.creates, {CreateTopicResult{}});
  const auto reply = client_->take<pb::LayoutReply>(FrameKind::layout_reply, id_);
  EXPECT_EQ(reply.topics_size(), 2);
  EXPECT_EQ(reply.errors_size(), 1);
  broker_.allow_auto_create = false;
  asked.add_names("fresher");
  EXPECT_EQ(layout(asked).errors_size(), 2);
}

TEST_F(NativeHandlersTest, TheLayoutIsWatched) {
  pb::Layout asked;
  asked.add_names("audit");
  const std::uint64_t revision = layout(asked).revision();
  EXPECT_TRUE(broker_.layout_watchers.empty()) << "nobody watches";
  pb::WatchLayout watch;
  watch.set_known_revision(revision);
  send(FrameKind::watch_layout, watch);
  EXPECT_EQ(client_->untaken(), "") << "nothing has changed";
  broker_.tell_layout_changed();
  EXPECT_EQ(client_->take<pb::LayoutChanged>(FrameKind::layout_changed, id_).revision(), revision + 1);
  broker_.tell_layout_changed();
  EXPECT_EQ(client_->take<pb::LayoutChanged>(FrameKind::layout_changed, id_).revision(), revision + 2);
  send(FrameKind::watch_layout, watch);
  EXPECT_EQ(client_->take<pb::LayoutChanged>(FrameKind::layout_changed, id_).revision(), revision + 2)
      << "it has changed meanwhile";
  client_->close();
  settle();
  broker_.tell_layout_changed();
  EXPECT_TRUE(broker_.layout_watchers.empty()) << "the last one who watched is gone";
}

// ---- Publish ----

TEST_F(NativeHandlersTest, PublishGoesOnPartByPart) {
  const SharedBytes one = SharedBytes::take(batch_of("one")), two = SharedBytes::take(batch_of("two, longer"));
  pb::Publish message;
  message.set_acks(pb::ACKS_LEADER);
  message.set_timeout_ms(1500);
  auto& first = *message.add_parts();
  first.set_topic("orders.created");
  first.set_partition(1);
  first.set_batch_bytes(static_cast<std::uint32_t>(one.size()));
  auto& second = *message.add_parts();
  second.set_topic_id(std::string(native::topic_id_bytes(paid_.id)));
  second.set_batch_bytes(static_cast<std::uint32_t>(two.size()));
  const SharedBytes payload[] = {one, two};
  client_->send(FrameKind::publish, ++id_, message, payload);
  settle();
  ASSERT_EQ(broker_.produces.size(), 1U);
  const ProduceRequest& request = broker_.produces[0].request;
  EXPECT_EQ(request.acks, Acks::leader);
  EXPECT_EQ(request.timeout, Millis(1500));
  ASSERT_EQ(request.parts.size(), 2U);
  EXPECT_EQ(request.parts[0].topic.name, "orders.created");
  EXPECT_EQ(request.parts[0].partition, PartitionIndex(1));
  EXPECT_EQ(as_text(request.parts[0].batch), as_text(one));
  EXPECT_EQ(request.parts[1].topic.id, paid_.id);
  EXPECT_EQ(as_text(request.parts[1].batch), as_text(two));
  FakeBroker::answer(broker_.produces, {{.error = std::nullopt,
                                         .base_offset = Offset(42),
                                         .append_time_ms = 7,
                                         .log_start_offset = Offset(0),
                                         .memory = true},
                                        {.error = Error{Errc::not_leader, "ask node 2"}}});
  const auto reply = client_->take<pb::Published>(FrameKind::published, id_);
  ASSERT_EQ(reply.parts_size(), 2);
  EXPECT_EQ(reply.parts(0).base_offset(), 42);
  EXPECT_EQ(reply.parts(0).append_time_ms(), 7);
  EXPECT_EQ(reply.parts(0).leader_epoch(), 5);
  EXPECT_TRUE(reply.parts(0).memory());
  EXPECT_FALSE(reply.parts(0).has_error());
  EXPECT_EQ(reply.parts(1).error().code(), 400U);
  EXPECT_TRUE(reply.parts(1).error().retriable());
  EXPECT_EQ(reply.parts(1).error().topic(), "orders.paid");
  EXPECT_EQ(reply.parts(1).error().partition(), 0);
  EXPECT_EQ(server_->stats().errors.at(native::ErrorCode::not_leader), 1U);
}

TEST_F(NativeHandlersTest, PublishThatDoesNotAddUpIsRefusedAsAWhole) {
  pb::Publish message;
  message.add_parts()->set_topic("audit");
  message.mutable_parts(0)->set_batch_bytes(61);
  const auto error = ask_in_vain(FrameKind::publish, message);
  EXPECT_EQ(error.code(), 100U);
  EXPECT_TRUE(broker_.produces.empty());
  message.set_acks(static_cast<pb::Acks>(9));
  EXPECT_EQ(ask_in_vain(FrameKind::publish, message).code(), 103U);
}

TEST_F(NativeHandlersTest, PublishWithoutAcknowledgementIsSilentUnlessItFails) {
  const SharedBytes batch = SharedBytes::take(batch_of("one"));
  pb::Publish message;
  message.set_acks(pb::ACKS_NONE);
  message.add_parts()->set_topic("audit");
  message.mutable_parts(0)->set_batch_bytes(static_cast<std::uint32_t>(batch.size()));
  for (int i = 0; i < 3; ++i) client_->send(FrameKind::publish, 0, message, batch);
  settle();
  ASSERT_EQ(broker_.produces.size(), 3U);
  EXPECT_EQ(broker_.produces[0].request.acks, Acks::none);
  FakeBroker::answer(broker_.produces, {ProducePartResult{}});
  EXPECT_EQ(client_->untaken(), "");
  FakeBroker::answer(broker_.produces, {{.error = Error{Errc::no_space, "the disk is full"}}});
  const auto notice = client_->take<pb::Notice>(FrameKind::notice, 0);
  EXPECT_EQ(notice.error().code(), 501U);
  EXPECT_EQ(notice.error().topic(), "audit");
  EXPECT_EQ(notice.count(), 1U);
  EXPECT_EQ(only_session().questions_under_way(), 1U);
}

TEST_F(NativeHandlersTest, NoticesDoNotPileUp) {
  const SharedBytes batch = SharedBytes::take(batch_of("one"));
  pb::Publish message;
  message.set_acks(pb::ACKS_NONE);
  message.add_parts()->set_topic("audit");
  message.mutable_parts(0)->set_batch_bytes(static_cast<std::uint32_t>(batch.size()));
  for (int i = 0; i < 100; ++i) client_->send(FrameKind::publish, 0, message, batch);
  settle();
  ASSERT_EQ(broker_.produces.size(), 100U);
  for (int i = 0; i < 100; ++i) FakeBroker::answer(broker_.produces, {{.error = Error{Errc::busy, "later"}}});
  std::uint64_t told = 0;
  int notices = 0;
  for (; told < 100; ++notices) told += client_->take<pb::Notice>(FrameKind::notice, 0).count();
  EXPECT_EQ(told, 100U);
  EXPECT_LE(notices, 3) << "those that came up during a write go together";
}

TEST_F(NativeHandlersTest, AcknowledgedPublishNeedsAnId) {
  const SharedBytes batch = SharedBytes::take(batch_of("one"));
  pb::Publish message;
  message.add_parts()->set_topic("audit");
  message.mutable_parts(0)->set_batch_bytes(static_cast<std::uint32_t>(batch.size()));
  client_->send(FrameKind::publish, 0, message, batch);
  EXPECT_EQ(client_->take<pb::Notice>(FrameKind::notice, 0).error().code(), 103U);
  EXPECT_TRUE(broker_.produces.empty());
}

TEST_F(NativeHandlersTest, InitProducer) {
  send(FrameKind::init_producer, pb::InitProducer());
  ASSERT_EQ(broker_.identities.size(), 1U);
  EXPECT_FALSE(broker_.identities[0].request);
  FakeBroker::answer(broker_.identities, Result<ProducerIdentity>(ProducerIdentity{ProducerId(7000), 0}));
  EXPECT_EQ(client_->take<pb::Producer>(FrameKind::producer, id_).producer_id(), 7000);
  pb::InitProducer again;
  again.set_producer_id(7000);
  EXPECT_EQ(ask_in_vain(FrameKind::init_producer, again).code(), 103U) << "an id without an epoch";
  again.set_producer_epoch(3);
  send(FrameKind::init_producer, again);
  ASSERT_TRUE(broker_.identities[0].request);
  EXPECT_EQ(broker_.identities[0].request->epoch, 3);
  FakeBroker::answer(broker_.identities, Result<ProducerIdentity>(fail(Errc::invalid_producer_epoch, "another one")));
  EXPECT_EQ(client_->take_error(id_).code(), 301U);
  again.set_producer_epoch(40'000);
  EXPECT_EQ(ask_in_vain(FrameKind::init_producer, again).code(), 103U);
}

TEST_F(NativeHandlersTest, EndProducer) {
  pb::EndProducer ended;
  ended.set_producer_id(7000);
  ended.set_producer_epoch(3);
  send(FrameKind::end_producer, ended);
  client_->take<pb::Done>(FrameKind::done, id_);
  ASSERT_EQ(broker_.ended_producers.size(), 1U);
  EXPECT_EQ(broker_.ended_producers[0].id, ProducerId(7000));
  EXPECT_EQ(broker_.ended_producers[0].epoch, 3);
  ended.set_producer_epoch(40'000);
  EXPECT_EQ(ask_in_vain(FrameKind::end_producer, ended).code(), 103U);
  EXPECT_EQ(broker_.ended_producers.size(), 1U);
}

// ---- Offsets and records ----

TEST_F(NativeHandlersTest, OffsetsAreAskedPartByPart) {
  pb::Offsets asked;
  const auto add = [&](pb::Position::At at, std::int64_t value = 0) {
    auto& part = *asked.add_parts();
    part.set_topic("audit");
    part.mutable_position()->set_at(at);
    part.mutable_position()->set_value(value);
  };
  add(pb::Position::AT_START);
  add(pb::Position::AT_OFFSET, 5);
  add(pb::Position::AT_TIME, 1000);
  add(pb::Position::AT_MAX_TIME);
  send(FrameKind::offsets, asked);
  ASSERT_EQ(broker_.offsets.size(), 1U);
  const auto& parts = broker_.offsets[0].request.parts;
  ASSERT_EQ(parts.size(), 3U) << "one has its answer already";
  EXPECT_EQ(parts[0].query, OffsetQuery::earliest);
  EXPECT_EQ(parts[1].query, OffsetQuery::at_time);
  EXPECT_EQ(parts[1].timestamp_ms, 1000);
  EXPECT_EQ(parts[2].query, OffsetQuery::max_timestamp);
  FakeBroker::answer(
      broker_.offsets,
      {{.error = std::nullopt, .offset = Offset(3)},
       {.error = std::nullopt, .offset = Offset(9), .timestamp_ms = 1234, .leader_epoch = LeaderEpoch(5)},
       {.error = Error{Errc::not_ready, "later"}}});
  const auto reply = client_->take<pb::OffsetsReply>(FrameKind::offsets_reply, id_);
  ASSERT_EQ(reply.parts_size(), 4);
  EXPECT_EQ(reply.parts(0).offset(), 3);
  EXPECT_EQ(reply.parts(0).timestamp_ms(), -1);
  EXPECT_EQ(reply.parts(1).error().code(), 103U);
  EXPECT_EQ(reply.parts(2).offset(), 9);
  EXPECT_EQ(reply.parts(2).timestamp_ms(), 1234);
  EXPECT_EQ(reply.parts(2).leader_epoch(), 5);
  EXPECT_EQ(reply.parts(3).error().code(), 402U);
  EXPECT_EQ(ask<pb::OffsetsReply>(FrameKind::offsets, pb::Offsets(), FrameKind::offsets_reply).parts_size(), 0);
}

TEST_F(NativeHandlersTest, DeleteRecords) {
  pb::DeleteRecords asked;
  asked.add_parts()->set_topic("audit");
  asked.add_parts()->set_topic("audit");
  asked.mutable_parts(1)->set_before(7);
  asked.add_parts()->set_topic("audit");
  asked.mutable_parts(2)->set_before(-1);
  asked.set_timeout_ms(2000);
  send(FrameKind::delete_records, asked);
  ASSERT_EQ(broker_.fake_topics.record_deletions.size(), 1U);
  ASSERT_EQ(broker_.fake_topics.record_deletions[0].request.size(), 2U);
  EXPECT_FALSE(broker_.fake_topics.record_deletions[0].request[0].before) << "all of it";
  EXPECT_EQ(broker_.fake_topics.record_deletions[0].request[1].before, Offset(7));
  EXPECT_EQ(broker_.last_timeout, Millis(2000));
  FakeBroker::answer(broker_.fake_topics.record_deletions,
                     {{.error = std::nullopt, .log_start_offset = Offset(90)},
                      {.error = Error{Errc::offset_out_of_range, "beyond the end"}}});
  const auto reply = client_->take<pb::RecordsDeleted>(FrameKind::records_deleted, id_);
  EXPECT_EQ(reply.parts(0).start_offset(), 90);
  EXPECT_EQ(reply.parts(1).error().code(), 200U);
  EXPECT_EQ(reply.parts(2).error().code(), 103U);
}

TEST_F(NativeHandlersTest, AnAnswerThatTheClientDoesNotTakeIsAnError) {
  for (int i = 0; i < 3000; ++i) broker_.add_topic(std::to_string(i) + ".is.a.topic.with.a.rather.long.name", 1);
  auto small = connect();
  pb::Hello hello = NativeClient::hello();
  hello.set_max_frame_bytes(64 << 10);
  small->send(FrameKind::hello, 1, hello);
  small->take<pb::Welcome>(FrameKind::welcome, 1);
  pb::Layout all;
  all.set_all(true);
  small->send(FrameKind::layout, 2, all);
  EXPECT_EQ(small->take_error(2).code(), 104U);
}

}  // namespace
}  // namespace sluice::broker
