// Within `sluice sandbox`, contexts and caches lie in the sandbox's directory. So a test neither reads nor changes the
// user's own. Owner: the verbs that keep such files.
#pragma once

#include <cstdlib>
#include <optional>
#include <string>

namespace sluice::cli {

/// The path of a file in the sandbox that this process runs in. nullopt: it runs in none.
inline std::optional<std::string> path_in_sandbox(const std::string& name = {}) {
  const char* const directory = std::getenv("SLUICE_SANDBOX");
  if (directory == nullptr || *directory != '/') return std::nullopt;
  return directory + ("/" + name);
}

}  // namespace sluice::cli
