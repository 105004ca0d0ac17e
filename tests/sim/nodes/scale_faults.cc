// ScaleWorld, the acts of its nemesis. Each begins when all nodes call the cluster whole. Moves may be under way then.
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "broker/shard/damage_stats.h"
#include "protocol/base/log.h"
#include "tests/sim/nodes/scale_world.h"
#include "tests/sim/nodes/users.h"

namespace sluice::broker::sim {

using namespace std::chrono_literals;

ScaleWorld::Act ScaleWorld::any_act() {
  constexpr std::array<Act, 12> kActs{{{"deaths in moves", &ScaleWorld::hit_move},
                                       {"deaths in moves", &ScaleWorld::hit_move},
                                       {"moves back", &ScaleWorld::move_back},
                                       {"old rows", &ScaleWorld::move_behind_old_rows},
                                       {"late nodes", &ScaleWorld::add_node},
                                       {"removals", &ScaleWorld::remove_node},
                                       {"dead nodes", &ScaleWorld::replace_dead_node},
                                       {"lost zones", &ScaleWorld::lose_zone},
                                       {"broken links", &ScaleWorld::break_link},
                                       {"slow disks", &ScaleWorld::slow_disk},
                                       {"damaged partitions", &ScaleWorld::damage_segments},
                                       {"squalls", &ScaleWorld::squall}}};
  return kActs[random_.below(kActs.size())];
}

/// No trap springs meanwhile, because that would be a second fault.
void ScaleWorld::expect_service() {
  const std::uint64_t traps = std::exchange(traps_left_, 0);
  users_->probe();
  run_until(5s, [this] { return users_->probes() ? "some partition is not served" : ""; });
  traps_left_ = traps;
}

// ---- Moves ----

/// The first groups have the data. The move may break the rule of zones, which the balancer then has to mend.
std::optional<ScaleWorld::Move> ScaleWorld::begin_move() {
  const RaftGroupId group(static_cast<std::uint32_t>(random_.below(kGroupsAShard + 1)));
  std::vector<NodeId> nodes = rows()[group].members;
  std::vector<Machine*> others = members();
  std::erase_if(others, [&](const Machine* node) { return std::ranges::count(nodes, node->id()) > 0; });
  if (others.empty() || nodes.empty()) return std::nullopt;
  const NodeId to = others[random_.below(others.size())]->id();
  const NodeId from = std::exchange(nodes[random_.below(nodes.size())], to);
  write_row(group, nodes, nodes[random_.below(nodes.size())]);
  return Move{group, from, to};
}

/// A move has four changes of members. A node dies after the row, or just after the leader has logged one of them.
void ScaleWorld::hit_move() {
  const auto move = begin_move();
  if (!move) return;
  const auto newest_change = [&] {
    const Machine* const leader = leader_of(move->group);
    return leader == nullptr ? LogIndex() : leader->life()->replica(move->group).log().newest_configuration_index();
  };
  for (std::uint64_t changes = random_.below(5); changes > 0; --changes)
    if (!run_to_event(1'500ms, [&, before = newest_change()] { return newest_change() > before; })) break;
  scheduler_.run_for(up_to(3ms));
  const std::array involved{leader_of(move->group), leader_of(move->group), leader_of(kControllerGroup),
                            machine_of(move->from), machine_of(move->to)};
  for (int deaths = random_.one_in(3) ? 2 : 1; deaths > 0; --deaths)
    if (Machine* const victim = involved[random_.below(involved.size())]) die(*victim);
}

void ScaleWorld::move_back() {
  auto before = rows();
  const auto move = begin_move();
  if (!move) return;
  if (random_.one_in(2)) trouble();
  run_for(up_to(1'200ms));
  write_row(move->group, before[move->group].members, move->from);
}

/// A node hears nothing of the controller, but goes on leading and following in its other groups.
void ScaleWorld::move_behind_old_rows() {
  const Machine *const controller = leader_of(kControllerGroup), *const deaf = &any_member();
  if (controller == nullptr || deaf == controller) return hit_move();
  const OwnerId one = controller->owner(), other = deaf->owner();
  network_.block(one, other);
  for (int moves = 0; moves < 3; ++moves) begin_move();
  run_for(up_to(2s));
  network_.unblock(one, other);
}

// ---- Members ----

void ScaleWorld::add_node() {
  grow_to(machines_.size() + 1);
  run_for(up_to(500ms));
  if (Machine* const controller = leader_of(kControllerGroup)) die(*controller);
}

/// The node may be dead. It learns of its removal when it returns.
void ScaleWorld::remove_node() {
  Machine& leaving = any_member();
  const std::vector<Machine*> nodes = members();
  if (nodes.size() <= kMostVoters || std::ranges::count(nodes, leaving.zone(), &Machine::zone) < 2) return add_node();
  if (random_.one_in(3)) {
    kept_off_.insert(&leaving);
    die(leaving);
  }
  remove(leaving.id());
  run_for(up_to(500ms));
  if (random_.one_in(2)) trouble();
  await([&] {
    const ShardServices* const api = any_api();
    return api != nullptr && api->cluster().node_rows().at(leaving.id()).state == NodeState::removed
               ? ""
               : "the removal does not end";
  });
  kept_off_.clear();
  await([&] { return leaving.dismissed() ? "" : "the removed node still runs"; });
  ++events_["removed nodes"];
}

void ScaleWorld::replace_dead_node() {
  Machine& dead = any_member();
  const std::vector<Machine*> nodes = members();
  kept_off_.insert(&dead);
  die(dead);
  expect_service();
  if (nodes.size() <= kMostVoters || std::ranges::count(nodes, dead.zone(), &Machine::zone) < 2 || random_.one_in(3))
    return run_for(kReplacedAfter + up_to(1s));
  await([&]() -> std::string {
    for (const auto& [group, row] : rows()) {
      if (row.members.size() == nodes.size()) continue;  // five voters of five nodes
      if (row.names(dead.id())) return fmt::format("group {} stays on the dead node", group.value);
      if (std::string departure = departure_from(group, row); !departure.empty()) return departure;
    }
    return {};
  });
  ++events_["replaced nodes"];
}

/// With three zones or more, all partitions must be served meanwhile.
void ScaleWorld::lose_zone() {
  if (zones_ == 0) return replace_dead_node();
  if (zones_ >= kMostVoters) settle();
  std::vector<Machine*> lost = members();
  std::erase_if(lost, [zone = any_member().zone()](const Machine* node) { return node->zone() != zone; });
  kept_off_.insert(lost.begin(), lost.end());
  const bool is_cut = random_.one_in(3);
  set_apart(lost, true);
  if (!is_cut)
    for (Machine* const node : lost) die(*node);
  if (zones_ >= kMostVoters) expect_service();
  run_for(up_to(kReplacedAfter + 500ms));
  set_apart(lost, false);
}

// ---- Links and disks ----

void ScaleWorld::break_link() {
  const OwnerId one = any_member().owner();
  OwnerId other = one;
  while (other == one) other = any_member().owner();
  log_info("---- the link of the processes {} and {} breaks", one, other);
  random_.one_in(3) ? network_.block_one_way(one, other) : network_.block(one, other);
  const std::uint64_t traps = std::exchange(traps_left_, 0);
  run_for(1'500ms);
  expect_service();
  run_until(3s, [this] { return leaderless(); });
  traps_left_ = traps;
  network_.unblock(one, other);
}

void ScaleWorld::slow_disk() {
  Machine& victim = any_member();
  log_info("---- the disk of node {} is slow", victim.id().value);
  victim.store().stall("", random_.one_in(2) ? up_to(100ms) : 1'500ms);
  expect_service();
  begin_move();
  run_for(up_to(1s));
  victim.store().stall("", 0ms);
}

/// A replica gets a flipped bit, a short segment or none. A move may take it as its source before the repair.
void ScaleWorld::damage_segments() {
  const TopicInfo topic = *running().front()->life()->api(0).cluster().find(Users::kOrders);
  const PartitionId partition{topic.id, PartitionIndex(0)};
  const RaftGroupId group = topic.partitions.front().group;
  Machine& victim = *machine_of(rows()[group].members[random_.below(kMostVoters)]);
  const std::uint64_t traps = std::exchange(traps_left_, 0);
  kept_off_.insert(&victim);
  victim.stop();
  await([&] { return victim.is_on() ? "the node still runs" : ""; });
  const std::string directory = fmt::format("/data/group-{}/{}/", group.value, partition.text());
  const std::vector<std::string> files = victim.store().files();
  const auto segment = std::ranges::find_if(
      files, [&](const std::string& path) { return path.starts_with(directory) && path.ends_with(".log"); });
  const std::string checkpoint = fmt::format("/data/group-{}/checkpoint-", group.value);
  const auto is_checkpoint = [&](const std::string& path) { return path.starts_with(checkpoint); };
  // The replica is still on its way. Its next copy replaces these files, so nothing would be repaired.
  if (!ok() || segment == files.end() || std::ranges::none_of(files, is_checkpoint)) return;
  const std::vector<std::byte> sound = victim.store().read_view(*segment).value();
  if (sound.size() <= kBatchHeaderSize) return;
  const std::uint64_t kind = random_.below(4), place = random_.below(parse_batch_header(sound)->size_bytes);
  log_info("---- node {} gets damage {} at byte {} of {}", victim.id().value, kind, place, *segment);
  if (kind == 0) victim.remove_file(*segment);
  if (kind == 1) victim.store().put_file(*segment, ByteSpan(sound).first(place));
  if (kind > 1) victim.store().flip_bit(*segment, place, static_cast<unsigned>(random_.below(8)));
  victim.boot();
  if (!ok()) return;
  const Shard& shard = victim.life()->shard(group.value % victim.life()->shard_count());
  // A replica that moves away needs no repair. This file goes with it.
  const std::string witness = directory + "witness";
  victim.store().put_file(witness, {});
  if (random_.one_in(2)) begin_move();
  expect_service();
  await([&] {
    return shard.damage_stats().repaired > 0 || !victim.store().read_view(witness) ? "" : "the damage stays";
  });
  events_["repairs"] += shard.damage_stats().repaired;
  traps_left_ = traps;
}

void ScaleWorld::squall() {
  begin_move();
  for (int troubles = 0; troubles < 5; ++troubles) {
    trouble();
    run_for(up_to(400ms));
  }
  run_for(2s);  // all trouble ends
}

}  // namespace sluice::broker::sim
