// Produce requests above the size limit. The broker answers them, and the connection continues.
#include "protocol/kafka/large_produce.h"

#include <gtest/gtest.h>

#include "protocol/kafka/codec.h"
#include "protocol/kafka/produce.h"
#include "tests/broker/kafka/harness.h"

namespace sluice::broker {
namespace {

using kafka::ErrorCode;

constexpr std::size_t kMostBytes = 100'000;

class LargeProduceTest : public ListenerTest {
 protected:
  LargeProduceTest() : ListenerTest({.max_request_bytes = kMostBytes}) { client_ = connect(); }
  /// A request for two topics. The first one has a small batch and one of a megabyte.
  kafka::ProduceRequest request(std::int16_t acks = -1) const {
    kafka::ProduceRequest request;
    request.acks = acks;
    request.topic_data = {{"orders", {{PartitionIndex(0), small_}, {PartitionIndex(1), large_}}},
                          {"bills", {{PartitionIndex(7), small_}}}};
    return request;
  }
  /// Gives each batch its partition's index as its offset. Returns the bytes of all batches.
  std::size_t store_all() {
    std::size_t bytes = 0;
    for (settle(); !broker_.produces.empty(); settle())
      for (auto& [asked, done] : std::exchange(broker_.produces, {})) {
        bytes += asked.parts.at(0).batch.size();
        done(std::vector{ProducePartResult{std::nullopt, Offset(asked.parts.at(0).partition.value)}});
      }
    return bytes;
  }
  std::vector<std::byte> small_ = batch_of("a"), large_ = batch_of(std::string(1'000'000, 'x'));
  std::unique_ptr<TestClient> client_;
};

TEST_F(LargeProduceTest, EachPartitionIsToldAndTheConnectionGoesOn) {
  for (std::int16_t version = 3; version <= 12; ++version) {
    SCOPED_TRACE(version);
    client_->send(1, version, request());
    EXPECT_EQ(store_all(), 2 * small_.size());
    const auto response = client_->take<kafka::ProduceResponse>(1, version);
    ASSERT_EQ(response.responses.size(), 2U);
    EXPECT_EQ(response.responses[0].name, "orders");
    ASSERT_EQ(response.responses[0].partition_responses.size(), 2U);
    EXPECT_EQ(response.responses[0].partition_responses[0].error_code, ErrorCode::none);
    EXPECT_EQ(response.responses[0].partition_responses[1].error_code, ErrorCode::message_too_large);
    EXPECT_EQ(response.responses[1].partition_responses.at(0).base_offset, Offset(7));
  }
  EXPECT_EQ(client_->ask<kafka::ApiVersionsResponse>(0, kafka::ApiVersionsRequest()).error_code, ErrorCode::none);
  EXPECT_LT(only_session().receive_capacity(), kMostBytes);
}

TEST_F(LargeProduceTest, ManySmallBatchesAreTakenOneByOne) {
  const auto batch = batch_of(std::string(20'000, 'x'));
  kafka::ProduceRequest many = request();
  many.topic_data.resize(1);
  many.topic_data[0].partition_data.clear();
  for (int nth = 0; nth < 300; ++nth) many.topic_data[0].partition_data.push_back({PartitionIndex(nth), batch});
  for (const std::int16_t version : {3, 9, 13}) {
    client_->send(1, version, many);
    EXPECT_EQ(store_all(), 300 * batch.size());
    const auto response = client_->take<kafka::ProduceResponse>(1, version);
    ASSERT_EQ(response.responses.at(0).partition_responses.size(), 300U);
    for (const auto& entry : response.responses[0].partition_responses)
      EXPECT_EQ(entry.base_offset, Offset(entry.index.value));
  }
}

TEST_F(LargeProduceTest, AStopWaitsForTheRestAndTheReply) {
  std::vector<std::byte> frame;
  for (const SharedBytes& piece : kafka::encode_request(1, "test", 9, request()).pieces)
    frame.insert(frame.end(), piece.data(), piece.data() + piece.size());
  client_->send_bytes(ByteSpan(frame).first(1000));
  EXPECT_EQ(store_all(), small_.size());
  server_->drain(std::chrono::seconds(30), [] {});
  client_->send_bytes(ByteSpan(frame).subspan(1000));
  EXPECT_EQ(store_all(), small_.size());
  EXPECT_EQ(client_->take<kafka::ProduceResponse>(1, 9).responses.size(), 2U);
  EXPECT_TRUE(client_->ended());
}

TEST_F(LargeProduceTest, ALongListOfTopicsGetsItsReply) {
  const std::string name(240, 't');
  kafka::ProduceRequest many = request();
  many.topic_data.assign(2000, kafka::ProduceTopic{name, {{PartitionIndex(0), small_}}});
  client_->send(1, 9, many);
  EXPECT_EQ(store_all(), 2000 * small_.size());
  EXPECT_EQ(client_->take<kafka::ProduceResponse>(1, 9).responses.size(), 2000U);
}

TEST_F(LargeProduceTest, TheReplyNamesLeadersAndBadRecords) {
  broker_.add_node(2, "broker-2.test", 9093);
  broker_.add_topic("orders", 2, 2);
  client_->send(1, 10, request());
  for (settle(); !broker_.produces.empty(); settle())
    for (auto& [asked, done] : std::exchange(broker_.produces, {})) {
      const bool has_moved = asked.parts.at(0).topic.name == "orders";
      ProducePartResult result{Error{has_moved ? Errc::not_leader : Errc::invalid_record, "refused"}};
      if (!has_moved) result.keyless.push_back(3);
      done(std::vector{result});
    }
  const auto response = client_->take<kafka::ProduceResponse>(1, 10);
  EXPECT_EQ(response.responses.at(0).partition_responses.at(0).current_leader.leader_id, NodeId(2));
  EXPECT_EQ(response.node_endpoints.size(), 1U);
  EXPECT_EQ(response.responses.at(1).partition_responses.at(0).record_errors.at(0).batch_index, 3);
}

TEST_F(LargeProduceTest, WithoutAnAnswerTheConnectionEnds) {
  client_->send(1, 9, request(0));
  store_all();
  EXPECT_TRUE(client_->ended());
}

TEST_F(LargeProduceTest, NoOtherRequestMayBeSoLarge) {
  kafka::MetadataRequest request;
  const std::string name(1000, 'x');
  request.topics.emplace(200, kafka::MetadataRequestTopic{{}, name});
  client_->send(1, 9, request);
  settle();
  EXPECT_TRUE(client_->ended());
  ASSERT_FALSE(logged_warnings().empty());
  EXPECT_NE(logged_warnings().back().find("bytes and 100000 are allowed"), std::string::npos)
      << logged_warnings().back();
}

TEST(LargeProduce, KeepsLittleHoweverItIsCut) {
  const auto small = batch_of("a"), large = batch_of(std::string(300'000, 'x'));
  for (const std::int16_t version : {3, 9, 13}) {
    kafka::ProduceRequest request;
    request.topic_data = {{"orders", {{PartitionIndex(0), large}, {PartitionIndex(1), small}}}};
    std::vector<std::byte> frame;
    for (const SharedBytes& piece : kafka::encode_request(5, "test", version, request).pieces)
      frame.insert(frame.end(), piece.data(), piece.data() + piece.size());
    request.topic_data[0].partition_data[0].records.reset();
    request.topic_data[0].partition_data[1].records.reset();
    std::vector<std::byte> expected;
    for (const SharedBytes& piece : kafka::encode_request(5, "test", version, request).pieces)
      expected.insert(expected.end(), piece.data(), piece.data() + piece.size());
    for (const std::size_t step : {1UL, 7UL, 5000UL, frame.size()}) {
      kafka::LargeProduce reader(frame.size() - 4, kMostBytes);
      kafka::FrameReader frames(kMostBytes);
      std::vector<std::vector<std::byte>> pieces;
      for (ByteSpan rest = ByteSpan(frame).subspan(4); !rest.empty();
           rest = rest.subspan(std::min(step, rest.size()))) {
        frames.feed(rest.first(std::min(step, rest.size())));
        while (!reader.has_ended()) {
          const auto piece = reader.next(frames).value();
          if (!piece) break;
          pieces.emplace_back(piece->data(), piece->data() + piece->size());
        }
      }
      ASSERT_EQ(pieces.size(), 2U) << step;
      EXPECT_EQ(pieces[0], small);
      EXPECT_EQ(pieces[1], std::vector<std::byte>(expected.begin() + 4, expected.end()));
    }
  }
}

}  // namespace
}  // namespace sluice::broker
