// Publishes to the data topic of a bucket. Its producers are made at their first use, so a reader has none.
//
// Invariant: each chunk is an uncompressed batch of its own, so that the compactor reads only its head.
// Thread safety: the loop's thread. Owner: Bucket::Impl.
#pragma once

#include <set>

#include "client/core/objects/steps.h"

namespace sluice::objects {

struct Tombstone {
  std::int32_t partition = 0;
  std::string key;
};

class BucketData {
 public:
  BucketData(CorePtr core, std::string_view bucket, Millis timeout)
      : core_(std::move(core)), topic_(bucket_data_topic(bucket)), timeout_(timeout) {}
  ~BucketData();
  BucketData(const BucketData&) = delete;
  BucketData& operator=(const BucketData&) = delete;

  /// The callers limit the chunks in flight.
  Pending<Published> publish(std::int32_t partition, ChunkKey chunk, std::string_view bytes);
  /// Succeeds if all tombstones are durable.
  void erase(const std::vector<Tombstone>& tombstones, const Done<void>& done);
  void request_compaction(const std::set<std::int32_t>& partitions, const Done<void>& done);

 private:
  Producer producer(std::shared_ptr<Producer::Impl>& kept, ProducerOptions options);

  const CorePtr core_;
  const std::string topic_;
  const Millis timeout_;
  std::shared_ptr<Producer::Impl> chunks_, tombstones_, requests_;
};

}  // namespace sluice::objects
