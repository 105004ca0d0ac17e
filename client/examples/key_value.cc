// Shared counters in a key-value view. Each line of standard input names a counter, and the program prints its new value.
//
//   key_value TOPIC [BROKER] < FILE
//
// Any number of these programs may run at once. No step is lost or doubled, and no two of them print the same value.
#include <sluice/sluice.h>

#include <cstdlib>
#include <iostream>
#include <string>

static sluice::Result<long long> count(const sluice::KeyValue& counters, const std::string& name) {
  while (true) {
    const auto old = counters.get(name);  // from memory
    const long long next = old ? std::strtoll(old->value.c_str(), nullptr, 10) + 1 : 1;
    const auto set = counters.put_if(name, std::to_string(next), old ? old->revision : sluice::KeyValue::kAbsent).get();
    if (set) return next;
    // After a conflict, the view already has the other program's value.
    if (set.error().code != sluice::ErrorCode::conflict) return set.error();
  }
}

int main(int argc, char** argv) {
  if (argc < 2) return std::cerr << "usage: key_value TOPIC [BROKER] < FILE\n", 2;
  auto client = (argc > 2 ? sluice::Client::connect({.brokers = {argv[2]}}) : sluice::Client::connect()).get();
  if (!client) return std::cerr << client.error() << '\n', 1;

  auto counters = client->key_value(argv[1]).get();  // creates the topic if it is missing
  if (!counters) return std::cerr << counters.error() << '\n', 1;
  for (std::string name; std::getline(std::cin, name);) {
    const auto value = count(*counters, name);
    if (!value) return std::cerr << value.error() << '\n', 1;
    std::cout << name << ' ' << *value << '\n' << std::flush;
  }
}
