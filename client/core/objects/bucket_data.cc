#include "client/core/objects/bucket_data.h"

#include <limits>

#include "client/core/producer/producer.h"
#include "protocol/platform/compaction_request.h"

namespace sluice::objects {

namespace {

void publish_tombstones(const Producer& producer, const std::string& topic, const std::vector<Tombstone>& tombstones,
                        const Done<void>& done) {
  // Copies of a Callback share its state, and a client's callbacks come one at a time.
  const Callback<void(Result<Published>)> count = [left = tombstones.size(), all = Result<void>(),
                                                   done](const auto& one) mutable {
    if (!one && all) all = one.error();
    if (--left == 0) done(all);
  };
  for (const Tombstone& one : tombstones) producer.publish(topic, {.key = one.key, .partition = one.partition}, count);
}

}  // namespace

BucketData::~BucketData() {
  for (const auto& kept : {chunks_, tombstones_, requests_})
    if (kept && !core_->ended) kept->let_go();
}

Producer BucketData::producer(std::shared_ptr<Producer::Impl>& kept, ProducerOptions options) {
  if (kept) return Producer(kept);
  options.buffer_bytes = std::numeric_limits<std::size_t>::max() / 2;
  options.delivery_timeout = core_->limit(timeout_);
  options.create_topics = false;
  kept = std::make_shared<Producer::Impl>(core_, std::move(options));
  enlist(*core_, core_->producers, kept) ? kept->start() : kept->abandon();
  return Producer(kept);
}

Pending<Published> BucketData::publish(std::int32_t partition, ChunkKey chunk, std::string_view bytes) {
  return producer(chunks_, {.batch_bytes = 1})
      .publish(topic_, {.key = chunk_key(chunk), .value = bytes, .partition = partition});
}

// A repeated tombstone is harmless. So these producers are not idempotent, and take no place at the node.

void BucketData::erase(const std::vector<Tombstone>& tombstones, const Done<void>& done) {
  if (tombstones.empty()) return done({});
  publish_tombstones(producer(tombstones_, {.idempotent = false}), topic_, tombstones, on_loop(core_, done));
}

void BucketData::request_compaction(const std::set<std::int32_t>& partitions, const Done<void>& done) {
  if (partitions.empty()) return done({});
  std::vector<Tombstone> requests;
  for (const std::int32_t partition : partitions) requests.push_back({partition, std::string(kCompactNowKey)});
  // A request must end its batch, so it shares none with other tombstones.
  publish_tombstones(producer(requests_, {.idempotent = false}), topic_, requests, on_loop(core_, done));
}

}  // namespace sluice::objects
