// The record with which a producer asks for a pass of compaction. Tombstones are tiny, so they hardly raise the dirty
// ratio, however much they delete. The request is an ordinary record, so it reaches all replicas, and needs only the
// right to write. Pure. Owners: the library's buckets send it, and the Compactor follows it.
#pragma once

#include <string_view>

namespace sluice {

/// The request is a tombstone with this key and without headers, at the end of an uncompressed batch.
inline constexpr std::string_view kCompactNowKey = "sluice:compact-now";

/// Looks only at the last bytes. A value that imitates them costs no more than a request.
constexpr bool requests_compaction(std::string_view batch) {
  constexpr std::string_view kNoValueNoHeaders("\1\0", 2);
  return batch.ends_with(kNoValueNoHeaders) &&
         batch.substr(0, batch.size() - kNoValueNoHeaders.size()).ends_with(kCompactNowKey);
}

}  // namespace sluice
