// One request for records: what the three kinds of search share. Owner: its callbacks. Thread safety: one thread.
#pragma once

#include "broker/api/console_api.h"
#include "broker/core/console/record_filter.h"
#include "broker/service/records/scan.h"

namespace sluice::broker {

struct SearchJob {
  static constexpr Millis kStepTime{500};
  static constexpr std::size_t kMostFoundBytes = 1U << 20;
  struct Question {
    std::int32_t partition;
    OffsetQuery query;
    std::int64_t time_ms = 0;
  };

  SearchThread thread;
  SearchRequest request;
  RecordFilter filter;
  TopicId topic;
  std::vector<std::int32_t> partitions;  ///< that are searched; they ascend
  UniqueFunction<void(Result<SearchStep>)> done;
  /// Calls its argument when no other job reads. That lasts until `turn` is released.
  std::function<void(UniqueFunction<void(std::shared_ptr<const void> turn)>)> await_turn;
  SearchStep step = {};
  std::size_t found_bytes = 0;

  Clock& clock() const { return thread.context.clock; }
  bool is_full() const { return found_bytes >= kMostFoundBytes; }
  /// One such record can fill a step.
  bool shows_whole_records() const { return request.shown_bytes >= kMostFoundBytes; }
  /// Adds a record to the step.
  void keep(std::int32_t partition, const RecordView& record, Visibility visibility);
  void keep_unreadable(const ScanRange& offsets, std::int64_t time_ms, const Error& why);
  /// Sorts the step's records, the newest first.
  void sort();
  void finish(Result<void> outcome = {});
};
using SearchJobPtr = std::shared_ptr<SearchJob>;

/// Asks the leaders for offsets. -1: no record has such a time. An error ends the job instead.
void look_up(const SearchJobPtr& job, const std::vector<SearchJob::Question>& questions,
             UniqueFunction<void(std::vector<std::int64_t>)> then);
/// Reads the ranges. The step gets the records that match, for as long as `wants_more()`. An error ends the job instead.
void scan_for(const SearchJobPtr& job, std::vector<ScanRange> ranges, SteadyTime until,
              std::function<bool()> wants_more, UniqueFunction<void(ScanEnd)> then);

// back_search.cc and live_view.cc
void search_back(const SearchJobPtr& job);
void follow_live(const SearchJobPtr& job);

}  // namespace sluice::broker
