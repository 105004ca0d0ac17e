#include "client/core/worker/held_job.h"

#include <fmt/format.h>

#include <algorithm>
#include <list>

#include "protocol/base/record_batch.h"
#include "protocol/native/values.h"
#include "protocol/platform/recovered_epochs.h"

namespace sluice {
namespace {

constexpr std::size_t kMostJobBatchBytes = std::size_t{256} << 20;

/// A copy, because a long job must not keep the connection's buffer.
struct JobBytes {
  std::string topic;
  std::vector<std::byte> batches;
  std::list<std::vector<std::byte>> unpacked = {};
};

/// Gives the jobs their records. Both ascend.
void find_job_records(JobBytes& bytes, const std::vector<HeldJobPtr>& jobs) {
  auto next = jobs.begin();
  LeaderEpoch epoch;
  const auto take = [&](const RecordView& found) {
    while (next != jobs.end() && (*next)->record.offset < found.offset.value) ++next;
    if (next == jobs.end() || (*next)->record.offset != found.offset.value) return true;
    Record& record = (*next)->record;
    record.timestamp_ms = found.timestamp_ms;
    if (found.key) record.key = as_text(*found.key);
    if (found.value) record.value = as_text(*found.value);
    record.encoded_headers = as_text(found.headers);
    record.header_count = found.header_count;
    (*next)->epoch = epoch;
    (*next)->has_record = true;
    return true;
  };
  for (ByteSpan rest = bytes.batches; !rest.empty();) {
    const auto header = parse_batch_header(rest);
    if (!header || header->size_bytes > rest.size()) return;
    epoch = header->leader_epoch;
    const ByteSpan batch = rest.first(header->size_bytes);
    if (batch_crc_holds(batch) && !for_each_record(batch, bytes.unpacked.emplace_back(), kMostJobBatchBytes, take))
      return;
    rest = rest.subspan(batch.size());
  }
}

}  // namespace

std::string HeldJob::id() const { return fmt::format("{}/{}/{}", record.topic, record.partition, record.offset); }

std::string HeldJob::unique_id() const {
  const std::string recovery = epoch.value < kLeastRecoveredEpoch ? "" : fmt::format("@{}", epoch.value);
  return fmt::format("{}/{}/{}{}", partition.topic.hex(), record.partition, record.offset, recovery);
}

Nanos HeldJob::time_left(SteadyTime now) {
  const SteadyTime end = lost_at;
  if (end > now) return end == kNoDeadline ? Nanos::max() : end - now;
  lost_at = kLost;
  return Nanos(0);
}

void HeldJob::extend(SteadyTime until) {
  SteadyTime end = lost_at;
  while (end != kLost && end < until && !lost_at.compare_exchange_weak(end, until)) {
  }
}

std::vector<HeldJobPtr> read_jobs(const native::pb::Jobs::Part& part, const PartitionId& partition, std::string topic,
                                  ByteSpan batches, SteadyTime asked) {
  const auto bytes = std::make_shared<JobBytes>(JobBytes{std::move(topic), {batches.begin(), batches.end()}});
  std::vector<HeldJobPtr> jobs;
  for (const auto& range : part.ranges()) {
    for (std::int64_t offset = range.from(); offset < range.to() && jobs.size() < kJobsInAFrame; ++offset) {
      HeldJob& job = *jobs.emplace_back(std::make_shared<HeldJob>());
      job.bytes = bytes;
      job.record = {.topic = bytes->topic, .partition = partition.index.value, .offset = offset};
      job.partition = partition;
      job.term = range.term();
      job.serial = range.serial();
      job.attempt = range.attempt();
      job.lease = Millis(part.lease_ms());
      job.by_key = part.by_key();
      job.lost_at = asked + job.lease;
    }
  }
  find_job_records(*bytes, jobs);
  return jobs;
}

void fill_lease(native::pb::Lease& into, const HeldJob& job) {
  const std::string_view topic = native::topic_id_bytes(job.partition.topic);
  into.set_topic_id(topic.data(), topic.size());
  into.set_partition(job.partition.index.value);
  into.set_offset(job.record.offset);
  into.set_term(job.term);
  into.set_serial(job.serial);
}

}  // namespace sluice
