#include "broker/service/topic_clients.h"

#include <gtest/gtest.h>

namespace sluice::broker {
namespace {

TopicId numbered_topic(std::size_t nth) {
  TopicId id;
  id.bytes[0] = static_cast<std::uint8_t>(nth);
  return id;
}

TEST(TopicClients, KnowsTheRateAndKeepsAClientThatHasGone) {
  TopicClients clients;
  auto connection = std::make_shared<int>();
  Caller writer;
  writer.connection = connection;
  const auto caller = std::make_shared<const Caller>(writer);
  for (int second = 0; second < 5; ++second)
    clients.note(caller, numbered_topic(1), Traffic::produce, 100, std::chrono::seconds(second));
  const auto seen = [&] { return clients.of(numbered_topic(1), std::chrono::seconds(5)).at(0); };
  EXPECT_EQ(std::tuple(seen().bytes, seen().bytes_a_second, seen().connected), std::tuple(500U, 100U, true));
  connection.reset();
  EXPECT_EQ(std::tuple(seen().bytes, seen().bytes_a_second, seen().connected), std::tuple(500U, 0U, false));
}

TEST(TopicClients, ForgetsTheOldestTopicsAndCallers) {
  TopicClients clients;
  const auto caller = std::make_shared<const Caller>();
  for (std::size_t nth = 0; nth <= TopicClients::kTopicsACaller; ++nth)
    clients.note(caller, numbered_topic(nth), Traffic::produce, 1, SteadyTime(nth));
  EXPECT_EQ(clients.of(numbered_topic(0), SteadyTime(99)).size(), 0U);
  for (std::size_t nth = 0; nth < 10 * TopicClients::kMostEnded; ++nth)
    clients.note(std::make_shared<const Caller>(), numbered_topic(0), Traffic::produce, 1, SteadyTime(100 + nth));
  EXPECT_LE(clients.of(numbered_topic(0), SteadyTime(99'999)).size(), 3 * TopicClients::kMostEnded);
  EXPECT_EQ(clients.of(numbered_topic(1), SteadyTime(99'999)).size(), 1U) << "a caller that is still there stays";
}

}  // namespace
}  // namespace sluice::broker
