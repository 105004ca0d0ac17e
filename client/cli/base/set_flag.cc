#include "client/cli/base/set_flag.h"

#include <fmt/format.h>

#include <cstdlib>

#include "protocol/platform/setting_units.h"

namespace sluice::cli {

std::optional<Setting> topic_setting_of(const Session& session, const std::string& text) {
  constexpr std::string_view kExample = "for example retention.ms=3d or retention.bytes=1GiB";
  const std::size_t equals = text.find('=');
  if (equals == 0 || equals == std::string::npos) {
    session.misused(fmt::format("a setting is NAME=VALUE, not '{}'", visible(text)), kExample);
    return std::nullopt;
  }
  const std::string name = text.substr(0, equals), typed = text.substr(equals + 1);
  if (const auto value = without_units(name, typed)) return Setting{name, *value};
  session.misused(visible(wrong_units_text(name, typed)), kExample);
  return std::nullopt;
}

std::string with_units(std::string_view name, const std::string& value) {
  constexpr std::pair<std::int64_t, std::string_view> kUnits[] = {{86'400'000, "d"}, {3'600'000, "h"}, {60'000, "m"},
                                                                  {1'000, "s"},      {1, "ms"},        {1 << 30, "GiB"},
                                                                  {1 << 20, "MiB"},  {1 << 10, "KiB"}};
  const std::int64_t number = std::strtoll(value.c_str(), nullptr, 10);
  for (const auto& [size, unit] : kUnits)
    if (std::string text = fmt::format("{}{}", number / size, unit); number > 0 && without_units(name, text) == value)
      return text;
  return value;
}

}  // namespace sluice::cli
