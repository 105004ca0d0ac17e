// The life of a bucket, and the format of its rows.
#include <map>

#include "tests/client/objects/bucket_fixture.h"

namespace sluice {
namespace {

TEST_F(BucketTest, IsCreatedChangedListedAndDeleted) {
  must(buckets_.create({.name = "b", .validate_only = true}));
  EXPECT_EQ(content("a"), "unknown_topic");
  EXPECT_EQ(outcome(open(client_, {.create = false}).put("a", "")), "unknown_topic");
  EXPECT_EQ(buckets_.create({"b", {.ttl = 1h}}).get()->max_bytes, 10ULL << 30);
  EXPECT_EQ(outcome(buckets_.create({"b"})), "topic_exists");
  EXPECT_EQ(outcome(buckets_.set("b", {.max_bytes = 0})), "invalid_argument");
  must(buckets_.set("b", {.max_bytes = 5000}));
  must(other_.put("a", kText));
  const BucketInfo listed = buckets_.list().get()->at(0);
  EXPECT_EQ(listed.max_bytes, 5000U);
  EXPECT_EQ(listed.ttl, 1h);
  EXPECT_EQ(listed.used_bytes, bucket_.usage().get()->bucket.used_bytes);
  must(buckets_.remove("b"));
  EXPECT_TRUE(admin_.list_topics().get()->empty());
  EXPECT_EQ(outcome(buckets_.remove("b")), "unknown_topic");
}

TEST_F(BucketTest, ItsTopicsAreOnlyCompactedAndAtLeastHourly) {
  must(buckets_.create({"b"}));
  for (const TopicInfo& topic : *admin_.list_topics({kData, kIndex}).get()) {
    std::map<std::string, std::string> settings;
    for (const Setting& setting : topic.settings) settings[setting.name] = setting.value;
    EXPECT_EQ(settings["cleanup.policy"], "compact");
    EXPECT_EQ(settings["max.compaction.lag.ms"], "3600000");
  }
}

TEST_F(BucketTest, AHalfCreatedOneIsCompleted) {
  must(buckets_.create({"b"}));
  must(admin_.delete_topic(kIndex));
  EXPECT_TRUE(buckets_.list().get()->empty());
  must(buckets_.create({"b", {.max_bytes = 5000}}));
  EXPECT_EQ(buckets_.list().get()->at(0).max_bytes, 5000U);
}

TEST_F(BucketTest, ALostTopicIsNotReplaced) {
  for (const auto& lost : {kIndex, kData}) {
    must(bucket_.put("a", kText));
    must(admin_.delete_topic(lost));
    EXPECT_EQ(outcome(buckets_.create({"b"})), "corrupt");
    EXPECT_EQ(outcome(bucket_.put("b", kText)), "corrupt");
    EXPECT_EQ(admin_.list_topics().get()->size(), 1U);
    must(buckets_.remove("b"));
  }
}

TEST_F(BucketTest, ForeignTopicsAreLeftAlone) {
  for (const bool compacted : {false, true}) {
    must(admin_.create_topic({.name = kData, .compacted = compacted}));
    EXPECT_EQ(outcome(bucket_.put("a", kText)), "name_taken");
    EXPECT_EQ(outcome(buckets_.remove("b")), "name_taken");
    must(admin_.delete_topic(kData));
  }
}

TEST_F(BucketTest, HandlesOutlastItsDeletionButUploadsDoNot) {
  const Upload upload = paused("1234");
  must(bucket_.put("old", std::string(400, 'x')));
  const ObjectReader reader = *other_.read("old").get();
  must(reader.next());
  must(buckets_.remove("b"));
  EXPECT_TRUE(rest_of(reader).ends_with("unknown_topic"));
  EXPECT_EQ(content("old"), "unknown_topic");
  must(bucket_.put("new", kText));
  EXPECT_EQ(outcome(upload.finish("a")), "not_found");
  EXPECT_EQ(content("old"), "not_found");
  EXPECT_EQ(content("new"), kText);
}

TEST(ObjectRows, KeepTheirFormatAndRefuseDamage) {
  const std::string id(32, 'a'), head = "v=1 id=" + id + " part=3 chunk=4 reserved=9 time=5 ";
  const ObjectRow row{id, 3, 4, 9, 5, 6, {{0, 10, 12, 7}, {8, 13, 13, 1}}, "sha256:0", "x part=1"};
  const std::string tail = "expires=6 extents=0:10:12:7,8:13:13:1 digest=sha256:0 note=x part=1";
  EXPECT_EQ(encode_object_row(row), head + tail);
  EXPECT_EQ(decode_object_row(head + "later=1 " + tail), row);
  for (const char* const wrong :
       {"chunk=0", "part=-1", "time=", "id=a", "reserved=1048577", "note=\n", "extents=0:0:0", "extents=0:0:0:0",
        "extents=0:0:0:5", "extents=9:0:0:1", "extents=0:0:0:1,0:1:1:1", "extents=0:1:1:1,1:1:1:1",
        "extents=4294967295:0:0:1", "extents=0:0:9223372036854775807:1"})
    EXPECT_FALSE(decode_object_row(head + wrong)) << wrong;
  EXPECT_EQ(parse_chunk_key(id + "/17")->number, 17U);
  for (const char* const wrong : {"", "/", "/01", "/1x", "-1"}) EXPECT_FALSE(parse_chunk_key(id + wrong)) << wrong;
}

}  // namespace
}  // namespace sluice
