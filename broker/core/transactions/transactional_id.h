// One transactional id at its coordinator: its owner, and the owner's transactions. Pure: it gets requests and the time,
// and asks its host for rows and markers.
//
//   empty -> ongoing -> prepare_commit | prepare_abort -> complete_commit | complete_abort -> ongoing
//
// The row in memory runs ahead of the log. One write is under way at a time, and a failed one is repeated.
// Invariants:
// - An answer follows when the row that it depends on is applied.
// - A refusal or a repeated outcome writes the row again. So a deposed coordinator can't give one.
// - Markers leave when the decision is applied. The next transaction begins when all of them are applied.
// - Nothing depends on the row `complete_*`. It waits a moment, because the next transaction may replace it.
// Callbacks may run inside a call, and must not call this object. Owner: TransactionCoordinator.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "broker/core/transactions/transaction_options.h"
#include "broker/core/transactions/transaction_row.h"
#include "broker/core/transactions/writer_connections.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

/// Why a transaction ends.
enum class EndCause : std::uint8_t { writer, new_owner, by_operator, timeout, disconnect };

/// The coordinator offers this to an id. No callback runs inside its call.
class TransactionHost {
 public:
  virtual SteadyTime now() const = 0;
  virtual std::int64_t wall_ms() const = 0;
  virtual LeaderEpoch leader_epoch() const = 0;
  /// `done` is called when the row is applied. After an error it may still be applied, but not behind a later one.
  virtual void write(const std::string& id, const TransactionRow& row, UniqueFunction<void(Result<void>)> done) = 0;
  /// `done` is called when each of the row's partitions has applied its marker, or is deleted.
  virtual void send_markers(const std::string& id, const TransactionRow& row, UniqueFunction<void()> done) = 0;
  virtual void note_end(const std::string& id, Decision decision, EndCause cause) = 0;

 protected:
  ~TransactionHost() = default;
};

class TransactionalId {
 public:
  using Done = UniqueFunction<void(Result<void>)>;
  using Identified = UniqueFunction<void(Result<ProducerIdentity>)>;

  /// Continues from an applied row. A new id has the default row, and its first call is init().
  TransactionalId(std::string name, TransactionRow row, TransactionHost& host, const TransactionOptions& options);
  TransactionalId(const TransactionalId&) = delete;
  TransactionalId& operator=(const TransactionalId&) = delete;

  // The requests of TransactionApi. `unused` is a new producer id, in case the epochs of the present one run out.
  struct Init {
    std::optional<ProducerIdentity> current;
    Millis timeout{0};
    std::string owner;
    ProducerId unused;
  };
  void init(Init request, Identified done);
  struct End {
    ProducerIdentity writer;
    TransactionVersion version{};
    Decision decision{};
    std::optional<ProducerId> unused = {};  ///< needed with v2 at kLastWriterEpoch
    std::weak_ptr<const void> connection = {};
    SteadyTime connected_at = {};
  };
  void end(const End& request, Identified done);
  void abort(Done done);
  void attach(ProducerIdentity writer, std::weak_ptr<const void> connection, Done done);

  struct Membership {
    std::int64_t number = 0;                  ///< of the open transaction
    std::vector<std::uint32_t> lacking = {};  ///< the places of the partitions that are not in it
  };
  using Confirmed = UniqueFunction<void(Result<Membership>)>;
  /// Begins a transaction if none is open. Errors: also limit_reached.
  /// `connection` is the writer's own, if the request has come on it.
  void add(ProducerIdentity writer, std::span<const PartitionId> partitions, Confirmed done,
           const std::weak_ptr<const void>& connection = {});
  void verify(ProducerIdentity writer, std::span<const PartitionId> partitions, Confirmed done);

  /// on_time() has nothing to do before this time.
  SteadyTime next_deadline() const;
  void on_time();
  /// Answers everybody who waits.
  void stop(const Error& why);
  /// Whether the applied row says all that this object knows, and no callback refers to it.
  bool idle() const;
  const TransactionRow& row() const { return row_; }

 private:
  static constexpr SteadyTime kNever = SteadyTime::max();

  Error refusal(Errc code, std::string_view what) const;
  Error fenced(ProducerIdentity writer) const;
  Error not_owner(ProducerIdentity writer) const;
  Error still_ending() const;
  bool is_owner(ProducerIdentity writer) const { return writer == row_.producer && writer.epoch <= kLastWriterEpoch; }
  void repeat_end(const End& request, Identified done);

  void enter(TransactionState state);
  void begin();
  void raise_epoch();
  void replace_exhausted(std::optional<ProducerId> unused);
  void decide(Decision decision, EndCause cause);
  /// Writes the decision. `done` gets whether the markers were applied in time.
  void finish(UniqueFunction<void(Result<bool>)> done);
  void send_markers();
  void end_wait(bool completed);

  /// Writes the row, and then gives the outcome.
  template <class Outcome>
  void answer(UniqueFunction<void(Outcome)> done, std::type_identity_t<Outcome> outcome);
  void save(Done then);
  void save_soon();
  void when_saved(Done then);
  void flush();
  void written(const Result<void>& result, std::int64_t decided);

  const std::string name_;
  TransactionRow row_;
  TransactionHost& host_;
  const TransactionOptions& options_;

  bool unsaved_ = false;  ///< another write has to follow
  bool writing_ = false;
  std::vector<Done> after_this_write_, after_next_write_;
  SteadyTime write_at_ = kNever;

  SteadyTime times_out_at_ = kNever;
  std::int64_t sent_number_ = 0;  ///< of the last transaction whose markers have left
  UniqueFunction<void(Result<bool>)> after_markers_;
  SteadyTime answer_by_ = kNever;  ///< for after_markers_

  WriterConnections heard_on_;
  std::weak_ptr<const void> connection_;  ///< of attach()
  SteadyTime reconnect_by_ = kNever;
};

}  // namespace sluice::broker
