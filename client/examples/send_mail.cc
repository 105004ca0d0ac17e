// A worker: each record of the topic `mail` is a job, with an address as its value.
//
//   send_mail [BROKER]
//
// Start several, and kill them or the broker at any time. `sluice queue peek mailer --waiting` shows the failed jobs.
#include <sluice/worker.h>

#include <cstdio>
#include <iostream>

namespace {

/// Returns the reason of a failure. Several threads call it at once.
std::optional<std::string> send_mail(std::string_view address) {
  if (address.find('@') == std::string_view::npos) return "no server takes this address";
  std::printf("sent to %s\n", std::string(address).c_str());
  std::fflush(stdout);
  return std::nullopt;
}

}  // namespace

int main(int argc, char** argv) {
  auto client = sluice::Client::connect({.brokers = {argc > 1 ? argv[1] : "127.0.0.1:4150"}}).get();
  if (!client) return std::cerr << client.error().text() << '\n', 1;
  client->stop_on_signals().value();  // after SIGTERM, the running jobs finish
  // clang-format off
  auto worker = client->work({.topics = {"mail"}, .queue = "mailer", .parallel = 8}, [](sluice::Job job) {
    const auto error = send_mail(job.record().value.value_or(""));  // may take hours
    if (error) job.retry(*error);                                   // later; at last the job is dead
    else job.done();
  }).get();
  // clang-format on
  if (!worker) return std::cerr << worker.error().text() << '\n', 1;
  worker->wait();
  std::cout << worker->statistics().done << " sent\n";
  return worker->failure() ? 1 : 0;
}
