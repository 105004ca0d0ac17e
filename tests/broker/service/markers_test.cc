// Markers over a real shard in virtual time: among direct writes and refused batches, for orphans, and their expiry.
#include "broker/core/topics/coordinator_topics.h"
#include "broker/core/transactions/transaction_row.h"
#include "broker/service/cluster/question_handlers.h"
#include "broker/service/recovery/mending.h"
#include "broker/service/transactions/orphan_watch.h"
#include "tests/broker/shard/shard_machine.h"

namespace sluice::broker {
namespace {

class Markers : public ::testing::Test, public Mailbox {
 protected:
  Markers() {
    m.direct_writes = {
        .least_bytes = 8U << 10, .most_bytes = 24U << 10, .least_batch_bytes = 1'000, .least_stretch_bytes = 1};
    CHECK(m.start().has_value());
    m.create();
  }
  void post(Message message) override { m.clock().call_after(Nanos(0), std::move(message)); }

  AppendRequest batch(std::int32_t sequence, std::int64_t number) {
    BatchBuilder builder(
        {.producer_id = ProducerId(1), .producer_epoch = 0, .base_sequence = sequence, .transactional = true});
    builder.add(m.clock().wall().count(), std::nullopt, as_bytes(std::string(5000, 'v')));
    const SharedBytes bytes = SharedBytes::take(builder.build());
    AppendRequest request{ShardMachine::partition(), *parse_batch_header(bytes), bytes, false,
                          [this](const Result<AppendResult>& result) {
                            if (!result) errors.push_back(result.error().code);
                          }};
    request.verified.number = number;
    return request;
  }
  void abort(std::int64_t number) {
    m.replica().append_marker(ShardMachine::partition(), {.producer = ProducerId(1), .number = number},
                              [](const Result<void>& written) { EXPECT_TRUE(written); });
  }
  bool commits(const TransactionRow& row) {
    const DecidedCommit commit =
        commit_in(ShardMachine::partition(), decode_transaction(encode_transaction(row)).value());
    return !mend_commit(m.replica(), ShardMachine::partition(), commit).empty();
  }
  const PartitionState& state() { return m.replica().find(ShardMachine::partition())->state; }
  void await_end(std::int64_t end) {
    m.run_until([&] { return state().end_offset() >= Offset(end); });
  }

  std::vector<Errc> errors;
  ShardMachine m;
};

TEST_F(Markers, AreNeverPartOfARun) {
  for (int sequence = 0; sequence < 60; ++sequence) {
    m.replica().produce(batch(sequence, sequence / 20 + 1));
    if (sequence % 20 == 19) abort(sequence / 20 + 1);
    if (sequence == 25) await_end(21);
  }
  await_end(63);
  EXPECT_GT(m.shard().report().logs.run_bytes, 25U * 5000) << "direct writes begin again behind a marker";
  ASSERT_TRUE(m.crash());
  EXPECT_EQ(state().last_stable_offset(), Offset(63));
  std::optional<Result<ReadResult>> read;
  m.replica().read(
      ShardMachine::partition(), Offset(30), 1, [&](Result<ReadResult> result) { read = std::move(result); },
      Isolation::read_committed);
  m.run_until([&] { return read.has_value(); });
  EXPECT_EQ(read->value().aborted, (std::vector<AbortedTransaction>{{ProducerId(1), Offset(21), Offset(41)}}));
}

TEST_F(Markers, OfARecoveryCommitNoTransactionOfAnotherEpoch) {
  m.replica().produce(batch(0, 1));
  await_end(1);
  const auto is_committed_by = [this](std::int16_t epoch, TransactionVersion version) {
    TransactionRow row;
    row.state = TransactionState::prepare_commit;
    row.number = 2;
    row.producer = {ProducerId(1), epoch};
    if (version == TransactionVersion::v2) {
      row.previous = row.producer;
      ++row.producer.epoch;
    }
    row.in_markers = row.producer;
    return commits(row);
  };
  for (const TransactionVersion version : {TransactionVersion::v1, TransactionVersion::v2}) {
    EXPECT_TRUE(is_committed_by(0, version));
    EXPECT_FALSE(is_committed_by(1, version)) << "the partition has missed the abort that raised the epoch";
  }
}

TEST_F(Markers, OfARecoveryCommitNoTransactionWhoseAbortHasKeptTheEpoch) {
  m.replica().produce(batch(0, 1));
  await_end(1);
  const std::int64_t now_ms = m.clock().wall().count();
  TransactionRow row{.producer = {ProducerId(1)},
                     .in_markers = {ProducerId(1)},
                     .state = TransactionState::prepare_commit,
                     .start_ms = now_ms + kAbortsAreKeptFor.count(),
                     .number = 2};
  EXPECT_FALSE(commits(row)) << "the open transaction is too old";
  row.start_ms = now_ms + 60'000;
  EXPECT_TRUE(commits(row)) << "the coordinator's clock is ahead";
  row.aborts[ShardMachine::partition()] = {1, now_ms};
  EXPECT_FALSE(commits(row)) << "the partition has missed the abort";
  abort(1);
  m.replica().produce(batch(1, 2));
  await_end(3);
  EXPECT_TRUE(commits(row));
}

TEST_F(Markers, LetNoBatchTakeThePlaceOfARefusedOne) {
  m.replica().refuse(batch(0, 0), {Errc::concurrent_transactions, "the last one is ending"});
  abort(1);
  m.replica().produce(batch(1, 2));
  m.run(Millis(1000));
  EXPECT_EQ(errors, std::vector(2, Errc::concurrent_transactions));
}

TEST_F(Markers, LetTheirProducerExpireAfterAnHour) {
  abort(1);
  await_end(1);
  for (const int minutes : {59, 61}) {
    m.clock().set_wall_skew(std::chrono::minutes(minutes));
    m.replica().expire({true, 86'400'000});
    m.run(Millis(1000));
    EXPECT_EQ(state().producer_count(), minutes < 60 ? 1U : 0U);
  }
}

TEST_F(Markers, EndAnOrphanWhenAllCoordinatorsDenyIt) {
  ServiceContext context{.options = {}, .id = ShardId(0), .clock = m.clock(), .random = m.random};
  context.options.transactions.most_timeout = Millis(25'000);
  context.shard = &m.shard();
  context.peers = {&context};
  context.mailboxes = {this};
  TopicInfo ids;
  ids.name = kTransactionsTopic;
  ids.id = *coordinator_topic_id(kTransactionsTopic);
  ids.phase = TopicPhase::live;
  ids.internal = true;
  ids.partitions.assign(2, {ShardMachine::kGroup, LeaderEpoch(0)});
  ASSERT_TRUE(context.view.apply_row(topic_row_key(ids.name), encode_topic_row(ids), 1));
  pb::Answer of_second;
  QuestionHandlers coordinators(context);
  coordinators.add_for_leader(
      [](const pb::Question& question) { return group_if(true, question.transaction().group()); },
      [&](const pb::Question& question, QuestionHandlers::Reply done) {
        done(question.transaction().partition() == 1 ? of_second : pb::Answer());
      });
  OrphanWatch watch(context);
  const auto stays_open_with = [&](const pb::Answer& answer) {
    of_second = answer;
    for (int look = 0; look < 2; ++look) {
      watch.sweep();
      m.run(Millis(10'000));
    }
    return state().oldest_transaction().has_value();
  };
  m.replica().produce(batch(0, 1));
  await_end(1);
  pb::Answer known;
  known.add_transactions()->set_row(encode_transaction(
      {.producer = {ProducerId(1)}, .state = TransactionState::ongoing, .partitions = {ShardMachine::partition()}}));
  EXPECT_TRUE(stays_open_with({})) << "it is too young";
  EXPECT_TRUE(stays_open_with(known));
  EXPECT_TRUE(stays_open_with(refusing_answer({Errc::not_ready, "loading"})));
  EXPECT_FALSE(stays_open_with({}));
}

}  // namespace
}  // namespace sluice::broker
