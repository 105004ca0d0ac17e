#include "client/cli/logs/log_reading.h"

#include <deque>
#include <map>

#include "client/cli/logs/line_order.h"

namespace sluice::cli {
Result<WrittenLines> write_newest_lines(const Lookup& lookup, std::vector<Stretch>& stretches, LinePicker& picker,
                                        std::size_t count, Output& output) {
  NewestLines newest(count);
  const auto wants = [&](std::int64_t arrival_ms) { return newest.wants(arrival_ms); };
  const auto take = [&](const Record& record) {
    if (wants(record.timestamp_ms)) picker.pick(record, [&](ShownLine line) { newest.add(std::move(line)); });
  };
  for (Stretch& stretch : stretches)
    if (const auto read = read_backwards(lookup, stretch, take, wants); !read) return read.error();
  for (Stretch& stretch : stretches) stretch.is_cut &= wants(stretch.oldest_ms);
  WrittenLines written;
  if (newest.is_cut()) written.cut_at_ms = newest.complete_from_ms();
  LineSorter sorter(kSortedWithinMs, [&](std::string_view text) { output.write(text); });
  for (ShownLine& line : std::move(newest).take()) {
    sorter.add(std::move(line));
    ++written.count;
  }
  sorter.finish();
  return written;
}

Result<WrittenLines> write_all_lines(const Lookup& lookup, std::vector<Stretch>& stretches, LinePicker& picker,
                                     Output& output) {
  std::deque<RangeReader> readers;
  std::multimap<std::int64_t, std::pair<RangeReader*, const Record*>> next;  // by arrival
  for (Stretch& stretch : stretches)
    next.emplace(INT64_MIN, std::pair(&readers.emplace_back(lookup, stretch, stretch.range), nullptr));
  WrittenLines written;
  LineSorter sorter(kSortedWithinMs, [&](std::string_view text) {
    output.write(text);
    ++written.count;
  });
  while (!next.empty() && output.usable()) {
    const auto [reader, record] = next.extract(next.begin()).mapped();
    if (record != nullptr) picker.pick(*record, [&](ShownLine line) { sorter.add(std::move(line)); });
    const auto following = reader->next();
    if (!following) return following.error();
    if (*following != nullptr) next.emplace((*following)->timestamp_ms, std::pair(reader, *following));
  }
  sorter.finish();
  return written;
}

}  // namespace sluice::cli
