// Counts the calls of metered routes, writes the totals to NAME.usage every 10 seconds, and keeps the quotas.
//
// Invariants: the usage counts a call only when it has its outcome, so it never exceeds the calls. The quota counts a call
// from its start, so parallel calls can't pass it. A total is written again until the broker has it.
// Thread safety: the loop's thread. Owner: Gateway.
#pragma once

#include <memory>
#include <string>
#include <unordered_map>

#include "client/gateway/base/own_topic.h"
#include "client/gateway/metering/quotas.h"

namespace sluice::gateway {

/// The usage of one caller at one route on one day. The calls under way share it.
struct Tally {
  std::string key;
  std::uint64_t route_id = 0, caller_id = 0;
  Usage usage = {}, sent = {}, stored = {};
};

class Meter {
 public:
  enum class Outcome : std::uint8_t { served, failed, refused };

  explicit Meter(const Context& context);

  /// Some route is metered.
  void open() { topic_.open(); }
  /// Some route has a quota, so the usage of the other runs matters from now on.
  void start_quotas();
  /// As Quotas::wait().
  Millis wait(std::uint64_t route_id, const Allowances& quotas, const Caller* caller);
  /// Begins a call; null: there are too many callers today.
  std::shared_ptr<Tally> begin(const std::string& route, std::uint64_t route_id, const Caller* caller);
  /// Each call that has begun has one outcome.
  void end(Tally& tally, Outcome outcome);
  /// Writes the totals that have changed.
  void write();
  bool is_settled() const { return topic_.is_settled(); }
  /// The totals that the broker may lack.
  UsageRecords unstored() const;

 private:
  bool is_all_sent_stored() const { return topic_.is_settled() && topic_.dropped_records() == dropped_before_; }
  void on_time();
  void hear(const Record& record);

  const Context& context_;
  const std::string run_;
  const std::uint64_t anonymous_id_ = id_of(broker::kAnonymous);
  std::unordered_map<std::uint64_t, std::shared_ptr<Tally>> tallies_;  ///< by day, route and caller
  std::uint64_t dropped_before_ = 0;
  Quotas quotas_;
  OwnTopic topic_;
  ProblemSlot too_many_callers_, too_many_keys_;
  Deadline next_write_;
};

}  // namespace sluice::gateway
