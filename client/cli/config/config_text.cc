#include "client/cli/config/config_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <nlohmann/json.hpp>
#include <utility>

#include "client/cli/base/errors.h"
#include "client/cli/config/config_doubt.h"
#include "client/cli/config/config_tree.h"
#include "protocol/base/base64.h"
#include "protocol/base/utf8.h"
#include "protocol/base/words.h"

namespace sluice::cli {
namespace {

using WritesByKey = std::map<std::string, ConfigWrite>;

constexpr std::string_view kWhitespace = " \t\r\n";

std::string_view from_first_word(std::string_view text) {
  return text.substr(std::min(text.find_first_not_of(kWhitespace), text.size()));
}
std::string_view without_spaces(std::string_view text) {
  return from_first_word(text.substr(0, text.find_last_not_of(kWhitespace) + 1));
}

bool is_high_surrogate(char32_t unit) { return (unit & 0xfc00) == 0xd800; }
char32_t of_surrogates(char32_t high, char32_t low) { return 0x10000 + ((high & 0x3ff) << 10) + (low & 0x3ff); }

void append_utf8(std::string& text, char32_t code) {
  const int more = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  text += static_cast<char>(more == 0 ? code : (0xff80U >> more) | (code >> (6 * more)));
  for (int left = more - 1; left >= 0; --left) text += static_cast<char>(0x80 | ((code >> (6 * left)) & 0x3f));
}

/// Reads a text line by line. A line ends with LF or CRLF, or with CR in a text that has no LF.
class Lines {
 public:
  explicit Lines(std::string_view text) : rest_(text), end_(text.find('\n') == std::string_view::npos ? '\r' : '\n') {}

  std::optional<std::string_view> next() {
    if (rest_.empty()) return std::nullopt;
    std::string_view line = rest_.substr(0, rest_.find(end_));
    rest_.remove_prefix(std::min(line.size() + 1, rest_.size()));
    if (line.ends_with('\r')) line.remove_suffix(1);
    ++number_;
    return line;
  }
  std::size_t number() const { return number_; }

 private:
  std::string_view rest_;
  const char end_;
  std::size_t number_ = 0;
};

bool is_blank_or_comment(std::string_view line) {
  line = from_first_word(line);
  return line.empty() || line.front() == '#' || line.front() == '!';
}

ConfigDocument document_of(WritesByKey writes, std::size_t line = 1) {
  ConfigDocument document{line};
  for (auto& [key, write] : writes) document.writes.push_back(std::move(write));
  return document;
}

bool has_text(std::string_view text, std::string_view part) { return text.find(part) != std::string_view::npos; }

// ---- Formats that are not read ----

bool is_section(std::string_view line) {
  line = without_spaces(line.substr(0, line.find_first_of("#;\r\n")));
  return line.starts_with('[') && line.ends_with(']') && !has_text(line, "{") && !line.starts_with("[\"") &&
         line.find_first_not_of("[]0123456789, ") != std::string_view::npos;
}

/// The error for a line that is no setting. It names the format that has such lines.
Error foreign_line_error(std::size_t number, std::string_view line) {
  const auto looks_like = [&](std::string_view format, std::string_view advice) {
    return line_error(number, fmt::format("looks like {}, which Sluice does not read; {}", format, advice));
  };
  if (line.starts_with('{')) return line_error(number, "looks like JSON; add --input-format json");
  if (line.starts_with('<')) return looks_like("XML", "write each setting as a line NAME=VALUE");
  if (is_section(line) || line.starts_with(';'))
    return looks_like("INI or TOML", "write each setting as a line SECTION.NAME=VALUE");
  const std::string_view word = line.substr(0, line.find_first_of(" \t"));
  if (word.ends_with(':') || word == "---" || word == "-" || word == "%YAML")
    return line_error(number, "looks like YAML; add --input-format yaml");
  return line_error(number, "is not NAME=VALUE");
}

// ---- Variables, as in a .env file ----

/// Reads a value that begins with a quote. It may go on in the next lines. `'\''` is a quote, as in shell_word().
/// `unclear` is set if a backslash may be meant otherwise, as in "C:\tmp".
Result<std::string> quoted_value(std::string_view text, Lines& lines, bool& unclear) {
  constexpr std::string_view kInnerQuote = "'\\''";
  const std::size_t first = lines.number();
  const char quote = text.front();
  text.remove_prefix(1);
  for (std::string value;;) {
    if (text.empty()) {
      const auto line = lines.next();
      if (!line) return line_error(first, "has a quote that never ends");
      value += '\n';
      text = *line;
    } else if (quote == '\'' ? text.starts_with(kInnerQuote) : text.starts_with("\\\"") || text.starts_with("\\\\")) {
      value += quote == '\'' ? quote : text[1];
      text.remove_prefix(quote == '\'' ? kInnerQuote.size() : 2);
    } else if (quote == '"' && (text.starts_with("\\n") || text.starts_with("\\r") || text.starts_with("\\t"))) {
      unclear |= text[1] != 'n' && !text.starts_with("\\r\\n");
      value += text[1] == 'n' ? '\n' : text[1] == 'r' ? '\r' : '\t';
      text.remove_prefix(2);
    } else if (text.front() != quote) {
      unclear |= quote == '"' && text.front() == '\\';
      value += text.front();
      text.remove_prefix(1);
    } else {
      const std::string_view behind = from_first_word(text.substr(1));
      if (behind.empty() || behind.front() == '#') return value;
      return line_error(lines.number(), "has text behind the closing quote; put the whole value in other quotes");
    }
  }
}

Result<std::string> variable_value(std::string_view text, Lines& lines, bool& unclear) {
  if (const auto word = from_first_word(text); word.starts_with('"') || word.starts_with('\''))
    return quoted_value(word, lines, unclear);
  text = without_spaces(text.substr(0, std::min(text.find(" #"), text.find("\t#"))));
  if (text.ends_with('\\'))
    return line_error(lines.number(), "ends with a backslash; quote the value, or use --input-format properties");
  return std::string(text);
}

/// `guessed`: neither a flag nor the name of a file says that the text has this format.
Result<ConfigFile> parse_variables(std::string_view text, bool guessed) {
  constexpr std::string_view kExport = "export ";
  WritesByKey writes;
  Doubt placeholders(kNotExpanded), ciphers(kNotDecrypted);
  Doubt escapes(R"(in double quotes, only \n, \r, \t, \" and \\ are decoded; single quotes keep every backslash)");
  Doubt format(
      "the input is read as a .env file, so ' #' begins a comment and escapes stay; --input-format names the format");
  Lines lines(text);
  while (const auto whole = lines.next()) {
    if (is_blank_or_comment(*whole)) continue;
    const std::size_t first = lines.number();
    std::string_view line = from_first_word(*whole);
    if (line.starts_with(kExport) && !from_first_word(line.substr(kExport.size())).starts_with('='))
      line.remove_prefix(kExport.size());
    const std::size_t equals = line.find('=');
    const std::string name(without_spaces(line.substr(0, equals)));
    if (equals == std::string_view::npos || name.empty() || name.find_first_of(" \t\"'{<") != std::string::npos)
      return foreign_line_error(first, line);
    if (is_spring_condition(name)) return line_error(first, "has a condition of Spring; use --input-format properties");
    const std::string_view written = line.substr(equals + 1);
    bool unclear = false;
    auto value = variable_value(written, lines, unclear);
    if (unclear) escapes.add(first, name);
    if (!value) return value.error();
    if (has_text(*value, "${") && !from_first_word(written).starts_with('\'')) placeholders.add(first, name);
    if (value->starts_with(kCipherMark)) ciphers.add(first, name);
    if (guessed && (has_text(*value, "\\") || (has_text(written, "#") && !has_text(*value, "#"))))
      format.add(first, name);
    writes[name] = {name, std::move(*value)};
  }
  ConfigFile file;
  file.documents.push_back(document_of(std::move(writes)));
  placeholders.warn(file);
  ciphers.warn(file);
  escapes.warn(file);
  format.warn(file);
  return file;
}

// ---- Java's properties ----

/// Takes `\uXXXX` from the beginning of the text.
std::optional<char32_t> take_code_unit(std::string_view& text) {
  constexpr std::size_t kLength = 6;
  std::uint16_t unit = 0;
  if (text.size() < kLength || !text.starts_with("\\u")) return std::nullopt;
  if (std::from_chars(text.data() + 2, text.data() + kLength, unit, 16).ptr != text.data() + kLength)
    return std::nullopt;
  text.remove_prefix(kLength);
  return unit;
}

/// Takes the text up to the first of `ends` without a backslash, and resolves its escapes.
std::optional<std::string> take_unescaped(std::string_view& text, std::string_view ends) {
  constexpr std::string_view kLetters = "tnrf", kControls = "\t\n\r\f";
  std::string plain;
  while (!text.empty() && ends.find(text.front()) == std::string_view::npos) {
    if (text.starts_with("\\u")) {
      std::optional<char32_t> code = take_code_unit(text);
      if (code && is_high_surrogate(*code)) {
        const auto low = take_code_unit(text);
        code = low ? std::optional(of_surrogates(*code, *low)) : std::nullopt;
      }
      if (!code) return std::nullopt;
      append_utf8(plain, *code);
      continue;
    }
    const bool escaped = text.front() == '\\' && text.size() > 1;
    const std::size_t letter = escaped ? kLetters.find(text[1]) : std::string_view::npos;
    plain += letter != std::string_view::npos ? kControls[letter] : text[escaped ? 1 : 0];
    text.remove_prefix(escaped ? 2 : 1);
  }
  return plain;
}

bool is_continued(std::string_view line) { return (line.size() - (line.find_last_not_of('\\') + 1)) % 2 == 1; }

/// Reads the setting that begins with `line`. It may go on in the next lines.
Result<ConfigWrite> take_property(std::string_view line, Lines& lines) {
  const std::size_t first = lines.number();
  std::string joined;
  for (; is_continued(line); line = from_first_word(lines.next().value_or("")))
    joined += line.substr(0, line.size() - 1);
  joined += line;
  std::string_view text = joined;
  const auto name = take_unescaped(text, "=: \t");
  text = from_first_word(text);
  if (text.starts_with('=') || text.starts_with(':')) text = from_first_word(text.substr(1));
  auto value = take_unescaped(text, "");
  if (!name || !value) return line_error(first, "has a \\u without four hexadecimal digits");
  if (name->empty()) return line_error(first, "has no name");
  if (name->starts_with('{') || name->starts_with("<?xml") || *name == "---" ||
      (is_section(joined) && !has_text(joined, "=")))
    return foreign_line_error(first, joined);
  return ConfigWrite{*name, std::move(value)};
}

Result<ConfigFile> parse_properties(std::string_view bytes) {
  const std::string utf8 = to_utf8(bytes);  // older files are Latin-1
  ConfigFile file;
  WritesByKey writes;
  Doubt placeholders(kNotExpanded), ciphers(kNotDecrypted),
      nested("the name before it has no value, as in YAML; properties are not nested");
  std::size_t begin = 1, unclear_separator = 0;
  bool has_conditions = false;
  std::string_view last;
  Lines lines(utf8);
  while (const auto line = lines.next()) {
    const std::size_t first = lines.number();
    const std::string_view text = without_spaces(*line), before = std::exchange(last, text);
    const bool indented = from_first_word(*line).size() < line->size();
    if (text == "#---" || text == "!---") {
      if (indented || before.starts_with(text.front())) unclear_separator = first;
      file.documents.push_back(document_of(std::exchange(writes, {}), std::exchange(begin, first + 1)));
    }
    if (is_blank_or_comment(text)) continue;
    auto write = take_property(from_first_word(*line), lines);
    if (!write) return write.error();
    const std::string name = write->key;
    if (is_spring_condition(name)) {
      has_conditions = true;
      if (writes.contains(name)) return line_error(first, "repeats a condition; part the documents with a line #---");
    }
    if (has_text(*write->value, "${")) placeholders.add(first, name);
    if (write->value->starts_with(kCipherMark)) ciphers.add(first, name);
    if (indented && before.ends_with(':') && !is_blank_or_comment(before)) nested.add(first, name);
    writes[name] = std::move(*write);
  }
  if (has_conditions && unclear_separator != 0)
    return line_error(unclear_separator,
                      "is indented or follows a comment, so Spring begins no document there; "
                      "remove it, or put it unindented behind an empty line");
  file.documents.push_back(document_of(std::move(writes), begin));
  placeholders.warn(file);
  ciphers.warn(file);
  nested.warn(file);
  return file;
}

// ---- Consul's export ----

Result<ConfigFile> parse_export(std::string_view text) {
  nlohmann::json all;
  try {
    all = nlohmann::json::parse(text);
  } catch (const nlohmann::json::exception& error) {
    const std::string_view why = error.what();
    return invalid_argument(fmt::format("it begins like JSON, and is none:{}", why.substr(why.find(']') + 1)));
  }
  if (!all.is_array()) return invalid_argument("it is JSON, but no list of keys");
  WritesByKey writes;
  std::size_t number = 0;
  for (const nlohmann::json& entry : all) {
    const auto wrong = [&, nth = ++number](std::string_view why) {
      return invalid_argument(fmt::format("entry {} {}", nth, why));
    };
    // The export has `key`, and the answers of Consul's API have `Key`.
    const auto member = [&](const char* lower, const char* upper) -> const nlohmann::json* {
      const auto found = entry.contains(lower) ? entry.find(lower) : entry.find(upper);
      return found == entry.end() || found->is_null() ? nullptr : &*found;
    };
    const auto *const key = member("key", "Key"), *const value = member("value", "Value");
    const auto* const flags = member("flags", "Flags");
    if (key == nullptr || !key->is_string()) return wrong("has no \"key\"");
    if (!entry.contains("value") && !entry.contains("Value")) return wrong("has no \"value\"");
    if (flags != nullptr && !flags->is_number_unsigned()) return wrong("has \"flags\" that are not a whole number");
    std::optional<std::string> bytes = std::string();
    if (value != nullptr) bytes = value->is_string() ? from_base64(value->get_ref<const std::string&>()) : std::nullopt;
    if (!bytes) return wrong("has a \"value\" that is not base64");
    writes[*key] = {*key, std::move(bytes), {}, flags != nullptr ? flags->get<std::uint64_t>() : 0};
  }
  ConfigFile file{true};
  file.documents.push_back(document_of(std::move(writes)));
  return file;
}

/// Empty: neither the name nor the beginning tells the format.
std::string_view format_of_file(std::string_view content, const std::string& name) {
  if (name.ends_with(".yml") || name.ends_with(".yaml")) return "yaml";
  if (content.starts_with('[') && !is_section(content)) return "consul";
  if (name.ends_with(".properties")) return "properties";
  if (name.ends_with(".json") || name.ends_with(".jsonc")) return "json";
  if (has_text(name, "env")) return "env";
  return content.starts_with('{') || content.starts_with("// ") || content.starts_with("/*") ? "json" : "";
}

}  // namespace

std::string without_byte_order_mark(std::string_view bytes) {
  if (bytes.starts_with("\xef\xbb\xbf")) return std::string(bytes.substr(3));
  const bool little = bytes.starts_with("\xff\xfe");
  if (!little && !bytes.starts_with("\xfe\xff")) return std::string(bytes);
  const auto unit = [&](std::size_t at) {
    return static_cast<char32_t>(static_cast<unsigned char>(bytes[at + (little ? 1 : 0)]) << 8 |
                                 static_cast<unsigned char>(bytes[at + (little ? 0 : 1)]));
  };
  std::string text;
  for (std::size_t at = 2; at + 1 < bytes.size(); at += 2) {
    char32_t code = unit(at);
    if (is_high_surrogate(code) && at + 3 < bytes.size()) {
      at += 2;
      code = of_surrogates(code, unit(at));
    }
    append_utf8(text, code);
  }
  return text;
}

Result<ConfigFile> parse_config_file(std::string_view bytes, std::string_view file_name, std::string_view format) {
  const std::string text = without_byte_order_mark(bytes);
  const std::string_view content = without_spaces(text);
  // A failed export leaves an empty file, and its import must not look like a success.
  if (content.empty()) return invalid_argument("it is empty");
  if (format.empty()) format = format_of_file(content, lower_cased(file_name.substr(file_name.rfind('/') + 1)));
  if (format == "consul") return parse_export(text);
  if (format == "properties") return parse_properties(text);
  if (format == "yaml") return parse_yaml_settings(text);
  if (format == "json") return parse_json_settings(text);
  return parse_variables(text, format.empty());
}

}  // namespace sluice::cli
