// The documents of a properties file, and the layers that Spring's conditions send them to. Pure.
#pragma once

#include <sluice/config.h>

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace sluice::cli {

struct ConfigDocument {
  std::size_t line = 1;  ///< where it begins
  std::vector<ConfigWrite> writes = {};
};

/// Whether Spring reads this setting as a condition for its whole document.
bool is_spring_condition(std::string_view name);

/// Returns the settings without the conditions, by the prefixes of their layers. A later document wins, as in Spring.
/// `service` and `profile` apply to the whole file, and may be empty. Errors: invalid_argument, if no layer expresses a condition.
Result<std::map<std::string, std::vector<ConfigWrite>>> layers_of_documents(
    const std::vector<ConfigDocument>& documents, const std::string& service, const std::string& profile);

}  // namespace sluice::cli
