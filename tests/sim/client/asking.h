// Requests and replies: a service that answers at once, late or never, and a client that sends it requests. Each
// request must end exactly once and by its deadline, with its own reply or with an error that requests can have.
// Owner: Users. Thread safety: one thread.
#pragma once

#include <deque>
#include <memory>

#include "tests/sim/client/process.h"
#include "tests/sim/client/promises.h"

namespace sluice::client::sim {

class Asking {
 public:
  struct Counts {
    std::uint64_t replies = 0, unserved = 0, busy = 0, gone = 0, late = 0, refused = 0, lost = 0, served = 0;
  };

  Asking(SimScheduler& scheduler, Promises& promises, std::uint64_t seed, Process& asker, Process& server);
  ~Asking();

  void step(bool ask);
  /// Whether no request is pending, and at least one was answered after the faults ended.
  bool settled() const { return under_way_ == 0 && answered_in_calm_; }
  void close();
  bool closed() const { return closing_ == 0; }
  const Counts& counts() const { return counts_; }

 private:
  void serve();
  void invoked(Invocation invocation);
  void ask(bool calm);
  void ended(std::uint64_t number, bool calm, const Result<Reply>& reply);

  SimScheduler& scheduler_;
  Promises& promises_;
  SeededRandom random_;
  Process& asker_;
  Process& server_;
  Responder responder_;
  bool serving_ = false, starting_ = false, answered_in_calm_ = false;
  std::deque<std::pair<SteadyTime, Invocation>> put_off_;
  std::uint64_t asked_ = 0, under_way_ = 0;
  int closing_ = 0;
  Counts counts_;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::client::sim
