#include "client/cli/base/output.h"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

namespace sluice::cli {
namespace {

/// The number of characters, which is close enough to the number of columns for our tables.
std::size_t width_of(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::count_if(text, [](char byte) { return (byte & 0xc0) != 0x80; }));
}

std::string line_of(const std::vector<Column>& columns, const std::vector<std::string>& cells,
                    const std::vector<std::size_t>& widths) {
  std::string line;
  for (std::size_t at = 0; at < columns.size(); ++at) {
    const std::string padding(widths[at] - width_of(cells[at]), ' ');
    line += (at == 0 ? "" : "  ") + (columns[at].right ? padding + cells[at] : cells[at] + padding);
  }
  line.erase(line.find_last_not_of(' ') + 1);
  return line;
}

/// The position of the first byte of character number `nth`.
std::size_t byte_of(std::string_view text, std::size_t nth) {
  std::size_t at = 0;
  for (; at < text.size(); ++at)
    if ((text[at] & 0xc0) != 0x80 && nth-- == 0) break;
  return at;
}

/// Cuts the text to `width` characters, with … in place of the removed part.
std::string cut_to(const std::string& text, std::size_t width, Cut cut) {
  const std::size_t length = width_of(text);
  if (length <= width) return text;
  const std::size_t back = cut == Cut::middle ? (width - 1) / 2 : 0;
  return text.substr(0, byte_of(text, width - 1 - back)) + "…" + text.substr(byte_of(text, length - back));
}

}  // namespace

void Output::flush() {
  const int failure = usable() ? write_whole(STDOUT_FILENO, buffer_) : 0;
  if (failure == EPIPE)
    closed_ = true;
  else if (failure != 0)
    failure_ = failure;
  buffer_.clear();
  if (buffer_.capacity() > 16 * kFlushBytes) buffer_.shrink_to_fit();
}

void Output::look() {
  pollfd reader{STDOUT_FILENO, 0, 0};
  if (poll(&reader, 1, 0) == 1 && (reader.revents & POLLERR) != 0) closed_ = true;
}

std::string table(std::vector<Column> columns, std::vector<std::vector<std::string>> rows, bool colour,
                  std::size_t most_columns) {
  std::vector<std::size_t> widths;
  std::vector<std::string> headings;
  std::size_t all = 0;
  for (std::size_t at = 0; at < columns.size(); ++at) {
    headings.push_back(columns[at].heading);
    std::size_t width = width_of(columns[at].heading);
    for (const auto& row : rows) width = std::max(width, width_of(row[at]));
    widths.push_back(width);
    all += width + (at == 0 ? 0 : 2);
  }
  for (std::size_t at = columns.size(); at-- > 0 && all > most_columns;) {
    if (columns[at].cut == Cut::nothing) continue;
    const std::size_t least = std::min(widths[at], std::max(columns[at].least, width_of(columns[at].heading)));
    const std::size_t less = std::min(all - most_columns, widths[at] - least);
    widths[at] -= less;
    all -= less;
    for (auto& row : rows) row[at] = cut_to(row[at], widths[at], columns[at].cut);
  }
  const std::string heading = line_of(columns, headings, widths);
  std::string text = colour ? "\x1b[1m" + heading + "\x1b[0m\n" : heading + "\n";
  for (const auto& row : rows) text += line_of(columns, row, widths) + "\n";
  return text;
}

}  // namespace sluice::cli
