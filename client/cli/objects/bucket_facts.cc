#include "client/cli/objects/bucket_facts.h"

#include <fmt/format.h>

#include <charconv>
#include <set>

#include "client/cli/base/errors.h"
#include "client/cli/base/set_flag.h"
#include "protocol/base/words.h"
#include "protocol/platform/setting_units.h"

namespace sluice::cli {
namespace {

/// Negative: the text is no such number.
std::int64_t number_with_units(std::string_view setting, std::string_view text) {
  const std::string plain = without_units(setting, text).value_or("");
  std::int64_t number = -1;
  const char* const end = plain.data() + plain.size();
  return std::from_chars(plain.data(), end, number).ptr == end ? number : -1;
}

}  // namespace

Result<std::uint64_t> parse_byte_count(std::string_view text) {
  const std::int64_t bytes = number_with_units(kBucketSizeSetting, text);
  if (bytes >= 0) return static_cast<std::uint64_t>(bytes);
  return invalid_argument(fmt::format("'{}' is no size such as 4096, 512KiB, 50GiB or 100MB", visible(text)));
}

Result<std::chrono::milliseconds> parse_lifetime(std::string_view text) {
  const std::int64_t time_ms = number_with_units(kBucketTtlSetting, text);
  const bool has_unit = text.find_first_not_of("0123456789") != std::string_view::npos;
  if (time_ms == 0 || (time_ms > 0 && has_unit)) return std::chrono::milliseconds(time_ms);
  return invalid_argument(fmt::format("'{}' is no duration with a unit, such as 90s, 1h30m, 7d or 2w", visible(text)));
}

Result<std::uint64_t> parse_bucket_size(std::string_view text) {
  constexpr std::uint64_t kLeastBytes = 1'000;  // a smaller number lacks its unit
  auto bytes = parse_byte_count(text);
  if (!bytes || *bytes >= kLeastBytes) return bytes;
  return invalid_argument(fmt::format("a bucket of {} holds no file; write a size such as 50GiB", size_text(*bytes)));
}

Result<std::chrono::milliseconds> parse_bucket_ttl(std::string_view bucket, std::string_view text) {
  auto ttl = parse_lifetime(same_word(text, "none") ? "0" : text);
  if (!ttl || ttl->count() == 0 || bucket != kImageBucket) return ttl;
  return invalid_argument("the images in 'oci' do not expire; `sluice image prune` removes old ones");
}

std::string bucket_size_text(std::uint64_t bytes) { return with_units(kBucketSizeSetting, std::to_string(bytes)); }

std::string bucket_ttl_text(std::chrono::milliseconds ttl) {
  return ttl.count() == 0 ? "none" : with_units(kBucketTtlSetting, std::to_string(ttl.count()));
}

std::map<std::string, StoredLimits> buckets_among(const std::vector<TopicInfo>& topics) {
  std::map<std::string, StoredLimits> buckets;
  std::set<std::string_view> indexed;
  for (const TopicInfo& topic : topics) {
    if (!suits_bucket(topic)) continue;
    if (const BucketTopic part = *bucket_of_topic(topic.name); part.is_index)
      indexed.insert(part.bucket);
    else
      buckets.emplace(part.bucket,
                      StoredLimits{bucket_max_bytes(topic), std::chrono::milliseconds(bucket_ttl_ms(topic))});
  }
  std::erase_if(buckets, [&](const auto& bucket) { return !indexed.contains(bucket.first); });
  return buckets;
}

std::string bucket_risk(const TopicInfo& topic) {
  if (!suits_bucket(topic)) return "";
  return fmt::format("'{}' is a part of the bucket '{}', whose files this can ruin", topic.name,
                     bucket_of_topic(topic.name)->bucket);
}

void warn_of_bucket(const Session& session, const TopicInfo& topic) {
  if (const std::string risk = bucket_risk(topic); !risk.empty())
    session.note(fmt::format("warning: {}; `sluice bucket set` and `sluice bucket delete` are made for buckets", risk));
}

}  // namespace sluice::cli
