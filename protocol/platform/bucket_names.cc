#include "protocol/platform/bucket_names.h"

#include <algorithm>
#include <charconv>

namespace sluice {

namespace {
constexpr std::size_t kUploadIdDigits = 32;
}

bool is_bucket_name(std::string_view name) {
  const auto allowed = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_';
  };
  return !name.empty() && name.size() <= kMaxBucketNameBytes && std::ranges::all_of(name, allowed);
}

bool is_upload_id(std::string_view id) {
  return id.size() == kUploadIdDigits && id.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

std::string bucket_index_topic(std::string_view bucket) {
  return std::string(kBucketTopicPrefix).append(bucket).append(".index");
}

std::string bucket_data_topic(std::string_view bucket) {
  return std::string(kBucketTopicPrefix).append(bucket).append(".data");
}

std::optional<BucketTopic> bucket_of_topic(std::string_view topic) {
  if (!topic.starts_with(kBucketTopicPrefix)) return std::nullopt;
  topic.remove_prefix(kBucketTopicPrefix.size());
  const std::string_view bucket = topic.substr(0, topic.find('.')), part = topic.substr(bucket.size());
  if (!is_bucket_name(bucket) || (part != ".index" && part != ".data")) return std::nullopt;
  return BucketTopic{bucket, part == ".index"};
}

std::string object_key(std::string_view name) { return std::string(kObjectRows).append(name); }
std::string upload_key(std::string_view id) { return std::string(kUploadRows).append(id); }
std::string trash_key(std::string_view id) { return std::string(kTrashRows).append(id); }

std::string chunk_key(ChunkKey chunk) {
  return std::string(chunk.upload).append("/").append(std::to_string(chunk.number));
}

std::optional<ChunkKey> parse_chunk_key(std::string_view key) {
  ChunkKey chunk{key.substr(0, kUploadIdDigits)};
  if (key.size() <= kUploadIdDigits || !is_upload_id(chunk.upload)) return std::nullopt;
  std::from_chars(key.data() + kUploadIdDigits + 1, key.data() + key.size(), chunk.number);
  return chunk_key(chunk) == key ? std::optional(chunk) : std::nullopt;
}

}  // namespace sluice
