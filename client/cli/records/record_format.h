// The format in which `consume` and `tail` write a record: a text with directives, or JSON. Pure.
//
//   %t topic   %p partition   %o offset   %T time, ms since 1970   %D the same as 2026-11-24T12:00:00.000Z
//   %k key   %K its size   %v value   %S its size   %h headers, name=value by commas   %% %
//   \n \r \t \0 \\ \xHH
// Bytes are written as they are. A missing value (null) is written as nothing, and its size is -1.
#pragma once

#include <sluice/error.h>
#include <sluice/record.h>

#include <string>
#include <string_view>
#include <vector>

namespace sluice::cli {

class RecordFormat {
 public:
  /// `json`, `jsonl` and `ndjson` mean JSON; any other text is a format. Errors: invalid_argument.
  static Result<RecordFormat> parse(std::string_view text);
  void write(const Record& record, std::string& into) const;
  bool is_json() const { return json_; }

 private:
  struct Piece {
    char directive = 0;  ///< 0: only text
    std::string text = {};
  };
  std::vector<Piece> pieces_;
  bool json_ = false;
};

/// Replaces the escapes of a format by their characters. Errors: invalid_argument.
Result<std::string> unescaped(std::string_view text);

}  // namespace sluice::cli
