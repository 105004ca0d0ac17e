// The text of a health check: `[:PORT]/PATH`, `tcp[:PORT]` or `grpc[:PORT][/SERVICE]`. The broker and the mesh's agent
// both run such checks. Pure.
#pragma once

#include <charconv>
#include <optional>
#include <string>
#include <string_view>

namespace sluice {

struct CheckText {
  static constexpr char kForms[] = "[:PORT]/PATH, tcp[:PORT] or grpc[:PORT][/SERVICE]";

  std::string kind;  ///< tcp or grpc; empty for HTTP
  int port = 0;
  std::string path = "/";

  /// The caller checks the range of the port, and the characters of the path.
  static std::optional<CheckText> read(std::string_view text, int usual_port) {
    CheckText check{std::string(text.substr(0, text.find_first_of(":/"))), usual_port};
    text.remove_prefix(check.kind.size());
    if (text.starts_with(':')) {
      check.port = 0;
      const auto number = std::from_chars(text.data() + 1, text.data() + text.size(), check.port);
      text.remove_prefix(static_cast<std::size_t>(number.ptr - text.data()));
    }
    const bool is_known = check.kind.empty() || check.kind == "grpc" || (check.kind == "tcp" && text.empty());
    if (!is_known || check.port == 0) return std::nullopt;
    if (!text.empty()) check.path = text;
    return check;
  }
};

}  // namespace sluice
