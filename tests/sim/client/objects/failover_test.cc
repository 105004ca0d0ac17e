// Transfers in a cluster.
#include <gtest/gtest.h>

#include "protocol/platform/object_row.h"
#include "tests/sim/client/objects/yard.h"

namespace sluice::images::sim {
namespace {

// A node that hands its leadership over lets a partition join a subscription without a position.
TEST(ObjectFailover, ADownloadKeepsItsStartUntilALeaderIsReady) {
  Yard yard(1, 3);
  const std::string bytes = content_of(1);
  ASSERT_TRUE(yard.await([&] { return yard.bucket.put("file", bytes); }));
  for (std::size_t round = 0; round < 6; ++round) {
    std::vector<Pending<std::string>> reads;
    auto& node = *yard.nodes[round % 3];
    for (; reads.size() < 200; yard.scheduler.run_for(100us)) {
      if (reads.size() == 30) node.stop();
      reads.push_back(yard.bucket.get("file", {.catch_up = false}));
    }
    yard.run_until([&] { return node.is_on() ? "the node does not stop" : ""; });
    node.boot();
    for (const auto& read : reads) {
      yard.run_until([&] { return read.ready() ? "" : "a read has no outcome"; });
      const auto outcome = read.get();
      ASSERT_TRUE(outcome == bytes) << "round " << round << ": " << outcome.error_or({}).message;
    }
    yard.run_until([&] { return yard.lack_of_cluster(); });
  }
  EXPECT_EQ(yard.promises.violation(), "");
}

// The reader's node lacks the chunk, as a deposed leader does until its election timeout ends.
TEST(ObjectFailover, AReaderWaitsForAChunkUntilItsTimeout) {
  Yard yard(1, 3);
  ASSERT_TRUE(yard.await([&] { return yard.bucket.put("file", "bytes"); }));
  ObjectRow row = *decode_object_row(yard.bucket.rows({object_key("file")}).at(0).value);
  row.extents.at(0).offset = row.extents.at(0).last_offset += 1'000;
  ASSERT_TRUE(yard.await([&] { return yard.bucket.write_rows({{object_key("file"), encode_object_row(row)}}); }));
  const Bucket patient = yard.client.objects(std::string(kImageBucket), {.timeout = 20s});
  const auto read = patient.get("file");
  yard.scheduler.run_for(19s);
  EXPECT_FALSE(read.ready());
  yard.run_until([&] { return read.ready() ? "" : "the read has no outcome"; });
  EXPECT_EQ(read.get().error_or({}).code, ErrorCode::corrupt);
}

TEST(ObjectClocks, ASlowWriterLeavesTheTrashItsHour) {
  Yard yard(1, 1);
  std::vector<OwnerId> owners;
  const Client client = yard.new_client(owners);
  const Bucket slow = client.objects(std::string(kImageBucket), yard.options);
  yard.newest_runtime().clock().set_wall_skew(-50h);
  for (const char* const bytes : {"old", "newer"}) ASSERT_TRUE(yard.await([&] { return slow.put("file", bytes); }));
  EXPECT_EQ(yard.await([&] { return yard.bucket.collect(); }).value().waiting_bytes, 3U);
}

TEST(ObjectsInACluster, HaveSmallerChunksAndAsFewExtents) {
  Yard yard(1, 3);
  const Bucket bucket = yard.client.objects("large", {.reserved_chunks = 1, .max_extents = 2});
  std::string bytes;
  while (bytes.size() < 700'000) bytes += std::to_string(bytes.size());
  ASSERT_TRUE(yard.await([&] { return bucket.put("file", bytes); }));
  EXPECT_TRUE(yard.await([&] { return bucket.get("file"); }) == bytes);
  const ObjectReader reader = *yard.await([&] { return bucket.read("file"); });
  EXPECT_EQ(yard.await([&] { return reader.next(); })->bytes.size(), 128U << 10);
}

// A deposed leader of the index shows the removal later than the data shows the loss of the chunks.
TEST(ObjectFailover, AMissingChunkIsNoDamageIfTheIndexLags) {
  Yard yard(1, 3);
  ASSERT_TRUE(yard.await([&] { return yard.bucket.put("file", "bytes"); }));
  ObjectRow row = *decode_object_row(yard.bucket.rows({object_key("file")}).at(0).value);
  row.upload.assign(32, 'f');
  ASSERT_TRUE(yard.await([&] { return yard.bucket.write_rows({{object_key("file"), encode_object_row(row)}}); }));
  const auto damaged = yard.bucket.get("file");
  yard.run_until([&] { return damaged.ready() ? "" : "the first read has no outcome"; });
  EXPECT_EQ(damaged.get().error_or({}).code, ErrorCode::corrupt);
  const auto read = yard.bucket.get("file");
  yard.scheduler.run_for(600ms);
  ASSERT_TRUE(yard.await([&] { return yard.bucket.remove("file"); }));
  yard.run_until([&] { return read.ready() ? "" : "the read has no outcome"; });
  EXPECT_EQ(read.get().error_or({}).code, ErrorCode::not_found);
}

}  // namespace
}  // namespace sluice::images::sim
