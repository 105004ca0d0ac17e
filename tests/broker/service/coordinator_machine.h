// The coordinator of one partition of `__consumer_offsets`, over a real shard in virtual time. It can lose power.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "broker/core/topics/coordinator_topics.h"
#include "broker/service/groups/group_coordinator.h"
#include "tests/broker/shard/shard_machine.h"

namespace sluice::broker {

class CoordinatorMachine {
 public:
  explicit CoordinatorMachine(const GroupOptions& options = {}, std::uint64_t seed = 1)
      : options_(options), machine_(seed) {
    CHECK(machine_.start().has_value());
    CHECK(machine_.command(CreatePartitionCommand{partition(), LeaderEpoch(0), coordinator_topic_settings()}));
    begin();
  }
  ~CoordinatorMachine() { end(); }
  CoordinatorMachine(const CoordinatorMachine&) = delete;
  CoordinatorMachine& operator=(const CoordinatorMachine&) = delete;

  /// Cuts the power. The next coordinator has only what was durable. Open requests get no answer.
  void crash() {
    end();
    CHECK(machine_.crash().has_value());
    begin();
  }
  GroupCoordinator& groups() { return *coordinator_; }
  ServiceContext& context() { return *context_; }
  static PartitionId partition() { return {*coordinator_topic_id(kGroupsTopic), PartitionIndex(0)}; }
  sim::SimScheduler& scheduler() { return machine_.scheduler; }
  SteadyTime now() const { return machine_.scheduler.now(); }
  void run(Millis time) { machine_.run(time); }
  void apply(Command command) { CHECK(machine_.command(std::move(command))); }
  void checkpoint() { machine_.checkpoint(); }
  /// Each later write of the journal takes this much longer.
  void stall(Millis time) { machine_.store.stall("journal", time); }
  /// Moves the wall clock. The group's own time follows with the next record.
  void skip(Millis time) { machine_.clock().set_wall_skew(skew_ += time); }

  void set_topic(const std::string& name, std::size_t partitions) {
    topics_[name] = partitions;
    add_topic(name, partitions);
  }
  static TopicId topic_id(const std::string& name) {
    TopicId id;
    std::copy_n(name.begin(), std::min<std::size_t>(name.size(), 16), id.bytes.begin());
    return id;
  }

  /// Calls `ask` with a callback, and returns what that gets.
  template <class Answer, class Ask>
  Answer answer_to(Ask ask) {
    std::optional<Answer> answer;
    ask([&](Answer told) { answer = std::move(told); });
    machine_.run_until([&] { return answer.has_value(); });
    return answer ? std::move(*answer) : Answer{};
  }

 private:
  struct Soon final : Mailbox {
    Soon(sim::SimScheduler& to, sim::OwnerId of) : scheduler(to), owner(of) {}
    void post(Message message) override { scheduler.schedule_after(Nanos(1), owner, std::move(message)); }
    sim::SimScheduler& scheduler;
    sim::OwnerId owner;
  };

  void begin() {
    owner_ = machine_.scheduler.new_owner();
    mailbox_ = std::make_unique<Soon>(machine_.scheduler, owner_);
    machine_.clock().set_wall_skew(skew_);
    context_.reset(new ServiceContext{
        .options = {}, .id = ShardId(0), .shard_count = 1, .clock = machine_.clock(), .random = machine_.random});
    context_->shard = &machine_.shard();
    context_->peers = {context_.get()};
    context_->mailboxes = {mailbox_.get()};
    for (const auto& [name, partitions] : topics_) add_topic(name, partitions);
    time_ = std::make_unique<GroupTime>(machine_.clock());
    shard_ = std::make_unique<GroupsOfShard>(GroupsOfShard{*context_, options_, *time_});
    coordinator_ =
        std::make_unique<GroupCoordinator>(*shard_, machine_.replica(), *machine_.replica().find(partition()));
  }
  void end() {
    coordinator_.reset();
    time_.reset();
    machine_.scheduler.cancel_owner(owner_);
  }
  void add_topic(const std::string& name, std::size_t partitions) {
    TopicInfo topic;
    topic.name = name;
    topic.id = topic_id(name);
    topic.phase = TopicPhase::live;
    topic.partitions.assign(partitions, {RaftGroupId(1), LeaderEpoch(0)});
    CHECK(context_->view.apply_row(topic_row_key(name), encode_topic_row(topic), ++revision_));
  }

  const GroupOptions options_;
  ShardMachine machine_;
  std::map<std::string, std::size_t> topics_;
  Millis skew_{0};
  std::uint64_t revision_ = 0;
  // Of one life.
  sim::OwnerId owner_ = 0;
  std::unique_ptr<Soon> mailbox_;
  std::unique_ptr<ServiceContext> context_;
  std::unique_ptr<GroupTime> time_;
  std::unique_ptr<GroupsOfShard> shard_;
  std::unique_ptr<GroupCoordinator> coordinator_;
};

}  // namespace sluice::broker
