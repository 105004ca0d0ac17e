// The names of a bucket's topics, rows and chunks (docs/internals/objects.md). Pure.
//
// A bucket is two topics with the policy `compact` alone. Retention does not act on such topics. So two settings of the
// data topic hold the bucket's limits: `retention.bytes` its size, and `retention.ms` the lifetime of new objects.
// Owner: client/core/objects. The broker, the command line and the gateway share it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace sluice {

inline constexpr std::string_view kBucketTopicPrefix = "objects.";
inline constexpr std::string_view kImageBucket = "oci";
inline constexpr std::uint64_t kDefaultBucketBytes = std::uint64_t{10} << 30;
inline constexpr std::size_t kMaxBucketNameBytes = 200, kMaxObjectNameBytes = 512;
/// The keys of the index begin with these. An object's name or an upload's id follows.
inline constexpr std::string_view kObjectRows = "object/", kUploadRows = "upload/", kTrashRows = "trash/";

bool is_bucket_name(std::string_view name);
bool is_upload_id(std::string_view id);

std::string bucket_index_topic(std::string_view bucket);
std::string bucket_data_topic(std::string_view bucket);

struct BucketTopic {
  std::string_view bucket;
  bool is_index = false;
};
/// Looks only at the name. A topic with another policy than `compact` belongs to no bucket.
std::optional<BucketTopic> bucket_of_topic(std::string_view topic);

std::string object_key(std::string_view name);
std::string upload_key(std::string_view id);
std::string trash_key(std::string_view id);

struct ChunkKey {
  std::string_view upload;
  std::uint32_t number = 0;
};
/// `UPLOAD/N`
std::string chunk_key(ChunkKey chunk);
std::optional<ChunkKey> parse_chunk_key(std::string_view key);

}  // namespace sluice
