// The CPU time that libsluice needs in a client, for a million messages that are produced
// with their delivery results, or consumed. sdk_rdkafka.cc does the same with librdkafka.
//
//   bench_sdk --port P --mode produce|consume [--topic T] [--messages N] [--batch-kib N] [--linger-ms N]
//
// The modes batches, records, handler and awaited consume as a member of a new group, each in its way.
// Each message's value begins with its number, which is verified. The
// program prints one line of JSON with the CPU seconds of all its threads.
// The mode put_if prints the median latencies of a publish and of a conditional write instead.
#include <fmt/format.h>
#include <sluice/client.h>
#include <sluice/key_value.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <cstring>

#include "bench/kafka_client.h"
#include "bench/sdk.h"
#include "bench/sluice_calls.h"

namespace {

using namespace sluice;
namespace bench = sluice::bench;
using bench::end;
using bench::wanted;

std::uint64_t produce(const Client& client, const bench::SdkLoad& load) {
  std::atomic<std::uint64_t> delivered{0};
  ProducerOptions options;
  options.batch_bytes = load.batch_bytes;
  options.linger = std::chrono::milliseconds(load.linger_ms);
  options.on_delivery = [&](const DeliveryReport& report) {
    if (report.error) end(*report.error);
    std::uint64_t due = delivered.load(std::memory_order_relaxed);
    for (const std::uint64_t tag : report.tags)
      if (tag != due++) bench::void_run("a delivery result is missing");
    delivered.store(due, std::memory_order_relaxed);
  };
  Producer producer = client.producer(std::move(options));
  std::string value(bench::kSdkValue, 'v');
  for (std::uint64_t i = 0; i < load.messages; ++i) {
    std::memcpy(value.data(), &i, sizeof i);
    if (auto sent = producer.send(load.topic, {.value = value}, i); !sent) end(sent.error());
  }
  if (auto flushed = producer.flush().get(); !flushed) end(flushed.error());
  if (delivered != load.messages) bench::void_run("not every message has a result");
  return producer.statistics().batches;
}

void poll_batches(const Subscriber& subscriber, const bench::SdkLoad& load) {
  for (std::uint64_t next = 0; next < load.messages;) {
    const Batch batch = wanted(subscriber.poll(std::chrono::seconds(10)));
    if (batch.empty()) bench::void_run("nothing came for 10 s");
    for (const Record& record : batch) bench::verify_value(*record.value, next++);
  }
}

/// With `awaits`, it makes the calls of a coroutine.
void loop_over_records(const Subscriber& subscriber, const bench::SdkLoad& load, bool awaits) {
  std::uint64_t next = 0;
  do {
    for (const Record& record : subscriber.records(std::chrono::seconds(awaits ? 0 : 10))) {
      bench::verify_value(*record.value, next++);
      if (next == load.messages) return;
    }
  } while (awaits && subscriber.wait().get());
  bench::void_run("the records have ended early");
}

void handle_records(const Client& client, SubscribeOptions options, const bench::SdkLoad& load) {
  options.on_record = [&client, &load, next = std::uint64_t{0}](const Record& record) mutable -> Result<void> {
    bench::verify_value(*record.value, next++);
    if (next == load.messages) client.stop();
    return {};
  };
  wanted(client.subscribe(std::move(options)).get());
  if (const auto ran = client.run(); !ran) end(ran.error());
}

void consume(const Client& client, const bench::SdkLoad& load) {
  SubscribeOptions options{.topics = {load.topic}, .from = Position::start()};
  if (load.mode != "consume") options.group = fmt::format("{}-{}", load.mode, getpid());
  if (load.mode == "handler") return handle_records(client, std::move(options), load);
  const Subscriber subscriber = wanted(client.subscribe(std::move(options)).get());
  if (load.mode == "records" || load.mode == "awaited")
    return loop_over_records(subscriber, load, load.mode == "awaited");
  poll_batches(subscriber, load);
}

/// The two kinds of writes take turns, so that both meet the same disk. The publishing client has no view.
void compare_put_if(const Client& publisher, const Client& viewer, const bench::SdkLoad& load) {
  constexpr int kTurn = 100;
  const std::string plain = load.topic + "-plain", value(bench::kSdkValue, 'v');
  wanted(publisher.admin()
             .create_topic({.name = plain, .partitions = 1, .settings = {{"cleanup.policy", "compact"}}})
             .get());
  const Producer producer = publisher.producer();
  const KeyValue view = wanted(viewer.key_value(load.topic).get());
  std::int64_t revision = wanted(view.put("key", value).get());
  const auto take_turn = [](std::vector<double>& times_us, const auto& write) {
    for (int nth = 0; nth < kTurn; ++nth) {
      const auto begin = std::chrono::steady_clock::now();
      write();
      times_us.push_back(std::chrono::duration<double, std::micro>(std::chrono::steady_clock::now() - begin).count());
    }
  };
  std::vector<double> publish_us, put_if_us;
  do {
    take_turn(publish_us, [&] { wanted(producer.publish(plain, {.key = "key", .value = value}).get()); });
    take_turn(put_if_us, [&] { revision = wanted(view.put_if("key", value, revision).get()); });
  } while (put_if_us.size() < load.messages);
  std::ranges::sort(publish_us);
  std::ranges::sort(put_if_us);
  const std::size_t median = put_if_us.size() / 2;
  fmt::print("{{\"publish_us\": {:.1f}, \"put_if_us\": {:.1f}}}\n", publish_us[median], put_if_us[median]);
}

}  // namespace

int main(int argc, char** argv) {
  const bench::SdkLoad load = bench::sdk_load(argc, argv);
  const ClientOptions options{.brokers = {fmt::format("127.0.0.1:{}", load.port)}};
  const Client client = wanted(Client::connect(options).get());
  if (load.mode == "put_if") {
    compare_put_if(client, wanted(Client::connect(options).get()), load);
    return 0;
  }
  std::uint64_t batches = 0;
  if (load.produces)
    batches = produce(client, load);
  else
    consume(client, load);
  bench::print_sdk(batches, "");
  std::_Exit(0);
}
