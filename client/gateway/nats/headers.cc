#include "client/gateway/nats/headers.h"

#include "protocol/base/utf8.h"
#include "protocol/base/words.h"

namespace sluice::gateway::nats {
namespace {

constexpr std::string_view kFirstLine = "NATS/1.0\r\n";

bool is_line_end(char c) { return c == '\r' || c == '\n'; }
bool is_visible(char c) { return c > ' ' && c < 0x7f; }

/// Returns the line with its end. Some clients also end one at a single CR or LF.
std::string_view take_line(std::string_view& text) {
  const auto end = static_cast<std::size_t>(std::ranges::find_if(text, is_line_end) - text.begin());
  const std::string_view line = text.substr(0, end + (text.substr(end).starts_with("\r\n") ? 2 : 1));
  text.remove_prefix(line.size());
  return line;
}

std::string_view without_blanks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
}

bool mentions_principal(std::string_view text) {
  return !std::ranges::search(text, kPrincipalHeader, {}, lower_case).empty();
}

}  // namespace

std::vector<Header> headers_in(std::string_view block) {
  std::vector<Header> headers;
  for (take_line(block); !block.empty();) {
    const std::string_view line = take_line(block);
    if (const std::size_t colon = line.find(':'); colon != std::string_view::npos)
      headers.push_back({without_blanks(line.substr(0, colon)), without_blanks(line.substr(colon + 1))});
  }
  return headers;
}

void add_header(std::string& block, std::string_view name, std::string_view value) {
  const auto is_control = [](unsigned char c) { return (c < ' ' && c != '\t') || c == 0x7f; };
  if (name.empty() || !std::ranges::all_of(name, is_visible) || name.find(':') != std::string_view::npos ||
      std::ranges::any_of(value, is_control) || !is_utf8(value))
    return;
  if (block.empty())
    block = kFirstLine;
  else
    block.resize(block.size() - 2);
  block.append(name).append(": ").append(value).append("\r\n\r\n");
}

void add_headers_of(std::string& block, const Record& record) {
  const std::vector<Header> headers = record.headers();
  if (!record.key && headers.empty()) return;
  const std::string own = block;
  const std::vector<Header> taken = headers_in(own);
  if (record.key) add_header(block, kKeyHeader, *record.key);
  for (const Header& header : headers)
    if (!same_word(header.key, kKeyHeader) &&
        std::ranges::none_of(taken, [&](const Header& one) { return same_word(one.key, header.key); }))
      add_header(block, header.key, header.value.value_or(""));
}

std::optional<std::string> without_principal(std::string_view block) {
  if (!mentions_principal(block)) return std::nullopt;
  std::string kept(take_line(block));
  if (mentions_principal(kept)) kept = kFirstLine;
  while (!block.empty()) {
    const std::string_view line = take_line(block), name = line.substr(0, line.find(':'));
    // Clients trim different kinds of spaces.
    if (!mentions_principal(name) || std::ranges::count_if(name, is_visible) != std::ssize(kPrincipalHeader))
      kept += line;
  }
  return kept;
}

}  // namespace sluice::gateway::nats
