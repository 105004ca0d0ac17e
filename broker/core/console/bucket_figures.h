// The buckets among the topics, with their limits and sizes. protocol/base/bucket_names.h says which topics form one.
// Pure. Owners: Survey, and the console's handlers.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/console/problem.h"

namespace sluice::broker {

class Access;
class ClusterView;
struct Figures;

struct BucketFigures {
  std::string name;
  std::uint64_t max_bytes = 0;
  std::int64_t ttl_ms = -1;                 ///< -1: objects stay
  std::optional<std::uint64_t> bytes = {};  ///< of the data topic, with the garbage; nullopt: unknown
};

/// These two leave `bytes` unknown. The list is ordered by the names of the data topics.
std::optional<BucketFigures> bucket_in(const ClusterView& view, std::string_view name);
std::vector<BucketFigures> buckets_in(const ClusterView& view);
/// A bucket that is newer than the figures counts as empty.
std::optional<std::uint64_t> bytes_of_bucket(const Figures& figures, std::string_view name);

/// Names at most `most` buckets whose data the reader may describe, the fullest first.
std::vector<Problem> problems_of_buckets(const std::vector<BucketFigures>& buckets, const Access& rights,
                                         std::size_t most);

}  // namespace sluice::broker
