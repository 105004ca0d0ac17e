#include "storage/io/file_shrinker.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <future>

#include "tests/storage/io/disk_engines.h"

namespace sluice::storage {
namespace {

class Shrinking : public testing::Test {
 protected:
  using Sizes = std::vector<std::uint64_t>;
  static constexpr std::size_t kStep = 64U << 10, kBytes = 4 * kStep + 500;

  Shrinking() { EXPECT_TRUE(replace_file(*make_thread_disk({}), path_, as_bytes(std::string(kBytes, 'x')))); }

  /// Returns the sizes that the steps have left.
  Sizes remove() {
    FileShrinker shrinker(options_);
    const auto disk = make_thread_disk({.shrinker = &shrinker});
    disk->remove(path_, [](const Result<void>& removed) { EXPECT_TRUE(removed); });
    disk->wait();
    EXPECT_FALSE(std::filesystem::exists(path_));
    released_.get_future().wait();
    return sizes_;
  }
  bool is_held() {
    const auto descriptors = [] { return std::distance(std::filesystem::directory_iterator("/proc/self/fd"), {}); };
    FileShrinker shrinker(options_);
    const auto before = descriptors();
    const IoDone held = shrinker.hold(path_, {});
    return descriptors() > before;
  }

  ScratchDirectory directory_;
  const std::string path_ = directory_.path() + "/segment";
  Sizes sizes_;
  std::promise<void> released_;
  ShrinkOptions options_{.step_bytes = kStep, .least_free_bytes = 0, .witness = [this](std::uint64_t size) {
                           size > 0 ? sizes_.push_back(size) : released_.set_value();
                         }};
};

TEST_F(Shrinking, ARemovedFileGoesInSteps) { EXPECT_EQ(remove(), (Sizes{4 * kStep, 3 * kStep, 2 * kStep, kStep})); }

TEST_F(Shrinking, AFileWithAnotherNameStaysWhole) {
  std::filesystem::create_hard_link(path_, path_ + ".backup");
  EXPECT_EQ(remove(), Sizes());
  EXPECT_EQ(std::filesystem::file_size(path_ + ".backup"), kBytes);
}

TEST_F(Shrinking, AFileWithAReaderStaysWhole) {
  std::ifstream reader(path_);
  EXPECT_EQ(remove(), Sizes());
  std::string content;
  reader >> content;
  EXPECT_EQ(content.size(), kBytes);
}

TEST_F(Shrinking, PagesThatAreBeingSentAreNotCut) {
  int ends[2];
  ASSERT_EQ(::pipe(ends), 0);
  const int file = ::open(path_.c_str(), O_RDONLY);
  off_t position = kStep;
  ASSERT_EQ(::splice(file, &position, ends[1], nullptr, 4, 0), 4);
  ::close(file);
  EXPECT_EQ(std::ranges::count(remove(), kStep), 0);
  std::string sent(4, '?');
  EXPECT_EQ(::read(ends[0], sent.data(), sent.size()), 4);
  EXPECT_EQ(sent, "xxxx");
  for (const int end : ends) ::close(end);
}

TEST_F(Shrinking, AFileGoesAtOnceIfSpaceOrDescriptorsAreShort) {
  EXPECT_TRUE(is_held());
  options_.least_free_bytes = std::uint64_t{1} << 62;
  EXPECT_FALSE(is_held());
  options_.least_free_bytes = options_.most_files = 0;
  EXPECT_FALSE(is_held());
}

}  // namespace
}  // namespace sluice::storage
