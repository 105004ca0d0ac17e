// Takes the console's questions (broker/core/console/figures.proto) to the node that can answer them, and answers those
// for this one. A single node takes the same way. Owner: ShardUnit. Thread safety: the shard's thread.
#pragma once

#include "broker/api/node_status.h"
#include "broker/core/console/figures.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

using ConsoleAnswered = UniqueFunction<void(pb::ConsoleAnswer)>;
/// Answers a question about connections for the listeners of one shard.
using AskListeners = UniqueFunction<void(const pb::ConsoleQuestion&, ConsoleAnswered)>;

/// These two run on any thread, and call `done` there, never inside the call. A missing answer is timed_out.
void ask_leader_of(ServiceContext& context, RaftGroupId group, pb::ConsoleQuestion question, Millis limit,
                   ConsoleAnswered done);
void ask_node(ServiceContext& context, NodeId node, pb::ConsoleQuestion question, Millis limit, ConsoleAnswered done);
/// The shard of the group answers on that node.
void ask_replica(ServiceContext& context, NodeId node, RaftGroupId group, pb::ConsoleQuestion question, Millis limit,
                 ConsoleAnswered done);
Result<void> outcome_of(const pb::ConsoleAnswer& answer);

class ConsoleAnswers {
 public:
  static constexpr ServiceName kName = ServiceName::console_answers;

  /// `status` has only the problems that this node finds by itself.
  ConsoleAnswers(ServiceContext& context, AskNodeStatus status, AskListeners listeners);
  /// `group` is one of this shard's. Without a node, the question goes to its leader.
  void ask(RaftGroupId group, std::optional<NodeId> node, const pb::ConsoleQuestion& question, ConsoleAnswered done);

 private:
  void answer(const pb::ConsoleQuestion& question, ConsoleAnswered done);
  /// These two are in shard_answers.cc. They answer the questions about subjects and connections.
  void ask_all_shards(const pb::ConsoleQuestion& question, ConsoleAnswered done);
  void answer_for_shard(const pb::ConsoleQuestion& question, ConsoleAnswered done);
  void describe_node(const NodeStatus& status, pb::NodeFigures& into);
  void list_clients(const TopicId& topic, ConsoleAnswered done);
  pb::ConsoleAnswer memory_figures(RaftGroupId group);
  void change(const pb::ConsoleQuestion& question, ConsoleAnswered done);

  ServiceContext& context_;
  AskNodeStatus status_;
  AskListeners listeners_;
  std::unique_ptr<Histogram> writes_before_;
  SteadyTime writes_compared_{0};
  std::uint64_t write_p99_us_ = 0;
};

}  // namespace sluice::broker
