// NATS' subjects: words of any bytes, with dots between them. In a pattern, the word `*` matches one word, and a last `>`
// matches one or more. Pure. Owner: client/gateway/nats.
#pragma once

#include <tsl/robin_map.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace sluice::gateway::nats {

inline constexpr std::string_view kWorkPrefix = "$WORK.";

inline bool is_inbox(std::string_view subject) { return subject.starts_with("_INBOX"); }
/// Whether it is a question to all services, such as `$SRV.PING`.
inline bool is_discovery(std::string_view subject) { return subject.starts_with("$SRV."); }
/// Whether a topic or a native subject could have this name.
bool is_native_name(std::string_view subject);
bool is_valid_pattern(std::string_view pattern);
/// Returns the text before the first wildcard.
std::string_view literal_start(std::string_view pattern);
inline bool is_literal(std::string_view pattern) { return literal_start(pattern).size() == pattern.size(); }
bool matches(std::string_view pattern, std::string_view subject);

/// Finds the entries whose patterns match a subject. Its cost does not grow with the entries that don't.
class SubjectTree {
 public:
  struct Entry {
    std::string_view pattern;  ///< a valid one
    std::size_t place = 0;     ///< belongs to the tree
  };

  /// The entry must stay in place until remove().
  void add(Entry& entry);
  void remove(Entry& entry);
  /// Replaces the content of `found`. A subject with an empty word matches nothing.
  void match(std::string_view subject, std::vector<Entry*>& found) const;
  /// Counts the words of patterns, and whole literal subjects. Shared ones count once.
  std::size_t nodes() const { return nodes_; }

 private:
  struct Node {
    Node* parent = nullptr;
    std::string word = {};
    tsl::robin_map<std::string_view, std::unique_ptr<Node>> children = {};  ///< by their `word`
    Node *any_word = nullptr, *any_rest = nullptr;                          ///< two of the children
    std::vector<Entry*> entries = {};
  };

  Node& node_of(std::string_view pattern);
  Node& child_of(Node& parent, std::string_view word);
  static void collect(const Node& node, std::string_view rest, std::vector<Entry*>& found);

  Node literals_, patterns_;  ///< a literal subject is one word
  std::size_t nodes_ = 0;
};

}  // namespace sluice::gateway::nats
