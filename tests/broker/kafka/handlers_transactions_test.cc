// The requests of transactions: the calls to the services, and the replies to clients of each version.
#include <gtest/gtest.h>

#include <algorithm>
#include <tuple>

#include "broker/core/topics/coordinator_topics.h"
#include "tests/broker/kafka/harness.h"

namespace sluice::broker {
namespace {

using kafka::ErrorCode;

class TransactionHandlers : public ListenerTest {
 protected:
  static constexpr ProducerIdentity kWriter{ProducerId(7), 2};

  template <class Request>
  static Request of_writer() {
    Request request;
    request.transactional_id = "tx";
    request.producer_id = kWriter.id;
    request.producer_epoch = kWriter.epoch;
    return request;
  }
  /// Sends a request, and answers the call that it causes. Returns the call's question, and the reply.
  template <class Response, class Calls, class Outcome>
  auto answered(std::int16_t version, const auto& request, Calls& calls, Outcome outcome) {
    client_->send(1, version, request);
    settle();
    auto call = std::move(calls.at(0));
    calls.pop_front();
    call.done(std::move(outcome));
    return std::pair(std::move(call.request), client_->take<Response>(1, version));
  }

  std::unique_ptr<TestClient> client_ = connect();
  FakeTransactions& coordinator_ = broker_.fake_transactions;
};

TEST_F(TransactionHandlers, TheFeatureFollowsTheLevelAndHidesItsMinimumFromOlderClients) {
  const auto offered = [&](std::int16_t version) {
    const auto told = client_->ask<kafka::ApiVersionsResponse>(version, kafka::ApiVersionsRequest{"test", "1"});
    return std::tuple(std::ranges::count(told.supported_features, kafka::SupportedFeature{"transaction.version", 0, 2}),
                      std::ranges::count(told.finalized_features, kafka::FinalizedFeature{"transaction.version", 2, 2}),
                      told.finalized_features_epoch);
  };
  EXPECT_EQ(offered(4), std::tuple(1, 1, 3));
  EXPECT_EQ(offered(3), std::tuple(0, 1, 3));
  ASSERT_TRUE(broker_.view.apply_row(kLevelKey, encode_number_row(1), 99));
  EXPECT_EQ(offered(4), std::tuple(0, 0, 1));
}

TEST_F(TransactionHandlers, TheCoordinatorLeadsThePartitionOfTheId) {
  broker_.add_node(2, "two", 9092);
  broker_.add_topic(std::string(kTransactionsTopic), kCoordinatorPartitions, 2);
  const auto [ids, reply] = answered<kafka::FindCoordinatorResponse>(
      4, kafka::FindCoordinatorRequest{"", 1, {"a", "b"}}, coordinator_.finds,
      std::vector<Result<void>>{{}, fail(Errc::transaction_unauthorized, "finish the upgrade")});
  EXPECT_EQ(ids, (std::vector<std::string>{"a", "b"}));
  EXPECT_EQ(reply.coordinators.at(0).host, "two");
  EXPECT_EQ(reply.coordinators.at(1).error_code, ErrorCode::transactional_id_authorization_failed);
  EXPECT_EQ(reply.coordinators.at(1).error_message, "finish the upgrade");
}

TEST_F(TransactionHandlers, InitProducerIdHasTheErrorsOfACoordinator) {
  const auto code = [&](std::int16_t version, Errc error) {
    const auto [asked, reply] = answered<kafka::InitProducerIdResponse>(
        version, of_writer<kafka::InitProducerIdRequest>(), coordinator_.inits, fail(error, ""));
    EXPECT_EQ(asked.current, kWriter);
    return static_cast<int>(reply.error_code);
  };
  EXPECT_EQ(code(3, Errc::producer_fenced), 47);
  EXPECT_EQ(code(4, Errc::producer_fenced), 90);
  EXPECT_EQ(code(4, Errc::not_leader), 16);
  EXPECT_EQ(code(4, Errc::limit_reached), 14);
  EXPECT_EQ(code(4, Errc::invalid_argument), 42);
  EXPECT_EQ(code(4, Errc::invalid_transaction_timeout), 50);
}

TEST_F(TransactionHandlers, EachAddedPartitionHasItsErrorAndALongNameIsCut) {
  const std::string long_name(30'000, 'x');
  auto request = of_writer<kafka::AddPartitionsToTxnRequest>();
  request.topics = {{"orders", {PartitionIndex(3)}}, {long_name, {PartitionIndex(0)}}};
  const auto [asked, reply] = answered<kafka::AddPartitionsToTxnResponse>(
      3, request, coordinator_.added_partitions,
      std::vector<Result<void>>{fail(Errc::not_attempted, ""), fail(Errc::unknown_topic, "")});
  EXPECT_LT(asked.what.at(1).topic.size(), 300U);
  EXPECT_EQ(reply.results_by_topic.at(0).results_by_partition.at(0).partition_error_code,
            ErrorCode::operation_not_attempted);
  EXPECT_EQ(reply.results_by_topic.at(1).results_by_partition.at(0).partition_error_code,
            ErrorCode::unknown_topic_or_partition);
}

/// Flink writes with v2, and commits with EndTxn 4 after a failure.
TEST_F(TransactionHandlers, TheVersionBelongsToTheRequest) {
  const std::vector<std::byte> batch = batch_of("x");
  for (const TransactionVersion version : {TransactionVersion::v2, TransactionVersion::v1}) {
    const bool is_new = version == TransactionVersion::v2;
    const kafka::ProduceRequest produce{"tx", -1, 0, {{"orders", {{PartitionIndex(0), ByteSpan(batch)}}}}};
    const auto written =
        answered<kafka::ProduceResponse>(is_new ? 12 : 11, produce, broker_.produces, std::vector<ProducePartResult>(1))
            .first;
    EXPECT_EQ(written.transactional_id, "tx");
    EXPECT_EQ(written.transaction_version, version);
    const auto positions =
        answered<kafka::TxnOffsetCommitResponse>(is_new ? 5 : 4, of_writer<kafka::TxnOffsetCommitRequest>(),
                                                 broker_.fake_groups.commits, CommitReply())
            .first;
    EXPECT_EQ(positions.transaction.value().version, version);
    const auto [ended, reply] = answered<kafka::EndTxnResponse>(is_new ? 5 : 4, of_writer<kafka::EndTxnRequest>(),
                                                                coordinator_.ends, ProducerIdentity{kWriter.id, 3});
    EXPECT_EQ(ended.writer.version, version);
    EXPECT_EQ(ended.what, Decision::abort);
    EXPECT_EQ(reply.producer_epoch, is_new ? 3 : -1);
  }
}

TEST_F(TransactionHandlers, ACommittedFetchListsTheAborts) {
  kafka::FetchRequest request;
  request.isolation_level = 1;
  request.topics.push_back({"orders", {}, {kafka::FetchPartition()}});
  std::vector<FetchPartResult> results(1);
  results[0].aborted = {{kWriter.id, Offset(4), Offset(9)}};
  const auto reply = answered<kafka::FetchResponse>(11, request, broker_.fetches, results).second;
  const auto& aborted = reply.responses.at(0).partitions.at(0).aborted_transactions.value().at(0);
  EXPECT_EQ(aborted.producer_id, kWriter.id);
  EXPECT_EQ(aborted.first_offset, Offset(4));
}

TEST_F(TransactionHandlers, BothFormsOfOffsetFetchRequireStablePositions) {
  const kafka::OffsetFetchRequest request{"g", std::nullopt, {kafka::OffsetFetchRequestGroup()}, true};
  for (const std::int16_t version : {std::int16_t{7}, std::int16_t{8}})
    EXPECT_TRUE(answered<kafka::OffsetFetchResponse>(version, request, broker_.fake_groups.questions, OffsetsReply())
                    .first.require_stable);
}

TEST_F(TransactionHandlers, ARepeatedIdIsDescribedOnce) {
  const TransactionDescription open{
      .id = "tx",
      .state = TransactionState::ongoing,
      .partitions = {{"a", PartitionIndex(0)}, {"b", PartitionIndex(0)}, {"a", PartitionIndex(1)}}};
  const auto [ids, reply] = answered<kafka::DescribeTransactionsResponse>(
      0, kafka::DescribeTransactionsRequest{std::vector<std::string_view>(100, "tx")}, coordinator_.descriptions,
      std::vector{open});
  EXPECT_EQ(ids.size(), 1U);
  EXPECT_EQ(reply.transaction_states.at(0).transaction_state, "Ongoing");
  EXPECT_EQ(reply.transaction_states.at(0).topics.at(0).partitions.size(), 2U);
}

TEST_F(TransactionHandlers, AnUnknownStateMatchesNothing) {
  kafka::ListTransactionsRequest request{{"Open", "Dead", "Closed"}, {kWriter.id}, 500, "flink-.*"};
  EXPECT_EQ(client_->ask<kafka::ListTransactionsResponse>(2, request).unknown_state_filters.size(), 2U);
  request.state_filters.emplace_back("PrepareAbort");
  const auto [filter, reply] =
      answered<kafka::ListTransactionsResponse>(2, request, coordinator_.lists, TransactionList{{}, {{"flink-0"}}});
  EXPECT_EQ(filter.states, std::vector{TransactionState::prepare_abort});
  EXPECT_EQ(filter.longer_than, Millis(500));
  EXPECT_EQ(filter.id_expression, "flink-.*");
  EXPECT_EQ(reply.transaction_states.at(0).transactional_id, "flink-0");
}

}  // namespace
}  // namespace sluice::broker
