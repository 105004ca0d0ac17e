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

/// Whether `name` is a flag for an argument that has no flag here: `--topic orders` is just `orders`.
bool names_argument(const Command& command, std::string_view name) {
  return std::ranges::any_of(command.arguments,
                             [&](const Argument& argument) { return is_among(argument.also, name); });
}

}  // namespace

std::vector<std::string> in_our_words(const Command& root, std::vector<std::string> words) {
  const Verb verb = find_verb(root, words);
  if (!verb.command->run) return words;
  Words ours(words.begin(), words.begin() + static_cast<std::ptrdiff_t>(verb.behind));
  for (std::size_t at = verb.behind; at < words.size();) {
    const std::string& word = words[at];
    std::size_t taken = 1;
    if (word == "--") {
      taken = words.size() - at;
    } else if (const Alias* alias = alias_of(*verb.command, word)) {
      std::ranges::move(split(alias->ours), std::back_inserter(ours));
      ++at;
      continue;
    } else if (const std::size_t equals = word.find('='); names_argument(*verb.command, word.substr(0, equals))) {
      if (equals != std::string::npos) ours.push_back(word.substr(equals + 1));
      if (++at < words.size() && equals == std::string::npos) ours.push_back(words[at++]);
      continue;
    } else if (const Flag* flag = flag_of(root, *verb.command, word)) {
      taken = std::min(words_of(*flag, word), words.size() - at);
    }
    for (; taken != 0; --taken) ours.push_back(words[at++]);
  }
  return ours;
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
