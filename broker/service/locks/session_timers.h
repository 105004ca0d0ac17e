// Ends the sessions whose TTL is over or whose check fails, and ends lock delays. Only the controller's node does that.
//
// Invariants: a row's time begins when this node sees its revision, and again when this node begins to decide. So it
// begins after the client has sent its renewal. The end names that revision, so it loses against any later renewal.
// One request is under way at a time. Owner: LockService. Thread safety: the platform's thread.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/api/lock_api.h"
#include "broker/service/tables/platform_service.h"
#include "protocol/base/line_budget.h"

namespace sluice::broker {

class SessionTimers {
 public:
  using Submit = UniqueFunction<void(lock_pb::LockRequest, LockDone)>;
  SessionTimers(ServiceContext& context, PlatformService& platform, Submit submit);
  ~SessionTimers();
  SessionTimers(const SessionTimers&) = delete;
  SessionTimers& operator=(const SessionTimers&) = delete;

  /// Nothing ends while clients can't reach the node.
  void set_reachable(bool reachable);
  /// The controller may have another leader.
  void review_leader();
  std::uint64_t expired() const { return expired_; }

 private:
  struct Timed {
    std::uint64_t revision = 0;
    std::optional<SteadyTime> due = {};
    bool check_failed = false;
    std::vector<TableViews::Watch> watches = {};  ///< of its checks
  };
  void take(const Row& row);
  void look_at_check(const std::string& key, const lock_pb::SessionRow::Check& check);
  void set_due(const std::string& key, Timed& timed, std::optional<SteadyTime> due);
  void arm();
  void send_due();
  void note_ended(const Row& session);

  ServiceContext& context_;
  PlatformService& platform_;
  Submit submit_;
  std::map<std::string, Timed> timed_;  ///< by the row's key; empty unless this node decides
  std::set<std::pair<SteadyTime, std::string>> due_;
  std::optional<Term> decides_in_;
  bool reachable_ = true, sending_ = false;
  Clock::TimerId timer_ = 0;
  std::uint64_t expired_ = 0;
  LineBudget lines_{10, std::chrono::seconds(10)};
};

}  // namespace sluice::broker
