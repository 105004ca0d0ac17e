#include "client/cli/records/record_filter.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/core/console/record_filter.h"
#include "client/cli/base/terminal.h"

namespace sluice::cli {
namespace {

/// Ignores the locale, and changes no bytes of other characters.
char small(char letter) { return letter >= 'A' && letter <= 'Z' ? static_cast<char>(letter + ('a' - 'A')) : letter; }

bool contains(std::string_view value, std::string_view text, bool ignore_case) {
  if (!ignore_case) return value.find(text) != std::string_view::npos;
  return !std::ranges::search(value, text, {}, small, small).empty() || text.empty();
}

}  // namespace

struct RecordFilter::Search {
  broker::RecordFilter filter;
  std::uint64_t not_searched = 0;
  std::string first_not_searched = {};

  bool finds(const Record& record) {
    const auto bytes_of = [](const std::optional<std::string_view>& part) {
      return part ? std::optional(as_bytes(*part)) : std::nullopt;
    };
    if (filter.matches({Offset(record.offset), record.timestamp_ms, bytes_of(record.key), bytes_of(record.value),
                        as_bytes(record.encoded_headers), record.header_count}))
      return true;
    if (!filter.why_not_searched().empty() && not_searched++ == 0)
      first_not_searched =
          fmt::format("offset {} of partition {}: {}", record.offset, record.partition, filter.why_not_searched());
    return false;
  }
};

Result<void> RecordFilter::prepare() {
  if (ignore_case && !text && !anywhere && !where)
    return Error{ErrorCode::invalid_argument, "--ignore-case is for --grep, --text and --where", false, 0};
  if (!anywhere && !where) return {};
  auto parsed = broker::RecordFilter::parse(anywhere.value_or(""), where.value_or(""), ignore_case);
  if (!parsed) return Error{ErrorCode::invalid_argument, visible(parsed.error().message), false, 0};
  search = std::make_shared<Search>(Search{std::move(*parsed)});
  return {};
}

std::vector<std::string> RecordFilter::left_out() const {
  std::vector<std::string> notes;
  if (search && search->filter.without_json() != 0)
    notes.push_back(fmt::format("a path can't look into {} without JSON; search Avro and Protobuf with --text",
                                count_of(search->filter.without_json(), "record")));
  if (search && search->not_searched != 0)
    notes.push_back(fmt::format("{} may match, too. The first is at {}", count_of(search->not_searched, "record"),
                                search->first_not_searched));
  return notes;
}

bool RecordFilter::takes(const Record& record) const {
  if (key && (!record.key || *record.key != *key)) return false;
  if (text && !(record.value && contains(*record.value, *text, ignore_case))) return false;
  return !search || search->finds(record);
}

}  // namespace sluice::cli
