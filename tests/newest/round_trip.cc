// A user's program. It publishes a record, reads it back, and prints it: round_trip CONNECTION_STRING
#include <sluice/client.h>

#include <chrono>
#include <iostream>

namespace {

int fail(const sluice::Error& error) {
  std::cerr << error.text() << '\n';
  return 1;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  auto client = sluice::Client::connect({.brokers = {argv[1]}}).get();
  if (!client) return fail(client.error());
  auto stored = client->producer().publish("greetings", {.value = "hello"}).get();
  if (!stored) return fail(stored.error());
  auto reader = client->subscribe({.topics = {"greetings"}, .from = sluice::Position::start()}).get();
  if (!reader) return fail(reader.error());
  for (const sluice::Record& record : reader->records(std::chrono::minutes(1))) {
    std::cout << record.value.value_or("") << '\n';
    return 0;
  }
  return 1;
}
