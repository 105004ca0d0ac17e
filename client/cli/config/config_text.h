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
  std::vector<ConfigDocument> documents = {};  ///< only YAML may have none
  std::vector<std::string> warnings = {};      ///< about values that may be meant otherwise
  bool nested = false;                         ///< it is YAML or JSON, so its lists are complete
};
/// The file's name and beginning choose the format. A `format` overrides that: yaml, json, properties, env or consul.
/// The text is UTF-8, or UTF-16 with a byte order mark. Errors: invalid_argument, with the line or the entry.
Result<ConfigFile> parse_config_file(std::string_view bytes, std::string_view file_name, std::string_view format = {});

/// Converts UTF-16 to UTF-8. Windows' PowerShell writes UTF-16 when it redirects a program's output.
std::string without_byte_order_mark(std::string_view bytes);

}  // namespace sluice::cli
