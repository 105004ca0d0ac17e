// The applications that write. Owner: Workload.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "tests/sim/transactions/producer.h"

namespace sluice::broker::sim::txn {

/// Runs one transaction after the other. Each writes to the ledger, and perhaps to the other topics and a position.
class TransactionalWriter {
 public:
  enum class Habit : std::uint8_t {
    steady,   ///< it is alone with its id, has a long timeout, and ends each transaction. So nothing may refuse it
    erratic,  ///< it sleeps beyond its timeout, vanishes and comes back. Another writer may have the same id
  };
  TransactionalWriter(Scene& scene, std::string id, Habit habit)
      : scene_(scene), producer_(scene, std::move(id)), erratic_(habit == Habit::erratic) {}
  /// Begins as a new process.
  void start();
  /// Whether it will end a transaction, even if the workload winds down.
  bool is_busy() const { return open_ && !erratic_; }

 private:
  void init(bool resumes);
  void begin();
  void write(PartitionNumber partition);
  void go_on();
  void end(Decision decision);
  /// Returns a callback that goes on with `step`, or begins again after a refusal.
  Done then(Step step);

  Scene& scene_;
  Producer producer_;
  const bool erratic_;
  TransactionVersion version_ = TransactionVersion::v1;
  Millis timeout_{0};
  bool open_ = false;
};

/// Writes plain batches, of which half have a condition.
class Appender {
 public:
  explicit Appender(Scene& scene) : scene_(scene), producer_(scene) {}
  void start();

 private:
  void append();

  Scene& scene_;
  Producer producer_;
};

/// Writes a value and an open transaction to the table, and later takes both back. Nobody else uses their keys.
class Eraser {
 public:
  explicit Eraser(Scene& scene) : scene_(scene), plain_(scene), transactional_(scene, kId) {}
  void write();
  /// An operator aborts the transaction. A tombstone follows the marker.
  void erase();
  /// The offset behind the last record of write() or erase(); nothing: that has not ended yet.
  std::optional<Offset> end() const { return end_; }

 private:
  static constexpr const char* kId = "erased";
  static constexpr Key kDeletedKey = 1'000'000, kAbortedKey = 1'000'001;
  void append(Change change);

  Scene& scene_;
  Producer plain_, transactional_;
  std::optional<Offset> end_;
};

}  // namespace sluice::broker::sim::txn
