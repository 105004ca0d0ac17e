#include "broker/core/queues/spool_batch.h"

#include <fmt/format.h>

#include <algorithm>

namespace sluice::broker {
namespace {

constexpr std::uint8_t kSpoolVersion = 1, kPackedJobVersion = 2;
constexpr std::size_t kMostRecordFrameBytes = 20;
constexpr std::size_t kMostJobFrameBytes = 64, kMostPackedFrameBytes = 16;

void write_job_part(ByteWriter& out, std::optional<ByteSpan> part) {
  out.zigzag64(part ? std::ssize(*part) : -1);
  if (part) out.raw(*part);
}

std::optional<ByteSpan> read_job_part(ByteReader& in) {
  const std::int64_t size = in.zigzag64();
  return size == -1 ? std::nullopt : std::optional(in.take(static_cast<std::size_t>(size)));
}

bool read_spooled_job(ByteSpan value, SpooledJob& job) {
  ByteReader in(value);
  const auto version = in.le<std::uint8_t>();
  if (version != kSpoolVersion && version != kPackedJobVersion) return false;
  job.record.offset = Offset(in.zigzag64());
  job.due_ms = in.zigzag64();
  job.attempts = static_cast<std::uint32_t>(in.zigzag64());
  job.epoch = LeaderEpoch(in.zigzag32());
  job.record.timestamp_ms = in.zigzag64();
  job.record.header_count = in.zigzag32();
  job.reason = as_text(read_job_part(in).value_or(ByteSpan()));
  job.record.key = read_job_part(in);
  job.record.value = read_job_part(in);
  if (version == kPackedJobVersion) {
    job.packed_key = in.le<std::uint64_t>();
    job.packed = read_job_part(in).value_or(ByteSpan());
    if (!parse_batch_header(job.packed)) return false;
  }
  job.record.headers = in.take(in.remaining());
  job.bytes = static_cast<std::uint32_t>(value.size());
  return !in.failed() && job.record.offset >= Offset(0) && job.record.offset < Offset(INT64_MAX);
}

}  // namespace

SpooledJob SpooledJob::within(const SpoolRun& run) const {
  SpooledJob job = *this;
  if (run.kind != RunKind::redriven && !run.amended) return job;
  job.due_ms = run.last_due_ms;
  job.attempts = run.kind == RunKind::redriven ? 0 : run.attempts;
  if (run.amended) job.reason = {};  // it is that of an earlier attempt
  return job;
}

Result<std::vector<SpooledJob>> read_spool_batch(ByteSpan batch) {
  const auto header = parse_batch_header(batch);
  if (!header) return fail(header.error());
  if (header->codec() != Codec::none) return fail(Errc::unsupported, "a batch of a spool is compressed");
  std::vector<SpooledJob> jobs;
  std::vector<std::byte> unused;
  std::size_t frames = batch.size();
  const auto read = for_each_record(batch, unused, 0, [&](const RecordView& record) {
    SpooledJob job;
    if (!read_spooled_job(record.value.value_or(ByteSpan()), job)) return false;
    job.place = record.offset;
    frames -= job.bytes;
    jobs.push_back(job);
    return true;
  });
  if (!read) return fail(read.error());
  if (jobs.empty() || std::ssize(jobs) - 1 != header->last_offset_delta)
    return fail(Errc::malformed,
                fmt::format("a job in the spool's batch at {} does not follow its format", header->base_offset.value));
  jobs.back().bytes += static_cast<std::uint32_t>(frames);
  return jobs;
}

std::size_t RunWriter::most_bytes_of(const SpooledJob& job) {
  return kBatchHeaderSize + kMostRecordFrameBytes + kMostJobFrameBytes + job.reason.size() + job.record.headers.size() +
         job.record.key.value_or(ByteSpan()).size() + job.record.value.value_or(ByteSpan()).size() +
         (job.packed.empty() ? 0 : kMostPackedFrameBytes + job.packed.size());
}

void RunWriter::add(const SpooledJob& job, std::uint64_t key) {
  const std::size_t position = values_.size();
  values_.le(job.packed.empty() ? kSpoolVersion : kPackedJobVersion);
  values_.zigzag64(job.record.offset.value);
  values_.zigzag64(job.due_ms);
  values_.zigzag64(job.attempts);
  values_.zigzag32(job.epoch.value);
  values_.zigzag64(job.record.timestamp_ms);
  values_.zigzag32(job.record.header_count);
  write_job_part(values_, as_bytes(job.reason));
  write_job_part(values_, job.record.key);
  write_job_part(values_, job.record.value);
  if (!job.packed.empty()) {
    values_.le(job.packed_key);
    write_job_part(values_, job.packed);
  }
  values_.raw(job.record.headers);
  jobs_.push_back({job.order(), job.place, static_cast<std::uint32_t>(position),
                   static_cast<std::uint32_t>(values_.size() - position), key, job.attempts});
}

std::size_t RunWriter::bytes() const { return values_.size() + jobs_.size() * kMostRecordFrameBytes / 2; }

RunWriter::Written RunWriter::finish(Offset first_place, std::size_t batch_bytes) {
  std::ranges::sort(jobs_, {}, [](const Added& job) { return std::pair(job.key, job.order); });
  Written written;
  BatchBuilder builder({});
  std::size_t value_bytes = 0;
  const auto end_batch = [&] {
    const Offset base = first_place.plus(std::ssize(written.entries) - builder.count());
    std::vector<std::byte> bytes = builder.build();
    stamp_batch(bytes, base, LeaderEpoch(-1));
    written.entries.back().bytes += static_cast<std::uint32_t>(bytes.size() - std::exchange(value_bytes, 0));
    written.batches.push_back(SharedBytes::take(std::move(bytes)));
  };
  for (const Added& job : jobs_) {
    const std::size_t with_job = kBatchHeaderSize + builder.uncompressed_bytes() + kMostRecordFrameBytes + job.size;
    if (builder.count() > 0 && with_job > batch_bytes) end_batch();
    builder.add(-1, std::nullopt, values_.span().subspan(job.position, job.size));
    value_bytes += job.size;
    written.entries.push_back(
        {job.order, first_place.plus(std::ssize(written.entries)), job.size, job.key, job.attempts});
    written.former_places.push_back(job.place);
  }
  end_batch();
  return written;
}

SpoolRun run_of(std::span<const RunEntry> entries, RunKind kind) {
  const auto [due_ms, head] = entries.front().order;
  SpoolRun run{
      entries.back().place, static_cast<std::uint32_t>(entries.size()), 0, due_ms, due_ms, head, head, head, kind};
  run.key = entries.front().key;
  if (run.holds_key()) run.attempts = entries.front().attempts;
  for (const RunEntry& entry : entries) {
    run.bytes += entry.bytes;
    run.last_due_ms = std::max(run.last_due_ms, entry.order.first);
    run.lowest = std::min(run.lowest, entry.order.second);
    run.highest = std::max(run.highest, entry.order.second);
  }
  return run;
}

std::string edit_without(const SpoolRun& run, std::span<const SpooledJob> jobs, Offset place) {
  std::vector<RunEntry> before, behind;
  for (const SpooledJob& job : jobs)
    if (job.place != place)
      (job.place < place ? before : behind)
          .push_back({job.within(run).order(), job.place, job.bytes, run.key, job.within(run).attempts});
  std::vector<SpoolRun> edit{behind.empty() ? run.removed() : run_of(behind, run.kind)};
  if (!before.empty()) edit.push_back(run_of(before, run.kind));
  return encode_runs(edit);
}

SpoolRun run_behind(SpoolRun run, std::span<const SpooledJob> jobs, std::size_t taken) {
  for (const SpooledJob& job : jobs.first(taken)) run.bytes -= std::min(run.bytes, job.bytes);
  run.jobs -= static_cast<std::uint32_t>(taken);
  const SpooledJob head = jobs[std::min(taken, jobs.size() - 1)].within(run);
  run.next_due_ms = std::min(head.due_ms, run.last_due_ms);
  run.head = head.record.offset;
  if (run.holds_key()) run.attempts = head.attempts;
  return run;
}

}  // namespace sluice::broker
