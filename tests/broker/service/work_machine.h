// A queue with its leaders and workers, over a real shard in virtual time. It can lose power. The services run as those of
// two shards: even partitions are on the second one, and all sessions are on the first.
#pragma once

#include <fmt/format.h>

#include <array>
#include <list>
#include <memory>
#include <string>
#include <vector>

#include "broker/api/work_api.h"
#include "broker/core/queues/led_queues.pb.h"
#include "broker/group/queue_machine.h"
#include "broker/service/cluster/question_handlers.h"
#include "broker/service/jobs/job_operations.h"
#include "broker/service/subscriptions/subscription_service.h"
#include "broker/service/work/work_service.h"
#include "tests/broker/shard/shard_machine.h"

namespace sluice::broker {

struct TestJob {
  std::string value = "job";
  std::optional<std::string> key = {};
  std::optional<std::string> due = {};
};

struct TestWorker final : WorkSink {
  void ready() override { ++calls; }
  void ended(const Error& why) override { end = why.code; }

  WorkRequest request;
  std::unique_ptr<WorkSession> session;
  int calls = 0;
  std::optional<Errc> end;
  TakenJobs last;
  std::map<std::int64_t, LeaseNumber> leases;  ///< by offset
};

class WorkMachine : public ShardMachine {
 public:
  static constexpr QueueId kQueue{77};

  WorkMachine() {
    groups.emplace_back(2);
    journal_bytes = 16U << 20;
  }
  ~WorkMachine() override { end_services(); }

  /// Creates the topic, and attaches the queue at its start.
  void begin(const QueueRules& rules = {}, int partitions = 1, const TopicSettings& settings = {}) {
    partitions_ = partitions;
    CHECK(start().has_value());
    begin_services();
    for (int nth = 0; nth < partitions; ++nth) {
      submit(CreatePartitionCommand{partition(nth), LeaderEpoch(0), settings}, nth);
      submit(AttachQueueCommand{partition(nth), kQueue, "mailer", rules}, nth);
    }
  }
  /// Cuts the power. The workers lose their sessions.
  void restart() {
    restart_without_leaders();
    lead();
  }
  void restart_without_leaders() {
    end_services();
    CHECK(crash().has_value());
    begin_services();
  }
  void lead() {
    for (const RaftGroupId group : groups) queues_changed(group, std::nullopt);
    run(Millis(1));
  }
  void drain() {
    for (const auto& thread : threads_) {
      thread->context.draining = true;
      thread->work.drain();
    }
    run();
  }
  template <class Value, class Ask>
  Value answer_to(Ask ask) {
    std::optional<Value> answer;
    ask([&](Value told) { answer = std::move(told); });
    run_until([&] { return answer.has_value(); });
    CHECK(answer.has_value());
    return std::move(*answer);
  }
  static RaftGroupId group_of(int nth) { return RaftGroupId(1 + nth % 2); }
  ServiceContext& context() { return threads_[0]->context; }
  WorkService& work(RaftGroupId group = kGroup) { return threads_[group.value % 2]->work; }
  void submit(Command what, int nth = 0) {
    EXPECT_TRUE(answer_to<Result<std::uint64_t>>(
        [&](auto done) { shard().replica(group_of(nth))->submit(std::move(what), done); }));
  }
  /// Makes the node a member of a cluster with this level, until its next start.
  void set_level(std::uint32_t level) {
    for (const auto& thread : threads_)
      CHECK(thread->context.view.apply_row(std::string(kLevelKey), encode_number_row(level), 2));
  }
  void alter(const QueueRules& rules) { submit(AlterQueueCommand{partition(), kQueue, rules}); }

  // ---- Records ----
  std::string in(Millis time) { return std::to_string((clock().wall() + time).count()); }
  std::vector<std::byte> batch_of(const std::vector<TestJob>& jobs, BatchBuilder::Options how = {}) {
    BatchBuilder builder(how);
    for (const TestJob& job : jobs) {
      std::vector<RecordHeader> headers;
      if (job.due) headers.push_back({std::string(kDueHeader), job.due});
      builder.add(clock().wall().count(), job.key ? std::optional(as_bytes(*job.key)) : std::nullopt,
                  as_bytes(job.value), headers);
    }
    return builder.build();
  }
  void append(std::vector<std::byte> bytes, int nth = 0, const Verification& verified = {}) {
    const SharedBytes shared = SharedBytes::take(std::move(bytes));
    const auto appended = answer_to<Result<AppendResult>>([&](auto done) {
      shard()
          .replica(group_of(nth))
          ->append({partition(nth), *parse_batch_header(shared), shared, false, done, false, {}, verified});
    });
    EXPECT_TRUE(appended) << appended.error().message;
    run(Millis(1));
  }
  void publish(const std::vector<TestJob>& jobs, int nth = 0) { append(batch_of(jobs), nth); }
  void publish(std::size_t jobs, int nth = 0) { publish(std::vector<TestJob>(jobs), nth); }

  // ---- Workers ----
  TestWorker& worker(WorkerKind kind = WorkerKind::native) {
    TestWorker& added = workers_.emplace_back();
    added.request = {"mailer", kQueue, WorkerId(workers_.size()), kind, "tester"};
    for (int nth = 0; nth < partitions_; ++nth) added.request.partitions.push_back(partition(nth));
    connect(added);
    return added;
  }
  /// Opens a new session, and then ends the old one.
  void connect(TestWorker& one, const std::vector<std::int64_t>& held = {}) {
    ++one.request.generation;
    one.request.held.clear();
    for (const std::int64_t offset : held) one.request.held.push_back(jobs_of(one, offset));
    auto opened = answer_to<Result<std::unique_ptr<WorkSession>>>(
        [&](auto done) { threads_[0]->work.api().open(std::make_shared<Caller>(), one.request, done); });
    one.end = opened ? std::nullopt : std::optional(opened.error().code);
    if (opened) (one.session = std::move(*opened))->start(one);
  }
  void close(TestWorker& one) {
    answer_to<bool>([&](auto done) { one.session->close([done]() mutable { done(true); }); });
  }
  /// Returns the jobs, such as "0-2 5#2 p1 7". A later attempt follows its range, and a partition precedes its jobs.
  std::string take(TestWorker& one, TakeRequest request = {1000}) {
    one.last = answer_to<TakenJobs>([&](auto done) { one.session->take(request, done); });
    std::string text;
    for (const TakenPart& part : one.last.parts) {
      if (part.partition != partition()) text += fmt::format(" p{}", part.partition.index.value);
      if (part.error) text += fmt::format(" {}", errc_name(part.error->code));
      std::vector<Offset> leased, sent;
      for (const auto& [range, lease, attempt] : part.jobs) {
        text += fmt::format(" {}", range.from.value);
        if (size_of(range) > 1) text += fmt::format("-{}", range.to.value - 1);
        if (attempt > 1) text += fmt::format("#{}", attempt);
        for (Offset job = range.from; job < range.to; job = job.next())
          one.leases[leased.emplace_back(job).value] = lease;
      }
      std::vector<std::byte> scratch;
      for (const SharedBytes& bytes : part.batches)
        EXPECT_TRUE(batch_crc_holds(bytes) && for_each_record(bytes, scratch, SIZE_MAX, [&](const RecordView& record) {
                      sent.push_back(record.offset);
                      return true;
                    }));
      EXPECT_TRUE(leased == sent && std::ranges::is_sorted(sent)) << text;
    }
    return text.empty() ? text : text.substr(1);
  }
  static HeldJobs jobs_of(TestWorker& one, std::int64_t first, std::int64_t count = 1) {
    const bool knows_numbers = one.request.kind == WorkerKind::native;
    return {partition(),
            {Offset(first), Offset(first + count)},
            knows_numbers ? std::optional(one.leases[first]) : std::nullopt};
  }
  /// Returns "ok" or the error's name for each settlement.
  std::string settle(TestWorker& one, std::vector<Settlement> settlements) {
    std::string text;
    for (const auto& error : answer_to<Settled>([&](auto done) { one.session->settle(std::move(settlements), done); }))
      text += fmt::format(" {}", error ? errc_name(error->code) : "ok");
    return text.substr(1);
  }
  std::string settle(TestWorker& one, std::int64_t job, JobOutcome outcome = JobOutcome::done, std::int64_t count = 1) {
    return settle(one, {{jobs_of(one, job, count), outcome, "no luck"}});
  }

  // ---- The first partition ----
  const QueueState& applied() { return *replica().queues().find(partition(), kQueue); }
  pb::LedQueue figures() {
    pb::LedQueues all;
    CHECK(work().add_figures(kGroup, kQueue, all).has_value());
    return all.partitions(0);
  }
  /// Returns the states that have jobs, such as "2 ready, 1 dead".
  std::string jobs() {
    const pb::LedQueue now = figures();
    std::string text;
    const auto add = [&](std::uint64_t count, const char* name) {
      text += count == 0 ? "" : fmt::format(", {} {}", count, name);
    };
    add(now.ready(), "ready");
    add(now.running(), "running");
    add(now.waiting(), "waiting");
    add(now.blocked(), "blocked");
    add(now.dead(), "dead");
    add(now.lost_total(), "lost");
    return text.empty() ? text : text.substr(2);
  }

  // ApplyObserver
  void partition_changed(const PartitionId& id, bool) override {
    if (threads_[0]) work(group_of(id.index.value)).partition_changed(id);
  }
  void queue_changed(RaftGroupId group, const PartitionId& id, QueueId queue) override {
    if (threads_[0]) work(group).queue_changed(group, id, queue);
  }
  void queues_changed(RaftGroupId group, const std::optional<PartitionId>& id) override {
    if (threads_[0]) work(group).queues_changed(group, id);
  }

  ServiceOptions options;  ///< of the next life

 private:
  struct Thread final : Mailbox {
    Thread(WorkMachine& of, ShardId id) : machine(of), context{of.options, id, 2, of.clock(), of.random} {}
    void post(Message message) override {
      machine.scheduler.schedule_after(Nanos(0), machine.life_, std::move(message));
    }
    WorkMachine& machine;
    ServiceContext context;
    SubscriptionService subscriptions{context};
    QuestionHandlers questions{context};
    WorkService work{context};
  };

  void begin_services() {
    life_ = scheduler.new_owner();
    TopicInfo topic;
    topic.name = "mail";
    topic.id = partition().topic;
    topic.phase = TopicPhase::live;
    for (int nth = 0; nth < partitions_; ++nth) topic.partitions.push_back({group_of(nth), LeaderEpoch(0)});
    threads_ = {std::make_unique<Thread>(*this, ShardId(0)), std::make_unique<Thread>(*this, ShardId(1))};
    for (const auto& thread : threads_) {
      add_jobs_handler(thread->context);
      thread->context.shard = &shard();
      thread->context.peers = {&threads_[0]->context, &threads_[1]->context};
      thread->context.mailboxes = {thread.get(), thread.get()};
      CHECK(thread->context.view.apply_row(topic_row_key(topic.name), encode_topic_row(topic), 1));
    }
  }
  void end_services() {
    for (TestWorker& one : workers_) one.session.reset();
    for (auto& thread : threads_) thread.reset();
    scheduler.cancel_owner(life_);
  }

  int partitions_ = 1;
  sim::OwnerId life_ = 0;
  std::array<std::unique_ptr<Thread>, 2> threads_;
  std::list<TestWorker> workers_;
};

}  // namespace sluice::broker
