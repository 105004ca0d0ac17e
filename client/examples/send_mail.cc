// A worker: each record of the topic `mail` is a job, with an address as its value.
//
//   send_mail [BROKER]
//
// Start several, and kill them or the broker at any time. `sluice queue peek mailer --waiting` shows the failed jobs.
#include <sluice/sluice.h>

#include <cstdio>
#include <iostream>

namespace {

/// Several threads call it at once, and it may take hours. An error retries the job later, until it is dead.
sluice::Result<void> send_mail(const sluice::Job& job) {
  const std::string_view address = job.record().value.value_or("");
  if (address.find('@') == std::string_view::npos) return sluice::Error{.message = "no server takes this address"};
  std::printf("sent to %s\n", std::string(address).c_str());
  std::fflush(stdout);
  return {};
}

}  // namespace

int main(int argc, char** argv) {
  auto client = (argc > 1 ? sluice::Client::connect({.brokers = {argv[1]}}) : sluice::Client::connect()).get();
  if (!client) return std::cerr << client.error() << '\n', 1;
  client->stop_on_signals().value();  // already for the jobs that begin before run()
  auto worker = client->work({.topics = {"mail"}, .queue = "mailer", .parallel = 8}, send_mail).get();
  if (!worker) return std::cerr << worker.error() << '\n', 1;
  if (auto ended = client->run(); !ended) return std::cerr << ended.error() << '\n', 1;  // waits for SIGTERM
  std::cout << worker->statistics().done << " sent\n";
}
