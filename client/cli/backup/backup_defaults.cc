#include "client/cli/backup/backup_defaults.h"

#include <fmt/format.h>

#include <utility>

namespace sluice::cli {
namespace {

Problem problem_of_defaults(std::string_view attempt, const Error& error) {
  return {fmt::format("cannot {} the defaults for topics: {}", attempt, error.message), std::string(error.advice())};
}

}  // namespace

Outcome ask_defaults(const Session& session, const Admin& admin, std::map<std::string, std::string>& into) {
  const auto all = admin.topic_defaults(session.timeout()).get();
  if (!all) return all.error().code == ErrorCode::unsupported ? Outcome() : problem_of_defaults("read", all.error());
  for (const SettingInfo& one : *all)
    if (!one.is_default) into[one.name] = one.value;
  return {};
}

Outcome check_defaults(const Session& session, const Admin& admin, std::map<std::string, std::string>& saved) {
  if (saved.empty()) return {};
  std::map<std::string, std::string> there;
  if (auto problem = ask_defaults(session, admin, there)) return problem;
  const auto topics = admin.list_topics({}, session.timeout()).get();
  if (!topics) return problem_of_defaults("check", topics.error());
  const auto obstacle = [&](const std::string& name, const std::string& value) -> std::string {
    if (there.contains(name)) return "the broker has another one";
    if (!topics->empty()) return "it would change the topics that exist";
    const auto taken = admin.alter_topic_defaults({{name, value}}, true, session.timeout()).get();
    return taken ? "" : taken.error().message;
  };
  for (const auto& [name, value] : std::exchange(saved, {})) {
    if (there.contains(name) && there.at(name) == value) continue;
    if (const std::string why = obstacle(name, value); why.empty())
      saved[name] = value;
    else
      session.note(visible(
          fmt::format("warning: a default for topics is left out: {}. `sluice cluster defaults --set {}={}` sets it",
                      why, name, value)));
  }
  return {};
}

Outcome restore_defaults(const Session& session, const Admin& admin, const std::map<std::string, std::string>& saved) {
  if (saved.empty()) return {};
  std::vector<SettingChange> changes;
  changes.reserve(saved.size());
  for (const auto& [name, value] : saved) changes.push_back({name, value});
  const auto set = admin.alter_topic_defaults(changes, false, session.timeout()).get();
  return set ? Outcome() : problem_of_defaults("set", set.error());
}

}  // namespace sluice::cli
