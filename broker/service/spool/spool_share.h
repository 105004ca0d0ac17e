// The limits that the spools of a shard share, so that their memory does not grow with their number.
// Owner: the shard's leaders of queues. It outlives their spools. Thread safety: the shard's thread.
#pragma once

#include <cstddef>
#include <list>
#include <utility>

#include "protocol/base/clock.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

/// A few spools have a turn at a time, and the others wait in order.
class SpoolTurns {
 public:
  explicit SpoolTurns(std::size_t turns) : free_(turns) {}

  /// One spool's place in the line, and then its turn.
  class Ticket {
   public:
    explicit Ticket(SpoolTurns& turns) : turns_(turns) {}
    ~Ticket() { give_back(); }
    Ticket(const Ticket&) = delete;
    Ticket& operator=(const Ticket&) = delete;

    /// `granted` may be called inside a call of any ticket, so it should only defer its work.
    void ask(UniqueFunction<void()> granted) {
      granted_ = std::move(granted);
      place_ = turns_.waiting_.insert(turns_.waiting_.end(), this);
      turns_.grant();
    }
    void give_back() {
      if (std::exchange(granted_, nullptr)) turns_.waiting_.erase(place_);
      if (!std::exchange(has_turn_, false)) return;
      ++turns_.free_;
      turns_.grant();
    }

   private:
    friend class SpoolTurns;
    SpoolTurns& turns_;
    UniqueFunction<void()> granted_;  ///< while it waits
    std::list<Ticket*>::iterator place_;
    bool has_turn_ = false;
  };

 private:
  void grant() {
    if (free_ == 0 || waiting_.empty()) return;
    --free_;
    Ticket& next = *waiting_.front();
    waiting_.pop_front();
    next.has_turn_ = true;
    std::exchange(next.granted_, nullptr)();
  }

  std::size_t free_;
  std::list<Ticket*> waiting_;
};

struct SpoolShare {
  SpoolTurns moves{2};
  SpoolTurns openings{2};
  std::size_t cached_bytes = 0;  ///< of the records of jobs that have just left their runs
  std::size_t requests = 0;      ///< of operators, under way
  SteadyTime joins_until{0};     ///< a spool has met the limit of runs, so all of them look for small runs
};

}  // namespace sluice::broker
