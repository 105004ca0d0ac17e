// The surroundings of all work on one spool: the leader's board, the logs, and the end of the leadership.
//
// Invariant: work goes on only in guarded() callbacks. So it always finds the replica and the queue's partition.
// Owner: Spool. Thread safety: the shard's thread.
#pragma once

#include <list>
#include <map>
#include <memory>
#include <optional>

#include "broker/core/queues/spool_batch.h"
#include "broker/core/queues/spool_options.h"
#include "broker/group/replica.h"
#include "broker/service/service_context.h"
#include "broker/service/spool/spool_host.h"
#include "broker/service/spool/spool_share.h"

namespace sluice::broker {

class SpoolSite {
 public:
  SpoolSite(ServiceContext& of_shard, SpoolHost& leader, SpoolShare& limits);
  ~SpoolSite();
  SpoolSite(const SpoolSite&) = delete;
  SpoolSite& operator=(const SpoolSite&) = delete;

  JobBoard& board() const { return host.board(); }
  const QueueState& state() const { return board().state(); }
  const SpoolOptions& options() const;
  std::int64_t now_ms() const { return context.cluster_time().count(); }
  Replica& replica() const { return *host.replica(); }
  const PartitionState& partition() const { return replica().find(state().partition)->state; }
  /// nullptr: the queue has no spool yet.
  const Partition* spool() const { return state().spool ? replica().find(*state().spool) : nullptr; }
  /// The lowest place of any job; nullopt: the spool has none.
  std::optional<Offset> oldest_place() const;
  /// The most bytes of changes that may go into one command.
  std::size_t step_bytes() const;
  /// Returns the open form of a job in a run. It is waiting, blocked or dead.
  OpenJob opened(const SpooledJob& job, const SpoolRun& run) const;
  /// Returns an uncompressed batch with only this record, at its offset.
  SharedBytes batch_of(const RecordView& record, LeaderEpoch epoch) const;
  /// Call it when an open job gets a place.
  void note_size(Offset place, std::size_t bytes);
  /// Whether an open job may be larger than a move.
  bool may_be_large(Offset place) const;
  /// The last leader has left no sizes, so its open jobs count only when they get new places.
  std::uint64_t open_bytes() const { return open_bytes_; }
  /// Goes on with a sweep of the sizes, until it has passed so many open jobs. A queue may have hundreds of thousands.
  void forget_ended_places(std::size_t most_open);

  /// The result does nothing after the leader's end.
  template <class Then>
  auto guarded(Then then) {
    return [this, alive = std::weak_ptr(alive_), then = std::move(then)](auto&&... results) mutable {
      if (!alive.expired() && host.replica() != nullptr) then(std::forward<decltype(results)>(results)...);
    };
  }
  /// These two guard their callbacks. A failed commit ends the leader.
  void defer(UniqueFunction<void()> then);
  void commit(UniqueFunction<void()> then);
  /// Call it after each of many changes that need not share a command.
  void may_end_command();

  /// Notes an operator's request. If the leader ends first, `abandon` is called in a later step.
  using Request = std::list<UniqueFunction<void()>>::iterator;
  Request begin_request(UniqueFunction<void()> abandon);
  void end_request(Request request);

  ServiceContext& context;
  SpoolHost& host;
  SpoolShare& share;
  std::optional<Offset> move_begins_at;  ///< the spool's start must not pass a move under way
  unsigned walks = 0;  ///< of operators over all jobs. Meanwhile no job enters or leaves a run, so they miss none

 private:
  std::list<UniqueFunction<void()>> requests_;
  unsigned changes_ = 0;
  std::map<Offset, std::size_t> sizes_;  ///< of the open jobs, by their places
  std::uint64_t open_bytes_ = 0;
  Offset checked_below_{0};
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::broker
