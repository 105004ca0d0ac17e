// The operator creates, pauses and deletes queues, and starts their workers. It purges, redrives and looks up jobs, trims
// and grows topics, and sets a clock wrong. Owner: the workload.
#pragma once

#include <deque>

#include "broker/api/queue_api.h"
#include "tests/sim/queues/worker.h"

namespace sluice::broker::sim::queues {

class Operator {
 public:
  explicit Operator(Scene& scene) : scene_(scene) {}

  /// Creates the first queues, and acts until the workload winds down.
  void start();
  bool has_workers() const { return !workers_.empty(); }
  /// A request for a pause may arrive after the one that was to end it.
  void resume_if_paused(const Queue& queue);
  /// Sends the order once, to any node. `partition` is that of a chosen job.
  void give(Queue& queue, Order::Verb verb, const JobChoice& choice, PartitionNumber partition = kMail);

 private:
  std::vector<TopicSettingChange> any_settings();
  void edit(const QueueEdit& request, const Step& then);
  void create_queue();
  void replace(Queue& queue);
  void set_paused(const Queue& queue, bool paused);
  void act();
  void act_on_job(Queue& queue);
  void trim();
  void add_partition();
  void set_wrong_clock();

  Scene& scene_;
  std::deque<Worker> workers_;
};

}  // namespace sluice::broker::sim::queues
