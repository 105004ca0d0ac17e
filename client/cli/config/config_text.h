// The configuration as text: the files that `config import` reads, and the variables of `config get --format env`. Pure.
#pragma once

#include <sluice/config.h>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/cli/config/config_documents.h"

namespace sluice::cli {

struct ConfigFile {
  bool whole_keys = false;  ///< it is the output of `consul kv export`; otherwise the keys are names of settings
  std::vector<ConfigDocument> documents = {};  ///< at least one; only properties have more
  std::vector<std::string> warnings = {};      ///< about values that may be meant otherwise
};
/// Reads a .env file, the output of `consul kv export`, or Java's properties if the name ends with `.properties`. The
/// text is UTF-8, or UTF-16 with a byte order mark. A `format` overrides the choice: env, properties or consul.
/// Of two equal keys the later one counts. Errors: invalid_argument, with the line or the entry.
Result<ConfigFile> parse_config_file(std::string_view bytes, std::string_view file_name, std::string_view format = {});

/// Spring's rule: dots become `_`, dashes are removed, and letters become capitals. `hosts[0].name` is HOSTS_0_NAME.
/// Returns nothing if the result is not the name of a variable.
std::optional<std::string> variable_name(std::string_view setting);

}  // namespace sluice::cli
