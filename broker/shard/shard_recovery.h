// The start of a shard, up to the moment when its groups may act: a new data directory, the checkpoints, and the journal.
// All calls block. Shard describes their results. Owner: Shard, for the time of a call.
#pragma once

#include <functional>
#include <string>

#include "broker/shard/shard_site.h"

namespace sluice::broker {

class Copies;

class ShardRecovery {
 public:
  explicit ShardRecovery(const ShardSite& site) : site_(site) {}

  Result<void> format();
  /// `copies` hears of the empty replicas.
  Result<WallTime> replay(Copies& copies, bool of_any_cluster, storage::JournalVisitor* reader);
  Result<void> start_journal();
  /// In place of start_journal(): also makes this node the only server of each group, durably.
  Result<void> start_alone(const std::function<std::uint64_t(const Replica&)>& more_terms);

 private:
  std::string journal_id_path() const;
  Result<void> check_journal_is_there() const;
  Result<void> check_journal_id() const;
  tl::unexpected<Error> journal_is_gone() const;
  Result<void> keep_journal_id();

  const ShardSite site_;
  storage::Disk& disk_ = site_.context.disk;
  storage::Journal& journal_ = site_.context.journal;
};

}  // namespace sluice::broker
