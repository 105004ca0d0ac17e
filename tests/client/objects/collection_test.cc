// Garbage goes, and nothing else does. The tests age rows instead of waiting.
#include "tests/client/objects/bucket_fixture.h"

namespace sluice {
namespace {

using Garbage = BucketTest;

TEST_F(Garbage, TheTrashWaitsAnHourAndThenAPutEmptiesIt) {
  must(bucket_.put("a", kText));
  const std::string trash = trash_key(row("object/a").upload);
  must(bucket_.remove("a"));
  age(trash, 50min);
  EXPECT_EQ(other_.collect().get()->waiting_bytes, 26U);
  EXPECT_EQ(other_.usage().get()->trash_bytes, 26U);
  EXPECT_EQ(chunks(), 7U);
  age(trash, 10min);
  must(other_.put("b", "1"));
  EXPECT_EQ(chunks(), 1U);
  EXPECT_FALSE(index().get(trash));
}

TEST_F(Garbage, AnUploadIsAbandonedAfterADay) {
  const std::string key = upload_key(paused(kText).id());
  age(key, 23h);
  EXPECT_EQ(other_.collect({.trash_wait = 0ms}).get()->open_uploads, 1U);
  age(key, 1h);
  EXPECT_EQ(other_.collect().get()->abandoned_uploads, 1U);
  EXPECT_EQ(other_.collect(kNow).get()->freed_bytes, 26U);
}

TEST_F(Garbage, AStalledWriterCannotFinishAndItsLateChunksAreSwept) {
  must(bucket_.put("kept", kText));
  const Upload stalled = *bucket_.upload().get();
  must(other_.collect(kNow));
  must(stalled.write("12345678"));
  EXPECT_EQ(outcome(stalled.finish("a")), "not_found");
  const Upload open = *bucket_.upload().get();
  must(open.write("1234"));
  ASSERT_TRUE(eventually([this] { return chunks() == 10; }));
  EXPECT_EQ(other_.collect().get()->stray_chunks, 2U);
  EXPECT_EQ(other_.collect().get()->stray_chunks, 0U);
  EXPECT_EQ(chunks(), 8U);
}

TEST_F(Garbage, AStrayChunkWithinAnExtentIsSwept) {
  const Upload upload = paused("1234");
  publish(row(upload_key(upload.id())).partition, std::string(32, 'f') + "/0", "????");
  must(upload.write("5678"));
  must(upload.finish("a"));
  ASSERT_EQ(row("object/a").extents.size(), 1U);
  EXPECT_EQ(other_.collect().get()->stray_chunks, 1U);
  EXPECT_EQ(chunks(), 2U);
}

TEST_F(Garbage, ASweepReadsNoListedChunksAndOtherRecordsOnce) {
  must(client_.objects("b").put("a", std::string(2 << 20, 'x')));
  must(other_.collect());
  EXPECT_LT(second_.statistics().bytes_received, 100'000U);
  publish(0, "foreign", std::string(500'000, 'x'));
  for (int round = 0; round < 2; ++round) must(other_.collect());
  EXPECT_LT(second_.statistics().bytes_received, 700'000U);
}

TEST_F(Garbage, AnUnreadableRowKeepsItsChunksUntilItIsRemoved) {
  must(bucket_.put("a", kText));
  must(index().put("object/a", "v=2"));
  EXPECT_EQ(content("a"), "corrupt");
  EXPECT_EQ(other_.collect(kNow).get()->unreadable_rows, 1U);
  EXPECT_EQ(chunks(), 7U);
  must(other_.remove("a"));
  EXPECT_EQ(other_.collect().get()->stray_chunks, 7U);
}

TEST_F(Garbage, APieceOfCollectionIsBounded) {
  must(bucket_.put("a", kText));
  edit_row("object/a", [](ObjectRow& row) { row.reserved = 17'000; });
  must(bucket_.remove("a"));
  EXPECT_EQ(other_.collect({.trash_wait = 0ms, .all = false}).get()->removed, 0U);
  EXPECT_EQ(admin_.topic_usage({kData}).get()->at(0).records, 7U + 8192U);
  EXPECT_EQ(other_.collect(kNow).get()->freed_bytes, 26U);
  EXPECT_EQ(index().entries().size() + chunks(), 0U);
}

TEST_F(Garbage, AnExpiredObjectIsAbsent) {
  must(buckets_.create({"b", {.ttl = 1h}}));
  EXPECT_EQ(bucket_.put("kept", "1", {.expires = false}).get()->expires_ms, 0);
  const ObjectInfo stored = *other_.resume(paused(kText).id()).get()->finish("a").get();
  EXPECT_EQ(stored.expires_ms - stored.stored_ms, 3'600'000);
  const auto expire = [](ObjectRow& row) { row.expires_ms = 1; };
  edit_row("object/a", expire);
  EXPECT_EQ(content("a"), "not_found");
  EXPECT_EQ(other_.list().get()->size(), 1U);
  must(bucket_.put("a", kText, {.revision = Bucket::kAbsent}));
  edit_row("object/a", expire);
  EXPECT_EQ(other_.collect(kNow).get()->expired_objects, 1U);
  EXPECT_EQ(chunks(), 1U);
}

TEST_F(Garbage, AFullBucketNamesItsGarbageAndGetsItsSpaceBack) {
  const Bucket bucket = client_.objects("b", {.limits = {.max_bytes = 3 << 20}});
  const std::string bytes(2 << 20, 'x');
  must(bucket.put("a", bytes));
  EXPECT_EQ(bucket.usage().get()->garbage_bytes, 0U);
  must(bucket.remove("a"));
  const Error full = bucket.put("b", bytes).get().error();
  EXPECT_NE(full.message.find("2.0 MiB of it is garbage"), std::string::npos) << full.message;
  const Upload upload = *bucket.upload().get();
  (void)upload.write(bytes).get();
  EXPECT_EQ(outcome(upload.pause()), "no_space");
  EXPECT_EQ(full.message.find("--idle"), std::string::npos);
  EXPECT_NE(upload.pause().get().error().message.find("--idle"), std::string::npos);
  must(upload.abort());
  must(bucket.collect(kNow));
  ASSERT_TRUE(eventually([&] { return bucket.usage().get()->bucket.used_bytes < 10'000; }));
  EXPECT_EQ(outcome(bucket.put("b", bytes)), "done");
}

TEST_F(Garbage, AFullIndexAllowsRemovals) {
  const Bucket tight = open(client_, {.max_index_bytes = 1});
  must(tight.put("a", kText));
  EXPECT_EQ(outcome(tight.put("b", kText)), "limit_reached");
  must(tight.remove("a"));
  must(tight.collect(kNow));
  EXPECT_EQ(outcome(tight.put("b", kText)), "done");
}

}  // namespace
}  // namespace sluice
