// See decode.h.
#include "client/core/subscriber/decode.h"

#include <algorithm>

#include "protocol/base/record_batch.h"

namespace sluice {

namespace {
constexpr std::size_t kMostUnpacked = std::size_t{256} << 20;  ///< of one batch

std::optional<std::string_view> to_text(const std::optional<ByteSpan>& bytes) {
  if (!bytes) return std::nullopt;
  return as_text(*bytes);
}
}  // namespace

void decode_delivery(Inbox::Decoded& decoded, std::vector<SubscriptionNotice>& corrupt) {
  const Inbox::Delivered& delivered = decoded.delivered;
  std::vector<Record>& records = decoded.records;
  records.reserve(delivered.records);
  decoded.from = decoded.to = std::max(delivered.from, parse_batch_header(delivered.batches)->base_offset.value);
  std::size_t nth = 0;
  for (ByteSpan rest = delivered.batches; !rest.empty() || nth < delivered.more.size();) {
    if (rest.empty()) rest = delivered.more[nth++];
    const auto header = parse_batch_header(rest);
    if (!header || header->size_bytes > rest.size()) break;  // it was looked at before
    if (header->codec() != Codec::none) decoded.unpacked.emplace_back();
    std::vector<std::byte> none;
    std::vector<std::byte>& scratch = header->codec() != Codec::none ? decoded.unpacked.back() : none;
    auto read = for_each_record(rest.first(header->size_bytes), scratch, kMostUnpacked, [&](const RecordView& record) {
      if (record.offset.value < delivered.from) return true;
      records.push_back({delivered.part->name.topic, delivered.part->name.partition, record.offset.value,
                         record.timestamp_ms, to_text(record.key), to_text(record.value), as_text(record.headers),
                         record.header_count});
      return true;
    });
    if (!read)
      corrupt.push_back({.kind = SubscriptionNotice::Kind::corrupt,
                         .partition = delivered.part->name,
                         .from = std::max(header->base_offset.value, delivered.from),
                         .to = header->next_offset().value,
                         .why = to_public(read.error())});
    decoded.damaged |= !read;
    decoded.to = std::max(decoded.to, header->next_offset().value);
    rest = rest.subspan(header->size_bytes);
  }
}

}  // namespace sluice
