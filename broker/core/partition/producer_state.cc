// Kafka's rules for the sequences of idempotent producers. See producer_state.h.
#include "broker/core/partition/producer_state.h"

#include <algorithm>

#include "protocol/base/check.h"

namespace sluice::broker {

ProducerState::Verdict ProducerState::match(const BatchHeader& header) const {
  if (header.producer_epoch < epoch_) return {Match::old_epoch, {}};
  if (header.base_sequence < 0) return {Match::next, {}};
  if (header.producer_epoch > epoch_ || begins_anew_)
    return {header.base_sequence == 0 ? Match::next : Match::out_of_order, {}};
  if (count_ == 0) return {Match::next, {}};
  const std::int32_t last = header.last_sequence();
  for (const Batch& batch : batches()) {
    if (batch.first_sequence == header.base_sequence && batch.last_sequence == last) {
      return {Match::remembered, batch.base_offset};
    }
  }
  if (header.base_sequence == expected_sequence()) return {Match::next, {}};
  // A forgotten batch is a success only if all of it is known to have been appended. For example, the state of a
  // producer had expired, and its next batch came at sequence 5. Its sequence 4 must not be taken for a duplicate.
  const std::uint32_t first_back = sequence_distance(header.base_sequence, batches_[0].first_sequence);
  const std::uint32_t last_back = sequence_distance(last, batches_[0].first_sequence);
  const bool forgotten = first_back <= forgotten_ && last_back >= 1 && last_back <= first_back;
  return {forgotten ? Match::forgotten : Match::out_of_order, {}};
}

void ProducerState::begin_epoch(std::int16_t epoch) {
  epoch_ = epoch;
  count_ = 0;
  forgotten_ = 0;
}

void ProducerState::note(const BatchHeader& header, Offset base_offset, std::int64_t group_time_ms) {
  if (header.producer_epoch != epoch_) begin_epoch(header.producer_epoch);
  last_write_ms_ = group_time_ms;
  ended_ = begins_anew_ = false;
  if (header.transactional() && !in_transaction()) open_from_ = base_offset;
  if (header.base_sequence < 0) return;
  if (count_ == kRemembered) {
    const std::uint64_t forgotten = std::uint64_t{forgotten_} + batches_[0].records();
    forgotten_ = static_cast<std::uint32_t>(std::min<std::uint64_t>(forgotten, kMaxForgotten));
    std::move(batches_.begin() + 1, batches_.end(), batches_.begin());
    --count_;
  }
  batches_[count_++] = {header.base_sequence, header.last_sequence(), base_offset};
}

void ProducerState::note(const Marker& marker, std::int64_t group_time_ms) {
  if (marker.producer_epoch > epoch_) {
    begins_anew_ = epoch_ >= 0;  // a producer that had expired here may be in the middle of its epoch
    begin_epoch(marker.producer_epoch);
  }
  open_from_ = Offset(-1);
  last_number_ = std::max(last_number_, marker.number);
  ended_ = true;
  last_write_ms_ = group_time_ms;
}

std::int32_t ProducerState::expected_sequence() const {
  return count_ == 0 ? 0 : sequence_plus(batches_[count_ - 1U].last_sequence, 1);
}

ProducerState ProducerState::restore(std::int16_t epoch, std::int64_t last_write_ms, std::uint32_t forgotten,
                                     std::span<const Batch> batches, const Transactions& transactions) {
  CHECK(batches.size() <= kRemembered && forgotten <= kMaxForgotten);
  ProducerState state;
  state.epoch_ = epoch;
  state.last_write_ms_ = last_write_ms;
  state.forgotten_ = forgotten;
  state.count_ = static_cast<std::uint8_t>(batches.size());
  std::copy(batches.begin(), batches.end(), state.batches_.begin());
  state.open_from_ = transactions.open_from;
  state.last_number_ = transactions.last_number;
  state.ended_ = transactions.ended;
  state.begins_anew_ = transactions.begins_anew;
  return state;
}

}  // namespace sluice::broker
