// A recovery from several survivors, while the power fails again and again.
#include "broker/app/recover/recovery.h"
#include "tests/sim/client/spread_cluster.h"

namespace sluice::client::sim {
namespace {

class SpreadRecovery : public SpreadCluster {
 protected:
  /// Copies the directory of a stopped member to the disk of node 1.
  void mount(Machine& other) {
    broker::Settings there = settings_;
    there.data_dir = other.host() + "/data";
    for (const std::string& path : other.store().files()) {
      const std::string copy = other.host() + "/" + path;
      store().make_durable_dirs(copy.substr(0, copy.rfind('/')));
      store().put_file(copy, other.store().read_view(path).value());
    }
    sources_.others.push_back({there, other.identity()});
  }
  base::Result<std::vector<std::string>> recover() {
    const broker::NodeIdentity found = machines_.front().identity();
    sluice::sim::SimClock clock(scheduler_, scheduler_.new_owner());
    sluice::sim::SimDisk disk(store(), clock, random_);
    const auto wait = [this] {
      scheduler_.run_for(Millis(1));
      return base::Result<void>();
    };
    broker::Recovery recovery(settings_, found, {disk, clock, random_, wait}, sources_);
    auto outcome = recovery.read().and_then([&](WallTime) { return recovery.run(); });
    while (disk.in_flight() > 0) disk.wait();
    scheduler_.cancel_owner(clock.owner());
    return outcome;
  }
  /// An attempt ends at a rename of such a path, and loses all that it has not synced.
  void interrupt_at(const std::string& path) {
    store().fail_next(sluice::sim::SimOp::rename, path);
    EXPECT_FALSE(recover()) << path;
    store().clear_faults();
    store().crash(random_);
  }
  sluice::sim::SimStore& store() { return machines_.front().store(); }

  broker::RecoverySources sources_;
};

TEST_F(SpreadRecovery, TheNewestReplicasSurviveEachInterruption) {
  grow_to(5);
  create("t", 8);
  for (std::int32_t nth = 0; nth < 8; ++nth) publish("t", nth);
  const std::size_t groups = view().groups().size();
  machines_.front().die(true);  // so all its replicas are outdated
  for (std::int32_t nth = 0; nth < 8; ++nth) publish("t", nth);
  publish("late", 0);
  for (Machine& other : machines_) {
    if (!other.is_on()) continue;
    other.die(true);
    mount(other);
  }

  interrupt_at("gathering/group-3/checkpoint");
  EXPECT_FALSE(machines_.front().identity().has_need(broker::kNeedsRecovering));
  interrupt_at("node.json");
  // Each attempt moves one group in. The old replica of the next one is put aside by then.
  store().set_watch([this](sluice::sim::SimOp op, const std::string& path) {
    if (op == sluice::sim::SimOp::rename && path.ends_with("node.json.tmp"))
      store().inject({.op = op, .path_contains = "gathering/group-", .skip = 1});
  });
  for (std::size_t attempt = 0; attempt < groups; ++attempt) interrupt_at("data/group-1/checkpoint");
  store().set_watch({});
  interrupt_at("data/group-4/checkpoint");
  const auto mended = recover();
  ASSERT_TRUE(mended) << mended.error().message;
  store().crash(random_);

  machines_.front().boot();
  ASSERT_TRUE(runs_until([this] { return machines_.front().serves(); }));
  EXPECT_EQ(view().groups().size(), groups);
  EXPECT_FALSE(view().is_balance_paused());
  const auto subscriber =
      outcome_of(add_process().client.subscribe({.topics = {"t", "late"}, .from = Position::start()}));
  ASSERT_TRUE(subscriber);
  std::multiset<std::string> got;
  for (std::size_t polls = 0; polls < published_.size() && got.size() < published_.size(); ++polls)
    if (const auto batch = outcome_of(subscriber->next(std::chrono::seconds(1))))
      for (const Record& record : *batch) got.emplace(record.value.value_or(""));
  EXPECT_EQ(got, published_);
}

}  // namespace
}  // namespace sluice::client::sim
