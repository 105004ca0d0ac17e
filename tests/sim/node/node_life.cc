#include "tests/sim/node/node_life.h"

#include <algorithm>
#include <limits>

#include "protocol/transport/net/name_cache.h"

namespace sluice::broker::sim {
namespace {

constexpr std::size_t kMaxProducers = 10'000;
constexpr std::uint64_t kTurnDelayNanos = 5'000;

}  // namespace

DialPeer dial_simulated(sluice::sim::SimNetwork& network, SimClock& clock) {
  const auto look_up = [&network, &clock](const std::string& host, NameCache::Done done) {
    clock.call_after(network.look_up_delay().value(),
                     [host, done = std::move(done)]() mutable { done(std::vector{host}); });
  };
  return [&network, owner = clock.owner(), names = std::make_shared<NameCache>(clock, look_up, NameCache::kForNodes)](
             const std::string& host, int port, ShardId shard, auto done) {
    const auto given_up = std::make_shared<bool>(false);
    NameCache::Done found = [&network, owner, port, shard, given_up,
                             done = std::move(done)](const NameCache::Addresses& all) mutable {
      if (!*given_up)
        network.connect(owner, all.value().front(), port + static_cast<int>(shard.value), std::move(done));
    };
    network.look_up_delay() ? names->resolve(host, std::move(found)) : found(std::vector{host});
    return UniqueFunction<void()>([given_up] { *given_up = true; });
  };
}

NodeLife::NodeLife(SimScheduler& scheduler, SimStore& store, const Settings& settings, const NodeIdentity& identity,
                   std::uint64_t seed)
    : scheduler_(scheduler), owner_(scheduler.new_owner()), random_(seed) {
  auto producers = make_producer_budget(kMaxProducers);
  const Nanos slowest_message(1'000 + static_cast<std::int64_t>(random_.below(200'000)));
  for (std::uint32_t nth = 0; nth < identity.shards; ++nth) {
    shards_.push_back(std::make_unique<ShardThread>(scheduler_, owner_, store, random_.next()));
    ShardThread& shard = *shards_.back();
    for (std::uint32_t to = 0; to < identity.shards; ++to)
      shard.outgoing.push_back(std::make_unique<SimMailbox>(scheduler_, owner_, random_, slowest_message));
    UnitSeams seams{shard.disk,
                    shard.clock,
                    shard.random,
                    producers,
                    [this, &shard] { wake(shard); },
                    [this](const Error& error) {
                      if (!fatal_) fatal_ = error;
                    }};
    shard.unit = std::make_unique<ShardUnit>(settings, identity, ShardId(nth), std::move(seams));
  }
  std::vector<ShardUnit*> units;
  for (auto& shard : shards_) units.push_back(shard->unit.get());
  for (auto& shard : shards_) {
    std::vector<Mailbox*> mailboxes;
    for (auto& mailbox : shard->outgoing) mailboxes.push_back(mailbox.get());
    shard->unit->connect(units, std::move(mailboxes));
  }
}

NodeLife::~NodeLife() {
  for (auto& ends : before_end_) ends();
  scheduler_.cancel_owner(owner_);
  shards_.clear();  // this ends their connections, and schedules messages to other shards
  scheduler_.cancel_owner(owner_);
}

Result<void> NodeLife::start(bool format) {
  if (format)
    for (auto& shard : shards_)
      if (auto formatted = shard->unit->format(); !formatted) return formatted;
  for (auto& shard : shards_)
    if (auto recovered = shard->unit->recover(); !recovered) return recovered;
  return {};
}

void NodeLife::connect_peers(sluice::sim::SimNetwork& network, const std::string& host) {
  const std::uint64_t life = random_.next();
  for (std::uint32_t nth = 0; nth < shard_count(); ++nth) {
    ShardThread& shard = *shards_[nth];
    shard.unit->connect_peers(
        {dial_simulated(network, shard.clock), life, std::string(NodeAccess::kKeyBytes, 'k'), {}, [this](const Error&) {
           dismissed_ = true;
         }});
    shard.peer_listener = network.listen(owner_, host, kSimPeerPort + static_cast<int>(nth));
    shard.peer_listener->start(
        [&shard](std::unique_ptr<Stream> stream) { shard.unit->accept_peer(std::move(stream)); });
  }
}

bool NodeLife::ready() const {
  return !fatal_ && std::ranges::all_of(shards_, [](const auto& shard) { return shard->unit->ready(); });
}

std::vector<Replica*> NodeLife::replicas() {
  std::vector<Replica*> all;
  for (const auto& shard : shards_)
    for (const auto& replica : shard->unit->shard().replicas()) all.push_back(replica.get());
  return all;
}

bool NodeLife::should_have(RaftGroupId group) {
  const GroupRow* const row = api(0).cluster().group_row(group);
  return group == kControllerGroup || row == nullptr || row->names(api(0).self());
}

std::int64_t NodeLife::start_now(const PartitionId& id) {
  const TopicInfo* const topic = api(0).cluster().find(id.topic);
  const Partition* const partition =
      topic == nullptr ? nullptr : replica(topic->partitions[static_cast<std::size_t>(id.index.value)].group).find(id);
  return partition == nullptr ? std::numeric_limits<std::int64_t>::max() : partition->state.start_offset().value;
}

void NodeLife::drain() {
  for (auto& shard : shards_)
    shard->unit->drain_requests([this] {
      if (++requests_drained_ < shards_.size()) return;
      for (auto& each : shards_) each->unit->drain_storage([this] { ++shards_drained_; });
    });
}

void NodeLife::wake(ShardThread& shard) {
  if (std::exchange(shard.turn_due, true)) return;
  scheduler_.schedule_after(Nanos(1 + static_cast<std::int64_t>(random_.below(kTurnDelayNanos))), owner_,
                            [this, &shard] {
                              shard.turn_due = false;
                              if (shard.unit->turn()) wake(shard);
                            });
}

}  // namespace sluice::broker::sim
