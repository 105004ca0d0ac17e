// Counts the space of a bucket from the rows of its loaded index.
// Thread safety: the loop's thread. Owners: Bucket::Impl and ChunkWriter.
#pragma once

#include "client/core/objects/bucket_index.h"

namespace sluice::objects {

/// The most for the heads of a chunk's batch and record, and its key.
inline constexpr std::uint64_t kChunkOverheadBytes = 112;
/// A claim ends this long after the last write of its row, because its writer may have crashed.
inline constexpr Millis kClaimLife = std::chrono::minutes(1);

BucketUsage count_usage(const BucketIndex& index, const BucketInfo& info, std::int64_t now_ms);
/// The bytes that the rows list, by partition.
std::map<std::int32_t, std::uint64_t> listed_bytes(const BucketIndex& index);
/// The bytes that other uploads have claimed and not yet stored. Of two new uploads, the later one yields. So a row
/// without chunks counts only if it is older than `own_revision`.
std::uint64_t claimed_by_others(const BucketIndex& index, std::int64_t own_revision, std::int64_t now_ms);

}  // namespace sluice::objects
