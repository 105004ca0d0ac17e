// All clients of the workload share the topics, the queues and their histories. Owner: the workload.
#pragma once

#include <array>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "broker/core/queues/queue_options.h"
#include "tests/sim/queues/history.h"
#include "tests/sim/queues/workload.h"

namespace sluice::broker::sim::queues {

using PartitionNumber = std::size_t;
/// The operator may add the last partition.
inline constexpr PartitionNumber kMail = 0, kInvoices = 1, kAdded = 2;
inline constexpr std::array<Address, 3> kAddresses{
    {kFirstAddress, {"invoices", {}}, {kFirstAddress.topic, PartitionIndex(1)}}};

struct Queue {
  std::string name;
  bool has_invoices = false;
  QueueId id = {};
  bool deleted = false;  ///< the operator has asked for that
  std::deque<Order> orders = {};
  std::map<PartitionNumber, History> histories = {};
};

class Scene final : public Stage {
 public:
  using Stage::Stage;

  void violate(const std::string& what) override;
  const std::string& violation() const override { return violation_; }

  /// Returns kAddresses.size() for any other partition.
  PartitionNumber number_of(const PartitionId& id) const;
  PartitionNumber any_partition() { return random.one_in(3) ? kMail : random.below(partitions); }
  std::vector<PartitionNumber> partitions_of(const Queue& queue) const;
  Millis up_to(Nanos most) { return Millis(random.below(1 + static_cast<std::uint64_t>(most / Millis(1)))); }

  /// Compaction waits for a queue with `keep` and for a delayed job, so it seldom takes jobs by chance.
  /// In such a scene, all topics are compacted, and there is neither of these.
  const bool favours_compaction = random.one_in(6);
  QueueOptions options;
  std::size_t partitions = kAdded;  ///< that clients know
  std::array<PartitionId, kAddresses.size()> ids;
  std::array<TrueLog, kAddresses.size()> logs;
  std::deque<Queue> queues;
  WrongClock wrong_clock;
  PartitionNumber last_changed = kMail;
  bool over = false;  ///< all checks have passed, so the workers and the witness rest

 private:
  std::string violation_;
};

/// Reads the record without the broker's rules.
TrueRecord true_record_of(const RecordView& record);
/// Returns the records of the batches, in their order. A damaged batch is a violation.
std::vector<std::pair<Offset, TrueRecord>> records_in(Scene& scene, const std::vector<SharedBytes>& batches);

}  // namespace sluice::broker::sim::queues
