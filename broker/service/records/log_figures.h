// The offsets and sizes of any partitions, at any node. Descriptions, lags and the console all get them here.
//
// With up to three nodes, the own replica answers while it is in sync, and otherwise the leader does. With more nodes only
// leaders answer, so all nodes tell the same. Each leading node gets one question for up to 4,096 partitions.
// Invariants: a replica that is empty, takes a copy or has left its group gives no figure. A partition without an answer
// has an error. Below level 2 only `only_leaders` asks another node.
// Thread safety: any thread with a ServiceContext.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "broker/service/service_context.h"

namespace sluice::broker {

struct WantedLog {
  RaftGroupId group;
  PartitionId id;
  ProducerId producer{-1};  ///< for LogFigures::transaction_start
};

struct LogFigures {
  std::optional<Error> error;
  Offset start{-1}, end{-1}, stable{-1}, committed_end{-1};
  std::uint64_t bytes = 0;
  std::uint64_t appended_bytes = 0;  ///< each replica counts them from another time on
  std::int64_t newest_ms = -1;
  std::optional<OpenTransaction> oldest = {};
  Offset transaction_start{-1};  ///< of the wanted producer; -1: it has no open transaction here
  Term term = {};
  NodeId told_by = {};                    ///< 0 = this node
  bool outdated = false;                  ///< the replica is not in sync, and no leader can be asked
  bool has_gaps = false;                  ///< some offsets may have no readable record
  std::int64_t aborted_before_start = 0;  ///< as in PartitionState
  std::int64_t start_moved_ms = 0;        ///< as in Partition; INT64_MAX from a node of release 0.3.0
};

struct LogFigureOptions {
  Millis limit{0};
  Millis leaders_limit{3'000};  ///< from the first question to another node on
  bool with_newest = false;
  /// Damaged partitions have figures, too. So have those without a leader, as long as every node has every group.
  bool also_unserved = false;
  /// A follower learns of a commit after the producer. A leader of an earlier release gives an error.
  bool only_leaders = false;
};

using TakeLogFigures = UniqueFunction<void(std::vector<LogFigures>)>;

/// `done` gets the figures in the order of `logs`, on this thread, and never inside this call.
/// Errors of a partition: those of local_partition(); timed_out.
void ask_log_figures(ServiceContext& context, std::vector<WantedLog> logs, LogFigureOptions options,
                     TakeLogFigures done);

/// The same for routes, of which some may have failed. These keep their errors.
void ask_routed_figures(ServiceContext& context, const std::vector<Result<WantedLog>>& routed, LogFigureOptions options,
                        TakeLogFigures done);

/// Makes this shard answer the questions of other nodes. OffsetService calls it.
void add_figures_handler(ServiceContext& context);

}  // namespace sluice::broker
