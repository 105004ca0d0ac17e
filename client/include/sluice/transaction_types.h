// The classes behind sluice/transactions.h. They have a namespace of their own, because many programs have a `Transaction`.
#pragma once

#include <sluice/producer.h>
#include <sluice/subscriber.h>

#include <chrono>
#include <concepts>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

/// The classes of transactions. sluice/transactions.h makes them `sluice::Transaction` and so on.
namespace sluice_transactions {

/// The options of Client::transactions().
struct TransactionOptions {
  std::string id = {};  ///< the transactional id; it has one writer at a time in the whole cluster
  /// The broker aborts a transaction so long after its first record. Readers wait behind an open transaction.
  std::chrono::milliseconds timeout{30'000};
  sluice::Compression compression = sluice::Compression::none;
  bool create_topics = true;  ///< creates missing topics, if the node allows it
};

/// Records and positions that take effect together. The destructor aborts, unless commit() was called.
/// Thread safety: several threads may send() at once. The other functions need one thread at a time.
class Transaction {
 public:
  /// An object without a transaction. TransactionWriter::begin() makes usable ones.
  Transaction() = default;
  Transaction(Transaction&&) noexcept = default;
  Transaction& operator=(Transaction&&) noexcept = default;
  ~Transaction() = default;

  /// Adds a message. It blocks while 32 MiB wait for the broker. If the message fails, so does commit().
  void send(std::string_view topic, const sluice::Message& message) const;
  /// Adds a message that has only a value.
  template <std::convertible_to<std::string_view> Value>
  void send(std::string_view topic, const Value& value) const {
    send(topic, sluice::Message{.value = std::string_view(value)});
  }
  /// Adds the group's position behind this batch. Call it before the batch is released. After an abort the records are
  /// polled again, unless the next transaction takes the same batch first. The subscriber must be in a consumer
  /// group. From the first call on, only transactions commit its positions.
  void consumed(const sluice::Batch& batch) const;
  /// Waits for all messages, and then commits. It asks again until it knows the outcome, or `timeout` is over. Errors:
  ///  - aborted. Nothing took effect. Try again if the error is `retriable`.
  ///  - fenced. Nothing took effect, and another writer or an operator has taken the id.
  ///  - outcome_unknown. The transaction takes effect as a whole, or not at all.
  ///  - invalid_argument. It has ended already, or it belongs to Client::process().
  sluice::Pending<void> commit(std::chrono::milliseconds timeout = {}) const;
  /// Gives the transaction up. The call completes when readers no longer wait behind it.
  /// Errors: timed_out (it never takes effect all the same), invalid_argument (it has ended already).
  sluice::Pending<void> abort(std::chrono::milliseconds timeout = {}) const;
  /// Returns the first reason why the transaction can't commit. A long one can stop early with this.
  std::optional<sluice::Error> failure() const;

  struct Impl;
  explicit Transaction(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

 private:
  std::shared_ptr<Impl> impl_;
};

/// The owner of a transactional id. It stays usable after every error except `fenced`. Copies are handles of one
/// writer. Any thread may call any function.
class TransactionWriter {
 public:
  /// An object without an id. Client::transactions() makes usable ones.
  TransactionWriter() = default;

  /// Begins a transaction, and does not block. Its messages wait until the writer's earlier transactions have ended.
  [[nodiscard]] Transaction begin() const;

  struct Impl;
  explicit TransactionWriter(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

 private:
  std::shared_ptr<Impl> impl_;
};

/// The options of Client::process().
struct ProcessOptions {
  std::vector<std::string> topics = {};               ///< names or patterns, as in SubscribeOptions
  std::string group = {};                             ///< the consumer group; the transactional id is `GROUP.RANDOM`
  sluice::Position from = sluice::Position::start();  ///< counts only where the group has no position
  /// As in SubscribeOptions. The id is then `GROUP.INSTANCE`, so the next process with this name goes on at once.
  std::string instance = {};
  std::chrono::milliseconds commit_every{100};  ///< a transaction is committed so long after its first record
  std::chrono::milliseconds timeout{30'000};    ///< as in TransactionOptions; it also limits the time for one record
  sluice::Compression compression = sluice::Compression::none;
  bool create_topics = true;  ///< creates missing topics for the output, if the node allows it
  sluice::Callback<void(const sluice::SubscriptionNotice&)> on_notice = {};  ///< as in SubscribeOptions
};

/// A type for variables that hold a handler of Client::process().
using ProcessFunction = sluice::Callback<void(const sluice::Record&, Transaction&)>;
/// Any handler of Client::process().
using AnyProcessHandler =
    sluice::sluice_detail::AnyHandler<sluice::sluice_detail::HandlerOf::process, const sluice::Record&, Transaction&>;

/// Counters since the processor began.
struct ProcessorStatistics {
  std::uint64_t records = 0;  ///< records of the input in committed transactions
  std::uint64_t commits = 0, aborts = 0;
};

/// A member of a consumer group whose output appears exactly once. It runs until close(), or until its client stops,
/// also without a handle. Any thread may call any function.
class Processor {
 public:
  /// An object that processes nothing. Client::process() makes usable ones.
  Processor() = default;

  /// Finishes the present record, commits, and leaves the group. Within the function it does not wait for that.
  /// Errors: those of the last commit; failure(); timed_out.
  sluice::Pending<void> close(std::chrono::milliseconds timeout = {}) const;
  /// Returns the error that ended the processor. Client::run() returns it, too.
  std::optional<sluice::Error> failure() const;
  /// Returns the processor's counters.
  ProcessorStatistics statistics() const;

  struct Impl;
  explicit Processor(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

 private:
  std::shared_ptr<Impl> impl_;
};

}  // namespace sluice_transactions
