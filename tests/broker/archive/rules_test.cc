// The pure rules of the archive, and its encryption. tests/sim/archive runs the whole.
#include <gtest/gtest.h>

#include <filesystem>

#include "broker/archive/list_rules.h"
#include "broker/archive/retention.h"
#include "storage/objects/folder_store.h"

namespace sluice::broker::archive {
namespace {

struct Lists : testing::Test {
  Lists() {
    for (const std::int64_t base : {0, 10, 20})
      rules.append(list, {{base == 0 ? ObjectKind::chunk : ObjectKind::pack, 1, 1, 100},
                          0,
                          100,
                          Offset(base),
                          Offset(base + 10),
                          0,
                          {},
                          LeaderEpoch(3)});
  }
  std::size_t fitted(LeaderEpoch epoch = LeaderEpoch(3)) {
    rules.fit(list, [epoch](Offset) { return epoch; });
    return list.extents.size();
  }

  storage::LogState log{Offset(0), Offset(40), {{Offset(0), 400}}};
  ArchiveOptions options;
  ListRules rules{log, options, 1};
  BatchList list;
};

TEST_F(Lists, DropExtentsBelowTheStart) {
  log.start_offset = Offset(15);
  EXPECT_EQ(fitted(), 2U);
}

TEST_F(Lists, BeginAnewIfTheirOffsetsWereUsedAgain) { EXPECT_EQ(fitted(LeaderEpoch(9)), 0U); }

TEST_F(Lists, BeginAnewIfAChunkWouldReplacePacksThatHaveAPurgedTombstone) {
  log.compaction.purged_below = Offset(25);
  EXPECT_EQ(fitted(), 3U);
  rules.cut(list, list.chunks());
  EXPECT_TRUE(list.empty());
}

TEST_F(Lists, LoseCompactedRecordsAfterTheKeptDays) {
  log.compaction.clean_end = Offset(30);
  EXPECT_FALSE(rules.is_renewal_due(list));
  rules.now_ms += 14 * options.day().count();
  EXPECT_TRUE(rules.is_renewal_due(list));
}

TEST_F(Lists, WithAGapAreDamaged) {
  Part part;
  part.partitions[{}].list = list;
  EXPECT_TRUE(decode_part(encode_part(part)));
  part.partitions[{}].list.extents[1].base = Offset(11);
  EXPECT_FALSE(decode_part(encode_part(part)));
}

std::vector<ManifestName> kept_of(std::uint64_t rounds, Millis every, std::uint64_t exact_rounds = UINT64_MAX) {
  std::vector<ManifestName> kept;
  for (std::uint64_t round = 1; round <= rounds; ++round) {
    kept.push_back({"", round, static_cast<std::int64_t>(round) * every.count(), 0,
                    round <= exact_rounds ? PointKind::exact : PointKind::mixed});
    kept = decide_retention(kept, {}).kept;
  }
  return kept;
}

TEST(Points, OfAMonthLeaveAnHourADayAndTwoWeeks) {
  const auto kept = kept_of(30 * 288 - 1, std::chrono::minutes(5));
  EXPECT_EQ(kept.size(), 12U + 23 + 13);
  EXPECT_EQ(kept.front().round, 16U * 288);
}

TEST(Points, OutlastAClockThatRaces) { EXPECT_EQ(kept_of(100, std::chrono::years(1)).size(), 24U); }

TEST(Points, OutlastRoundsThatFollowWithinSeconds) { EXPECT_EQ(kept_of(100, Millis(500)).size(), 100U); }

TEST(Points, IncludeTheNewestExactOne) { EXPECT_EQ(kept_of(100, std::chrono::days(1), 2).front().round, 2U); }

TEST(SealedObjects, NoticeEachCutAndExchange) {
  std::string folder = testing::TempDir() + "objects-XXXXXX";
  ASSERT_NE(::mkdtemp(folder.data()), nullptr);
  const auto store = storage::make_folder_store(folder);
  SeededRandom random(1);
  storage::SealedObjects objects(*store, "secret", random);
  storage::ObjectBuffer read;
  for (const std::size_t size : {0U, 1U, 256U << 10, (512U << 10) + 1}) {
    const std::string content(size, 'x');
    ASSERT_TRUE(objects.put("a/b", as_bytes(content)) && objects.get("a/b", size, read));
    EXPECT_TRUE(as_text(read.span()) == content);
    std::filesystem::copy_file(folder + "/a/b", folder + "/a/c", std::filesystem::copy_options::overwrite_existing);
    EXPECT_EQ(objects.get("a/c", size, read).error().code, Errc::corrupt);
    std::filesystem::resize_file(folder + "/a/b",
                                 storage::SealedObjects::stored_bytes(size) - 28 - size % 2);  // its last block
    EXPECT_EQ(objects.get("a/b", size, read).error().code, Errc::corrupt);
  }
  EXPECT_EQ(objects.get("a/d", 1, read).error().code, Errc::not_found);
  std::filesystem::remove_all(folder);
  EXPECT_EQ(objects.get("a/b", 1, read).error().code, Errc::config) << "a missing folder says nothing of its objects";
}

}  // namespace
}  // namespace sluice::broker::archive
