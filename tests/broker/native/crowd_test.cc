// Connections of both protocols that share a small amount of memory. Requests arrive whole or
// in pieces, and requests and answers come in any order. Every connection must get its answers,
// and the memory must stay within its limit. Clients send nothing more until all answers have
// arrived, so that no stuck connection is rescued by the next request of an idle one.
#include <gtest/gtest.h>

#include <algorithm>

#include "broker/kafka/server.h"
#include "protocol/base/byte_sizes.h"
#include "tests/broker/kafka/harness.h"
#include "tests/broker/native/harness.h"
#include "tests/sim/seeds/asked_seeds.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kRequestsMemory = 256 * kKiB, kMostPayload = 60 * kKiB;
constexpr int kOfEach = 10, kRounds = 6, kOtherTopics = 100;
constexpr std::size_t kMostAtOnce = 3;
constexpr Nanos kStep = std::chrono::milliseconds(1), kPatience = std::chrono::seconds(60);

KafkaSettings kafka_settings() {
  KafkaSettings settings;
  settings.max_request_bytes = 2 * kMostPayload;
  settings.max_requests_memory = kRequestsMemory;
  settings.max_replies_memory = 64 * kKiB;
  return settings;
}

class Crowd {
 public:
  explicit Crowd(std::uint64_t seed)
      : scheduler_(sim::TieBreak::seeded, seed), network_(scheduler_, seed), random_(seed) {
    broker_.add_node(1, "broker", 9092);
    broker_.add_topic("t", 1);
    for (int nth = 0; nth < kOtherTopics; ++nth) broker_.add_topic(fmt::format("other-{}", nth), 3);
    kafka_.emplace(broker_, clock_, server_random_, kafka_settings());
    native_.emplace(broker_, clock_, kafka_->shared_memory());
    kafka_port_ = serve(*kafka_);
    native_port_ = serve(*native_);
    for (int nth = 0; nth < kOfEach; ++nth) {
      kafka_clients_.push_back(connect<TestClient>(kafka_port_));
      native_clients_.push_back(connect<NativeClient>(native_port_));
      native_clients_.back()->greet();
    }
  }

  /// Returns the violation, or "".
  std::string run() {
    for (int round = 0; round < kRounds; ++round) {
      send_all();
      const SteadyTime began = clock_.steady();
      while (!all_answered()) {
        if (clock_.steady() - began > kPatience)
          return fmt::format("round {}: some wait for ever, {} of the broker's", round, broker_.produces.size());
        step();
      }
    }
    if (kafka_->stats().connections_failed + native_->stats().connections_failed > 0) return "a connection failed";
    scheduler_.run_for(std::chrono::seconds(1));
    if (most_ > kRequestsMemory + 4 * kMostPayload) return fmt::format("{} bytes were held", most_);
    if (kafka_->memory().anybody_waits()) return "somebody waits for nothing";
    return {};
  }

 private:
  template <class Server>
  int serve(Server& server) {
    auto listener = network_.listen(kServerOwner, "broker");
    const int port = listener->port();
    server.listen(std::move(listener));
    return port;
  }
  template <class Client>
  std::unique_ptr<Client> connect(int port) {
    std::unique_ptr<Client> client;
    network_.connect(kClientOwner, "broker", port, [&](Result<std::unique_ptr<Stream>> stream) {
      if (stream) client = std::make_unique<Client>(scheduler_, std::move(*stream));
    });
    scheduler_.run_for(std::chrono::seconds(1));
    CHECK(client != nullptr);
    return client;
  }

  std::vector<std::byte> some_batch() {
    const std::size_t size = random_.below(3) == 0 ? kMostPayload : 1 + random_.below(kMostPayload);
    return batch_of(std::string(size, 'x'));
  }
  /// Every client sends some requests, in any order. A few clients send none.
  void send_all() {
    for (int nth = 0; nth < kOfEach; ++nth) {
      send_some(*kafka_clients_[at(nth)]);
      send_some(*native_clients_[at(nth)]);
    }
  }
  static std::size_t at(int nth) { return static_cast<std::size_t>(nth); }
  template <class Client>
  void send_some(Client& client) {
    if (random_.below(4) == 0) client.stop_reading();
    for (auto left = random_.below(kMostAtOnce + 1); left > 0; --left) {
      ++sent_;
      if (random_.below(4) == 0)
        ask_for_all(client);
      else
        produce(client);
    }
  }
  void ask_for_all(TestClient& client) { client.send(static_cast<std::int32_t>(sent_), 1, kafka::MetadataRequest{}); }
  void ask_for_all(NativeClient& client) {
    native::pb::Layout layout;
    layout.set_all(true);
    client.send(native::FrameKind::layout, static_cast<std::uint32_t>(sent_) + 1, layout);
  }
  void produce(TestClient& client) {
    const auto batch = some_batch();
    kafka::ProduceRequest request;
    request.acks = -1;
    request.timeout_ms = 600'000;
    request.topic_data.push_back({"t", {{PartitionIndex(0), batch}}});
    client.send(static_cast<std::int32_t>(sent_), 9, request);
  }
  void produce(NativeClient& client) {
    const auto batch = some_batch();
    native::pb::Publish publish;
    publish.set_acks(native::pb::ACKS_ALL);
    auto& part = *publish.add_parts();
    part.set_topic("t");
    part.set_batch_bytes(static_cast<std::uint32_t>(batch.size()));
    client.send(native::FrameKind::publish, static_cast<std::uint32_t>(sent_) + 1, publish,
                SharedBytes::copy_of(batch));
  }

  std::size_t answered() const {
    std::size_t count = 0;
    for (const auto& client : kafka_clients_) count += client->replies().size();
    for (const auto& client : native_clients_) count += client->answers();
    return count;
  }
  bool all_answered() const { return answered() == sent_; }

  void step() {
    scheduler_.run_for(kStep);
    // No client stops reading for long, because the server closes the connections of clients that do.
    if (random_.below(2) == 0) kafka_clients_[random_.below(kOfEach)]->go_on_reading();
    if (random_.below(2) == 0) native_clients_[random_.below(kOfEach)]->go_on_reading();
    most_ = std::max(most_, kafka_->memory().held().request_bytes);
    if (broker_.produces.empty() || random_.below(3) == 0) return;
    auto& question = broker_.produces[random_.below(broker_.produces.size())];
    std::swap(question, broker_.produces.front());
    FakeBroker::answer(broker_.produces,
                       {{.error = std::nullopt, .base_offset = Offset(0), .log_start_offset = Offset(0)}});
  }

  static constexpr sim::OwnerId kServerOwner = 1001, kClientOwner = 1002;
  sim::SimScheduler scheduler_;
  sim::SimNetwork network_;
  sim::SimClock clock_{scheduler_, kServerOwner};
  SeededRandom random_, server_random_{13};
  FakeBroker broker_;
  std::optional<KafkaServer> kafka_;
  std::optional<NativeServer> native_;
  int kafka_port_ = 0, native_port_ = 0;
  std::vector<std::unique_ptr<TestClient>> kafka_clients_;
  std::vector<std::unique_ptr<NativeClient>> native_clients_;
  std::size_t sent_ = 0, most_ = 0;
};

TEST(ConnectionCrowd, EverybodyGetsOnInALittleMemory) {
  for (const std::uint64_t seed : sim::asked_seeds(60)) EXPECT_EQ(Crowd(seed).run(), "") << "seed " << seed;
}

struct CrowdedListener : ListenerTest {
  static KafkaSettings small() {
    KafkaSettings settings;
    settings.max_requests_memory = 256 * kKiB;
    settings.max_replies_memory = 64 * kKiB;
    return settings;
  }
  CrowdedListener() : ListenerTest(small()) {}
  /// The first `bytes` of a frame whose header announces a much larger size.
  static std::vector<std::byte> half_a_frame(std::size_t bytes) {
    std::vector<std::byte> frame(bytes);
    store_be(frame.data(), std::int32_t{1 << 20});
    return frame;
  }
};

TEST_F(CrowdedListener, HalfReceivedRequestsStayWithinTheBoundAndOthersAreServed) {
  std::vector<std::unique_ptr<TestClient>> slow;
  for (int nth = 0; nth < 40; ++nth) {
    slow.push_back(connect());
    slow.back()->send_bytes(half_a_frame(60 * kKiB));
  }
  scheduler_.run_for(std::chrono::milliseconds(200));
  EXPECT_LE(server_->memory().held().request_bytes, 256 * kKiB + 128 * kKiB);
  auto small = connect();
  EXPECT_FALSE(small->ask<kafka::ApiVersionsResponse>(0, kafka::ApiVersionsRequest{}).api_keys.empty());
  // The clients stopped in the middle of a frame. Within a few seconds their memory goes to the connections that wait,
  // and in the end all of it is free.
  scheduler_.run_for(std::chrono::minutes(10));
  EXPECT_FALSE(server_->memory().anybody_waits());
  for (const auto& client : slow) EXPECT_TRUE(client->ended());
  EXPECT_EQ(server_->stats().connections_failed, slow.size());
  EXPECT_LE(server_->memory().held().request_bytes, 17 * kKiB);
}

}  // namespace
}  // namespace sluice::broker
