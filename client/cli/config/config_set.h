// The parts that the verbs share which write the configuration.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "client/cli/config/config.h"

namespace sluice::cli {

using ConfigWrites = std::vector<ConfigWrite>;

struct ConfigSetOptions {
  ConfigScope scope;
  std::vector<std::string> words;
  std::string comment, output = "table";
  bool dry_run = false;
  bool replaces_lists = false;  ///< stored elements beyond those of a written list are removed
};

/// Cuts the writes into parts that the broker takes.
std::vector<ConfigWrites> in_parts(ConfigWrites writes, std::size_t comment_bytes);
/// A verb with the common flags.
Command write_verb(std::string name, std::string summary, ConfigSetOptions& given);
/// Writes the settings of each layer. The empty layer has whole keys. `atomic` refuses what does not fit into one write.
int write_keys(Session& session, const ConfigSetOptions& given, std::map<std::string, ConfigWrites> by_layer,
               bool atomic);

}  // namespace sluice::cli
