#include "broker/core/partition/producer_codec.h"

#include <fmt/format.h>

#include <array>
#include <limits>

#include "broker/core/partition/partition_state.pb.h"

namespace sluice::broker {
namespace {

/// Field number and wire type (length-delimited).
constexpr std::uint32_t kTag = (pb::PartitionState::kProducersFieldNumber << 3) | 2;
static_assert(kTag < 0x80, "one byte");

}  // namespace

ProducerEncoder::ProducerEncoder() : message_(std::make_unique<pb::Producer>()) {}
ProducerEncoder::~ProducerEncoder() = default;

/// Returns the size of the message.
std::size_t ProducerEncoder::fill(ProducerId id, const ProducerState& state) {
  message_->Clear();
  message_->set_id(id.value);
  message_->set_epoch(state.epoch());
  message_->set_last_write_ms(state.last_write_ms());
  message_->set_forgotten(state.forgotten());
  for (const ProducerState::Batch& batch : state.batches()) {
    pb::ProducerBatch& stored = *message_->add_batches();
    stored.set_first_sequence(batch.first_sequence);
    stored.set_last_sequence(batch.last_sequence);
    stored.set_base_offset(batch.base_offset.value);
  }
  const ProducerState::Transactions transactions = state.transactions();
  if (state.in_transaction()) message_->set_open_from(transactions.open_from.value);
  message_->set_last_number(transactions.last_number);
  message_->set_ended(transactions.ended);
  message_->set_begins_anew(transactions.begins_anew);
  return message_->ByteSizeLong();
}

std::size_t ProducerEncoder::size(ProducerId id, const ProducerState& state) {
  const std::size_t body = fill(id, state);
  return 1 + proto::varint_size(body) + body;
}

void ProducerEncoder::append(ProducerId id, const ProducerState& state, std::string& into) {
  const std::size_t at = into.size(), added = size(id, state);
  into.resize(at + added);
  auto* out = reinterpret_cast<std::uint8_t*>(into.data() + at);
  *out++ = static_cast<std::uint8_t>(kTag);
  out = proto::put_varint(message_->GetCachedSize(), out);
  message_->SerializeWithCachedSizesToArray(out);
}

Result<ProducerState> load_producer(const pb::Producer& from, Offset log_end) {
  const auto count = static_cast<std::size_t>(from.batches_size());
  if (from.epoch() < 0 || from.epoch() > std::numeric_limits<std::int16_t>::max() ||
      (count < 1 && !from.ended() && !from.has_open_from()) || count > ProducerState::kRemembered ||
      from.forgotten() > ProducerState::kMaxForgotten) {
    return malformed_partition(fmt::format("producer {} has epoch {}, {} batches and {} forgotten sequences", from.id(),
                                           from.epoch(), count, from.forgotten()));
  }
  if (from.last_number() < 0 || (from.begins_anew() && count > 0) ||
      (from.has_open_from() && (from.ended() || from.open_from() < 0 || from.open_from() >= log_end.value))) {
    return malformed_partition(
        fmt::format("producer {} has marker {} and a transaction from offset {}, where the log ends at {}", from.id(),
                    from.last_number(), from.open_from(), log_end.value));
  }
  const ProducerState::Transactions transactions{Offset(from.has_open_from() ? from.open_from() : -1),
                                                 from.last_number(), from.ended(), from.begins_anew()};
  std::array<ProducerState::Batch, ProducerState::kRemembered> batches;
  std::int64_t least_offset = 0;
  for (std::size_t i = 0; i < count; ++i) {
    const pb::ProducerBatch& stored = from.batches(static_cast<int>(i));
    batches[i] = {stored.first_sequence(), stored.last_sequence(), Offset(stored.base_offset())};
    if (stored.first_sequence() < 0 || stored.last_sequence() < 0 || stored.base_offset() < least_offset ||
        stored.base_offset() > log_end.value - batches[i].records()) {
      return malformed_partition(
          fmt::format("producer {} has a batch of sequences {} to {} at offset {}, where the log ends at {}", from.id(),
                      stored.first_sequence(), stored.last_sequence(), stored.base_offset(), log_end.value));
    }
    least_offset = stored.base_offset() + batches[i].records();
  }
  return ProducerState::restore(static_cast<std::int16_t>(from.epoch()), from.last_write_ms(), from.forgotten(),
                                std::span(batches).first(count), transactions);
}

}  // namespace sluice::broker
