#include "tests/sim/cluster/cluster_world.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/core/topics/telemetry_share.h"
#include "tests/sim/node/replica_state.h"

namespace sluice::broker::sim {
namespace {

using sluice::sim::TieBreak;

constexpr Nanos kStorm = std::chrono::milliseconds(2500);
constexpr Nanos kCalm = std::chrono::seconds(20);

/// Some networks are slow, and take so little at once that frames wait for the socket.
sluice::sim::SimNetOptions network_options(Random& random) {
  sluice::sim::SimNetOptions options;
  options.max_delay = std::chrono::microseconds(100 + random.below(random.one_in(4) ? 15'000 : 1'500));
  if (random.one_in(3)) options.window_bytes = options.receive_bytes = 4U << 10;
  options.connect_timeout = std::chrono::milliseconds(500);
  return options;
}

bool keeps_its_share(ClusterNode& node) {
  const PartitionId id = partition_of(kGroups[0], kPartitionsAGroup);
  const Partition* const partition = node.replica(kGroups[0]).find(id);
  if (partition == nullptr) return true;
  std::uint64_t bytes = 0;
  for (const std::string& path : node.store().files())
    if (path.find(partition->log->directory() + "/") != std::string::npos)
      bytes += node.store().read_view(path)->size();
  // A copy whose source has deleted all of the checkpoint's records does not learn where the next segment ends.
  const auto segments = partition->log->segments();
  if (!segments.empty() && segments.front().base < partition->state.start_offset() &&
      segments.front().next > partition->state.start_offset())
    bytes -= std::min(bytes, segments.front().size_bytes);
  return bytes <= share_for(static_cast<std::uint64_t>(partition->state.settings().retention_bytes));
}

}  // namespace

ClusterWorld::ClusterWorld(std::uint64_t seed)
    : seed_(seed),
      random_(seed * 7919 + 5),
      scheduler_(TieBreak::seeded, seed),
      network_(scheduler_, seed, network_options(random_)),
      clients_(*this) {
  for (std::size_t nth = 0; nth < kNodes; ++nth)
    nodes_[nth] = std::make_unique<ClusterNode>(*this, NodeId(static_cast<std::int32_t>(nth + 1)), seed * 31 + nth);
  quiet_ = random_.one_in(3);
  constexpr std::uint64_t kDeaths[] = {0, 6, 1};
  deaths_one_in_ = kDeaths[random_.below(quiet_ ? 2 : 3)];
  if (random_.one_in(2)) {  // slow disks: more happens while something is under way
    for (auto& node : nodes_) node->slow_journal(between(1, 2'000));
  }
  deletes_records_ = random_.one_in(2);
  replaces_ = random_.one_in(2);
  grows_ = random_.one_in(3);
  for (const RaftGroupId group : kGroups)
    for (std::size_t nth = 1; grows_ && nth < kNodes; ++nth) changes_.emplace_back(*this, group, *nodes_[nth], true);
  trouble_every_us_ = 10'000 + random_.below(quiet_ ? 30'000 : 100'000);
}

Nanos ClusterWorld::between(std::uint64_t least_us, std::uint64_t most_us) {
  return std::chrono::microseconds(least_us + random_.below(most_us - least_us));
}

std::string ClusterWorld::summary() {
  std::string text = fmt::format(
      "seed {}: {} acknowledged, {} batches read, {} terms led, {} messages, {} power losses, {} kills, {} pauses, {} "
      "cuts, {} checkpoints, {} offered, {} copied, {} abandoned, {} replaced, {} journal files begun, {} retries, {} "
      "ms, hash {:016x}",
      seed_, history_.acknowledgements(), history_.batches_read(), history_.terms(), counts_.messages,
      counts_.power_losses, counts_.kills, counts_.pauses, counts_.cuts, counts_.checkpoints, counts_.offers,
      counts_.copies, counts_.abandoned_copies, counts_.replacements, counts_.files_begun, clients_.retries(),
      std::chrono::duration_cast<Millis>(scheduler_.now()).count(), history_.hash());
  for (auto& node : nodes_) text += "\n  " + node->describe();
  return text;
}

std::string ClusterWorld::run() {
  for (auto& node : nodes_) boot(*node);
  clients_.begin();
  trouble_later();
  checkpoints_later();
  watch_journals_later();
  reads_later();
  scheduler_.schedule_after(grows_ ? between(1, 1'500'000) : Nanos(0), 0, [this] { replace_later(); });
  const SteadyTime end = scheduler_.now() + kStorm;
  while (ok() && scheduler_.now() < end) scheduler_.run_for(std::chrono::milliseconds(1));
  heal();
  if (ok() && !run_until_right(kCalm))
    history_.violate("it does not come right although all nodes and links are up: " + clients_.waits_for());
  // A record on all nodes survives a loss of power on all of them at once.
  for (auto& node : nodes_) {
    if (!ok()) break;
    node->die(true);
    ++counts_.power_losses;
  }
  for (auto& node : nodes_)
    if (ok()) boot(*node);
  if (ok() && !run_until_right(kCalm)) history_.violate("it does not come right after the last power failure");
  for (auto& node : nodes_) {
    const ShardCounters counted = node->counters();
    counts_.copies += counted.copies;
    counts_.abandoned_copies += counted.abandoned_copies;
    counts_.copied_bytes += counted.copied_bytes;
    counts_.short_entries += counted.short_entries;
    counts_.restored_entries += counted.restored_entries;
    counts_.cancelled_runs += counted.cancelled_runs;
  }
  return history_.violation();
}

bool ClusterWorld::run_until_right(Nanos limit) {
  const SteadyTime end = scheduler_.now() + limit;
  while (ok() && scheduler_.now() < end) {
    scheduler_.run_for(std::chrono::milliseconds(5));
    if (ok() && come_right()) return true;
  }
  return !ok();
}

/// All is acknowledged, and all nodes have the same and have it checked.
bool ClusterWorld::come_right() {
  if (!clients_.settled() || !changes_.empty()) return false;
  for (const RaftGroupId group : kGroups) {
    const auto leader = std::ranges::find_if(nodes_, [&](auto& node) { return node->leads(group); });
    if (leader == nodes_.end()) return false;
    for (auto& node : nodes_)
      if (node->replica(group).held() ||
          node->replica(group).applied_index() != (*leader)->replica(group).applied_index())
        return false;
    check_equal(group);
  }
  for (auto& node : nodes_) node->read_on();
  return std::ranges::all_of(nodes_, [](auto& node) { return node->has_read_all() && keeps_its_share(*node); });
}

/// All nodes have applied the same entries of the group, so they have the same state. The records are checked as they
/// are read.
void ClusterWorld::check_equal(RaftGroupId group) {
  for (auto& node : nodes_) {
    const std::string differs = difference_of(nodes_.front()->replica(group), node->replica(group));
    if (differs.empty()) continue;
    return history_.violate(fmt::format("nodes {} and {} have applied the same of group {} and differ in{}",
                                        nodes_.front()->id().value, node->id().value, group.value, differs));
  }
}

// ---- The network ----

void ClusterWorld::sent(RaftGroupId group, const RaftMessage& message) {
  ++counts_.messages;
  history_.sent(group, message);
  if (message.kind == RaftMessage::Kind::install_snapshot) ++counts_.offers;
  const NodeId from = message.from;
  // Now and then a vote is given, and the power fails.
  if (message.kind == RaftMessage::Kind::vote_result && message.granted && !message.pre_vote && random_.one_in(20) &&
      death_strikes())
    scheduler_.schedule_after(between(1, 3'000), 0, [this, from] {
      if (!calm_ && node(from).up()) die(node(from), true, between(1'000, 100'000));
    });
}

void ClusterWorld::isolate(std::size_t which) {
  ++counts_.cuts;
  for (std::size_t i = 0; i < kNodes; ++i) cut_[which][i] = cut_[i][which] = i != which;
  if (random_.one_in(4)) {  // in one direction only
    for (std::size_t i = 0; i < kNodes; ++i) cut_[which][i] = false;
  }
  apply_cuts();
}

void ClusterWorld::apply_cuts() {
  for (std::size_t a = 0; a < kNodes; ++a)
    for (std::size_t b = 0; b < a; ++b) {
      if (!nodes_[a]->up() || !nodes_[b]->up()) continue;
      const OwnerId first = nodes_[a]->owner(), second = nodes_[b]->owner();
      network_.unblock(first, second);
      if (cut_[a][b]) network_.block_one_way(first, second);
      if (cut_[b][a]) network_.block_one_way(second, first);
    }
}

// ---- Trouble ----

void ClusterWorld::boot(ClusterNode& node) {
  if (!node.up()) node.boot();
  apply_cuts();
}

void ClusterWorld::die(ClusterNode& node, bool power_lost, Nanos down) {
  ++(power_lost ? counts_.power_losses : counts_.kills);
  clients_.node_down(node.id());
  // A machine without power closes no connection.
  for (auto& other : nodes_)
    if (power_lost && other->up() && other.get() != &node) network_.block(node.owner(), other->owner());
  node.die(power_lost);
  scheduler_.schedule_after(down, 0, [this, &node] {
    if (ok()) boot(node);
  });
}

void ClusterWorld::closes(ClusterNode& node) {
  if (!random_.one_in(2) || !death_strikes()) return;
  scheduler_.schedule_after(between(1, 8'000), 0, [this, &node] {
    if (!calm_ && node.up()) die(node, !random_.one_in(3), between(1'000, 10'000));
  });
}

void ClusterWorld::trouble_later() {
  scheduler_.schedule_after(between(1, 2 * trouble_every_us_), 0, [this] {
    if (calm_ || !ok()) return;
    trouble();
    trouble_later();
  });
}

void ClusterWorld::trouble() {
  ClusterNode& victim = any_node();
  ClusterNode* leader = nullptr;
  const RaftGroupId group = kGroups[random_.below(std::size(kGroups))];
  for (auto& node : nodes_)
    if (node->leads(group)) leader = node.get();
  switch (random_.below(9)) {
    case 0:
    case 1:
      if (victim.up() && death_strikes()) die(victim, !random_.one_in(3), between(1'000, 200'000));
      break;
    case 2:
      if (leader != nullptr && death_strikes()) die(*leader, !random_.one_in(3), between(1'000, 200'000));
      break;
    case 3:
      if (leader != nullptr) leader->pause(between(20'000, 200'000)), ++counts_.pauses;
      break;
    case 4:
      if (leader != nullptr) isolate(static_cast<std::size_t>(leader->id().value - 1));
      break;
    case 5: isolate(random_.below(kNodes)); break;
    case 6: network_.cut_one(); break;
    default:
      for (auto& row : cut_) row.fill(false);
      apply_cuts();
  }
}

void ClusterWorld::checkpoints_later() {
  scheduler_.schedule_after(quiet_ ? between(100, 1'000) : between(500, 6'000), 0, [this] {
    if (!ok()) return;
    ClusterNode& node = any_node();
    const RaftGroupId group = kGroups[random_.below(std::size(kGroups))];
    if (node.up() && node.shard().checkpoint(group)) ++counts_.checkpoints;
    if (node.copies() && random_.one_in(15) && death_strikes()) die(node, !random_.one_in(3), between(1'000, 30'000));
    checkpoints_later();
  });
}

/// While a journal file is being prepared is a good moment for the power to fail.
void ClusterWorld::watch_journals_later() {
  scheduler_.schedule_after(std::chrono::microseconds(250), 0, [this] {
    if (calm_ || !ok()) return;
    for (std::size_t nth = 0; nth < kNodes; ++nth) {
      ClusterNode& node = *nodes_[nth];
      NewestFile newest{node.life_number(), {}};
      std::size_t files = 0;
      for (const std::string& path : node.store().files())
        if (path.ends_with(".wal")) newest.path = std::max(newest.path, path), ++files;
      const bool same_life = newest.life == newest_file_[nth].life;
      if (same_life && newest.path == newest_file_[nth].path) continue;
      newest_file_[nth] = newest;
      ++counts_.files_begun;
      // With few files, it is likely that the new one was made from a file that was released a moment ago.
      if (!same_life || deaths_one_in_ == 0 || !random_.one_in(files <= 3 ? 3 : 60)) continue;
      scheduler_.schedule_after(between(1, 3'000), 0, [this, &node] {
        if (!calm_ && node.up()) die(node, true, between(1'000, 60'000));
      });
    }
    watch_journals_later();
  });
}

void ClusterWorld::reads_later() {
  scheduler_.schedule_after(between(500, 5'000), 0, [this] {
    if (!ok()) return;
    ClusterNode& node = any_node();
    if (node.up()) node.read_on();
    reads_later();
  });
}

void ClusterWorld::replace_later() {
  scheduler_.schedule_after(between(1'000, 10'000), 0, [this] {
    if (!ok() || (calm_ && changes_.empty())) return;
    if (replaces_ && changes_.empty() && random_.one_in(60))
      changes_.emplace_back(*this, kGroups[random_.below(std::size(kGroups))], any_node(), false);
    if (!changes_.empty() && changes_.front().step()) {
      changes_.pop_front();
      ++counts_.replacements;
    }
    replace_later();
  });
}

void ClusterWorld::heal() {
  calm_ = true;
  clients_.wind_down();
  for (auto& row : cut_) row.fill(false);
  for (auto& node : nodes_)
    if (ok()) boot(*node);
}

}  // namespace sluice::broker::sim
