// A test's whole node with three shards, in virtual time. It can lose power.
#pragma once

#include <gtest/gtest.h>

#include "tests/sim/node/node_life.h"

namespace sluice::broker::sim {

class LoneNode : public testing::Test {
 protected:
  LoneNode() {
    settings_.data_dir = "data";
    settings_.journal_file_bytes = 1 << 20;
    settings_.journal_capacity_bytes = 4 << 20;
    settings_.kafka_max_request_bytes = 256 << 10;
    settings_.memory_budget_bytes = 128 << 20;
    settings_.disk_min_free_bytes = 1 << 20;
    settings_.disk_reserve_bytes = 256 << 10;
    identity_.cluster_id = "simulated";
    identity_.shards = 3;
    store_.make_durable_dirs(settings_.data_dir);
    start(true);
  }
  ~LoneNode() override { store_.kill(); }

  void start(bool format) {
    life_.emplace(scheduler_, store_, settings_, identity_, ++lives_);
    life_->set_wall_skew(skew_);
    CHECK(life_->start(format).has_value());
    scheduler_.run_for(std::chrono::seconds(5));
    CHECK(life_->ready());
  }
  void lose_power() {
    SeededRandom random(lives_);
    store_.crash(random);
    life_.reset();
    start(false);
  }
  void skip(Millis time) { life_->set_wall_skew(skew_ += time); }

  template <class Value, class Ask>
  Result<Value> answer_to(Ask ask) {
    std::optional<Result<Value>> answer;
    ask([&](Result<Value> told) { answer = std::move(told); });
    for (int step = 0; !answer && step < 5'000; ++step) scheduler_.run_for(Millis(1));
    CHECK(answer.has_value(), "the node answers");
    return std::move(*answer);
  }

  SimScheduler scheduler_;
  SimStore store_{1};
  Settings settings_;
  NodeIdentity identity_;
  Millis skew_{0};
  std::uint64_t lives_ = 0;
  std::optional<NodeLife> life_;
};

}  // namespace sluice::broker::sim
