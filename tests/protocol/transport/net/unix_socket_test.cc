#include "protocol/transport/net/unix_socket.h"

#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <optional>

#include "tests/protocol/transport/net/drive.h"

namespace sluice::broker {
namespace {

class UnixSocket : public ::testing::Test {
 protected:
  UnixSocket() { std::filesystem::create_directories(deep_); }
  ~UnixSocket() override { std::filesystem::remove_all(root_); }
  Result<std::unique_ptr<Stream>> connect(const std::string& path) {
    std::optional<Result<std::unique_ptr<Stream>>> outcome;
    connect_unix(loop_, path, [&](auto stream) { outcome = std::move(stream); });
    EXPECT_FALSE(outcome);
    EXPECT_TRUE(drive_until(loop_, [&] { return outcome.has_value(); }));
    return std::move(outcome.value());
  }

  EventLoop loop_;
  const std::string root_ = ::testing::TempDir() + "sluice_unix_" + std::to_string(::getpid());
  const std::string deep_ = root_ + "/" + std::string(150, 'd');
};

TEST_F(UnixSocket, TheOwnerIsServedUnderAShortAndALongPath) {
  for (const std::string& directory : {root_, deep_}) {
    auto listener = listen_unix(loop_, directory, "s");
    ASSERT_TRUE(listener) << listener.error().message;
    struct stat file{};
    ASSERT_EQ(::stat((directory + "/s").c_str(), &file), 0);
    EXPECT_EQ(file.st_mode & 0777, 0600U);
    std::unique_ptr<Stream> accepted;
    (*listener)->start([&](std::unique_ptr<Stream> stream) { accepted = std::move(stream); });
    const auto client = connect(directory + "/s");
    ASSERT_TRUE(client) << client.error().message;
    ASSERT_TRUE(drive_until(loop_, [&] { return accepted != nullptr; }));
    EXPECT_TRUE(accepted->owner() && accepted->local() && (*client)->local());
    EXPECT_FALSE((*client)->owner());
    (*client)->write({SharedBytes::copy_of(as_bytes("hello"))}, [](const auto&) {});
    std::vector<std::byte> space(100);
    std::size_t size = 0;
    accepted->read_some(space, [&](const Result<std::size_t>& got) { size = got.value(); });
    EXPECT_TRUE(drive_until(loop_, [&] { return size == 5; }));
    listener->reset();
    EXPECT_FALSE(std::filesystem::exists(directory + "/s"));
    EXPECT_EQ(connect(directory + "/s").error().code, Errc::not_found);
  }
}

TEST_F(UnixSocket, ASocketThatACrashLeftIsReplacedAndAnotherFileIsNot) {
  ASSERT_EQ(::mknod((root_ + "/s").c_str(), S_IFSOCK | 0600, 0), 0);
  EXPECT_EQ(connect(root_ + "/s").error().code, Errc::not_found);
  const auto listener = listen_unix(loop_, root_, "s");
  EXPECT_TRUE(listener && connect(root_ + "/s"));
  std::ofstream(root_ + "/file") << "data";
  EXPECT_EQ(listen_unix(loop_, root_, "file").error().code, Errc::in_use);
  EXPECT_EQ(std::filesystem::file_size(root_ + "/file"), 4U);
}

}  // namespace
}  // namespace sluice::broker
