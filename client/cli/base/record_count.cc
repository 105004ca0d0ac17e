#include "client/cli/base/record_count.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "client/cli/base/topic_facts.h"

namespace sluice::cli {
namespace {

/// The search in one partition. It counts from one end of the range, a window at a time.
class Countdown {
 public:
  Countdown(Range range, const WantedRecords& wanted)
      : rest_(range), missing_(wanted.count), forward_(wanted.from_start) {
    window_ = edge_of(rest_, missing_);
  }

  bool is_over() const { return missing_ == 0 || rest_.end - rest_.start <= missing_; }
  /// Before the first count, this is the result for a range without gaps.
  std::int64_t place() const { return forward_ ? window_.end : window_.start; }
  const Range& window() const { return window_; }
  std::int64_t next() const { return runs_.empty() ? window_.start : runs_.back().end; }
  bool has_met_gap() const { return has_met_gap_; }

  void note(std::int64_t offset) {
    has_met_gap_ |= offset != next();
    if (runs_.empty() || runs_.back().end != offset) runs_.push_back({offset, offset});
    ++runs_.back().end;
  }
  /// All records of the window are noted.
  void count() {
    if (forward_) std::ranges::reverse(runs_);
    for (; !runs_.empty() && missing_ != 0; runs_.pop_back()) {
      const std::int64_t taken = std::min(missing_, runs_.back().end - runs_.back().start);
      missing_ -= taken;
      if (missing_ == 0) window_ = edge_of(runs_.back(), taken);
    }
    if (missing_ == 0) return;
    has_met_gap_ = true;
    (forward_ ? rest_.start : rest_.end) = place();
    window_ = edge_of(rest_, 2 * (window_.end - window_.start));
  }

 private:
  /// The offsets of `range` that are counted first.
  Range edge_of(Range range, std::int64_t length) const {
    length = std::min(length, range.end - range.start);
    return forward_ ? Range{range.start, range.start + length} : Range{range.end - length, range.end};
  }

  Range rest_;  ///< not counted yet; it includes the window
  std::int64_t missing_;
  bool forward_;
  bool has_met_gap_ = false;
  Range window_;
  std::vector<Range> runs_;  ///< of the window's records
};

/// The search in all partitions.
class RecordCount {
 public:
  RecordCount(Client& client, const WantedRecords& wanted, const Ranges& ranges)
      : client_(client), wanted_(wanted), topic_(wanted.topic) {
    for (const auto& [partition, range] : ranges) searches_.try_emplace(partition, range, wanted);
    found_.bytes = std::make_unique<std::pmr::monotonic_buffer_resource>();
  }

  /// With `copies`, it stops when these are full. The next call goes on.
  Result<void> count(bool copies);
  bool is_full() const { return copied_bytes_ >= kMostCopiedBytes; }
  bool suspects_gaps() const;
  FoundRecords result() &&;

 private:
  static constexpr std::size_t kMostCopiedBytes = 8U << 20;

  Result<void> count_windows(std::map<std::int32_t, Countdown*> open, bool copies);
  void take(Countdown& search, const Batch& batch, bool copies);
  std::string_view copy_of(std::string_view bytes);

  Client& client_;
  const WantedRecords wanted_;
  const std::string topic_;
  std::map<std::int32_t, Countdown> searches_;
  FoundRecords found_;
  std::size_t copied_bytes_ = 0;
};

Result<void> RecordCount::count(bool copies) {
  while (!copies || !is_full()) {
    std::map<std::int32_t, Countdown*> open;
    for (auto& [partition, search] : searches_)
      if (!search.is_over() && open.size() < most_named_partitions(topic_)) open[partition] = &search;
    if (open.empty()) break;
    if (auto counted = count_windows(std::move(open), copies); !counted) return counted;
  }
  return {};
}

Result<void> RecordCount::count_windows(std::map<std::int32_t, Countdown*> open, bool copies) {
  constexpr auto kLookAtPositions = std::chrono::milliseconds(100);
  SubscribeOptions options{.credit_bytes = 1U << 20, .uncommitted = wanted_.uncommitted, .empty_batches = true};
  options.on_notice = [](const SubscriptionNotice&) {};  // the reading that follows reports them
  for (const auto& [partition, search] : open)
    options.partitions.push_back({{topic_, partition}, Position::offset(search->next())});
  const auto subscriber = client_.subscribe(std::move(options), wanted_.timeout).get();
  if (!subscriber) return subscriber.error();
  const auto reached = [&](std::int32_t partition, std::int64_t offset) {
    if (!open.contains(partition) || offset < open.at(partition)->window().end) return;
    open.extract(partition).mapped()->count();
    subscriber->pause({{topic_, partition}}).forget();
  };
  for (auto heard = std::chrono::steady_clock::now(); !open.empty() && !(copies && is_full());) {
    if (std::chrono::steady_clock::now() - heard > wanted_.timeout)
      return Error{ErrorCode::timed_out, "the broker has not sent the records in time", true, 0};
    const auto batch = subscriber->poll(kLookAtPositions);
    if (!batch) return batch.error();
    if (const auto extent = batch->extent(); !extent) {
      // Retention may have removed a window.
      for (const PartitionPosition& at : subscriber->positions()) reached(at.partition.partition, at.position);
    } else if (const auto search = open.find(extent->partition); search != open.end()) {
      take(*search->second, *batch, copies);
      reached(extent->partition, extent->to);
      heard = std::chrono::steady_clock::now();
    }
  }
  return subscriber->close().get();
}

void RecordCount::take(Countdown& search, const Batch& batch, bool copies) {
  for (const Record& record : batch) {
    if (record.offset >= search.window().end) break;
    search.note(record.offset);
    if (!copies || search.has_met_gap()) continue;
    Record& copy = found_.first[record.partition].emplace_back(record);
    copied_bytes_ += sizeof copy;
    copy.topic = wanted_.topic;
    if (record.key) copy.key = copy_of(*record.key);
    if (record.value) copy.value = copy_of(*record.value);
    copy.encoded_headers = copy_of(record.encoded_headers);
  }
}

std::string_view RecordCount::copy_of(std::string_view bytes) {
  copied_bytes_ += bytes.size();
  auto* const copy = static_cast<char*>(found_.bytes->allocate(bytes.size(), 1));
  return {copy, bytes.copy(copy, bytes.size())};
}

bool RecordCount::suspects_gaps() const {
  const auto has_met_gap = [](const auto& entry) { return entry.second.has_met_gap(); };
  if (std::ranges::any_of(searches_, has_met_gap)) return true;
  const auto told = client_.admin().describe_topic(topic_, wanted_.timeout).get();
  if (told && has_gaps(*told)) return true;
  Ranges ends;
  for (const auto& [partition, search] : searches_)
    if (!search.is_over()) ends[partition] = {search.window().end - 2, search.window().end};
  WantedRecords one = wanted_;
  one.count = 1;
  RecordCount last(client_, one, ends);
  return !last.count(false) || std::ranges::any_of(last.searches_, has_met_gap);
}

FoundRecords RecordCount::result() && {
  for (const auto& [partition, search] : searches_) {
    found_.places[partition] = search.place();
    if (search.has_met_gap()) found_.first.erase(partition);
  }
  return std::move(found_);
}

}  // namespace

std::size_t most_named_partitions(std::string_view topic) {
  constexpr std::size_t kMostBytes = std::size_t{240} << 10;  // a node accepts 256 KiB
  constexpr std::size_t kBytesBesideName = 32;
  return kMostBytes / (topic.size() + kBytesBesideName);
}

Result<FoundRecords> find_last_records(Client& client, const WantedRecords& wanted, const Ranges& ranges) {
  RecordCount search(client, wanted, ranges);
  Result<void> counted = search.count(true);
  if (counted && search.is_full() && search.suspects_gaps()) counted = search.count(false);
  if (!counted) return counted.error();
  return std::move(search).result();
}

Result<std::map<std::int32_t, std::int64_t>> counted_places(Client& client, const WantedRecords& wanted,
                                                            const Ranges& ranges) {
  RecordCount search(client, wanted, ranges);
  const Result<void> counted = search.count(false);
  if (counted) return std::move(search).result().places;
  // The user may lack the right to read, or may want to skip the very batch that can't be read.
  const auto told = client.admin().describe_topic(std::string(wanted.topic), wanted.timeout).get();
  if (!told) return told.error();
  if (!has_gaps(*told)) return RecordCount(client, wanted, ranges).result().places;
  Error why = counted.error();
  why.message =
      "some offsets have no record, so give an offset or a time; the records can't be counted: " + why.message;
  return why;
}

}  // namespace sluice::cli
