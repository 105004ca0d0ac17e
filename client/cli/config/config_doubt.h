// The errors and warnings that the readers of all formats share. Pure.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "client/cli/base/errors.h"
#include "client/cli/config/config_text.h"

namespace sluice::cli {

/// The error's subject is the number of the line.
inline Error line_error(std::size_t number, std::string_view why) {
  return invalid_argument(fmt::format("line {} {}", number, why)).with_detail({.subject = std::to_string(number)});
}

/// The lines of a text that show that it comes from a web page, each with its cure. A parser's error does not name that cause.
inline std::vector<std::pair<std::size_t, std::string>> marks_of_pasting(std::string_view text) {
  std::vector<std::pair<std::size_t, std::string>> marks;
  for (const auto& [mark, cure] : {std::pair("\u00a0", "has a no-break space; type a plain one"),
                                   std::pair("```", "has the ``` of Markdown; remove it")})
    if (const std::size_t at = text.find(mark); at != std::string_view::npos)
      marks.emplace_back(static_cast<std::size_t>(std::ranges::count(text.substr(0, at), '\n')) + 1, cure);
  return marks;
}

/// One warning for all settings that give the same reason for doubt.
class Doubt {
 public:
  explicit Doubt(std::string_view why) : why_(why) {}
  void add(std::size_t line, std::string_view name) {
    constexpr std::size_t kMostNamed = 5;
    if (++count_ <= kMostNamed) places_ += fmt::format("{}{} in line {}", count_ == 1 ? "" : ", ", name, line);
    if (count_ == kMostNamed + 1) places_ += ", and more";
  }
  void warn(ConfigFile& file) const {
    if (count_ > 0) file.warnings.push_back(fmt::format("{}: {}", places_, why_));
  }

 private:
  std::string_view why_;
  std::string places_;
  std::size_t count_ = 0;
};

inline constexpr std::string_view kNotExpanded =
    "${...} is stored as it is; write the value out, unless the program expands it";

inline constexpr std::string_view kCipherMark = "{cipher}";
inline constexpr std::string_view kNotDecrypted =
    "Sluice can't decrypt {cipher} values, and serves them as they are; set the plain value, or give the key to the "
    "program";

}  // namespace sluice::cli
