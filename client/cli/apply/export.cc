// `sluice export`.
#include <fmt/format.h>

#include "broker/core/topics/telemetry_share.h"
#include "client/cli/apply/kinds.h"
#include "client/cli/auth/auth.h"
#include "client/cli/base/own_rights.h"
#include "client/cli/gateway/gateway_set.h"
#include "client/cli/verbs.h"
#include "protocol/base/topic_pattern.h"
#include "protocol/gateway/names.h"

namespace sluice::cli::applying {
namespace {

struct ExportFlags {
  std::string owner;
  std::vector<std::string> topics, only;
  bool all_owners = false, owned = false;
};

/// Chooses the things of an export.
struct Choice {
  const ExportFlags& given;
  const Owners& owners;
  const std::vector<TopicPattern>& patterns;
  Names other_owners = {}, seen = {};
  std::size_t count = 0;

  bool takes_topic(const std::string& name) const {
    // Gateways and writers of telemetry make their own topics.
    if (patterns.empty())
      return !broker::is_telemetry_topic(name) && !gateway::check_set_name(name.substr(0, name.find('.')));
    return std::ranges::any_of(patterns, [&](const TopicPattern& pattern) { return pattern.matches(name); });
  }

  bool takes(const std::string& id, const std::vector<std::string>& topics) {
    const std::string owner = owners.owner_of(id);
    seen.insert(id);
    if (given.owned && owner.empty()) return false;
    const bool is_certain = owner == given.owner && patterns.empty();
    if (!is_certain && !std::ranges::all_of(topics, [&](const std::string& name) { return takes_topic(name); }))
      return false;
    if (!owner.empty() && owner != given.owner && !given.all_owners) {
      other_owners.insert(owner);
      return false;
    }
    ++count;
    return true;
  }
};

/// The broker leaves unreadable things out without an error.
void warn_of_unseen(const Session& session, const Choice& choice, const Kind& kind) {
  std::vector<std::string> unseen;
  for (const std::string& id : choice.owners.listed_by(choice.given.owner))
    if (kind_of(id) == &kind && !choice.seen.contains(id) && choice.owners.owner_of(id) == choice.given.owner)
      unseen.push_back(id);
  if (!unseen.empty())
    session.note(fmt::format(
        "warning: the file lacks {} of the owner, such as {}. It is gone, or you may not read it. An apply "
        "takes it as removed",
        count_text(unseen.size()) + " " + (unseen.size() == 1 ? kind.word : kind.section), visible(unseen.front())));
}

int print_export(const Session& session, const Admin& admin, Choice choice) {
  const std::vector<std::string>& only = choice.given.only;
  std::string text;
  for (const Kind& kind : kKinds) {
    if (!only.empty() && std::ranges::count(only, std::string(kind.section), section_called) == 0) continue;
    Export out{session, admin, choice.owners, [&](const std::string& name, const std::vector<std::string>& topics) {
                 return choice.takes(id_of(kind.word, name), topics);
               }};
    if (const auto written = kind.make()->write(out); !written) {
      const Error& error = written.error();
      if (!only.empty() || (error.code != ErrorCode::unauthorized && error.code != ErrorCode::unsupported))
        return session.complain(fmt::format("cannot export the {}", kind.section), error);
      session.note(fmt::format("warning: the {} are left out: {}", kind.section, visible(error.message)));
    }
    warn_of_unseen(session, choice, kind);
    if (!out.things.empty()) text += section_text(kind.section, out.things);
  }
  if (!may_read_everything(admin, session.timeout())) session.note("the file has only the things that you may read");
  if (!choice.other_owners.empty())
    session.note(fmt::format("the things of other owners are left out ({}); --all-owners takes them, too",
                             listed({choice.other_owners.begin(), choice.other_owners.end()})));
  if (choice.count > Findings::kMostThings || text.size() > Findings::kMostBytes)
    session.note("warning: an owner may have 5,000 things in 16 MiB; split the file, or use --topics and --only");
  return session.print(fmt::format("owner: {}\n{}", scalar_text(choice.given.owner),
                                   text.empty() ? section_text(kKinds[0].section, {}) : text));
}

int run_export(Session& session, const ExportFlags& given) {
  if (const auto named = check_owner(given.owner); !named)
    return session.misused("--owner needs the name of the file's owner, such as shop", named.error().message);
  std::vector<TopicPattern> patterns;
  for (const std::string& text : given.topics) {
    const auto pattern = TopicPattern::parse(text);
    if (!pattern) return session.misused(visible(pattern.error().message), "for example --topics 'shop.>'");
    patterns.push_back(*pattern);
  }
  session.administers = true;
  const auto client = session.connect();
  if (!client) return kFailed;
  const auto owners = read_owners(client->admin());
  if (!owners) return session.complain("cannot read the lists of the owners", owners.error());
  return print_export(session, client->admin(), {given, *owners, patterns});
}

}  // namespace
}  // namespace sluice::cli::applying

namespace sluice::cli {

Command export_verb(Session& session) {
  auto given = std::make_shared<applying::ExportFlags>();
  std::vector<std::string> sections;
  for (const applying::Kind& kind : applying::kKinds) sections.emplace_back(kind.section);
  sections.emplace_back("config");
  return {
      .name = "export",
      .summary = "print the broker's topics, queues, buckets, rights, settings and more as a file for `sluice apply`",
      .details = {"The file has the things of this owner and of nobody, as far as you may read them. It has no "
                  "secrets of users or webhooks, but settings may be passwords."},
      .flags = {{"--owner", "NAME", "the owner of the file", &given->owner},
                {"--topics",
                 "PATTERN",
                 "leave out other topics, with their queues, buckets, routes and webhooks; as often as needed",
                 &given->topics,
                 {},
                 Completes::topics},
                {"--only", "SECTION", "leave out other sections; as often as needed", &given->only, sections},
                {"--owned", "", "leave out the things of nobody", &given->owned},
                {"--all-owners", "", "also take the things of other owners", &given->all_owners}},
      .examples = {{"sluice export --topics 'shop.>' --owner shop > shop.yaml", "the first file of a team"},
                   {"sluice export --only users --only roles --owner access", "a file for other reviewers"}},
      .run = [given, &session] { return applying::run_export(session, *given); }};
}

}  // namespace sluice::cli
