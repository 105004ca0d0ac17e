// Decides which records a search returns. A filter is data, and never a program.
//
//   text    bytes in the key, the value or a header
//   where   conditions with `and`, `or` and brackets      key = 17 and (value.name != "A B" or header.trace ~ ^00-4b)
//
// A field is key, value, a path into their JSON, or header.NAME. The operators are = != < <= > >= and ~ (RE2, anywhere in
// the field). Two numbers compare as numbers, and all else as text. A quoted operand is text. A missing field never
// matches. `and` binds more tightly than `or`. The console and `sluice consume` share this class. Thread safety: one thread.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/record_batch.h"

namespace re2 {
class RE2;
}

namespace sluice::broker {

class RecordFilter {
 public:
  static constexpr std::size_t kMostConditions = 16;
  /// Parsed JSON takes 13 times its size, and a parsed header takes 72 bytes or more.
  static constexpr std::size_t kMostJsonBytes = 2U << 20;
  static constexpr std::int32_t kMostHeaders = 100'000;

  /// `ignore_case` applies to the text, and to = != and ~. Errors: invalid_argument.
  static Result<RecordFilter> parse(std::string text, std::string_view where, bool ignore_case = false);
  RecordFilter(RecordFilter&&) noexcept;
  RecordFilter& operator=(RecordFilter&&) noexcept;
  ~RecordFilter();

  bool takes_all() const { return texts_.empty() && !conditions_; }
  bool matches(const RecordView& record);
  /// Says why the last record was not searched, although it may match. Empty: the result of matches() is certain.
  std::string_view why_not_searched() const { return not_searched_; }
  /// The number of records so far that a path did not match, because they are no JSON.
  std::uint64_t without_json() const;

 private:
  struct Conditions;
  RecordFilter();

  std::set<std::string> texts_;             ///< the text, also as JSON may escape it
  std::unique_ptr<re2::RE2> any_case_;      ///< finds these texts in any letter case; null: the case counts
  std::unique_ptr<Conditions> conditions_;  ///< null: there are none
  std::string_view not_searched_;
};

}  // namespace sluice::broker
