#include "client/cli/traces/record_search.h"

#include <fmt/format.h>
#include <sluice/queues.h>

#include "client/cli/telemetry/period.h"

namespace sluice::cli {
namespace {

constexpr std::size_t kMostSearchedBytes = 64U << 20;

std::optional<telemetry::TraceParent> context_of(const Record& record) {
  return telemetry::parse_traceparent(record.traceparent().value_or(""));
}

StoredRecord deleted_record(const Lookup& lookup, const JobIdParts& id) {
  const Admin admin = lookup.client.admin();
  const PeekOptions job{.job = fmt::format("{}/{}/{}", id.topic, id.partition, id.offset)};
  StoredRecord stored{StoredRecord::State::deleted};
  const auto queues = admin.list_queues(id.topic, lookup.timeout).get();
  for (std::size_t nth = 0; queues && nth < queues->size() && !stored.context; ++nth) {
    const auto page = admin.peek_jobs((*queues)[nth].name, job, lookup.timeout).get();
    if (page && !page->jobs.empty() && page->jobs.front().record)
      stored.context = context_of(*page->jobs.front().record);
  }
  return stored;
}

/// Returns an empty text if the stretch lacks the record.
Result<std::string> search_stretch(const Lookup& lookup, Stretch& stretch, const std::string& ids,
                                   std::size_t& read_bytes) {
  for (RangeReader reader(lookup, stretch, stretch.range); read_bytes < kMostSearchedBytes;) {
    const auto next = reader.next();
    if (!next) return next.error();
    const Record* const record = *next;
    if (record == nullptr) return std::string();
    if (record->encoded_headers.find(ids) != std::string_view::npos)
      return fmt::format("{}/{}/{}", record->topic, record->partition, record->offset);
    constexpr std::size_t kRecordFrameBytes = 8;
    read_bytes += kRecordFrameBytes + record->key.value_or("").size() + record->value.value_or("").size() +
                  record->encoded_headers.size();
  }
  return Error{ErrorCode::limit_reached, "the span names no offset, and the search has ended after 64 MiB", false, 0};
}

}  // namespace

Result<StoredRecord> look_at_record(const Lookup& lookup, const JobIdParts& id) {
  using State = StoredRecord::State;
  auto all = stretches_in(lookup, {{id.topic, id.partition}}, {}, true);
  if (!all) return all.error();
  if (id.offset >= all->front().range.end) return StoredRecord{State::missing};
  if (id.offset < all->front().range.start) return deleted_record(lookup, id);
  auto committed = stretches_in(lookup, {{id.topic, id.partition}}, {});
  if (!committed) return committed.error();
  const bool is_held = id.offset >= committed->front().range.end;
  std::optional<StoredRecord> found;
  const auto read = [&](Stretch& stretch, State state) {
    return read_range(lookup, stretch, {id.offset, id.offset + 1},
                      [&](const Record& record) { found = {state, record.timestamp_ms, context_of(record)}; });
  };
  Result<void> done;
  if (!is_held) done = read(committed->front(), State::stored);
  if (done && !found) done = read(all->front(), is_held ? State::uncommitted : State::aborted);
  if (done) return found ? *found : deleted_record(lookup, id);
  if (done.error().code != ErrorCode::unauthorized) return done.error();
  return StoredRecord{.state = is_held ? State::uncommitted : State::stored, .refusal = done.error()};
}

Result<std::string> search_record(const Lookup& lookup, const Span& producer) {
  const auto partitions = partitions_of_topic(lookup, producer.topic());
  if (!partitions) return partitions.error();
  std::size_t read_bytes = 0;
  // A record usually has its producer's time. With the broker's time, it can lie far from the span.
  for (const std::int64_t margin_ms : {2, 500, 30'000}) {
    const Period period{(producer.start_ns / kNanosAMilli) - margin_ms, (producer.end_ns / kNanosAMilli) + margin_ms};
    auto stretches = stretches_in(lookup, *partitions, period, true);
    if (!stretches) return stretches.error();
    for (Stretch& stretch : *stretches)
      if (auto found = search_stretch(lookup, stretch, producer.trace + "-" + producer.id, read_bytes);
          !found || !found->empty())
        return found;
  }
  return Error{ErrorCode::not_found,
               "no record of that time has the span's traceparent; it was not stored, or is deleted", false, 0};
}

}  // namespace sluice::cli
