#include "client/cli/records/record_format.h"

#include <fmt/format.h>

#include "client/cli/base/errors.h"
#include "client/cli/base/moment.h"
#include "client/cli/records/record_json.h"
#include "protocol/base/words.h"

namespace sluice::cli {
namespace {

constexpr std::string_view kDirectives = "tpoTDkKvSh%";

int hex_digit(char digit) {
  if (digit >= '0' && digit <= '9') return digit - '0';
  if (digit >= 'a' && digit <= 'f') return digit - 'a' + 10;
  if (digit >= 'A' && digit <= 'F') return digit - 'A' + 10;
  return -1;
}

/// Reads one escape. `at` is the position of its backslash, and is
/// moved behind the escape. Returns -1 if the escape is invalid.
int escape(std::string_view text, std::size_t& at) {
  if (at + 1 >= text.size()) return -1;
  const char kind = text[at + 1];
  at += 2;
  switch (kind) {
    case 'n': return '\n';
    case 'r': return '\r';
    case 't': return '\t';
    case '0': return '\0';
    case '\\': return '\\';
    case 'x': {
      if (at + 2 > text.size() || hex_digit(text[at]) < 0 || hex_digit(text[at + 1]) < 0) return -1;
      const int value = hex_digit(text[at]) * 16 + hex_digit(text[at + 1]);
      at += 2;
      return value;
    }
    default: return -1;
  }
}

void write_size(const std::optional<std::string_view>& bytes, std::string& into) {
  into += bytes ? std::to_string(bytes->size()) : "-1";
}

}  // namespace

Result<std::string> unescaped(std::string_view text) {
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    if (text[at] != '\\') {
      out += text[at++];
      continue;
    }
    const std::size_t from = at;
    const int value = escape(text, at);
    if (value < 0) {
      return invalid_argument(
          fmt::format("'{}' is no escape in '{}': \\n \\r \\t \\0 \\\\ and \\xHH are", text.substr(from, 2), text));
    }
    out += static_cast<char>(value);
  }
  return out;
}

Result<RecordFormat> RecordFormat::parse(std::string_view text) {
  RecordFormat format;
  if (same_word(text, "json") || same_word(text, "jsonl") || same_word(text, "ndjson")) {
    format.json_ = true;
    return format;
  }
  const auto literal = [&](char byte) {
    if (format.pieces_.empty() || format.pieces_.back().directive != 0) format.pieces_.emplace_back();
    format.pieces_.back().text += byte;
  };
  for (std::size_t at = 0; at < text.size();) {
    if (text[at] == '%') {
      char directive = at + 1 < text.size() ? text[at + 1] : '\0';
      if (directive == 's') directive = 'v';  // kcat's directive
      if (directive == '\0' || kDirectives.find(directive) == std::string_view::npos)
        return invalid_argument(
            fmt::format("'{}' is no directive in the format '{}': %t %p %o %T %D %k %K %v %S %h and %% are",
                        text.substr(at, 2), text));
      if (directive == '%')
        literal('%');
      else
        format.pieces_.push_back({directive});
      at += 2;
    } else if (text[at] == '\\') {
      const std::size_t from = at;
      const int value = escape(text, at);
      if (value < 0)
        return invalid_argument(fmt::format("'{}' is no escape in the format '{}': \\n \\r \\t \\0 \\\\ and \\xHH are",
                                            text.substr(from, 2), text));
      literal(static_cast<char>(value));
    } else {
      literal(text[at++]);
    }
  }
  return format;
}

void RecordFormat::write(const Record& record, std::string& into) const {
  if (json_) {
    write_json(record, into);
    into += '\n';
    return;
  }
  for (const Piece& piece : pieces_) {
    switch (piece.directive) {
      case 0: into += piece.text; break;
      case 't': into += record.topic; break;
      case 'p': into += std::to_string(record.partition); break;
      case 'o': into += std::to_string(record.offset); break;
      case 'T': into += std::to_string(record.timestamp_ms); break;
      case 'D': into += moment_text(record.timestamp_ms); break;
      case 'k': into += record.key.value_or(""); break;
      case 'K': write_size(record.key, into); break;
      case 'v': into += record.value.value_or(""); break;
      case 'S': write_size(record.value, into); break;
      case 'h': {
        bool first = true;
        for (const Header& header : record.headers()) {
          if (!std::exchange(first, false)) into += ',';
          into += header.key;
          into += '=';
          into += header.value.value_or("");
        }
        break;
      }
      default: break;
    }
  }
}

}  // namespace sluice::cli
