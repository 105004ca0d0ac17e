#include "broker/core/partition/partition_snapshot.h"

#include <utility>

#include "broker/core/partition/partition_impl.h"
#include "broker/core/partition/producer_codec.h"
#include "protocol/base/check.h"

namespace sluice::broker {
namespace {

/// The memory of a kept producer: its node in the map.
constexpr std::size_t kKeptBytes = sizeof(std::pair<const ProducerId, std::optional<ProducerState>>) + 32;

}  // namespace

PartitionSnapshot::PartitionSnapshot(const PartitionState& state, const ProducerExpiry& expiry, std::size_t& kept_bytes)
    : expiry_(expiry), kept_bytes_(kept_bytes), head_(state.impl_->encode_head()) {
  size_bytes_ = head_->size();
  size_known_ = state.impl_->in_memory() || !state.impl_->producers;
  if (size_known_) return;
  producers_ = state.impl_->producers;
  CHECK(producers_->snapshot_ == nullptr, "a partition is in one checkpoint at a time");
  producers_->snapshot_ = this;
  entries_.emplace(producers_->map());
  encoder_ = std::make_unique<ProducerEncoder>();
}

PartitionSnapshot::~PartitionSnapshot() { release(); }

void PartitionSnapshot::release() {
  if (!producers_) return;
  kept_bytes_ -= std::exchange(kept_here_, 0);
  entries_.reset();
  producers_->snapshot_ = nullptr;
  producers_.reset();
}

void PartitionSnapshot::before(ProducerId producer) {
  entries_->before(producer, [this](const auto&, const auto&) {
    kept_here_ += kKeptBytes;
    kept_bytes_ += kKeptBytes;
  });
}

bool PartitionSnapshot::measure(std::size_t& producers) {
  if (size_known_) return false;
  size_known_ = !entries_->walk(measured_, [&](ProducerId id, const ProducerState& state) {
    if (producers == 0) return false;
    --producers;
    if (!expiry_.covers(state)) size_bytes_ += encoder_->size(id, state);
    return true;
  });
  return !size_known_;
}

void PartitionSnapshot::next(std::size_t& producers, std::string& into) {
  CHECK(size_known_ && !done());
  if (head_) into += *std::exchange(head_, std::nullopt);
  if (!producers_) return;
  auto place = entries_->taken();
  const bool more = entries_->walk(place, [&](ProducerId id, const ProducerState& state) {
    if (producers == 0) return false;
    --producers;
    if (!expiry_.covers(state)) encoder_->append(id, state, into);
    return true;
  });
  if (!more) return release();
  entries_->take(place, [this](const auto&, const auto&) {
    kept_here_ -= kKeptBytes;
    kept_bytes_ -= kKeptBytes;
  });
}

}  // namespace sluice::broker
