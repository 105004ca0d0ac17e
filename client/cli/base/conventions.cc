#include "client/cli/base/conventions.h"

#include <array>

namespace sluice::cli {
namespace {

constexpr std::array<std::string_view, 4> kVerbSynonyms[] = {{"create", "add", "new"},
                                                             {"describe", "show", "info"},
                                                             {"list", "ls"},
                                                             {"set", "alter", "edit", "update"},
                                                             {"delete", "remove", "rm", "del"}};
constexpr std::pair<std::string_view, std::string_view> kFlagSynonyms[] = {
    {"--since", "--from"}, {"--until", "--to"}, {"--file", "-f"}, {"--yes", "-y"}, {"--output", "-o"}};

/// A word that has a meaning in the family keeps it.
void add_verb_synonyms(const Command& family, Command& verb) {
  for (const auto& words : kVerbSynonyms) {
    if (std::ranges::count(words, verb.name) == 0) continue;
    for (const std::string_view word : words)
      if (!word.empty() && verb_of(family, word) == nullptr) verb.also.emplace_back(word);
  }
}

void add_flag_synonyms(Command& verb) {
  for (Flag& flag : verb.flags)
    for (const auto& [name, other] : kFlagSynonyms)
      if (flag.name == name && flag_of(verb, verb, other) == nullptr)
        flag.also.append(flag.also.empty() ? "" : ",").append(other);
  for (Argument& argument : verb.arguments) {
    if (argument.name == "FILE") argument.also = "--file";
    if (argument.name == "NAME=VALUE" && flag_of(verb, verb, "--set") == nullptr) argument.also = "--set";
  }
}

}  // namespace

void add_conventions(Command& family, GlobalOptions& options) {
  for (Command& verb : family.commands) {
    add_verb_synonyms(family, verb);
    add_flag_synonyms(verb);
    if (is_called(verb, "create"))
      verb.flags.push_back(known_as(
          "--if-not-exists", {"--if-missing", "", "succeed without a change if it exists", &options.if_missing}));
    if (is_called(verb, "delete") || verb.name.starts_with("remove-"))
      verb.flags.push_back({"--if-exists", "", "succeed without a change if it does not exist", &options.if_exists});
    add_conventions(verb, options);
  }
}

}  // namespace sluice::cli
