// The log writer on a pipe. Lines stay in order. None is lost while the
// pipe has a reader, and the writer never waits when there is none.
#include "protocol/transport/process/log_writer.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <memory>
#include <regex>
#include <thread>
#include <vector>

namespace sluice::broker {
namespace {

class Log : public ::testing::Test {
 protected:
  void SetUp() override {
    ASSERT_EQ(::pipe2(ends_.data(), O_CLOEXEC), 0);
    ASSERT_GE(::fcntl(ends_[1], F_SETPIPE_SZ, 4096), 4096);
  }
  void TearDown() override {
    log_.reset();
    for (const int end : ends_)
      if (end >= 0) ::close(end);
  }
  void start(std::size_t room_bytes) {
    log_ = std::make_unique<LogWriter>(ends_[1], room_bytes);
    ASSERT_TRUE(log_->start());
  }
  /// The next line, without its time.
  std::string next() {
    while (read_.find('\n') == std::string::npos) {
      std::array<char, 4096> some{};
      const ssize_t count = ::read(ends_[0], some.data(), some.size());
      if (count <= 0) return "(end)";
      read_.append(some.data(), static_cast<std::size_t>(count));
    }
    const std::size_t end = read_.find('\n');
    std::string line = read_.substr(0, end);
    read_.erase(0, end + 1);
    static const std::regex kStamp(R"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z )");
    std::smatch time;
    EXPECT_TRUE(std::regex_search(line, time, kStamp, std::regex_constants::match_continuous)) << line;
    return line.substr(std::min<std::size_t>(line.size(), 25));
  }

  std::array<int, 2> ends_{-1, -1};
  std::unique_ptr<LogWriter> log_;
  std::string read_;
};

TEST_F(Log, LinesComeInOrderWithTimeAndLevel) {
  start(1 << 20);
  log_->write(LogLevel::info, "one");
  log_->write(LogLevel::warn, std::string(10'000, 'x'));
  log_->write(LogLevel::error, "three");
  EXPECT_EQ(next(), "info one");
  EXPECT_EQ(next(), "warning " + std::string(10'000, 'x')) << "more than the pipe takes at once";
  EXPECT_EQ(next(), "error three");
}

TEST_F(Log, TheJournalOfSystemdIsToldPriorities) {
  struct stat file{};
  ASSERT_EQ(::fstat(ends_[1], &file), 0);
  ASSERT_EQ(::setenv("JOURNAL_STREAM", (std::to_string(file.st_dev) + ":" + std::to_string(file.st_ino)).c_str(), 1),
            0);
  start(1 << 20);
  ::unsetenv("JOURNAL_STREAM");
  log_->write(LogLevel::warn, "one");
  log_->write(LogLevel::info, "two");
  std::array<char, 4096> some{};
  std::string read;
  while (read.find("two\n") == std::string::npos) {
    const ssize_t count = ::read(ends_[0], some.data(), some.size());
    ASSERT_GT(count, 0);
    read.append(some.data(), static_cast<std::size_t>(count));
  }
  EXPECT_TRUE(std::regex_match(read, std::regex("<4>\\S+ warning one\n<6>\\S+ info two\n"))) << read;
}

TEST_F(Log, NothingIsLostAtTheEnd) {
  start(1 << 20);
  constexpr int kLines = 5'000;
  std::thread reader([this] {
    for (int nth = 0; nth < kLines; ++nth) EXPECT_EQ(next(), "info " + std::to_string(nth));
  });
  for (int nth = 0; nth < kLines; ++nth) log_->write(LogLevel::info, std::to_string(nth));
  log_->finish();
  EXPECT_EQ(log_->dropped_lines(), 0U);
  ::close(std::exchange(ends_[1], -1));  // unwritten lines would be lost here
  reader.join();
}

TEST_F(Log, NobodyWaitsForWhoDoesNotReadAndWhatIsMissingIsCounted) {
  start(10'000);
  const std::string line(1'000, 'x');
  constexpr std::uint64_t kLines = 1'000;
  for (std::uint64_t nth = 0; nth < kLines; ++nth) log_->write(LogLevel::info, line);  // returns although nobody reads
  EXPECT_GT(log_->dropped_lines(), kLines / 2);
  std::uint64_t read = 0, missing = 0;
  while (read + missing < kLines) {
    const std::string said = next();
    if (said == "info " + line) {
      ++read;
      continue;
    }
    ASSERT_TRUE(said.ends_with(" lines of the log are missing before this one: nobody took them in time")) << said;
    missing += std::stoull(said.substr(std::string("warning ").size()));
  }
  EXPECT_EQ(missing, log_->dropped_lines());
  log_->write(LogLevel::info, "again");
  EXPECT_EQ(next(), "info again");
}

TEST_F(Log, EndsThoughNobodyReads) {
  start(100'000);
  for (int nth = 0; nth < 50; ++nth) log_->write(LogLevel::info, std::string(1'000, 'x'));
  log_.reset();  // returns although nobody reads
}

TEST_F(Log, EndsThoughTheReaderIsGone) {
  std::signal(SIGPIPE, SIG_IGN);  // as the process does
  ::close(std::exchange(ends_[0], -1));
  start(1'000);
  log_->write(LogLevel::info, "to nobody");
  log_->finish();
  EXPECT_EQ(log_->dropped_lines(), 1U);
}

}  // namespace
}  // namespace sluice::broker
