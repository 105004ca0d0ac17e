// A fixture with a balanced cluster of simulated nodes, and a client that publishes and administers.
#pragma once

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <list>

#include "tests/sim/client/process.h"
#include "tests/sim/nodes/machine.h"

namespace sluice::client::sim {

class SpreadCluster : public ::testing::Test {
 protected:
  using Machine = broker::sim::Machine;

  SpreadCluster() {
    settings_.data_dir = "data";
    settings_.journal_file_bytes = 512U << 10;
    settings_.journal_capacity_bytes = 2U << 20;
    settings_.kafka_max_request_bytes = 128U << 10;
    settings_.memory_budget_bytes = 128U << 20;
    settings_.disk_min_free_bytes = 1U << 20;
    settings_.disk_reserve_bytes = 64U << 10;
    settings_.cluster_hand_back_ms = 200;
    settings_.cluster_calm_ms = 200;
  }
  void TearDown() override {
    producer_ = Producer();
    for (Process& process : processes_) process.client = Client();
    run_for(Millis(10));
    for (const Process& process : processes_) scheduler_.cancel_owner(process.owner());
  }

  void run_for(Nanos time) {
    for (const SteadyTime end = scheduler_.now() + time; scheduler_.now() < end; scheduler_.run_for(Millis(5)))
      for (Machine& one : machines_) one.look();
  }
  bool runs_until(const std::function<bool()>& reached, Nanos limit = std::chrono::seconds(20)) {
    for (const SteadyTime end = scheduler_.now() + limit; scheduler_.now() < end; run_for(Millis(5)))
      if (reached()) return true;
    return false;
  }
  template <class Value>
  Result<Value> outcome_of(Pending<Value> pending) {
    const auto outcomes = std::make_shared<std::vector<Result<Value>>>();
    std::move(pending).then([outcomes](Result<Value> outcome) { outcomes->push_back(std::move(outcome)); });
    CHECK(runs_until([&] { return !outcomes->empty(); }, std::chrono::minutes(2)), "each call ends");
    return std::move(outcomes->front());
  }

  void add_nodes(std::size_t nodes) {
    while (machines_.size() < nodes) {
      std::vector<broker::HostPort> invitation;
      if (!machines_.empty()) invitation.push_back({"machine-1", broker::sim::kSimPeerPort});
      const broker::sim::MachineSeams seams{scheduler_, network_, random_, settings_,
                                            [](const std::string& what) { ADD_FAILURE() << what; }};
      Machine& added = machines_.emplace_back(seams, fmt::format("machine-{}", machines_.size() + 1), invitation);
      added.set_shards(1);
      added.boot();
      machines_.front().invite();
      CHECK(runs_until([&] { return added.serves() && added.accepts_nodes(); }));
    }
  }
  /// Adds nodes, waits until they are balanced, and pauses the balancer.
  void grow_to(std::size_t nodes) {
    add_nodes(nodes);
    CHECK(runs_until([this] { return outcome_of(admin().pause_balance(false)).has_value(); }));
    const auto is_balanced = [this] {
      run_for(Millis(500));
      const auto status = outcome_of(admin().cluster_report());
      return status && status->whole && status->balance && status->balance->balanced &&
             std::ranges::all_of(view().group_rows(), [this](const auto& row) {
               return view().leadership(row.first).ready && view().leadership(row.first).leader == row.second.preferred;
             });
    };
    CHECK(runs_until(is_balanced, std::chrono::minutes(3)));
    CHECK(outcome_of(admin().pause_balance(true)));
  }

  /// Its first connection goes to node 1.
  Process& add_process() {
    ClientOptions options;
    options.brokers = {"machine-1:4150"};
    options.log = [](LogLevel, std::string_view) {};
    return processes_.emplace_back(scheduler_, network_, processes_.size() + 1, std::move(options));
  }
  Admin admin() { return processes_.front().client.admin(); }
  void create(const std::string& topic, std::uint32_t partitions) {
    CHECK(outcome_of(admin().create_topic({.name = topic, .partitions = partitions})));
    run_for(Millis(200));
  }
  void publish(const std::string& topic, std::int32_t partition) {
    const std::string value = fmt::format("{}/{} {}", topic, partition, published_.size());
    CHECK(producer_.send(topic, {.value = value, .partition = partition}));
    published_.insert(value);
    EXPECT_TRUE(runs_until([this] { return producer_.statistics().delivered == published_.size(); })) << value;
  }

  /// Of node 1, which must live.
  const broker::ClusterView& view() { return machines_.front().life()->api(0).cluster(); }
  Machine& machine(NodeId node) { return *std::ranges::find(machines_, node, &Machine::id); }
  RaftGroupId group_of(const std::string& topic, std::int32_t partition) {
    return view().find(topic)->partitions.at(static_cast<std::size_t>(partition)).group;
  }

  SeededRandom random_{1};
  SimScheduler scheduler_{sluice::sim::TieBreak::seeded, 1};
  SimNetwork network_{scheduler_, 1};
  const CallsBack calls_back_{this};
  broker::Settings settings_;
  std::list<Machine> machines_;
  std::list<Process> processes_;
  Producer producer_ = add_process().client.producer();
  std::multiset<std::string> published_;
};

}  // namespace sluice::client::sim
