#include "tests/sim/nodes/machine.h"

#include <fmt/format.h>

#include <utility>

#include "broker/app/directory/cluster_files.h"
#include "broker/app/recover/recovery.h"
#include "protocol/base/log.h"

namespace sluice::broker::sim {

Machine::Machine(MachineSeams seams, std::string host, std::vector<HostPort> invitation)
    : seams_(std::move(seams)), host_(std::move(host)), settings_(seams_.settings) {
  rebuild(std::move(invitation));
  if (invitation_.empty()) store_identity({"simulated", NodeId(1), shards_});
}

void Machine::rebuild(std::vector<HostPort> invitation) {
  CHECK(!is_on());
  invitation_ = std::move(invitation);
  store_ = std::make_unique<SimStore>(seams_.random.next());
  store_->make_durable_dirs(seams_.settings.data_dir);
  shards_ = static_cast<std::uint32_t>(1 + seams_.random.below(invitation_.empty() ? 2 : 3));
  instance_ = fmt::format("{:032x}", seams_.random.next());
  id_ = {};
  formatted_ = dismissed_ = false;
}

void Machine::set_shards(std::uint32_t shards) {
  shards_ = shards;
  if (invitation_.empty()) store_identity({"simulated", NodeId(1), shards_});
}

NodeInfo Machine::row() const {
  NodeInfo self{id_, host_, 9092, host_, kSimNativePort};
  if (!connected_ && !joining_) return self;
  if (joining_) self = {NodeId(1), {}};
  self.peer_host = host_;
  self.peer_port = kSimPeerPort;
  self.shards = shards_;
  self.instance = instance_;
  self.zone = zone();
  self.level = settings_.level;
  return self;
}

void Machine::with_disk(const std::function<void(storage::Disk&)>& work) {
  SimClock clock(seams_.scheduler, seams_.scheduler.new_owner());
  SimDisk disk(*store_, clock, seams_.random);
  work(disk);
}

void Machine::store_identity(const NodeIdentity& identity) {
  id_ = identity.node;
  with_disk([&](storage::Disk& disk) { CHECK(write_identity(disk, seams_.settings.data_dir, identity).has_value()); });
}

void Machine::swap_early_copy() {
  CHECK(!is_on());
  std::swap(store_, early_copy_);
  runs_early_copy_ = !runs_early_copy_;
}

void Machine::set_wall_skew(Millis skew) {
  wall_skew_ = skew;
  if (life_) life_->set_wall_skew(skew);
}

void Machine::remove_file(const std::string& path) {
  with_disk([&](storage::Disk& disk) {
    disk.remove(path, [](const Result<void>& removed) { CHECK(removed.has_value()); });
    disk.wait();
  });
}

NodeIdentity Machine::identity() {
  NodeIdentity stored;
  with_disk([&](storage::Disk& disk) {
    if (const auto found = read_identity(disk, settings_.data_dir).value()) stored = found->identity;
  });
  return stored;
}

std::vector<std::string> Machine::data_entries() {
  std::vector<std::string> names;
  with_disk([&](storage::Disk& disk) {
    const auto entries = disk.list(settings_.data_dir);
    for (const storage::DirEntry& entry : entries.value()) names.push_back(entry.name);
  });
  return names;
}

void Machine::lose_replica(RaftGroupId group) {
  with_disk([&](storage::Disk& disk) {
    CHECK(disk.rename(fmt::format("{}/group-{}", settings_.data_dir, group.value), settings_.data_dir + "/lost")
              .has_value());
  });
  NodeIdentity stored = identity();
  list_replica(stored, group, false);
  store_identity(stored);
}

void Machine::recover() {
  log_info("---- node {} is recovered", id_.value);
  for (bool finished = false; !finished; store_->crash(seams_.random)) {
    SimClock clock(seams_.scheduler, seams_.scheduler.new_owner());
    SimDisk disk(*store_, clock, seams_.random);
    std::uint64_t waits_left = seams_.random.below(seams_.random.one_in(2) ? 100 : 100'000);
    const auto wait = [&] {
      seams_.scheduler.run_for(Millis(1));
      return waits_left-- > 0 ? Result<void>() : fail(Errc::shutting_down, "the power fails");
    };
    {
      Recovery recovery(settings_, read_identity(disk, settings_.data_dir).value()->identity,
                        {disk, clock, seams_.random, wait});
      const auto outcome = recovery.read().and_then([&](WallTime) { return recovery.run(); });
      finished = outcome || outcome.error().code != Errc::shutting_down;
      if (finished && !outcome) seams_.violate("the recovery fails: " + outcome.error().message);
    }
    seams_.scheduler.cancel_owner(clock.owner());
  }
  id_ = NodeId(1);
}

void Machine::take_restored_disk() {
  id_ = NodeId(1);
  shards_ = identity().shards;
  formatted_ = true;
}

// ---- Starting ----

void Machine::boot() {
  if (is_on() || dismissed_) return;
  paused_until_ = {};
  if (id_ == NodeId()) return ask_to_join();
  log_info("---- node {} starts", id_.value);
  const NodeIdentity identity = this->identity();
  life_ = std::make_unique<NodeLife>(seams_.scheduler, *store_, settings_, identity, seams_.random.next());
  life_->set_wall_skew(wall_skew_);
  if (seams_.on_boot) seams_.on_boot(*life_, *store_);
  phase_ = Phase::starting;
  announced_ = marks_ = marked_ = false;
  if (const auto started = life_->start(!std::exchange(formatted_, true)); !started) {
    seams_.violate(fmt::format("node {} does not start: {}", id_.value, started.error().message));
    return end_life();
  }
  connected_ = identity.in_cluster();
  if (connected_) life_->connect_peers(seams_.network, host_);
}

void Machine::ask_to_join() {
  joining_ = std::make_unique<Joining>(seams_.scheduler);
  joining_->newcomer =
      std::make_unique<Newcomer>(joining_->clock, dial_simulated(seams_.network, joining_->clock),
                                 NewcomerOptions{row(), invitation_, seams_.on_boot ? "" : "simulated"},
                                 [this](Result<std::optional<pb::Joined>> answer) {
                                   if (!answer) return seams_.violate(host_ + " is refused: " + answer.error().message);
                                   joining_->answer = answer->value();
                                 });
}

void Machine::announce() {
  life_->unit(0).announce_node(row(), [this](const Result<void>& done) {
    if (!done) seams_.violate(host_ + " does not announce itself: " + done.error().message);
    announced_ = true;
  });
}

void Machine::look() {
  if (seams_.scheduler.now() < paused_until_) return;
  if (joining_ && joining_->answer) {
    const auto identity = identity_of(*joining_->answer, shards_);
    end_life();
    if (!identity) return seams_.violate(identity.error().message);
    store_identity(*identity);
    boot();
  }
  if (!life_) return;
  if (runs_early_copy_) {
    if (const auto& fatal = life_->fatal(); fatal && fatal->code == Errc::in_use) die(false);
    return;
  }
  if (connected_ && id_ == NodeId(1) && life_->replica(kControllerGroup).log().members().size() == 2 && !early_copy_)
    early_copy_ = store_->clone();
  if (life_->fatal()) return seams_.violate(fmt::format("node {} gave up: {}", id_.value, life_->fatal()->message));
  dismissed_ = life_->dismissed();
  if (dismissed_ || life_->drained()) {
    store_->kill();
    return end_life();
  }
  if (phase_ == Phase::starting && (connected_ || life_->ready())) {
    phase_ = Phase::announcing;
    announce();
  } else if (phase_ == Phase::announcing && (connected_ ? life_->api(0).members().may_serve() : announced_)) {
    phase_ = Phase::serving;
    for (std::uint32_t nth = 0; nth < life_->shard_count(); ++nth)
      life_->unit(nth).native().listen(seams_.network.listen(owner(), host_, kSimNativePort));
  } else if (phase_ == Phase::handing_over && handed_over_ == life_->shard_count()) {
    phase_ = Phase::draining;
    life_->drain();
  } else if (phase_ == Phase::serving && invites_ && !connected_ && !std::exchange(marks_, true)) {
    life_->unit(0).found_cluster([this](const Result<void>& written) { marked_ = written.has_value(); });
  } else if (phase_ == Phase::serving && marked_ && !std::exchange(connected_, true)) {
    life_->connect_peers(seams_.network, host_);
    announce();
  }
}

void Machine::log_state() const {
  for (std::uint32_t nth = 0; life_ && nth < life_->shard_count(); ++nth) {
    const ShardReport report = life_->shard(nth).report();
    log_info("node {}, shard {}: {} of {} bytes of the journal are in use", id_.value, nth, report.journal_used_bytes,
             report.journal_capacity_bytes);
    for (const auto& replica : life_->shard(nth).replicas())
      log_info("  group {}: term {}, leader {}, checkpoint {}, applied {}, last {}{}{}{}", replica->group().value,
               replica->log().term().value, replica->log().leader().value, replica->checkpoint_index().value,
               replica->applied_index().value, replica->log().last_index().value, replica->held() ? ", held" : "",
               replica->stopped() ? ", stopped" : "", replica->log().waits_for_journal() ? ", waits" : "");
  }
}

// ---- Ending ----

void Machine::pause(Nanos time) {
  paused_until_ = seams_.scheduler.now() + time;
  seams_.scheduler.pause(owner(), paused_until_);
}

void Machine::stop() {
  if (!serves() || !connected_) return;
  log_info("---- node {} stops", id_.value);
  phase_ = Phase::handing_over;
  handed_over_ = 0;
  for (std::uint32_t shard = 0; shard < life_->shard_count(); ++shard)
    life_->api(shard).members().hand_over([this] { ++handed_over_; });
}

void Machine::die(bool without_power) {
  if (!is_on()) return;
  log_info("---- node {} dies", id_.value);
  without_power ? store_->crash(seams_.random) : store_->kill();
  end_life();
}

void Machine::end_life() {
  for (std::uint32_t shard = 0; life_ && shard < life_->shard_count(); ++shard)
    copies_ += life_->shard(shard).report().counters.copies;
  search_.reset();
  life_.reset();
  if (!joining_) return;
  const OwnerId ended = owner();
  joining_.reset();
  seams_.scheduler.cancel_owner(ended);
}

}  // namespace sluice::broker::sim
