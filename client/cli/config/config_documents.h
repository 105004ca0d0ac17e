// The documents of files of settings, and the layers that Spring's conditions send them to. Pure.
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
  std::string profile = {};  ///< of its whole file; empty: none
  std::string file = {};     ///< for errors; empty: there is only one
};

struct DocumentLayers {
  std::map<std::string, std::vector<ConfigWrite>> by_layer = {};  ///< by the prefix of the layer
  std::string warning = {};  ///< empty: the order of the active profiles does not matter
};

/// Whether Spring reads this setting as a condition for its whole document.
bool is_spring_condition(std::string_view name);

/// Returns the settings without the conditions. In each layer, a later document replaces a value or a whole list.
/// Files without a profile come first. `service` may be empty. Errors: invalid_argument, if no layer expresses a condition.
Result<DocumentLayers> layers_of_documents(const std::vector<ConfigDocument>& documents, const std::string& service);
/// Returns the `stored` names that belong to a list which the writes replace.
std::vector<std::string> replaced_elements(const std::vector<ConfigWrite>& writes,
                                           const std::vector<std::string>& stored);

}  // namespace sluice::cli
