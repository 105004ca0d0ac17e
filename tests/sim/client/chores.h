// The workers of one queue, with or without `per_key`. They finish, retry, postpone, reject and drop jobs, and they close.
// The promises:
// - No job comes after its confirmed `done`, before its time, or beyond its attempts.
// - With `per_key`, a key's jobs run in order, and never overlap at workers that obey lost().
// - When the faults end, each job is done or counted as dead, and each outcome has had its answer.
//
// Owner: Users. Thread safety: one thread.
#pragma once

#include <sluice/worker.h>

#include <deque>
#include <list>
#include <string>
#include <vector>

#include "tests/sim/client/process.h"
#include "tests/sim/client/promises.h"

namespace sluice::client::sim {

class Chores {
 public:
  struct Counts {
    std::uint64_t done = 0, repeated = 0, lost = 0, closed = 0;
  };

  /// The calls of the processes must outlast every fault.
  Chores(Promises& promises, std::uint64_t seed, const std::vector<Process*>& processes);

  void step(bool busy);
  std::string unsettled() const;
  const Counts& counts() const { return counts_; }

 private:
  struct Chore {
    std::string key;  ///< empty: it has none
    std::int64_t due_ms = -1;
    bool begun = false, done = false, rejected = false, confirmed = false;
  };
  struct Hand {
    Process* process = nullptr;
    std::optional<Worker> worker = {};
    bool starting = false;
  };
  struct Running {
    Job job;
    std::size_t chore = 0;
    std::int64_t until_ms = 0;
  };
  /// Returns a callback that does nothing after this object's end.
  template <class Call>
  auto while_alive(Call call);
  std::int64_t now_ms() const { return hands_.front().process->runtime->wall_ms(); }
  void make_queue();
  void publish();
  void start(Hand& hand);
  void await_job(const Worker& worker);
  void check(const Job& job, std::size_t number);
  void finish(const Running& running, bool busy);
  void look_at_queue();

  Promises& promises_;
  SeededRandom random_;
  const bool by_key_ = random_.one_in(2);
  std::deque<Hand> hands_;
  Admin admin_;
  Producer producer_;
  std::vector<Chore> chores_;
  std::list<Running> running_;
  std::size_t calls_ = 0;  ///< messages and outcomes without an answer
  std::int64_t look_at_ms_ = 0;
  std::string rest_ = "nobody has looked at the queue";
  bool made_ = false;
  Counts counts_;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::client::sim
