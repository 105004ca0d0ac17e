// These tests write the files of a backup and read them again, whole and damaged.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "client/cli/backup/backup_check.h"
#include "client/cli/backup/backup_partition.h"

namespace sluice::cli {
namespace {

class BackupFiles : public ::testing::Test {
 protected:
  void SetUp() override {
    std::string path = (std::filesystem::temp_directory_path() / "sluice-backup-XXXXXX").string();
    ASSERT_NE(mkdtemp(path.data()), nullptr);
    directory_ = path;
  }
  void TearDown() override { std::filesystem::remove_all(directory_); }

  /// A backup of one topic whose partition begins at offset 120.
  Backup write(std::int64_t records) {
    PartitionWriter writer(directory_, "orders", 0, 120);
    for (std::int64_t nth = 0; nth < records; ++nth) {
      const std::string value = "value " + std::to_string(nth) + std::string(1000, 'x');
      Record record{.offset = 120 + nth, .timestamp_ms = 1000 * nth, .value = value};
      if (nth % 2 != 0) record.key = "";
      EXPECT_FALSE(writer.add(record));
    }
    EXPECT_FALSE(writer.finish());
    Backup backup{"cluster", 1'764'000'000'000, {}, {}};
    backup.topics.push_back({"orders", false, 5000, {{"segment.bytes", "1048576"}}, {writer.written()}});
    return backup;
  }
  static std::string text(const Outcome& outcome) { return outcome ? outcome->what : ""; }
  std::string read(const Backup& backup, std::vector<std::int64_t>* times = nullptr) const {
    ReadMemory memory;
    return text(
        read_partition(directory_, "orders", 0, backup.topics[0].partitions[0], memory, [&](const RecordView& record) {
          if (times != nullptr) times->push_back(record.timestamp_ms);
          EXPECT_EQ(record.key.has_value(), record.offset.value % 2 != 0);
          return true;
        }));
  }

  std::filesystem::path directory_;
};

TEST_F(BackupFiles, RecordsComeBackAtTheirOffsets) {
  const Backup backup = write(1000);
  EXPECT_EQ(backup.topics[0].partitions[0].start, 120);
  EXPECT_EQ(backup.topics[0].partitions[0].end, 1120);
  std::vector<std::int64_t> times;
  EXPECT_EQ(read(backup, &times), "");
  ASSERT_EQ(times.size(), 1000U);
  EXPECT_EQ(times.back(), 999'000);
  EXPECT_TRUE(std::filesystem::exists(directory_ / "orders-0/00000000000000000120.log")) << "as Kafka names it";
  EXPECT_LT(std::filesystem::file_size(directory_ / "orders-0/00000000000000000120.log"), 100'000U);
}

TEST_F(BackupFiles, BeganAnewOnlyWhatFollowsIsThere) {
  PartitionWriter writer(directory_, "orders", 0, 5);
  const std::string large(300'000, 'x');
  EXPECT_FALSE(writer.add({.offset = 5, .value = large}));  // written at once
  EXPECT_FALSE(writer.add({.offset = 6, .value = "a"}));
  EXPECT_FALSE(writer.begin_anew(9));
  EXPECT_FALSE(writer.add({.offset = 9, .value = "b"}));
  EXPECT_FALSE(writer.finish());
  EXPECT_EQ(writer.written().start, 9);
  EXPECT_EQ(writer.written().records(), 1U);
  std::size_t files = 0;
  for (const auto& entry : std::filesystem::directory_iterator(directory_ / "orders-0")) {
    EXPECT_EQ(entry.path().filename(), "00000000000000000009.log");
    ++files;
  }
  EXPECT_EQ(files, 1U);
}

TEST_F(BackupFiles, GapsOfAnyLengthKeepTheOffsets) {
  const std::vector<std::int64_t> offsets{
      7, 8, 20, 3 + kMostFillerOffsets, 4 + kMostFillerOffsets, 5 * kMostFillerOffsets};
  PartitionWriter writer(directory_, "orders", 0, 5);
  for (const std::int64_t offset : offsets) EXPECT_FALSE(writer.add({.offset = offset, .value = "a"}));
  EXPECT_EQ(text(writer.finish()), "");
  std::vector<std::int64_t> found;
  ReadMemory memory;
  const auto note = [&](const RecordView& record) { return found.emplace_back(record.offset.value) >= 0; };
  BackupPartition described = writer.written();
  EXPECT_FALSE(read_partition(directory_, "orders", 0, described, memory, note));
  EXPECT_EQ(found, offsets);
  EXPECT_EQ(described.records(), offsets.size());
  described.gaps = 0;
  EXPECT_TRUE(read_partition(directory_, "orders", 0, described, memory, note)) << "format 1 has no gaps";
}

TEST_F(BackupFiles, EveryDamagedByteIsFound) {
  const Backup backup = write(3);
  const std::filesystem::path path = directory_ / "orders-0/00000000000000000120.log";
  std::string whole;
  {
    std::ifstream file(path, std::ios::binary);
    whole.assign(std::istreambuf_iterator<char>(file), {});
  }
  const auto put = [&](const std::string& bytes) { std::ofstream(path, std::ios::binary | std::ios::trunc) << bytes; };
  for (std::size_t at = 0; at < whole.size(); ++at) {
    std::string damaged = whole;
    damaged[at] = static_cast<char>(damaged[at] ^ 0x10);
    put(damaged);
    EXPECT_NE(read(backup), "") << "byte " << at;
  }
  put(whole.substr(0, whole.size() - 1));
  EXPECT_NE(read(backup), "");
  put(whole + "x");
  EXPECT_NE(read(backup), "");
  std::filesystem::remove(path);
  EXPECT_NE(read(backup).find("No such file"), std::string::npos);
  put(whole);
  EXPECT_EQ(read(backup), "");
}

TEST_F(BackupFiles, TheManifestComesBackAndPicksTopics) {
  Backup backup = write(3);
  backup.topics.push_back({"prices.eu", true, -1, {{"storage", "memory"}}, {{}, {}}});
  ASSERT_FALSE(write_manifest(directory_, backup));
  Backup all, some, none;
  ASSERT_EQ(text(read_manifest(directory_, {}, all)), "");
  ASSERT_EQ(all.topics.size(), 2U);
  EXPECT_EQ(all.cluster_id, "cluster");
  EXPECT_EQ(all.time_ms, backup.time_ms);
  EXPECT_EQ(all.topics[0].retention_ms, 5000);
  EXPECT_EQ(all.topics[0].settings[0].value, "1048576");
  EXPECT_EQ(all.topics[0].partitions[0].crc, backup.topics[0].partitions[0].crc);
  EXPECT_EQ(read(all), "");
  EXPECT_TRUE(all.topics[1].memory);
  EXPECT_EQ(text(read_manifest(directory_, {"prices.*"}, some)), "");
  ASSERT_EQ(some.topics.size(), 1U);
  EXPECT_EQ(some.topics[0].partitions.size(), 2U);
  EXPECT_NE(text(read_manifest(directory_, {"orders", "order"}, none)).find("'order'"), std::string::npos);
}

TEST_F(BackupFiles, AManifestIsNotTrusted) {
  const auto told = [&](const std::string& topics, int format = 1) {
    std::ofstream(directory_ / "manifest.json", std::ios::trunc)
        << R"({"format": )" << format << R"(, "cluster_id": "c", "time_ms": 1, "topics": )" << topics << "}";
    Backup read;
    return text(read_manifest(directory_, {}, read));
  };
  const auto topic = [](const std::string& name, const std::string& partition) {
    return R"({"name": ")" + name + R"(", "storage": "log", "retention_ms": 1, "settings": {}, "partitions": [)" +
           partition + "]}";
  };
  const std::string good = R"({"start": 1, "end": 2, "bytes": 3, "crc32c": "0000000a"})";
  EXPECT_EQ(told("[" + topic("a", good) + "]"), "");
  EXPECT_NE(told("[" + topic("a", good) + "]", 3).find("format 3"), std::string::npos);
  for (const std::string& topics : {std::string("[1]"), std::string("{"), "[" + topic("../a", good) + "]",
                                    "[" + topic("a", "") + "]", "[" + topic("a", good) + "," + topic("a", good) + "]",
                                    "[" + topic("a", R"({"start": 3, "end": 2, "bytes": 3, "crc32c": "a"})") + "]",
                                    "[" + topic("a", R"({"start": -1, "end": 2, "bytes": 3, "crc32c": "a"})") + "]",
                                    "[" + topic("a", R"({"start": 1, "end": 2, "bytes": 3, "crc32c": "x"})") + "]"})
    EXPECT_NE(told(topics).find("is damaged"), std::string::npos) << topics;
  std::filesystem::remove(directory_ / "manifest.json");
  Backup read;
  EXPECT_NE(text(read_manifest(directory_, {}, read)).find("is no backup"), std::string::npos);
}

TEST_F(BackupFiles, TheCheckCountsWhatRetentionWillDelete) {
  const Backup backup = write(100);  // the times are 0 to 99 s, and retention is 5 s
  const Interrupt interrupt;
  Progress progress(false, "checked");
  Crew crew(interrupt, progress);
  const BackupCheck found = check_backup(directory_, backup, 60'000, crew);
  EXPECT_TRUE(found.problems.empty());
  EXPECT_EQ(found.too_old, (std::vector<std::uint64_t>{55}));
}

}  // namespace
}  // namespace sluice::cli
