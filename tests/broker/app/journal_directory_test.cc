// Journals outside their data directory. Only one broker at a time can use them, and only the one that owns them.
#include "broker/app/directory/journal_directory.h"

#include <gtest/gtest.h>

#include "broker/app/node.h"
#include "tests/broker/app/scratch.h"

namespace sluice::broker {
namespace {

class JournalDirectory : public ::testing::Test {
 protected:
  Settings settings(const std::string& data, const std::string& journals) const {
    Settings settings;
    settings.data_dir = scratch_ / data;
    if (!journals.empty()) settings.journal_dir = scratch_ / journals;
    settings.kafka_listen = settings.native_listen = "127.0.0.1:0";
    settings.io_engine = "threads";
    settings.shards = 1;
    settings.journal_file_bytes = 1 << 20;
    settings.journal_capacity_bytes = 4 << 20;
    settings.memory_budget_bytes = 16 << 20;
    settings.disk_min_free_bytes = settings.disk_reserve_bytes = 0;
    return settings;
  }
  /// Starts and stops a node. Returns the error of the start, or an empty one.
  Error run(const std::string& data, const std::string& journals) const {
    Node node(settings(data, journals));
    const auto started = node.start();
    return started ? Error{} : started.error();
  }
  static void expect(const Error& error, Errc code, std::initializer_list<std::string> words) {
    EXPECT_EQ(error.code, code) << error.message;
    for (const std::string& word : words) EXPECT_NE(error.message.find(word), std::string::npos) << error.message;
  }

  Scratch scratch_;
  const std::string owner_ = scratch_ / "journals/journal.owner";
};

TEST_F(JournalDirectory, IsOfOneNodeAtATime) {
  Node first(settings("one", "journals"));
  ASSERT_TRUE(first.start());
  expect(run("two", "journals"), Errc::in_use, {scratch_ / "journals", "--journal-dir"});
  first.stop();
  EXPECT_EQ(run("one", "journals").message, "");
}

TEST_F(JournalDirectory, ANewDataDirectoryDoesNotTakeOverAnothersJournals) {
  ASSERT_EQ(run("one", "journals").message, "");
  const std::string owner = read_text(owner_);
  expect(run("two", "journals"), Errc::corrupt,
         {scratch_ / "two", scratch_ / "journals", owner.substr(0, owner.size() - 1), "--journal-dir"});
  std::filesystem::remove(owner_);  // older versions wrote no such file
  expect(run("two", "journals"), Errc::corrupt, {scratch_ / "two", scratch_ / "journals"});
  EXPECT_EQ(run("two", "others").message, "") << "it is still new";
  EXPECT_EQ(run("one", "journals").message, "") << "nothing was changed";
  EXPECT_EQ(read_text(owner_), owner);
}

TEST_F(JournalDirectory, ADataDirectoryRefusesAnothersJournals) {
  ASSERT_EQ(run("one", "journals").message, "");
  ASSERT_EQ(run("two", "others").message, "");
  std::filesystem::remove(scratch_ / "two/shard-0/journal.id");  // without it, every journal is accepted
  expect(run("two", "journals"), Errc::corrupt, {scratch_ / "two", scratch_ / "journals", owner_});
  EXPECT_EQ(run("one", "journals").message, "");
}

TEST_F(JournalDirectory, OfAnOlderVersionOpensAndGetsItsOwner) {
  ASSERT_EQ(run("one", "journals").message, "");
  const std::string owner = read_text(owner_);
  for (const bool with_id : {true, false}) {
    std::filesystem::remove(owner_);
    if (!with_id) std::filesystem::remove(scratch_ / "one/shard-0/journal.id");
    EXPECT_EQ(run("one", "journals").message, "");
    EXPECT_EQ(read_text(owner_), owner);
  }
}

TEST_F(JournalDirectory, MovesWithItsDataDirectory) {
  ASSERT_EQ(run("one", "journals").message, "");
  std::filesystem::rename(scratch_ / "one", scratch_ / "moved");
  std::filesystem::rename(scratch_ / "journals", scratch_ / "elsewhere");
  EXPECT_EQ(run("moved", "elsewhere").message, "");
}

TEST_F(JournalDirectory, ThatIsNotThereIsNotMadeAnew) {
  ASSERT_EQ(run("one", "journals").message, "");
  std::filesystem::rename(scratch_ / "journals", scratch_ / "unmounted");
  expect(run("one", "journals"), Errc::not_found, {scratch_ / "journals", "mount"});
  EXPECT_FALSE(std::filesystem::exists(scratch_ / "journals"));
  std::filesystem::create_directory(scratch_ / "journals");  // the empty mount point
  expect(run("one", "journals"), Errc::not_found, {scratch_ / "journals", "mount", "backup"});
}

TEST_F(JournalDirectory, ThatIsForgottenInTheSettingsIsAskedFor) {
  ASSERT_EQ(run("one", "journals").message, "");
  for (int nth = 0; nth < 2; ++nth) expect(run("one", ""), Errc::corrupt, {"--journal-dir", "backup"});
  EXPECT_EQ(run("one", "journals").message, "");
}

TEST_F(JournalDirectory, MayBeTheDataDirectoryItself) {
  EXPECT_EQ(run("one", "one").message, "");
  EXPECT_EQ(run("one", "one").message, "");
}

TEST_F(JournalDirectory, WithoutItsNodeFileIsNotNew) {
  ASSERT_EQ(run("one", "").message, "");
  std::filesystem::rename(scratch_ / "one/node.json", scratch_ / "backup");
  expect(run("one", ""), Errc::corrupt, {scratch_ / "one", "node.json", "backup"});
  std::filesystem::rename(scratch_ / "backup", scratch_ / "one/node.json");
  EXPECT_EQ(run("one", "").message, "");
}

}  // namespace
}  // namespace sluice::broker
