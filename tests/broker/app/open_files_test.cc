#include "protocol/transport/process/open_files.h"

#include <gtest/gtest.h>
#include <sys/resource.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

namespace sluice::broker {
namespace {

TEST(OpenFiles, WhatFitsStays) {
  const OpenFiles wanted{10'000, 1024};
  const OpenFiles fitted = fit_open_files(wanted, 2, wanted.needed(2));
  EXPECT_EQ(fitted.connections, 10'000U);
  EXPECT_EQ(fitted.segment_files, 1024U);
}

TEST(OpenFiles, ALowLimitIsSharedAndNeverPassed) {
  const OpenFiles wanted{10'000, 1024};
  for (const std::uint32_t shards : {1U, 2U, 8U})
    for (const std::uint64_t limit : {1024U, 4096U, 11'000U}) {
      const OpenFiles fitted = fit_open_files(wanted, shards, limit);
      EXPECT_LE(fitted.needed(shards), limit) << shards << " shards";
      EXPECT_GE(fitted.segment_files, 8U);
      EXPECT_GE(fitted.connections, limit / 4) << shards << " shards";
    }
}

TEST(OpenFiles, ServesSomebodyWhateverTheLimit) {
  const OpenFiles fitted = fit_open_files({10'000, 1024}, 4, 10);
  EXPECT_EQ(fitted.connections, 1U);
  EXPECT_EQ(fitted.segment_files, 8U);
}

TEST(OpenFiles, TheSoftLimitIsRaised) {
  rlimit before{};
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &before), 0);
  rlimit low = before;
  low.rlim_cur = 200;
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &low), 0);
  EXPECT_EQ(raise_open_files(150), 200U) << "never lowered";
  EXPECT_EQ(raise_open_files(300), std::min<rlim_t>(300, before.rlim_max));
  EXPECT_EQ(raise_open_files(RLIM_INFINITY), before.rlim_max);
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &before), 0);
}

/// The number of descriptors that the process's table has room for, as the kernel reports it.
std::uint64_t table_size() {
  std::ifstream status("/proc/self/status");
  for (std::string word; status >> word;) {
    std::uint64_t size = 0;
    if (word == "FDSize:" && status >> size) return size;
  }
  return 0;
}

std::size_t open_descriptors() {
  using std::filesystem::directory_iterator;
  return static_cast<std::size_t>(std::distance(directory_iterator("/proc/self/fd"), directory_iterator()));
}

TEST(OpenFiles, TheTableIsWidenedAheadAndNothingStaysOpen) {
  rlimit limit{};
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &limit), 0);
  const std::uint64_t wanted = std::min<rlim_t>(limit.rlim_cur, 3000);
  const std::size_t open = open_descriptors();
  widen_descriptor_table(wanted);
  EXPECT_GE(table_size(), wanted);
  EXPECT_EQ(open_descriptors(), open);
  widen_descriptor_table(0);
  EXPECT_EQ(open_descriptors(), open);
}

}  // namespace
}  // namespace sluice::broker
