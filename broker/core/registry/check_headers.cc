#include "broker/core/registry/check_headers.h"

namespace sluice::broker {
namespace {

/// Returns the JSON behind the first `]` that is outside a string.
std::string_view behind_list(std::string_view json) {
  bool in_string = false;
  for (std::size_t at = 0; at < json.size(); ++at) {
    if (json[at] == ']' && !in_string) return json.substr(at + 1);
    if (json[at] == '"') in_string = !in_string;
    if (json[at] == '\\') ++at;
  }
  return {};
}

}  // namespace

std::string without_check_headers(std::string_view row) {
  // encode_instance() writes no spaces. A string can't contain this text, because its quotes are escaped.
  constexpr std::string_view kMember = R"(,"headers":[)";
  std::string shown;
  for (std::size_t at = row.find(kMember); at != std::string_view::npos; at = row.find(kMember)) {
    shown += row.substr(0, at);
    row = behind_list(row.substr(at));
  }
  shown += row;
  return shown;
}

}  // namespace sluice::broker
