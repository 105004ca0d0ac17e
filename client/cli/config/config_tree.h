// Nested settings from YAML or JSON, and their flat names as Spring makes them: `db.hosts[0].port`. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "client/cli/config/config_text.h"

namespace sluice::cli {

struct ConfigNode {
  enum class Kind : std::uint8_t { text, other_scalar, merge_key, list, map };
  Kind kind = Kind::text;
  std::size_t line = 1;
  std::string text = {};
  std::string written = {};  ///< the spelling in the file, if `text` may surprise its author
  /// The elements of a list, or the keys and values of a map in turns. Aliases share a node.
  std::vector<const ConfigNode*> children = {};
};

/// Collects the nodes that a parser meets. All errors are invalid_argument, with the line.
class ConfigTree {
 public:
  /// The steps count each use of an alias, so a small file can't grow without a bound.
  static constexpr std::size_t kMostDepth = 100, kMostSteps = 1'000'000, kMostFlatBytes = 64U << 20;

  /// Adds a node to the open list or map, or as a document. A new list or map stays open until close().
  Result<const ConfigNode*> add(ConfigNode node);
  Result<void> add_alias(const ConfigNode& node, std::size_t line);
  /// Checks the keys of a map, and resolves its `<<`.
  Result<void> close();
  Result<ConfigFile> flatten() const;
  const std::vector<const ConfigNode*>& documents() const { return documents_; }

 private:
  Result<void> merge_into(ConfigNode& map, const ConfigNode& source, std::set<std::string>& names);

  std::deque<ConfigNode> nodes_;
  std::vector<ConfigNode*> open_;
  std::vector<const ConfigNode*> documents_;
  std::size_t steps_ = 0;
};

/// A key with `/` gets brackets, because a `/` is read as a dot elsewhere.
inline bool needs_brackets(std::string_view key) { return key.find('/') < key.find('['); }
/// The flat name of a key in the map `name`.
std::string flat_name(const std::string& name, const std::string& key);

// config_yaml.cc
/// Scalars stay as they are typed, except `!!binary`. Only the spellings of null are `other_scalar`. Errors quote no value.
Result<void> read_literal_yaml(std::string_view text, ConfigTree& into);
Result<ConfigFile> parse_yaml_settings(std::string_view text);
// config_nested_json.cc. The text may have comments and trailing commas, as in .NET's appsettings.json.
Result<void> read_nested_json(std::string text, ConfigTree& into);
Result<ConfigFile> parse_json_settings(std::string text);

}  // namespace sluice::cli
