// A writer's side of the talk with its coordinator. It has the producer id and the epoch for the next transaction.
//
//   stale --prepare(): INIT_TRANSACTIONS--> current --end() is answered--> current, with the next epoch
//     ^                                        |
//     +------------end() is refused------------+
//
// A refusal does not tell an abort by the broker from a new owner. INIT_TRANSACTIONS with the old epoch does: only a new
// owner makes it fail.
//
// Invariants: one prepare() or end() is under way at a time. end() asks until it has an answer or the client closes.
// Thread safety: the loop's thread. Owner: TransactionWriter::Impl. A `done` must keep that alive.
#pragma once

#include <sluice/transactions.h>

#include "client/core/core.h"
#include "protocol/base/marker.h"

namespace sluice::native::pb {
class WriterIdentity;
}

namespace sluice {

/// Whether a question that failed like this is worth asking again.
inline bool is_passing(const Error& error) {
  return error.retriable || error.code == ErrorCode::connection_lost || error.code == ErrorCode::timed_out;
}

class TransactionalId {
 public:
  using Done = UniqueFunction<void(Result<void>)>;
  enum class WhenFenced : std::uint8_t { give_up, take_back };

  TransactionalId(Core& core, const TransactionOptions& options, WhenFenced when_fenced)
      : core_(core), options_(options), when_fenced_(when_fenced) {}

  /// Makes the epoch current. It may call `done` at once. Errors: those of INIT_TRANSACTIONS.
  void prepare(SteadyTime deadline, Done done);
  /// Errors: outcome_unknown; invalid_producer_epoch (the broker has aborted); those of prepare(), without a commit.
  void end(Decision decision, Done done);
  /// Tells the coordinator which connection shows that this writer lives. Returns when that is due again.
  SteadyTime keep();

  ProducerId producer() const { return producer_; }
  std::int16_t epoch() const { return epoch_; }
  void fill(native::pb::WriterIdentity& into) const;

 private:
  Cluster::Addressee coordinator() const { return {"transaction " + options_.id}; }
  /// Repeats the question until its deadline, and takes the epoch from its answer.
  void ask_for_epoch(const Cluster::Question& question, Done done);

  Core& core_;
  const TransactionOptions& options_;
  const WhenFenced when_fenced_;
  ProducerId producer_{-1};
  std::int16_t epoch_ = -1;
  bool stale_ = true;
  SteadyTime keep_at_{0};
};

}  // namespace sluice
