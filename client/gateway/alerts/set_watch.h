// Finds the problems of a set that this gateway does not have itself: those of the other gateways, their silence, and the
// state of the webhooks' queues. `sluice gateway status` finds the same ones.
//
// Invariant: a question that fails leaves the last findings in place. Thread safety: the loop's thread. Owner: Alerter.
#pragma once

#include <sluice/discovery.h>

#include <map>

#include "client/gateway/base/topic_reader.h"

namespace sluice::gateway::alerts {

class SetWatch {
 public:
  explicit SetWatch(const Context& context) : context_(context) {}

  /// Asks the broker. The answers count from their arrival on.
  void look();
  /// `registered` has the instances of the set.
  void add_problems(const std::vector<Instance>& registered, std::list<Problem>& into);

 private:
  struct Report {
    Nanos at{0};  ///< by `listened_`
    bool has_stopped = false;
    std::vector<Problem> problems = {};
  };

  void take_figures(const std::vector<Batch>& batches);
  void take_queues(const std::vector<sluice_queues::QueueInfo>& queues, const sluice_config::ConfigKeys& webhooks);

  const Context& context_;
  std::optional<TopicReader> reader_;
  std::map<std::string, Report> reports_;  ///< by the ids of the other registered gateways
  /// This time passes only while figures arrive, so an outage of the broker makes no gateway silent.
  Nanos listened_{0};
  SteadyTime last_figures_ = context_.clock.steady();
  std::vector<Problem> of_queues_;
  bool is_asking_ = false;
  Lifetime life_;
};

}  // namespace sluice::gateway::alerts
