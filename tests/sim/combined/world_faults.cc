// The faults that World adds to those of Fleet: a paused controller, slow name look-ups, and disks that fill.
#include <fmt/format.h>

#include <algorithm>

#include "tests/sim/combined/advice.h"
#include "tests/sim/combined/world.h"

namespace sluice::client::sim::combined {
namespace {

/// From the advised command to the next acknowledged record.
constexpr Nanos kFreedWithin = 10s;
constexpr std::uint64_t kLeastRoomBytes = 2U << 20, kMostRoomBytes = 3U << 20;

bool has_all_bulk(const Machine& machine) {
  for (std::int32_t nth = 0; nth < kBulkPartitions; ++nth)
    if (broker::sim::replica_on(*machine.life(), {kBulk, PartitionIndex(nth)}).replica == nullptr) return false;
  return true;
}

}  // namespace

/// Other nodes acknowledge writes during the pause, and a read waits for its end.
void World::pause_controller() {
  for (Machine* const machine : scene_.running()) {
    if (!machine->serves() || !machine->life()->replica(broker::kControllerGroup).ready()) continue;
    scene_.count("paused controllers", machine->host());
    const Millis time = scene_.between(500ms, 1800ms);
    machine->pause(time);
    scene_.run_for(time - 200ms);
    tables_.write();
    scene_.run_for(150ms);
    if (scene_.ok()) tables_.read_at(*machine);
    return;
  }
  scene_.run_for(500ms);
}

/// A look-up may take longer than an attempt to connect. A new process or node knows no address yet.
void World::slow_down_look_ups() {
  scene_.count("slow name servers");
  scene_.delay_look_ups(scene_.between(500ms, 2s));
  readers_[scene_.below(readers_.size())]->restart_after(0s);
  scene_.trouble();
}

void World::fill_disks() {
  await_cluster();
  (void)scene_.insist(
      "creating the large topic", [&] { return scene_.admin.create_topic({kBulk, kBulkPartitions}); },
      ErrorCode::topic_exists);
  scene_.one_in(3) ? run_neighbours() : shrink_disks();
  free_disks();
}

/// Other programs take each free byte of some disks for a while, and keep it.
void World::run_neighbours() {
  write_bulk(kMostRoomBytes);
  std::vector<Machine*> shared;
  for (Machine* const machine : scene_.running())
    if (has_all_bulk(*machine) && (shared.empty() || !scene_.one_in(3))) shared.push_back(machine);
  scene_.run_for(scene_.between(0ms, 1500ms));
  for (const Machine* const machine : shared) scene_.count("neighbours", machine->host());
  for (const SteadyTime end = scene_.now() + scene_.between(10ms, 3s); scene_.ok() && scene_.now() < end;
       scene_.run_for(10ms))
    for (Machine* const machine : shared) machine->store().set_capacity(machine->store().used_bytes());
  // The other program also got the space of replicas that moved away. Only the removal of its files can free that.
  for (Machine* const machine : shared)
    if (!has_all_bulk(*machine)) machine->store().set_capacity(0);
}

void World::shrink_disks() {
  const std::uint64_t min_free_bytes = scene_.settings().disk_min_free_bytes;
  const auto& machines = scene_.machines();
  const std::size_t first = scene_.below(machines.size());
  for (std::size_t nth = 0; nth < machines.size(); ++nth) {
    if (nth != first && scene_.one_in(3)) continue;
    scene_.count("small disks", machines[nth]->host());
    sluice::sim::SimStore& disk = machines[nth]->store();
    disk.set_capacity(disk.used_bytes() + min_free_bytes + kLeastRoomBytes +
                      scene_.below(kMostRoomBytes - kLeastRoomBytes));
  }
  write_bulk(kMostRoomBytes + 3 * min_free_bytes);
  if (scene_.one_in(4)) {
    scene_.count("crashes with a small disk", machines[first]->host());
    machines[first]->die(false);
    machines[first]->boot();
  }
}

/// It ends earlier if the cluster refuses records.
void World::write_bulk(std::uint64_t bytes) {
  const Producer producer = scene_.client.producer({.delivery_timeout = 2s});
  const std::string value(24U << 10, 'x');
  for (std::uint64_t nth = 0; nth < bytes / value.size(); ++nth) {
    const auto sent =
        producer.publish(kBulk, {.value = value, .partition = static_cast<std::int32_t>(nth % kBulkPartitions)});
    scene_.run_until(kPatience, [&] { return sent.ready() ? "" : "a large record has no outcome"; });
    if (!scene_.ok()) return;
    if (const auto outcome = sent.get(); !outcome) return scene_.count("refused writers", outcome.error().message);
  }
}

void World::free_disks() {
  const auto is_full = [this](const auto& machine) {
    return machine->store().space().free_bytes < scene_.settings().disk_min_free_bytes;
  };
  std::optional<ClusterProblem> found;
  scene_.run_until(kFreedWithin, [&] {
    for (const ClusterProblem& problem : problems())
      if (!found && (problem.code == "disk_full" || problem.code == "disk_nearly_full")) found = problem;
    return found || std::ranges::none_of(scene_.machines(), is_full) ? "" : "the status names no full disk";
  });
  if (!found) return;  // the small disks have few replicas of the topic
  const SteadyTime advised = scene_.now();
  follow_advice(scene_, *found);
  (void)scene_.insist(
      "creating a topic on the freed disks", [&] { return scene_.admin.create_topic({kBulk, kBulkPartitions}); },
      ErrorCode::topic_exists);
  const Producer producer = scene_.client.producer({.delivery_timeout = 2s});
  (void)scene_.insist("writing to the freed disks", [&] { return producer.publish(kBulk, {.value = "more"}); });
  if (scene_.now() > advised + kFreedWithin)
    scene_.violate(fmt::format("the advice for a full disk helps only after {} ms", (scene_.now() - advised) / 1ms));
}

}  // namespace sluice::client::sim::combined
