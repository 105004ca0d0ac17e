#include "broker/core/console/found_record.h"

#include "broker/core/console/record_filter.h"
#include "protocol/base/utf8.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kBytesOfARow = 192, kBytesOfAHeader = 32;

std::size_t shown_bytes_of(const RecordHeader& header) {
  return kBytesOfAHeader + header.key.size() + (header.value ? header.value->size() : 0);
}

/// Text stays text, so the cut is not inside a character.
std::string first_bytes(std::string_view bytes, std::size_t most) {
  if (bytes.size() <= most) return std::string(bytes);
  for (std::size_t size = most; size > 0 && size + 4 > most; --size)
    if (is_utf8(bytes.substr(0, size))) return std::string(bytes.substr(0, size));
  return std::string(bytes.substr(0, most));
}

}  // namespace

FoundRecord FoundRecord::of(std::int32_t partition, const RecordView& record, std::size_t most_bytes) {
  FoundRecord found{partition, record.offset.value, record.timestamp_ms};
  if (record.key) found.key = first_bytes(as_text(*record.key), most_bytes);
  if (record.value) found.value = first_bytes(as_text(*record.value), most_bytes);
  found.key_bytes = record.key.value_or(ByteSpan()).size();
  found.value_bytes = record.value.value_or(ByteSpan()).size();
  std::size_t header_bytes = 0;
  std::vector<RecordHeader> headers;
  if (record.header_count <= RecordFilter::kMostHeaders)
    headers = parse_record_headers(record).value_or(std::vector<RecordHeader>());
  for (RecordHeader& header : headers) {
    const std::size_t bytes = shown_bytes_of(header);
    if (header_bytes + bytes > 2 * most_bytes) continue;
    header_bytes += bytes;
    found.headers.push_back(std::move(header));
  }
  found.has_all_headers = std::ssize(found.headers) == record.header_count;
  return found;
}

std::size_t FoundRecord::shown_bytes() const {
  std::size_t bytes = kBytesOfARow + (key ? key->size() : 0) + (value ? value->size() : 0);
  for (const RecordHeader& header : headers) bytes += shown_bytes_of(header);
  return bytes;
}

}  // namespace sluice::broker
