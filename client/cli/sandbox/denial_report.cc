#include "client/cli/sandbox/denial_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <vector>

#include "client/cli/base/terminal.h"

namespace sluice::cli {
namespace {

/// Undoes shell_word(). `--flag=value` becomes two words.
std::vector<std::string> words_of_remedy(std::string_view command) {
  std::vector<std::string> words(1);
  bool quoted = false;
  for (std::size_t at = 0; at < command.size(); ++at) {
    const char c = command[at];
    if (c == '\'')
      quoted = !quoted;
    else if (!quoted && (c == ' ' || c == '='))
      words.emplace_back();
    else
      words.back() += !quoted && c == '\\' && at + 1 < command.size() ? command[++at] : c;
  }
  return words;
}

std::string name_in_file(const std::string& name) {
  const auto is_plain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '.' || c == '_' || c == '-'; };
  if (!name.empty() && name.front() != '-' && std::ranges::all_of(name, is_plain)) return name;
  std::string text = "'";
  for (const char c : name) text.append(c == '\'' ? 2 : 1, c);
  return text + "'";
}

std::string entry_in_file(const std::string& who, const std::string& rights) {
  const bool is_role = who.starts_with("Role:");
  const std::string name = is_role || who.starts_with("User:") ? who.substr(who.find(':') + 1) : who;
  return fmt::format("{}: {{{}: {{{}}}}}", is_role ? "roles" : "users", name_in_file(name), rights);
}

/// The broker names a command of `sluice auth`, and the file has the same words.
std::string remedy_in_file(const std::string& command) {
  const std::vector<std::string> words = words_of_remedy(command);
  const auto right_at = [&](std::size_t at) {
    return words[at].substr(2) + (at + 1 < words.size() ? ": [" + name_in_file(words[at + 1]) + "]" : ": true");
  };
  const auto has_option_at = [&](std::size_t at) { return at < words.size() && words[at].starts_with("--"); };
  if (command.starts_with("sluice auth allow ") && has_option_at(4))
    return "add to the file:  " + entry_in_file(words[3], right_at(4));
  if (command.starts_with("sluice auth forget ") && has_option_at(5))
    return "remove from the file:  " + entry_in_file(words[3], "deny: {" + right_at(5) + "}");
  if (command.starts_with("sluice auth role add admin "))
    return "let a fixture do it with SLUICE_ADMIN_BROKER, or add to the file:  " +
           entry_in_file(words.back(), "admin: true");
  if (command.starts_with("sluice auth user add "))
    return "log in, or give the command --broker \"$SLUICE_ADMIN_BROKER\"";
  return command;
}

/// Readers and writers both describe their topic first, so the broker can't tell which right is meant.
std::string remedies_for(const sluice_auth::DeniedOperation& denial) {
  constexpr std::string_view kConsume = " --consume";
  std::string command = denial.command, remedy = visible(remedy_in_file(command));
  const std::size_t at = command.find(kConsume);
  if (denial.operation != "describe" || !command.starts_with("sluice auth allow ") || at == std::string::npos)
    return remedy;
  command.replace(at, kConsume.size(), " --produce");
  return fmt::format("if it writes, {}\n          if it reads, {}", visible(remedy_in_file(command)), remedy);
}

}  // namespace

std::string denial_report(const sluice_auth::DeniedOperation& denial) {
  const std::string name = denial.name.empty() || denial.resource == "cluster" ? "" : " '" + visible(denial.name) + "'";
  // An idempotent producer is refused before it has named its topic.
  const std::string deed = denial.operation == "idempotent_write"
                               ? "write any topic"
                               : fmt::format("{} the {}{}", denial.operation, denial.resource, name);
  return fmt::format("denied: {} may not {} ({})\n  next:   {}", visible(denial.principal), deed,
                     count_of(denial.count, "time"), remedies_for(denial));
}

}  // namespace sluice::cli
