// The two topics of a bucket: their settings, their creation and their deletion.
//
// Invariants:
// - The data is created first and deleted last. So an interrupted call leaves no row without its chunks.
// - A topic with records gets no new partner. With a new index, a collection would remove all chunks.
// - A topic that only has a bucket's name is never changed.
// Thread safety: the loop's thread. Owner: each step has a copy.
#pragma once

#include <set>

#include "client/core/objects/steps.h"

namespace sluice::objects {

struct BucketState {
  BucketInfo info;
  std::string topic_id;                          ///< of the data
  std::vector<PartitionDescription> partitions;  ///< of the data
  std::set<std::int32_t> stopped = {};           ///< these partitions serve nothing after a disk error

  std::uint64_t free_bytes() const { return info.max_bytes - std::min(info.max_bytes, info.used_bytes); }
};

Result<void> check_bucket_name(std::string_view name);
Error no_bucket(std::string_view name);
void list_buckets(const CorePtr& core, const Done<std::vector<BucketInfo>>& done);

class BucketTopics {
 public:
  BucketTopics(CorePtr core, std::string name, Millis timeout = {});

  /// Errors: unknown_topic (also if one topic is missing), name_taken.
  void describe(const Done<BucketState>& done) const;
  void describe_or_create(const BucketLimits& limits, const Done<BucketState>& done, int attempts = 3) const;
  // These are the calls of Buckets.
  void create(const BucketSpec& spec, const Done<BucketInfo>& done) const;
  void set(const BucketLimits& limits, bool validate_only, const Done<void>& done) const;
  void remove(const Done<void>& done) const;

 private:
  using Topic = std::optional<TopicDescription>;
  struct Found {
    Topic index, data;
  };
  void find(const Done<Found>& done) const;
  void find_topic(std::string topic, const Done<Topic>& done) const;
  /// Tells whether this call has created the topic.
  void create_topic(TopicSpec topic, bool exists, const Done<bool>& done) const;
  void refuse_lost_topic(TopicSpec topic, const Done<void>& done) const;
  void create_missing(const BucketSpec& spec, const Found& found, const Done<void>& done) const;
  void delete_topic(std::string topic, const Done<void>& done) const;
  void alter(const BucketLimits& limits, bool validate_only, const Done<void>& done) const;

  CorePtr core_;
  Admin admin_;
  std::string name_;
  Millis timeout_;
};

}  // namespace sluice::objects
