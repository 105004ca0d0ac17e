// Members of both of Kafka's protocols, whose coordinator loses power at any step. They join, hang until their session is
// over, come back, and leave for good.
//
// Checks:
// - Nobody reads a partition while another member may still read it.
// - A commit that was acknowledged is not lost, and no position goes back.
// - In the end, every partition has a reader.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <set>

#include "broker/core/groups/consumer_protocol.h"
#include "tests/broker/service/coordinator_machine.h"

namespace sluice::broker {
namespace {

constexpr Millis kSession{6'000};
constexpr std::int32_t kPartitions = 4;

class Game;

/// A client that asks for one thing at a time.
class Client {
 public:
  Client(Game& game, std::string name, bool classic)
      : game_(game), name_(std::move(name)), classic_(classic), member_(classic ? "" : name_) {}
  /// Sends the next request, unless an answer is due.
  void step();
  /// The connection ended, and with it the request.
  void cut_off() { waits_ = false; }
  void leave();
  /// Whether it reads a partition, or may believe so.
  bool reads(std::int32_t partition) const;

  bool silent = false, gone = false;
  const std::string& name() const { return name_; }

 private:
  void join();
  void sync();
  void beat();
  void commit();
  void join_again(const Error& why);
  void read(std::set<std::int32_t> partitions);

  Game& game_;
  const std::string name_;
  const bool classic_;
  std::string member_;
  std::int32_t epoch_ = 0;  ///< or the generation; 0: it has to join
  std::vector<std::string> others_;
  std::set<std::int32_t> partitions_;
  SteadyTime heard_{0};
  bool waits_ = false, synced_ = false, commits_next_ = false;
};

class Game {
 public:
  Game(std::uint64_t seed, std::uint64_t crash_at) : machine(options(), seed), random_(seed), crash_at_(crash_at) {
    machine.set_topic("t", kPartitions);
    clients.reserve(4);
    for (const auto& [name, classic] : {std::pair("a", true), {"b", true}, {"c", false}, {"d", false}})
      clients.emplace_back(*this, name, classic).silent = true;
  }

  void play() {
    for (int tenth = 0; tenth < 300; ++tenth) {
      if (tenth == 0) clients[0].silent = clients[1].silent = false;
      if (tenth == 10) clients[2].silent = false;  // which converts the group
      if (tenth == 20) clients[1].silent = true;   // it hangs, and loses its place
      if (tenth == 40) clients[3].silent = false;  // which gets partitions of the others
      if (tenth == 120) clients[1].silent = false;
      if (tenth == 140) clients[2].leave();
      if (tenth == 160) clients[3].leave();  // the group is classic again
      for (std::size_t left = clients.size(); left > 0; --left) clients[random_.below(clients.size())].step();
      run();
      check_positions();
    }
    for (std::int32_t partition = 0; partition < kPartitions; ++partition)
      EXPECT_EQ(std::ranges::count_if(clients, [&](const Client& each) { return each.reads(partition); }), 1)
          << "readers of partition " << partition;
    EXPECT_EQ(machine.groups().describe("g").state, "Stable");
  }

  /// No other client may still read these partitions.
  void check_alone(const Client& reader, const std::set<std::int32_t>& partitions) const {
    for (const Client& other : clients)
      for (const std::int32_t partition : partitions)
        EXPECT_FALSE(&other != &reader && other.reads(partition))
            << reader.name() << " and " << other.name() << " read partition " << partition << " at "
            << std::chrono::duration_cast<Millis>(machine.now()).count() << " ms";
  }
  std::uint64_t events() const { return events_; }

  CoordinatorMachine machine;
  std::vector<Client> clients;
  std::int64_t last_offset = 0;                ///< that was ever committed; each commit is higher
  std::map<std::int32_t, std::int64_t> acked;  ///< by partition

 private:
  static GroupOptions options() {
    GroupOptions options;
    options.limits.consumer_session = kSession;
    return options;
  }
  /// A tenth of a second.
  void run() {
    const SteadyTime end = machine.scheduler().now() + Millis(100);
    for (auto next = machine.scheduler().next_due(); next && *next <= end; next = machine.scheduler().next_due()) {
      if (++events_ == crash_at_) {
        machine.crash();
        for (Client& client : clients) client.cut_off();
      } else {
        machine.scheduler().run_next();
      }
    }
    machine.scheduler().run_until(std::max(end, machine.now()));  // a start takes time, too
  }
  void check_positions() {
    const OffsetsReply reply = machine.groups().offsets({"g", std::nullopt});
    for (const OffsetsReply::Part& part : reply.parts) {
      std::int64_t& seen = seen_[part.partition.value];
      EXPECT_GE(part.committed->offset.value, seen) << "partition " << part.partition.value << " went back";
      seen = part.committed->offset.value;
    }
    for (const auto& [partition, offset] : acked)
      EXPECT_GE(seen_[partition], offset) << "a commit to partition " << partition << " is lost";
  }

  SeededRandom random_;
  const std::uint64_t crash_at_;
  std::uint64_t events_ = 0;
  std::map<std::int32_t, std::int64_t> seen_;
};

bool Client::reads(std::int32_t partition) const {
  return partitions_.contains(partition) && game_.machine.now() < heard_ + kSession;
}

void Client::step() {
  if (waits_ || silent || gone) return;
  if (game_.machine.now() >= heard_ + kSession) partitions_.clear();
  if (epoch_ == 0) return join();
  if (classic_ && !synced_) return sync();
  commits_next_ = !commits_next_;
  if (commits_next_ || partitions_.empty()) return beat();
  commit();
}

void Client::join() {
  partitions_.clear();  // it gives all up before it joins
  synced_ = false;
  if (!classic_) return beat();
  JoinRequest request;
  request.name.member = member_;
  request.client_id = name_;
  request.session_timeout = request.rebalance_timeout = kSession;
  request.protocol_type = "consumer";
  request.protocols = {{"range", encode_subscription({"t"})}};
  request.takes_id_first = true;
  waits_ = true;
  game_.machine.groups().join("g", std::move(request), [this](const JoinReply& reply) {
    waits_ = false;
    if (reply.error && reply.error->code == Errc::member_id_required) {
      member_ = reply.member;
    } else if (reply.error) {
      join_again(*reply.error);
    } else {
      member_ = reply.member;
      epoch_ = reply.generation;
      others_.clear();
      for (const JoinReply::Member& each : reply.members) others_.push_back(each.name.member);
    }
  });
}

void Client::sync() {
  SyncRequest request{{member_, std::nullopt}, epoch_, std::nullopt, std::nullopt, {}};
  for (std::size_t nth = 0; nth < others_.size(); ++nth) {
    TopicPartitions part{"t", {}};
    for (std::size_t index = nth; index < kPartitions; index += others_.size())
      part.partitions.emplace_back(static_cast<std::int32_t>(index));
    request.assignments.emplace_back(others_[nth], encode_assignment({part}));
  }
  waits_ = true;
  game_.machine.groups().sync("g", std::move(request), [this, sent = game_.machine.now()](const SyncReply& reply) {
    waits_ = false;
    if (reply.error) return join_again(*reply.error);
    heard_ = sent;
    synced_ = true;
    std::set<std::int32_t> partitions;
    for (const TopicPartitions& topic : parse_assignment(reply.assignment).value_or(std::vector<TopicPartitions>()))
      for (const PartitionIndex index : topic.partitions) partitions.insert(index.value);
    read(std::move(partitions));
  });
}

void Client::beat() {
  if (classic_) {
    if (const auto beaten = game_.machine.groups().heartbeat("g", {member_, std::nullopt}, epoch_); !beaten)
      return join_again(beaten.error());
    heard_ = game_.machine.now();
    return;
  }
  ConsumerBeat request;
  request.name.member = member_;
  request.epoch = epoch_;
  request.rebalance_timeout = kSession;
  if (epoch_ == kJoins) request.topics = {"t"};
  request.owned.emplace();
  for (const std::int32_t partition : partitions_)
    request.owned->push_back({CoordinatorMachine::topic_id("t"), PartitionIndex(partition)});
  waits_ = true;
  game_.machine.groups().beat("g", std::move(request),
                              [this, sent = game_.machine.now()](const ConsumerBeatReply& reply) {
                                waits_ = false;
                                if (reply.error) return join_again(*reply.error);
                                heard_ = sent;
                                epoch_ = reply.epoch;
                                if (!reply.assignment) return;
                                std::set<std::int32_t> partitions;
                                for (const PartitionId& partition : *reply.assignment)
                                  partitions.insert(partition.index.value);
                                read(std::move(partitions));
                              });
}

void Client::commit() {
  CommitRequest request;
  request.group = "g";
  request.name.member = member_;
  request.generation = epoch_;
  std::map<std::int32_t, std::int64_t> offsets;
  for (const std::int32_t partition : partitions_) {
    offsets[partition] = ++game_.last_offset;
    request.parts.push_back({"t", PartitionIndex(partition), Offset(game_.last_offset), LeaderEpoch(-1), {}});
  }
  waits_ = true;
  game_.machine.groups().commit(request, [this, offsets](const CommitReply& reply) {
    waits_ = false;
    if (reply.error && reply.error->code != Errc::rebalance_in_progress &&
        reply.error->code != Errc::stale_member_epoch)
      return join_again(*reply.error);
    if (reply.error) return;
    for (const auto& [partition, offset] : offsets) {
      std::int64_t& acked = game_.acked[partition];
      acked = std::max(acked, offset);
    }
  });
}

void Client::join_again(const Error& why) {
  epoch_ = 0;
  partitions_.clear();
  if (classic_ && why.code == Errc::unknown_member) member_.clear();
}

void Client::read(std::set<std::int32_t> partitions) {
  game_.check_alone(*this, partitions);
  partitions_ = std::move(partitions);
}

void Client::leave() {
  gone = true;
  partitions_.clear();
  if (classic_) {
    (void)game_.machine.groups().leave("g", {{member_, std::nullopt}});
    return;
  }
  ConsumerBeat request;
  request.name.member = member_;
  request.epoch = kLeaves;
  game_.machine.groups().beat("g", std::move(request), [](const ConsumerBeatReply&) {});
}

TEST(CoordinatorCrashes, AtAnyStep) {
  Game whole(1, 0);
  whole.play();
  ASSERT_FALSE(::testing::Test::HasFailure());
  // A run with fewer than 100 seeds, as under a sanitizer, takes that share of the steps.
  const char* const seeds = std::getenv("SLUICE_SIM_SEEDS");
  const std::uint64_t stride = seeds == nullptr ? 1 : 100 / std::clamp(std::strtoull(seeds, nullptr, 10), 1ULL, 100ULL);
  // Members come, and the group changes its kind, in the first events.
  for (std::uint64_t crash_at = 1; crash_at <= whole.events(); crash_at += stride * (crash_at < 300 ? 1 : 10)) {
    SCOPED_TRACE("crash at event " + std::to_string(crash_at));
    Game(crash_at, crash_at).play();
    if (::testing::Test::HasFailure()) return;
  }
}

}  // namespace
}  // namespace sluice::broker
