// Nodes with real links and real Leaders on each shard, in virtual time. They have no replicas, so a test says who leads.
#pragma once

#include <fmt/format.h>

#include <deque>

#include "broker/service/cluster/members.h"
#include "tests/broker/peer/peer_hosts.h"
#include "tests/broker/shard/shard_machine.h"
#include "tests/sim/net/sim_network.h"

namespace sluice::broker {

/// It answers a question to the console with its node and shard. The port is the shard's number plus one.
struct LinkedShard final : Mailbox {
  LinkedShard(sim::SimNetwork& network, sim::OwnerId process, const LinkOptions& options)
      : owner(process),
        clock(network.scheduler(), owner),
        context{.options = {},
                .id = options.shard,
                .shard_count = options.shards,
                .clock = clock,
                .random = machine.random},
        links(options, {clock, host, &members},
              [&network, this](const std::string& address, int port, ShardId shard, auto done) {
                network.connect(owner, address, port + static_cast<int>(shard.value), std::move(done));
                return UniqueFunction<void()>();
              }),
        listener(network.listen(owner, std::to_string(options.self.value), 1 + static_cast<int>(options.shard.value))) {
    machine.groups.clear();
    CHECK(machine.start().has_value());
    context.options.node = options.self;
    context.shard = &machine.shard();
    context.nodes = &links;
    listener->start([this](std::unique_ptr<Stream> stream) { links.accept(std::move(stream)); });
    questions.add_for_node([](const pb::Question& question) { return !question.console().empty(); },
                           [this](const pb::Question&, QuestionHandlers::RawReply done) {
                             pb::Answer answer;
                             answer.set_name(fmt::format("{}.{}", context.options.node.value, context.id.value));
                             done(SharedBytes::copy_of(as_bytes(answer.SerializeAsString())));
                           });
    tick();
  }
  void post(Message message) override { clock.call_after(Nanos(1), std::move(message)); }
  void tick() {
    clock.call_after(Millis(100), [this] {
      leaders.look_at_replicas();
      tick();
    });
  }

  const sim::OwnerId owner;
  sim::SimClock clock;
  ShardMachine machine;
  ServiceContext context;
  QuestionHandlers questions{context};
  Leaders leaders{context, [this](RaftGroupId group, const GroupLeadership& leadership,
                                  const std::optional<GroupReplicas>& replicas) {
                    for (ServiceContext* const each : context.peers) {
                      each->view.set_leadership(group, leadership);
                      if (replicas) each->view.set_replicas(group, *replicas);
                    }
                  }};
  TableClient tables{context};
  Members members{context, leaders, tables, [](NodeId, bool) {}};
  RecordingHost host;
  Links links;
  std::unique_ptr<Listener> listener;
};

class LinkedShards : public ::testing::Test {
 protected:
  /// Starts a node for each number of shards.
  void start(const std::vector<std::uint32_t>& sizes) {
    for (const std::uint32_t shards : sizes) {
      const sim::OwnerId owner = scheduler_.new_owner();
      const NodeId id(static_cast<int>(nodes_.size()) + 1);
      auto& node = nodes_[id.value];
      for (std::uint32_t shard = 0; shard < shards; ++shard)
        node.emplace_back(
            network_, owner,
            LinkOptions{
                .cluster_id = "test", .self = id, .shard = ShardId(shard), .shards = shards, .window_bytes = 1000});
      for (LinkedShard& from : node)
        for (LinkedShard& to : node) {
          from.context.peers.push_back(&to.context);
          from.context.mailboxes.push_back(&to);
        }
    }
    for (auto& [id, node] : nodes_)
      for (LinkedShard& shard : node)
        for (const auto& [other, shards] : nodes_)
          introduce(shard, NodeId(other), static_cast<std::uint32_t>(shards.size()));
    run();
  }
  void run(Nanos time = Millis(150)) { scheduler_.run_for(time); }
  LinkedShard& at(int node, std::size_t shard = 0) { return nodes_.at(node).at(shard); }

  /// Gives a group's row to all nodes, or to one.
  void row(std::uint32_t group, const std::vector<int>& members, int only_at = 0) {
    const std::string value =
        encode_group_row({std::vector<NodeId>(members.begin(), members.end()), NodeId(members.front())});
    for (auto& [id, node] : nodes_)
      for (LinkedShard& shard : node)
        if (only_at == 0 || only_at == id)
          CHECK(shard.context.view.apply_row(group_row_key(RaftGroupId(group)), value, 1));
  }
  /// With the term 0, the node stops leading.
  void lead(int node, std::uint32_t group, std::uint64_t term) {
    const std::vector voters{NodeId(1), NodeId(2)};
    const LedGroup led{RaftGroupId(group), Term(term), {voters, {NodeId(node)}, voters}, {}, LogIndex(1)};
    at(node, group % nodes_.at(node).size()).leaders.reports().lead(led.group, term == 0 ? nullptr : &led);
    run(Millis(20));
  }
  /// Returns the node and shard that have answered, or the error.
  std::string ask_leader(LinkedShard& from, std::uint32_t group) {
    pb::Question question;
    question.set_console("who");
    const auto told = std::make_shared<std::string>();
    from.leaders.ask(RaftGroupId(group), question,
                     [told](const pb::Answer& answer) { *told = answer.name() + answer.error(); });
    run();
    return *told;
  }
  std::string links_of(int node, std::size_t shard) {
    std::string text;
    for (const PeerShard to : at(node, shard).links.linked())
      text += fmt::format("{}{}.{}", text.empty() ? "" : " ", to.node.value, to.shard.value);
    return text;
  }

  sim::SimScheduler scheduler_;
  sim::SimNetwork network_{scheduler_, 1};

 private:
  static void introduce(LinkedShard& shard, NodeId node, std::uint32_t shards) {
    NodeInfo info;
    info.id = node;
    info.kafka_host = "host";
    info.kafka_port = 9092;
    CHECK(shard.context.view.apply_row(node_row_key(node), encode_node_row(info), 1));
    if (node != shard.context.options.node) shard.links.set_peer({node, shards, std::to_string(node.value), 1});
  }

  std::map<int, std::deque<LinkedShard>> nodes_;
};

}  // namespace sluice::broker
