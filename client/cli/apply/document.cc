#include "client/cli/apply/document.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "client/cli/config/config_doubt.h"
#include "client/cli/config/yaml_scalar.h"

namespace sluice::cli::applying {
namespace {

bool fits_expanded(const ConfigNode& node, std::size_t depth, Findings& findings) {
  findings.bytes += node.text.size();
  if (++findings.nodes > Findings::kMostNodes || findings.bytes > Findings::kMostBytes ||
      depth > ConfigTree::kMostDepth)
    return false;
  for (const ConfigNode* const child : node.children)
    if (!fits_expanded(*child, depth + 1, findings)) return false;
  return true;
}

/// libyaml refuses some JSON, such as pairs of surrogates. But YAML may begin with a brace, too.
Result<void> read_tree(const std::string& file, const std::string& text, ConfigTree& tree) {
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  if (first == std::string::npos) return {};
  if (text[first] == '{' || text[first] == '/') {
    if (auto read = read_nested_json(text, tree); read || file.ends_with(".json")) return read;
    tree = {};
  }
  return read_literal_yaml(text, tree);
}

/// A finding has its line in front, so its text need not repeat the number of line_error().
void add_syntax_error(const std::string& file, const Error& error, Findings& findings) {
  const std::string line(error.subject());
  if (line.empty()) return findings.add({file, 1}, error.message);
  findings.add({file, std::stoul(line)}, "the line" + error.message.substr(("line " + line).size()));
}

}  // namespace

std::string Place::text() const { return line == 0 ? file : fmt::format("{}:{}", file, line); }

void Findings::add(Place place, std::string text) {
  if (++mistake_count <= kMostMistakes) mistakes.push_back({std::move(place), std::move(text)});
}

bool Entry::is_null() const {
  return !is_map() && !is_list() && (node->text.empty() || node->kind == ConfigNode::Kind::other_scalar);
}

std::vector<Entry> Entry::members() const {
  std::vector<Entry> all;
  if (!is_map() && !is_null())
    wrong("a map is needed here; write `KEY: VALUE`, with a space behind the colon and no dash");
  for (std::size_t nth = 0; is_map() && nth < node->children.size(); nth += 2)
    all.push_back({node->children[nth]->text, node->children[nth]->line, node->children[nth + 1], file, findings});
  return all;
}

std::vector<Entry> Entry::elements() const {
  if (!is_list()) return {*this};
  std::vector<Entry> all;
  for (const ConfigNode* const child : node->children) all.push_back({key, child->line, child, file, findings});
  return all;
}

std::string Entry::word() const {
  if (is_map() || is_list())
    wrong("one value is needed here; put quotes around text with brackets or braces");
  else if (node->text.empty())
    wrong("the value is missing; write one, or remove the key. Between braces, a value with a comma needs quotes");
  return node->text;
}

std::string Entry::joined() const {
  if (node->kind == ConfigNode::Kind::text) return node->text;
  std::string text;
  for (const Entry& element : elements()) text.append(text.empty() ? "" : ",").append(element.word());
  return text;
}

bool Entry::truth() const {
  const auto value = yaml_bool(node->text);
  if (!value) wrong("write true or false");
  return value == "true";
}

std::uint32_t Entry::count(std::uint32_t most) const {
  std::uint32_t number = 0;
  const char* const end = node->text.data() + node->text.size();
  if (std::from_chars(node->text.data(), end, number).ptr == end && number >= 1 && number <= most) return number;
  wrong(fmt::format("write a whole number from 1 to {}", most));
  return 0;
}

void Entry::wrong(std::string_view why) const { findings->add(place(), fmt::format("{}: {}", key, why)); }
void Entry::warn(std::string_view why) const {
  if (findings->warnings.size() < Findings::kMostMistakes)
    findings->warnings.push_back({place(), fmt::format("{}: {}", key, why)});
}
void Entry::unknown(std::string_view known_keys) const {
  wrong(fmt::format("this key is unknown here; write one of {}", known_keys));
}

bool Entry::defines(std::string_view kind, std::string_view name) const {
  if (findings->things.size() > Findings::kMostThings) return false;
  const auto [first, is_new] = findings->things.emplace(id_of(kind, name), place());
  if (!is_new) wrong(fmt::format("{} has this {} already; keep one of the two", first->second.text(), kind));
  if (findings->things.size() > Findings::kMostThings)
    wrong("an owner may have 5,000 things; give some to another owner");
  return is_new;
}

std::vector<Entry> read_documents(const std::string& file, const std::string& text, ConfigTree& tree,
                                  Findings& findings) {
  if (const auto read = read_tree(file, text, tree); !read) {
    add_syntax_error(file, read.error(), findings);
    for (const auto& [line, cure] : marks_of_pasting(text))
      findings.warnings.push_back({{file, line}, "the line " + cure});
    return {};
  }
  std::vector<Entry> documents;
  for (const ConfigNode* const root : tree.documents()) {
    if (!fits_expanded(*root, 0, findings)) {
      findings.add(
          {file, root->line},
          "with their aliases, the files may have 500,000 nodes, 16 MiB and 100 levels; give a part to another owner");
      return {};
    }
    if (Entry document{"the document", root->line, root, &file, &findings}; !document.is_null())
      documents.push_back(std::move(document));
  }
  if (documents.empty())
    findings.add({file, 1}, "the file is empty, and would revoke everything that it had; fill it, or leave it out");
  return documents;
}

}  // namespace sluice::cli::applying
