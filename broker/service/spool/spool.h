// The leader's work on the spool of a queue in a partition (docs/internals/spool.md). It has three parts, which run side by
// side: SpoolMover fills the spool, SpoolOpener takes due jobs out, and SpoolSweeper frees its space. None of them holds a
// job. Each compares the board with what it has read, before it changes something.
//
// The parts and the timer exist only from the first waiting, blocked or dead job on. After the leader's end no callback is called.
// Owner: the queue's leader. Thread safety: the shard's thread.
#pragma once

#include <memory>
#include <vector>

#include "broker/service/service_context.h"
#include "broker/service/spool/spool_host.h"
#include "broker/service/spool/spool_share.h"

namespace sluice::broker {

namespace pb {
class LedQueue;
}
class SpoolSite;

class Spool {
 public:
  Spool(ServiceContext& context, SpoolHost& host, SpoolShare& share);
  ~Spool();

  // These three change the board only in later steps.
  /// The board may have changed.
  void poke();
  /// A limit of open jobs is full.
  void press();
  /// The open jobs below this offset delay retention.
  void free_below(Offset offset);

  /// False while an earlier job of a queue with `per_key` is still in a run. The host is woken when that changes.
  bool may_wake(const DueOrder& job) const;
  /// Whether reading should wait, for a move or for due jobs that need its room. The host is woken afterwards.
  bool is_behind() const;
  /// Returns a batch for each of the first jobs, with the job's own offset. `done` may be called inside this call.
  /// Errors: those of Replica::read(); not_ready (a job has another place by now).
  void read(std::vector<Offset> places, UniqueFunction<void(Result<std::vector<SharedBytes>>)> done);
  void add_figures(pb::LedQueue& into) const;
  SpoolSite& site();

 private:
  struct Parts;
  Parts& parts();
  void set_timer();
  void on_timer();

  ServiceContext& context_;
  SpoolHost& host_;
  SpoolShare& share_;
  std::unique_ptr<Parts> parts_;
};

}  // namespace sluice::broker
