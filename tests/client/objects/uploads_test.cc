// Uploads in pieces: pauses, rivals, refusals and limits.
#include <set>

#include "tests/client/objects/bucket_fixture.h"

namespace sluice {
namespace {

using Uploads = BucketTest;

TEST_F(Uploads, AnotherClientResumes) {
  const Upload upload = *other_.resume(paused(kText.substr(0, 10)).id()).get();
  EXPECT_EQ(upload.size(), 10U);
  EXPECT_EQ(upload.note(), "a note=1");
  must(upload.write(kText.substr(10)));
  EXPECT_EQ(rest_of(*upload.read().get()), kText);
  EXPECT_EQ(upload.finish("a").get()->digest, kTextDigest);
  must(upload.abort());
  EXPECT_EQ(content("a"), kText);
  EXPECT_EQ(outcome(bucket_.resume(upload.id())), "not_found");
  EXPECT_EQ(outcome(upload.finish("b")), "not_found");
}

TEST_F(Uploads, TheSameBucketKeepsTheHashUnlessOthersHaveWritten) {
  const std::string id = paused(kText.substr(0, 10)).id();
  const Upload theirs = *other_.resume(id).get();
  must(theirs.write(kText.substr(10)));
  must(theirs.pause());
  EXPECT_EQ(*bucket_.resume(id).get()->digest().get(), kTextDigest);

  const Upload ours = *bucket_.resume(paused(kText).id()).get();
  must(admin_.delete_topic(kData));
  EXPECT_EQ(*ours.digest().get(), kTextDigest);
}

TEST_F(Uploads, AResumerTakesNewNumbersAndFencesTheFirstWriter) {
  const Upload first = paused("abcd");
  must(first.write("1111"));
  const Upload second = *other_.resume(first.id()).get();
  must(second.write(kText.substr(second.size())));
  must(first.write("2222"));
  EXPECT_EQ(outcome(first.finish("a")), "in_use");
  EXPECT_EQ(outcome(first.abort()), "in_use");
  EXPECT_EQ(bucket_.collect().get()->stray_chunks, 0U);
  must(second.finish("a"));
  EXPECT_EQ(content("a"), kText);
  EXPECT_EQ(chunks(), 7U + 2U);
  EXPECT_EQ(bucket_.collect().get()->stray_chunks, 2U);
  EXPECT_EQ(chunks(), 7U);
}

TEST_F(Uploads, AnAbortOvertakesItsOwnReservation) {
  for (int round = 0; round < 20; ++round) {
    const Upload upload = paused("1");
    const auto written = upload.write(kText);
    for (int delay = 0; delay < round; ++delay) must(admin_.list_topics());
    EXPECT_EQ(outcome(upload.abort()), "done");
    (void)written.get();
  }
  EXPECT_TRUE(index().entries(kUploadRows).empty());
}

TEST_F(Uploads, ARefusedChunkIsNeverTakenForStored) {
  const Upload upload = *client_.objects("b").upload().get();
  must(admin_.alter_topic(kData, {{.name = "max.message.bytes", .value = "2000"}}));
  (void)upload.write(std::string((512 << 10) + 1, 'x')).get();  // only the last chunk fits
  EXPECT_EQ(outcome(upload.finish("a")), "too_large");
  EXPECT_EQ(outcome(upload.finish("a")), "too_large");
  EXPECT_EQ(content("a"), "not_found");
}

TEST_F(Uploads, AWriteWaitsForRoomAndASecondCallEndsTheUpload) {
  const Upload upload = *client_.objects("b", {.chunk_bytes = 1}).upload().get();
  broker_.crash();
  must(upload.write("1"));
  const auto beyond = upload.write(kText);
  EXPECT_EQ(outcome(upload.write("x")), "invalid_argument");
  ASSERT_TRUE(broker_.start());
  EXPECT_EQ(outcome(beyond), "invalid_argument");
  EXPECT_EQ(outcome(upload.finish("a")), "invalid_argument");
}

TEST_F(Uploads, FinishWritesOtherRowsOrNothing) {
  const Upload upload = paused(kText);
  const std::int64_t revision = *other_.write_rows({{"mine", "1"}}).get();
  EXPECT_EQ(outcome(upload.finish("a", {.rows = {{"mine", "2", KeyValue::kAbsent}}})), "conflict");
  EXPECT_EQ(content("a"), "not_found");
  must(upload.finish("a", {.rows = {{"mine", "2", revision}}}));
  EXPECT_EQ(bucket_.rows({.prefix = "mine"}).at(0).value, "2");
  EXPECT_EQ(content("a"), kText);
}

TEST_F(Uploads, OpenUploadsSpreadOverThePartitionsUpToALimit) {
  const Bucket few = open(client_, {.max_uploads = 8});
  std::vector<Pending<Upload>> begun(8);
  for (auto& one : begun) one = few.upload();
  std::set<std::int32_t> partitions;
  for (const auto& one : begun) partitions.insert(row(upload_key(one.get()->id())).partition);
  EXPECT_EQ(partitions.size(), 8U);
  EXPECT_EQ(outcome(few.upload()), "limit_reached");
}

TEST_F(Uploads, AnIdleUploadWithoutBytesMakesRoomAtTheLimit) {
  const Bucket few = open(client_, {.max_uploads = 2});
  const Upload empty = paused(""), begun = paused("a");
  for (const Upload& one : {empty, begun}) age(upload_key(one.id()), 2h);
  EXPECT_EQ(outcome(few.upload()), "done");
  EXPECT_EQ(outcome(few.upload()), "limit_reached");
  EXPECT_EQ(outcome(few.resume(begun.id())), "done");
}

TEST_F(Uploads, SizesAndExtentsAreLimited) {
  const Bucket small = open(client_, {.max_object_bytes = 25});
  EXPECT_EQ(outcome(small.put("a", kText)), "too_large");
  EXPECT_EQ(outcome(small.upload({.expected_size = 26})), "too_large");
  const Upload upload = *small.upload().get();
  must(upload.write(kText.substr(1)));
  EXPECT_EQ(outcome(upload.write("x")), "too_large");
  EXPECT_EQ(outcome(upload.finish("a")), "too_large");
  EXPECT_EQ(outcome(open(client_, {.max_extents = 2}).put("a", kText)), "too_large");
  EXPECT_EQ(outcome(open(client_, {.max_extents = 3}).put("a", kText)), "done");
}

TEST_F(Uploads, AnAnnouncedSizeKeepsItsRoomForAMinute) {
  must(buckets_.create({"b", {.max_bytes = 3 << 20}}));
  const Bucket ours = client_.objects("b"), theirs = second_.objects("b");
  const std::string bytes(2 << 20, 'x');
  const Upload crashed = *ours.upload({.expected_size = bytes.size()}).get();
  const Error full = theirs.put("a", bytes).get().error_or({});
  EXPECT_NE(full.message.find("have claimed the rest"), std::string::npos) << full.message;
  EXPECT_EQ(index().entries(kUploadRows).size(), 1U);
  age(upload_key(crashed.id()), 1min);
  EXPECT_EQ(outcome(theirs.put("a", bytes)), "done");
}

TEST_F(Uploads, RivalsDoNotOverfillTheBucket) {
  must(buckets_.create({"b", {.max_bytes = 5 << 20}}));
  const std::string bytes(2 << 20, 'x');
  std::vector<Pending<ObjectInfo>> puts;
  for (const Client& client : {client_, second_, client_, second_})
    puts.push_back(client.objects("b").put(std::to_string(puts.size()), bytes));
  std::multiset<std::string_view> outcomes;
  for (const auto& put : puts) outcomes.insert(outcome(put));
  EXPECT_EQ(outcomes, (std::multiset<std::string_view>{"done", "done", "no_space", "no_space"}));
}

TEST_F(Uploads, AStreamSeesTheBytesThatCameAfterItsStart) {
  const Bucket small = client_.objects("b", {.limits = {.max_bytes = 2 << 20}});
  const std::string bytes(2 << 20, 'x');
  const Upload stream = *small.upload().get();
  must(small.put("a", bytes));
  EXPECT_EQ(outcome(stream.write(bytes)), "no_space");
}

}  // namespace
}  // namespace sluice
