#include "protocol/base/marker.h"

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/base/record_batch.h"

namespace sluice {
namespace {

constexpr std::size_t kMarkerKeySize = 4, kMarkerValueSize = 6, kMarkerPlaceSize = 16;
constexpr std::string_view kMarkerPlaceName = "txn";

std::optional<Marker> marker_of(const BatchHeader& header, const RecordView& record) {
  const auto headers = parse_record_headers(record);
  if (!headers || headers->size() != 1 || headers->front().key != kMarkerPlaceName) return std::nullopt;
  const std::string place = headers->front().value.value_or("");
  const ByteSpan key = record.key.value_or(ByteSpan()), value = record.value.value_or(ByteSpan());
  if (key.size() != kMarkerKeySize || value.size() != kMarkerValueSize || place.size() != kMarkerPlaceSize)
    return std::nullopt;
  const auto decision = load_be<std::uint32_t>(key.data());  // with the version, which is 0
  if (decision > static_cast<std::uint32_t>(Decision::commit)) return std::nullopt;
  const ByteSpan numbers = std::as_bytes(std::span(place));
  return Marker{.producer = header.producer_id,
                .producer_epoch = header.producer_epoch,
                .decision = static_cast<Decision>(decision),
                .coordinator_epoch = LeaderEpoch(load_be<std::int32_t>(value.data() + 2)),
                .first_offset = Offset(load_be<std::int64_t>(numbers.data())),
                .number = load_be<std::int64_t>(numbers.data() + 8)};
}

}  // namespace

std::vector<std::byte> encode_marker(const Marker& marker, std::int64_t time_ms) {
  std::array<std::byte, kMarkerKeySize> key{};
  store_be(key.data() + 2, static_cast<std::int16_t>(marker.decision));
  std::array<std::byte, kMarkerValueSize> value{};
  store_be(value.data() + 2, marker.coordinator_epoch.value);
  std::string place(kMarkerPlaceSize, '\0');
  const MutableByteSpan numbers = std::as_writable_bytes(std::span(place));
  store_be(numbers.data(), marker.first_offset.value);
  store_be(numbers.data() + 8, marker.number);
  BatchBuilder builder({.producer_id = marker.producer,
                        .producer_epoch = marker.producer_epoch,
                        .transactional = true,
                        .control = true});
  builder.add(time_ms, ByteSpan(key), ByteSpan(value), {{std::string(kMarkerPlaceName), std::move(place)}});
  return builder.build();
}

base::Result<Marker> parse_marker(ByteSpan batch) {
  const auto header = parse_batch_header(batch);
  if (!header) return fail(header.error());
  std::optional<Marker> marker;
  if (header->control() && header->record_count == 1 && header->codec() == Codec::none) {
    std::vector<std::byte> scratch;
    const auto read = for_each_record(batch, scratch, batch.size(), [&](const RecordView& record) {
      marker = marker_of(*header, record);
      return true;
    });
    if (!read) return fail(read.error());
  }
  if (!marker) return fail(Errc::malformed, "the batch is no marker of a transaction");
  return *marker;
}

}  // namespace sluice
