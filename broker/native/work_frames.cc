#include "broker/native/work_frames.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/base/utf8.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostWorkerName = 255, kMostHeldLeaseBytes = 8U << 20;
constexpr Millis kLongestJobDelay = std::chrono::years(100);

Result<HeldJobs> read_lease(const native::pb::Lease& lease) {
  const auto topic = native::to_topic_id(lease.topic_id());
  if (!topic) return fail(topic.error());
  if (lease.partition() < 0 || lease.offset() < 0 || lease.offset() == INT64_MAX)
    return fail(Errc::invalid_argument,
                fmt::format("no job has the partition {} and the offset {}", lease.partition(), lease.offset()));
  return HeldJobs{{*topic, PartitionIndex(lease.partition())},
                  {Offset(lease.offset()), Offset(lease.offset() + 1)},
                  LeaseNumber{Term(lease.term()), lease.serial()}};
}

std::optional<JobOutcome> job_outcome_of(native::pb::JobOutcome::Kind kind) {
  switch (kind) {
    case native::pb::JobOutcome::KIND_DONE: return JobOutcome::done;
    case native::pb::JobOutcome::KIND_RETRY: return JobOutcome::retry;
    case native::pb::JobOutcome::KIND_REJECT: return JobOutcome::reject;
    case native::pb::JobOutcome::KIND_POSTPONE: return JobOutcome::postpone;
    case native::pb::JobOutcome::KIND_RENEW: return JobOutcome::renew;
    default: return std::nullopt;
  }
}

void fill_job_part(const TakenPart& part, std::size_t bytes, native::pb::Jobs::Part& into) {
  const std::string_view topic = native::topic_id_bytes(part.partition.topic);
  into.set_topic_id(topic.data(), topic.size());
  into.set_partition(part.partition.index.value);
  into.set_bytes(static_cast<std::uint32_t>(bytes));
  into.set_lease_ms(static_cast<std::uint32_t>(part.lease.count()));
  into.set_by_key(part.by_key);
  for (const LeasedJobs& jobs : part.jobs) {
    native::pb::Jobs::Range& range = *into.add_ranges();
    range.set_from(jobs.range.from.value);
    range.set_to(jobs.range.to.value);
    range.set_term(jobs.lease.term.value);
    range.set_serial(jobs.lease.serial);
    range.set_attempt(jobs.attempt);
  }
}

}  // namespace

Result<WorkRequest> read_work(const native::pb::Work& work, ByteSpan payload) {
  if (work.queue().empty() || work.queue_id() == 0 || work.worker() == 0)
    return fail(Errc::invalid_argument, "WORK needs `queue`, the `queue_id` of ENLISTED, and a `worker` other than 0");
  if (work.name().size() > kMostWorkerName || !is_printable(work.name()))
    return fail(Errc::invalid_argument, fmt::format("WORK: `name` is one line of at most {} bytes", kMostWorkerName));
  WorkRequest request{.queue = work.queue(),
                      .id = QueueId(work.queue_id()),
                      .worker = WorkerId(work.worker()),
                      .name = work.name(),
                      .generation = work.generation()};
  for (const auto& topic : work.topics()) {
    const auto id = native::to_topic_id(topic.topic_id());
    if (!id) return fail(id.error());
    for (const std::int32_t number : topic.partitions()) {
      const auto index = native::to_partition(number);
      if (!index) return fail(index.error());
      request.partitions.push_back({*id, *index});
    }
  }
  std::ranges::sort(request.partitions);
  if (std::ranges::adjacent_find(request.partitions) != request.partitions.end())
    return fail(Errc::invalid_argument, "WORK names a partition twice");
  if (payload.size() > kMostHeldLeaseBytes)
    return fail(Errc::too_large,
                fmt::format("WORK lists at most {} bytes of leases: hold fewer jobs", kMostHeldLeaseBytes));
  native::pb::HeldLeases held;
  if (!held.ParseFromString(as_text(payload))) return fail(Errc::malformed, "the payload of WORK is no HeldLeases");
  for (const auto& lease : held.leases()) {
    const auto jobs = read_lease(lease);
    if (!jobs) return fail(jobs.error());
    request.held.push_back(*jobs);
  }
  return request;
}

Result<std::vector<Settlement>> read_outcomes(const proto::Repeated<native::pb::JobOutcome>& outcomes) {
  std::vector<Settlement> settlements;
  for (const auto& told : outcomes) {
    const auto job = read_lease(told.job());
    if (!job) return fail(job.error());
    const auto outcome = job_outcome_of(told.kind());
    if (!outcome)
      return fail(Errc::invalid_argument, fmt::format("{} is no kind of outcome", static_cast<int>(told.kind())));
    settlements.push_back({*job, *outcome, told.reason().substr(0, kMostReasonBytes)});
    if (told.has_after_ms())
      settlements.back().after = Millis(std::min<std::uint64_t>(told.after_ms(), kLongestJobDelay.count()));
  }
  return settlements;
}

std::vector<Settlement> fill_jobs(const NativeCall& call, const TakenJobs& taken, std::size_t most_bytes,
                                  native::pb::Jobs& into, std::vector<SharedBytes>& payload) {
  std::vector<Settlement> unsent;
  std::size_t room = most_bytes;
  bool has_error = false;
  for (const TakenPart& part : taken.parts) {
    if (part.error && std::exchange(has_error, true) && part.jobs.empty()) continue;  // one makes the worker look again
    std::size_t bytes = 0;
    for (const SharedBytes& batch : part.batches) bytes += batch.size();
    if (bytes > room) {
      const bool never_fits = bytes > most_bytes;
      for (const LeasedJobs& jobs : part.jobs)
        unsent.push_back(
            {{part.partition, jobs.range, jobs.lease},
             never_fits ? JobOutcome::retry : JobOutcome::postpone,
             never_fits ? fmt::format("the job has {} bytes, and its worker takes only {}", bytes, most_bytes) : ""});
      continue;
    }
    room -= bytes;
    native::pb::Jobs::Part& filled = *into.add_parts();
    fill_job_part(part, bytes, filled);
    if (part.error) call.fill(*filled.mutable_error(), *part.error);
    payload.insert(payload.end(), part.batches.begin(), part.batches.end());
  }
  into.set_more(taken.more);
  return unsent;
}

}  // namespace sluice::broker
