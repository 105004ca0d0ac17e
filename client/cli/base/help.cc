#include "client/cli/base/help.h"

#include <algorithm>

namespace sluice::cli {
namespace {

struct Entry {
  std::string left, right;
};

constexpr std::size_t kWidestLeft = 28;

std::string heading(std::string_view text, bool colour) {
  return colour ? "\n\x1b[1m" + std::string(text) + "\x1b[0m\n" : "\n" + std::string(text) + "\n";
}

std::string columns(const std::vector<Entry>& entries) {
  std::size_t width = 0;
  for (const Entry& entry : entries)
    if (entry.left.size() <= kWidestLeft) width = std::max(width, entry.left.size());
  std::string text;
  for (const Entry& entry : entries) {
    std::string lines = wrapped(entry.right, width + 4);
    if (entry.left.size() <= width)
      lines.replace(0, 2 + entry.left.size(), "  " + entry.left);
    else
      text += "  " + entry.left + "\n";
    text += lines;
  }
  return text;
}

std::vector<Entry> entries_of(const std::vector<Flag>& flags) {
  std::vector<Entry> entries;
  for (const Flag& flag : flags)
    entries.push_back({names_of(flag) + (takes_value(flag) ? " " + flag.value : ""), flag.help});
  return entries;
}

}  // namespace

std::string names_of(const Flag& flag) {
  std::string names = flag.name;
  if (const std::size_t comma = names.find(','); comma != std::string::npos) names.insert(comma + 1, " ");
  return names;
}

std::string wrapped(std::string_view text, std::size_t indent, std::size_t columns) {
  std::string out;
  std::size_t at = 0;
  const std::size_t room = columns - indent;
  do {
    std::string_view line = text.substr(at);
    if (line.size() > room) {
      const std::size_t space = line.rfind(' ', room);
      const std::size_t end = space == std::string_view::npos || space == 0 ? line.find(' ') : space;
      line = line.substr(0, end);
    }
    out += std::string(indent, ' ') + std::string(line) + "\n";
    at += line.size() + 1;
  } while (at < text.size());
  return out;
}

std::string usage(const Command& command, std::string_view path) {
  std::string text(path);
  if (!command.commands.empty() && !command.run) text += " VERB";
  for (const Argument& argument : command.arguments) {
    const std::string many = repeats(argument.into) ? "..." : "";
    text += argument.required ? " " + argument.name + many : " [" + argument.name + many + "]";
  }
  return text + " [FLAGS]";
}

std::string help(const Command& root, const Command& command, std::string_view path, bool colour) {
  std::string text = command.summary.empty() ? "" : wrapped(std::string(path) + ": " + command.summary, 0);
  text += "\n  " + usage(command, path) + "\n";
  for (const std::string& paragraph : command.details) text += "\n" + wrapped(paragraph, 0);
  std::vector<Entry> entries;
  for (const Argument& argument : command.arguments) entries.push_back({argument.name, argument.help});
  if (!entries.empty()) text += heading("Arguments", colour) + columns(entries);
  entries.clear();
  for (auto sub = command.commands.begin(); sub != command.commands.end(); ++sub) {
    entries.push_back({sub->name, sub->summary});
    if (sub + 1 != command.commands.end() && sub[1].area == sub->area) continue;
    text += heading(sub->area.empty() ? "Verbs" : sub->area, colour) + columns(entries);
    entries.clear();
  }
  if (&command != &root && !command.flags.empty())
    text += heading("Flags", colour) + columns(entries_of(command.flags));
  text += heading("Flags of every verb", colour) + columns(entries_of(root.flags));
  if (!command.examples.empty()) text += heading("Examples", colour);
  for (const Example& example : command.examples) {
    text += wrapped("# " + example.what, 2) + "  " + example.command + "\n";
  }
  return text;
}

}  // namespace sluice::cli
