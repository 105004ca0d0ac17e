// `sluice group`: the family, and delete. The other verbs have their own files.
#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

struct DeleteOptions {
  std::vector<std::string> names, topics;
  bool yes = false;
};

int remove(Session& session, const DeleteOptions& given) {
  auto client = session.connect();
  if (!client) return kFailed;
  const Admin admin = client->admin();
  // Check all groups first, so that a wrong name among them deletes none.
  std::string question;
  std::vector<std::string> found;
  const auto may_skip = [&](const Error& error) {
    return session.options.if_exists && error.code == ErrorCode::unknown_group;
  };
  for (const std::string& name : given.names) {
    const auto told = admin.describe_group(name, session.timeout()).get();
    if (!told && may_skip(told.error())) {
      session.skipped(name);
      continue;
    }
    if (!told)
      return session.complain(fmt::format("cannot delete the group '{}'{}", visible(name),
                                          given.names.size() > 1 ? "; nothing was deleted" : ""),
                              told.error());
    found.push_back(name);
    const auto positions = std::ranges::count_if(told->partitions, [&](const GroupPartition& one) {
      return one.position >= 0 &&
             (given.topics.empty() || std::ranges::find(given.topics, one.partition.topic) != given.topics.end());
    });
    const std::string count = count_of(static_cast<std::uint64_t>(positions), "position");
    question += question.empty() ? "Delete " : ", ";
    question += given.topics.empty() ? fmt::format("the group '{}' with {}", visible(name), count)
                                     : fmt::format("{} of the group '{}'", count, visible(name));
  }
  if (!found.empty() && !session.may_destroy(given.yes, question + "?")) return kFailed;
  for (const std::string& name : found) {
    const auto gone = given.topics.empty() ? admin.delete_group(name, session.timeout()).get()
                                           : admin.delete_group_positions(name, given.topics, session.timeout()).get();
    if (!gone && !may_skip(gone.error()))
      return session.complain(fmt::format("cannot delete the group '{}'", name), gone.error());
    if (session.terminal.err)
      session.note(given.topics.empty() ? fmt::format("'{}' is deleted", visible(name))
                                        : fmt::format("these positions of '{}' are deleted", visible(name)));
  }
  return kDone;
}

Command group_delete_verb(Session& session) {
  auto given = std::make_shared<DeleteOptions>();
  Command verb;
  verb.name = "delete";
  verb.summary = "delete groups without members, with their positions";
  verb.arguments = {group_argument("their names", &given->names)};
  verb.flags = {known_as("-t", {"--topic",
                                "TOPIC",
                                "only the positions in this topic, which no member reads; as often as needed",
                                &given->topics,
                                {},
                                Completes::topics}),
                known_as("-y", {"--yes", "", "do not ask", &given->yes})};
  verb.examples = {{"sluice group delete billing", "asks first"},
                   {"sluice group delete billing --topic prices", "forget a topic that the group has left"}};
  verb.run = [given, &session] { return remove(session, *given); };
  return verb;
}

}  // namespace

Command group_verbs(Session& session) {
  Command family;
  family.name = "group";
  family.also = {"groups"};
  family.summary = "list, describe, wait for, reset, mute and delete consumer groups";
  family.details = {
      "The members of a consumer group share the partitions of topics, and the broker keeps the group's position in "
      "each "
      "of them. These are the groups of Kafka's clients, of `sluice consume --group` and of SubscribeOptions::group in "
      "the C++ library."};
  family.aliases = {{"--list", "group list"},
                    {"--describe", "group describe"},
                    {"--delete", "group delete"},
                    {"--reset-offsets", "group reset --dry-run"},
                    {"--delete-offsets", "group delete"}};
  family.foreign = {{"create", "a group is made by its first member: `sluice consume TOPIC --group NAME`"}};
  family.commands = {group_list_verb(session),        group_describe_verb(session),      group_wait_verb(session),
                     group_reset_verb(session),       group_remove_member_verb(session), group_mute_verb(session, true),
                     group_mute_verb(session, false), group_delete_verb(session)};
  return family;
}

}  // namespace sluice::cli
