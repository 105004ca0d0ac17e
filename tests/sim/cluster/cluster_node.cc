#include "tests/sim/cluster/cluster_node.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/base/log.h"
#include "tests/sim/cluster/cluster_world.h"

namespace sluice::broker::sim {
namespace {

constexpr std::uint64_t kTurnDelayNanos = 20'000;
constexpr Millis kNever = std::chrono::hours(10);

}  // namespace

PartitionId partition_of(RaftGroupId group, std::int32_t nth) {
  PartitionId id;
  id.topic.bytes[0] = static_cast<std::uint8_t>(group.value);
  id.index = PartitionIndex(nth);
  return id;
}

ClusterNode::ClusterNode(ClusterWorld& world, NodeId id, std::uint64_t seed) : world_(world), id_(id), store_(seed) {
  store_.make_durable_dirs("data");
}
ClusterNode::~ClusterNode() {
  if (life_) die(false);
}

ClusterNode::Life::Life(ClusterNode& node, SimScheduler& sim_scheduler, std::uint64_t seed)
    : scheduler(sim_scheduler),
      owner(scheduler.new_owner()),
      clock(scheduler, owner, {.steady_start = Nanos(std::chrono::seconds(100))}),
      random(seed),
      disk_random(seed + 1),
      disk(node.store_, clock, disk_random) {
  for (const RaftGroupId group : kGroups)
    for (std::int32_t nth = 0; nth < kPartitionsAGroup; ++nth) readers.push_back({group, partition_of(group, nth)});
}
ClusterNode::Life::~Life() {
  listener.reset();
  links.reset();
  scheduler.cancel_owner(owner);
}

ShardOptions ClusterNode::options() {
  ShardOptions options;
  options.id = ShardId(0);
  options.node = id_;
  options.cluster_id = "simulated";
  options.data_directory = "data";
  for (const RaftGroupId group : kGroups)
    if ((life_number_ == 1 && (id_ == NodeId(1) || !world_.grows())) ||
        life_->disk.exists(fmt::format("data/group-{}", group.value)).value())
      options.groups.push_back(group);
  for (std::size_t nth = 1; nth <= (world_.grows() ? 1 : kNodes); ++nth) {
    const NodeId member(static_cast<std::int32_t>(nth));
    options.members.push_back({member, fmt::format("node-{}", nth), ServerRole::voter});
  }
  // Files of a few flushes, so that they are recycled all the time; room for much more, so that checkpoints are taken
  // when the world says so.
  options.journal.directory = "data/shard-0/journal";
  options.journal.file_bytes = 8 * storage::kDiskBlock;
  options.journal.capacity_bytes = 64U << 20;
  options.journal.flush_bytes = 3 * storage::kDiskBlock;
  options.journal.max_entry_bytes = 16U << 10;
  options.journal.buffer_bytes = 4U << 20;
  // Each life chooses for itself, because a replica's direct writes concern no other.
  Random& random = life_->random;
  options.direct_writes = {.least_bytes = random.one_in(4) ? 0 : 1 + random.below(random.one_in(2) ? 200 : 5'000),
                           .most_bytes = 1 + random.below(8U << 10),
                           .least_batch_bytes = 1,
                           .least_stretch_bytes = random.one_in(2) ? 1 : random.below(600),
                           .sure_stretch_bytes = random.one_in(4) ? random.below(1'000) : 0};
  options.log.run_backlog_bytes = random.below(4U << 10);
  options.spill_bytes = 8U << 10;
  options.checkpoint_entries = ~std::uint64_t{0};
  options.idle_checkpoint = kNever;
  options.min_free_bytes = 0;
  options.reserve_bytes = 0;
  options.raft = {.election_timeout_ms = 60,
                  .heartbeat_ms = 10,
                  .max_uncommitted_entries = 32,
                  .max_uncommitted_bytes = 64U << 10,
                  .install_snapshot_timeout_ms = 100};
  return options;
}

void ClusterNode::boot() {
  ++life_number_;
  life_ = std::make_unique<Life>(*this, world_.scheduler(), world_.random().next());
  ShardSeams seams{life_->disk,
                   life_->clock,
                   life_->random,
                   *this,
                   make_producer_budget(1000),
                   [this] { wake(); },
                   [this](const Error& error) {
                     world_.history().violate(fmt::format("node {} gave up: {}", id_.value, error.message));
                   }};
  seams.send = [this](RaftGroupId group, RaftMessage message) {
    world_.sent(group, message);
    if (life_->links) life_->links->send(group, std::move(message));
  };
  seams.ask = [this](NodeId to, CopyQuestion question, CopyAnswered done) { ask(to, question, std::move(done)); };
  life_->shard = std::make_unique<Shard>(options(), std::move(seams));
  auto started = life_->shard->format();
  if (started) started = life_->shard->recover();
  if (!started)
    return world_.history().violate(fmt::format("node {} does not start: {}", id_.value, started.error().message));
  for (const RaftGroupId group : kGroups)
    if (has(group)) world_.history().started(id_, group, replica(group).leadership().term);
  connect();
  log_info("---- node {} has started life {}", id_.value, life_number_);
}

void ClusterNode::die(bool power_lost) {
  log_info("---- node {} {}", id_.value, power_lost ? "loses power" : "is killed");
  if (power_lost)
    store_.crash(world_.random());
  else
    store_.kill();
  earlier_ = counters();
  life_.reset();
}

void ClusterNode::connect() {
  constexpr int kPort = 4151;
  const LinkOptions options{.cluster_id = "simulated",
                            .self = id_,
                            .life = world_.random().next(),
                            .window_bytes = world_.random().one_in(2) ? 1'000U : 1U << 20,
                            .beat = Millis(10),
                            .silence = Millis(200),
                            .answer_within = Millis(300)};
  life_->links = std::make_unique<Links>(options, LinkSeams{life_->clock, *life_->shard},
                                         [this](const std::string& host, int port, ShardId, auto done) {
                                           world_.network().connect(owner(), host, port, std::move(done));
                                           return UniqueFunction<void()>();
                                         });
  for (std::int32_t other = 1; other <= static_cast<std::int32_t>(kNodes); ++other)
    if (other != id_.value) life_->links->set_peer({NodeId(other), 1, fmt::format("node-{}", other), kPort});
  life_->listener = world_.network().listen(owner(), fmt::format("node-{}", id_.value), kPort);
  life_->listener->start([this](std::unique_ptr<Stream> stream) { life_->links->accept(std::move(stream)); });
}

/// Now and then the other node's disk or memory has damaged a piece.
void ClusterNode::ask(NodeId to, CopyQuestion question, CopyAnswered done) {
  // Small limits give files and partitions several pieces.
  if (world_.random().one_in(3)) question.max_bytes = 200 + world_.random().below(2'000);
  life_->links->ask(to, question, [this, done = std::move(done)](Result<CopyAnswer> answer) mutable {
    if (answer && !answer->pieces.empty() && !world_.calm() && world_.random().one_in(100)) {
      SharedBytes& piece = answer->pieces[world_.random().below(answer->pieces.size())];
      std::vector<std::byte> bytes(piece.span().begin(), piece.span().end());
      bytes.back() ^= std::byte{1};
      piece = SharedBytes::take(std::move(bytes));
    }
    done(std::move(answer));
  });
}

void ClusterNode::pause(Nanos time) { world_.scheduler().pause(owner(), world_.scheduler().now() + time); }

void ClusterNode::remove(RaftGroupId group, LogIndex left_at) {
  const auto removing = shard().remove(group, left_at, [this, group] {
    life_->leaving.erase(group);
    for (Reader& reader : life_->readers)
      if (reader.group == group) reader.at = Offset(0);
  });
  if (removing) life_->leaving.insert(group);
}

bool ClusterNode::copies() {
  return std::ranges::any_of(kGroups, [this](RaftGroupId group) { return has(group) && replica(group).held(); });
}

ShardCounters ClusterNode::counters() {
  ShardCounters sum = earlier_;
  if (!up()) return sum;
  const ShardCounters present = shard().report().counters;
  sum.copies += present.copies;
  sum.abandoned_copies += present.abandoned_copies;
  sum.copied_bytes += present.copied_bytes;
  sum.short_entries += present.short_entries;
  sum.restored_entries += present.restored_entries;
  sum.cancelled_runs += present.cancelled_runs;
  return sum;
}

void ClusterNode::wake() {
  if (std::exchange(life_->turn_due, true)) return;
  const Nanos delay(1 + static_cast<std::int64_t>(world_.random().below(kTurnDelayNanos)));
  world_.scheduler().schedule_after(delay, life_->owner, [this] {
    life_->turn_due = false;
    life_->shard->turn() ? wake() : check_announcements();
    for (const RaftGroupId group : kGroups)
      if (has(group) && replica(group).stopped() && !replica(group).held() && !life_->leaving.contains(group))
        world_.history().violate(fmt::format("group {} of node {} stopped", group.value, id_.value));
  });
}

/// A shard that has nothing to do has told its services everything.
void ClusterNode::check_announcements() {
  if (!life_->waiting_fetches.empty())
    world_.history().violate(fmt::format("node {} lets a fetch wait at a group that it has ceased to lead", id_.value));
  for (const RaftGroupId group : kGroups) {
    if (!has(group)) continue;
    const GroupLeadership is = replica(group).leadership(), told = life_->announced[group];
    if (is.leader != told.leader || is.ready != told.ready)
      world_.history().violate(fmt::format("node {} has not announced the leader of group {}", id_.value, group.value));
  }
}

void ClusterNode::leadership_changed(RaftGroupId group, const GroupLeadership& leadership) {
  const PartitionId watched = partition_of(group, 0);
  if (std::exchange(life_->announced[group], leadership).ready && !leadership.ready && replica(group).find(watched))
    life_->waiting_fetches.insert(watched);
  if (replica(group).stopped()) world_.closes(*this);
  if (!leadership.ready) return;
  std::vector<std::pair<PartitionId, Offset>> ends;
  for (std::int32_t nth = 0; nth < kPartitionsAGroup; ++nth) {
    const PartitionId id = partition_of(group, nth);
    const Partition* const partition = replica(group).find(id);
    ends.emplace_back(id, partition == nullptr ? Offset(0) : partition->state.end_offset());
    if (partition != nullptr && partition->state.next_offset() != partition->state.end_offset())
      world_.history().violate(fmt::format("node {} begins to lead term {} of group {} with speculation about {}",
                                           id_.value, leadership.term.value, group.value, id.text()));
  }
  world_.history().leads(id_, group, leadership.term, ends);
}

void ClusterNode::read_on() {
  for (Reader& reader : life_->readers) {
    if (!has(reader.group) || replica(reader.group).held() || replica(reader.group).stopped()) continue;
    Partition* const partition = replica(reader.group).find(reader.partition);
    if (!reader.read.expired() || partition == nullptr) continue;
    const Offset start = partition->log->start_offset();
    if (start > world_.clients().deleted_before(reader.partition))
      return world_.history().violate(fmt::format("node {}: {} begins at {}, and nobody has deleted so much", id_.value,
                                                  reader.partition.text(), start.value));
    reader.at = std::max(reader.at, start);
    if (reader.at >= partition->state.end_offset()) continue;
    const auto under_way = std::make_shared<int>();
    reader.read = under_way;
    partition->log->read(reader.at, 32U << 10, partition->state.end_offset(),
                         [this, &reader, under_way, from = reader.at, start](Result<storage::LogRead> read) {
                           if (reader.at != from || (!read && read.error().code == Errc::offset_out_of_range)) return;
                           if (!read)
                             return world_.history().violate(fmt::format("node {}: {} can't be read at {}: {}",
                                                                         id_.value, reader.partition.text(),
                                                                         reader.at.value, read.error().message));
                           for (const SharedBytes& batch : read->batches) {
                             const auto header = parse_batch_header(batch);
                             if (reader.at == start && header && header->next_offset() > start)
                               reader.at = std::min(start, header->base_offset);  // a log may start inside a batch
                             world_.history().applied(id_, reader.partition, reader.at, batch);
                             if (!world_.history().violation().empty()) return;
                             reader.at = parse_batch_header(batch)->next_offset();
                           }
                         });
  }
}

bool ClusterNode::has_read_all() const {
  return std::ranges::all_of(life_->readers, [this](const Reader& reader) {
    const Partition* const partition = life_->shard->replica(reader.group)->find(reader.partition);
    return reader.read.expired() && partition != nullptr && reader.at == partition->state.end_offset() &&
           reader.at >= world_.history().acknowledged_end(reader.partition);
  });
}

std::string ClusterNode::describe() {
  if (!up()) return fmt::format("node {} is down", id_.value);
  std::string text = fmt::format("node {}", id_.value);
  for (const RaftGroupId group : kGroups) {
    if (!has(group)) continue;
    const GroupLeadership is = replica(group).leadership();
    text +=
        fmt::format("; group {}: term {}, leader {}{}, applied {}, checkpoint {}, last {}, {} members{}", group.value,
                    is.term.value, is.leader.value, is.ready ? " (ready)" : "", replica(group).applied_index().value,
                    replica(group).checkpoint_index().value, replica(group).log().last_index().value,
                    replica(group).log().members().size(), replica(group).held() ? ", held" : "");
  }
  const PartitionId id = partition_of(kGroups[0], kPartitionsAGroup);
  if (const Partition* const shared = has(kGroups[0]) ? replica(kGroups[0]).find(id) : nullptr) {
    text += fmt::format("\n    the share keeps {} bytes from offset {}:", shared->state.settings().retention_bytes,
                        shared->state.start_offset().value);
    for (const auto& segment : shared->log->segments())
      text += fmt::format(" [{}, {}) {}", segment.base.value, segment.next.value, segment.size_bytes);
    for (const std::string& path : store_.files())
      if (path.find(shared->log->directory() + "/") != std::string::npos)
        text += fmt::format("; {} {}", path.substr(path.rfind('/') + 1), store_.read_view(path)->size());
  }
  return text;
}

}  // namespace sluice::broker::sim
