// Names: a program can declare them before it includes a header,
// and they don't clash with names that programs often have.
namespace sluice {
class Admin;
class Batch;
class Client;
class Invocation;
class Producer;
class Responder;
class Subscriber;
struct ClientOptions;
struct Error;
struct Message;
struct Record;
template <class T>
class Pending;
template <class T>
class Result;
}  // namespace sluice
int topics_of(const sluice::Client& client, sluice::Error& error);

#include <gtest/gtest.h>
#include <sluice/client.h>
#include <sluice/testing.h>

using namespace sluice;

Client client;
struct Config {
  int workers = 3;
};
static_assert(Config{}.workers == 3, "only sluice/config.h has a sluice::Config");
struct Service {
  int port = 80;
};
static_assert(Service{}.port == 80, "only sluice/discovery.h has a sluice::Service");
struct Transaction {
  int cents = 5;
};
static_assert(Transaction{}.cents == 5, "only sluice/transactions.h has a sluice::Transaction");
struct KeyValue {};
struct Processor {};
struct TransactionInfo {};
struct TransactionOptions {};
static_assert(sizeof(KeyValue) + sizeof(Processor) + sizeof(TransactionInfo) + sizeof(TransactionOptions) == 4);
struct Job {};
struct Worker {};
static_assert(sizeof(Job) + sizeof(Worker) == 2, "only sluice/worker.h has a sluice::Job");
namespace detail {
constexpr int kOwn = 1;
}

int topics_of(const sluice::Client& of, sluice::Error& error) {
  auto listed = of.admin().list_topics().get();
  if (listed) return static_cast<int>(listed->size());
  error = listed.error();
  return -1;
}

class NamesTest : public testing::Test {};

TEST_F(NamesTest, AreDeclaredInAdvanceAndDoNotClash) {
  testing::Broker broker;
  auto connected = broker.connect();
  ASSERT_TRUE(connected) << connected.error().text();
  client = *connected;
  ASSERT_TRUE(client.producer().publish("orders", {.value = "one"}).get());
  Error error;
  EXPECT_EQ(topics_of(client, error), detail::kOwn) << error.text();
  client = Client();
}
