// Fuzzes the conditions and the cursors of searches, and the records of the feeds that changes are read from.
// Input: a condition, a line feed, and a value. All of it is also tried as a cursor.
#include <cstdint>

#include "broker/core/console/changes.h"
#include "broker/core/console/record_filter.h"
#include "broker/service/search/cursors.h"
#include "protocol/sasl/base64url.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace sluice;
  using namespace sluice::broker;
  const std::string_view all = as_text(std::as_bytes(std::span(data, size)));
  const std::string_view first = all.substr(0, all.find('\n')), value = all.substr(std::min(first.size() + 1, size));
  if (auto filter = RecordFilter::parse("", first)) {
    const RecordView record{Offset(0), 0, as_bytes(value), as_bytes(value), as_bytes(value), 1};
    const bool matches = filter->matches(record);
    CHECK(filter->matches(record) == matches, "a filter keeps nothing of the last record");
  }
  for (const std::string& text : {std::string(all), sasl::to_base64url(all)}) {
    if (const auto cursor = parse_back_cursor(text)) CHECK(parse_back_cursor(cursor_text(*cursor)) == *cursor);
    if (const auto cursor = parse_live_cursor(text)) CHECK(parse_live_cursor(cursor_text(*cursor)) == *cursor);
  }
  for (const std::string_view table : kChangeFeeds)
    if (const auto change = ChangeReader(table).take({0, 0, first, value, {}})) CHECK(!change->text().empty());
  return 0;
}
