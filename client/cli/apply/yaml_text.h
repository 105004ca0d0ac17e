// Writes YAML. Invariant: read_literal_yaml() gives the same bytes back. Pure. Owner: `sluice export`.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace sluice::cli::applying {

/// Keys with their values, which have YAML's flow style.
using Fields = std::vector<std::pair<std::string, std::string>>;

std::string scalar_text(std::string_view bytes);
std::string list_text(const std::vector<std::string>& words);
std::string map_text(const Fields& fields);
std::string section_text(std::string_view section, const std::map<std::string, Fields>& things);

}  // namespace sluice::cli::applying
