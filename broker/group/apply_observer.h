// What a shard tells the services above it as entries are applied. Called on the shard's thread, inside its turn;
// implementations do not call back into the Replica but defer.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "broker/core/cluster/cluster_view.h"
#include "broker/core/queues/queue_types.h"
#include "protocol/base/ids.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

struct LockOutcome;

class ApplyObserver {
 public:
  virtual ~ApplyObserver() = default;
  /// The high watermark of a partition moved (or its start did, or it is gone: `gone`).
  virtual void partition_changed(const PartitionId& partition, bool gone) = 0;
  /// A queue was attached, altered or detached in a partition that is led here.
  virtual void queue_changed(RaftGroupId, const PartitionId&, QueueId) {}
  /// The queues of a partition that is led here delay retention. nullopt: this node begins or ceases to lead all queues of
  /// the group.
  virtual void queues_changed(RaftGroupId, const std::optional<PartitionId>&) {}
  /// A row of a table was written; nullopt: deleted.
  virtual void table_row_changed(const std::string& table, const std::string& key,
                                 const std::optional<std::string>& value, std::uint64_t revision) = 0;
  /// A LockRequest of this node was applied.
  virtual void locks_applied(std::uint64_t /*token*/, LockOutcome&& /*outcome*/) {}
  virtual void leadership_changed(RaftGroupId group, const GroupLeadership& leadership) = 0;
  /// A group with several servers has applied entries, or has got a newer state by a copy.
  virtual void applied_more(RaftGroupId) {}
  /// Whether the cluster's rows still name the partition. A copied checkpoint that lacks it then deletes no file of it.
  virtual bool is_listed(const PartitionId&) const { return false; }
  /// Whether the cluster's rows say that the partition is being deleted, which nothing can take back.
  virtual bool is_being_deleted(const PartitionId&) const { return false; }
  /// Whether the journal may get the entries of direct writes, which older releases can't read. If not, ask again later.
  virtual bool allows_runs() { return true; }
  /// Whether the journal may get carried entries, which older releases can't read.
  virtual bool allows_carrying() const { return true; }
  /// Whether repairs may write new generations of segments, which older releases can't read.
  virtual bool allows_repairs() const { return true; }
  /// Makes a single node allow them soon.
  virtual void ask_for_repairs() {}
  /// Says whether the tombstone of a key has to stay. An empty function keeps none.
  using KeptTombstones = std::function<bool(std::string_view key)>;
  using TombstonesChecked = UniqueFunction<void(std::optional<KeptTombstones>)>;
  /// Finds the tombstones below an offset that hide a value in another partition. `done` may run inside the call. It gets
  /// nullopt if the topic can't be read now.
  virtual void check_tombstones(const PartitionId&, Offset /*below*/, TombstonesChecked done) {
    done(KeptTombstones());
  }
  /// The partition's name in the log.
  virtual std::string text_of(const PartitionId& partition) const { return "partition " + partition.text(); }
};

}  // namespace sluice::broker
