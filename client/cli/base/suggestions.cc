#include "client/cli/base/suggestions.h"

#include "client/cli/base/spelling.h"

namespace sluice::cli {
namespace {

/// Whether `word` is the flag, possibly with its value: `-K` is also in `-K:`.
bool is_flag_in(const std::string& flag, const std::string& word) {
  const bool is_short = flag.size() == 2 && flag[0] == '-';
  return flag == word.substr(0, is_short ? 2 : word.find('='));
}

/// Returns the long flags that a short one like `-f` may mean, since other tools have short ones.
std::string long_flags(const Command& command, const std::string& word) {
  std::string found;
  if (word.size() < 2 || word[0] != '-' || word[1] == '-') return found;
  for (const Flag& flag : command.flags)
    if (flag.name.starts_with("-" + word.substr(0, 2))) found += (found.empty() ? "" : " or ") + flag.name;
  return found;
}

std::string nearest_flag(const Command& root, const Command& command, const std::string& word) {
  std::vector<std::string> names;
  for (const Command* from : {&command, &root})
    for (const Flag& flag : from->flags) names.push_back(flag.name.substr(0, flag.name.find(',')));
  return nearest_word(word.substr(0, word.find('=')), names);
}

/// It also finds a verb that stands before its family, as in `create topic`, or that lacks its only family.
std::string nearest_verb(const Command& family, const std::vector<std::string>& words) {
  std::vector<std::string> names, below;
  for (const Command& sub : family.commands) {
    names.push_back(sub.name);
    if (const Command* verb = verb_of(sub, words[0])) {
      below.push_back(sub.name + " " + verb->name);
      if (words.size() > 1 && is_called(sub, words[1])) return below.back();
    }
  }
  if (below.size() == 1) return below.front();
  for (const Command& sub : family.commands) names.insert(names.end(), sub.also.begin(), sub.also.end());
  const Command* verb = verb_of(family, nearest_word(words[0], names));
  return verb == nullptr ? "" : verb->name;
}

}  // namespace

std::string needs_verb(const Command& family, const std::string& path, const std::string& unknown) {
  constexpr std::size_t kMostListed = 15;
  std::string text = "`" + path + (unknown.empty() ? "` wants a verb" : "` has no verb '" + unknown + "'");
  if (family.commands.size() > kMostListed) return text;
  const char* before = unknown.empty() ? ": " : "; it has ";
  for (const Command& sub : family.commands) text += std::exchange(before, ", ") + sub.name;
  return text;
}

std::string instead_of(const Command& root, const Command& command, const std::vector<std::string>& words) {
  for (const Command* from : {&command, &root})
    for (const std::string& word : words)
      for (const Foreign& foreign : from->foreign)
        if (is_flag_in(foreign.word, word)) return foreign.instead;
  return "";
}

std::string advice_for_words(const Command& root, const Command& command, const std::string& path,
                             const std::vector<std::string>& words) {
  if (std::string advice = instead_of(root, command, words); !advice.empty()) return advice;
  if (!words[0].starts_with('-')) {
    if (const std::string verb = nearest_verb(command, words); !verb.empty())
      return "did you mean `" + path + " " + verb + "`?";
  } else if (const std::string flag = nearest_flag(root, command, words[0]); !flag.empty()) {
    return "did you mean " + flag + "?" +
           (runs_program(command) && !command.instead.empty() ? " Otherwise " + command.instead : "");
  }
  if (!command.run) return "";
  const std::string meant = long_flags(command, words[0]);
  return meant.empty() ? command.instead : "flags are written out: " + meant;
}

}  // namespace sluice::cli
