// Storing, reading, listing and removing whole objects.
#include "tests/client/objects/bucket_fixture.h"

namespace sluice {
namespace {

using Objects = BucketTest;

TEST_F(Objects, AnotherClientReadsWhatWasPut) {
  const ObjectInfo stored = *bucket_.put("a/ä b", kText).get();
  EXPECT_EQ(stored.size, 26U);
  EXPECT_EQ(stored.digest, kTextDigest);
  EXPECT_EQ(other_.stat("a/ä b").get()->revision, stored.revision);
  EXPECT_EQ(content("a/ä b"), kText);
  EXPECT_EQ(outcome(other_.get("a/ä b", {}, 25)), "too_large");
  EXPECT_EQ(index().entries().size(), 1U);
  must(bucket_.put("empty", ""));
  EXPECT_EQ(content("empty", {.catch_up = false}), "");
  EXPECT_EQ(content("other"), "not_found");
}

TEST_F(Objects, EachChunkIsABatchOfItsOwn) {
  must(bucket_.put("a", kText));
  const Subscriber subscriber =
      *client_.subscribe({.topics = {kData}, .from = Position::start(), .credit_records = 1}).get();
  for (int chunk = 0; chunk < 7; ++chunk) ASSERT_EQ(subscriber.poll(60s)->size(), 1U);
}

TEST_F(Objects, AllRangesAreRightBetweenForeignRecordsAndShortChunks) {
  const Upload upload = paused(kText.substr(0, 4));
  const std::int32_t partition = row(upload_key(upload.id())).partition;
  for (const std::string_view piece : {kText.substr(4, 5), kText.substr(9)}) {
    for (int count = 0; count < 12; ++count) publish(partition, "foreign", "????");
    must(upload.write(piece));
    must(upload.pause());
  }
  must(upload.finish("a"));
  for (std::size_t from = 0; from <= kText.size(); ++from)
    for (const std::size_t length : {0UL, 1UL, 4UL, 13UL, SIZE_MAX})
      ASSERT_EQ(content("a", {from, length}), kText.substr(from, length)) << from << ' ' << length;
  EXPECT_EQ(content("a", {.from = 27}), "offset_out_of_range");
}

TEST_F(Objects, RevisionsAreChecked) {
  const auto first = bucket_.put("a", "1", {.revision = Bucket::kAbsent}).get()->revision;
  EXPECT_EQ(outcome(other_.put("a", "2", {.revision = Bucket::kAbsent})), "conflict");
  const auto second = other_.put("a", "3", {.revision = first}).get()->revision;
  EXPECT_EQ(content("a", {.revision = first}), "conflict");
  EXPECT_EQ(outcome(bucket_.remove("a", first)), "conflict");
  EXPECT_EQ(outcome(bucket_.remove("a", second)), "done");
  EXPECT_EQ(outcome(other_.remove("a")), "not_found");
}

TEST_F(Objects, OneOfManyWritersWinsWhole) {
  std::vector<Pending<ObjectInfo>> puts;
  for (char c = 'a'; c < 'q'; ++c) puts.push_back((c % 2 != 0 ? bucket_ : other_).put("a", std::string(30, c)));
  for (const auto& put : puts) must(put);
  EXPECT_EQ(content("a"), std::string(30, content("a").front()));
  EXPECT_EQ(bucket_.collect(kNow).get()->removed, 15U);
  EXPECT_EQ(chunks(), 8U);
}

TEST_F(Objects, AWrongDigestStoresNothing) {
  EXPECT_EQ(outcome(bucket_.put("a", kText, {.digest = std::string(64, '0')})), "invalid_argument");
  EXPECT_EQ(outcome(bucket_.put("a", "other", {.digest = kTextDigest})), "corrupt");
  EXPECT_EQ(index().entries().size() + chunks(), 0U);
  EXPECT_EQ(outcome(bucket_.put("a", kText, {.digest = kTextDigest})), "done");
}

TEST_F(Objects, ListsComeInPages) {
  for (const char* const name : {"b/2", "a", "b/1", "b/3", "c"}) must(bucket_.put(name, name));
  const auto names = [this](ObjectQuery query) {
    std::string all;
    for (const ObjectInfo& object : *other_.list(std::move(query)).get()) all += object.name + " ";
    return all;
  };
  EXPECT_EQ(names({}), "a b/1 b/2 b/3 c ");
  EXPECT_EQ(names({.prefix = "b/", .limit = 2}), "b/1 b/2 ");
  EXPECT_EQ(names({.prefix = "b/", .after = "b/2"}), "b/3 ");
  EXPECT_EQ(names({.prefix = "c", .after = "a"}), "c ");
}

TEST_F(Objects, NamesAreChecked) {
  for (const char* const name : {"", "a\nb", "\xff"}) EXPECT_EQ(outcome(bucket_.put(name, "")), "invalid_argument");
  EXPECT_EQ(outcome(bucket_.put(std::string(513, 'n'), "")), "too_large");
  EXPECT_EQ(outcome(bucket_.put(std::string(512, 'n'), "")), "done");
  for (const char* const name : {"", "a.b", "*"}) EXPECT_EQ(outcome(client_.objects(name).list()), "invalid_argument");
  EXPECT_EQ(outcome(Client().objects("b").list()), "invalid_argument");
}

TEST_F(Objects, AReaderKeepsItsVersionAndItsPieces) {
  const std::string text(200, 'x');
  must(bucket_.put("a", text));
  const ObjectReader reader = *other_.read("a").get();
  must(bucket_.put("a", "new"));
  std::vector<ObjectPiece> pieces;
  while (pieces.empty() || !pieces.back().last) pieces.push_back(*reader.next().get());
  std::string all;
  for (const ObjectPiece& piece : pieces) all += piece.bytes;
  EXPECT_EQ(all, text);
  EXPECT_EQ(rest_of(reader), "");
}

TEST_F(Objects, AWrongDigestWithholdsTheLastPiece) {
  must(bucket_.put("a", "1234567890"));
  edit_row("object/a", [](ObjectRow& row) { row.digest = kTextDigest; });
  EXPECT_EQ(rest_of(*other_.read("a").get()), "12345678corrupt");
  EXPECT_EQ(content("a", {.check_digest = false}), "1234567890");
}

TEST_F(Objects, AMissingChunkIsAnError) {
  must(bucket_.put("a", kText));
  must(bucket_.put("gone", kText));
  const ObjectReader late = *other_.read("gone").get();
  must(bucket_.remove("gone"));
  const ObjectRow stored = row("object/a");
  publish(stored.partition, chunk_key({stored.upload, 1}), std::nullopt);
  must(bucket_.collect(kNow));
  publish(stored.partition, "sluice:compact-now", std::nullopt);
  const auto is_compacted = [this] {
    const Subscriber all =
        *client_.subscribe({.topics = {kData}, .from = Position::start(), .empty_batches = true}).get();
    std::uint64_t offsets = 0, values = 0;
    const TopicDescription data = *admin_.describe_topic(kData).get();
    for (const auto& partition : data.partitions) offsets += partition.end_offset;
    while (offsets > 0) {
      const Batch batch = *all.poll(60s);
      offsets -= batch.extent()->to - batch.extent()->from;
      for (const Record& record : batch) values += record.value ? 1 : 0;
    }
    return values == 6;
  };
  ASSERT_TRUE(eventually(is_compacted));
  EXPECT_EQ(rest_of(*other_.read("a", {.from = 1}).get()), "bcdcorrupt");
  EXPECT_EQ(content("a", {.from = 8}), kText.substr(8));
  EXPECT_EQ(rest_of(late), "not_found");
}

TEST_F(Objects, ATrimmedChunkIsMissingAlthoughNoRecordFollows) {
  must(bucket_.put("a", "1"));
  must(admin_.alter_topic(kData, {{.name = "cleanup.policy", .value = "compact,delete"}}));
  must(admin_.delete_records({{{kData, row("object/a").partition}}}));
  EXPECT_EQ(content("a"), "corrupt");
}

TEST_F(Objects, ACancelledPieceLeavesNoHole) {
  must(bucket_.put("a", kText));
  const ObjectReader reader = *other_.read("a").get();
  const auto first = reader.next();
  ASSERT_TRUE(eventually([&] { return first.ready(); }));
  first.cancel();
  EXPECT_EQ(rest_of(reader), "cancelled");
}

TEST_F(Objects, TransfersOutlastACrashAndAStop) {
  const std::string text(400, 'x');
  must(bucket_.put("a", text));
  const ObjectReader reader = *other_.read("a").get();
  must(reader.next());
  const Upload upload = *bucket_.upload().get();
  must(upload.write(text));
  broker_.crash();
  second_.stop();
  const auto finished = upload.finish("b");
  ASSERT_TRUE(broker_.start());
  must(finished);
  EXPECT_EQ(rest_of(reader), text.substr(4));
  EXPECT_EQ(content("b"), text);
}

TEST_F(Objects, CallsEndWithTheirClient) {
  must(bucket_.put("a", kText));
  ObjectReader reader = *other_.read("a").get();
  Upload upload = *other_.upload().get();
  broker_.crash();
  const auto piece = reader.next();
  const auto put = other_.put("b", kText);
  const auto written = upload.write(kText);
  second_.close(1ms);
  EXPECT_EQ(outcome(other_.list()), "closed");
  second_ = {}, other_ = {}, reader = {}, upload = {};
  EXPECT_FALSE(piece.get() || put.get() || written.get());
  client_.close(1ms);
}

}  // namespace
}  // namespace sluice
