#include "client/cli/records/record_filter.h"

#include <algorithm>

namespace sluice::cli {
namespace {

/// Ignores the locale, and changes no bytes of other characters.
char small(char letter) { return letter >= 'A' && letter <= 'Z' ? static_cast<char>(letter + ('a' - 'A')) : letter; }

bool contains(std::string_view value, std::string_view text, bool ignore_case) {
  if (!ignore_case) return value.find(text) != std::string_view::npos;
  return !std::ranges::search(value, text, {}, small, small).empty() || text.empty();
}

}  // namespace

bool RecordFilter::takes(const Record& record) const {
  if (key && (!record.key || *record.key != *key)) return false;
  return !text || (record.value && contains(*record.value, *text, ignore_case));
}

}  // namespace sluice::cli
