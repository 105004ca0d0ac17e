#include "broker/core/partition/latest_records.h"

#include <limits>

#include "broker/core/partition/latest_records.pb.h"
#include "broker/core/stored_values.h"
#include "protocol/base/check.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {
namespace {

/// A node of the map with its two pointers, and what the allocator adds to three blocks.
constexpr std::size_t kRecordOverhead = 88;
constexpr std::size_t kLengthBytes = sizeof(std::uint32_t);
/// The coordinators write plain batches of a few megabytes. More than this is no batch of theirs.
constexpr std::size_t kMostDecompressed = 64U << 20;

}  // namespace

// ---- PackedBytes ----

PackedBytes::PackedBytes(std::string_view first, std::string_view second) {
  const std::size_t size = first.size() + second.size();
  if (size == 0) return;
  CHECK(size <= std::numeric_limits<std::uint32_t>::max());
  bytes_ = std::make_unique_for_overwrite<char[]>(kLengthBytes + size);
  const auto length = static_cast<std::uint32_t>(size);
  std::memcpy(bytes_.get(), &length, kLengthBytes);
  if (!first.empty()) std::memcpy(bytes_.get() + kLengthBytes, first.data(), first.size());
  if (!second.empty()) std::memcpy(bytes_.get() + kLengthBytes + first.size(), second.data(), second.size());
}

std::string_view PackedBytes::view() const {
  if (!bytes_) return {};
  std::uint32_t length = 0;
  std::memcpy(&length, bytes_.get(), kLengthBytes);
  return {bytes_.get() + kLengthBytes, length};
}

// ---- LatestRecords ----

/// The packed form has the length of the value first.
LatestRecord LatestRecords::unpack(const PackedBytes& packed) {
  const std::string_view bytes = packed.view();
  std::uint32_t value = 0;
  std::memcpy(&value, bytes.data(), kLengthBytes);
  return {bytes.substr(kLengthBytes, value), bytes.substr(kLengthBytes + value)};
}

std::optional<LatestRecord> LatestRecords::find(std::string_view key) const {
  const auto at = map_.find(key);
  if (at == map_.end()) return std::nullopt;
  return unpack(at->second);
}

void LatestRecords::put(std::string_view key, std::optional<std::string_view> value, std::string_view headers) {
  if (snapshot_ != nullptr) snapshot_->before(key);
  const auto at = map_.find(key);
  if (at != map_.end()) memory_bytes_ -= kRecordOverhead + key.size() + at->second.view().size();
  if (!value) {
    if (at != map_.end()) map_.erase(at);
    return;
  }
  char length[kLengthBytes];
  const auto size = static_cast<std::uint32_t>(value->size());
  std::memcpy(length, &size, kLengthBytes);
  std::string packed(length, kLengthBytes);
  packed.reserve(kLengthBytes + value->size() + headers.size());
  packed.append(*value).append(headers);
  memory_bytes_ += kRecordOverhead + key.size() + packed.size();
  if (at != map_.end())
    at->second = PackedBytes(packed);
  else
    map_.emplace(PackedBytes(key), PackedBytes(packed));
}

Result<void> LatestRecords::apply(ByteSpan batch) {
  const auto header = parse_batch_header(batch);
  if (!header) return fail(header.error());
  if (header->control())
    return parse_marker(batch).map([this](const Marker& marker) {
      for (const auto& [key, row] : pending_.end(marker.producer, marker.decision)) put(key, row.value, row.headers);
    });
  return for_each_record(batch, scratch_, kMostDecompressed, [&](const RecordView& record) {
    if (!record.key) return true;
    const std::string_view key = as_text(*record.key), headers = as_text(record.headers);
    const auto value = record.value ? std::optional(as_text(*record.value)) : std::nullopt;
    if (!header->transactional()) {
      pending_.drop(key);
      put(key, value, headers);
    } else if (value) {
      pending_.add(key, {header->producer_id, std::string(*value), std::string(headers)});
    }
    return true;
  });
}

Result<void> LatestRecords::restore(std::string_view chunk) {
  pb::LatestRecords stored;
  if (chunk.size() > std::numeric_limits<std::int32_t>::max() ||
      !stored.ParseFromArray(chunk.data(), static_cast<int>(chunk.size())))
    return fail(Errc::malformed, "a chunk of the latest records can't be read");
  for (const pb::LatestRecord& record : stored.records()) {
    if (record.has_pending_of())
      pending_.add(record.key(), {ProducerId(record.pending_of()), record.value(), record.headers()});
    else
      put(record.key(), record.value(), record.headers());
  }
  return {};
}

// ---- LatestSnapshot ----

LatestSnapshot::LatestSnapshot(std::shared_ptr<LatestRecords> records)
    : records_(std::move(records)), map_(records_->map_), pending_(records_->pending()) {
  CHECK(records_->snapshot_ == nullptr, "one checkpoint at a time takes the records");
  records_->snapshot_ = this;
}

LatestSnapshot::~LatestSnapshot() { records_->snapshot_ = nullptr; }

void LatestSnapshot::before(std::string_view key) {
  if (done_) return;
  map_.before(PackedBytes(key), [this](const PackedBytes& kept, const std::optional<PackedBytes>& record) {
    kept_bytes_ += kept.view().size() + (record ? record->view().size() : 0);
  });
}

std::string LatestSnapshot::next(std::size_t chunk_bytes) {
  CHECK(!done());
  if (done_) return next_pending(chunk_bytes);
  pb::LatestRecords chunk;
  std::size_t bytes = 0;
  auto place = map_.taken();
  done_ = !map_.walk(place, [&](const PackedBytes& key, const PackedBytes& packed) {
    const LatestRecord record = LatestRecords::unpack(packed);
    const std::size_t more = key.view().size() + packed.view().size() + 16;
    if (bytes > 0 && bytes + more > chunk_bytes) return false;
    bytes += more;
    pb::LatestRecord& stored = *chunk.add_records();
    stored.set_key(std::string(key.view()));
    stored.set_value(std::string(record.value));
    stored.set_headers(std::string(record.headers));
    return true;
  });
  map_.take(place, [this](const PackedBytes& key, const std::optional<PackedBytes>& record) {
    kept_bytes_ -= key.view().size() + (record ? record->view().size() : 0);
  });
  return serialized(chunk);
}

std::string LatestSnapshot::next_pending(std::size_t chunk_bytes) {
  pb::LatestRecords chunk;
  for (std::size_t bytes = 0; !pending_.empty() && (bytes == 0 || bytes < chunk_bytes);) {
    auto& [key, rows] = *pending_.begin();
    pb::LatestRecord& stored = *chunk.add_records();
    stored.set_key(key);
    stored.set_value(rows.front().value);
    stored.set_headers(rows.front().headers);
    stored.set_pending_of(rows.front().producer.value);
    bytes += stored.ByteSizeLong() + 4;
    rows.erase(rows.begin());
    if (rows.empty()) pending_.erase(pending_.begin());
  }
  return serialized(chunk);
}

}  // namespace sluice::broker
