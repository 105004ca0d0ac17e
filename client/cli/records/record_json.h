// Converts a record to one line of JSON, and back. Bytes that are UTF-8 become a string (NUL and similar ones as
// \u0000). Others become base64, under a name that ends with `_base64`. So every record can be restored exactly.
//
//   {"topic":"orders","partition":0,"offset":7,"timestamp_ms":1764000000000,"key":"17","value":null,
//    "headers":[{"name":"h","value":"x"},{"name":"bin","value_base64":"/w=="}]}
// "key_base64", "value_base64" and "name_base64" have the bytes in base64. null means that there is no value.
#pragma once

#include <sluice/error.h>
#include <sluice/record.h>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sluice::cli {

void write_json(const Record& record, std::string& into);
/// Writes `"name":"text"`, `"name":null` or `"name_base64":"..."`.
void write_json_bytes(std::string_view name, const std::optional<std::string_view>& bytes, std::string& into);
/// Writes a JSON string with its quotes. The bytes must be UTF-8.
void write_json_string(std::string_view utf8, std::string& into);

/// The parts of such a line that are published. Its topic, partition
/// and offset belong to the original record, and are ignored.
struct RecordToPublish {
  struct Field {
    std::string name;
    std::optional<std::string> value;
  };
  std::optional<std::string> key, value;
  std::vector<Field> headers;
  std::int64_t timestamp_ms = -1;         ///< -1: none is given, or the record had none
  std::vector<std::string> unknown = {};  ///< the fields that are ignored
};
/// The warning about unknown fields, with the likely meaning of a misspelt one.
std::string dropped_fields_text(const std::vector<std::string>& names);
/// Errors: malformed, with the reason.
Result<RecordToPublish> read_json(std::string_view line);

}  // namespace sluice::cli
