// Transactions, as listeners see them. Calls and callbacks are on the shard of the connection. Every callback is called
// exactly once, and never inside the call itself.
//
// The records of a transaction go through BrokerApi::produce(), and its positions through GroupApi::commit().
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "broker/api/caller.h"
#include "broker/core/transactions/transaction_types.h"
#include "protocol/base/clock.h"
#include "protocol/base/error.h"
#include "protocol/base/ids.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

struct InitTransactions {
  std::string id;
  Millis transaction_timeout{60'000};
  std::optional<ProducerIdentity> current = {};  ///< what the client holds already
};

struct TransactionPart {
  std::string topic;
  PartitionIndex partition;
};

struct TransactionDescription {
  std::string id;
  std::optional<Error> error = {};  ///< only of describe()
  TransactionState state = TransactionState::empty;
  ProducerIdentity producer = {};
  std::string owner = {};  ///< the principal that initialised the id
  Millis timeout{0};
  std::int64_t start_ms = -1;                    ///< the wall time at which the last transaction began; -1: none has
  std::vector<TransactionPart> partitions = {};  ///< of the transaction that is open or ending
};

/// An empty member lets all ids pass.
struct TransactionFilter {
  std::vector<TransactionState> states = {};
  std::vector<ProducerId> producers = {};
  std::optional<Millis> longer_than = {};
  std::string id_expression = {};  ///< a regular expression for the whole id
  bool of_all_nodes = false;       ///< false: only the ids that this node coordinates
};
struct TransactionList {
  std::optional<Error> error;  ///< some ids are missing
  std::vector<TransactionDescription> transactions;
};

/// Each call with an id may fail with not_leader if this node does not coordinate the id, and with not_ready.
/// A call with a TransactionWriter may also fail with unknown_transaction, producer_fenced and concurrent_transactions.
class TransactionApi {
 public:
  virtual ~TransactionApi() = default;

  /// Prepares the coordinators of these ids. The results are in the order of the ids.
  /// Errors: invalid_argument, not_ready, transaction_unauthorized (also while the cluster's level is too low).
  virtual void find_coordinators(const CallerPtr& caller, std::vector<std::string> ids, Millis timeout,
                                 UniqueFunction<void(std::vector<Result<void>>)> done) = 0;
  /// Fences the id's earlier owner, and aborts its open transaction.
  /// Errors: invalid_argument, invalid_transaction_timeout, producer_fenced, concurrent_transactions.
  virtual void init(const CallerPtr& caller, InitTransactions request,
                    UniqueFunction<void(Result<ProducerIdentity>)> done) = 0;
  /// Adds all partitions or none. The results are in the order of the parts. Errors: unknown_topic, not_attempted.
  virtual void add_partitions(const CallerPtr& caller, TransactionWriter writer, std::vector<TransactionPart> parts,
                              UniqueFunction<void(std::vector<Result<void>>)> done) = 0;
  /// Adds the partition that holds the positions of a consumer group.
  virtual void add_positions(const CallerPtr& caller, TransactionWriter writer, std::string group,
                             UniqueFunction<void(Result<void>)> done) = 0;
  /// Returns the identity for the next transaction. Errors: invalid_transaction_state.
  virtual void end(const CallerPtr& caller, TransactionWriter writer, Decision decision,
                   UniqueFunction<void(Result<ProducerIdentity>)> done) = 0;
  /// Ties the id to the caller's connection. The coordinator aborts the open transaction 5 s after that has ended, unless
  /// the writer attaches again. A new coordinator knows no connections.
  virtual void attach(const CallerPtr& caller, TransactionWriter writer, UniqueFunction<void(Result<void>)> done) = 0;

  // Any node answers the calls below.

  /// An operator aborts the open transaction, and fences its owner. Errors: unknown_transaction.
  virtual void abort(const CallerPtr& caller, std::string id, UniqueFunction<void(Result<void>)> done) = 0;
  /// In the order of the ids. Errors of one: unknown_transaction.
  virtual void describe(const CallerPtr& caller, std::vector<std::string> ids,
                        UniqueFunction<void(std::vector<TransactionDescription>)> done) = 0;
  /// Errors: invalid_pattern.
  virtual void list(const CallerPtr& caller, TransactionFilter filter, UniqueFunction<void(TransactionList)> done) = 0;
};

}  // namespace sluice::broker
