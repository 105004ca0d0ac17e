// A QueueApi and a WorkApi that record their calls. The test decides when and how they are answered. Owner: FakeBroker.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "broker/api/queue_api.h"
#include "broker/api/work_api.h"
#include "tests/broker/connection/asked_call.h"

namespace sluice::broker {

struct FakeQueues final : QueueApi {
  template <class What>
  struct Of {
    std::string queue;
    What what;
  };
  Result<void> level;
  std::deque<AskedCall<QueueEdit, Result<EditedQueue>>> edits;
  std::deque<AskedCall<Enlistment, Result<EditedQueue>>> enlistments;
  std::deque<AskedCall<Of<bool>, Result<void>>> removals;
  std::deque<AskedCall<std::string, Result<std::vector<QueueSummary>>>> lists;
  std::deque<AskedCall<std::string, Result<DescribedQueue>>> descriptions;
  std::deque<AskedCall<Of<JobPeek>, Result<JobPage>>> peeks;
  std::deque<AskedCall<JobQuestion, Result<JobFacts>>> look_ups;
  std::deque<AskedCall<ChosenJobs, Result<std::uint64_t>>> redrives;
  std::deque<AskedCall<ChosenJobs, Result<std::uint64_t>>> purges;
  std::deque<AskedCall<Of<std::vector<JobName>>, Result<std::vector<Result<void>>>>> resets;
  std::deque<AskedCall<Of<ConsumerBeat>, ConsumerBeatReply>> beats;
  std::deque<AskedCall<std::vector<std::string>, std::vector<ConsumerGroupDescription>>> member_descriptions;
  std::deque<UniqueFunction<void(GroupList)>> share_lists;

  Result<void> available() const override { return level; }
  Millis default_lease() const override { return Millis(30'000); }
  void edit(const CallerPtr&, QueueEdit edit, Done<EditedQueue> done) override {
    edits.push_back({std::move(edit), std::move(done)});
  }
  void enlist(const CallerPtr&, Enlistment worker, Done<EditedQueue> done) override {
    enlistments.push_back({std::move(worker), std::move(done)});
  }
  void remove(const CallerPtr&, std::string queue, bool only_if_idle, Done<void> done) override {
    removals.push_back({{std::move(queue), only_if_idle}, std::move(done)});
  }
  void list(const CallerPtr&, std::string topic, Done<std::vector<QueueSummary>> done) override {
    lists.push_back({std::move(topic), std::move(done)});
  }
  void describe(const CallerPtr&, std::string queue, Done<DescribedQueue> done) override {
    descriptions.push_back({std::move(queue), std::move(done)});
  }
  void peek(const CallerPtr&, std::string queue, JobPeek peek, Done<JobPage> done) override {
    peeks.push_back({{std::move(queue), std::move(peek)}, std::move(done)});
  }
  void look_up(const CallerPtr&, JobQuestion question, Done<JobFacts> done) override {
    look_ups.push_back({std::move(question), std::move(done)});
  }
  void redrive(const CallerPtr&, ChosenJobs jobs, Done<std::uint64_t> done) override {
    redrives.push_back({std::move(jobs), std::move(done)});
  }
  void purge(const CallerPtr&, ChosenJobs jobs, Done<std::uint64_t> done) override {
    purges.push_back({std::move(jobs), std::move(done)});
  }
  void reset(const CallerPtr&, std::string queue, std::vector<JobName> parts,
             Done<std::vector<Result<void>>> done) override {
    resets.push_back({{std::move(queue), std::move(parts)}, std::move(done)});
  }
  void beat(const CallerPtr&, std::string queue, ConsumerBeat request,
            UniqueFunction<void(ConsumerBeatReply)> done) override {
    beats.push_back({{std::move(queue), std::move(request)}, std::move(done)});
  }
  void describe_members(const CallerPtr&, std::vector<std::string> queues,
                        UniqueFunction<void(std::vector<ConsumerGroupDescription>)> done) override {
    member_descriptions.push_back({std::move(queues), std::move(done)});
  }
  void list_share_groups(const CallerPtr&, UniqueFunction<void(GroupList)> done) override {
    share_lists.push_back(std::move(done));
  }
};

struct FakeWork final : WorkApi {
  std::deque<AskedCall<WorkRequest, Result<std::unique_ptr<WorkSession>>>> opens;

  void open(const CallerPtr&, WorkRequest request,
            UniqueFunction<void(Result<std::unique_ptr<WorkSession>>)> done) override {
    opens.push_back({std::move(request), std::move(done)});
  }
};

}  // namespace sluice::broker
