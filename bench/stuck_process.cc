// Processes one record, sends its output, and then hangs with the transaction open. A benchmark kills it.
//
//   bench_stuck_process ADDRESS INPUT OUTPUT
#include <sluice/transactions.h>
#include <unistd.h>

#include <string>

int main(int count, char** words) {
  if (count != 4) return 2;
  const std::string output = words[3];
  auto client = sluice::Client::connect({.brokers = {words[1]}}).get().value();
  const auto forward_and_hang = [&](const sluice::Record&, sluice::Transaction& out) {
    out.send(output, "held");
    ::pause();
  };
  const auto job = client.process({.topics = {words[2]}, .group = "stuck"}, forward_and_hang).get().value();
  ::pause();
}
