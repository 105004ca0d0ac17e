#include "broker/http/platform/spring_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/http/platform/json.h"
#include "protocol/base/utf8.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostSpringDepth = 32;

// ---- Placeholders ----

class Placeholders {
 public:
  explicit Placeholders(const SpringValues& values) : values_(values) {}

  /// Returns false at a limit.
  bool expand(std::string_view text, std::string& into, std::size_t depth = 0) {
    constexpr std::size_t kBytesAStep = 16;
    if (depth > 0) work_bytes_ += text.size() + kBytesAStep;
    if (depth > kMostSpringDepth || work_bytes_ > kMostSpringFileBytes) return false;
    for (std::size_t at = text.find("${"); at != std::string_view::npos; at = text.find("${")) {
      const std::string_view inner = before_outer(text.substr(at + 2), '}'), whole = text.substr(at, inner.size() + 3);
      if (whole.size() < inner.size() + 3) break;
      const bool escaped = at > 0 && text[at - 1] == '\\';
      into += text.substr(0, escaped ? at - 1 : at);
      if (escaped) into += whole;
      if (!escaped && !replace(inner, into, depth + 1)) return false;
      text.remove_prefix(at + whole.size());
    }
    into += text;
    return true;
  }

 private:
  /// The text before the first `sign` outside braces.
  static std::string_view before_outer(std::string_view text, char sign) {
    std::size_t at = 0;
    for (int open = 0; at < text.size() && (open > 0 || text[at] != sign); ++at)
      open += text[at] == '{' ? 1 : text[at] == '}' ? -1 : 0;
    return text.substr(0, at);
  }

  bool replace(std::string_view inner, std::string& into, std::size_t depth) {
    const std::string_view written = before_outer(inner, ':');
    std::string name;
    if (!expand(written, name, depth)) return false;
    if (const auto found = values_.find(name); found != values_.end()) return expand(found->second, into, depth);
    if (written.size() < inner.size()) return expand(inner.substr(written.size() + 1), into, depth);
    into.append("${").append(name).append("}");
    return true;
  }

  const SpringValues& values_;
  std::size_t work_bytes_ = 0;
};

// ---- Names as a tree ----

struct SpringTree {
  const std::string* value = nullptr;
  std::map<std::string_view, std::unique_ptr<SpringTree>> members;

  /// Empty unless the members are exactly `[0]`, `[1]` and so on.
  std::vector<const SpringTree*> elements() const {
    std::vector<const SpringTree*> all;
    while (all.size() < members.size()) {
      const auto found = members.find(fmt::format("[{}]", all.size()));
      if (found == members.end()) return {};
      all.push_back(found->second.get());
    }
    return all;
  }
};

/// Splits `a.b[0]` into `a` and `b[0]`, and that into `b` and `[0]`. The second part is empty if there is no clear place.
std::pair<std::string_view, std::string_view> split_spring_name(std::string_view name) {
  const std::size_t end = name.find_first_of(".[", name.starts_with('[') ? name.find(']') : 0);
  if (end == 0 || end == std::string_view::npos || end + 1 == name.size() || name.substr(end).starts_with(".["))
    return {name, {}};
  return {name.substr(0, end), name.substr(name[end] == '.' ? end + 1 : end)};
}

/// If `a` has a value, `a.b` becomes a member beside it. The sorted names bring `a` first.
SpringTree spring_tree(const SpringValues& values) {
  SpringTree root;
  for (const auto& [name, value] : values) {
    SpringTree* at = &root;
    std::string_view rest = name;
    for (std::size_t depth = 0; depth < kMostSpringDepth; ++depth) {
      const auto [first, behind] = split_spring_name(rest);
      if (behind.empty()) break;
      std::unique_ptr<SpringTree>& member = at->members[first];
      if (!member) member = std::make_unique<SpringTree>();
      if (member->value != nullptr) break;
      at = member.get();
      rest = behind;
    }
    (at->members[rest] = std::make_unique<SpringTree>())->value = &value;
  }
  return root;
}

// ---- Text ----

bool is_bare_value(std::string_view text) {
  constexpr std::size_t kMostExactDigits = 15, kMostDigitsBeforePoint = 7;  // Java writes 1.0E7 and 1.0E-4
  const auto is_digits = [](std::string_view part) {
    return !part.empty() && part.find_first_not_of("0123456789") == std::string_view::npos;
  };
  if (text == "true" || text == "false") return true;
  if (text.starts_with('-') && text != "-0") text.remove_prefix(1);
  const std::string_view whole = text.substr(0, text.find('.'));
  if (text.size() > kMostExactDigits || !is_digits(whole) || (whole.starts_with('0') && whole != "0")) return false;
  if (whole == text) return true;
  const std::string_view fraction = text.substr(whole.size() + 1);
  return is_digits(fraction) && (fraction == "0" || !fraction.ends_with('0')) &&
         whole.size() <= kMostDigitsBeforePoint && !text.starts_with("0.000");
}

std::string yaml_string(std::string_view text) {
  constexpr std::array<std::string_view, 7> kWords = {"true", "false", "yes", "no", "on", "off", "null"};
  const auto is_letter = [](char c) { return lower_case(c) >= 'a' && lower_case(c) <= 'z'; };
  const auto is_plain = [&](char c) { return is_letter(c) || (c >= '-' && c <= ':') || c == '_'; };
  if (!text.empty() && is_letter(text.front()) && !text.ends_with(':') && std::ranges::all_of(text, is_plain) &&
      find_word(kWords, text) == kWords.end())
    return std::string(text);
  // YAML forbids some characters that JSON allows, and reads others as the end of a line.
  const std::string json = json_string(text);
  std::string quoted;
  for (std::string_view rest = json; !rest.empty();) {
    const std::string_view one = rest.substr(0, std::max<std::size_t>(utf8_sequence(rest), 1));
    unsigned code = static_cast<unsigned char>(one.front()) & (0xffU >> one.size());
    for (const char c : one.substr(1)) code = code << 6 | (static_cast<unsigned char>(c) & 0x3fU);
    if ((code >= 0x7f && code < 0xa0) || code == 0x2028 || code == 0x2029 || code == 0xfffe || code == 0xffff)
      quoted += fmt::format("\\u{:04x}", code);
    else
      quoted += one;
    rest.remove_prefix(one.size());
  }
  return quoted;
}

/// The key `404` of a map is stored as `[404]`. Returns it without the brackets, or any other name as it is.
std::string_view written_key(const SpringTree& map, std::string_view name) {
  if (!name.starts_with('[') || !name.ends_with(']')) return name;
  const std::string_view inner = name.substr(1, name.size() - 2);
  return is_bare_value(inner) && inner.find('.') == std::string_view::npos && !map.members.contains(inner) ? inner
                                                                                                           : name;
}

/// The caller has indented the first line.
void write_yaml(const SpringTree& tree, std::size_t indent, std::string& into) {
  if (tree.value != nullptr) into.append(is_bare_value(*tree.value) ? *tree.value : yaml_string(*tree.value)) += '\n';
  std::size_t next_indent = 0;
  const auto elements = indent == 0 ? std::vector<const SpringTree*>() : tree.elements();
  for (const SpringTree* const element : elements)
    write_yaml(*element, indent + 2, into.append(std::exchange(next_indent, indent), ' ').append("- "));
  if (!elements.empty()) return;
  for (const auto& [name, member] : tree.members) {
    const std::string_view key = written_key(tree, name);
    into.append(std::exchange(next_indent, indent), ' ').append(key == name ? yaml_string(name) : std::string(key));
    into += member->value != nullptr ? ": " : ":\n" + std::string(indent + 2, ' ');
    write_yaml(*member, indent + 2, into);
  }
}

void write_spring_json(const SpringTree& tree, std::string& into) {
  const char* comma = "";
  if (tree.value != nullptr) {
    into += is_bare_value(*tree.value) ? *tree.value : json_string(*tree.value);
  } else if (const auto elements = tree.elements(); !elements.empty() && !into.empty()) {
    into += '[';
    for (const SpringTree* const element : elements) write_spring_json(*element, into += std::exchange(comma, ","));
    into += ']';
  } else {
    into += '{';
    for (const auto& [name, member] : tree.members)
      write_spring_json(
          *member, into.append(std::exchange(comma, ",")).append(json_string(written_key(tree, name))).append(":"));
    into += '}';
  }
}

std::string property_text(std::string_view text, std::string_view signs) {
  constexpr std::string_view kControls = "\\\n\r\t\f", kLetters = "\\nrtf";
  std::string escaped;
  for (const char c : to_utf8(text)) {
    const std::size_t control = kControls.find(c);
    if (control != std::string_view::npos || signs.find(c) != std::string_view::npos || (c == ' ' && escaped.empty()))
      escaped += '\\';
    escaped += control != std::string_view::npos ? kLetters[control] : c;
  }
  return escaped;
}

}  // namespace

Result<SpringValues> resolve_placeholders(const SpringValues& values, const SpringValues& known) {
  Placeholders placeholders(known);
  SpringValues resolved;
  for (const auto& [name, value] : values)
    if (!placeholders.expand(value, resolved[name]))
      return fail(Errc::invalid_argument, fmt::format("the placeholders in '{}' form a cycle, or give too much text; "
                                                      "correct them, or add ?resolvePlaceholders=false",
                                                      name));
  return resolved;
}

std::string spring_properties(const SpringValues& values) {
  std::string text;
  for (const auto& [name, value] : values)
    text += fmt::format("{}: {}\n", property_text(name, " :=#!"), property_text(value, ""));
  return text;
}

std::string spring_yaml(const SpringValues& values) {
  std::string text = values.empty() ? "{}\n" : "";
  write_yaml(spring_tree(values), 0, text);
  return text;
}

std::string spring_json(const SpringValues& values) {
  std::string text;
  write_spring_json(spring_tree(values), text);
  return text;
}

}  // namespace sluice::broker
