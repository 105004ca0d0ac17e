// Publish, then reply: a service that takes orders, and answers each once it is on disk.
//
//   publish_then_reply [BROKER]
//
// The callback of the publish sends the reply, so nothing waits meanwhile.
// Orders that arrive together are written to the disk together.
#include <sluice/sluice.h>

#include <iostream>

int main(int argc, char** argv) {
  auto client = (argc > 1 ? sluice::Client::connect({.brokers = {argv[1]}}) : sluice::Client::connect()).get();
  if (!client) return std::cerr << client.error() << '\n', 1;

  auto take = [producer = client->producer()](sluice::Invocation order) {
    const std::string_view goods = order.body();
    producer.publish("orders.taken", {.value = goods, .headers = {{"source", "example"}}},
                     [order = std::move(order)](sluice::Result<sluice::Published> kept) {
                       if (!kept) return order.fail(503, kept.error().message);
                       order.reply("order " + std::to_string(kept->offset));
                     });
  };
  auto service = client->serve({.subject = "order"}, take).get();
  if (!service) return std::cerr << service.error() << '\n', 1;

  for (const char* goods : {"two apples", "a pear"}) {
    auto reply = client->request({.subject = "order", .body = goods}, std::chrono::seconds(5)).get();
    if (!reply) return std::cerr << reply.error() << '\n', 1;
    std::cout << goods << ": " << reply->body << '\n';
  }
  return 0;
}
