// A transaction: each line of standard input goes to the topic that its first word names. Readers get all or none.
//
//   printf 'debits ann 5\ncredits bob 5\n' | atomic_publish [BROKER]
#include <sluice/sluice.h>

#include <iostream>

int main(int argc, char** argv) {
  auto client = (argc > 1 ? sluice::Client::connect({.brokers = {argv[1]}}) : sluice::Client::connect()).get();
  if (!client) return std::cerr << client.error() << '\n', 1;
  auto writer = client->transactions({.id = "atomic-publish"}).get();  // fences an earlier run
  if (!writer) return std::cerr << writer.error() << '\n', 1;

  const sluice::Transaction transaction = writer->begin();  // an early return aborts it
  std::size_t count = 0;
  for (std::string line; std::getline(std::cin, line); ++count) {
    const std::size_t space = line.find(' ');
    if (space == std::string::npos) return std::cerr << "line " << count + 1 << " is not TOPIC VALUE\n", 1;
    transaction.send(line.substr(0, space), line.substr(space + 1));
  }
  if (auto done = transaction.commit().get(); !done) return std::cerr << done.error() << '\n', 1;
  std::cout << count << " committed\n";
}
