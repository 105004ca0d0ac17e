#include "client/cli/apply/plan.h"

#include <fmt/format.h>

#include <algorithm>

#include "client/cli/apply/kinds.h"
#include "client/cli/base/topic_facts.h"

namespace sluice::cli::applying {
namespace {

/// A name that nobody lists is no mistake, because an earlier run of the same command may have deleted it.
void check_deletes(Plan& plan) {
  for (const std::string& id : plan.options.deletes) {
    const std::string owner = plan.owners.owner_of(id);
    if (plan.files.things.contains(id))
      plan.refuse(id, "--delete names it; remove it from the file first");
    else if (owner.empty())
      plan.findings.warnings.push_back(
          {{}, fmt::format("--delete {} does nothing, because the owner does not have it", id)});
    else if (owner != plan.files.owner)
      plan.refuse(id, fmt::format("it belongs to the owner '{}', so leave it out of --delete", owner));
  }
}

void warn_of_lost_sections(Plan& plan) {
  Names named;
  for (const auto& [id, place] : plan.files.things) named.insert(id.substr(0, id.find('/')));
  for (const Change& change : plan.changes)
    if (change.changes_broker() && !named.contains(change.kind) &&
        std::ranges::count(plan.options.deletes, change.id()) == 0) {
      named.insert(change.kind);
      plan.findings.warnings.push_back(
          {{},
           fmt::format("every {} has left the files; if you forgot a file, apply all files of the owner together",
                       change.kind)});
    }
}

}  // namespace

void Change::compare(std::string_view key, std::string_view before, std::string_view after, std::string_view absent) {
  if (before == after) return;
  details.push_back(action == Action::add ? fmt::format("{}: {}", key, after)
                                          : fmt::format("{}: {} -> {}", key, before.empty() ? absent : before,
                                                        after.empty() ? absent : after));
}

void Change::credit(const ConfigEntry& entry) {
  revision = entry.revision;
  by = entry.by;
  comment = entry.comment;
}

Plan::Plan(Client broker, const ApplyFiles& wanted, const ApplyOptions& given, Owners lists, AuthStatus status)
    : client(std::move(broker)),
      admin(client.admin()),
      files(wanted),
      options(given),
      owners(std::move(lists)),
      caller(std::move(status)),
      allowed_(given.allow.begin(), given.allow.end()),
      deleted_(given.deletes.begin(), given.deletes.end()) {
  // The kinds of a later release stay in the list.
  for (const std::string& id : owners.listed_by(files.owner))
    if (!files.things.contains(id) && kind_of(id) != nullptr) given_up.insert(id);
}

Names Plan::left(std::string_view kind) const {
  const std::string prefix = id_of(kind, "");
  Names names;
  for (const std::string& id : given_up)
    if (id.starts_with(prefix) && owners.owner_of(id) == files.owner) names.insert(id.substr(prefix.size()));
  return names;
}

Change& Plan::want(std::string_view kind, const std::string& name, bool exists) {
  using enum Change::Action;
  const std::string id = id_of(kind, name), owner = owners.owner_of(id);
  Change& made = changes.emplace_back(Change{std::string(kind), name, !exists ? add : owner.empty() ? adopt : none});
  if (owner == files.owner) return made;
  claims.insert(id);
  if (owner.empty()) return made;
  made.compare("owner", owner, files.owner);
  if (!options.take_over)
    refuse(id, fmt::format("it belongs to the owner '{}'; remove it here, or say --take-over", owner));
  return made;
}

Change& Plan::leave(std::string_view kind, const std::string& name, bool precious) {
  const bool stays = precious && !deleted_.contains(id_of(kind, name));
  if (stays) given_up.erase(id_of(kind, name));
  return changes.emplace_back(Change{std::string(kind), name, stays ? Change::Action::keep : Change::Action::remove});
}

void Plan::refuse(const std::string& id, std::string_view why) {
  const Place* const place = find_in(files.things, id);
  findings.add(place != nullptr ? *place : Place(), fmt::format("{}: {}", id, why));
}

void Plan::write_key(Stage stage, const Change& change, const std::string& key, const ConfigEntry* old,
                     std::optional<std::string> value) {
  const int rank = value ? 0 : 1;
  rows[stage].emplace(
      rank,
      Row{change.id(), {key, std::move(value), old != nullptr ? old->revision : 0, old != nullptr ? old->flags : 0}});
}

TopicState Plan::need_topic(const Change& change, const std::string& name, bool on_disk) {
  if (!topics.contains(name)) {
    if (findings.mistake_count >= Findings::kMostMistakes) return {};
    const auto told = admin.describe_topic(name).get();
    if (!told && told.error().code != ErrorCode::unknown_topic) {
      if (told.error().code == ErrorCode::unauthorized) lacks_right = true;
      refuse(change.id(), told.error().message);
      return {};
    }
    topics[name] =
        told ? TopicState{true, false, told->topic.memory, retention_of(*told).bytes >= 0, told->partitions.size()}
             : TopicState();
  }
  const TopicState& state = topics.at(name);
  if (!state.exists)
    refuse(
        change.id(),
        fmt::format("it needs the topic '{}'{}", name,
                    state.changes ? ", so leave that out of --delete"
                                  : ", which does not exist; add that to `topics`, or let its owner apply it first"));
  else if (on_disk && state.memory)
    refuse(change.id(), fmt::format("'{}' is a memory topic; name a topic on disk", name));
  return state;
}

bool Plan::allows(const Change& change) const {
  return change.risks.empty() || allowed_.contains(change.name) || allowed_.contains(change.id());
}

bool Plan::changes_broker() const { return std::ranges::any_of(changes, &Change::changes_broker); }

Result<Plan> make_plan(const Client& client, const ApplyFiles& files, const ApplyOptions& options) {
  const Admin admin = client.admin();
  auto owners = read_owners(admin);
  if (!owners) return owners.error();
  auto status = admin.auth_status().get();
  if (!status) return status.error();
  Plan plan(client, files, options, std::move(*owners), std::move(*status));
  check_deletes(plan);
  for (const Kind& kind : kKinds)
    if (const auto planned = files.sections.at(kind.section)->plan(plan); !planned) {
      // A copied line `owner` makes the plan read the things of another team, in order to remove them.
      const bool may_be_foreign = planned.error().code == ErrorCode::unauthorized && !plan.left(kind.word).empty();
      return planned.error().with_message(fmt::format(
          "{}: {}{}", kind.section,
          may_be_foreign ? fmt::format("the owner '{}' has some that the files lack, so first check the line `owner`. ",
                                       files.owner)
                         : "",
          planned.error().message));
    }
  for (Change& change : plan.changes) {
    if (change.details.empty()) continue;
    if (change.action == Change::Action::adopt) change.compare("owner", "", files.owner);
    if (change.action == Change::Action::none || change.action == Change::Action::adopt)
      change.action = Change::Action::change;
  }
  std::erase_if(plan.changes, [](const Change& change) { return change.action == Change::Action::none; });
  warn_of_lost_sections(plan);
  return plan;
}

}  // namespace sluice::cli::applying
