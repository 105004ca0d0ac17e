// A broker and two clients for the tests of transactions.
#pragma once

#include <gtest/gtest.h>
#include <sluice/testing.h>
#include <sluice/transactions.h>

#include <initializer_list>
#include <thread>

namespace sluice::transaction_tests {

using namespace std::chrono_literals;
using Values = std::vector<std::string>;

class TransactionsFixture : public ::testing::Test {
 protected:
  TransactionsFixture() {
    (void)*client_.admin().create_topic({.name = "in", .partitions = 2}).get();
    (void)*client_.admin().create_topic({.name = "out", .partitions = 1}).get();
  }
  Client connect() {
    return *broker_.connect({.reconnect_least = 1ms, .reconnect_most = 20ms, .log = [](auto, auto) {}});
  }
  void input(std::initializer_list<std::string_view> values, std::int32_t partition = 0) {
    for (const auto value : values) producer_.send("in", {.value = value, .partition = partition}).value();
    producer_.flush().get().value();
  }
  /// The committed values of `out`. It waits for transactions that are open there.
  Values output() {
    const std::int64_t end = producer_.publish("out", {}).get()->offset;
    Values values;
    const Subscriber reader = *other_.subscribe({.topics = {"out"}, .from = Position::start()}).get();
    for (const Record& record : reader.records(20s)) {
      if (record.offset == end) return values;
      if (record.value) values.emplace_back(*record.value);
    }
    return {"a transaction stays open"};
  }
  /// Waits until the broker has this value, committed or not.
  void await_stored(std::string_view value) {
    const Subscriber reader =
        *other_.subscribe({.topics = {"out"}, .from = Position::start(), .uncommitted = true}).get();
    for (const Record& record : reader.records(20s))
      if (record.value == value) return;
    FAIL() << value << " is not stored";
  }
  static bool eventually(const std::function<bool()>& condition) {
    for (int turn = 0; turn < 30'000 && !condition(); ++turn) std::this_thread::sleep_for(1ms);
    return condition();
  }
  static std::string_view outcome(const Pending<void>& call) {
    const Result<void> done = call.get();
    return done ? "done" : error_name(done.error().code);
  }

  testing::Broker broker_;
  Client client_ = connect(), other_ = connect();
  Producer producer_ = other_.producer();
};

}  // namespace sluice::transaction_tests
