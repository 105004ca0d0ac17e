// A queue group: numbered jobs, and workers that share them. Each job must reach
// one worker exactly once, even when workers lose their connections. The workers
// have little credit and keep their jobs for some time. Some leave and come back.
//
// A single worker continues over several lives of the node. With several workers, the node has only one life, because
// only the node knows which worker had which jobs. Owner: Users. Thread safety: one thread.
#pragma once

#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "tests/sim/client/process.h"
#include "tests/sim/client/promises.h"

namespace sluice::client::sim {

class Jobs {
 public:
  struct Counts {
    std::uint64_t published = 0, done = 0, left = 0, reconnects = 0;
  };

  Jobs(SimScheduler& scheduler, Promises& promises, std::uint64_t seed, Process& publisher,
       std::vector<Process*> workers);
  ~Jobs();

  /// The leader after a crash does not know of the last claims.
  /// Call this at a failure: the jobs of that moment may come once more.
  void allow_repeats() { failures_.push_back(scheduler_.now()); }
  void step(bool publish);
  /// Whether every job was done.
  bool settled() const { return unsettled().empty(); }
  std::string unsettled() const;
  void close();
  bool closed() const { return closing_ == 0; }
  Counts counts() const;

 private:
  static constexpr std::int32_t kPartitions = 2;
  struct Worker {
    Process* process = nullptr;
    Subscriber subscriber;
    bool subscribed = false, subscribing = false, polling = false, pushed = false;
    std::deque<std::pair<SteadyTime, Batch>> held;
  };
  void make_topic();
  void publish();
  void subscribe(Worker& worker);
  void poll(Worker& worker);
  void take(Worker& worker, Batch batch);
  bool may_repeat(SteadyTime done_at) const;
  std::uint64_t below(std::uint64_t n) { return random_.below(n); }

  SimScheduler& scheduler_;
  Promises& promises_;
  SeededRandom random_;
  Process& publisher_;
  Producer producer_;
  const bool from_start_;
  bool making_ = false, made_ = false;
  std::vector<SteadyTime> failures_;
  std::deque<Worker> workers_;                 ///< a deque, because the workers must keep their addresses
  std::vector<SteadyTime> done_[kPartitions];  ///< when each job was last done, by number; 0: never
  std::uint64_t acknowledged_ = 0;
  int closing_ = 0;
  Counts counts_;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::client::sim
