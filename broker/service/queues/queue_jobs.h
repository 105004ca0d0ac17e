// The steps that change the definitions of queues, and that finish them after a crash. They run only at the controller's leader.
//
//   create   claim of the name -> the queue's row, and its topics as below
//   attach   tie `attaching`   -> an attach command for each partition -> tie `attached`
//   alter    row `altering`    -> an alter command for each partition  -> row `live`
//   detach   tie `detaching`   -> a detach command for each partition  -> no tie
//   remove   row `deleting`    -> all topics are detached              -> no row -> no claim
//
// Invariants: a queue has one order at a time. Every write has the queue's row, at the revision that was seen. TopicJobs sends
// the commands, so they never overlap a change of their topic. The rows alone say what is left to do.
// Owner: QueueService. Thread safety: the shard's thread.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>

#include "broker/core/queues/queue_plan.h"
#include "broker/service/topics/topic_jobs.h"

namespace sluice::broker {

class QueueJobs {
 public:
  using Done = UniqueFunction<void(Result<pb::QueueOrdered>)>;

  QueueJobs(ServiceContext& context, TopicJobs& topics) : context_(context), topics_(topics) {}

  /// `done` is called once, perhaps inside this call.
  void submit(const pb::QueueOrder& order, Done done);
  /// Does what the queue's rows have left to do, if this shard leads the controller.
  void resume(const std::string& queue);

 private:
  struct Job {
    pb::QueueOrder order;
    Done done;
    Term controller = {};
    bool claimed = false, planned = false, removed = false;
    pb::QueueOrdered outcome = {};
    std::size_t more_names = 0, more_partitions = 0;  ///< of its write under way
  };
  /// The commands for some topics, and the rows that follow them.
  struct Round {
    QueueDefinition queue;
    std::vector<TableWrite> ties = {};
    std::size_t waiting = 0;
    std::optional<Error> error = {};
  };

  /// Chooses the job's next step. Each step ends in go_on() or finish().
  void step(Job& job);
  void go_on(Job& job, const Result<void>& outcome);
  void finish(Job& job, const Result<void>& outcome);

  void plan(Job& job);
  UserQueues queues_of_caller(std::string_view holder) const;
  void begin_removal(Job& job);
  void release_name(Job& job);
  void settle(Job& job);
  void command_topic(const QueueDefinition& queue, const std::string& topic, const QueueTie& tie, Term controller,
                     TopicJobs::Done done);
  void write(Job& job, const QueueDefinition& queue, std::vector<TableWrite> ties, const RowAttributes& attributes = {},
             std::size_t partitions = 0);
  Result<void> leads_in(Term controller) const;

  ServiceContext& context_;
  TopicJobs& topics_;
  std::map<std::string, std::deque<Job>> lines_;  ///< by queue. The first job runs, and stays until finish()
  std::size_t jobs_ = 0;
  QueueRoom room_;
};

}  // namespace sluice::broker
