// One thread's NodeApi, behind the gate. It follows the rows of log levels. On the controller's shard, it also gives the
// process the level of this node's row. Owner: ShardServices. Thread safety: its thread.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "broker/api/node_api.h"
#include "broker/service/cluster/table_client.h"

namespace sluice::broker {

class NodeAdmin final : public NodeApi {
 public:
  NodeAdmin(ServiceContext& context, TableClient& tables);
  ~NodeAdmin() override;
  NodeAdmin(const NodeAdmin&) = delete;
  NodeAdmin& operator=(const NodeAdmin&) = delete;

  void set_log_level(const CallerPtr& caller, LogLevelRequest request,
                     UniqueFunction<void(Result<void>)> done) override;
  std::optional<LogLevelRow> log_level(NodeId node) const override;
  bool has_stored_groups() const override { return has_stored_groups_; }
  void describe_quorum(const CallerPtr& caller, UniqueFunction<void(Quorum)> done) override;
  void describe_balance(const CallerPtr& caller, UniqueFunction<void(ToldBalance)> done) override;
  void describe_archive(const CallerPtr& caller, UniqueFunction<void(ArchiveStatus)> done) override;

  /// The owner calls it every second, because a level may end by time.
  void apply_log_level();
  /// Whether this shard's replicas show what has_stored_groups() does not know yet. The owner then tells all threads.
  bool finds_stored_groups() const;
  void note_stored_groups() { has_stored_groups_ = true; }

 private:
  ServiceContext& context_;
  std::map<std::string, LogLevelRow> rows_;  ///< by key
  std::optional<LogLevel> applied_;
  bool has_stored_groups_ = false;
};

}  // namespace sluice::broker
