// The frames of workers on a connection, before a fake broker.
#include "tests/broker/native/harness.h"

namespace sluice::broker {
namespace {

using native::FrameKind;

struct WorkCalls {
  WorkSink* sink = nullptr;
  std::deque<AskedCall<TakeRequest, TakenJobs>> takes;
  std::deque<AskedCall<std::vector<Settlement>, Settled>> settles;
  UniqueFunction<void()> closed;
  bool destroyed = false;
};

struct RecordedWorkSession final : WorkSession {
  explicit RecordedWorkSession(std::shared_ptr<WorkCalls> into) : calls(std::move(into)) {}
  ~RecordedWorkSession() override { calls->destroyed = true; }
  void start(WorkSink& sink) override { calls->sink = &sink; }
  void set_partitions(std::vector<PartitionId>) override { ADD_FAILURE() << "a new session has the new partitions"; }
  void take(TakeRequest request, UniqueFunction<void(TakenJobs)> done) override {
    calls->takes.push_back({request, std::move(done)});
  }
  void settle(std::vector<Settlement> all, UniqueFunction<void(Settled)> done) override {
    calls->settles.push_back({std::move(all), std::move(done)});
  }
  void close(UniqueFunction<void()> done) override { calls->closed = std::move(done); }
  const std::shared_ptr<WorkCalls> calls;
};

struct NativeWorkersTest : NativeHandlersTest {
  native::pb::Work work() const {
    native::pb::Work asked;
    asked.set_queue("mailer");
    asked.set_queue_id(9);
    asked.set_worker(5);
    auto& topic = *asked.add_topics();
    topic.set_topic_id(std::string(native::topic_id_bytes(orders_.id)));
    topic.add_partitions(1);
    return asked;
  }
  void answer_work() {
    calls = std::make_shared<WorkCalls>();
    broker_.fake_work.opens.back().done(std::make_unique<RecordedWorkSession>(calls));
  }
  void open() {
    send(FrameKind::work, work());
    answer_work();
    session = id_;
    client_->take<native::pb::Working>(FrameKind::working, session);
  }
  native::pb::Take take(std::initializer_list<std::int64_t> retried = {}) const {
    native::pb::Take asked;
    asked.set_session(session);
    asked.set_most_jobs(2);
    for (const std::int64_t offset : retried) {
      auto& outcome = *asked.add_outcomes();
      outcome.mutable_job()->set_topic_id(work().topics(0).topic_id());
      outcome.mutable_job()->set_offset(offset);
      outcome.set_kind(native::pb::JobOutcome::KIND_RETRY);
      outcome.set_reason(std::string(1'000, 'x'));
      outcome.set_after_ms(UINT64_MAX);
    }
    return asked;
  }
  TakenJobs job_of(std::size_t bytes) const {
    return {{{.partition = {orders_.id, PartitionIndex(1)},
              .batches = {SharedBytes::take(std::vector<std::byte>(bytes))},
              .jobs = {{{Offset(7), Offset(8)}, {Term(2), 3}}}}},
            true};
  }
  void end_work(bool comes_back) {
    native::pb::EndWork asked;
    asked.set_session(session);
    asked.set_comes_back(comes_back);
    send(FrameKind::end_work, asked);
  }
  std::string_view refusal(FrameKind kind, const ProtoMessage& asked) {
    return native::error_name(native::ErrorCode{ask_in_vain(kind, asked).code()});
  }

  std::shared_ptr<WorkCalls> calls;
  std::uint32_t session = 0;
};

TEST_F(NativeWorkersTest, ATakeSettlesInTheSameTurnAndHasOneAnswer) {
  open();
  send(FrameKind::take, take({4, 5}));
  const Settlement& first = calls->settles.at(0).request.at(0);
  EXPECT_EQ(first.reason.size(), kMostReasonBytes);
  EXPECT_TRUE(first.after == std::chrono::years(100));
  calls->takes.at(0).done(job_of(100));
  EXPECT_EQ(client_->untaken(), "");
  calls->settles.at(0).done({std::nullopt, Error{Errc::lease_lost, "too late"}});
  const auto jobs = client_->take<native::pb::Jobs>(FrameKind::jobs, id_);
  ASSERT_EQ(jobs.refused_size(), 1);
  EXPECT_EQ(jobs.refused(0).index(), 1U);
  EXPECT_EQ(jobs.parts(0).ranges(0).from(), 7);
}

TEST_F(NativeWorkersTest, BadQuestionsAreRefusedAndTheSessionGoesOn) {
  auto twice = work(), nobody = work(), two_lines = work();
  twice.mutable_topics(0)->add_partitions(1);
  nobody.set_worker(0);
  two_lines.set_name("a\nb");
  for (const auto& asked : {twice, nobody, two_lines}) EXPECT_EQ(refusal(FrameKind::work, asked), "invalid_argument");
  EXPECT_EQ(refusal(FrameKind::take, take()), "not_found");
  open();
  auto no_kind = take({1});
  no_kind.mutable_outcomes(0)->set_kind(native::pb::JobOutcome::KIND_UNSPECIFIED);
  for (const auto& asked : {take({-1}), take({INT64_MAX}), no_kind})
    EXPECT_EQ(refusal(FrameKind::take, asked), "invalid_argument");
  send(FrameKind::take, take());
  EXPECT_EQ(refusal(FrameKind::take, take()), "invalid_argument") << "one at a time";
  EXPECT_EQ(calls->takes.size(), 1U);
  EXPECT_TRUE(calls->settles.empty());
}

TEST_F(NativeWorkersTest, OnlyAWorkerThatLeavesClosesItsSession) {
  open();
  end_work(true);
  client_->take<native::pb::Done>(FrameKind::done, id_);
  EXPECT_TRUE(calls->destroyed && !calls->closed);
  open();
  end_work(false);
  calls->closed();
  client_->take<native::pb::Done>(FrameKind::done, id_);
  open();
  send(FrameKind::take, take());
  client_->close();
  settle();
  calls->takes.at(0).done(job_of(100));
  settle();
  EXPECT_TRUE(calls->destroyed && !calls->closed);
}

TEST_F(NativeWorkersTest, ASessionMayEndBeforeItsAnswers) {
  send(FrameKind::work, work());
  session = id_;
  end_work(false);
  answer_work();
  EXPECT_TRUE(calls->destroyed);
  client_->take<native::pb::Done>(FrameKind::done, id_);
  open();
  send(FrameKind::take, take());
  calls->sink->ended({Errc::unknown_queue, "it was deleted"});
  EXPECT_EQ(client_->take_error(session).message(), "it was deleted");
  calls->takes.at(0).done({});
  client_->take<native::pb::Jobs>(FrameKind::jobs, id_);
  EXPECT_EQ(only_session().questions_under_way(), 0U);
}

TEST_F(NativeWorkersTest, AClientThatReadsNothingGetsNoJobsButItsOutcomesCount) {
  open();
  client_->stop_reading();
  send(FrameKind::take, take());
  calls->takes.at(0).done(job_of(2U << 20));
  send(FrameKind::take, take({7}));
  EXPECT_EQ(calls->takes.at(1).request.most_jobs, 0U);
  calls->settles.at(0).done(Settled(1));
  calls->takes.at(1).done({{}, true});
  client_->go_on_reading();
  client_->take<native::pb::Jobs>(FrameKind::jobs, id_ - 1);
  EXPECT_FALSE(client_->take<native::pb::Jobs>(FrameKind::jobs, id_).more());
  client_->take<native::pb::Ready>(FrameKind::ready, session);
}

TEST_F(NativeWorkersTest, AJobThatFitsNoFrameUsesItsAttempt) {
  client_ = connect();
  auto hello = NativeClient::hello();
  hello.set_max_frame_bytes(64U << 10);
  ask<native::pb::Welcome>(FrameKind::hello, hello, FrameKind::welcome);
  open();
  send(FrameKind::take, take());
  calls->takes.at(0).done(job_of(70'000));
  EXPECT_EQ(client_->take<native::pb::Jobs>(FrameKind::jobs, id_).parts_size(), 0);
  const Settlement& failed = calls->settles.at(0).request.at(0);
  EXPECT_TRUE(failed.outcome == JobOutcome::retry && failed.reason.starts_with("the job has 70000 bytes"));
}

TEST_F(NativeWorkersTest, AConnectionHasTenThousandWorkers) {
  const native::pb::Work asked = work();
  for (std::size_t count = 0; count < NativeWorkers::kMost; count += 200) {
    for (int nth = 0; nth < 200; ++nth) client_->send(FrameKind::work, ++id_, asked);
    for (settle(); !broker_.fake_work.opens.empty(); broker_.fake_work.opens.pop_back()) answer_work();
  }
  EXPECT_EQ(client_->untaken().find("ERROR"), std::string::npos);
  send(FrameKind::work, asked);
  EXPECT_TRUE(client_->untaken().ends_with("ERROR " + std::to_string(id_)));
}

}  // namespace
}  // namespace sluice::broker
