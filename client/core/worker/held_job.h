// A job from its arrival until the broker has answered its outcome. Owners: Leases, JobDesk and the program's Job.
#pragma once

#include <sluice/worker.h>

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "protocol/base/bytes.h"
#include "protocol/base/clock.h"
#include "protocol/base/ids.h"
#include "protocol/native/work.pb.h"

namespace sluice {

/// All times of a worker are those of Runtime::any_steady(). This one never comes.
inline constexpr SteadyTime kNoDeadline = SteadyTime::max();

/// The default gives the job back.
struct JobVerdict {
  native::pb::JobOutcome::Kind kind = native::pb::JobOutcome::KIND_POSTPONE;
  std::string reason = {};
  std::optional<Millis> after = {};
  sluice_work::Confirmation confirmed = {};
  bool warns = false;  ///< the handler has failed, or the program has dropped the job
};

struct HeldJob {
  std::string id() const;
  std::string unique_id() const;
  /// The time until the job is lost, or 0. Any thread may call this.
  Nanos time_left(SteadyTime now);
  /// Moves `lost_at` ahead, unless the job is lost.
  void extend(SteadyTime until);

  // These never change after the arrival.
  std::shared_ptr<const void> bytes;  ///< the record's views refer to them
  Record record;
  PartitionId partition;
  std::uint64_t term = 0, serial = 0;
  std::uint32_t attempt = 0;
  LeaderEpoch epoch;  ///< of the record's batch
  Nanos lease{0};
  bool by_key = false;
  bool has_record = false;  ///< false: its batch is damaged

  static constexpr SteadyTime kLost = SteadyTime::min();
  /// kLost stays. Without `per_key`, a job has a time only until the program gets it, so that it outlives an outage.
  std::atomic<SteadyTime> lost_at{kNoDeadline};

  // The mutex of JobDesk guards these.
  std::optional<JobVerdict> verdict;  ///< the loop's thread owns its content while `settling`
  Callback<void()> on_lost;
  bool handed_out = false;

  // The loop's thread has these.
  std::uint64_t number = 0;     ///< in Leases
  std::uint64_t queued_in = 0;  ///< the generation of the session that is about to send its outcome or renewal
  SteadyTime renew_at{0};
  bool settling = false;  ///< the loop knows the verdict
};
using HeldJobPtr = std::shared_ptr<HeldJob>;

/// Returns a job for each leased offset of the part. `asked` is the time of the TAKE.
std::vector<HeldJobPtr> read_jobs(const native::pb::Jobs::Part& part, const PartitionId& partition, std::string topic,
                                  ByteSpan batches, SteadyTime asked);
void fill_lease(native::pb::Lease& into, const HeldJob& job);

/// The most jobs that one TAKE asks for, and the most outcomes in one frame. Their reasons fit into its header.
inline constexpr std::uint32_t kJobsInAFrame = 512;

}  // namespace sluice
