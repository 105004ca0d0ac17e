// A writer and its transactions. Each transaction has a producer of its own, so an abort leaves nothing behind.
//
//   waiting --its turn--> preparing --> open --commit()--> flushing --messages and positions--> committing --> over
//                                        |                    |          are stored                              ^
//                                        +-----a failure------+--------------------------------> aborting -------+
//
// abort() counts as a failure. A transaction that has sent nothing is over without a question.
//
// Invariants:
// - Only a writer's oldest transaction has left `waiting`.
// - The caller's deadline ends its wait, and not the transaction. So the next one always begins with a known epoch.
// - Consumed records are given back before the caller hears of an abort.
//
// Thread safety: the loop's thread, unless a comment says otherwise. `positions_` is the caller's until commit().
// Owner: Core lists a transaction until it is over. Transactions and handles share their writer.
#pragma once

#include <deque>

#include "client/core/mutex.h"
#include "client/core/transactions/consumed_positions.h"
#include "client/core/transactions/transactional_id.h"

namespace sluice {

// From every thread:
Pending<TransactionWriter> start_writer(const std::shared_ptr<Core>& core, TransactionOptions options, Millis timeout);
/// Aborts the open transactions, and waits until all are over.
void finish_transactions(Core& core, Millis timeout);

/// On the loop's thread: the client ends.
void abandon_transactions(Core& core);

}  // namespace sluice

namespace sluice_transactions {

using sluice::Error, sluice::Millis, sluice::Pending, sluice::Result;

struct TransactionWriter::Impl : std::enable_shared_from_this<Impl> {
  Impl(std::shared_ptr<sluice::Core> on, TransactionOptions chosen, sluice::TransactionalId::WhenFenced when_fenced)
      : core(std::move(on)), options(std::move(chosen)), id(*core, options, when_fenced) {}

  /// Checks the options, and takes the id.
  void start(Millis timeout, sluice::TransactionalId::Done done);
  /// From every thread. The end of the result aborts.
  std::shared_ptr<Transaction::Impl> begin();
  void let_go() {}

  const std::shared_ptr<sluice::Core> core;
  const TransactionOptions options;
  sluice::TransactionalId id;
  std::deque<Transaction::Impl*> queue;  ///< the transactions that are not over, oldest first
  bool is_abandoned = false;  ///< a transaction may still be open at the broker, so no other one may use its epoch
};

struct Transaction::Impl : std::enable_shared_from_this<Impl> {
  explicit Impl(std::shared_ptr<TransactionWriter::Impl> writer);

  // On the caller's thread:
  void start();
  void send(std::string_view topic, const sluice::Message& message);
  void consume(sluice::Poller::Held& held, std::size_t count);
  const sluice::ConsumedPositions& positions() const { return positions_; }
  Pending<void> end(sluice::Decision decision, Millis timeout);
  void let_go();
  /// From every thread. The first failure counts.
  void fail(const Error& why) EXCLUDES(mutex_);
  std::optional<Error> failure() const EXCLUDES(mutex_);

  /// The client closes: aborts unless commit() was called. `then` is called when the transaction is over.
  void wind_up(sluice::UniqueFunction<void()> then);
  void abandon();

  bool is_lent = false;  ///< a processor commits it, and not the program

 private:
  enum class State : std::uint8_t { waiting, preparing, open, flushing, committing, aborting, over };

  bool is_usable(std::string_view call);
  void enqueue();
  void take_turn();
  void keep_open();
  void advance();
  void store_positions(std::size_t nth_member);
  void stored_positions(std::size_t nth_member, const Result<void>& outcome);
  void decide(sluice::Decision decision);
  void finish(Result<void> outcome);
  void time_is_over();
  void answer(Result<void> outcome);
  Error aborted_by(const Error& cause) const;

  const std::shared_ptr<TransactionWriter::Impl> writer_;
  sluice::Core& core_;
  const std::shared_ptr<sluice::Producer::Impl> producer_;
  sluice::ConsumedPositions positions_;
  std::atomic<bool> ended_{false};  ///< by the caller
  mutable sluice::Mutex mutex_;
  std::optional<Error> failure_ GUARDED_BY(mutex_);

  State state_ = State::waiting;
  bool wants_commit_ = false, sent_positions_ = false;
  Result<void> outcome_;  ///< when it is over
  sluice::UniqueFunction<void(Result<void>)> caller_;
  sluice::UniqueFunction<void()> when_over_;
  sluice::Clock::TimerId caller_timer_ = 0, keep_timer_ = 0;
};

}  // namespace sluice_transactions
