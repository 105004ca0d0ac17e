// The value of the rows `upload/ID`, `object/NAME` and `trash/ID` in a bucket's index. Pure.
//
//   v=1 id=ID part=3 chunk=524288 reserved=2 time=1767000000000 extents=0:17:18:600000 digest=sha256:HEX note=TEXT
//
// Readers skip unknown fields, and refuse another `v`. The note comes last, and may have spaces.
// Invariant of a decoded row: its extents ascend in numbers and offsets, and their chunks are reserved.
// Owner: client/core/objects. docs/internals/objects.md explains the fields.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sluice {

/// An upload's chunks have numbers below this. It bounds the tombstones of one row.
inline constexpr std::uint32_t kMaxChunkNumbers = 1U << 20;

/// Chunks with consecutive numbers. All but the last are full. Other records may lie between them.
struct ObjectExtent {
  std::uint32_t first_chunk = 0;
  std::int64_t offset = 0, last_offset = 0;  ///< of the first and the last chunk
  std::uint32_t bytes = 0;
  friend bool operator==(const ObjectExtent&, const ObjectExtent&) = default;
};

struct ObjectRow {
  std::string upload = {};  ///< the id in the keys of its chunks
  std::int32_t partition = 0;
  std::uint32_t chunk_bytes = 0;
  std::uint32_t reserved = 0;   ///< chunks with lower numbers may exist
  std::int64_t time_ms = 0;     ///< of an upload's last write, of storing an object, or of the move to the trash
  std::int64_t expires_ms = 0;  ///< 0 = never
  std::vector<ObjectExtent> extents = {};
  std::string digest = {};    ///< of an object: `sha256:HEX`
  std::string note = {};      ///< of an upload
  std::uint64_t claimed = 0;  ///< of an upload: others leave it room to grow to this size

  std::uint64_t size() const;
  std::uint32_t chunks_of(const ObjectExtent& extent) const { return (extent.bytes - 1) / chunk_bytes + 1; }
  bool is_expired(std::int64_t now_ms) const { return expires_ms != 0 && expires_ms <= now_ms; }
  friend bool operator==(const ObjectRow&, const ObjectRow&) = default;
};

std::string encode_object_row(const ObjectRow& row);
/// None: the value is damaged, foreign, or of a later format.
std::optional<ObjectRow> decode_object_row(std::string_view value);

}  // namespace sluice
