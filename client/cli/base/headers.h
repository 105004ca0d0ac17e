// Headers in the form NAME=VALUE.
#pragma once

#include <fmt/core.h>

#include <optional>
#include <string>

#include "client/cli/base/session.h"

namespace sluice::cli {

/// Returns views into `text`, or nothing if it is not NAME=VALUE.
inline std::optional<Header> header_of(std::string_view text) {
  const std::size_t equals = text.find('=');
  if (equals == std::string_view::npos || equals == 0) return std::nullopt;
  return Header{text.substr(0, equals), text.substr(equals + 1)};
}

inline int wants_header(const Session& session, std::string_view text) {
  return session.misused(fmt::format("--header takes NAME=VALUE, not '{}'", text), "for example --header source=cron");
}

}  // namespace sluice::cli
