// Exactly once: each record `FROM TO CENTS` of the topic `transfers` becomes two entries in the topic `ledger`.
//
//   move_money [BROKER [INSTANCE]]
//
// Start several, and kill them or the broker at any time. The entries always add up to 0, and each transfer is booked
// once. With an INSTANCE, the next process of that name goes on without a pause.
#include <sluice/sluice.h>

#include <iostream>
#include <sstream>

namespace {

void book(const sluice::Record& transfer, sluice::Transaction& out) {
  std::istringstream words{std::string(transfer.value.value_or(""))};
  std::string from, to;
  std::int64_t cents = 0;
  if (!(words >> from >> to >> cents) || cents <= 0) {
    // An exception would bring the record again, for ever.
    return out.send("transfers.refused", {.key = transfer.key, .value = transfer.value});
  }
  out.send("ledger", {.key = from, .value = std::to_string(-cents)});
  out.send("ledger", {.key = to, .value = std::to_string(cents)});
}

}  // namespace

int main(int argc, char** argv) {
  auto client = (argc > 1 ? sluice::Client::connect({.brokers = {argv[1]}}) : sluice::Client::connect()).get();
  if (!client) return std::cerr << client.error() << '\n', 1;
  auto job =
      client->process({.topics = {"transfers"}, .group = "bank", .instance = argc > 2 ? argv[2] : ""}, book).get();
  if (!job) return std::cerr << job.error() << '\n', 1;
  if (auto ended = client->run(); !ended) return std::cerr << ended.error() << '\n', 1;  // waits for SIGTERM
  std::cout << job->statistics().records << " transfers\n";
}
