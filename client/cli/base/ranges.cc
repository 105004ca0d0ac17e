#include "client/cli/base/ranges.h"

#include "client/cli/base/errors.h"

namespace sluice::cli {

Result<Ranges> ranges_of(const Admin& admin, const std::string& topic, const std::vector<std::int32_t>& partitions,
                         std::chrono::milliseconds timeout, bool uncommitted) {
  std::vector<OffsetQuery> queries;
  for (const std::int32_t partition : partitions) {
    queries.push_back({{topic, partition}, Position::start(), uncommitted});
    queries.push_back({{topic, partition}, Position::end(), uncommitted});
  }
  auto answers = admin.offsets(std::move(queries), timeout).get();
  if (!answers) return answers.error();
  Ranges ranges;
  for (std::size_t at = 0; at < answers->size(); ++at) {
    const OffsetAnswer& answer = (*answers)[at];
    if (answer.error) return *answer.error;
    Range& range = ranges[answer.partition.partition];
    (at % 2 == 0 ? range.start : range.end) = answer.offset;
  }
  return ranges;
}

// The question about times comes after the one about ends. A partition without a record of that time gives its end, and
// a record that arrives between the two questions is behind that end. So it is neither skipped nor deleted.
Result<std::map<std::int32_t, std::int64_t>> places_in(const Admin& admin, const std::string& topic,
                                                       const Ranges& ranges, From place,
                                                       std::chrono::milliseconds timeout, bool uncommitted) {
  std::map<std::int32_t, std::int64_t> places;
  std::vector<OffsetQuery> queries;
  for (const auto& [partition, range] : ranges) {
    std::int64_t& offset = places[partition];
    switch (place.at) {
      case From::At::start: offset = range.start; break;
      case From::At::end: offset = range.end; break;
      case From::At::offset: offset = place.value; break;
      case From::At::before_end: return invalid_argument("a number of records is no place until they are counted");
      case From::At::time:
        offset = range.end;
        queries.push_back({{topic, partition}, Position::time(place.value), uncommitted});
        break;
    }
  }
  if (queries.empty()) return places;
  auto answers = admin.offsets(std::move(queries), timeout).get();
  if (!answers) return answers.error();
  for (const OffsetAnswer& answer : *answers) {
    if (answer.error) return *answer.error;
    if (answer.offset >= 0) places[answer.partition.partition] = answer.offset;
  }
  return places;
}

}  // namespace sluice::cli
