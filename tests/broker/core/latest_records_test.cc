#include "broker/core/partition/latest_records.h"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "protocol/base/random.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {
namespace {

using Rows = std::map<std::string, std::string>;

Rows rows_of(const LatestRecords& records, std::string_view prefix = "") {
  Rows rows;
  records.for_each(prefix, "", [&](std::string_view key, const LatestRecord& record) {
    rows[std::string(key)] = std::string(record.value) + "|" + std::to_string(record.headers.size());
    return true;
  });
  return rows;
}

std::vector<std::byte> batch(const std::vector<std::pair<std::string, std::optional<std::string>>>& records,
                             Codec codec = Codec::none) {
  BatchBuilder builder({.codec = codec});
  for (const auto& [key, value] : records)
    builder.add(1000, as_bytes(key), value ? std::optional(as_bytes(*value)) : std::nullopt);
  return builder.build();
}

TEST(LatestRecords, KeepTheLastOfEachKeyAndForgetTheDeletedOnes) {
  LatestRecords records;
  ASSERT_TRUE(records.apply(batch({{"a/1", "x"}, {"b/1", "y"}, {"a/2", ""}})));
  ASSERT_TRUE(records.apply(batch({{"b/1", std::nullopt}, {"a/1", "newer"}, {"c", std::nullopt}}, Codec::lz4)));
  EXPECT_EQ(rows_of(records), (Rows{{"a/1", "newer|0"}, {"a/2", "|0"}}));
  EXPECT_EQ(records.size(), 2U);
  EXPECT_FALSE(records.find("b/1"));
  EXPECT_EQ(records.find("a/1")->value, "newer");
  ASSERT_TRUE(records.apply(batch({{"a/1", std::nullopt}, {"a/2", std::nullopt}})));
  EXPECT_EQ(records.memory_bytes(), 0U);
}

TEST(LatestRecords, HeadersStayWithTheirRecord) {
  BatchBuilder builder({});
  builder.add(1, as_bytes("k"), as_bytes("v"), {{"sluice", "12345678"}});
  LatestRecords records;
  ASSERT_TRUE(records.apply(builder.build()));
  EXPECT_EQ(records.find("k")->value, "v");
  EXPECT_EQ(records.find("k")->headers.substr(records.find("k")->headers.size() - 8), "12345678");
}

TEST(LatestRecords, AreVisitedByPrefixInSlices) {
  LatestRecords records;
  ASSERT_TRUE(records.apply(batch({{"a", "1"}, {"b1", "2"}, {"b2", "3"}, {"b3", "4"}, {"c", "5"}})));
  EXPECT_EQ(rows_of(records, "b").size(), 3U);
  std::vector<std::string> seen;
  const auto one = [&](std::string_view key, const LatestRecord&) {
    seen.emplace_back(key);
    return seen.size() % 2 != 0;
  };
  EXPECT_FALSE(records.for_each("b", "", one));
  EXPECT_TRUE(records.for_each("b", seen.back(), one));
  EXPECT_EQ(seen, (std::vector<std::string>{"b1", "b2", "b3"}));
}

TEST(LatestRecords, ACheckpointHasThemAsTheyWereWhateverIsWrittenMeanwhile) {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    SeededRandom random(seed);
    const auto records = std::make_shared<LatestRecords>();
    const auto write = [&] {
      const std::string key = "key" + std::to_string(random.below(20));
      std::optional<std::string> value;
      if (!random.one_in(3)) value = std::string(random.below(30), static_cast<char>('a' + random.below(26)));
      ASSERT_TRUE(records->apply(batch({{key, value}})));
    };
    for (std::uint64_t i = random.below(30); i > 0; --i) write();
    const Rows expected = rows_of(*records);
    LatestRecords restored;
    {
      LatestSnapshot snapshot(records);
      const std::size_t chunk_bytes = random.below(200);
      while (!snapshot.done()) {
        for (std::uint64_t i = random.below(4); i > 0; --i) write();
        ASSERT_TRUE(restored.restore(snapshot.next(chunk_bytes)));
      }
      EXPECT_EQ(snapshot.kept_bytes(), 0U);
    }
    ASSERT_EQ(rows_of(restored), expected);
    write();  // nobody is told any more
  }
}

TEST(LatestRecords, ADamagedChunkIsAnError) {
  LatestRecords records;
  EXPECT_EQ(records.restore("\x0a\xff").error().code, Errc::malformed);
  EXPECT_FALSE(records.apply(ByteSpan()));
}

}  // namespace
}  // namespace sluice::broker
