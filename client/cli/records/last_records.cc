#include "client/cli/records/last_records.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace sluice::cli {
namespace {

/// The search in one partition. It counts backwards, a window at a time.
class Countdown {
 public:
  Countdown(Range partition, std::int64_t count) : start_(partition.start), missing_(count) {
    move_before(partition.end, count);
  }

  /// The window then begins at the result.
  bool is_over() const { return missing_ == 0 || window_.end - start_ <= missing_; }
  const Range& window() const { return window_; }

  void note(std::int64_t offset) {
    if (offset >= window_.end) return;
    if (runs_.empty() || runs_.back().end != offset) runs_.push_back({offset, offset});
    ++runs_.back().end;
  }
  /// All records of the window are noted.
  void count() {
    for (; !runs_.empty() && missing_ != 0; runs_.pop_back()) {
      const std::int64_t taken = std::min(missing_, runs_.back().end - runs_.back().start);
      missing_ -= taken;
      if (missing_ == 0) window_.start = runs_.back().end - taken;
    }
    if (missing_ != 0) move_before(window_.start, 2 * (window_.end - window_.start));
  }

 private:
  void move_before(std::int64_t end, std::int64_t length) { window_ = {std::max(start_, end - length), end}; }

  std::int64_t start_, missing_;
  Range window_;
  std::vector<Range> runs_;  ///< of the window's records
};

Result<void> count_windows(Client& client, const LastRecords& wanted, std::map<std::int32_t, Countdown*> open) {
  constexpr auto kLookAtPositions = std::chrono::milliseconds(100);
  SubscribeOptions options{.credit_bytes = 1U << 20, .uncommitted = wanted.uncommitted, .empty_batches = true};
  options.on_notice = [](const SubscriptionNotice&) {};  // the reading that follows reports them
  for (const auto& [partition, search] : open)
    options.partitions.push_back({{wanted.topic, partition}, Position::offset(search->window().start)});
  const auto subscriber = client.subscribe(std::move(options), wanted.timeout).get();
  if (!subscriber) return subscriber.error();
  const auto reached = [&](std::int32_t partition, std::int64_t offset) {
    if (!open.contains(partition) || offset < open.at(partition)->window().end) return;
    open.extract(partition).mapped()->count();
    subscriber->pause({{wanted.topic, partition}}).forget();
  };
  for (auto heard = std::chrono::steady_clock::now(); !open.empty();) {
    if (std::chrono::steady_clock::now() - heard > wanted.timeout)
      return Error{ErrorCode::timed_out, "the broker has not sent the last records in time", true, 0};
    const auto batch = subscriber->poll(kLookAtPositions);
    if (!batch) return batch.error();
    if (const auto extent = batch->extent(); !extent) {
      // Retention may have removed a window.
      for (const PartitionPosition& at : subscriber->positions()) reached(at.partition.partition, at.position);
    } else if (const auto search = open.find(extent->partition); search != open.end()) {
      for (const Record& record : *batch) search->second->note(record.offset);
      reached(extent->partition, extent->to);
      heard = std::chrono::steady_clock::now();
    }
  }
  return subscriber->close().get();
}

}  // namespace

Result<std::map<std::int32_t, std::int64_t>> find_last_records(Client& client, const LastRecords& wanted,
                                                               const Ranges& ranges) {
  std::map<std::int32_t, Countdown> searches;
  for (const auto& [partition, range] : ranges) searches.try_emplace(partition, range, wanted.count);
  while (true) {
    std::map<std::int32_t, Countdown*> open;
    for (auto& [partition, search] : searches)
      if (!search.is_over() && open.size() < wanted.partitions_at_once) open[partition] = &search;
    if (open.empty()) break;
    if (const auto counted = count_windows(client, wanted, std::move(open)); !counted) return counted.error();
  }
  std::map<std::int32_t, std::int64_t> places;
  for (const auto& [partition, search] : searches) places[partition] = search.window().start;
  return places;
}

}  // namespace sluice::cli
