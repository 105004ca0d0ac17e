// The balancer during one term of the controller. It asks the nodes for reports, plans when something has changed, and
// writes the rows.
//
// Invariants: one write is under way at most, and it names the revisions on which it was planned. Each node has one
// open question at most. Owner: BalanceService. Thread safety: the controller's shard.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "broker/core/balance/cluster_plan.h"
#include "broker/core/tables/table_state.h"
#include "broker/service/balance/cluster_watch.h"
#include "broker/service/cluster/question_handlers.h"

namespace sluice::broker {

class BalanceLoop {
 public:
  BalanceLoop(ServiceContext& context, Term term);

  Term term() const { return term_; }
  /// The owner calls this at least every 100 ms, while this node is the controller in that term.
  void step();
  void rows_changed() { is_outdated_ = rows_changed_ = true; }
  /// A later step answers, when the reports are fresh.
  void ask(const pb::BalanceQuestion& question, QuestionHandlers::Reply reply);
  /// Refuses the questions that wait.
  void end();

 private:
  struct Polled {
    std::optional<SteadyTime> at;
    bool is_open = false;
    bool is_old = false;  ///< the cluster has changed since, or the node has not answered
  };
  struct Asker {
    NodeId removes;  ///< 0 = it wants the report
    SteadyTime since;
    QuestionHandlers::Reply reply;
  };
  void poll_nodes(SteadyTime now);
  void poll(NodeId node);
  bool awaits_answers(SteadyTime now) const;
  const TableRow* state_row() const;
  ClusterFacts facts();
  void plan();
  void write(const ClusterPlan& plan);
  void answer_askers();

  ServiceContext& context_;
  const Term term_;
  ClusterWatch watch_;
  std::map<NodeId, Polled> polled_;
  std::vector<Asker> askers_;
  BalanceReport report_;
  bool is_outdated_ = true, rows_changed_ = false, writes_ = false;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::broker
