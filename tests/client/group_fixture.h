// A topic with four partitions, and the steps of a test of the consumer group 'billing'.
#pragma once

#include <algorithm>
#include <mutex>
#include <set>

#include "tests/client/client_fixture.h"

namespace sluice::client {

using namespace std::chrono_literals;

class ConsumerGroupTest : public ClientTest {
 protected:
  ConsumerGroupTest() { need(client_.admin().create_topic({.name = "orders", .partitions = 4}).get()); }

  void publish(int from, int to, std::optional<std::int32_t> partition = {}) {
    Producer producer = client_.producer({.linger = 60s});  // one batch for each partition, however the threads run
    for (int i = from; i < to; ++i)
      need(producer.send("orders", {.value = std::to_string(i), .partition = partition ? *partition : i % 4}));
    need(producer.flush().get());
  }
  static Subscriber join(const Client& client, SubscribeOptions options = {}) {
    options.topics = {"orders"};
    options.group = "billing";
    options.from = Position::start();
    return need(client.subscribe(std::move(options)).get());
  }
  static std::multiset<int> process(std::vector<Subscriber> members, std::size_t count) {
    std::multiset<int> done;
    const auto poll = [&] {
      for (Subscriber& member : members)
        for (const Record& record : need(member.poll(1ms))) done.insert(std::stoi(std::string(*record.value)));
    };
    const auto limit = std::chrono::steady_clock::now() + 60s;
    while (done.size() < count && std::chrono::steady_clock::now() < limit) poll();
    for (int i = 0; i < 20; ++i) poll();
    return done;
  }
  static std::multiset<int> numbers(int from, int to) {
    std::multiset<int> all;
    for (int i = from; i < to; ++i) all.insert(i);
    return all;
  }
  GroupDescription group() const { return need(client_.admin().describe_group("billing").get()); }
  std::int64_t lag() const {
    std::int64_t lag = 0;
    for (const GroupPartition& partition : group().partitions) lag += partition.lag();
    return lag;
  }
  /// Asks the broker for the group until `holds` returns true.
  template <class Condition>
  bool soon(Condition holds) const {
    const auto limit = std::chrono::steady_clock::now() + 60s;
    while (!holds(group()))
      if (std::chrono::steady_clock::now() > limit) return false;
    return true;
  }
  bool lag_becomes(std::int64_t wanted) const {
    return soon([&](const auto&) { return lag() == wanted; });
  }
  /// Makes a client whose warnings count for warnings().
  Client logging_client() {
    return broker_.client({.log = [this](LogLevel level, std::string_view line) {
      const std::lock_guard lock(log_mutex_);
      if (level >= LogLevel::warn) log_.emplace_back(line);
    }});
  }
  std::ptrdiff_t warnings(std::string_view with) {
    const std::lock_guard lock(log_mutex_);
    return std::ranges::count_if(log_, [&](const std::string& line) { return line.find(with) != std::string::npos; });
  }
  bool warns(std::string_view with) {
    return soon([&](const auto&) { return warnings(with) != 0; });
  }
  /// Polls until a batch with records comes.
  static Batch next(const Subscriber& member) {
    const auto limit = std::chrono::steady_clock::now() + 30s;
    while (std::chrono::steady_clock::now() < limit)
      if (Batch batch = need(member.poll(1s)); !batch.empty()) return batch;
    ADD_FAILURE() << "no record came";
    return {};
  }

 private:
  std::mutex log_mutex_;
  std::vector<std::string> log_;
};

}  // namespace sluice::client
