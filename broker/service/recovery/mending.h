// The rules that make groups agree again after they have lost different tails. Each looks at one replica, and returns the
// changes that it still needs. So a rule can be repeated until it returns none. `sluiced recover` shares most of them.
#pragma once

#include <functional>
#include <variant>

#include "broker/core/cluster/leaps.h"
#include "broker/core/transactions/transaction_row.h"
#include "broker/group/replica.h"

namespace sluice::broker {

struct Mend {
  std::variant<Command, Marker, SharedBytes> change;  ///< the last is a batch
  PartitionId partition = {};
  std::string sentence = {};  ///< for the operator
};
using Mends = std::vector<Mend>;

void apply_mend(Replica& replica, Mend mend, UniqueFunction<void(Result<void>)> done);

/// The partitions, settings and queues that the rows name, and no others.
Mends mend_layout(const ClusterView& view, Replica& replica);

/// The transactional ids with an open transaction, of the coordinators in this replica.
std::vector<std::pair<std::string, TransactionRow>> open_transactions_in(const ClusterView& view, Replica& replica);
struct DecidedCommit {
  Marker marker;  ///< it has the epoch of the transaction's records, even if the end has raised that
  std::int64_t start_ms = 0;
  std::int64_t last_abort = 0;  ///< the number of the partition's KeptAbort
};
DecidedCommit commit_in(const PartitionId& partition, const TransactionRow& row);
/// Its marker, if the partition is here and waits for it. A partition that lagged may still have an earlier transaction
/// of the producer open, which was perhaps aborted. Its epoch, its time or the missing abort shows that.
Mends mend_commit(Replica& replica, const PartitionId& partition, const DecidedCommit& commit);
/// Call this when all decided commits are written. An open transaction may have lost records, and a writer may hold an
/// epoch that its row has lost. So it aborts all transactions, and removes all ids. Each writer then gets a new producer id.
Mends mend_transactions(const ClusterView& view, Replica& replica, WallTime now);
/// A known producer whose last batches are lost would get a fatal error. An unknown one may begin at any sequence.
Mend forget_all_producers(const Replica& replica);
/// A memory topic issues no offset twice, but the lost tail may have reserved further ones. Apply these changes only once.
Mends raise_memory_offsets(const Replica& replica, Leaps& leaps);

/// The rows with which queues claim their names among the consumer groups.
Mends mend_claims(const ClusterView& view, Replica& replica, WallTime now);
/// A running member would go on from its own position, although the output of its last records may be lost. So this removes
/// all members. Each joins again, and gets the group's positions.
Mends mend_members(const ClusterView& view, Replica& replica, WallTime now);
/// A group whose position is beyond the end of a partition would skip its next records. nullopt: the partition has lost nothing.
using EndOf = std::function<std::optional<Offset>(const TopicInfo&, PartitionIndex)>;
Mends mend_positions(const ClusterView& view, Replica& replica, const EndOf& end_of, WallTime now);

}  // namespace sluice::broker
