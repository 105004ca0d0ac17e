#include "client/gateway/alerts/note.h"

#include <fmt/format.h>

#include <charconv>

#include "protocol/transport/web/fields.h"

namespace sluice::gateway::alerts {
namespace {

constexpr std::size_t kMostNoteBytes = 2U << 20;

std::string line_of_marks(const std::set<Mark>& marks) {
  std::string line;
  for (const Mark mark : marks) line += fmt::format(" {}", mark);
  return line + "\n";
}

/// Returns none if one is malformed.
std::vector<Mark> numbers_in(std::string_view line) {
  std::vector<Mark> numbers;
  while (!line.empty()) {
    const std::string_view word = web::take_item(line, ' ');
    const auto [end, error] = std::from_chars(word.begin(), word.end(), numbers.emplace_back());
    if (error != std::errc() || end != word.end()) return {};
  }
  return numbers;
}

}  // namespace

std::string encode_note(const Note& note) {
  std::string text = fmt::format("rank {} {}\nopen{}", note.rank.first, note.rank.second, line_of_marks(note.open));
  for (const auto& [receiver, posts] : note.receivers)
    text += fmt::format("receiver {} {:d}{}", receiver, posts.fail, line_of_marks(posts.alerts));
  for (const auto& [receiver, posts] : note.receivers)
    for (const auto& [alert, ms] : posts.started_ms)
      if (text.size() < kMostNoteBytes / 4) text += fmt::format("started {} {} {}\n", receiver, alert, ms);
  return text;
}

std::optional<Note> decode_note(std::string_view text) {
  if (text.size() > kMostNoteBytes) return std::nullopt;
  std::optional<Note> note;
  while (!text.empty()) {
    std::string_view line = web::take_item(text, '\n');
    const std::string_view kind = web::take_item(line, ' ');
    const std::vector<Mark> numbers = numbers_in(line);
    if (kind == "rank" && numbers.size() == 2) note = Note{{numbers[0], numbers[1]}};
    if (!note) break;
    if (kind == "open") note->open.insert(numbers.begin(), numbers.end());
    if (kind == "started" && numbers.size() == 3 && note->receivers.contains(numbers[0]))
      note->receivers[numbers[0]].started_ms[numbers[1]] = numbers[2];
    if (kind == "receiver" && numbers.size() >= 2)
      note->receivers[numbers[0]] = {numbers[1] != 0, std::set<Mark>(numbers.begin() + 2, numbers.end())};
  }
  return note;
}

}  // namespace sluice::gateway::alerts
