#include "protocol/platform/object_row.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/base/utf8.h"
#include "protocol/platform/bucket_names.h"
#include "protocol/platform/row_text.h"

namespace sluice {

namespace {

bool read_row_extents(std::string_view text, std::vector<ObjectExtent>& extents) {
  while (!text.empty()) {
    std::string_view numbers = take_row_part(text, ',');
    ObjectExtent& extent = extents.emplace_back();
    if (!read_row_number(take_row_part(numbers, ':'), extent.first_chunk) ||
        !read_row_number(take_row_part(numbers, ':'), extent.offset) ||
        !read_row_number(take_row_part(numbers, ':'), extent.last_offset) || !read_row_number(numbers, extent.bytes))
      return false;
  }
  return true;
}

bool read_row_field(std::string_view name, std::string_view text, ObjectRow& row) {
  if (name == "part") return read_row_number(text, row.partition);
  if (name == "chunk") return read_row_number(text, row.chunk_bytes);
  if (name == "reserved") return read_row_number(text, row.reserved);
  if (name == "time") return read_row_number(text, row.time_ms);
  if (name == "expires") return read_row_number(text, row.expires_ms);
  if (name == "claimed") return read_row_number(text, row.claimed);
  if (name == "extents") return read_row_extents(text, row.extents);
  if (name == "id") row.upload = text;
  if (name == "digest") row.digest = text;
  return true;
}

bool is_sound_row(const ObjectRow& row) {
  if (!is_upload_id(row.upload) || row.chunk_bytes == 0 || row.reserved > kMaxChunkNumbers) return false;
  std::uint32_t next_chunk = 0;
  std::int64_t next_offset = 0;
  for (const ObjectExtent& extent : row.extents) {
    if (extent.bytes == 0 || extent.first_chunk < next_chunk || extent.offset < next_offset) return false;
    next_chunk = extent.first_chunk + row.chunks_of(extent);
    next_offset = extent.last_offset + 1;
    if (next_offset - extent.offset < row.chunks_of(extent)) return false;
  }
  return next_chunk <= row.reserved && is_printable(row.digest) && is_printable(row.note);
}

}  // namespace

std::uint64_t ObjectRow::size() const {
  std::uint64_t bytes = 0;
  for (const ObjectExtent& extent : extents) bytes += extent.bytes;
  return bytes;
}

std::string encode_object_row(const ObjectRow& row) {
  std::string value = fmt::format("v=1 id={} part={} chunk={} reserved={} time={}", row.upload, row.partition,
                                  row.chunk_bytes, row.reserved, std::max<std::int64_t>(row.time_ms, 0));
  if (row.expires_ms > 0) value += fmt::format(" expires={}", row.expires_ms);
  for (const ObjectExtent& extent : row.extents)
    value += fmt::format("{}{}:{}:{}:{}", &extent == row.extents.data() ? " extents=" : ",", extent.first_chunk,
                         extent.offset, extent.last_offset, extent.bytes);
  if (row.claimed > 0) value += fmt::format(" claimed={}", row.claimed);
  if (!row.digest.empty()) value.append(" digest=").append(row.digest);
  if (!row.note.empty()) value.append(" note=").append(row.note);
  return value;
}

std::optional<ObjectRow> decode_object_row(std::string_view value) {
  if (take_row_part(value, ' ') != "v=1") return std::nullopt;
  ObjectRow row;
  while (!value.empty() && !value.starts_with("note=")) {
    std::string_view field = take_row_part(value, ' ');
    const std::string_view name = take_row_part(field, '=');
    if (!read_row_field(name, field, row)) return std::nullopt;
  }
  take_row_part(value, '=');
  row.note = value;
  if (!is_sound_row(row)) return std::nullopt;
  return row;
}

}  // namespace sluice
