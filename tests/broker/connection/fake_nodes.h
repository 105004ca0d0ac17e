// A NodeApi that records its calls. The test decides when and how they are answered. Owner: FakeBroker.
#pragma once

#include <deque>
#include <utility>

#include "broker/api/node_api.h"
#include "tests/broker/connection/asked_call.h"

namespace sluice::broker {

class FakeNodes final : public NodeApi {
 public:
  std::deque<AskedCall<LogLevelRequest, Result<void>>> level_changes;
  std::deque<UniqueFunction<void(Quorum)>> quorums;
  std::deque<UniqueFunction<void(ToldBalance)>> balances;

  void set_log_level(const CallerPtr&, LogLevelRequest request, UniqueFunction<void(Result<void>)> done) override {
    level_changes.push_back({std::move(request), std::move(done)});
  }
  std::optional<LogLevelRow> log_level(NodeId) const override { return std::nullopt; }
  bool has_stored_groups() const override { return true; }
  void describe_quorum(const CallerPtr&, UniqueFunction<void(Quorum)> done) override {
    quorums.push_back(std::move(done));
  }
  void describe_archive(const CallerPtr&, UniqueFunction<void(ArchiveStatus)> done) override { done({}); }
  void describe_balance(const CallerPtr&, UniqueFunction<void(ToldBalance)> done) override {
    balances.push_back(std::move(done));
  }
};

}  // namespace sluice::broker
