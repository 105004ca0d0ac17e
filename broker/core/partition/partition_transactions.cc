// The rules for transactions at a partition. See partition_state.h.
//
// The coordinator numbers a producer's transactions, and begins one only when all markers of the last one are applied.
// So a marker or a verification is late exactly if its number is not above that of the producer's last marker.
#include <fmt/format.h>

#include <algorithm>

#include "broker/core/partition/partition_impl.h"
#include "broker/core/partition/partition_state.h"

namespace sluice::broker {
namespace {

ProducerState::Transactions transactions_of(const ProducerState* producer) {
  return producer != nullptr ? producer->transactions() : ProducerState::Transactions();
}

}  // namespace

std::optional<Error> PartitionState::Impl::check_transaction(const BatchHeader& header, const Verification& verified,
                                                             const ProducerState* known) const {
  const auto refusal = [&](Errc code, std::string_view what) {
    return Error{code, fmt::format("producer {} with epoch {} wrote to {}: {}", header.producer_id.value,
                                   header.producer_epoch, id.text(), what)};
  };
  if (!header.transactional())
    return refusal(Errc::invalid_transaction_state, "it must end its transaction before it sends a plain batch");
  const bool open = known != nullptr && known->in_transaction();
  if (open && known->epoch() != header.producer_epoch)
    return refusal(Errc::concurrent_transactions, "its last transaction has no marker here yet; retry");
  if (verified.number == 0 ? !open : verified.number <= transactions_of(known).last_number)
    return refusal(Errc::not_verified, "its transaction has ended meanwhile; retry");
  if (verified.version == TransactionVersion::v2 && header.base_sequence > 0 &&
      (known == nullptr || !known->knows_sequence()))
    return refusal(Errc::out_of_order_sequence, "sequence 0 must come first");
  return std::nullopt;
}

bool PartitionState::continues_transaction(const BatchHeader& header) const {
  const ProducerState* const known = impl_->latest(header.producer_id);
  return known != nullptr && known->in_transaction() && known->epoch() == header.producer_epoch;
}

Result<std::optional<Marker>> PartitionState::check_marker(Marker marker) const {
  const ProducerState::Transactions latest = transactions_of(impl_->latest(marker.producer));
  if (marker.first_offset.value >= 0)
    return marker.first_offset == latest.open_from ? std::optional(marker) : std::nullopt;
  marker.first_offset = latest.open_from;
  if (marker.number > latest.last_number) return marker;
  if (marker.number <= transactions_of(impl_->applied(marker.producer)).last_number) return std::nullopt;
  return fail(Errc::concurrent_transactions, "the marker is being written; retry");
}

void PartitionState::submitted_marker(const Marker& marker) {
  impl_->speculative_end = impl_->speculative_end.next();
  ProducerState& state = impl_->speculate(marker.producer);
  state.note(marker, state.last_write_ms());
}

Result<void> PartitionState::apply_marker(const BatchHeader& header, ByteSpan batch, std::int64_t group_time_ms) {
  const auto marker = parse_marker(batch);
  if (!marker) return fail(marker.error());
  if (!header.idempotent() || header.producer_epoch < 0) return fail(Errc::malformed, "a marker has no producer");
  if (auto extended = impl_->extend(header); !extended) return extended;
  impl_->gaps_end = impl_->end;
  const ProducerState* const known = impl_->applied(marker->producer);
  if (marker->decision == Decision::commit && known != nullptr && known->in_transaction()) {
    const auto batches = known->batches();
    const Offset behind =
        batches.empty() ? header.base_offset : batches.back().base_offset.plus(batches.back().records());
    impl_->committed_end = std::max(impl_->committed_end, behind);
  }
  impl_->producer_table().apply(*marker, group_time_ms, impl_->confirm(marker->producer));
  return {};
}

Offset PartitionState::last_stable_offset() const {
  if (!impl_->producers || impl_->producers->transactions().empty()) return impl_->end;
  return std::max(impl_->start, impl_->producers->transactions().begin()->first);
}

Offset PartitionState::committed_end() const { return std::max(impl_->start, impl_->committed_end); }

std::int64_t PartitionState::aborted_before_start() const { return impl_->aborted_before_start; }

bool PartitionState::has_gaps() const { return impl_->gaps_end > impl_->start; }

std::map<ProducerId, Offset> PartitionState::transaction_starts() const {
  std::map<ProducerId, Offset> starts;
  if (impl_->producers)
    for (const auto& [first, producer] : impl_->producers->transactions()) starts[producer] = first;
  return starts;
}

std::optional<OpenTransaction> PartitionState::oldest_transaction() const {
  if (!impl_->producers || impl_->producers->transactions().empty()) return std::nullopt;
  return transaction_of(impl_->producers->transactions().begin()->second);
}

std::optional<OpenTransaction> PartitionState::transaction_of(ProducerId producer) const {
  const ProducerState* const state = impl_->applied(producer);
  if (state == nullptr || !state->in_transaction()) return std::nullopt;
  const ProducerState::Transactions known = state->transactions();
  return OpenTransaction{{producer, state->epoch()}, known.open_from, state->last_write_ms(), known.last_number};
}

}  // namespace sluice::broker
