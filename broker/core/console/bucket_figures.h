// The buckets among the topics, with their limits and sizes. protocol/platform/bucket_names.h says which topics form one.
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

/// A bucket that does not work, because somebody has deleted or changed one of its topics.
struct BrokenBucket {
  enum class Fault : std::uint8_t { missing, policy, partitions };
  std::string name, topic, other_topic;
  Fault fault = Fault::missing;  ///< of `topic`
};

/// These two leave `bytes` unknown. The list is ordered by name.
std::optional<BucketFigures> bucket_in(const ClusterView& view, std::string_view name);
std::vector<BucketFigures> buckets_in(const ClusterView& view);
std::vector<BrokenBucket> broken_buckets_in(const ClusterView& view);
/// A bucket that is newer than the figures counts as empty.
std::optional<std::uint64_t> bytes_of_bucket(const Figures& figures, std::string_view name);

/// Names at most `most` buckets whose data the reader may describe, the fullest first.
std::vector<Problem> problems_of_buckets(const std::vector<BucketFigures>& buckets, const Access& rights,
                                         std::size_t most);
/// Names at most `most`. A lone topic without records is no problem, because the next put completes its bucket.
std::vector<Problem> problems_of_broken_buckets(const Figures& figures, const Access& rights, std::size_t most);

}  // namespace sluice::broker
