// Knows who leads this shard's groups, tells that to the views of all threads, and takes commands to the leaders.
//
// A shard does that for all groups that are pinned to it, with or without a replica. NodeReports brings the claims of other
// nodes, and KnownLeader weighs them. A node without peers only passes its own leaderships on.
// Owner: ShardServices. Thread safety: the shard's thread.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "broker/core/commands.h"
#include "broker/service/cluster/elections.h"
#include "broker/service/cluster/known_leader.h"
#include "broker/service/cluster/node_reports.h"
#include "broker/service/cluster/peers.h"
#include "broker/service/cluster/question_handlers.h"
#include "broker/service/cluster/read_index.h"
#include "broker/service/questions.pb.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

using Submitted = UniqueFunction<void(Result<std::uint64_t>)>;

/// Returns the leader of any group, on any thread; 0: none is known. It may not have passed its barrier yet.
NodeId leader_of(const ServiceContext& context, RaftGroupId group);
/// Whether the group has a known leader on another node. Only for the threads of shards.
bool is_led_elsewhere(const ServiceContext& context, RaftGroupId group);
/// Calls `then` when the controller has a leader, or after some seconds. A single node calls it at once.
void when_controller_is_led(ServiceContext& context, UniqueFunction<void()> then);
/// The same, but if this node leads, a majority first confirms that. A deposed leader would judge requests by its old rows.
/// Only for the controller's shard. Errors: not_ready.
void when_controller_may_decide(ServiceContext& context, UniqueFunction<void(Result<void>)> then);

/// Submits a command to the leader of any group, as Replica::submit() does on this node. The outcome
/// of a command to the controller comes when this node has applied it, too.
void submit_to_leader(ServiceContext& context, RaftGroupId group, Command command, Submitted done);

/// Takes a question from any thread to the leader of any group, on this node or another one. `done` is called on the
/// asking thread, and never inside this call.
void ask_any_leader(ServiceContext& context, RaftGroupId group, pb::Question question, QuestionHandlers::Reply done);

/// Leaders::catch_up() from any thread. `done` is called on that thread, whose view then has the rows; never inside this call.
void catch_up_view(ServiceContext& context, UniqueFunction<void(Result<void>)> done);

/// Sends a question that needs no answer to the controller's shard of each other node that is up.
void tell_all_nodes(ServiceContext& context, const pb::Question& question);

class Leaders {
 public:
  static constexpr ServiceName kName = ServiceName::leaders;

  /// `tell` brings a change to the views of all threads. Without peers it gets no replicas.
  using Tell = UniqueFunction<void(RaftGroupId, const GroupLeadership&, const std::optional<GroupReplicas>&)>;
  Leaders(ServiceContext& context, Tell tell);
  ~Leaders();
  Leaders(const Leaders&) = delete;
  Leaders& operator=(const Leaders&) = delete;

  /// The own replica has another role, term or leader.
  void changed(RaftGroupId group, const GroupLeadership& own);
  void applied_more(RaftGroupId group);
  /// Looks which replicas are in sync and which links are needed, and tells the changes. Call it several times a second.
  void look_at_replicas();
  /// The view says that a node is down, or up again.
  void nodes_changed();
  /// This node is about to end, so the others must not hand groups over to it.
  void begin_stop() { reports_.begin_stop(); }
  bool is_stopping(NodeId node) const { return reports_.is_stopping(node); }
  /// Whether the controller's replica has applied what its leader had at the time of a report.
  bool has_caught_up() const;
  void when_led(UniqueFunction<void()> then);
  /// Calls `done` when the controller's replica has all that any node has acknowledged or shown before this call.
  /// So a read in `done` is linearizable. Errors: not_ready.
  void catch_up(UniqueFunction<void(Result<void>)> done);

  /// Asks the group's leader, which is_led_elsewhere(). If the question is lost, the answer has leadership_lost.
  using Answered = UniqueFunction<void(const pb::Answer&)>;
  void ask(RaftGroupId group, const pb::Question& question, Answered done);

  /// As in PeerService.
  NodeReport report() const;
  NodeReports& reports() { return reports_; }
  Elections& elections() { return elections_; }

 private:
  struct Known {
    GroupLeadership own;  ///< as the own replica sees it
    KnownLeader leader;
    std::pair<GroupLeadership, GroupReplicas> told;
  };
  /// An answer of the controller that waits until this node has applied as much.
  struct Early {
    pb::Answer answer;
    Answered done;
    Clock::TimerId timer = 0;
  };
  GroupReplicas listed_replicas(const Replica& replica) const;
  void take_claim(NodeId node, RaftGroupId group, const LedGroup* led);
  void report_own(RaftGroupId group, Known& known);
  void tell_views(RaftGroupId group, Known& known);
  bool controller_is_led() const;
  void look_for_leader(SteadyTime until);
  void await_leader(UniqueFunction<void()> then);
  void ask_for_read_index(int retries, UniqueFunction<void(Result<void>)> done);
  void when_applied(pb::Answer answer, Answered done);
  void pass_on_applied();
  void submit_here(const pb::Question::Submit& submit, UniqueFunction<void(pb::Answer)> done);

  ServiceContext& context_;
  Tell tell_;
  NodeReports reports_;
  ReadIndex reads_{context_};
  Elections elections_{context_};
  std::map<RaftGroupId, Known> groups_;
  std::set<RaftGroupId> without_row_;  ///< new groups, of which the views are told when their rows have come
  std::multimap<LogIndex, Early> early_;
  std::vector<UniqueFunction<void()>> waiting_for_leader_;
  Clock::TimerId waiting_timer_ = 0;
};

}  // namespace sluice::broker
