// Event sourcing with a conditional append: an account is the sum of its bookings, and must never be overdrawn.
//
//   publish_if ACCOUNT AMOUNT [BROKER]
//
// The program decides on the bookings that it has read. The broker stores the new one only if the account has no later
// booking. So several programs can book at once, without a lock.
#include <sluice/sluice.h>

#include <cstdlib>
#include <iostream>
#include <string>

using namespace std::chrono_literals;

static long long amount_of(std::string_view text) { return std::strtoll(std::string(text).c_str(), nullptr, 10); }
static int failed(const sluice::Error& error) { return std::cerr << error << '\n', 1; }

int main(int argc, char** argv) {
  if (argc < 3) return std::cerr << "usage: publish_if ACCOUNT AMOUNT [BROKER]\n", 2;
  const std::string account = argv[1], amount = argv[2];
  auto client = (argc > 3 ? sluice::Client::connect({.brokers = {argv[3]}}) : sluice::Client::connect()).get();
  if (!client) return failed(client.error());
  auto made =
      client->admin().create_topic({.name = "bookings", .partitions = 1, .settings = {{"retention.ms", "-1"}}}).get();
  if (!made && made.error().code != sluice::ErrorCode::topic_exists) return failed(made.error());
  auto bookings =
      client->subscribe({.topics = {"bookings"}, .from = sluice::Position::start(), .empty_batches = true}).get();
  if (!bookings) return failed(bookings.error());
  const sluice::Producer producer = client->producer();

  long long balance = 0;
  const sluice::PartitionPosition start = bookings->positions().at(0);
  std::int64_t position = start.position;
  for (bool caught_up = position >= start.high_watermark;; caught_up = false) {
    while (!caught_up) {
      const auto batch = bookings->poll(1s);
      if (!batch) return failed(batch.error());
      for (const sluice::Record& record : *batch)
        if (record.key == account) balance += amount_of(record.value.value_or(""));
      if (const auto extent = batch->extent()) {
        position = extent->to;
        caught_up = extent->caught_up;
      }
    }
    if (balance + amount_of(amount) < 0) return std::cout << account << " has only " << balance << '\n', 1;
    const auto booked = producer.publish_if("bookings", {.key = account, .value = amount}, position).get();
    if (booked) return std::cout << account << " has " << balance + amount_of(amount) << '\n', 0;
    if (booked.error().code != sluice::ErrorCode::conflict) return failed(booked.error());
  }
}
