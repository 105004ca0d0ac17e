// Request and reply: a service that returns prices, and a caller.
// Any number of services and callers may share a subject.
//
//   request_reply [BROKER]
//
// Every call has a deadline. Its error tells whether nobody serves the
// subject, all services are busy, or the service itself reports an error.
#include <sluice/sluice.h>

#include <iostream>
#include <map>

int main(int argc, char** argv) {
  auto client = (argc > 1 ? sluice::Client::connect({.brokers = {argv[1]}}) : sluice::Client::connect()).get();
  if (!client) return std::cerr << client.error() << '\n', 1;

  const std::map<std::string, std::string, std::less<>> prices = {{"apples", "2.40"}, {"pears", "3.10"}};
  auto service = client
                     ->serve({.subject = "price", .max_in_flight = 16},
                             [&prices](sluice::Invocation invocation) {  // may also be kept and answered later
                               const auto found = prices.find(invocation.body());
                               if (found == prices.end()) return invocation.fail(404, "no such fruit");
                               invocation.reply(found->second, {{"currency", "EUR"}});
                             })
                     .get();
  if (!service) return std::cerr << service.error() << '\n', 1;

  for (const char* fruit : {"apples", "pears", "unicorns"}) {
    auto reply = client->request({.subject = "price", .body = fruit}, std::chrono::seconds(2)).get();
    if (reply)
      std::cout << fruit << ": " << reply->body << ' ' << reply->headers.at(0).value << '\n';
    else if (reply.error().code == sluice::ErrorCode::service_error)
      std::cout << fruit << ": " << reply.error().service_code << ' ' << reply.error().message << '\n';
    else
      return std::cerr << reply.error() << '\n', 1;
  }
  (void)service->close().get();
  auto nobody = client->request({.subject = "price", .body = "apples"}, std::chrono::seconds(2)).get();
  std::cout << "after the close: " << (nobody ? nobody->body : std::string(error_name(nobody.error().code))) << '\n';
  return 0;
}
