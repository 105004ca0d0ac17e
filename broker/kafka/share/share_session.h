// The session of one member of a share group at this node: its epoch, its partitions, and its WorkSession.
//
// The queue tells idle workers of new jobs, but a member can take them only while its fetch waits. At other times the
// session answers that it has no free place, so that the queue tells the next worker at once.
//
// Invariants: a take covers only partitions that the caller may read. One take runs at a time.
// Thread safety: the shard's thread. Owner: ShareSessions, by shared pointer.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "broker/api/work_api.h"
#include "broker/kafka/call.h"

namespace sluice::broker {

/// Errors: unknown_topic_id, unknown_topic, topic_unauthorized.
Result<void> check_share_partition(const KafkaCall& call, const PartitionId& partition);

class ShareSession final : public std::enable_shared_from_this<ShareSession>, private WorkSink {
 public:
  ShareSession(std::shared_ptr<const CallContext> context, std::unique_ptr<WorkSession> work);
  ~ShareSession();
  ShareSession(const ShareSession&) = delete;
  ShareSession& operator=(const ShareSession&) = delete;

  /// The epoch of the next request.
  std::int32_t epoch() const { return epoch_; }
  void count_request();
  /// The member opens its session again. Its leases stay.
  void restart();
  /// The queue is gone, the node stops, or a right was revoked.
  bool has_ended() const { return has_ended_; }

  /// Adds partitions, and then removes some. Returns false if the shard's sessions have too many now.
  bool change_partitions(std::span<const PartitionId> added, std::vector<PartitionId> forgotten);
  /// Returns the partitions that fail check_share_partition(), and gives the others to the WorkSession. It costs nothing
  /// while all pass and nothing changes, because a revoked right ends the session.
  std::vector<TakenPart> review(const KafkaCall& call);

  /// Call review() first. `done` is not called if the session is destroyed.
  void take(TakeRequest request, UniqueFunction<void(TakenJobs)> done);
  /// `woken` is called once, when another take is worth it or the session has ended. nullptr ends the wait.
  void wait(UniqueFunction<void()> woken) { woken_ = std::move(woken); }
  WorkSession& work() { return *work_; }

  /// The mean size of the jobs that were taken last; nullopt before the first one.
  std::optional<std::size_t> job_bytes() const { return job_bytes_; }
  /// Whether the last fetch has told the error of a partition.
  bool told_error() const { return told_error_; }
  void set_told_error(bool told) { told_error_ = told; }

 private:
  // WorkSink.
  void ready() override;
  void ended(const Error& why) override;

  void wake();
  void begin_take(TakeRequest request);
  void end_take(TakenJobs jobs);
  void count_partitions();

  const std::shared_ptr<const CallContext> context_;
  const std::unique_ptr<WorkSession> work_;
  std::int32_t epoch_ = 1;
  std::vector<PartitionId> partitions_, refused_;  ///< both ascend
  std::size_t counted_ = 0;                        ///< in KafkaStats::share_partitions
  std::uint64_t reviewed_topics_ = 0;              ///< the view's revision at the last review
  std::optional<std::size_t> job_bytes_;
  std::optional<TakeRequest> next_take_;  ///< waits for the take of no jobs
  UniqueFunction<void(TakenJobs)> taken_;
  UniqueFunction<void()> woken_;
  bool partitions_changed_ = false;  ///< since the last review
  bool taking_ = false;
  bool ready_while_taking_ = false;
  bool has_ended_ = false;
  bool told_error_ = false;
};

}  // namespace sluice::broker
