// Turns libyaml's events into a ConfigTree.
#include <fmt/format.h>
#include <yaml.h>

#include <algorithm>
#include <map>
#include <utility>

#include "client/cli/config/config_doubt.h"
#include "client/cli/config/config_tree.h"
#include "client/cli/config/yaml_scalar.h"
#include "protocol/base/base64.h"
#include "protocol/base/words.h"

namespace sluice::cli {
namespace {

std::string yaml_chars(const yaml_char_t* text) { return text == nullptr ? "" : reinterpret_cast<const char*>(text); }

/// Returns a standard tag in its short form, such as `!!str`.
std::string yaml_tag(const yaml_char_t* written) {
  constexpr std::string_view kStandard = "tag:yaml.org,2002:";
  const std::string tag = yaml_chars(written);
  return tag.starts_with(kStandard) ? "!!" + tag.substr(kStandard.size()) : tag;
}

/// nullopt: the tag is unknown, or the text does not fit it.
std::optional<std::string> tagged_value(const std::string& tag, std::string text) {
  if (tag == "!!null") return "";
  if (tag == "!!bool") return yaml_bool(lower_cased(text));
  if (tag == "!!int") return yaml_int(text);
  if (tag == "!!float") return yaml_float(yaml_int(text) ? text + "." : text);
  if (tag != "!!binary") return std::nullopt;
  std::erase_if(text, [](char c) { return c == ' ' || c == '\n'; });
  return text;  // Spring's server sends base64, too
}

class YamlReader {
 public:
  YamlReader(std::string_view text, ConfigTree& tree, bool literal) : text_(text), literal_(literal), tree_(tree) {}
  ~YamlReader() {
    yaml_event_delete(&event_);
    yaml_parser_delete(&parser_);
  }
  YamlReader(const YamlReader&) = delete;
  YamlReader& operator=(const YamlReader&) = delete;

  Result<void> read() {
    if (yaml_parser_initialize(&parser_) == 0) return syntax_error();
    yaml_parser_set_input_string(&parser_, reinterpret_cast<const unsigned char*>(text_.data()), text_.size());
    while (event_.type != YAML_STREAM_END_EVENT) {
      yaml_event_delete(&event_);
      if (yaml_parser_parse(&parser_, &event_) == 0) return syntax_error();
      if (const auto taken = take_event(); !taken) return taken.error();
    }
    return {};
  }

 private:
  using Kind = ConfigNode::Kind;

  std::size_t line() const { return event_.start_mark.line + 1; }

  Error syntax_error() const {
    if (parser_.problem == nullptr) return invalid_argument("there is not enough memory");
    if (parser_.error == YAML_READER_ERROR)
      return line_error(static_cast<std::size_t>(std::ranges::count(text_.substr(0, parser_.problem_offset), '\n')) + 1,
                        fmt::format("is not text: {}; save the file as UTF-8", parser_.problem));
    const std::string context = parser_.context == nullptr
                                    ? ""
                                    : fmt::format(" {} from line {}", parser_.context, parser_.context_mark.line + 1);
    return line_error(parser_.problem_mark.line + 1,
                      fmt::format("is not YAML at column {}: {}{}; indent with spaces, and quote a value that has ': ' "
                                  "or begins with one of @ % * {{ [",
                                  parser_.problem_mark.column + 1, parser_.problem, context));
  }
  Error tag_error(const std::string& tag) const {
    return line_error(line(),
                      fmt::format("has the tag {}, which Sluice can't apply there; remove it, or quote the value",
                                  literal_ ? "!..." : tag));
  }

  Result<void> take_event() {
    const auto& data = event_.data;
    switch (event_.type) {
      case YAML_DOCUMENT_START_EVENT: anchors_.clear(); return {};
      case YAML_SCALAR_EVENT: return take_scalar();
      case YAML_ALIAS_EVENT: return take_alias(yaml_chars(data.alias.anchor));
      case YAML_SEQUENCE_START_EVENT:
        return begin(Kind::list, yaml_tag(data.sequence_start.tag), data.sequence_start.anchor);
      case YAML_MAPPING_START_EVENT:
        return begin(Kind::map, yaml_tag(data.mapping_start.tag), data.mapping_start.anchor);
      case YAML_SEQUENCE_END_EVENT:
      case YAML_MAPPING_END_EVENT: return tree_.close();
      default: return {};
    }
  }

  Result<void> take_alias(const std::string& name) {
    const auto found = anchors_.find(name);
    if (found != anchors_.end()) return tree_.add_alias(*found->second, line());
    return line_error(line(),
                      fmt::format("has the alias *{0}, but its document has no &{0} before it; quote it if it is text",
                                  literal_ ? "NAME" : name));
  }

  Result<void> begin(Kind kind, const std::string& tag, const yaml_char_t* anchor) {
    if (!tag.empty() && tag != "!" && tag != (kind == Kind::list ? "!!seq" : "!!map")) return tag_error(tag);
    return add({kind, line()}, anchor);
  }

  Result<void> take_scalar() {
    const auto& scalar = event_.data.scalar;
    std::string text(reinterpret_cast<const char*>(scalar.value), scalar.length);
    const std::string tag = yaml_tag(scalar.tag);
    const bool plain = scalar.plain_implicit != 0, tagged = !plain && !tag.empty() && tag != "!!str";
    if ((plain && text == "<<") || tag == "!!merge") return add({Kind::merge_key, line(), text}, scalar.anchor);
    const auto value = plain ? yaml_typed(text) : tagged ? tagged_value(tag, text) : std::nullopt;
    if (tagged && !value) return tag_error(tag);
    if (literal_) {
      auto bytes = value && tag == "!!binary" ? from_base64(*value) : std::move(text);
      if (!bytes) return line_error(line(), "has !!binary without base64; encode the value, or remove the tag");
      return add({value == "" ? Kind::other_scalar : Kind::text, line(), std::move(*bytes)}, scalar.anchor);
    }
    if (!value) return add({Kind::text, line(), std::move(text)}, scalar.anchor);
    const bool surprises = plain && !value->empty() && !same_word(*value, text);
    return add({Kind::other_scalar, line(), *value, surprises ? text : ""}, scalar.anchor);
  }

  Result<void> add(ConfigNode node, const yaml_char_t* anchor) {
    const auto added = tree_.add(std::move(node));
    if (!added) return added.error();
    if (anchor != nullptr) anchors_[yaml_chars(anchor)] = *added;
    return {};
  }

  const std::string_view text_;
  const bool literal_;
  yaml_parser_t parser_{};
  yaml_event_t event_{};
  ConfigTree& tree_;
  std::map<std::string, const ConfigNode*> anchors_;
};

}  // namespace

Result<void> read_literal_yaml(std::string_view text, ConfigTree& into) { return YamlReader(text, into, true).read(); }

Result<ConfigFile> parse_yaml_settings(std::string_view text) {
  ConfigTree tree;
  if (const auto read = YamlReader(text, tree, false).read(); !read) return read.error();
  return tree.flatten();
}

}  // namespace sluice::cli
