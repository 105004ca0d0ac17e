#include "broker/service/search/search_job.h"

#include <algorithm>

#include "broker/service/records/offset_service.h"

namespace sluice::broker {

void SearchJob::keep(std::int32_t partition, const RecordView& record, Visibility visibility) {
  FoundRecord found = FoundRecord::of(partition, record, request.shown_bytes);
  found.visibility = visibility;
  found_bytes += found.shown_bytes();
  step.records.push_back(std::move(found));
}

void SearchJob::keep_unreadable(const ScanRange& offsets, std::int64_t time_ms, const Error& why) {
  step.records.push_back({.partition = offsets.partition,
                          .offset = offsets.from,
                          .timestamp_ms = time_ms,
                          .unreadable = why.message,
                          .last_offset = offsets.to - 1});
  found_bytes += step.records.back().shown_bytes() + why.message.size();
}

void SearchJob::sort() {
  std::ranges::sort(step.records, std::greater(),
                    [](const FoundRecord& one) { return std::tuple(one.timestamp_ms, one.offset, one.partition); });
}

void SearchJob::finish(Result<void> outcome) {
  step.without_json = filter.without_json();
  sort();
  std::exchange(done, nullptr)(outcome.map([this] { return std::move(step); }));
}

void look_up(const SearchJobPtr& job, const std::vector<SearchJob::Question>& questions,
             UniqueFunction<void(std::vector<std::int64_t>)> then) {
  constexpr Millis kLookUpLimit{20'000};
  std::vector<ListOffsetsPart> parts;
  parts.reserve(questions.size());
  for (const SearchJob::Question& one : questions)
    parts.push_back({{{}, job->topic}, PartitionIndex(one.partition), one.query, one.time_ms, {}, true});
  job->thread.context.service<OffsetService>().list(
      std::move(parts), kLookUpLimit,
      job->thread.while_alive([job, then = std::move(then)](const std::vector<ListOffsetsResult>& results) mutable {
        std::vector<std::int64_t> offsets;
        for (const ListOffsetsResult& result : results) {
          if (result.error) return job->finish(fail(*result.error));
          offsets.push_back(result.offset.value);
        }
        then(std::move(offsets));
      }));
}

void scan_for(const SearchJobPtr& job, std::vector<ScanRange> ranges, SteadyTime until,
              std::function<bool()> wants_more, UniqueFunction<void(ScanEnd)> then) {
  ScanVisitor visitor;
  visitor.record = [job, wants_more](std::int32_t partition, const RecordView& record, Visibility visibility) {
    if (job->filter.matches(record))
      job->keep(partition, record, visibility);
    else if (const std::string_view why = job->filter.why_not_searched(); !why.empty())
      job->keep_unreadable({partition, record.offset.value, record.offset.value + 1}, record.timestamp_ms,
                           {Errc::too_large, std::string(why)});
    else
      return true;
    return wants_more();
  };
  visitor.unreadable = [job, wants_more = std::move(wants_more)](const ScanRange& offsets, std::int64_t time_ms,
                                                                 const Error& why) {
    job->keep_unreadable(offsets, time_ms, why);
    return wants_more();
  };
  Scan::begin(job->thread, job->topic, std::move(ranges), until, std::move(visitor),
              [job, then = std::move(then)](ScanEnd end) mutable {
                if (end.error) return job->finish(fail(std::move(*end.error)));
                job->step.searched_records += end.records;
                job->step.searched_bytes += end.bytes;
                then(std::move(end));
              });
}

}  // namespace sluice::broker
