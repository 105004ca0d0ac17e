// A fixture with a broker, and a client whose warnings a test can count.
#pragma once

#include <gtest/gtest.h>
#include <sluice/sluice.h>
#include <sluice/testing.h>

#include <algorithm>
#include <mutex>

namespace sluice {

class LoggedClient : public ::testing::Test {
  std::mutex mutex_;
  std::vector<std::string> lines_;

 protected:
  decltype(ClientOptions::log) log() {
    return [this](LogLevel level, std::string_view line) {
      const std::lock_guard lock(mutex_);
      if (level >= LogLevel::warn) lines_.emplace_back(line);
    };
  }
  /// It first lets the client finish what it was asked to do.
  std::ptrdiff_t lines_with(std::string_view words) {
    EXPECT_TRUE(client_.admin().ping().get());
    const std::lock_guard lock(mutex_);
    return std::ranges::count_if(lines_, [&](const std::string& line) { return line.find(words) != line.npos; });
  }
  bool comes_true(const std::function<bool()>& condition) {
    const auto limit = std::chrono::steady_clock::now() + std::chrono::seconds(60);
    while (!condition())
      if (!client_.admin().ping().get() || std::chrono::steady_clock::now() > limit) return false;
    return true;
  }
  Batch first_batch(const std::string& topic) {
    return *client_.subscribe({.topics = {topic}, .from = Position::start()}).get()->poll(std::chrono::seconds(60));
  }

  testing::Broker broker_;
  Client client_ = *broker_.connect({.log = log()});
  Producer producer_ = client_.producer();
};

}  // namespace sluice
