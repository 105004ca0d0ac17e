// The nodes' log levels and the state of their replicas, as listeners see them. Calls and callbacks are on the thread of
// the connection. Every callback is called exactly once, and never inside the call itself.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "broker/api/caller.h"
#include "broker/core/archive/archive_status.h"
#include "broker/core/balance/balance_report.h"
#include "broker/core/cluster/log_level_row.h"
#include "protocol/base/clock.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

struct LogLevelRequest {
  NodeId node;
  std::optional<std::string> level = {};  ///< nullopt: the node's setting applies again
  Millis lasts{0};                        ///< 0 = until the next change
  bool validate_only = false;
};

/// The controller's Raft group, as its leader sees it.
struct Quorum {
  struct Server {
    NodeId node;
    bool votes = false;
    std::int64_t entries = -1;   ///< the index of its last entry; -1 = unknown
    std::int64_t heard_ms = -1;  ///< the wall time of its last answer; -1 = unknown
  };
  std::optional<Error> error;
  NodeId leader = {};
  Term term = {};
  std::int64_t committed = 0;  ///< an index
  std::vector<Server> servers = {};
};

struct ToldBalance {
  std::optional<Error> error;
  BalanceReport report = {};
};

class NodeApi {
 public:
  virtual ~NodeApi() = default;

  /// Errors: config (the level, the time, or a node of an older release), not_found, not_ready, timed_out.
  virtual void set_log_level(const CallerPtr& caller, LogLevelRequest request,
                             UniqueFunction<void(Result<void>)> done) = 0;
  /// The level that replaces the node's setting at present. A handler checks the right before it returns one.
  virtual std::optional<LogLevelRow> log_level(NodeId node) const = 0;
  /// Whether this node's replicas of `__consumer_offsets` have ever had a record. It requires no right.
  virtual bool has_stored_groups() const = 0;
  /// Errors: not_ready, timed_out, unsupported (the leader runs an older release).
  virtual void describe_quorum(const CallerPtr& caller, UniqueFunction<void(Quorum)> done) = 0;
  /// Asks the controller for disks, loads and moves. It answers within a second. Errors: not_ready, timed_out.
  virtual void describe_balance(const CallerPtr& caller, UniqueFunction<void(ToldBalance)> done) = 0;
  /// A caller without Describe on the cluster gets an empty status.
  virtual void describe_archive(const CallerPtr& caller, UniqueFunction<void(ArchiveStatus)> done) = 0;
};

}  // namespace sluice::broker
