// A release's libsluice in the trial of a growing cluster. ../access_programs.py describes the parameters and the output.
#include <sluice/client.h>

#include <cstdint>
#include <cstdlib>
#include <iostream>
#include <string>
#include <thread>

namespace {

std::string parameter(const char* name) {
  const char* const value = std::getenv(name);
  return value != nullptr ? value : "";
}

/// Two threads print, so a line is written at once.
void say(const std::string& word, std::string_view text) {
  std::cout << word + " " + std::string(text) + "\n" << std::flush;
}

[[noreturn]] void give_up(const sluice::Error& error) {
  say("error", error.text());
  std::_Exit(1);
}

void produce(const sluice::Producer& producer) {
  for (std::uint64_t nth = 0;; ++nth) {
    const std::string value = parameter("GROUP") + "-" + std::to_string(nth);
    const auto published = producer.publish(parameter("TOPIC"), {.key = value, .value = value}).get();
    if (!published) give_up(published.error());
    say("acknowledged", value);
    std::this_thread::sleep_for(std::chrono::milliseconds(250));
  }
}

}  // namespace

int main() {
  const std::string address = parameter("ADDRESS"), host = address.substr(0, address.find(':'));
  const std::string line =
      "sluice://" + parameter("NAME") + ":" + parameter("SECRET") + "@" + host + "?ca=file:" + parameter("CA");
  const auto client = sluice::Client::connect({.brokers = {line}}).get();
  if (!client) give_up(client.error());
  if (parameter("ROLES").starts_with("produce")) std::thread(produce, client->producer()).detach();

  sluice::SubscribeOptions options;
  options.topics = {parameter("TOPIC")};
  options.group = parameter("GROUP");
  options.from = sluice::Position::start();
  const auto member = client->subscribe(std::move(options)).get();
  if (!member) give_up(member.error());
  while (true) {
    const auto batch = member->poll(std::chrono::seconds(1));
    if (!batch) give_up(batch.error());
    for (const sluice::Record& record : *batch) say("consumed", record.value.value_or(""));
  }
}
