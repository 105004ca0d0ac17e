#include "client/cli/base/other_tools.h"

#include <algorithm>
#include <iterator>
#include <sstream>

namespace sluice::cli {
namespace {

using Words = std::vector<std::string>;

Words split(const std::string& text) {
  std::istringstream words(text);
  return {std::istream_iterator<std::string>(words), {}};
}

const Alias* alias_of(const Command& command, std::string_view word) {
  const auto found = std::ranges::find(command.aliases, word, &Alias::word);
  return found == command.aliases.end() ? nullptr : &*found;
}

/// The number of words that a flag takes, with its value.
std::size_t words_of(const Flag& flag, const std::string& word) {
  return takes_value(flag) && word.find('=') == std::string::npos ? 2 : 1;
}

struct Verb {
  const Command* command = nullptr;
  std::size_t behind = 0;  ///< index of the first word behind the verb
};

/// Finds the verb. In other tools it may be a flag at any position, or belong
/// to another family. Such a word is removed, and our verb is put in front. Flags of ours take the word's place.
Verb find_verb(const Command& root, Words& words) {
  Verb verb{&root};
  std::vector<std::size_t> path;
  while (verb.behind < words.size() && !verb.command->commands.empty() && words[verb.behind] != "--") {
    const std::string& word = words[verb.behind];
    if (const Command* next = verb_of(*verb.command, word)) {
      verb.command = next;
      path.push_back(verb.behind++);
      continue;
    }
    if (const Flag* flag = flag_of(root, *verb.command, word)) {
      verb.behind = std::min(words.size(), verb.behind + words_of(*flag, word));
      continue;
    }
    const Alias* alias = alias_of(*verb.command, word);
    std::size_t at = verb.behind;
    while (!alias && word.starts_with('-') && ++at < words.size() && words[at] != "--")
      if (words[at].starts_with('-')) alias = alias_of(*verb.command, words[at]);
    if (!alias) break;
    const Words ours = split(alias->ours);
    const auto flags = std::ranges::find_if(ours, [](const std::string& one) { return one.starts_with('-'); });
    const auto place = words.erase(words.begin() + static_cast<std::ptrdiff_t>(at));
    words.insert(place, flags, ours.end());
    for (; !path.empty(); path.pop_back()) words.erase(words.begin() + static_cast<std::ptrdiff_t>(path.back()));
    words.insert(words.begin(), ours.begin(), flags);
    verb = {&root};
  }
  return verb;
}

/// Returns the argument that other tools give behind this flag, or null: `--topic orders` is just `orders`.
const Argument* argument_behind(const Command& command, std::string_view word) {
  const auto found = std::ranges::find_if(command.arguments, [&](const Argument& argument) {
    return is_among(argument.also, word.substr(0, word.find('=')));
  });
  return found == command.arguments.end() ? nullptr : &*found;
}

/// The number of words of an `-o json` at this place, if the verb lacks that flag or uses it for an offset; otherwise 0.
std::size_t foreign_json_words(const Command& verb, const Words& words, std::size_t at) {
  const std::string& word = words[at];
  const Flag* const flag = flag_of(verb, verb, word.starts_with("-o") ? "-o" : "--output");
  if (flag != nullptr && flag == output_flag_of(verb)) return 0;
  if (word == "-ojson" || word == "--output=json") return 1;
  return (word == "-o" || word == "--output") && at + 1 < words.size() && words[at + 1] == "json" ? 2 : 0;
}

/// kcat's -f has a format behind it, and that of tail has none.
bool means_follow(const Command& root, const Command& verb, const Words& words, std::size_t at) {
  return words[at] == "-f" && flag_of(root, verb, "--follow") != nullptr &&
         (at + 1 == words.size() || flag_of(root, verb, words[at + 1]) != nullptr);
}

}  // namespace

std::vector<std::string> in_our_words(const Command& root, std::vector<std::string> words) {
  const Verb verb = find_verb(root, words);
  if (!verb.command->run) return words;
  Words ours(words.begin(), words.begin() + static_cast<std::ptrdiff_t>(verb.behind));
  const Command& command = *verb.command;
  Words files;  // FILE is the last argument, wherever its flag stands
  for (std::size_t at = verb.behind; at < words.size();) {
    const std::string& word = words[at];
    if (const Alias* alias = alias_of(command, word)) {
      std::ranges::move(split(alias->ours), std::back_inserter(ours));
      ++at;
    } else if (const Argument* argument = argument_behind(command, word)) {
      Words& into = argument->name == "FILE" ? files : ours;
      const std::size_t equals = word.find('=');
      if (equals != std::string::npos) into.push_back(word.substr(equals + 1));
      if (++at < words.size() && equals == std::string::npos) into.push_back(words[at++]);
    } else if (const std::size_t count = foreign_json_words(command, words, at); count != 0) {
      ours.emplace_back(output_flag_of(command) != nullptr ? "--output=json" : "--json");
      at += count;
    } else if (means_follow(root, command, words, at)) {
      ours.emplace_back("--follow");
      ++at;
    } else {
      const Flag* flag = flag_of(root, command, word);
      const std::size_t taken = word == "--" ? words.size() : flag != nullptr ? words_of(*flag, word) : 1;
      for (const std::size_t end = std::min(at + taken, words.size()); at < end; ++at) ours.push_back(words[at]);
    }
  }
  std::ranges::move(files, std::back_inserter(ours));
  return ours;
}

std::optional<Words> second_reading(const Command& root, const Command& verb, Words words) {
  const auto named = std::ranges::find(words, verb.name);
  if (words.end() - named < 2 || std::ranges::count(words, "--") != 0) return std::nullopt;
  const Alias* alias = alias_of(root, verb.name + " " + named[1]);
  if (alias == nullptr) return std::nullopt;
  const Words ours = split(alias->ours);
  words.insert(words.erase(named, named + 2), ours.begin(), ours.end());
  return words;
}

bool names_kcat_decoder(const std::vector<std::string>& words) {
  const auto is_decoder = [](const std::string& flag, const std::string& value) {
    return flag == "-s" && (value == "avro" || value.starts_with("key=") || value.starts_with("value=") ||
                            value.find_first_not_of("<>bBhHiIqQcs$ ") == std::string::npos);
  };
  return std::ranges::any_of(words, [](const std::string& word) { return word == "-C" || word == "-G"; }) &&
         std::ranges::adjacent_find(words, is_decoder) != words.end();
}

}  // namespace sluice::cli
