// The time until a client is connected, and until it publishes again after a lost connection, in virtual time.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sluice/config.h>
#include <sluice/discovery.h>
#include <sluice/transactions.h>

#include "tests/broker/app/scratch.h"
#include "tests/sim/client/process.h"
#include "tests/sim/node/node_life.h"

namespace sluice::client::sim {
namespace {

using namespace std::chrono_literals;

/// A node that stays up, and one client with a producer.
class RecoveryTest : public ::testing::Test {
 protected:
  RecoveryTest() {
    settings_.data_dir = "data";
    settings_.journal_file_bytes = 1U << 20;
    settings_.journal_capacity_bytes = 4U << 20;
    settings_.memory_budget_bytes = 128U << 20;
    identity_.cluster_id = "simulated";
    store_.make_durable_dirs(settings_.data_dir);
  }
  ~RecoveryTest() override {
    client_.client = Client();
    scheduler_.run_for(1ms);
    EXPECT_TRUE(runs_until([this] { return !client_.runtime->keeps_running(); }, 1min));
    scheduler_.run_for(1ms);
    scheduler_.cancel_owner(client_.owner());
    (copy_ ? *copy_ : store_).kill();
    node_.reset();
  }
  void SetUp() override { start_node(store_, true); }
  void start_node(sluice::sim::SimStore& store, bool format) {
    node_ = std::make_unique<broker::sim::NodeLife>(scheduler_, store, settings_, identity_, 1);
    ASSERT_TRUE(node_->start(format));
    ASSERT_TRUE(runs_until([this] { return node_->ready(); }, 20s));
    broker::NodeInfo self;
    self.id = identity_.node;
    self.kafka_host = self.native_host = "node-1";
    self.native_port = 4150;
    bool told = false;
    node_->unit(0).announce_node(self, [&](base::Result<void> announced) {
      EXPECT_TRUE(announced);
      node_->unit(0).when_all_were_told([&told] { told = true; });
    });
    ASSERT_TRUE(runs_until([&] { return told; }, 20s));
    node_->unit(0).native().listen(network_.listen(node_->owner(), "node-1", 4150));
  }
  bool runs_until(const std::function<bool()>& condition, Nanos limit) {
    for (const SteadyTime end = scheduler_.now() + limit; !condition() && scheduler_.now() < end;)
      scheduler_.run_for(100us);
    return condition();
  }
  static ClientOptions options(std::vector<std::string> brokers = {"node-1:4150"}) {
    ClientOptions options;
    options.brokers = std::move(brokers);
    options.log = [](LogLevel, std::string_view) {};
    options.reconnect_least = 1ms;
    options.reconnect_most = 20ms;
    return options;
  }

  /// Accepts connections at `host` and never answers.
  void be_silent(const std::string& host) {
    silent_.push_back(network_.listen(scheduler_.new_owner(), host, 4150));
    silent_.back()->start([this](std::unique_ptr<broker::Stream> stream) { ignored_.push_back(std::move(stream)); });
  }
  /// The time until the node has answered, or until the call ended with an error.
  Nanos answered(Client& client, const std::function<void()>& meanwhile = [] {}) {
    const SteadyTime asked = scheduler_.now();
    std::optional<Result<std::chrono::nanoseconds>> pong;
    client.admin().ping(3s).then([&](Result<std::chrono::nanoseconds> outcome) { pong = std::move(outcome); });
    meanwhile();
    EXPECT_TRUE(runs_until([&] { return pong.has_value(); }, 1h));
    EXPECT_TRUE(*pong) << pong->error().text();
    return scheduler_.now() - asked;
  }

  sluice::sim::SimScheduler scheduler_{sluice::sim::TieBreak::seeded, 1};
  SimNetwork network_{scheduler_, 2};
  sluice::sim::SimStore store_{3};
  std::unique_ptr<sluice::sim::SimStore> copy_;
  const CallsBack calls_back_{this};
  std::vector<std::unique_ptr<broker::Listener>> silent_;
  std::vector<std::unique_ptr<broker::Stream>> ignored_;
  broker::Settings settings_;
  broker::NodeIdentity identity_;
  Process client_{scheduler_, network_, 4, options()};
  std::unique_ptr<broker::sim::NodeLife> node_;
};

// One failed attempt causes one pause, however many batches it had. The pause is as long as the first one.
TEST_F(RecoveryTest, APauseIsForAnAttemptAndNotForEachOfItsBatches) {
  Producer producer = client_.client.producer({.batch_bytes = 500, .delivery_timeout = 30s});
  std::uint64_t sent = 0;
  const auto publish = [&](std::uint64_t count) {
    for (; count > 0; --count, ++sent)
      ASSERT_TRUE(producer.send("events", {.value = std::string(400, 'x'), .partition = 0}));
  };
  const auto delivered = [&] { return producer.statistics().delivered == sent; };
  publish(1);
  ASSERT_TRUE(runs_until(delivered, 10s));
  for (int nth = 0; nth < 20; ++nth) {
    const std::uint64_t batches = producer.statistics().batches, retries = producer.statistics().retries;
    publish(8);
    ASSERT_TRUE(runs_until([&] { return producer.statistics().batches >= batches + 4; }, 1s));
    network_.cut_all(node_->owner());
    const SteadyTime cut = scheduler_.now();
    ASSERT_TRUE(runs_until(delivered, 10s));
    EXPECT_GE(producer.statistics().retries, retries + 2) << "so that this says anything";
    EXPECT_LT(scheduler_.now() - cut, 60ms) << "cut " << nth;
  }
}

// The node takes a record for a worker's as soon as it is claimed. A worker that loses its connection before it hears
// so, and then closes, has to come back to say that nobody got it.
TEST_F(RecoveryTest, AWorkerThatClosesWithoutAConnectionKeepsNoJob) {
  Process leaving(scheduler_, network_, 5, options()), staying(scheduler_, network_, 6, options());
  Producer producer = client_.client.producer();
  const auto work = [&](Process& process) {
    std::optional<Subscriber> worker;
    process.client.subscribe({.topics = {"jobs"}, .queue_group = "workers", .credit_records = 1})
        .then([&](Result<Subscriber> made) { worker = *made; });
    EXPECT_TRUE(runs_until([&] { return worker.has_value(); }, 10s));
    return *worker;
  };
  const auto done_by = [](const Subscriber& worker, std::optional<Batch>& job) {
    worker.next(10s).then([&job](Result<Batch> batch) { job = batch ? std::move(*batch) : Batch(); });
  };
  const auto publish = [&] {
    const std::uint64_t before = producer.statistics().delivered;
    ASSERT_TRUE(producer.send("jobs", {.value = "x"}));
    ASSERT_TRUE(runs_until([&] { return producer.statistics().delivered > before; }, 10s));
  };
  publish();
  const Subscriber busy = work(staying);  // keeps the group, and has no credit left for another job
  std::optional<Batch> first;
  done_by(busy, first);
  publish();
  ASSERT_TRUE(runs_until([&] { return first.has_value(); }, 10s));
  for (Nanos moment = 0us; moment < 2ms; moment += 50us) {
    std::optional<Batch> theirs, left;
    {
      const Subscriber worker = work(leaving);
      done_by(worker, theirs);
      publish();
      scheduler_.run_for(moment);
      network_.cut_all(leaving.owner());
      worker.close().forget();
      ASSERT_TRUE(runs_until([&] { return theirs.has_value(); }, 10s));
    }
    if (theirs->size() == 1) continue;
    done_by(work(client_), left);
    ASSERT_TRUE(runs_until([&] { return left.has_value(); }, 20s));
    EXPECT_EQ(left->size(), 1U) << "cut after " << moment.count() << " ns";
  }
}

/// A member of a consumer group that holds the first of three batches. Batch::redeliver() seeks in a later turn of the
/// library's loop, so other work can come first.
class GivenBackTest : public RecoveryTest {
 protected:
  void SetUp() override {
    RecoveryTest::SetUp();
    producer_ = client_.client.producer();
    publish("orders.eu");
    client_.client
        .subscribe({.topics = {"orders.*"},
                    .from = Position::start(),
                    .group = "billing",
                    .on_notice =
                        [this](const SubscriptionNotice& told) {
                          if (told.kind == SubscriptionNotice::Kind::joined && told.partition.topic != kRead.topic)
                            give_back();
                        }})
        .then([this](Result<Subscriber> made) { member_ = *made; });
    ASSERT_TRUE(runs_until([this] { return member_.has_value(); }, 10s));
    held_ = next();
    ASSERT_EQ(held_->size(), 1U);
    publish("orders.eu");
    publish("orders.eu");
    scheduler_.run_for(10ms);
  }
  void publish(const std::string& topic) {
    const std::uint64_t before = producer_->statistics().delivered;
    ASSERT_TRUE(producer_->send(topic, {.value = "x", .partition = 0}));
    ASSERT_TRUE(runs_until([&] { return producer_->statistics().delivered > before; }, 10s));
  }
  void give_back() {
    held_->redeliver();
    held_.reset();
  }
  Batch next() {
    std::optional<Batch> found;
    member_->next(1s).then([&found](Result<Batch> batch) { found = batch ? std::move(*batch) : Batch(); });
    EXPECT_TRUE(runs_until([&] { return found.has_value(); }, 10s));
    return std::move(*found);
  }
  std::vector<std::int64_t> offsets_that_follow() {
    std::vector<std::int64_t> offsets;
    for (Batch batch = next(); batch.size() != 0; batch = next())
      for (const Record& record : batch)
        if (record.topic == kRead.topic) offsets.push_back(record.offset);
    return offsets;
  }

  const TopicPartition kRead{"orders.eu", 0};
  std::optional<Producer> producer_;
  std::optional<Subscriber> member_;
  std::optional<Batch> held_;
};

TEST_F(GivenBackTest, ABatchComesAgainIfTheSubscriptionIsRenewedBeforeItsSeek) {
  publish("orders.us");  // the member gets its partition, and gives the batch back in the notice
  ASSERT_TRUE(runs_until([this] { return !held_; }, 60s));
  EXPECT_EQ(offsets_that_follow(), (std::vector<std::int64_t>{0, 1, 2}));
}

TEST_F(GivenBackTest, ASeekThatWasAskedForEarlierDecides) {
  std::optional<Result<std::int64_t>> sought;
  member_->seek(kRead, Position::offset(2)).then([&](Result<std::int64_t> at) { sought = std::move(at); });
  give_back();
  EXPECT_EQ(offsets_that_follow(), (std::vector<std::int64_t>{2}));
  ASSERT_TRUE(sought && *sought);
  EXPECT_EQ(**sought, 2);
}

/// The partition loses offsets 3 and 4 while the member is cut off and holds the latter. The group keeps the member, as after
/// `cluster recover`. Three new records then get the offsets from 3 on.
class LostRecordsTest : public GivenBackTest {
 protected:
  void SetUp() override {
    GivenBackTest::SetUp();
    held_.reset();
    ASSERT_EQ(offsets_that_follow(), (std::vector<std::int64_t>{1, 2}));
    client_.client.transactions({.id = "biller"}).then([this](Result<TransactionWriter> made) { writer_ = *made; });
    ASSERT_TRUE(runs_until([this] { return writer_.has_value(); }, 10s));
    copy_ = store_.clone();
    publish(kRead.topic);
    ASSERT_EQ(offsets_that_follow(), (std::vector<std::int64_t>{3}));
    publish(kRead.topic);
    held_ = next();
    ASSERT_EQ(held_->size(), 1U);

    network_.cut_all(node_->owner());
    store_.kill();
    node_.reset();
    start_node(*copy_, false);
    network_.block(client_.owner(), node_->owner());
    producer_ = other_.client.producer();
    for (int nth = 0; nth < 3; ++nth) publish(kRead.topic);
    producer_.reset();
  }
  void reconnect() {
    network_.unblock(client_.owner(), node_->owner());
    scheduler_.run_for(2s);
  }

  Process other_{scheduler_, network_, 5, options()};
  std::optional<TransactionWriter> writer_;
};

TEST_F(LostRecordsTest, ABatchThatIsGivenBackWithoutAConnectionSkipsNoNewRecord) {
  give_back();
  scheduler_.run_for(1ms);
  reconnect();
  EXPECT_EQ(offsets_that_follow(), (std::vector<std::int64_t>{3, 4, 5}));
}

TEST_F(LostRecordsTest, ABatchThatIsGivenBackLaterSkipsNoNewRecord) {
  reconnect();
  give_back();
  EXPECT_EQ(offsets_that_follow(), (std::vector<std::int64_t>{3, 4, 5}));
}

TEST_F(LostRecordsTest, ATransactionThatCommitsBehindThemSkipsNoNewRecord) {
  const Transaction transaction = writer_->begin();
  transaction.consumed(*held_);
  held_.reset();
  std::optional<Result<void>> committed;
  transaction.commit().then([&](Result<void> outcome) { committed = std::move(outcome); });
  reconnect();
  ASSERT_TRUE(runs_until([&] { return committed.has_value(); }, 10s));
  ASSERT_TRUE(*committed) << committed->error().text();
  EXPECT_EQ(offsets_that_follow(), (std::vector<std::int64_t>{3, 4, 5}));
}

/// A program that has registered, and a node whose leases run.
class RegisteredTest : public RecoveryTest, broker::Prober {
 protected:
  void SetUp() override {
    RecoveryTest::SetUp();
    node_->api(0).registry().begin(*this);
    client_.client.register_service({.name = "orders", .port = 8080}).then([this](Result<Registration> made) {
      self_ = *made;
    });
    ASSERT_TRUE(runs_until([this] { return state() == "up"; }, 10s));
    scheduler_.run_for(10ms);
  }
  std::string_view state() {
    std::string_view found = "gone";
    node_->api(0).views().registry(nullptr).for_each(
        "", [&](const broker::Row&, const broker::Instance& one) { found = name_of(one.state()); });
    return found;
  }
  std::uint64_t revision() { return node_->api(0).views().registry(nullptr).table().revision(); }

  Registration self_;

 private:
  void probe(const broker::InstanceCheck&, UniqueFunction<void(broker::ProbeResult)>) override {}
};

TEST_F(RegisteredTest, NeitherTimeNorLostConnectionsWriteAnything) {
  const std::uint64_t before = revision();
  for (int nth = 0; nth < 10; ++nth) {
    scheduler_.run_for(20s);
    network_.cut_all(client_.owner());
  }
  scheduler_.run_for(20s);
  EXPECT_EQ(revision(), before);
}

TEST_F(RegisteredTest, AnInstanceThatIsClosedWithoutAConnectionLeavesWithTheNextOne) {
  network_.block(client_.owner(), node_->owner());
  network_.cut_all(client_.owner());
  scheduler_.run_for(2s);
  self_.close().forget();
  scheduler_.run_for(1s);
  network_.unblock(client_.owner(), node_->owner());
  scheduler_.run_for(10s);
  EXPECT_EQ(state(), "gone");
}

TEST_F(RegisteredTest, AnOperatorsEndOfADrainOutlivesTheConnection) {
  self_.drain().forget();
  ASSERT_TRUE(runs_until([this] { return state() == "draining"; }, 1s));
  client_.client.admin().drain_instance(self_.key(), false).forget();
  scheduler_.run_for(1s);
  network_.cut_all(client_.owner());
  scheduler_.run_for(2s);
  EXPECT_EQ(state(), "up");
}

TEST_F(RegisteredTest, AProgramThatWasCutOffComesBackWithItsLastWish) {
  network_.block(client_.owner(), node_->owner());
  scheduler_.run_for(15100ms);
  EXPECT_EQ(state(), "suspect");
  self_.drain().forget();
  scheduler_.run_for(11min);
  EXPECT_EQ(state(), "gone");
  network_.unblock(client_.owner(), node_->owner());
  scheduler_.run_for(1min);
  EXPECT_EQ(state(), "draining");
}

TEST_F(RecoveryTest, ABrokerThatSaysNothingHoldsUpNobody) {
  be_silent("silent");
  Process process(scheduler_, network_, 5, options({"silent:4150", "node-1:4150"}));
  EXPECT_LT(answered(process.client), 1s);
  EXPECT_EQ(ignored_.size(), 1U) << "it was asked first";
}

TEST_F(RecoveryTest, ABrokerThatIsSlowIsNotGivenUp) {
  be_silent("silent");
  Process process(scheduler_, network_, 5, options({"node-1:4150", "silent:4150"}));
  const Nanos took = answered(process.client, [&] {
    ASSERT_TRUE(runs_until([&] { return network_.connection_count() == 1; }, 1s));
    network_.block(process.owner(), node_->owner());
    scheduler_.run_for(2s);
    EXPECT_EQ(ignored_.size(), 1U) << "the other one is asked meanwhile";
    network_.unblock(process.owner(), node_->owner());
  });
  EXPECT_LT(took, 2500ms);
}

TEST_F(RecoveryTest, AllAddressesOfANameAreTriedInOrder) {
  be_silent("silent");
  Process process(scheduler_, network_, 5, options({"events:4150"}));
  process.runtime->set_addresses("events", {"nobody", "silent", "node-1"});
  EXPECT_LT(answered(process.client), 1s);
  EXPECT_EQ(ignored_.size(), 1U);
}

class FollowedKeys : public RecoveryTest {
 protected:
  using Keys = std::map<std::string, std::string>;
  ~FollowedKeys() override { stop(); }

  void start(bool reaches_node) {
    ClientOptions cached = options();
    cached.cache_dir = cache_.path();
    process_ = std::make_unique<Process>(scheduler_, network_, 5, std::move(cached));
    if (!reaches_node) network_.block(process_->owner(), node_->owner());
    follower_ = process_->client.admin().follow_config({"in/"}, [this](const KeyChanges& changes) {
      if (changes.whole) keys_.clear();
      for (const ConfigEntry& entry : changes.changed) keys_[entry.key] = entry.value;
      for (const std::string& key : changes.removed) keys_.erase(key);
    });
    scheduler_.run_for(5s);
  }
  void stop() {
    follower_ = KeyFollower();
    process_->client = Client();
    scheduler_.run_for(1s);
    scheduler_.cancel_owner(process_->owner());
    keys_.clear();
  }
  void reach_node() {
    network_.unblock(process_->owner(), node_->owner());
    scheduler_.run_for(10s);
  }
  void write(std::vector<ConfigWrite> writes) {
    client_.client.admin().write_config(std::move(writes)).then([](const Result<std::uint64_t>& written) {
      EXPECT_TRUE(written);
    });
    scheduler_.run_for(1s);
  }
  double stale_s() const { return std::chrono::duration<double>(follower_.stale_for()).count(); }

  broker::Scratch cache_;
  std::unique_ptr<Process> process_;
  KeyFollower follower_;
  Keys keys_;
};

TEST_F(FollowedKeys, AreStaleWhileTheNodeIsSilentAndThenCatchUp) {
  write({{"in/a", "1"}, {"in/b", "2"}, {"out", "3"}});
  start(true);
  write({{"in/b"}});
  scheduler_.run_for(1min);
  EXPECT_EQ(keys_, (Keys{{"in/a", "1"}}));
  EXPECT_EQ(stale_s(), 0);
  network_.block(process_->owner(), node_->owner());
  write({{"in/a"}, {"in/c", "4"}});
  scheduler_.run_for(3s);
  EXPECT_NEAR(stale_s(), 4.5, 0.6);
  scheduler_.run_for(100s);
  EXPECT_NEAR(stale_s(), 104.5, 0.6);
  EXPECT_FALSE(follower_.failure());
  reach_node();
  EXPECT_EQ(stale_s(), 0);
  follower_.close().then([](const Result<void>& closed) { EXPECT_TRUE(closed); });
  write({{"in/d", "5"}});
  EXPECT_EQ(keys_, (Keys{{"in/c", "4"}}));
}

TEST_F(FollowedKeys, ComeFromTheCacheWithTheirAge) {
  write({{"in/a", "1"}});
  start(false);
  EXPECT_EQ(follower_.stale_for(), Millis::max());
  reach_node();
  scheduler_.run_for(1min);
  stop();
  write({{"in/a"}});
  scheduler_.run_for(100s);
  start(false);
  EXPECT_EQ(keys_, (Keys{{"in/a", "1"}}));
  EXPECT_NEAR(stale_s(), 113, 6) << "the cache notes the time every 10 s";
  reach_node();
  EXPECT_EQ(keys_, Keys());
  EXPECT_EQ(stale_s(), 0);
}

}  // namespace
}  // namespace sluice::client::sim
