// The limits of buckets as people write them, and the topics that form buckets.
// Owner: client/cli/objects. The verbs for topics and `sluice apply` share it.
#pragma once

#include <map>

#include "client/cli/base/session.h"
#include "protocol/platform/bucket_settings.h"

namespace sluice::cli {

inline constexpr std::string_view kBucketNameRule = "a bucket's name has 1 to 200 letters, digits, '-' and '_'";

// The parsers' errors say what is allowed.
/// `50GiB`, or a number of bytes.
Result<std::uint64_t> parse_byte_count(std::string_view text);
/// `7d`. Only 0 needs no unit.
Result<std::chrono::milliseconds> parse_lifetime(std::string_view text);
Result<std::uint64_t> parse_bucket_size(std::string_view text);
/// `none` is 0.
Result<std::chrono::milliseconds> parse_bucket_ttl(std::string_view bucket, std::string_view text);
/// The parsers read these texts as the same values.
std::string bucket_size_text(std::uint64_t bytes);
std::string bucket_ttl_text(std::chrono::milliseconds ttl);

struct StoredLimits {
  std::uint64_t max_bytes = kDefaultBucketBytes;
  std::chrono::milliseconds ttl{0};
};
/// Returns the buckets that have both their topics in the list.
std::map<std::string, StoredLimits> buckets_among(const std::vector<TopicInfo>& topics);

/// Says that the topic belongs to a bucket, which a change can ruin. Empty: it belongs to none.
std::string bucket_risk(const TopicInfo& topic);
void warn_of_bucket(const Session& session, const TopicInfo& topic);

}  // namespace sluice::cli
