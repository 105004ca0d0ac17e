// Fuzzes a whole native session. The client sends HELLO and then the input over a stream in memory. A fake broker
// answers every call at once, delivers to each subscription and invokes the client's services. Nothing may crash, leak
// or hang, and the replies must be frames that can be decoded.

#include <algorithm>
#include <cstdint>
#include <utility>

#include "broker/native/server.h"
#include "protocol/native/headers.h"
#include "tests/broker/connection/fake_broker.h"
#include "tests/sim/net/sim_network.h"

namespace sluice::broker {
namespace {

constexpr std::uint32_t kHandle = 3;

/// The events that the broker's side still has to send for a subscription or a service. Both end with the session.
struct Subscribed {
  SubscriptionSink* sink = nullptr;  ///< null if the subscription ended or did not begin
  std::vector<SeekPart> seeks;
  int deliveries = 4;
};
struct Serving {
  ResponderSink* sink = nullptr;
  std::vector<std::uint32_t> services;
  std::uint64_t last_token = 0, replies = 0;
};

class FuzzedSubscription final : public Subscription {
 public:
  explicit FuzzedSubscription(std::shared_ptr<Subscribed> state) : state_(std::move(state)) {}
  ~FuzzedSubscription() override { state_->sink = nullptr; }
  void start(SubscriptionSink& sink) override { state_->sink = &sink; }
  void add_credit(std::int64_t records, std::int64_t bytes) override {
    CHECK(records >= 0 && bytes >= 0, "credit is only given");
    state_->deliveries = 4;
  }
  void seek(std::vector<SeekPart> parts) override { state_->seeks = std::move(parts); }
  void pause(std::span<const std::uint32_t>) override {}
  void resume(std::span<const std::uint32_t>) override {}
  void room_grew() override {}

 private:
  const std::shared_ptr<Subscribed> state_;
};

class FuzzedResponder final : public Responder {
 public:
  explicit FuzzedResponder(std::shared_ptr<Serving> state) : state_(std::move(state)) {}
  ~FuzzedResponder() override { state_->sink = nullptr; }
  void serve(std::uint32_t service, std::string, std::uint32_t most, UniqueFunction<void(Result<void>)> done) override {
    CHECK(most > 0, "who takes nothing serves nothing");
    state_->services.push_back(service);
    done({});
  }
  void unserve(std::uint32_t service) override { std::erase(state_->services, service); }
  Result<void> reply(std::uint64_t token, RequestReply) override {
    if (token == 0 || token > state_->last_token) return fail(Errc::not_found, "nobody waits for it");
    state_->replies = std::min(state_->replies + 1, state_->last_token);
    return {};
  }
  std::size_t under_way() const override { return state_->last_token - state_->replies; }

 private:
  const std::shared_ptr<Serving> state_;
};

class FuzzedBroker {
 public:
  FuzzedBroker() {
    broker.add_node(1, "node", 9092);
    broker.add_topic("orders", 2);
    broker.make_responder = [this](ResponderSink& sink) {
      auto state = std::make_shared<Serving>();
      state->sink = &sink;
      serving_.push_back(state);
      return std::make_unique<FuzzedResponder>(std::move(state));
    };
  }

  /// Answers all pending calls, every third one with an error, and sends
  /// the remaining events. Returns whether there was anything to do.
  bool answer_all();

  FakeBroker broker;

 private:
  std::optional<Error> error() {
    if (++count_ % 3 != 0) return std::nullopt;
    return Error{count_ % 2 == 0 ? Errc::not_leader : Errc::timed_out, "fuzzed"};
  }
  template <class Value>
  Result<Value> value_or_error(Value value) {
    if (auto wrong = error()) return fail(*wrong);
    return value;
  }
  Result<SubscribeResult> subscribe();
  bool tell(Subscribed& subscribed);
  bool invoke(Serving& serving);

  std::vector<std::shared_ptr<Subscribed>> subscribed_;
  std::vector<std::shared_ptr<Serving>> serving_;
  int count_ = 0;
};

Result<SubscribeResult> FuzzedBroker::subscribe() {
  if (auto wrong = error()) return fail(*wrong);
  subscribed_.push_back(std::make_shared<Subscribed>());
  SubscribedPartition partition;
  partition.handle = kHandle;
  partition.topic = "orders";
  partition.topic_id.bytes[0] = 1;
  partition.offset = Offset(42);
  SubscribeResult result;
  result.subscription = std::make_unique<FuzzedSubscription>(subscribed_.back());
  result.partitions.push_back(std::move(partition));
  return result;
}

bool FuzzedBroker::tell(Subscribed& subscribed) {
  bool told = false;
  if (subscribed.sink != nullptr && !subscribed.seeks.empty()) {
    std::vector<SeekResult> results;
    for (const SeekPart& part : std::exchange(subscribed.seeks, {}))
      results.push_back({part.handle, part.generation, Offset(7), error()});
    subscribed.sink->sought(std::move(results));
    told = true;
  }
  if (subscribed.sink != nullptr && subscribed.deliveries > 0 && subscribed.sink->room() > 0) {
    --subscribed.deliveries;
    Delivery delivery;
    delivery.handle = kHandle;
    delivery.batches.push_back(SharedBytes::copy_of(as_bytes("a batch, for all that the session knows")));
    delivery.bytes = delivery.batches.front().size();
    subscribed.sink->deliver(std::move(delivery));
    if (subscribed.sink != nullptr) subscribed.sink->delivered();
    told = true;
  }
  return told;
}

bool FuzzedBroker::invoke(Serving& serving) {
  if (serving.sink == nullptr || serving.services.empty() || serving.last_token >= 8) return false;
  const SharedBytes body = SharedBytes::copy_of(as_bytes("how much?"));
  if (serving.sink->takes(body.size()) != ResponderSink::Takes::yes) return false;
  serving.sink->invoke({.service = serving.services.front(),
                        .token = ++serving.last_token,
                        .left = Millis(1000),
                        .headers = {},
                        .body = body});
  return true;
}

bool FuzzedBroker::answer_all() {
  bool any = false;
  const auto each = [&](auto& questions, auto make) {
    while (!questions.empty()) {
      any = true;
      auto question = std::move(questions.front());
      questions.pop_front();
      question.done(make(question.request));
    }
  };
  const auto with_errors = [&](auto results) {
    for (auto& result : results) result.error = error();
    return results;
  };
  const auto done_or_error = [&](std::size_t size) {
    std::vector<Result<void>> results(size);
    for (auto& result : results)
      if (auto wrong = error()) result = fail(*wrong);
    return results;
  };
  each(broker.produces, [&](auto& r) { return with_errors(std::vector<ProducePartResult>(r.parts.size())); });
  each(broker.offsets, [&](auto& r) { return with_errors(std::vector<ListOffsetsResult>(r.parts.size())); });
  each(broker.fake_topics.creates, [&](auto& r) { return with_errors(std::vector<CreateTopicResult>(r.size())); });
  each(broker.fake_topics.deletes, [&](auto& r) { return with_errors(std::vector<DeleteTopicResult>(r.size())); });
  each(broker.fake_topics.growths, [&](auto& r) { return done_or_error(r.size()); });
  each(broker.fake_topics.alterations, [&](auto& r) { return done_or_error(r.size()); });
  each(broker.fake_topics.record_deletions,
       [&](auto& r) { return with_errors(std::vector<DeleteRecordsResult>(r.size())); });
  each(broker.descriptions, [&](auto& r) { return with_errors(std::vector<PartitionDescription>(r.size())); });
  each(broker.identities, [&](auto&) { return value_or_error(ProducerIdentity{ProducerId(1), 0}); });
  each(broker.requests, [&](auto&) { return value_or_error(RequestReply{}); });
  each(broker.subscribes, [&](auto&) { return subscribe(); });
  for (std::size_t i = 0; i < subscribed_.size(); ++i) any |= tell(*subscribed_[i]);
  for (std::size_t i = 0; i < serving_.size(); ++i) any |= invoke(*serving_[i]);
  if (any && count_ % 5 == 0) broker.tell_layout_changed();
  return any;
}

/// The client's side: sends HELLO and then the input in pieces, and checks that the received bytes are frames.
class Client {
 public:
  Client(std::unique_ptr<Stream> stream, ByteSpan input) : stream_(std::move(stream)), left_(input) {
    native::pb::Hello hello;
    hello.set_min_version(native::kProtocolVersion);
    hello.set_max_version(native::kProtocolVersion);
    hello.set_client_name("fuzzed");
    stream_->write(native::encode_frame(native::FrameKind::hello, 1, hello), [this](const Result<void>& written) {
      if (written) send();
    });
    read();
  }

 private:
  void send() {
    const std::size_t size = std::min<std::size_t>(left_.size(), 1000);
    if (size == 0) return;
    const SharedBytes piece = SharedBytes::copy_of(left_.first(size));
    left_ = left_.subspan(size);
    stream_->write({piece}, [this](const Result<void>& written) {
      if (written) send();
    });
  }
  void read() {
    stream_->read_some(buffer_, [this](const Result<std::size_t>& size) {
      if (!size || *size == 0) return;
      frames_.feed(ByteSpan(buffer_).first(*size));
      auto bytes = frames_.next();
      for (; bytes && *bytes; bytes = frames_.next()) {
        const auto frame = native::parse_frame(**bytes);
        CHECK(frame && native::kind_name(frame->kind) != "", "the node sends frames");
      }
      CHECK(bytes, "the node sends whole frames");
      read();
    });
  }
  std::unique_ptr<Stream> stream_;
  ByteSpan left_;
  std::vector<std::byte> buffer_ = std::vector<std::byte>(4096);
  native::FrameReader frames_{64U << 20};
};

void run(ByteSpan input) {
  sim::SimScheduler scheduler;
  sim::SimNetwork network(scheduler, input.size());
  sim::SimClock clock(scheduler, 1);
  FuzzedBroker broker;
  NativeSettings settings;
  settings.max_requests_in_flight = 4;
  settings.max_subscriptions = 3;
  std::shared_ptr<ConnectionMemory> memory;
  const auto wake_soon = [&] { clock.call_after(Nanos(1), [&] { memory->wake(clock.steady()); }); };
  memory = std::make_shared<ConnectionMemory>(8U << 20, 8U << 20, ConnectionMemory::Events{wake_soon});
  NativeServer server(broker.broker, clock, memory, settings);
  auto listener = network.listen(1, "node");
  const int port = listener->port();
  server.listen(std::move(listener));
  std::unique_ptr<Client> client;
  network.connect(2, "node", port, [&](Result<std::unique_ptr<Stream>> stream) {
    if (stream) client = std::make_unique<Client>(std::move(*stream), input);
  });
  do scheduler.run_for(std::chrono::seconds(1));
  while (broker.answer_all());
}

}  // namespace
}  // namespace sluice::broker

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  sluice::broker::run(sluice::ByteSpan(reinterpret_cast<const std::byte*>(data), size));
  return 0;
}
