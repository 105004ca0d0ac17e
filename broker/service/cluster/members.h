// The nodes of the cluster, as one shard sees them. Every shard tells its links where the nodes are. The controller's
// shard also watches which nodes are down, writes this node's row, admits newcomers, ends removals, and raises the
// level.
// Owner: ShardServices. Thread safety: the shard's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/core/cluster/lasting_faults.h"
#include "broker/core/cluster/node_changes.h"
#include "broker/core/cluster/silences.h"
#include "broker/service/cluster/fault_reports.h"
#include "broker/service/cluster/leaders.h"
#include "broker/service/cluster/shard_links.h"
#include "broker/service/cluster/table_client.h"

namespace sluice::broker {

class OwnReplicas;
class Steering;

/// The process gives these to the services of a member.
struct MemberSeams {
  std::vector<PeerAddress> peers;          ///< as `node.json` has them
  std::uint32_t level = 0;                 ///< the same
  std::string auth_key;                    ///< for newcomers, as in pb::Joined
  std::function<std::string()> authority;  ///< the same; it may be empty
  /// Stores the addresses and the level for the next start. It is called on the controller's shard.
  UniqueFunction<void(std::vector<PeerAddress>, std::uint32_t)> remember;
  UniqueFunction<void(const Error&)> dismissed;  ///< the process has to end
  /// Makes this shard's clients learn that the node is no single one any more. Returns whether they need time for that.
  UniqueFunction<bool()> tell_growth;
  UniqueFunction<void()> send_clients_away;  ///< the node has been sidelined for some seconds
  std::vector<RaftGroupId> replicas = {};    ///< of this shard, as `node.json` has them
  /// Adds a replica to `node.json`, or takes it out. It calls back on this shard, and never inside the call.
  UniqueFunction<void(RaftGroupId, bool, UniqueFunction<void(Result<void>)>)> store_replica = {};
  std::uint32_t founders = 0;  ///< as in ClusterView
};

class Members final : public PeerService {
 public:
  static constexpr ServiceName kName = ServiceName::members;
  using Done = UniqueFunction<void(Result<void>)>;

  /// `tell` brings the news that a node is down, or up again, to the views of all threads.
  Members(ServiceContext& context, Leaders& leaders, TableClient& tables, UniqueFunction<void(NodeId, bool)> tell);
  ~Members();
  Members(const Members&) = delete;
  Members& operator=(const Members&) = delete;

  /// Makes this shard part of a cluster. Call it after the recovery.
  void connect(Peers& nodes, MemberSeams seams);
  /// Gives the groups that this shard leads to other nodes. `done` is called when they lead, or after some seconds.
  void hand_over(UniqueFunction<void()> done);

  /// Gives one of this shard's groups to its preferred leader at once. Errors: not_ready, leadership_lost.
  void hand_back(RaftGroupId group, Done done);

  const LastingFaults& lasting_faults() const { return lasting_; }

  // ---- On the controller's shard ----

  const Silences& silences() const { return silences_; }
  /// Writes this node's addresses into its row. In a new cluster it also adds `_cluster` as a topic that clients can
  /// read. A member tries until that is done, so only a single node gets an error.
  void announce(const NodeInfo& self, Done done);
  /// Whether a member's views are new enough for clients. It waits for the controller, and some seconds for other leaders.
  bool may_serve() const;
  /// Whether the leaders have counted this node as in sync wherever it is needed, at some time since its start.
  bool was_in_sync() const { return was_in_sync_; }
  /// Errors: those of node_changes.h and of a table's write.
  void drain(NodeId node, bool drained, const RowAttributes& author, Done done);
  void remove(NodeId node, const RowAttributes& author, Done done);
  /// Raises the level at once. Errors: those of finished_level() and of a table's write.
  void finish_upgrade(Done done);
  /// Only for a member of a cluster.
  OwnReplicas& own_replicas() { return *replicas_; }
  /// On the controller: gives an id to the node of this row. The answer's number is the id.
  void admit(const std::string& row, UniqueFunction<void(pb::Answer)> done);

  // PeerService
  NodeReport report() override { return leaders_.report(); }
  void take_report(NodeId node, NodeReport report) override {
    faults_.take_report(node, report);
    leaders_.reports().take_report(node, std::move(report));
  }
  void answer(const SharedBytes& question, UniqueFunction<void(SharedBytes)> done) override {
    context_.service<QuestionHandlers>().answer(question, std::move(done));
  }
  bool has_first_link(NodeId node) const override { return leaders_.reports().has_first_link(node); }
  NodeId third_to(NodeId node) const override { return leaders_.reports().third_to(node); }
  void ask_over_first_link(NodeId node, RaftGroupId group, const SharedBytes& question,
                           UniqueFunction<void(Result<SharedBytes>)> done) override {
    broker::ask_over_first_link(context_, node, group, question, std::move(done));
  }
  void answer_on_shard_of(RaftGroupId group, const SharedBytes& question,
                          UniqueFunction<void(SharedBytes)> done) override {
    broker::answer_on_shard_of(context_, group, question, std::move(done));
  }
  void share_time(NodeId node, ToldTime told) override;
  ToldTime time() override;
  void take_time(NodeId node, ToldTime told) override;
  void answer_newcomer(const SharedBytes& question, UniqueFunction<void(SharedBytes)> done) override;
  void dismissed(NodeId by) override;
  void refused_as_clone(NodeId by) override;

 private:
  struct Contact {
    SteadyTime reached{0};  ///< when there last was a link, or else when the node became known
    bool had_link = false, is_logged_down = false;
  };
  bool on_controller_shard() const { return context_.id == context_.shard_of(kControllerGroup); }
  void take_row(const std::optional<std::string>& value, std::uint64_t revision);
  void take_level(const std::optional<std::string>& value);
  void take_peer(const PeerAddress& peer);
  void remember();
  void tick();
  void look_at_nodes();
  bool is_in_sync() const;
  void look_at_growth();
  void end_removals();
  void raise_level_if_due();
  /// `choose` returns a level that all nodes know.
  void raise_level(UniqueFunction<Result<std::uint32_t>(const NodeRows&)> choose, Done done);
  void change_rows(UniqueFunction<Result<std::vector<NodeInfo>>(const NodeRows&)> change, Done done,
                   RowAttributes author = {});
  pb::Joined welcome(const pb::Answer& admitted) const;

  ServiceContext& context_;
  Leaders& leaders_;
  TableClient& tables_;
  UniqueFunction<void(NodeId, bool)> tell_;
  FaultReports faults_{context_};
  LastingFaults lasting_;
  Silences silences_;
  const std::unique_ptr<Steering> steering_;
  MemberSeams seams_;
  std::unique_ptr<OwnReplicas> replicas_;  ///< from connect() on
  std::map<NodeId, PeerAddress> peers_;    ///< this node is one of them
  std::map<NodeId, Contact> contacts_;
  std::uint32_t level_ = 0;  ///< of the cluster
  SteadyTime connected_at_{0};
  Clock::TimerId timer_ = 0;
  UniqueFunction<void()> announce_again_;
  bool is_alone_ = true;
  std::int64_t ticks_ = 0, sidelined_ticks_ = 0;
  bool announced_ = false, was_in_sync_ = false, ends_removal_ = false, raises_level_ = false;
};

}  // namespace sluice::broker
