#include "tests/sim/client/client_world.h"

#include <fmt/format.h>

#include "broker/shard/shard.h"

namespace sluice::client::sim {
namespace {

using namespace std::chrono_literals;
using sluice::sim::TieBreak;

constexpr std::string_view kData = "data";
constexpr std::string_view kHost = "node-1";
constexpr int kPort = 4150;
constexpr std::uint64_t kMiB = 1U << 20;
constexpr Nanos kStep = 1ms;
constexpr int kStepsBetweenLooks = 20;
constexpr Nanos kReadyLimit = 20s;
/// Long enough to detect a silently dead connection, which takes
/// twenty seconds, and for the short pause before the next attempt.
constexpr Nanos kCalmLimit = 90s;
/// A consumer group waits 45 seconds for a silent member, and 5 for one whose connection has ended. A member that is
/// cut off for longer than the second time may be that late, because one attempt to connect takes up to 3 seconds.
constexpr Nanos kMemberIsGone = 60s, kMemberMayBeGone = 1s;

}  // namespace

ClientWorld::ClientWorld(std::uint64_t seed)
    : seed_(seed),
      random_(seed * 104'729 + 7),
      scheduler_(TieBreak::seeded, seed),
      network_(scheduler_, seed + 3),
      store_(seed + 5) {
  settings_.data_dir = kData;
  settings_.journal_file_bytes = kMiB;
  settings_.journal_capacity_bytes = 4 * kMiB;
  settings_.kafka_max_request_bytes = 256 << 10;
  settings_.memory_budget_bytes = 128 << 20;
  settings_.memory_spill_bytes = 64 << 10;
  settings_.memory_max_unspilled_bytes = kMiB;
  settings_.log_max_open_files = 16;
  settings_.disk_min_free_bytes = kMiB;
  settings_.disk_reserve_bytes = 256 << 10;
  // Writers get a new producer id after a few transactions.
  settings_.tune_services = [](broker::ServiceOptions& options) { options.transactions.first_epoch = INT16_MAX - 8; };
  settings_.checkpoint_idle_ms = 200;
  settings_.log_run_bytes = one_in(2) ? 4 << 10 : 0;
  settings_.log_run_batch_bytes = settings_.log_run_stretch_bytes = 1;
  settings_.log_run_most_bytes = 32 << 10;
  settings_.log_run_backlog_bytes = 64 << 10;
  // Views miss tombstones only if a purge fits into a short outage.
  settings_.tune_shard = [](broker::ShardOptions& options) {
    options.housekeeping = options.compaction.pause = 100ms;
    options.clocks_agree_for = 0ms;
  };
  identity_.cluster_id = "simulated";
  identity_.shards = static_cast<std::uint32_t>(1 + random_.below(3));
  store_.make_durable_dirs(std::string(kData));
  users_.emplace(scheduler_, network_, random_, promises_, fmt::format("{}:{}", kHost, kPort));
}

ClientWorld::~ClientWorld() {
  users_.reset();
  store_.kill();
  node_.reset();
}

std::string ClientWorld::summary() const {
  return fmt::format(
      "seed {}: {} shards, {} lives ({} power losses, {} kills, {} stops), {} cuts, {} blocks; {}; {} ms, hash {:016x}",
      seed_, identity_.shards, counts_.lives, counts_.crashes, counts_.kills, counts_.stops, counts_.cuts,
      counts_.blocks, users_->summary(), std::chrono::duration_cast<Millis>(scheduler_.now()).count(),
      promises_.hash());
}

std::string ClientWorld::run() {
  const std::uint64_t lives = users_->worker_count() > 1 ? 1 : 2 + random_.below(4);
  for (std::uint64_t nth = 0; nth < lives && promises_.kept(); ++nth) {
    step_until([] { return false; }, true, millis(0, 300));  // the node is down
    start_node();
    if (!promises_.kept()) break;
    step_until([this] { return node_->fatal().has_value(); }, true,
               lives == 1 ? millis(1'000, 8'000) : millis(50, one_in(4) ? 8'000 : 1'200));
    if (nth + 1 < lives && promises_.kept()) end_node();
  }
  if (promises_.kept()) calm_down();
  return promises_.violation();
}

void ClientWorld::step(bool busy) {
  scheduler_.run_for(kStep);
  if (blocked_ && scheduler_.now() >= blocked_until_) unblock();
  if (busy) disturb();
  users_->step(busy);
  if (node_ && node_->fatal()) promises_.broken("the node gave up: " + node_->fatal()->message);
}

template <class Condition>
bool ClientWorld::step_until(Condition condition, bool busy, Nanos limit) {
  const SteadyTime end = scheduler_.now() + limit;
  while (promises_.kept() && scheduler_.now() < end) {
    if (condition()) return true;
    step(busy);
  }
  return condition();
}

void ClientWorld::start_node() {
  ++counts_.lives;
  node_ = std::make_unique<broker::sim::NodeLife>(scheduler_, store_, settings_, identity_, random_.next());
  if (auto started = node_->start(!formatted_); !started)
    return promises_.broken("the node does not start: " + started.error().message);
  formatted_ = true;
  if (!step_until([this] { return node_->ready(); }, true, kReadyLimit))
    return promises_.broken("the node is not ready in time");
  broker::NodeInfo self;
  self.id = identity_.node;
  self.kafka_host = self.native_host = kHost;
  self.native_port = kPort;
  std::size_t told = 0;
  node_->unit(0).announce_node(self, [this, &told](base::Result<void> announced) {
    if (!announced) return promises_.broken("the node's address is not written: " + announced.error().message);
    for (std::uint32_t nth = 0; nth < node_->shard_count(); ++nth)
      node_->unit(nth).when_all_were_told([&told] { ++told; });
  });
  if (!step_until([&] { return told == node_->shard_count(); }, true, kReadyLimit))
    return promises_.broken("not all shards know the node");
  for (std::uint32_t nth = 0; nth < node_->shard_count(); ++nth)
    node_->unit(nth).native().listen(network_.listen(node_->owner(), std::string(kHost), kPort));
}

void ClientWorld::end_node() {
  const std::uint64_t how = random_.below(10);
  if (how >= 8) {
    node_->drain();
    if (!step_until([this] { return node_->drained(); }, true, kReadyLimit))
      return promises_.broken("the node does not stop");
    ++counts_.stops;
  }
  const OwnerId owner = node_->owner();
  if (how < 5) {
    ++counts_.crashes;
    store_.crash(random_);
  } else {
    counts_.kills += how < 8 ? 1 : 0;
    store_.kill();
  }
  node_.reset();
  network_.cut_all(owner);
  if (blocked_) unblock();
}

void ClientWorld::disturb() {
  if (one_in(120) && network_.cut_one()) ++counts_.cuts;
  if (!blocked_ && node_ && one_in(500)) {
    blocked_.emplace(users_->any_process().owner(), node_->owner());
    network_.block(blocked_->first, blocked_->second);
    blocked_until_ = scheduler_.now() + millis(5, one_in(10) ? 30'000 : 800);
    if (blocked_until_ > scheduler_.now() + kMemberMayBeGone) users_->billing->cut_off();
    ++counts_.blocks;
  }
}

void ClientWorld::unblock() {
  network_.unblock(blocked_->first, blocked_->second);
  blocked_.reset();
}

/// Others have to take the member's place. It comes back and has to notice that.
void ClientWorld::cut_member_off() {
  blocked_.emplace(users_->first_member().owner(), node_->owner());
  network_.block(blocked_->first, blocked_->second);
  users_->billing->cut_off();
  const SteadyTime end = scheduler_.now() + kMemberIsGone;
  while (promises_.kept() && scheduler_.now() < end) {
    scheduler_.run_for(50ms);
    users_->billing->step(true);
  }
  unblock();
}

void ClientWorld::calm_down() {
  if (blocked_) unblock();
  if (one_in(8)) cut_member_off();
  // A look goes through all records, so it is not taken after every step.
  const auto settled = [this, steps = 0]() mutable {
    if (steps++ % kStepsBetweenLooks != 0) return false;
    return users_->unsettled().empty();
  };
  if (!step_until(settled, false, kCalmLimit) && promises_.kept())
    return promises_.broken("the world is calm, and not all comes right: " + users_->unsettled());
  if (!promises_.kept()) return;
  users_->close();
  if (!step_until([this] { return users_->closed(); }, false, 10s))
    promises_.broken("a producer, subscriber or service does not close");
}

}  // namespace sluice::client::sim
