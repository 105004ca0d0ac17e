// See outgoing_batch.h; the formats are drawn in protocol/base/record_batch.h and records.cc.
#include "client/core/producer/outgoing_batch.h"

#include <algorithm>
#include <cstring>
#include <string>

#include "protocol/base/compression.h"
#include "protocol/base/crc32c.h"

namespace sluice {
namespace {

constexpr std::size_t kLeastBuffer = 2048;
constexpr int kTransactionalBit = 16;
constexpr std::size_t kMostNumber = 10;  ///< of a varint's bytes

std::uint64_t zigzag(std::int64_t value) {
  return (static_cast<std::uint64_t>(value) << 1) ^ static_cast<std::uint64_t>(value >> 63);
}
std::size_t varint_bytes(std::uint64_t value) {
  return value < 0x80 ? 1 : (static_cast<std::size_t>(63 - __builtin_clzll(value)) / 7) + 1;
}
std::byte* put_varint(std::byte* at, std::uint64_t value) {
  while (value >= 0x80) {
    *at++ = static_cast<std::byte>(value | 0x80);
    value >>= 7;
  }
  *at++ = static_cast<std::byte>(value);
  return at;
}
std::byte* put_bytes(std::byte* at, std::string_view bytes) {
  at = put_varint(at, zigzag(static_cast<std::int64_t>(bytes.size())));
  if (!bytes.empty()) std::memcpy(at, bytes.data(), bytes.size());
  return at + bytes.size();
}
std::byte* put_optional(std::byte* at, const std::optional<std::string_view>& bytes) {
  return bytes ? put_bytes(at, *bytes) : put_varint(at, zigzag(-1));
}
std::size_t bytes_of(std::string_view bytes) {
  return varint_bytes(zigzag(static_cast<std::int64_t>(bytes.size()))) + bytes.size();
}
std::size_t bytes_of(const std::optional<std::string_view>& bytes) { return bytes ? bytes_of(*bytes) : 1; }

constexpr std::string_view kDueHeaderName = "sluice-due";

/// Calls `visit` for each header of the record, and returns their number. `due_ms` replaces a header of its name.
template <class Visit>
std::int64_t visit_headers(const Message& message, Visit visit) {
  const bool delayed = message.due_ms >= 0;
  std::int64_t count = 0;
  for (const Header& header : message.headers) {
    if (delayed && header.key == kDueHeaderName) continue;
    visit(header);
    ++count;
  }
  if (!delayed) return count;
  const std::string due = std::to_string(message.due_ms);
  visit(Header{kDueHeaderName, due});
  return count + 1;
}

bool has_headers(const Message& message) { return !message.headers.empty() || message.due_ms >= 0; }

// Inlined, these two would give each record without headers a large stack frame.
[[gnu::noinline]] std::size_t header_bytes(const Message& message) {
  std::size_t size = 0;
  const std::int64_t count =
      visit_headers(message, [&](const Header& header) { size += bytes_of(header.key) + bytes_of(header.value); });
  return size + varint_bytes(zigzag(count));
}
[[gnu::noinline]] std::byte* put_headers(std::byte* at, const Message& message) {
  at = put_varint(at, zigzag(visit_headers(message, [](const Header&) {})));
  visit_headers(message, [&](const Header& header) { at = put_optional(put_bytes(at, header.key), header.value); });
  return at;
}

std::size_t payload_bytes(const Message& message) {
  return bytes_of(message.key) + bytes_of(message.value) + (has_headers(message) ? header_bytes(message) : 1);
}

}  // namespace

std::size_t OutgoingBatch::most_bytes(const Message& message) { return payload_bytes(message) + 1 + 3 * kMostNumber; }

std::byte* OutgoingBatch::room(std::size_t size) {
  if (used_ == 0) used_ = kBatchHeaderSize;
  if (used_ + size > capacity_) {
    const std::size_t larger = std::max({kLeastBuffer, 2 * capacity_, used_ + size});
    auto buffer = std::make_unique_for_overwrite<std::byte[]>(larger);
    if (count_ != 0) std::memcpy(buffer.get(), buffer_.get(), used_);
    buffer_ = std::move(buffer);
    capacity_ = larger;
  }
  return buffer_.get() + used_;
}

[[gnu::always_inline]] inline std::byte* OutgoingBatch::begin_record(std::int64_t timestamp_ms, bool has_key,
                                                                     std::size_t payload) {
  if (count_ == 0) base_ms_ = timestamp_ms;
  max_ms_ = std::max(max_ms_, timestamp_ms);
  const std::uint64_t time_delta = zigzag(timestamp_ms - base_ms_);
  const std::uint64_t offset_delta = zigzag(count_);
  const std::size_t body = 1 + varint_bytes(time_delta) + varint_bytes(offset_delta) + payload;
  std::byte* at = room(kMostNumber + body);
  at = put_varint(at, zigzag(static_cast<std::int64_t>(body)));
  *at++ = std::byte{0};
  at = put_varint(at, time_delta);
  at = put_varint(at, offset_delta);
  used_ = static_cast<std::size_t>(at - buffer_.get()) + payload;
  ++count_;
  keyless_ += has_key ? 0 : 1;
  has_one_time_ &= time_delta == 0;
  return at;
}

void OutgoingBatch::add(const Message& message, std::int64_t timestamp_ms) {
  bound |= message.key.has_value() || message.partition >= 0;
  std::byte* at = begin_record(timestamp_ms, message.key.has_value(), payload_bytes(message));
  at = put_optional(at, message.key);
  at = put_optional(at, message.value);
  has_headers(message) ? put_headers(at, message) : put_varint(at, 0);
}

OutgoingBatch::Parts OutgoingBatch::divide(Division how) {
  Parts parts;
  for (OutgoingBatchPtr& part : parts) {
    part = std::make_shared<OutgoingBatch>();
    part->number = number;
    part->generation = generation;
    part->first_at = first_at;
    part->bound = bound;
  }
  ByteReader records(ByteSpan(buffer_.get(), used_).subspan(kBatchHeaderSize));
  auto call = calls.begin();
  for (std::int32_t nth = 0; nth < count_; ++nth) {
    ByteReader record(records.take(static_cast<std::size_t>(records.zigzag32())));
    record.skip(1);  // attributes
    const std::int64_t timestamp_ms = base_ms_ + record.zigzag64();
    record.zigzag32();  // offset
    const ByteSpan payload = record.take(record.remaining());
    const bool has_key = ByteReader(payload).zigzag32() >= 0;
    OutgoingBatch& part = *parts[(how == Division::in_halves ? nth < count_ / 2 : has_key) ? 0 : 1];
    if (!tags.empty()) part.tags.push_back(tags[static_cast<std::size_t>(nth)]);
    if (call != calls.end() && call->first == nth) part.calls.emplace_back(part.count_, std::move(call++->second));
    std::memcpy(part.begin_record(timestamp_ms, has_key, payload.size()), payload.data(), payload.size());
  }
  return parts;
}

void OutgoingBatch::seal(Codec codec, Identity identity) {
  if (codec != Codec::none && !sealed_) {
    auto packed = compress(codec, ByteSpan(buffer_.get() + kBatchHeaderSize, used_ - kBatchHeaderSize));
    if (packed && packed->size() < used_ - kBatchHeaderSize) {
      compressed_.resize(kBatchHeaderSize);
      compressed_.insert(compressed_.end(), packed->begin(), packed->end());
      codec_ = codec;
    }
  }
  sealed_ = true;
  reseal(identity);
}

void OutgoingBatch::reseal(Identity identity) {
  identity_ = identity;
  stamp();
}

void OutgoingBatch::stamp() {
  std::byte* at = compressed_.empty() ? buffer_.get() : compressed_.data();
  const std::size_t size = compressed_.empty() ? used_ : compressed_.size();
  store_be(at, std::int64_t{0});
  store_be(at + 8, static_cast<std::int32_t>(size - kBatchLengthEnd));
  store_be(at + 12, std::int32_t{-1});
  store_be(at + 16, std::int8_t{2});
  store_be(at + 21,
           static_cast<std::int16_t>(static_cast<int>(codec_) | (identity_.transactional ? kTransactionalBit : 0)));
  store_be(at + 23, count_ - 1);
  store_be(at + 27, base_ms_);
  store_be(at + 35, max_ms_);
  store_be(at + 43, identity_.id.value);
  store_be(at + 51, identity_.epoch);
  store_be(at + 53, identity_.sequence);
  store_be(at + 57, count_);
  store_be(at + 17, crc32c(ByteSpan(at + 21, size - 21)));
}

SharedBytes OutgoingBatch::wire(const std::shared_ptr<OutgoingBatch>& self) {
  const ByteSpan bytes =
      self->compressed_.empty() ? ByteSpan(self->buffer_.get(), self->used_) : ByteSpan(self->compressed_);
  return {self, bytes, bytes.size()};
}

void OutgoingBatch::reuse() {
  condition.reset();
  tags.clear();
  calls.clear();
  compressed_.clear();
  used_ = 0;
  count_ = keyless_ = 0;
  max_ms_ = -1;
  codec_ = Codec::none;
  identity_ = {};
  attempts = 0;
  first_at = SteadyTime(0);
  charged = has_one_time_ = true;
  sealed_ = bound = ambiguous = outstanding = overtaken = false;
}

}  // namespace sluice
