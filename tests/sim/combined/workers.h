// Two processes take the jobs of a queue. They finish, retry, postpone, reject and drop jobs, and they close.
//
// - No job comes after its confirmed end, before its time, or beyond its attempts.
// - With `per_key`, a key's jobs run in order, and never overlap at workers that obey lost().
// - Each outcome gets its answer.
//
// Owner: QueueReader. Thread safety: one thread.
#pragma once

#include <sluice/worker.h>

#include <deque>
#include <list>
#include <map>
#include <optional>
#include <string>

#include "protocol/base/lifetime.h"
#include "tests/sim/combined/program.h"

namespace sluice::client::sim::combined {

class Workers {
 public:
  Workers(Scene& scene, const Topic& topic, std::string queue);

  void step();
  void restart_after(Nanos time);
  /// The workers stay connected, and take no more jobs until their restart.
  void hang() { hangs_ = true; }
  bool awaits_answers() const { return unanswered_ > 0; }
  // These take a place in the topic's ledger.
  bool has_tried(std::size_t number) const { return seen_.contains(number); }
  bool has_done(std::size_t number) const { return seen_.contains(number) && seen_.at(number).done; }
  bool is_confirmed_done(std::size_t number) const { return has_done(number) && seen_.at(number).confirmed_done; }

  // Settings of the queue.
  const bool per_key;
  const std::uint32_t attempts;  ///< 0: there is no limit

 private:
  struct Hand {
    Program program;
    std::optional<Worker> worker = {};
    std::optional<Pending<Job>> next = {};
  };
  struct Running {
    Job job;
    std::size_t number = 0;
    SteadyTime until;
  };
  struct Seen {
    std::int32_t partition = 0;
    std::int64_t offset = 0, due_ms = -1;
    bool done = false, rejected = false, confirmed_done = false, confirmed_dead = false;
  };
  void work(Hand& hand);
  void begin(Job job);
  void check(const Job& job, std::size_t number);
  void finish(const Running& running);
  bool is_rough() const { return scene_.traffic == Scene::Traffic::rough; }

  Scene& scene_;
  const Topic& topic_;
  const std::string queue_;
  const bool adds_topics_ = scene_.one_in(2);
  bool hangs_ = false;
  std::deque<Hand> hands_;
  std::list<Running> running_;
  std::map<std::size_t, Seen> seen_;
  std::size_t unanswered_ = 0;
  Lifetime life_;
};

}  // namespace sluice::client::sim::combined
