// The requests of one producer, as a client library makes them. It keeps the identity and the sequences, and tells the
// history. One call is under way at a time. Each callback gets the final answer. Owner: a client of the workload.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tests/sim/transactions/scene.h"

namespace sluice::broker::sim::txn {

class Producer {
 public:
  /// Without an id it writes plain batches.
  explicit Producer(Scene& scene, std::string id = {})
      : scene_(scene), number_(++scene.producers), writer_{std::move(id), {ProducerId(-1), -1}} {}

  // ---- Plain batches ----
  void get_id(const Step& then);
  /// Errors: conflict.
  void append(PartitionNumber partition, const std::vector<Change>& changes, std::optional<Offset> unchanged_since,
              const Done& done);

  // ---- Transactions ----
  /// With `resumes` the request names the identity that the producer holds.
  void init(Millis timeout, bool resumes, Manner manner, const Done& done);
  /// The manner is that of all requests but the batches, which always travel roughly.
  void begin(TransactionVersion version, Manner manner);
  /// Sends the batches one behind the other, without waiting for answers.
  void write(PartitionNumber partition, const std::vector<std::vector<Change>>& batches, const Done& done);
  /// Gives up on a batch that is still on its way. The transaction must not commit.
  void write_late(PartitionNumber partition, const Done& done);
  void write_position(const Done& done);
  void end(Decision decision, TransactionVersion version, const Done& done);

  /// After a batch that it has given up, or a change of the version, a client asks for a new epoch (KIP-360).
  bool needs_new_epoch() const { return needs_new_epoch_; }

 private:
  struct Batch {
    ProduceRequest request;
    std::vector<RecordNumber> records;
  };
  Author author() const { return {writer_.id, writer_.producer.id, writer_.producer.epoch}; }
  std::string text(std::string_view what) const;
  void adopt(ProducerIdentity identity);
  Batch make_batch(PartitionNumber partition, const std::vector<Change>& changes,
                   std::optional<Offset> unchanged_since = {});
  void produce(PartitionNumber partition, const std::vector<Batch>& batches, const Done& done);
  /// Calls `then` when the transaction has the partition, and `done` after a refusal.
  void add(const Address& address, const Done& done, const Step& then);

  Scene& scene_;
  const std::uint64_t number_;
  TransactionWriter writer_;
  std::array<std::int32_t, kAddresses.size()> sequences_{};
  TransactionNumber transaction_ = 0;
  Manner manner_ = Manner::orderly;
  std::vector<Address> added_;
  const std::shared_ptr<Line> to_coordinator_ = std::make_shared<Line>(), to_group_ = std::make_shared<Line>();
  /// A copy of the last position's request. It arrives at the worst time, right behind the next position.
  std::function<void(ShardServices&)> stuck_position_;
  bool needs_new_epoch_ = false;
};

}  // namespace sluice::broker::sim::txn
