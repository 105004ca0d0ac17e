#include "broker/service/search/change_log.h"

#include <algorithm>

#include "broker/core/console/change_summary.h"
#include "broker/core/tables/table_feed.h"
#include "broker/service/records/offset_service.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

constexpr Millis kRoundTime{1'500};
constexpr Nanos kForgetChangesAfter = std::chrono::minutes(10);

bool is_asked_for(const Change& change, const ChangeQuery& query, const std::string& lower_find) {
  if (change.time_ms < query.from_ms || change.time_ms > query.to_ms ||
      change.revision != query.revision.value_or(change.revision))
    return false;
  const auto begins = [&](const std::string& prefix) { return change.subject.starts_with(prefix); };
  if (!query.prefixes.empty() && std::ranges::none_of(query.prefixes, begins)) return false;
  return lower_find.empty() || lower_cased(change.subject + "\n" + change.text() + "\n" + summary_of(change) + "\n" +
                                           change.by + "\n" + change.comment)
                                       .find(lower_find) != std::string::npos;
}

}  // namespace

void ChangeLog::ask(ChangeQuery query, UniqueFunction<void(Result<ChangePage>)> done) {
  if (next_.size() >= kMostWaiting) return done(fail(Errc::busy, "many questions about changes wait already; retry"));
  next_.push_back({std::move(query), std::move(done)});
  if (in_round_.empty()) begin_round();
}

void ChangeLog::begin_round() {
  thread_.context.clock.cancel(std::exchange(forget_timer_, 0));
  in_round_ = std::exchange(next_, {});
  if (feeds_.empty())
    for (const std::string_view table : kChangeFeeds) feeds_.push_back({table});
  round_ends_ = thread_.context.clock.steady() + kRoundTime;
  read_feed(0);
}

void ChangeLog::read_feed(std::size_t nth) {
  if (nth == feeds_.size()) return end_round();
  // A table has no topic before its first write.
  const TopicInfo* const topic = thread_.context.view.find(feeds_[nth].table);
  feeds_[nth].is_current = topic == nullptr;
  if (topic == nullptr) return read_feed(nth + 1);
  thread_.context.service<OffsetService>().list(
      {{{{}, topic->id}, PartitionIndex(0), OffsetQuery::latest, 0, {}, true}}, kRoundTime,
      thread_.while_alive([this, nth, id = topic->id](const std::vector<ListOffsetsResult>& ends) {
        ends.front().error ? read_feed(nth + 1) : scan_feed(nth, id, ends.front().offset.value);
      }));
}

void ChangeLog::scan_feed(std::size_t nth, const TopicId& topic, std::int64_t end) {
  Feed& feed = feeds_[nth];
  ScanVisitor visitor;
  visitor.record = [&feed](std::int32_t, const RecordView& record, Visibility) {
    auto change = feed.reader.take({record.offset.value, record.timestamp_ms, as_text(record.key.value_or(ByteSpan())),
                                    record.value ? std::optional(as_text(*record.value)) : std::nullopt,
                                    parse_record_headers(record).value_or(std::vector<RecordHeader>())});
    if (change) feed.changes.push_back(std::move(*change));
    if (feed.changes.size() > kMostKept) feed.changes.pop_front();
    feed.next = record.offset.value + 1;
    return true;
  };
  visitor.unreadable = [](const ScanRange&, std::int64_t, const Error&) { return false; };
  Scan::begin(thread_, topic, {{0, feed.next, end}}, round_ends_, std::move(visitor),
              [this, &feed, nth, end](const ScanEnd&) {
                feed.is_current = feed.next >= end;
                read_feed(nth + 1);
              });
}

void ChangeLog::end_round() {
  for (Waiting& waiting : std::exchange(in_round_, {})) waiting.done(page_of(waiting.query));
  if (!next_.empty()) return begin_round();
  forget_timer_ =
      thread_.context.clock.call_after(kForgetChangesAfter, thread_.while_alive([this] { feeds_.clear(); }));
}

ChangePage ChangeLog::page_of(const ChangeQuery& query) const {
  const std::string lower_find = lower_cased(query.find);
  std::vector<const Change*> chosen;
  ChangePage page;
  for (const Feed& feed : feeds_) {
    if (std::ranges::find(query.tables, feed.table) == query.tables.end()) continue;
    page.complete &= feed.is_current;
    for (const Change& change : feed.changes) {
      if (!is_asked_for(change, query, lower_find)) continue;
      const bool is_system = is_system_change(change);
      page.system_total += is_system ? 1 : 0;
      if (!is_system || !query.hides_system) chosen.push_back(&change);
    }
  }
  page.total = chosen.size();
  const std::size_t end = std::min(query.offset + query.limit, chosen.size());
  std::ranges::partial_sort(chosen, chosen.begin() + static_cast<std::ptrdiff_t>(end), std::greater(),
                            [](const Change* one) { return std::pair(one->time_ms, one->offset); });
  for (std::size_t nth = query.offset; nth < end; ++nth) page.changes.push_back(*chosen[nth]);
  return page;
}

}  // namespace sluice::broker
