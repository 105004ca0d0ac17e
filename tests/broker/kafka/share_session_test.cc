// Share sessions over a WorkSession that the test answers: epochs, acknowledgements, waiting, limits and pauses.
#include "tests/broker/kafka/harness.h"

namespace sluice::broker {
namespace {

using kafka::ErrorCode;

struct SeenWork {
  WorkSink* sink = nullptr;  ///< nullptr after the session's destruction
  std::vector<PartitionId> partitions;
  std::deque<AskedCall<TakeRequest, TakenJobs>> takes;
  std::deque<AskedCall<std::vector<Settlement>, Settled>> settles;
  UniqueFunction<void()> closed;
};

struct WatchedWork final : WorkSession {
  explicit WatchedWork(std::shared_ptr<SeenWork> record) : seen(std::move(record)) {}
  ~WatchedWork() override { seen->sink = nullptr; }
  void start(WorkSink& sink) override { seen->sink = &sink; }
  void set_partitions(std::vector<PartitionId> partitions) override { seen->partitions = std::move(partitions); }
  void take(TakeRequest request, UniqueFunction<void(TakenJobs)> done) override {
    EXPECT_TRUE(seen->takes.empty()) << "one take runs at a time";
    seen->takes.push_back({request, std::move(done)});
  }
  void settle(std::vector<Settlement> settlements, UniqueFunction<void(Settled)> done) override {
    seen->settles.push_back({std::move(settlements), std::move(done)});
  }
  void close(UniqueFunction<void()> done) override { seen->closed = std::move(done); }
  std::shared_ptr<SeenWork> seen;
};

class ShareSessionTest : public ListenerTest {
 protected:
  using Batches = std::vector<kafka::AcknowledgementBatch>;

  /// The session is open, and expects epoch 1.
  ShareSessionTest() : ListenerTest({.max_share_sessions = 1, .max_share_partitions = 20}) {
    send(only_acknowledging(0));
    FakeBroker::answer(broker_.fake_work.opens,
                       Result<std::unique_ptr<WorkSession>>(std::make_unique<WatchedWork>(work_)));
    EXPECT_EQ(reply().error_code, ErrorCode::none);
  }

  static kafka::AcknowledgementBatch batch(std::int64_t first, std::int64_t last, std::initializer_list<int> types) {
    kafka::AcknowledgementBatch made{Offset(first), Offset(last), {}};
    for (const int type : types) made.acknowledge_types.push_back(static_cast<kafka::AcknowledgeType>(type));
    return made;
  }
  kafka::ShareFetchRequest only_acknowledging(std::int32_t epoch, Batches batches = {}) const {
    kafka::ShareFetchRequest request;
    request.group_id = "mailer";
    request.member_id = "member";
    request.share_session_epoch = epoch;
    request.topics = {{first_.topic, {{first_.index, std::move(batches)}}}};
    return request;
  }
  kafka::ShareFetchRequest fetch(std::int32_t epoch, Batches batches = {}) const {
    kafka::ShareFetchRequest request = only_acknowledging(epoch, std::move(batches));
    request.max_wait_ms = 500;
    request.min_bytes = 1;
    request.max_records = 10;
    return request;
  }
  void send(const auto& request) {
    client_->send(++sent_, 2, request);
    scheduler_.run_for(Millis(30));
  }
  bool is_answered() {
    scheduler_.run_for(Millis(30));
    return std::cmp_equal(client_->replies().size(), sent_);
  }
  kafka::ShareFetchResponse reply() { return client_->take<kafka::ShareFetchResponse>(sent_, 2); }
  kafka::ShareFetchPartitionResponse first_part() { return reply().responses.at(0).partitions.at(0); }
  int error_of(const kafka::ShareFetchRequest& request) {
    send(request);
    return static_cast<int>(reply().error_code);
  }
  void give(TakenJobs jobs = {}) { FakeBroker::answer(work_->takes, std::move(jobs)); }
  TakenJobs one_job(std::uint32_t attempt = 1) const {
    return {
        {{first_, {}, {SharedBytes::take(batch_of("job"))}, {{{Offset(0), Offset(1)}, {}, attempt}}, Millis(7000)}}};
  }

  const PartitionId first_{broker_.add_topic("mail", 2).id, PartitionIndex(0)};
  const std::shared_ptr<SeenWork> work_ = std::make_shared<SeenWork>();
  const std::unique_ptr<TestClient> client_ = connect();
  std::int32_t sent_ = 0;
};

TEST_F(ShareSessionTest, EpochsCountUpOnOneConnection) {
  EXPECT_EQ(error_of(only_acknowledging(2)), 123);
  EXPECT_EQ(error_of(only_acknowledging(1)), 0);
  EXPECT_EQ(error_of(only_acknowledging(1)), 123);
  EXPECT_EQ(connect()->ask<kafka::ShareFetchResponse>(1, fetch(2)).error_code, ErrorCode::share_session_not_found);
  EXPECT_EQ(error_of(fetch(0, {batch(0, 0, {1})})), 42);
  EXPECT_EQ(error_of(only_acknowledging(0)), 0) << "the WorkSession stays, with its leases";
  EXPECT_EQ(error_of(only_acknowledging(1)), 0);
  send(kafka::ShareAcknowledgeRequest{"mailer", "member", 0, false, {}});
  EXPECT_EQ(client_->take<kafka::ShareAcknowledgeResponse>(sent_, 2).error_code,
            ErrorCode::invalid_share_session_epoch);
  broker_.fake_queues.level = fail(Errc::unsupported, "finish the upgrade");
  EXPECT_EQ(error_of(fetch(2)), 35);
}

TEST_F(ShareSessionTest, AcknowledgementsShareTheTurnOfTheTakeAndTheReplyWaitsForBoth) {
  send(fetch(1, {batch(0, 3, {1}), batch(4, 7, {0, 2, 2, 3}), batch(9, 9, {3})}));
  using Outcomes = std::vector<std::tuple<std::int64_t, std::int64_t, JobOutcome>>;
  Outcomes outcomes;
  for (const Settlement& one : work_->settles.at(0).request)
    outcomes.emplace_back(one.jobs.range.from.value, one.jobs.range.to.value, one.outcome);
  EXPECT_TRUE((outcomes == Outcomes{{0, 5, JobOutcome::done},
                                    {5, 7, JobOutcome::retry},
                                    {7, 8, JobOutcome::reject},
                                    {9, 10, JobOutcome::reject}}));
  give(one_job(100'000));
  EXPECT_FALSE(is_answered());
  FakeBroker::answer(work_->settles, Settled(4, Error{Errc::lease_lost, "too late"}));
  const auto part = first_part();
  EXPECT_EQ(part.acknowledge_error_code, ErrorCode::invalid_record_state);
  EXPECT_EQ(part.error_code, ErrorCode::none);
  EXPECT_EQ(part.acquired_records.at(0).delivery_count, 32767);
}

TEST_F(ShareSessionTest, NothingOfAMalformedListCounts) {
  std::int32_t epoch = 0;
  for (const auto& wrong : {batch(5, 4, {1}), batch(1, 2, {1}), batch(-2, 2, {1}), batch(2, 2, {}), batch(2, 4, {1, 1}),
                            batch(2, 2, {5}), batch(2, 2, {-1}), batch(2, 2, {4}), batch(2, INT64_MAX, {1})}) {
    send(only_acknowledging(++epoch, {batch(0, 1, {1}), wrong}));
    EXPECT_EQ(first_part().acknowledge_error_code, ErrorCode::invalid_request) << epoch;
  }
  auto twice = only_acknowledging(++epoch, {batch(0, 1, {1})});
  twice.topics.push_back(twice.topics.front());
  send(twice);
  EXPECT_EQ(first_part().acknowledge_error_code, ErrorCode::invalid_request);
  EXPECT_TRUE(work_->settles.empty());
}

TEST_F(ShareSessionTest, RenewalsAndFetchesOfNoBytesTakeNothing) {
  auto request = fetch(1, {batch(0, 0, {4})});
  request.is_renew_ack = true;
  send(request);
  EXPECT_EQ(work_->settles.at(0).request.at(0).outcome, JobOutcome::renew);
  FakeBroker::answer(work_->settles, Settled(1));
  EXPECT_TRUE(is_answered());
  EXPECT_EQ(reply().acquisition_lock_timeout_ms, 30'000);
  request = fetch(2);
  request.max_bytes = 0;
  EXPECT_EQ(error_of(request), 0);
  EXPECT_TRUE(work_->takes.empty());
}

TEST_F(ShareSessionTest, AFetchWaitsForJobsAndOutlastsItsDeadlineForATake) {
  send(fetch(1));
  work_->sink->ready();  // it overtakes the take's answer
  give();
  give();
  EXPECT_EQ(server_->memory().held().reply_bytes, 0U);
  work_->sink->ready();
  settle();
  EXPECT_FALSE(is_answered());
  give(one_job());
  EXPECT_EQ(reply().acquisition_lock_timeout_ms, 7000);
  auto single = fetch(2);
  single.max_records = 1;
  send(single);
  EXPECT_EQ(server_->memory().held().reply_bytes, ConnectionMemory::kLeastFetch) << "small jobs reserve little";
}

TEST_F(ShareSessionTest, AMemberWithoutAFetchPassesNewJobsOn) {
  send(fetch(1));
  give();
  EXPECT_TRUE(first_part().acquired_records.empty());
  work_->sink->ready();
  EXPECT_EQ(work_->takes.at(0).request.most_jobs, 0U);
  send(fetch(2));
  give();
  EXPECT_EQ(work_->takes.at(0).request.most_jobs, 10U);
}

TEST_F(ShareSessionTest, AnErrorNamesTheLeaderAtOnceAndIsRepeatedAfterAPause) {
  broker_.add_node(2, "other", 9092);
  broker_.add_topic("mail", 2, 2);
  for (const std::int32_t epoch : {1, 2}) {
    send(fetch(epoch));
    give({{{first_, Error{Errc::not_leader, "elsewhere"}}}});
    EXPECT_EQ(is_answered(), epoch == 1);
    const auto part = first_part();
    EXPECT_EQ(part.error_code, ErrorCode::not_leader_or_follower);
    EXPECT_EQ(part.current_leader.leader_id, NodeId(2));
  }
}

TEST_F(ShareSessionTest, PartitionsStayUntilTheyAreForgottenEvenIfTheirTopicIsNotKnownYet) {
  const PartitionId late{broker_.add_topic("late", 1, 1, TopicPhase::creating).id, PartitionIndex(0)};
  auto request = fetch(1);
  request.topics.push_back({late.topic, {{late.index, {}}}});
  send(request);
  give();
  EXPECT_EQ(first_part().error_code, ErrorCode::unknown_topic_id);
  EXPECT_TRUE(work_->partitions == std::vector{first_});
  broker_.add_topic("late", 1);
  request = fetch(2);
  request.forgotten_topics_data = {{first_.topic, {first_.index}}};
  send(request);
  EXPECT_TRUE(work_->partitions == std::vector{late});
}

TEST_F(ShareSessionTest, TheLastRequestSettlesBeforeItCloses) {
  send(fetch(-1, {batch(0, 0, {1})}));
  EXPECT_FALSE(work_->closed);
  FakeBroker::answer(work_->settles, Settled(1));
  EXPECT_FALSE(is_answered());
  work_->closed();
  EXPECT_EQ(first_part().acknowledge_error_code, ErrorCode::none);
  EXPECT_TRUE(work_->takes.empty());
  EXPECT_EQ(error_of(fetch(2)), 122);
}

TEST_F(ShareSessionTest, AnEndedSessionAnswersItsFetchAndIsUnknownThen) {
  send(fetch(1));
  give();
  work_->sink->ended({Errc::shutting_down, "the node stops"});
  EXPECT_TRUE(is_answered());
  EXPECT_EQ(reply().error_code, ErrorCode::none);
  EXPECT_EQ(error_of(fetch(2)), 122);
}

TEST_F(ShareSessionTest, TheEndOfTheConnectionFreesEverythingDuringARequest) {
  send(fetch(1, {batch(0, 0, {1})}));
  client_->close();
  settle();
  EXPECT_EQ(work_->sink, nullptr);
  EXPECT_EQ(server_->stats().share_partitions + server_->memory().held().reply_bytes, 0U);
  give(one_job());
  FakeBroker::answer(work_->settles, Settled(1));
}

TEST_F(ShareSessionTest, SessionsAndTheirPartitionsAreLimited) {
  auto request = fetch(0);
  request.member_id = "another";
  EXPECT_EQ(error_of(request), 133);
  request = fetch(1);
  for (std::int32_t index = 1; index < 5; ++index) request.topics[0].partitions.push_back({PartitionIndex(index), {}});
  EXPECT_EQ(error_of(request), 133);
  EXPECT_EQ(server_->stats().share_partitions, 0U);
}

}  // namespace
}  // namespace sluice::broker
