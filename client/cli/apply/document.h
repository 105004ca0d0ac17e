// The nodes of a file of `sluice apply`, and the mistakes in them.
// Invariant: a wrong node adds a mistake and gives an empty value, so that one run finds many. Pure. Owner: the reader of the files.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "client/cli/config/config_tree.h"
#include "client/cli/owners/owners.h"

namespace sluice::cli::applying {

struct Place {
  std::string file = {};  ///< empty: no file has the thing
  std::size_t line = 0;
  std::string text() const;
};

struct Mistake {
  Place place;
  std::string text;  ///< with the cure
};

/// The results of reading all files.
struct Findings {
  static constexpr std::size_t kMostBytes = 16U << 20, kMostNodes = 500'000, kMostThings = 5'000, kMostMistakes = 50;

  std::vector<Mistake> mistakes, warnings;  ///< only the first kMostMistakes
  std::size_t mistake_count = 0;
  std::map<std::string, Place> things;  ///< by KIND/NAME
  std::size_t nodes = 0, bytes = 0;     ///< with aliases expanded
  bool for_sandbox = false;             ///< as in read_apply_files()

  void add(Place place, std::string text);
};

/// A key with its value. It refers to its tree, the file's name and the findings.
struct Entry {
  std::string key;
  std::size_t line;
  const ConfigNode* node;
  const std::string* file;
  Findings* findings;

  Place place() const { return {*file, line}; }
  bool is_map() const { return node->kind == ConfigNode::Kind::map; }
  bool is_list() const { return node->kind == ConfigNode::Kind::list; }
  bool is_null() const;

  std::vector<Entry> members() const;
  /// A single value counts as a list. Each element has this entry's key.
  std::vector<Entry> elements() const;
  /// One value that is not empty.
  std::string word() const;
  /// A value, or the elements of a list with commas between them.
  std::string joined() const;
  bool truth() const;
  std::uint32_t count(std::uint32_t most) const;

  void wrong(std::string_view why) const;
  void warn(std::string_view why) const;
  void unknown(std::string_view known_keys) const;
  /// Takes the result of a check.
  template <class Checked>
  bool passes(const Checked& checked) const {
    if (!checked) wrong(checked.error().message);
    return static_cast<bool>(checked);
  }
  /// Notes that this entry defines a thing. Returns false if another one has, or if there are too many.
  bool defines(std::string_view kind, std::string_view name) const;
};

/// Reads YAML or JSON in UTF-8. Returns the documents that are not empty.
std::vector<Entry> read_documents(const std::string& file, const std::string& text, ConfigTree& tree,
                                  Findings& findings);

}  // namespace sluice::cli::applying
