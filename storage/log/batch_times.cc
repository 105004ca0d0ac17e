// records.cc documents the format of a record. TimeScan reads only its first fields.
#include "storage/log/batch_times.h"

#include <fmt/format.h>

#include <limits>
#include <utility>

namespace sluice::storage {
namespace {

constexpr std::size_t kAtATime = std::size_t{256} << 10;

Error malformed() { return {Errc::malformed, "its records do not follow their format"}; }

}  // namespace

TimeScan::TimeScan(SharedBytes batch, Offset start, std::optional<std::int64_t> from_ms)
    : batch_(std::move(batch)), start_(start), from_ms_(from_ms) {
  const auto header = parse_batch_header(batch_);
  if (!header || header->size_bytes != batch_.size()) {
    ended_ = true;
    found_ = fail(Errc::corrupt, fmt::format("a batch of {} bytes has no header of its own", batch_.size()));
    return;
  }
  header_ = *header;
  auto pieces = read_in_pieces(header_.codec(), ByteSpan(batch_).subspan(kBatchHeaderSize));
  if (pieces)
    pieces_ = std::move(*pieces);
  else
    error_ = std::move(pieces.error());
}

bool TimeScan::go_on() {
  taken_ = 0;
  while (!ended_ && taken_ < kAtATime) {
    if (!error_ && to_skip_ > 0)
      skip();
    else if (error_ || seen_ >= header_.record_count)
      end();
    else
      read_record();
  }
  return !ended_;
}

void TimeScan::offer(Offset offset, std::int64_t timestamp_ms) {
  std::optional<TimeMatch>& match = *found_;
  if (offset < start_ || (from_ms_ ? timestamp_ms < *from_ms_ : match && timestamp_ms <= match->timestamp_ms)) return;
  match = TimeMatch{offset, timestamp_ms};
  ended_ = from_ms_.has_value();
}

/// Returns false if there is no further byte.
bool TimeScan::fetch() {
  if (!piece_.empty()) return true;
  if (error_) return false;
  auto next = pieces_->next();
  if (next && !next->empty()) {
    piece_ = *next;
    return true;
  }
  error_ = next ? malformed() : std::move(next.error());
  return false;
}

std::uint8_t TimeScan::byte() {
  if (!fetch()) return 0;
  const auto value = static_cast<std::uint8_t>(piece_.front());
  piece_ = piece_.subspan(1);
  ++taken_;
  ++record_taken_;
  return value;
}

std::int64_t TimeScan::zigzag() {
  std::uint64_t value = 0;
  for (unsigned shift = 0; shift < 64; shift += 7) {
    const std::uint64_t next = byte();
    value |= (next & 0x7f) << shift;
    if ((next & 0x80) == 0) return static_cast<std::int64_t>((value >> 1) ^ (~(value & 1) + 1));
  }
  if (!error_) error_ = malformed();
  return 0;
}

void TimeScan::skip() {
  if (!fetch()) return;
  const std::size_t bytes = std::min(to_skip_, piece_.size());
  piece_ = piece_.subspan(bytes);
  to_skip_ -= bytes;
  taken_ += bytes;
}

void TimeScan::read_record() {
  const std::int64_t size = zigzag();
  record_taken_ = 0;
  byte();  // attributes
  const std::int64_t time_delta = zigzag();
  const std::int64_t delta = zigzag();
  if (error_) return;
  if (size < static_cast<std::int64_t>(record_taken_) || size > std::numeric_limits<std::int32_t>::max() ||
      delta <= last_delta_ || delta > header_.last_offset_delta) {
    error_ = malformed();
    return;
  }
  to_skip_ = static_cast<std::size_t>(size) - record_taken_;
  last_delta_ = static_cast<std::int32_t>(delta);
  ++seen_;
  offer(header_.base_offset.plus(delta),
        header_.log_append_time() ? header_.max_timestamp_ms
                                  : static_cast<std::int64_t>(static_cast<std::uint64_t>(header_.base_timestamp_ms) +
                                                              static_cast<std::uint64_t>(time_delta)));
}

void TimeScan::end() {
  ended_ = true;
  if (!error_) return;
  if (error_->code == Errc::too_large || error_->code == Errc::internal || !batch_crc_holds(batch_)) {
    const Errc code = batch_crc_holds(batch_) ? error_->code : Errc::corrupt;
    found_ = fail(code, fmt::format("the batch at offset {}: {}", header_.base_offset.value, error_->message));
    return;
  }
  offer(std::max(header_.base_offset, start_), header_.max_timestamp_ms);
}

}  // namespace sluice::storage
