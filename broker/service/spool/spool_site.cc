#include "broker/service/spool/spool_site.h"

#include <algorithm>

#include "broker/core/queues/job_intake.h"

namespace sluice::broker {

SpoolSite::SpoolSite(ServiceContext& of_shard, SpoolHost& leader, SpoolShare& limits)
    : context(of_shard), host(leader), share(limits) {}

SpoolSite::~SpoolSite() {
  share.requests -= requests_.size();
  if (context.ended) return;
  for (auto& abandon : requests_) context.defer(std::move(abandon));
}

const SpoolOptions& SpoolSite::options() const { return context.options.queues.spool; }

std::optional<Offset> SpoolSite::oldest_place() const {
  const auto& open = board().index().places;
  const SpoolRun* const run = state().runs.from(Offset(0));
  if (open.empty()) return run == nullptr ? std::nullopt : std::optional(run->next());
  return run == nullptr ? open.begin()->first : std::min(open.begin()->first, run->next());
}

std::size_t SpoolSite::step_bytes() const { return std::min<std::size_t>(96U << 10, replica().most_batch_bytes() / 3); }

OpenJob SpoolSite::opened(const SpooledJob& job, const SpoolRun& run) const {
  const SpooledJob now = job.within(run);
  if (run.kind == RunKind::blocked)
    return {.state = JobState::blocked,
            .attempts = now.attempts,
            .time_ms = now_ms(),
            .place = job.place,
            .key = run.key,
            .line = static_cast<std::uint64_t>(now.due_ms),
            .reason = job_reason(now.reason)};
  return {.state = is_dead(run.kind) ? JobState::dead : JobState::waiting,
          .unreadable = run.kind == RunKind::unreadable,
          .attempts = now.attempts,
          .time_ms = now.due_ms,
          .place = job.place,
          .key = state().rules.per_key == 0 || !job.record.key ? 0
                 : job.packed.empty()                          ? job_key_of(*job.record.key)
                                                               : job.packed_key,
          .line = run.holds_key() ? 1U : 0U,  // only blocked jobs need their true numbers
          .reason = job_reason(now.reason)};
}

SharedBytes SpoolSite::batch_of(const RecordView& record, LeaderEpoch epoch) const {
  BatchBuilder builder({});
  builder.add(record.timestamp_ms, record.key, record.value,
              parse_record_headers(record).value_or(std::vector<RecordHeader>()));
  std::vector<std::byte> bytes = builder.build();
  stamp_batch(bytes, record.offset, epoch);
  if (partition().settings().log_append_time) stamp_append_time(bytes, record.timestamp_ms);
  return SharedBytes::take(std::move(bytes));
}

void SpoolSite::note_size(Offset place, std::size_t bytes) {
  forget_ended_places(2);  // so the sweep is faster than new places come
  open_bytes_ = open_bytes_ + bytes - std::exchange(sizes_[place], bytes);
}

bool SpoolSite::may_be_large(Offset place) const {
  const auto found = sizes_.find(place);
  return found == sizes_.end() || found->second > options().move_bytes;
}

void SpoolSite::forget_ended_places(std::size_t most_open) {
  const auto& open = board().index().places;
  auto next = sizes_.lower_bound(checked_below_);
  while (next != sizes_.end() && most_open > 0) {
    const auto one = next++;
    if (const auto job = open.lower_bound({one->first, Offset(0)}); job != open.end() && job->first == one->first)
      --most_open;
    else
      open_bytes_ -= sizes_.extract(one).mapped();
  }
  checked_below_ = next == sizes_.end() ? Offset(0) : next->first;
}

void SpoolSite::defer(UniqueFunction<void()> then) {
  if (!context.ended) context.defer(guarded(std::move(then)));
}

void SpoolSite::commit(UniqueFunction<void()> then) {
  changes_ = 0;
  host.commit(guarded([this, then = std::move(then)](const Result<void>& committed) mutable {
    if (committed) defer(std::move(then));
  }));
}

void SpoolSite::may_end_command() {
  constexpr unsigned kChangesTogether = 64;
  if (++changes_ % kChangesTogether == 0) host.commit([](const Result<void>&) {});
}

SpoolSite::Request SpoolSite::begin_request(UniqueFunction<void()> abandon) {
  ++share.requests;
  return requests_.insert(requests_.end(), std::move(abandon));
}

void SpoolSite::end_request(Request request) {
  --share.requests;
  requests_.erase(request);
}

}  // namespace sluice::broker
