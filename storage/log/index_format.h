// The format of BASE.index: consecutive blocks. The first covers the segment from position 0
// on, and each other one covers the part behind that of the block before it. Little endian.
//
//   0  magic            u32   "SLIX"
//   4  crc              u32   CRC-32C of byte 8 to the block's end
//   8  version          u16   1, or 2 if the block has aborts
//  10  entries          u16   at most kIndexBlockEntries; may be 0
//  12  aborts           u32   at most one more than entries, because each abort marker gets an entry
//  16  segment base     i64   an index of another segment is not taken
//  24  from             u64   position in the segment
//  32  to               u64   position behind the last batch covered
//  40  next offset      i64   of the batch that starts at `to`
//  48  max timestamp    i64   of all batches below `to`; kNoTime if there is none
//  56  entries, each:
//        offset         i64   base offset of a batch
//        position       u64   where it starts
//        max timestamp  i64   of all batches below `position`
//      aborts whose markers the block covers, each:
//        producer       i64
//        first offset   i64   it may lie in an earlier segment
//        marker offset  i64
//
// The batch at position 0 has no entry, since its place is known. An index file is never synced. It ends
// at the first invalid block; the missing entries are found again by reading the segment's batch headers.
#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <vector>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/ids.h"
#include "protocol/base/marker.h"

namespace sluice::storage {

inline constexpr std::int64_t kNoTime = std::numeric_limits<std::int64_t>::min();
inline constexpr std::size_t kIndexBlockHeader = 56;
inline constexpr std::size_t kIndexEntrySize = 24;
inline constexpr std::size_t kIndexAbortSize = 24;
inline constexpr std::size_t kIndexBlockEntries = 128;

struct IndexEntry {
  Offset offset;
  std::uint64_t position = 0;
  std::int64_t max_before_ms = kNoTime;
  friend bool operator==(const IndexEntry&, const IndexEntry&) = default;
};

struct IndexBlock {
  Offset base;
  std::uint64_t from = 0, to = 0;
  Offset next;
  std::int64_t max_ms = kNoTime;
  std::vector<IndexEntry> entries;
  std::vector<AbortedTransaction> aborts = {};
  friend bool operator==(const IndexBlock&, const IndexBlock&) = default;
};

/// Appends the block's bytes to `out`.
void encode_index_block(const IndexBlock& block, ByteWriter& out);
/// The size in bytes of the block at the front of `bytes`, or
/// the number of bytes that are needed to tell. 0: not a block.
std::size_t index_block_size(ByteSpan bytes);
/// Decodes the block at the front of `bytes`, and checks that its entries ascend and lie in the
/// range that it covers. Errors: malformed (cut short, or contradictory fields), corrupt (CRC).
Result<IndexBlock> decode_index_block(ByteSpan bytes);

}  // namespace sluice::storage
