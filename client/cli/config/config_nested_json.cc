// Turns an object of JSON into a ConfigTree. Numbers keep their digits, as in .NET.
#include <algorithm>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>

#include "client/cli/config/config_doubt.h"
#include "client/cli/config/config_tree.h"

namespace sluice::cli {
namespace {

/// The parser skips comments by itself, but refuses a comma before `}` or `]`.
void blank_trailing_commas(std::string& text) {
  std::size_t last = 0;  // the last sign outside comments
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '/' && text[at + 1] == '/') {
      at = std::min(text.find_first_of("\r\n", at), text.size());
    } else if (c == '/' && text[at + 1] == '*') {
      at = std::min(text.find("*/", at + 2), text.size()) + 1;
    } else if (c != ' ' && c != '\t' && c != '\r' && c != '\n') {
      if ((c == '}' || c == ']') && text[last] == ',') text[last] = ' ';
      last = at;
      if (c == '"')
        for (++at; at < text.size() && text[at] != '"';) at += text[at] == '\\' ? 2U : 1U;
    }
  }
}

class NestedJsonReader final : public nlohmann::json::json_sax_t {
 public:
  NestedJsonReader(const std::string& text, ConfigTree& tree) : text_(text), input_(text), tree_(tree) {}

  Result<void> read() {
    nlohmann::json::sax_parse(input_, this, nlohmann::json::input_format_t::json, true, true);
    return outcome_;
  }

  bool null() override { return add(Kind::text); }
  bool boolean(bool value) override { return add(Kind::text, value ? "true" : "false"); }
  bool number_integer(number_integer_t value) override { return add(Kind::text, std::to_string(value)); }
  bool number_unsigned(number_unsigned_t value) override { return add(Kind::text, std::to_string(value)); }
  bool number_float(number_float_t, const string_t& written) override { return add(Kind::text, written); }
  bool string(string_t& value) override { return add(Kind::text, value); }
  bool binary(binary_t&) override { return true; }
  bool key(string_t& name) override { return add(Kind::text, name); }
  bool start_object(std::size_t) override { return add(Kind::map); }
  bool start_array(std::size_t) override { return add(Kind::list); }
  bool end_object() override { return goes_on(tree_.close()); }
  bool end_array() override { return goes_on(tree_.close()); }
  bool parse_error(std::size_t, const std::string&, const nlohmann::json::exception& error) override {
    std::string_view why = error.what();
    why = why.substr(0, why.find("; last read"));  // that text may be a password
    why.remove_prefix(why.find(why.find(": ") == std::string_view::npos ? ']' : ':') + 1);
    return goes_on(line_error(line(), "is not JSON:" + std::string(why)));
  }

 private:
  using Kind = ConfigNode::Kind;

  /// The line of the last character that the parser has taken.
  std::size_t line() {
    const auto taken = static_cast<std::size_t>(input_.rdbuf()->pubseekoff(0, std::ios::cur, std::ios::in));
    for (; counted_ + 1 < taken; ++counted_)
      if (text_[counted_] == '\n') ++line_;
    return line_;
  }
  bool goes_on(Result<void> outcome) {
    outcome_ = std::move(outcome);
    return static_cast<bool>(outcome_);
  }
  bool add(Kind kind, std::string text = {}) {
    const auto added = tree_.add({kind, line(), std::move(text)});
    return added || goes_on(added.error());
  }

  const std::string_view text_;
  std::istringstream input_;
  std::size_t counted_ = 0, line_ = 1;
  ConfigTree& tree_;
  Result<void> outcome_;
};

}  // namespace

Result<void> read_nested_json(std::string text, ConfigTree& into) {
  blank_trailing_commas(text);
  return NestedJsonReader(text, into).read();
}

Result<ConfigFile> parse_json_settings(std::string text) {
  ConfigTree tree;
  if (const auto read = read_nested_json(std::move(text), tree); !read) return read.error();
  return tree.flatten();
}

}  // namespace sluice::cli
