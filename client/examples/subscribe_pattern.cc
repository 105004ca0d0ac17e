// Subscribing with a pattern: all topics below `orders`, including later ones.
//
//   subscribe_pattern [BROKER] [COUNT]
//
// `*` stands for one token of a topic's name, and `>` for one or more
// at its end. With COUNT the program ends after that many records.
#include <sluice/sluice.h>

#include <cstdlib>
#include <iostream>

int main(int argc, char** argv) {
  const long count = argc > 2 ? std::atol(argv[2]) : -1;

  auto client = (argc > 1 ? sluice::Client::connect({.brokers = {argv[1]}}) : sluice::Client::connect()).get();
  if (!client) return std::cerr << client.error() << '\n', 1;

  sluice::SubscribeOptions options;
  options.topics = {"orders.>"};
  options.from = sluice::Position::start();
  options.on_notice = [](const sluice::SubscriptionNotice& notice) {  // on the library's thread
    using Kind = sluice::SubscriptionNotice::Kind;
    if (notice.kind == Kind::joined) std::cerr << "new: " << notice.partition.topic << '\n';
    if (notice.kind == Kind::reset || notice.kind == Kind::corrupt)  // gaps are always reported
      std::cerr << notice.partition.topic << ": missing from " << notice.from << " to " << notice.to << '\n';
  };
  const auto print = [&client, left = count](const sluice::Record& record) mutable {
    std::cout << record.topic << ' ' << record.partition << ' ' << record.offset << ' '
              << record.value.value_or("(none)") << '\n'
              << std::flush;
    if (--left == 0) client->stop();
  };
  auto subscriber = client->subscribe(std::move(options), print).get();
  if (!subscriber) return std::cerr << subscriber.error() << '\n', 1;
  if (auto ended = client->run(); !ended) return std::cerr << ended.error() << '\n', 1;
  return 0;
}
