// The commands as data: one table of verbs. The parser (parse.cc), the help (help.cc), the
// completion (complete.cc) and the manual pages (manual.cc) all use it, so they always agree.
// Invariant: the object that a Target points to lives as long as the command's `run`.
// Owner: main; each verb family makes its own part.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace sluice::cli {

/// The possible completions of a word.
enum class Completes : std::uint8_t {
  nothing,
  topics,
  groups,
  files,
  contexts,
  users,
  queues,
  routes,
  webhooks,
  logs,
  buckets,
  objects,
  repositories,
  images
};

/// The variable that gets the value of a flag or argument. A vector
/// gets one word each time its flag is given, or all remaining words.
using Target = std::variant<bool*, std::string*, std::optional<std::string>*, std::vector<std::string>*, std::int64_t*,
                            std::optional<std::int64_t>*, double*, std::optional<double>*>;

struct Flag {
  std::string name;   ///< `--partition`; Sluice's other names for it follow behind commas
  std::string value;  ///< placeholder for its value in help, `N`; empty: it has no value
  std::string help;
  Target into;
  std::vector<std::string> choices = {};
  Completes completes = Completes::nothing;
  std::string also = {};  ///< the names in other tools, separated by commas: accepted, but not shown
};

struct Argument {
  std::string name;  ///< `TOPIC`
  std::string help;
  Target into;
  bool required = true;
  Completes completes = Completes::nothing;
  std::vector<std::string> choices = {};  ///< for completion; the verb itself reports other values as wrong
  std::string also = {};                  ///< the flags for it in other tools, by commas: accepted, but not shown
};

struct Example {
  std::string command;
  std::string what;
};

/// A word of other tools, and its equivalent here. In a family the equivalent is a verb with its whole path.
/// At the root it may be a verb with one more word, which counts if that verb refuses the command.
/// In a verb it is flags, or nothing if the verb does that anyway. The word is accepted, but not shown.
struct Alias {
  std::string word;
  std::string ours;
};

/// A word of other tools without an equivalent here, and the advice for that case.
struct Foreign {
  std::string word;
  std::string instead;
};

struct Command {
  std::string name = {};
  std::string summary = {};               ///< a short phrase for lists
  std::vector<std::string> details = {};  ///< paragraphs
  std::vector<Argument> arguments = {};
  std::vector<Flag> flags = {};
  std::vector<Example> examples = {};
  std::vector<Command> commands = {};
  std::string instead = {};           ///< advice for users who give unknown words
  std::vector<Foreign> foreign = {};  ///< advice for single words
  std::vector<Alias> aliases = {};
  std::vector<std::string> also = {};  ///< the names in other tools: accepted, but not shown
  std::string area = {};               ///< its heading in the help of the root
  std::function<int()> run = {};       ///< returns the exit status; empty: the user has to name one of `commands`
};

/// `names` are separated by commas.
inline bool is_among(const std::string& names, std::string_view name) {
  return !name.empty() && ("," + names + ",").find("," + std::string(name) + ",") != std::string::npos;
}
/// Whether `name` is one of the flag's names, including those in other tools.
inline bool is_called(const Flag& flag, std::string_view name) {
  return is_among(flag.name, name) || is_among(flag.also, name);
}
inline bool is_called(const Command& command, std::string_view name) {
  return command.name == name || std::ranges::find(command.also, name) != command.also.end();
}
inline Flag known_as(std::string names, Flag flag) {
  flag.also = std::move(names);
  return flag;
}
/// Returns the verb of a family, or null.
inline const Command* verb_of(const Command& command, std::string_view word) {
  const auto found = std::ranges::find_if(command.commands, [&](const Command& sub) { return is_called(sub, word); });
  return found == command.commands.end() ? nullptr : &*found;
}
/// Returns the flag that `--name` or `--name=value` means for
/// a command, or null. Flags of the root belong to every verb.
inline const Flag* flag_of(const Command& root, const Command& command, std::string_view word) {
  for (const Command* from : {&command, &root})
    for (const Flag& flag : from->flags)
      if (is_called(flag, word.substr(0, word.find('=')))) return &flag;
  return nullptr;
}
/// Returns the flag that chooses the form of the command's data, or null.
inline const Flag* output_flag_of(const Command& command) { return flag_of(command, command, "--output"); }
/// Whether the command starts a program, which then owns standard output.
inline bool runs_program(const Command& command) {
  return !command.arguments.empty() && command.arguments.back().name == "COMMAND";
}
inline bool takes_value(const Flag& flag) { return !flag.value.empty(); }
/// Whether the flag may be given more than once, and keeps all values.
inline bool repeats(const Target& into) { return std::holds_alternative<std::vector<std::string>*>(into); }

}  // namespace sluice::cli
