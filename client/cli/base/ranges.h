// The start and end of a topic's partitions, and the offset of a given position in each.
// Owner: the verb that asks.
#pragma once

#include <sluice/admin.h>

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "client/cli/base/moment.h"

namespace sluice::cli {

struct Range {
  std::int64_t start = 0, end = 0;  ///< the first offset, and the one behind the last
};
using Ranges = std::map<std::int32_t, Range>;  ///< by partition

/// A partition ends before its oldest open transaction, unless `uncommitted` is set.
Result<Ranges> ranges_of(const Admin& admin, const std::string& topic, const std::vector<std::int32_t>& partitions,
                         std::chrono::milliseconds timeout, bool uncommitted = false);

/// The offset of a place in each partition. For a time it is the first record of that time or later, or the end if
/// there is none. An offset is returned as it is, even if the partition does not have it. For `-N`, see record_count.h.
Result<std::map<std::int32_t, std::int64_t>> places_in(const Admin& admin, const std::string& topic,
                                                       const Ranges& ranges, From place,
                                                       std::chrono::milliseconds timeout, bool uncommitted = false);

}  // namespace sluice::cli
