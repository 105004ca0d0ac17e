// Queues are created, changed and deleted, beside changes of their topics and through losses of power.
#include "broker/app/recover/recovery.h"
#include "broker/core/queues/queue_plan.h"
#include "broker/core/queues/queue_settings.h"
#include "broker/service/queues/queue_questions.h"
#include "tests/sim/definitions/queue_node.h"

namespace sluice::broker::sim {
namespace {

using namespace std::chrono_literals;

class QueueDefinitions : public QueueNode {
 protected:
  std::string values(WorkerKind spelling) {
    std::string all;
    for (const TopicSettingText& one : describe_queue_settings(view().queues(), "q", spelling, 30s))
      all += " " + one.value;
    return all.substr(1);
  }
  std::string tell_coordinator(pb::QueueQuestion::Name::Kind kind, std::uint64_t term) {
    return text(
        answer_to<pb::Answer>([&](auto done) { ask_about_name(api().context(), kind, "q", Term(term), done); }));
  }
  void submit(std::size_t partition, const Command& command) {
    EXPECT_TRUE(answer_to<std::uint64_t>(
        [&](auto done) { life_->replica(view().find("t")->partitions[partition].group).submit(command, done); }));
  }
};

TEST_F(QueueDefinitions, SettingsHaveTwoSpellingsAndTheDefaultsOfTheirMaker) {
  EXPECT_EQ(values(WorkerKind::kafka), "latest 30000 5 2000 read_uncommitted none false off off false");
  ASSERT_EQ(create({}), "ok");
  EXPECT_EQ(values(WorkerKind::native), "start 30s 10 10000 read_committed 1s,10s,1m,10m,1h true off off false");
  ASSERT_EQ(alter({"share.auto.offset.reset=by_duration:P1DT12H", "lease=1m30s", "share.delivery.count.limit=0",
                   "running= 7 ", "backoff=250ms, 2d", "sluice.per_key=2", "timeout=1.5h", "paused=TRUE",
                   "share.session.timeout.ms=50000"}),
            "ok");
  lose_power();
  EXPECT_EQ(values(WorkerKind::native), "36h 90s 0 7 read_committed 250ms,2d true 2 90m true 50000");
  EXPECT_EQ(values(WorkerKind::kafka), "by_duration:PT36H 90000 0 7 read_committed 250ms,2d true 2 90m true 50000");
}

TEST_F(QueueDefinitions, AWrongPartChangesNothing) {
  add_topic("live", 1, "memory");
  for (const char* word :
       {"lease=999", "lease=61m", "attempts=-1", "running=0", "from=17", "from=by_duration:P1M", "from=by_duration:PT",
        "backoff=5", "backoff=1s,x", "timeout=60", "keep=", "isolation=none", "colour=blue"})
    EXPECT_EQ(create({"+t", word}), "config") << word;
  EXPECT_EQ(create({"per_key=1", "keep=false"}), "config");
  EXPECT_NE(edit(edit_of(QueueEdit::Kind::configure, "q", {"consumer.session.timeout.ms=50000"}))
                .error()
                .message.find("groups.session_timeout_ms"),
            std::string::npos);
  EXPECT_NE(edit(edit_of(QueueEdit::Kind::configure, "q", {"errors.deadletterqueue.topic.name=d"}))
                .error()
                .message.find("redrive"),
            std::string::npos);
  EXPECT_EQ(create({"+t", "+missing"}), "unknown_topic");
  EXPECT_EQ(create({"+t", "+live"}), "invalid_topic");
  EXPECT_EQ(text(enlist({"q", {}, {"_cluster"}})), "invalid_topic");
  EXPECT_EQ(create({}, "two\nlines"), "invalid_group");
  EXPECT_EQ(alter({"paused=true"}), "unknown_queue");
  EXPECT_TRUE(view().queues().rows().empty());
  EXPECT_EQ(commit(), "ok");
}

TEST_F(QueueDefinitions, PerKeyIsFixedWhileTheQueueHasATopic) {
  ASSERT_EQ(create({"+t"}), "ok");
  EXPECT_EQ(create({}), "queue_exists");
  EXPECT_EQ(alter({"per_key=1"}), "config");
  EXPECT_EQ(alter({"+t", "-t"}), "invalid_argument");
  EXPECT_EQ(alter({"-t"}), "ok");
  EXPECT_EQ(alter({"per_key=1", "+t"}), "ok");
  EXPECT_EQ(attached(), 3U);
}

TEST_F(QueueDefinitions, AQueueBeginsWhereItsSettingSaysAndAtTheStartOfNewPartitions) {
  publish(0, 3h);
  publish(0, 1h);
  publish(1, 3h);
  for (const std::string from : {"start", "end", "2h"}) ASSERT_EQ(create({"+t", "from=" + from}, from), "ok");
  ASSERT_EQ(create({"from=end"}, "a/b"), "ok");
  ASSERT_TRUE(enlist({"a/b", {}, {"t"}, true, true}));
  ASSERT_EQ(grow(4), "ok");
  EXPECT_EQ(attached(), 16U);
  publish(3);
  EXPECT_EQ((Names{ready("start"), ready("end"), ready("2h"), ready("a/b")}), (Names{"2101", "0001", "1001", "2101"}));
}

TEST_F(QueueDefinitions, ADeletedTopicLeavesItsQueuesAndItsSuccessorIsAnotherOne) {
  ASSERT_EQ(create({"+t"}), "ok");
  delete_topic("t");
  add_topic("t", 2);
  scheduler_.run_for(1s);
  EXPECT_EQ(attached(), 0U);
  EXPECT_TRUE(enlist({"q", {}, {"t"}}));
  EXPECT_EQ(attached(), 2U);
}

TEST_F(QueueDefinitions, OnlyAWorkersFirstCallCreatesItsQueue) {
  EXPECT_EQ(text(enlist({"q", {}, {"t"}, false})), "not_found");
  std::vector<bool> created;
  for (int nth = 0; nth < 3; ++nth)
    queues().enlist(kSomebody, {"q"},
                    [&](const Result<EditedQueue>& told) { created.push_back(told.value().created); });
  scheduler_.run_for(2s);
  EXPECT_EQ(created, (std::vector{true, false, false}));
  const EditedQueue first = enlist({"q", {}, {"t"}, false}).value();
  EXPECT_EQ(first.refused.at("t").code, Errc::not_found);
  ASSERT_EQ(remove(), "ok");
  EXPECT_EQ(text(enlist({"q", first.id, {"t"}})), "unknown_queue");
  ASSERT_EQ(create({"+t"}), "ok");
  EXPECT_EQ(text(enlist({"q", first.id, {"t"}})), "unknown_queue");
}

TEST_F(QueueDefinitions, AWorkerGetsMoreTopicsThanFitIntoOneWrite) {
  Enlistment worker{"q"};
  while (worker.topics.size() <= kMostTiesAWrite)
    add_topic(worker.topics.emplace_back("t" + std::to_string(worker.topics.size())), 1);
  EXPECT_TRUE(enlist(worker).value().created);
  EXPECT_EQ(attached(), worker.topics.size());
  EXPECT_EQ(remove(), "ok");
  EXPECT_EQ(attached(), 0U);
}

TEST_F(QueueDefinitions, QueuesAndConsumerGroupsShareTheirNames) {
  ASSERT_EQ(configure({"lease=1s"}, "group"), "ok");
  ASSERT_EQ(commit("group"), "ok");
  EXPECT_EQ(create({"+t"}, "group"), "name_taken");
  ASSERT_EQ(create({"+t"}), "ok");
  skip(1000h);
  publish(0);
  scheduler_.run_for(11min);  // groups expire, and claims do not
  lose_power();
  EXPECT_EQ(commit(), "unknown_group");
  ASSERT_EQ(remove(), "ok");
  EXPECT_EQ(remove(), "unknown_queue");
  EXPECT_EQ(commit(), "ok");
}

TEST_F(QueueDefinitions, ADeleteDropsAClaimThatACrashLeftButADeposedControllerDoesNot) {
  ASSERT_EQ(tell_coordinator(pb::QueueQuestion::Name::CLAIM, 1), "ok");
  ask_about_name(api().context(), pb::QueueQuestion::Name::RELEASE, "q", Term(0), [](const Result<pb::Answer>&) {});
  scheduler_.run_for(1s);
  EXPECT_EQ(commit(), "unknown_group");
  EXPECT_EQ(remove(), "ok");
  EXPECT_EQ(commit(), "ok");
}

TEST_F(QueueDefinitions, PagesOfJobsCrossPartitions) {
  for (const int partition : {0, 0, 0, 2, 2}) publish(partition);
  ASSERT_EQ(create({"+t"}), "ok");
  const auto peek = [&](const std::string& cursor) {
    return answer_to<JobPage>([&](auto done) { queues().peek(kSomebody, "q", {{}, cursor, 2}, done); });
  };
  std::string seen;
  JobPage page;
  do {
    page = peek(page.cursor).value();
    for (const NamedJob& job : page.jobs) seen += fmt::format("{}/{} ", job.partition.value, job.facts.offset.value);
    seen += "| ";
  } while (!page.cursor.empty());
  EXPECT_EQ(seen, "0/0 0/1 | 0/2 2/0 | 2/1 | ");
  for (const char* cursor : {"t", "t/", "t/1", "t/x/"}) EXPECT_EQ(text(peek(cursor)), "invalid_argument") << cursor;
}

TEST_F(QueueDefinitions, ChangesBesideGrowthAreWholeAfterALossOfPowerAtAnyStep) {
  ASSERT_EQ(create({"+t"}, "other"), "ok");
  SeededRandom random(7);
  int interrupted = 0;
  for (int round = 0; round < 60 && !HasFailure(); ++round) {
    const auto ignore = [](const auto&) {};
    const auto partitions = static_cast<std::int32_t>(view().find("t")->partitions.size());
    api().topics().grow_topics(kSomebody, {{"t", partitions + 1, {}}}, kLimit, ignore);
    scheduler_.run_for(random.below(2000) * 1us);
    const bool exists = view().queues().find("q") != nullptr;
    const Names words{fmt::format("attempts={}", round), random.below(3) == 0 ? "-t" : "+t"};
    if (exists && random.below(4) == 0)
      queues().remove(kSomebody, "q", false, ignore);
    else
      queues().edit(kSomebody, edit_of(exists ? QueueEdit::Kind::alter : QueueEdit::Kind::create, "q", words), ignore);
    for (int step = 0; step < 1000 && is_queue_settled(view(), "q"); ++step) scheduler_.run_for(50us);
    scheduler_.run_for(random.below(3000) * 1us);
    interrupted += is_queue_settled(view(), "q") ? 0 : 1;
    lose_power();
    EXPECT_TRUE(is_queue_settled(view(), "q")) << round;
    EXPECT_GT(attached(), 0U) << round;
    if (view().queues().find("q") != nullptr) EXPECT_EQ(commit(), "unknown_group") << round;
  }
  EXPECT_GE(interrupted, 10);
}

TEST_F(QueueDefinitions, ARecoveryMakesPartitionsAndClaimsFollowTheRows) {
  ASSERT_EQ(create({"+t", "from=end"}), "ok");
  publish(0);
  const TopicId topic = view().find("t")->id;
  const QueueId id = view().queues().find("q")->id;
  submit(0, DetachQueueCommand{{topic, PartitionIndex(0)}, id});
  submit(1, AlterQueueCommand{{topic, PartitionIndex(1)}, id, {.paused = true}});
  submit(2, AttachQueueCommand{{topic, PartitionIndex(2)}, QueueId(2), "forgotten", {}});
  ASSERT_EQ(tell_coordinator(pb::QueueQuestion::Name::RELEASE, 99), "ok");
  store_.kill();
  life_.reset();
  {
    const OwnerId owner = scheduler_.new_owner();
    SimClock clock(scheduler_, owner, {});
    SeededRandom random(1);
    SimDisk disk(store_, clock, random);
    Recovery recovery(settings_, identity_, {disk, clock, random, [&] {
                                               scheduler_.run_for(1ms);
                                               return Result<void>();
                                             }});
    ASSERT_TRUE(recovery.read());
    EXPECT_EQ(recovery.run().value().size(), 2U);
    scheduler_.cancel_owner(owner);
  }
  start(false);
  EXPECT_EQ(attached(), 3U);
  EXPECT_EQ(ready(), "100");
  EXPECT_EQ(commit(), "unknown_group");
}

}  // namespace
}  // namespace sluice::broker::sim
