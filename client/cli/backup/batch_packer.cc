#include "client/cli/backup/batch_packer.h"

#include <algorithm>
#include <utility>

namespace sluice::cli {
namespace {

std::optional<ByteSpan> bytes_of(const std::optional<std::string_view>& text) {
  if (!text) return std::nullopt;
  return as_bytes(*text);
}

}  // namespace

Outcome BatchPacker::add(const Record& record) {
  CHECK(record.offset >= end(), "offsets ascend");
  const std::size_t bytes =
      record.key.value_or("").size() + record.value.value_or("").size() + record.encoded_headers.size();
  if (batch_.uncompressed_bytes() + bytes > batch_bytes_)
    if (auto problem = flush()) return problem;
  if (record.offset - base_ >= kMostFillerOffsets - 1)
    if (auto problem = fill_up_to(record.offset)) return problem;
  headers_.clear();
  if (record.header_count != 0)
    for (const Header& header : record.headers())
      headers_.push_back(
          {std::string(header.key), header.value ? std::optional<std::string>(*header.value) : std::nullopt});
  batch_.skip(record.offset - end());
  batch_.add(record.timestamp_ms, bytes_of(record.key), bytes_of(record.value), headers_);
  return {};
}

Outcome BatchPacker::flush() {
  if (batch_.count() == 0) return {};
  const Offset base(std::exchange(base_, end()));
  std::vector<std::byte> bytes = batch_.build();
  stamp_batch(bytes, base, LeaderEpoch(0));
  return sink_(bytes);
}

Outcome BatchPacker::fill_up_to(std::int64_t offset) {
  Outcome problem = flush();
  while (!problem && base_ < offset) {
    const Offset first(std::exchange(base_, base_ + std::min(offset - base_, kMostFillerOffsets)));
    problem = sink_(encode_filler(first, Offset(base_), LeaderEpoch(0)));
  }
  return problem;
}

}  // namespace sluice::cli
