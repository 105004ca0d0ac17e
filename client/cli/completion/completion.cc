// `sluice completion`, and the command that its scripts call.
#include "client/cli/completion/completion.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "client/cli/auth/auth_table.h"
#include "client/cli/base/contexts.h"
#include "client/cli/base/output.h"
#include "client/cli/completion/complete.h"
#include "client/cli/images/stored_names.h"
#include "client/cli/verbs.h"
#include "protocol/base/patience.h"
#include "protocol/base/shell_word.h"
#include "protocol/gateway/names.h"

namespace sluice::cli {
namespace {

/// A person is waiting for the completion.
std::chrono::milliseconds patience() { return with_patience(std::chrono::milliseconds(400)); }

constexpr std::size_t kMostCandidates = 1000;

constexpr std::string_view kBash = R"(# sluice: completion for bash.
_sluice() {
  local tool=${COMP_WORDS[0]/#\~/$HOME} line word rest=${COMP_LINE:0:COMP_POINT} trimmed fixed
  local -a words=()
  [[ -n ${BASH_ALIASES[$tool]-} ]] && tool=${BASH_ALIASES[$tool]}
  type -P -- "$tool" >/dev/null || tool=sluice
  # bash breaks words at : = and @ as well: what no blank parts is one, HOST:PORT for example.
  for word in "${COMP_WORDS[@]:0:COMP_CWORD+1}"; do
    trimmed=${rest#"${rest%%[![:space:]]*}"}
    if (( ${#words[@]} == 0 )) || [[ $trimmed != "$rest" ]]; then words+=("$word"); else words[-1]+=$word; fi
    rest=${trimmed#"$word"}
  done
  for word in "${!words[@]}"; do
    words[word]=${words[word]#[\"\']}
    words[word]=${words[word]%[\"\']}
  done
  # What stands before the last break stays as it is on the line.
  word=${COMP_WORDS[COMP_CWORD]#[\"\']}
  [[ $word == [:=@] ]] && word=
  fixed=${words[-1]%"$word"}
  COMPREPLY=()
  while IFS= read -r line; do
    if [[ $line == :files ]]; then
      compopt -o default
      COMPREPLY=()
      return
    fi
    line=${line%%$'\t'*}
    [[ $line == *[/:] ]] && compopt -o nospace
    COMPREPLY+=("${line#"$fixed"}")
  done < <("$tool" __complete "${words[@]:1}" 2>/dev/null)
}
complete -F _sluice sluice
)";

constexpr std::string_view kZsh = R"(#compdef sluice
# sluice: completion for zsh.
_sluice() {
  local line
  local -a lines candidates stems
  lines=("${(@f)$(${words[1]} __complete "${(@)words[2,CURRENT]}" 2>/dev/null)}")
  if [[ ${lines[1]} == :files ]]; then
    _files
    return
  fi
  for line in $lines; do
    if [[ ${line%%$'\t'*} == *[/:] ]]; then
      stems+=("${line%%$'\t'*}")
    else
      candidates+=("${${line%%$'\t'*}//:/\\:}:${line#*$'\t'}")
    fi
  done
  (( $#stems )) && compadd -S '' -a stems
  (( $#candidates )) && _describe -t values sluice candidates
}
if [[ ${funcstack[1]} == _sluice ]]; then
  _sluice "$@"
else
  compdef _sluice sluice
fi
)";

constexpr std::string_view kFish = R"(# sluice: completion for fish.
function __sluice_complete
  set -l words (commandline -opc)
  set -l current (commandline -ct)
  test -z "$current"; and set current ""
  set -l lines ($words[1] __complete $words[2..-1] "$current" 2>/dev/null)
  if test "$lines[1]" = :files
    __fish_complete_path "$current"
    return
  end
  for line in $lines
    echo $line
  end
end
complete -c sluice -f -a '(__sluice_complete)'
)";

/// Connects to the broker that the typed flags name. Returns nothing if it does not answer at once.
std::optional<Client> broker_now(const Names::Flags& flags) {
  Session session;
  for (const auto& [name, value] : flags) {
    if (name == "--broker") session.options.broker = value;
    if (name == "--context") session.options.context = value;
  }
  const auto broker = session.choose_broker();
  if (!broker) return std::nullopt;
  auto client = Client::connect({.brokers = broker->addresses,
                                 .name = "sluice completion",
                                 .timeout = patience(),
                                 .connect_timeout = patience(),
                                 .wait_for_broker = false,
                                 .log = [](LogLevel, std::string_view) {}})
                    .get();
  if (!client) return std::nullopt;
  return std::move(*client);
}

std::vector<std::string> topics_now(const Names::Flags& flags) {
  const auto client = broker_now(flags);
  if (!client) return {};
  auto topics = client->admin().list_topics({}, patience()).get();
  std::vector<std::string> names;
  if (topics)
    for (const TopicInfo& topic : *topics) names.push_back(topic.name);
  return names;
}

std::vector<std::string> groups_now(const Names::Flags& flags) {
  const auto client = broker_now(flags);
  if (!client) return {};
  auto groups = client->admin().list_groups(patience()).get();
  std::vector<std::string> names;
  if (groups)
    for (const GroupInfo& group : *groups) names.push_back(group.name);
  return names;
}

std::vector<std::string> queues_now(const Names::Flags& flags) {
  const auto client = broker_now(flags);
  if (!client) return {};
  auto queues = client->admin().list_queues({}, patience()).get();
  std::vector<std::string> names;
  if (queues)
    for (const auto& queue : *queues)
      if (shell_word(queue.name) == queue.name) names.push_back(queue.name);  // bash inserts a name as it is
  return names;
}

std::vector<std::string> users_now(const Names::Flags& flags) {
  const auto client = broker_now(flags);
  if (!client) return {};
  const auto rows = AuthTable(*client, patience()).read({std::string(broker::auth_key::kUsers)});
  std::vector<std::string> names;
  if (rows)
    for (const auto& [name, user] : rows->users) names.push_back(name);
  return names;
}

std::vector<std::string> gateway_items_now(const Names::Flags& flags, std::string (gateway::Names::*keys_of)() const) {
  const auto client = broker_now(flags);
  if (!client) return {};
  gateway::Names of_set;
  for (const auto& [name, value] : flags)
    if (name == "--name") of_set.set = value;
  const std::string prefix = (of_set.*keys_of)();
  const auto keys = client->admin().read_config({prefix}, patience()).get();
  std::vector<std::string> names;
  if (keys)
    for (const ConfigEntry& entry : keys->entries)
      if (const std::string name = entry.key.substr(prefix.size()); gateway::check_item_name("", name))
        names.push_back(name);
  return names;
}
std::vector<std::string> routes_now(const Names::Flags& flags) {
  return gateway_items_now(flags, &gateway::Names::route_keys);
}
std::vector<std::string> webhooks_now(const Names::Flags& flags) {
  return gateway_items_now(flags, &gateway::Names::webhook_keys);
}

std::vector<std::string> stored_now(const Names::Flags& flags, Completes kind, const std::string& typed) {
  const auto client = broker_now(flags);
  if (!client) return {};
  std::vector<std::string> names = stored_names(*client, kind, typed);
  std::erase_if(names, [](const std::string& name) { return shell_word(name) != name; });
  return names;
}

std::vector<std::string> contexts_now(const Names::Flags&) {
  std::vector<std::string> names;
  if (const auto contexts = read_contexts())
    for (const auto& [name, broker] : contexts->brokers) names.push_back(name);
  return names;
}

}  // namespace

std::string_view completion_script(std::string_view shell) {
  return shell == "bash" ? kBash : shell == "zsh" ? kZsh : kFish;
}

int print_completion(const Command& root, const std::vector<std::string>& words) {
  const Completion found = complete(
      root, words, {topics_now, groups_now, contexts_now, users_now, queues_now, routes_now, webhooks_now, stored_now});
  Output output;
  if (found.files) output.write(":files\n");
  for (std::size_t at = 0; at < std::min(found.candidates.size(), kMostCandidates); ++at)
    output.write(found.candidates[at].text + "\t" + found.candidates[at].help + "\n");
  return kDone;
}

Command completion_verb(Session& session) {
  auto shell = std::make_shared<std::string>();
  Command verb;
  verb.name = "completion";
  verb.summary = "write the script by which a shell completes verbs, flags and names";
  verb.details = {
      "The names of topics, groups, queues, buckets, objects, images, users, routes and webhooks are asked from the "
      "broker that the words typed "
      "so far name, within half a second."};
  verb.arguments = {
      {.name = "SHELL", .help = "bash, zsh or fish", .into = shell.get(), .choices = {"bash", "zsh", "fish"}}};
  verb.examples = {{"source <(sluice completion bash)", "for this bash; in ~/.bashrc for all"},
                   {"sluice completion zsh >\"${fpath[1]}/_sluice\"", "for zsh, from its next start on"},
                   {"sluice completion fish >~/.config/fish/completions/sluice.fish", "for fish"}};
  verb.run = [shell, &session] {
    if (*shell != "bash" && *shell != "zsh" && *shell != "fish")
      return session.misused(fmt::format("there is no completion for '{}'", *shell), "bash, zsh and fish have one");
    return session.print(completion_script(*shell));
  };
  return verb;
}

}  // namespace sluice::cli
