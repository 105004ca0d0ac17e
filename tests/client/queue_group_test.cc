// Queue groups as their users have them: whatever becomes of members and their connections, each record comes once.
#include <set>
#include <thread>

#include "tests/client/client_fixture.h"
#include "tests/client/cutting_proxy.h"

namespace sluice::client {
namespace {

using namespace std::chrono_literals;

class QueueGroupTest : public ClientTest {
 protected:
  QueueGroupTest() { proxy_.calm(); }

  static ClientOptions quick() {
    ClientOptions options;
    options.reconnect_least = 1ms;
    options.reconnect_most = 20ms;
    return options;
  }
  void publish(int from, int to, ProducerOptions options = {}) {
    Producer producer = client_.producer(std::move(options));
    for (int i = from; i < to; ++i) need(producer.send("jobs", {.value = std::to_string(i)}));
    need(producer.flush().get());
  }
  static Subscriber join(const Client& client, SubscribeOptions options = {}) {
    options.topics = {"jobs"};
    options.queue_group = "workers";
    return need(client.subscribe(std::move(options)).get());
  }
  /// Polls all until they have so many records together; then nothing more may be there.
  static std::multiset<int> work(std::vector<Subscriber> members, std::size_t count) {
    std::multiset<int> done;
    const auto poll = [&] {
      for (Subscriber& member : members)
        for (const Record& record : need(member.poll(1ms))) done.insert(std::stoi(std::string(*record.value)));
    };
    const auto limit = std::chrono::steady_clock::now() + 60s;
    while (done.size() < count && std::chrono::steady_clock::now() < limit) poll();
    for (int i = 0; i < 20; ++i) poll();
    return done;
  }
  static std::multiset<int> numbers(int from, int to) {
    std::multiset<int> all;
    for (int i = from; i < to; ++i) all.insert(i);
    return all;
  }

  CuttingProxy proxy_{broker_.address(), {}};
};

TEST_F(QueueGroupTest, GoesOnWhereItWasAfterALostConnection) {
  publish(0, 500);
  Client worker = broker_.client(quick(), proxy_.address());
  Subscriber member = join(worker, {.from = Position::start()});
  EXPECT_EQ(work({member}, 500), numbers(0, 500));
  proxy_.cut_all();
  publish(500, 600);
  EXPECT_EQ(work({member}, 100), numbers(500, 600)) << "and nothing again";
  EXPECT_GT(member.statistics().reconnects, 0U);
}

TEST_F(QueueGroupTest, KeepsItsBacklogWhenAConnectionIsLost) {
  need(client_.admin().create_topic({.name = "jobs"}).get());
  Client worker = broker_.client(quick(), proxy_.address());
  Subscriber member = join(worker, {.credit_records = 50});
  publish(0, 1000, {.batch_bytes = 500});
  std::multiset<int> done;
  for (const Record& record : need(member.poll(30s))) done.insert(std::stoi(std::string(*record.value)));
  ASSERT_FALSE(done.empty());
  proxy_.cut_all();
  done.merge(work({member}, 1000 - done.size()));
  EXPECT_EQ(done, numbers(0, 1000));
}

TEST_F(QueueGroupTest, GoesOnWhereItWasAfterTheNodeWasStarted) {
  publish(0, 300);
  Subscriber member = join(client_, {.from = Position::start(), .credit_records = 40});
  std::multiset<int> done;
  for (const Record& record : need(member.poll(30s))) done.insert(std::stoi(std::string(*record.value)));
  broker_.stop();
  broker_.start();
  done.merge(work({member}, 300 - done.size()));
  EXPECT_EQ(done, numbers(0, 300));
}

TEST_F(QueueGroupTest, AMemberThatLeavesGivesBackWhatWasNotPolled) {
  need(client_.admin().create_topic({.name = "jobs"}).get());
  Subscriber stays = join(client_);
  for (const bool closes : {true, false}) {
    Client other = broker_.client();
    Subscriber leaves = join(other);
    Producer producer = client_.producer();
    for (int i = 0; i < 10; ++i) need(producer.publish("jobs", {.value = std::to_string(i)}).get());
    std::multiset<int> done;
    for (const Record& record : need(leaves.poll(30s))) done.insert(std::stoi(std::string(*record.value)));
    ASSERT_FALSE(done.empty()) << "each has a share";
    if (closes) need(leaves.close().get());
    leaves = Subscriber();
    done.merge(work({stays}, 10 - done.size()));
    EXPECT_EQ(done, numbers(0, 10)) << (closes ? "closed" : "let go of");
  }
}

TEST_F(QueueGroupTest, AMemberThatIsCutOffGivesBackWhatWasNotPolled) {
  need(client_.admin().create_topic({.name = "jobs"}).get());
  Subscriber stays = join(client_);
  ClientOptions options = quick();
  options.reconnect_least = options.reconnect_most = 1h;  // as if it were dead
  Client other = broker_.client(options, proxy_.address());
  Subscriber dies = join(other);
  Producer producer = client_.producer();
  for (int i = 0; i < 10; ++i) need(producer.publish("jobs", {.value = std::to_string(i)}).get());
  std::multiset<int> done;
  for (const Record& record : need(dies.poll(30s))) done.insert(std::stoi(std::string(*record.value)));
  ASSERT_FALSE(done.empty());
  proxy_.cut_all();
  done.merge(work({stays}, 10 - done.size()));
  EXPECT_EQ(done, numbers(0, 10));
}

TEST_F(QueueGroupTest, AGroupThatEveryMemberClosedBeginsAnew) {
  publish(0, 20);
  for (int round = 0; round < 2; ++round) {
    Client worker = broker_.client();
    Subscriber member = join(worker, {.from = Position::start()});
    EXPECT_EQ(work({member}, 20), numbers(0, 20));
    worker.close();
  }
}

TEST_F(QueueGroupTest, MembersWithLittleCreditShareABatch) {
  need(client_.admin().create_topic({.name = "jobs"}).get());
  std::vector<Client> clients;
  std::vector<Subscriber> members;
  for (int i = 0; i < 4; ++i) members.push_back(join(clients.emplace_back(broker_.client()), {.credit_records = 1}));
  publish(0, 100);
  std::multiset<int> done;
  std::size_t most = 0;
  std::vector<std::size_t> shares(members.size());
  const auto limit = std::chrono::steady_clock::now() + 60s;
  while (done.size() < 100 && std::chrono::steady_clock::now() < limit)
    for (std::size_t i = 0; i < members.size(); ++i) {
      const Batch batch = need(members[i].poll(1ms));
      EXPECT_LE(batch.size(), 1U);
      shares[i] += batch.size();
      most = std::max(most, shares[i]);
      for (const Record& record : batch) done.insert(std::stoi(std::string(*record.value)));
    }
  EXPECT_EQ(done, numbers(0, 100));
  EXPECT_LE(most, 50U);
}

}  // namespace
}  // namespace sluice::client
