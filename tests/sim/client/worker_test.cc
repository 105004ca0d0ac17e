// Workers of a queue before three whole nodes, in virtual time.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sluice/queues.h>
#include <sluice/worker.h>

#include "broker/core/cluster/cluster_health.h"
#include "tests/sim/client/process.h"
#include "tests/sim/nodes/machine.h"

namespace sluice::client::sim {
namespace {

using namespace std::chrono_literals;

class ClusterWorkerTest : public ::testing::Test {
 protected:
  using Machine = broker::sim::Machine;
  static constexpr int kPartitions = 6;

  ClusterWorkerTest() {
    settings_.data_dir = "data";
    settings_.journal_file_bytes = 1U << 20;
    settings_.journal_capacity_bytes = 4U << 20;
    settings_.kafka_max_request_bytes = 256U << 10;
    settings_.memory_budget_bytes = 128U << 20;
    settings_.disk_min_free_bytes = 1U << 20;
    settings_.disk_reserve_bytes = 64U << 10;
    settings_.cluster_hand_back_ms = 200;
    const broker::sim::MachineSeams seams{scheduler_, network_, random_, settings_,
                                          [](const std::string& what) { ADD_FAILURE() << what; }};
    for (std::size_t nth = 0; nth < 3; ++nth) {
      const std::vector<broker::HostPort> invitation(nth == 0 ? 0 : 1, {"machine-1", broker::sim::kSimPeerPort});
      machines_.emplace_back(seams, fmt::format("machine-{}", nth + 1), invitation).boot();
    }
    machines_.front().invite();
    await_cluster();
    get(admin().create_topic({.name = "mail", .partitions = kPartitions}));
  }
  ~ClusterWorkerTest() override {
    producer_ = {};
    first_.client = second_.client = Client();
    scheduler_.run_for(1ms);
    for (const Process* const process : {&first_, &second_}) scheduler_.cancel_owner(process->owner());
  }
  static ClientOptions options() {
    return {.brokers = {"machine-1:4150"}, .reconnect_most = 200ms, .log = [](LogLevel, std::string_view) {}};
  }
  bool runs_until(const std::function<bool()>& condition, Nanos limit = 60s) {
    for (const SteadyTime end = scheduler_.now() + limit; !condition() && scheduler_.now() < end;) {
      scheduler_.run_for(1ms);
      for (Machine& machine : machines_) machine.look();
    }
    return condition();
  }
  void run_for(Nanos time) {
    runs_until([] { return false; }, time);
  }
  void await_cluster() {
    for (Machine& machine : machines_)
      EXPECT_TRUE(runs_until([&] {
        if (!machine.serves()) return false;
        const auto health = broker::health_of(machine.life()->api(0).cluster(), machine.id());
        return health.whole && health.without_failover == 0;
      }));
    run_for(3s);  // the leaders spread
  }
  /// The test ends if the call fails.
  template <class T>
  T get(const Pending<T>& call) {
    if (!runs_until([&] { return call.ready(); })) throw std::runtime_error("a call does not complete");
    Result<T> outcome = call.get();
    if (!outcome) throw std::runtime_error(outcome.error().text());
    return std::move(outcome).value();
  }
  Admin admin() const { return second_.client.admin(); }
  void create_queue(std::vector<Setting> settings) {
    get(admin().create_queue({.name = "mailer", .topics = {"mail"}, .settings = std::move(settings)}));
  }
  void publish(int count, int partitions = kPartitions) {
    for (int nth = 0; nth < count; ++nth) producer_.send("mail", {.key = "k", .partition = nth % partitions}).value();
    get(producer_.flush());
  }
  Worker work(const Process& process, std::uint32_t parallel = 1) {
    return get(process.client.work({.topics = {"mail"}, .queue = "mailer", .parallel = parallel, .name = "test"}));
  }
  void confirm(const Job& job) {
    const Pending<void> confirmed;
    job.done(confirmed.finisher());
    get(confirmed);
  }
  void cut_off_first(bool cut) {
    for (const Machine& node : machines_)
      cut ? network_.block(first_.owner(), node.owner()) : network_.unblock(first_.owner(), node.owner());
  }

  SeededRandom random_{5};
  SimScheduler scheduler_{sluice::sim::TieBreak::seeded, 1};
  SimNetwork network_{scheduler_, 2};
  const CallsBack calls_back_{this};
  broker::Settings settings_;
  std::deque<Machine> machines_;
  Process first_{scheduler_, network_, 3, options()}, second_{scheduler_, network_, 4, options()};
  Producer producer_ = second_.client.producer();
};

TEST_F(ClusterWorkerTest, OnePlaceStarvesNoNodeAndNoPartition) {
  publish(600);
  const Worker worker = work(first_);
  std::map<int, int> taken;
  for (int nth = 0; nth < 90; ++nth) {
    const Job job = get(worker.next());
    ++taken[job.record().partition];
    confirm(job);
  }
  ASSERT_EQ(first_.client.statistics().connections, 3U) << "each node leads";
  for (int partition = 0; partition < kPartitions; ++partition) EXPECT_GE(taken[partition], 5) << partition;
}

TEST_F(ClusterWorkerTest, OneRoundTripConfirmsAJobAndBringsTheNextOfItsKey) {
  create_queue({{"per_key", "1"}});
  publish(60, 1);
  const Worker worker = work(first_);
  for (int nth = 0; nth < 10; ++nth) confirm(get(worker.next()));
  const ClientStatistics before = first_.client.statistics();
  for (int nth = 0; nth < 50; ++nth) confirm(get(worker.next()));
  EXPECT_LE(first_.client.statistics().frames_sent - before.frames_sent, 53U);
  EXPECT_LE(first_.client.statistics().frames_received - before.frames_received, 53U);
}

TEST_F(ClusterWorkerTest, NoJobWaitsBehindALongOneWhileAnotherWorkerIdles) {
  publish(1);
  const Worker busy = work(first_);
  const Job slow = get(busy.next());
  const Worker idle = work(second_);
  for (int partition = 0; partition < kPartitions; ++partition) {
    get(producer_.publish("mail", {.partition = partition}));
    confirm(get(idle.next(90ms)));
  }
}

TEST_F(ClusterWorkerTest, ASilentNodeKeepsNoPlace) {
  publish(60);
  const Worker worker = work(first_);
  run_for(100ms);
  network_.block(first_.owner(), machines_.back().owner());
  for (int nth = 0; nth < 20; ++nth) get(worker.next(2s)).done();
  network_.unblock(first_.owner(), machines_.back().owner());
  for (int nth = 20; nth < 60; ++nth) confirm(get(worker.next(2s)));
  EXPECT_EQ(worker.statistics().lost, 0U);
}

TEST_F(ClusterWorkerTest, JobsOfSeveralLeasesRunOnceThroughARollingRestartAndACrash) {
  create_queue({{"per_key", "1"}, {"lease", "5s"}});
  publish(kPartitions);
  const Worker worker = work(first_, kPartitions);
  std::vector<Job> jobs(kPartitions);
  for (Job& job : jobs) job = get(worker.next());
  const Worker idle = work(second_);
  for (Machine& machine : machines_) {
    machine.stop();
    ASSERT_TRUE(runs_until([&] { return !machine.is_on(); }));
    machine.boot();
    await_cluster();
  }
  machines_.front().die(true);
  run_for(12s);
  for (const Job& job : jobs) {
    EXPECT_FALSE(job.lost());
    confirm(job);
  }
  EXPECT_EQ(idle.statistics().taken, 0U);
}

TEST_F(ClusterWorkerTest, AJobOutlivesAnOutageOfAllNodesThatIsLongerThanItsLease) {
  create_queue({{"lease", "1s"}});
  publish(1);
  const Worker worker = work(first_);
  const Job job = get(worker.next());
  for (Machine& machine : machines_) machine.die(true);
  run_for(10s);
  for (Machine& machine : machines_) machine.boot();
  run_for(10s);
  EXPECT_FALSE(job.lost());
  confirm(job);
}

TEST_F(ClusterWorkerTest, AWorkerThatIsCutOffLosesItsKeyBeforeAnotherOneGetsIt) {
  create_queue({{"per_key", "1"}, {"lease", "2s"}, {"backoff", "1ms"}});
  publish(2, 1);
  const Worker worker = work(first_);
  const Job job = get(worker.next());
  const auto told = std::make_shared<int>(0);
  job.on_lost([told] { ++*told; });
  const Worker other = work(second_);
  run_for(5s);
  EXPECT_GT(job.time_left(), 1s);
  cut_off_first(true);
  const Job again = get(other.next());
  EXPECT_EQ(*told, 1);
  EXPECT_TRUE(job.lost());
  EXPECT_EQ(again.id(), job.id());
  EXPECT_EQ(again.attempt(), 2U);
  cut_off_first(false);
  job.done();
  EXPECT_TRUE(runs_until([&] { return worker.statistics().lost == 1; }));
  confirm(again);
}

TEST_F(ClusterWorkerTest, AJobWhoseLeaseHasEndedInTheLibraryNeverReachesTheProgram) {
  create_queue({{"lease", "1s"}});
  publish(1);
  const Worker worker = work(first_);
  ASSERT_TRUE(runs_until([&] { return worker.statistics().held == 1; }));
  cut_off_first(true);
  confirm(get(work(second_).next()));
  const Pending<Job> next = worker.next();
  EXPECT_FALSE(runs_until([&] { return next.ready(); }, 1s));
}

TEST_F(ClusterWorkerTest, AJobThatHangsIsLostAfterTheTimeout) {
  create_queue({{"timeout", "3s"}});
  publish(1);
  const Worker worker = work(first_, 2);
  const Job job = get(worker.next());
  EXPECT_FALSE(runs_until([&] { return job.lost(); }, 2'500ms));
  EXPECT_TRUE(runs_until([&] { return job.lost(); }, 2s));
  EXPECT_EQ(get(worker.next()).attempt(), 2U);
}

}  // namespace
}  // namespace sluice::client::sim
