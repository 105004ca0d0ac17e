#include "client/gateway/nats/subjects.h"

#include "protocol/base/words.h"

namespace sluice::gateway::nats {
namespace {

std::string_view take_word(std::string_view& rest) {
  const std::string_view word = rest.substr(0, rest.find('.'));
  rest.remove_prefix(std::min(word.size() + 1, rest.size()));
  return word;
}

bool has_empty_word(std::string_view subject) {
  return subject.empty() || subject.front() == '.' || subject.back() == '.' ||
         subject.find("..") != std::string_view::npos;
}

}  // namespace

bool is_native_name(std::string_view subject) {
  constexpr std::size_t kMostNameBytes = 249;
  return !is_inbox(subject) && subject.size() <= kMostNameBytes && std::ranges::all_of(subject, [](char c) {
    return (lower_case(c) >= 'a' && lower_case(c) <= 'z') || (c >= '0' && c <= '9') || c == '.' || c == '_' || c == '-';
  });
}

bool is_valid_pattern(std::string_view pattern) {
  return !has_empty_word(pattern) && !pattern.starts_with(">.") && pattern.find(".>.") == std::string_view::npos;
}

std::string_view literal_start(std::string_view pattern) {
  for (std::string_view rest = pattern; !rest.empty();)
    if (const std::string_view word = take_word(rest); word == "*" || word == ">")
      return {pattern.begin(), word.begin()};
  return pattern;
}

bool matches(std::string_view pattern, std::string_view subject) {
  if (has_empty_word(subject)) return false;
  while (!pattern.empty() && !subject.empty()) {
    const std::string_view wanted = take_word(pattern), word = take_word(subject);
    if (wanted == ">") return true;
    if (wanted != "*" && wanted != word) return false;
  }
  return pattern.empty() && subject.empty();
}

SubjectTree::Node& SubjectTree::child_of(Node& parent, std::string_view word) {
  if (const auto found = parent.children.find(word); found != parent.children.end()) return *found->second;
  auto owned = std::make_unique<Node>(Node{&parent, std::string(word)});
  Node& child = *owned;
  parent.children.emplace(child.word, std::move(owned));
  if (word == "*") parent.any_word = &child;
  if (word == ">") parent.any_rest = &child;
  ++nodes_;
  return child;
}

SubjectTree::Node& SubjectTree::node_of(std::string_view pattern) {
  if (is_literal(pattern)) return child_of(literals_, pattern);
  Node* node = &patterns_;
  while (!pattern.empty()) node = &child_of(*node, take_word(pattern));
  return *node;
}

void SubjectTree::add(Entry& entry) {
  std::vector<Entry*>& entries = node_of(entry.pattern).entries;
  entry.place = entries.size();
  entries.push_back(&entry);
}

void SubjectTree::remove(Entry& entry) {
  Node* node = &node_of(entry.pattern);
  node->entries[entry.place] = node->entries.back();
  node->entries.back()->place = entry.place;
  node->entries.pop_back();
  while (node->parent != nullptr && node->entries.empty() && node->children.empty()) {
    Node* const parent = node->parent;
    if (parent->any_word == node) parent->any_word = nullptr;
    if (parent->any_rest == node) parent->any_rest = nullptr;
    parent->children.erase(node->word);
    --nodes_;
    node = parent;
  }
}

void SubjectTree::match(std::string_view subject, std::vector<Entry*>& found) const {
  found.clear();
  if (const auto literal = literals_.children.find(subject); literal != literals_.children.end())
    for (Entry* const entry : literal->second->entries) found.push_back(entry);
  if (!patterns_.children.empty() && !has_empty_word(subject)) collect(patterns_, subject, found);
}

void SubjectTree::collect(const Node& node, std::string_view rest, std::vector<Entry*>& found) {
  if (const Node* const end = rest.empty() ? &node : node.any_rest)
    for (Entry* const entry : end->entries) found.push_back(entry);
  if (rest.empty()) return;
  const std::string_view word = take_word(rest);
  if (node.any_word != nullptr) collect(*node.any_word, rest, found);
  if (word == "*" || word == ">") return;
  if (const auto child = node.children.find(word); child != node.children.end()) collect(*child->second, rest, found);
}

}  // namespace sluice::gateway::nats
