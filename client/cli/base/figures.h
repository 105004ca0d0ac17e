// The texts that the lists of subjects and of connections share.
#pragma once

#include <fmt/format.h>

#include <vector>

#include "client/cli/base/session.h"

namespace sluice::cli {

inline std::string request_rate_text(double a_second) {
  return fmt::format("{:.{}f}", a_second, a_second == 0 || a_second >= 100 ? 0 : a_second >= 1 ? 1 : 2);
}
inline std::string text_or_dash(std::string_view text) { return text.empty() ? "-" : visible(text); }

inline void note_missing_nodes(const Session& session, const std::vector<std::int32_t>& nodes) {
  for (const std::int32_t node : nodes)
    session.note(fmt::format("the figures lack node {}, which has not answered or runs an older release", node));
}

}  // namespace sluice::cli
