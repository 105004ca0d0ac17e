#include "client/cli/topics/set_flag.h"

#include <fmt/core.h>

#include "protocol/base/setting_units.h"

namespace sluice::cli {

std::optional<Setting> topic_setting_of(const Session& session, const std::string& text) {
  constexpr std::string_view kExample = "for example --set retention.ms=3d --set retention.bytes=1GiB";
  const std::size_t equals = text.find('=');
  if (equals == 0 || equals == std::string::npos) {
    session.misused(fmt::format("--set takes NAME=VALUE, not '{}'", visible(text)), kExample);
    return std::nullopt;
  }
  const std::string name = text.substr(0, equals), typed = text.substr(equals + 1);
  if (const auto value = without_units(name, typed)) return Setting{name, *value};
  session.misused(visible(wrong_units_text(name, typed)), kExample);
  return std::nullopt;
}

}  // namespace sluice::cli
