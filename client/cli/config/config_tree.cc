#include "client/cli/config/config_tree.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "client/cli/config/config_doubt.h"

namespace sluice::cli {
namespace {

using NodeKind = ConfigNode::Kind;

constexpr std::size_t kMostFlatNameBytes = 1U << 10;

Error too_many_values(std::size_t line) {
  return line_error(line,
                    "makes the file too large: with all aliases, it may have 1,000,000 keys and values, and 64 MiB");
}
Error too_deep(std::size_t line) {
  return line_error(line, fmt::format("is nested more than {} levels deep", ConfigTree::kMostDepth));
}

/// Spring puts a key in brackets if it is not text.
std::string member_name(const ConfigNode& key) {
  return key.kind == NodeKind::other_scalar ? "[" + (key.text.empty() ? "null" : key.text) + "]" : key.text;
}

class Flattening {
 public:
  Result<void> add_document(const ConfigNode& root) {
    if (root.kind == NodeKind::other_scalar && root.text.empty()) return {};
    if (root.kind != NodeKind::map)
      return line_error(root.line, "begins a list or a single value; settings are pairs such as `name: value`");
    if (auto added = add("", root, 0); !added) return added;
    ConfigDocument& document = file_.documents.emplace_back(ConfigDocument{root.line});
    for (auto& [name, value] : std::exchange(values_, {})) document.writes.push_back({name, std::move(value)});
    return {};
  }
  ConfigFile finish() {
    for (const Doubt* const doubt : {&converted_, &repeated_, &slashes_, &placeholders_, &ciphers_}) doubt->warn(file_);
    return std::move(file_);
  }

 private:
  Result<void> add(const std::string& name, const ConfigNode& node, std::size_t depth) {
    bytes_ += name.size() + node.text.size();
    if (++steps_ > ConfigTree::kMostSteps || bytes_ > ConfigTree::kMostFlatBytes) return too_many_values(node.line);
    if (depth > ConfigTree::kMostDepth) return too_deep(node.line);
    const bool is_map = node.kind == NodeKind::map;
    if (!is_map && node.children.empty()) return add_value(name, node);
    for (std::size_t nth = is_map ? 1 : 0; nth < node.children.size(); nth += is_map ? 2 : 1) {
      const std::string inner = is_map ? joined(name, *node.children[nth - 1]) : fmt::format("{}[{}]", name, nth);
      if (auto added = add(inner, *node.children[nth], depth + 1); !added) return added;
    }
    return {};
  }

  std::string joined(const std::string& name, const ConfigNode& key) {
    const std::string member = member_name(key);
    if (!key.written.empty()) converted_.add(key.line, fmt::format("the key {} is {}", key.written, member));
    if (needs_brackets(member)) slashes_.add(key.line, flat_name(name, member));
    return flat_name(name, member);
  }

  Result<void> add_value(const std::string& name, const ConfigNode& node) {
    if (name.empty() || name.size() > kMostFlatNameBytes)
      return line_error(node.line, "has a value whose name is empty, or longer than 1 KiB");
    if (!node.written.empty())
      converted_.add(node.line, fmt::format("{} is {}, not {},", name, node.text, node.written));
    if (node.text.find("${") != std::string::npos) placeholders_.add(node.line, name);
    if (node.text.starts_with(kCipherMark)) ciphers_.add(node.line, name);
    if (!values_.insert_or_assign(name, node.text).second) repeated_.add(node.line, name);
    return {};
  }

  ConfigFile file_{.nested = true};
  std::map<std::string, std::string> values_;
  std::size_t steps_ = 0, bytes_ = 0;
  Doubt converted_{"Spring reads YAML's numbers and truth values in this way; quotes keep the text"};
  Doubt repeated_{"another key gives the same name, and the later value wins"};
  Doubt slashes_{"a key with / gets brackets, because a / is read as a dot elsewhere"};
  Doubt placeholders_{kNotExpanded}, ciphers_{kNotDecrypted};
};

}  // namespace

std::string flat_name(const std::string& name, const std::string& key) {
  if (needs_brackets(key)) return name + "[" + key + "]";
  return name + (name.empty() || key.starts_with('[') ? "" : ".") + key;
}

Result<const ConfigNode*> ConfigTree::add(ConfigNode node) {
  if (open_.size() > kMostDepth) return too_deep(node.line);
  ConfigNode& added = nodes_.emplace_back(std::move(node));
  if (const auto linked = add_alias(added, added.line); !linked) return linked.error();
  if (added.kind >= NodeKind::list) open_.push_back(&added);
  return &std::as_const(added);
}

Result<void> ConfigTree::add_alias(const ConfigNode& node, std::size_t line) {
  if (++steps_ > kMostSteps) return too_many_values(line);
  if (std::ranges::find(open_, &node) != open_.end()) return line_error(line, "has an alias inside its own anchor");
  (open_.empty() ? documents_ : open_.back()->children).push_back(&node);
  return {};
}

Result<void> ConfigTree::merge_into(ConfigNode& map, const ConfigNode& source, std::set<std::string>& names) {
  if (source.kind != NodeKind::map)
    return line_error(map.line, "begins a map whose << names no map; write `<<: *anchor`");
  steps_ += source.children.size() + 1;
  if (steps_ > kMostSteps) return too_many_values(map.line);
  for (std::size_t nth = 0; nth < source.children.size(); nth += 2)
    if (names.insert(member_name(*source.children[nth])).second)
      map.children.insert(map.children.end(), {source.children[nth], source.children[nth + 1]});
  return {};
}

/// A map's own keys win over merged ones, and an earlier merged map wins over a later one.
Result<void> ConfigTree::close() {
  ConfigNode& map = *open_.back();
  open_.pop_back();
  if (map.kind != NodeKind::map) return {};
  const std::vector<const ConfigNode*> written = std::exchange(map.children, {});
  std::set<std::string> names;
  for (std::size_t nth = 0; nth < written.size(); nth += 2) {
    const ConfigNode& key = *written[nth];
    if (key.kind >= NodeKind::list)
      return line_error(key.line, "has a list or a map as a key; put quotes around text such as [a.b] or {{name}}");
    if (key.text.size() > kMostFlatNameBytes) return line_error(key.line, "has a key that is longer than 1 KiB");
    if (key.kind != NodeKind::merge_key && !names.insert(member_name(key)).second)
      return line_error(key.line, fmt::format("repeats the key '{}' in the map that begins in line {}; join the two",
                                              key.text, map.line));
  }
  for (std::size_t nth = 0; nth < written.size(); nth += 2) {
    const ConfigNode* const value = written[nth + 1];
    if (written[nth]->kind != NodeKind::merge_key) {
      map.children.insert(map.children.end(), {written[nth], value});
      continue;
    }
    for (const ConfigNode* const source : value->kind == NodeKind::list ? value->children : std::vector{value})
      if (auto merged = merge_into(map, *source, names); !merged) return merged;
  }
  return {};
}

Result<ConfigFile> ConfigTree::flatten() const {
  Flattening flattening;
  for (const ConfigNode* const root : documents_)
    if (const auto added = flattening.add_document(*root); !added) return added.error();
  return flattening.finish();
}

}  // namespace sluice::cli
