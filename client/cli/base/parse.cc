// The only file of the command line that uses CLI11.
#include "client/cli/base/parse.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <charconv>

#include "client/cli/base/moment.h"
#include "client/cli/base/other_tools.h"
#include "client/cli/base/suggestions.h"
#include "protocol/base/words.h"

namespace sluice::cli {
namespace {

constexpr int kMostWords = 1 << 20;  ///< more than the system passes to a program

/// CLI11 2.4 refuses `=` in the name of an argument, so it gets this sign instead.
constexpr char kEqualsInName = '~';

std::string with_sign(std::string text, char old_sign, char new_sign) {
  std::ranges::replace(text, old_sign, new_sign);
  return text;
}

/// The data that the parser needs for each command besides the table.
struct Level {
  const Command* command = nullptr;
  std::string path;
  CLI::App* app = nullptr;
};

template <class Values>
void restrict(CLI::Option* option, const Values& choices) {
  if (!choices.empty()) option->transform(CLI::IsMember(choices, CLI::ignore_case));  // into the table's case
}

/// Reads a whole number. CLI11 itself reads 010 as 8.
template <class Value>
CLI::callback_t decimal_into(Value* value) {
  return [value](const CLI::results_t& words) {
    const std::string& word = words.front();
    std::int64_t number = 0;
    const auto read = std::from_chars(word.data(), word.data() + word.size(), number);
    if (read.ec != std::errc() || read.ptr != word.data() + word.size()) return false;
    *value = number;
    return true;
  };
}

CLI::Option* add_option(CLI::App& app, const std::string& name, const std::string& help, const Target& into) {
  return std::visit(
      [&](auto* value) -> CLI::Option* {
        using Value = std::remove_pointer_t<decltype(value)>;
        if constexpr (std::is_same_v<Value, bool>)
          return app.add_flag(name, *value, help);
        else if constexpr (std::is_same_v<Value, std::int64_t> || std::is_same_v<Value, std::optional<std::int64_t>>)
          return app.add_option(name, decimal_into(value), help);
        else
          return app.add_option(name, *value, help);
      },
      into);
}

/// Turns `1m30s` into a number of seconds. A verb with advice about the flag keeps its error, because the user means something else.
std::string as_plain_seconds(const std::string& word, const Flag& flag, const std::vector<Level>& levels) {
  for (const Level& level : levels)
    if (level.app->parsed() && std::ranges::count(level.command->foreign, flag.name, &Foreign::word) > 0) return word;
  if (word.find_first_not_of("0123456789.") == std::string::npos) return word;
  const auto time_ms = parse_duration(word);
  return time_ms ? std::to_string(*time_ms) + "e-3" : word;
}

/// A verb gets its flags only if one of `words` names it. The flags of all verbs would take a third of a short run.
void build(CLI::App& app, const Command& command, const std::string& path, const std::vector<std::string>& words,
           std::vector<Level>& levels) {
  levels.push_back({&command, path, &app});
  app.set_help_flag();           // --help is a flag of the root's table
  app.require_subcommand(0, 1);  // otherwise the value in `produce orders status` would be a second verb
  for (const Flag& flag : command.flags) {
    const std::string names = flag.also.empty() ? flag.name : flag.name + "," + flag.also;
    CLI::Option* option = add_option(app, names, flag.help, flag.into);
    if (repeats(flag.into)) option->allow_extra_args(false)->take_all();
    restrict(option, flag.choices);
    if (flag.value == "SECONDS")
      option->transform([&flag, &levels](const std::string& word) { return as_plain_seconds(word, flag, levels); });
  }
  for (const Argument& argument : command.arguments) {
    CLI::Option* option = add_option(app, with_sign(argument.name, '=', kEqualsInName), argument.help, argument.into);
    if (argument.required) option->required();
    // If extra arguments are allowed, CLI11 splits `[a,b]` into the
    // words a and b. So this option expects many arguments instead.
    if (repeats(argument.into)) option->take_all()->allow_extra_args(false)->expected(kMostWords);
  }
  for (const Command& sub : command.commands) {
    CLI::App* made = app.add_subcommand(sub.name, sub.summary);
    made->fallthrough();
    for (const std::string& name : sub.also) made->alias(name);
    if (std::ranges::any_of(words, [made](const std::string& word) { return made->check_name(word); }))
      build(*made, sub, path + " " + sub.name, words, levels);
  }
}

/// CLI11's error about a flag's value, in the wording of our other messages.
std::string in_our_words(const CLI::ParseError& told) {
  const std::string text = told.what(), kind = told.get_name();
  if (kind == "RequiredError") return with_sign(text, kEqualsInName, '=');
  const std::string flag = text.substr(0, text.find(':'));
  if (kind == "ArgumentMismatch")
    return flag + (text.ends_with(" missing") ? " wants a value" : " is given more than once");
  const std::size_t said = text.find(": "), choices = text.find(" not in {"), equals = text.find(" = ");
  if (kind == "ValidationError" && choices != std::string::npos && said < choices)
    return flag + " is one of " + text.substr(choices + 8) + ", not '" + text.substr(said + 2, choices - said - 2) +
           "'";
  if (kind == "ConversionError" && said < equals && equals != std::string::npos)
    return text.substr(said + 2, equals - said - 2) + " takes a number, not '" + text.substr(equals + 3) + "'";
  return text;
}

/// Lists the unexpected words.
std::string unexpected(const std::vector<std::string>& words) {
  std::string text = "this was not expected:";
  for (const std::string& word : words) text += " " + word;
  return text;
}

/// Returns the command that was named. The levels are listed from the root
/// down, with a verb behind its family, so it is the last one that was parsed.
const Level& named(const std::vector<Level>& levels) {
  const Level* found = &levels.front();
  for (const Level& level : levels)
    if (level.app->parsed()) found = &level;
  return *found;
}

/// Whether the user asks for help with a word instead of a verb: `help consume` or `topic help`.
bool asks_by_a_word(const Command& root, int argc, const char* const* argv) {
  const Command* at = &root;
  for (int word = 1; word < argc && at && !at->commands.empty(); ++word) {
    if (std::string_view(argv[word]) == "help") return true;
    at = verb_of(*at, argv[word]);
  }
  return false;
}

bool asks_for_help(const Command& root, int argc, const char* const* argv) {
  if (asks_by_a_word(root, argc, argv)) return true;
  for (int at = 1; at < argc; ++at) {
    const std::string_view word = argv[at];
    if (word == "--") return false;
    if (word == "--help" || word == "-h") return true;
  }
  return false;
}

/// Explains the verb that precedes the request for help, however incomplete the rest is.
Parsed explain(const Command& root, int argc, const char* const* argv) {
  Parsed parsed{&root, root.name, true, {}, {}};
  bool names_verb = false;  // whether the words behind `help` name a verb
  for (int at = 1; at < argc; ++at) {
    const std::string word = argv[at];
    if (const Command* sub = verb_of(*parsed.command, word)) {
      parsed.command = sub;
      parsed.path += " " + sub->name;
    } else if (word == "help") {
      names_verb = true;
    } else if (names_verb && !word.starts_with('-') && !parsed.command->commands.empty()) {
      return {parsed.command, parsed.path, false, needs_verb(*parsed.command, parsed.path, word),
              advice_for_words(root, *parsed.command, parsed.path, {word})};
    }
  }
  return parsed;
}

bool has_value_flag(const Command& command, std::string_view name) {
  for (const Flag& flag : command.flags)
    if (is_called(flag, name) && takes_value(flag)) return true;
  return std::ranges::any_of(command.commands, [&](const Command& sub) { return has_value_flag(sub, name); });
}

/// Returns the words from the last to the first, as CLI11 expects them. CLI11 would read `--key=` as
/// `--key`, with the next word as its value. So this function splits a flag and its value into two words.
std::vector<std::string> reversed_words(const Command& root, int argc, const char* const* argv) {
  std::vector<std::string> words;
  bool flags = true;
  for (int at = 1; at < argc; ++at) {
    const std::string_view word = argv[at];
    flags = flags && word != "--";
    const std::size_t equals = word.find('=');
    const bool split = flags && word.starts_with("--") && equals != std::string_view::npos &&
                       has_value_flag(root, word.substr(0, equals));
    words.emplace_back(split ? word.substr(0, equals) : word);
    if (split) words.emplace_back(word.substr(equals + 1));
  }
  std::ranges::reverse(words);
  return words;
}

/// An empty variable in a script must not turn the first word of a program into the optional argument before it.
std::string missing_before_program(const Command& command, int argc, const char* const* argv) {
  const std::vector<Argument>& all = command.arguments;
  if (all.size() < 2 || all.back().name != "COMMAND" || all[all.size() - 2].required) return "";
  const auto* const program = std::get_if<std::vector<std::string>*>(&all.back().into);
  const auto behind = argv + argc - std::find(argv, argv + argc, std::string_view("--")) - 1;
  return program != nullptr && behind > std::ssize(**program) ? all[all.size() - 2].name + " is missing before --" : "";
}

bool json_may_be_for_program(const Level& level, int argc, const char* const* argv) {
  const auto has = [&](std::string_view word) { return std::find(argv, argv + argc, word) != argv + argc; };
  return runs_program(*level.command) && level.app->count("COMMAND") != 0 && has("--json") && !has("--");
}

/// Hands --json on to the verb's own flag. It also counts for a wrong command, whose flags CLI11 may not have stored.
void take_json_flag(const Command& root, const CLI::App& app, const Level& level, Parsed& parsed) {
  const Flag* const json = flag_of(root, root, "--json");
  if (json == nullptr || app.count("--json") == 0) return;
  bool& wanted = *std::get<bool*>(json->into);
  if (!parsed.error.empty()) wanted = true;
  const Flag* const output = output_flag_of(*level.command);
  if (output == nullptr || !wanted || !parsed.error.empty()) return;
  std::string& format = *std::get<std::string*>(output->into);
  if (level.app->count("--output") != 0 && !same_word(format, "json")) {
    parsed.error = "--json contradicts the format '" + format + "'";
    parsed.advice = "give one of the two";
  }
  format = "json";
}

Parsed parse_ours(const Command& root, int argc, const char* const* argv) {
  if (asks_for_help(root, argc, argv)) return explain(root, argc, argv);
  CLI::App app;
  std::vector<Level> levels;
  std::vector<std::string> words = reversed_words(root, argc, argv);
  build(app, root, root.name, words, levels);
  std::string error;
  try {
    app.parse(std::move(words));
  } catch (const CLI::ExtrasError&) {
    error = unexpected(app.remaining(true));
  } catch (const CLI::ParseError& told) {
    error = in_our_words(told);
  }
  const Level& level = named(levels);
  if (error.empty()) error = missing_before_program(*level.command, argc, argv);
  Parsed parsed{level.command, level.path, false, error, ""};
  // A flag of ours may mean something else in other tools. An error about its value begins with its name.
  if (error.starts_with("--"))
    parsed.advice = instead_of(*level.command, *level.command, {error.substr(0, error.find(' '))});
  if (error.empty() && !level.command->run) {
    if (argc <= 1)
      parsed.help = true;
    else
      parsed.error = needs_verb(*level.command, level.path, "");
  }
  // CLI11 reports an unknown verb together with all words behind it.
  if (const auto rest = app.remaining(true); !error.empty() && !level.command->run && !rest.empty())
    if (!rest.front().starts_with('-')) parsed.error = needs_verb(*level.command, level.path, rest.front());
  if (const auto rest = app.remaining(true); !rest.empty() && parsed.advice.empty())
    parsed.advice = advice_for_words(root, *level.command, level.path, rest);
  take_json_flag(root, app, level, parsed);
  if (parsed.error.empty() && json_may_be_for_program(level, argc, argv)) {
    parsed.error = "the flag for JSON may be meant for the program";
    parsed.advice = "put -- before the program, so that its flags are not read as ours";
  }
  return parsed;
}

Parsed parse_typed(const Command& root, const std::vector<std::string>& typed) {
  const std::vector<std::string> words = in_our_words(root, typed);
  std::vector<const char*> ours = {root.name.c_str()};
  for (const std::string& word : words) ours.push_back(word.c_str());
  return parse_ours(root, static_cast<int>(ours.size()), ours.data());
}

}  // namespace

Parsed parse(const Command& root, int argc, const char* const* argv) {
  const std::vector<std::string> typed(argv + std::min(argc, 1), argv + argc);
  Parsed parsed = parse_typed(root, typed);
  if (!parsed.error.empty()) {
    if (const auto other = second_reading(root, *parsed.command, typed)) return parse_typed(root, *other);
    if (parsed.advice.empty() && parsed.error.ends_with(" is required") && std::ranges::count(typed, "-f") != 0)
      parsed.advice = instead_of(root, *parsed.command, {"-f"});
  }
  if (!parsed.help && parsed.command->name == "consume" && names_kcat_decoder(typed)) {
    parsed.error = "-s names the broker here, and not a decoder as in kcat";
    parsed.advice =
        "leave it out: keys and values are written as they are, and --format json has binary ones in base64";
  }
  return parsed;
}

}  // namespace sluice::cli
