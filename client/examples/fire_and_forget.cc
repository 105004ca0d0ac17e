// Fire and forget: publishes events that nobody needs after a restart to a memory topic, without waiting for anything.
//
//   fire_and_forget [BROKER] [COUNT]
//
// send() never blocks here. Acknowledgements are off, and a full buffer drops the oldest messages and counts them.
#include <sluice/sluice.h>

#include <cstdlib>
#include <iostream>

int main(int argc, char** argv) {
  const int count = argc > 2 ? std::atoi(argv[2]) : 100'000;

  auto client = (argc > 1 ? sluice::Client::connect({.brokers = {argv[1]}}) : sluice::Client::connect()).get();
  if (!client) return std::cerr << client.error() << '\n', 1;
  auto made = client->admin().create_topic({.name = "prices", .settings = {{"storage", "memory"}}}).get();
  if (!made && made.error().code != sluice::ErrorCode::topic_exists) return std::cerr << made.error() << '\n', 1;

  sluice::ProducerOptions options;
  options.acks = sluice::Acks::none;
  options.when_full = sluice::WhenFull::drop_oldest;
  sluice::Producer producer = client->producer(std::move(options));
  for (int i = 0; i < count; ++i) {
    const std::string cents = std::to_string(1000 + i % 500);
    if (auto sent = producer.send("prices", {.key = "apples", .value = cents}); !sent)
      return std::cerr << sent.error() << '\n', 1;
  }
  // Without this flush, the end of the program would drop the messages in the buffer.
  if (auto out = producer.flush().get(); !out) std::cerr << out.error() << '\n';
  const sluice::ProducerStatistics counts = producer.statistics();
  std::cout << counts.sent << " sent, " << counts.dropped << " dropped, " << counts.failed << " failed\n";
  return 0;
}
