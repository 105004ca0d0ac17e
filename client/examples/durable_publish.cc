// Durable publishing: each line of standard input becomes an event, and counts as kept only when it is on disk.
//
//   durable_publish TOPIC [BROKER] < FILE
//
// By default producers are idempotent and wait for acks=all. So retries make no duplicates, and a delivered
// message survives kill -9 and a power failure. The exit status is 1 if any line was not acknowledged.
#include <sluice/sluice.h>

#include <atomic>
#include <iostream>

int main(int argc, char** argv) {
  if (argc < 2) return std::cerr << "usage: durable_publish TOPIC [BROKER] < FILE\n", 2;
  const std::string topic = argv[1];

  auto client = (argc > 2 ? sluice::Client::connect({.brokers = {argv[2]}}) : sluice::Client::connect()).get();
  if (!client) return std::cerr << client.error() << '\n', 1;

  std::atomic<std::uint64_t> kept{0}, failed{0};
  sluice::ProducerOptions options;
  options.compression = sluice::Compression::lz4;
  options.on_delivery = [&](const sluice::DeliveryReport& report) {  // one call for each batch, on the library's thread
    (report.error ? failed : kept) += report.count;
    if (report.error) std::cerr << report.count << " lines: " << *report.error << '\n';
  };
  sluice::Producer producer = client->producer(std::move(options));
  for (std::string line; std::getline(std::cin, line);) {
    // send() waits if the buffer is full. Lines with the same key go to the same partition, in order.
    const std::string key = line.substr(0, line.find(' '));
    if (auto sent = producer.send(topic, {.key = key, .value = line}); !sent) {
      ++failed;
      std::cerr << sent.error() << '\n';
    }
  }
  const sluice::CloseReport left = client->close(std::chrono::seconds(30));
  std::cout << kept << " kept, " << failed << " not, of those " << left.undelivered << " at the close\n";
  return failed == 0 ? 0 : 1;
}
