// Helpers for tests of the whole client: a broker with a client, results that must hold, and a reader of N values.
#pragma once

#include <sluice/client.h>

#include <chrono>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "tests/client/live_broker.h"

namespace sluice::client {

template <class T>
T need(Result<T> result) {
  if (!result) {
    ADD_FAILURE() << result.error().text();
    return T{};
  }
  return std::move(*result);
}
inline void need(Result<void> result) { EXPECT_TRUE(result) << result.error().text(); }

inline std::vector<std::string> read(Subscriber& subscriber, std::size_t count) {
  std::vector<std::string> values;
  const auto limit = std::chrono::steady_clock::now() + std::chrono::seconds(30);
  while (values.size() < count && std::chrono::steady_clock::now() < limit) {
    auto batch = subscriber.poll(std::chrono::seconds(1));
    if (!batch) {
      ADD_FAILURE() << batch.error().text();
      break;
    }
    for (const Record& record : *batch) values.emplace_back(record.value.value_or("(none)"));
  }
  return values;
}

inline bool loses_its_connections(const Client& client) {
  const auto limit = std::chrono::steady_clock::now() + std::chrono::seconds(30);
  while (client.statistics().connections != 0) {
    if (std::chrono::steady_clock::now() > limit) return false;
    std::this_thread::yield();
  }
  return true;
}

class ClientTest : public ::testing::Test {
 protected:
  LiveBroker broker_;
  Client client_ = broker_.client();
};

}  // namespace sluice::client
