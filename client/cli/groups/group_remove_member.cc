// `sluice group remove-member`: frees the partitions of a member that has ended or hangs.
#include <fmt/format.h>

#include <memory>

#include "client/cli/groups/group_view.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

struct RemoveMemberOptions {
  std::string group, member;
  bool dry_run = false;
};

int remove_member(Session& session, const RemoveMemberOptions& given) {
  auto client = session.connect();
  if (!client) return kFailed;
  const std::string attempt =
      fmt::format("cannot remove '{}' from the group '{}'", visible(given.member), visible(given.group));
  const auto told = client->admin().describe_group(given.group, session.timeout()).get();
  if (!told && told.error().code == ErrorCode::unknown_group && session.options.if_exists)
    return session.skipped(given.member);
  if (!told) return session.complain(attempt, told.error());
  const std::vector<std::string> names = member_names(told->members);
  std::vector<std::string> ids;
  for (std::size_t nth = 0; nth < names.size(); ++nth) {
    const GroupMember& member = told->members[nth];
    const std::string& own_name = member.instance.empty() ? member.client : member.instance;
    if (names[nth] == given.member || member.id == given.member || (!own_name.empty() && own_name == given.member))
      ids.push_back(member.id);
  }
  if (ids.empty() && session.options.if_exists) return session.skipped(given.member);
  if (ids.size() != 1)
    return session.complain(
        ids.empty() ? ErrorCode::unknown_member : ErrorCode::invalid_argument,
        fmt::format("{}: {} this name", attempt, ids.empty() ? "no member has" : "several members have"),
        "`sluice group describe GROUP` shows a name for each member");
  if (given.dry_run) {
    session.note(fmt::format("nothing was changed; leave out --dry-run to remove '{}'", visible(ids.front())));
    return kDone;
  }
  const auto done = client->admin().remove_group_member(given.group, ids.front(), session.timeout()).get();
  if (!done) return session.complain(attempt, done.error());
  if (session.terminal.err) session.note(fmt::format("'{}' is removed", visible(given.member)));
  return kDone;
}

}  // namespace

Command group_remove_member_verb(Session& session) {
  auto given = std::make_shared<RemoveMemberOptions>();
  Command verb;
  verb.name = "remove-member";
  verb.summary = "remove a member, so that others get its partitions";
  verb.details = {
      "The group repeats the records that the member has not committed. A member that still runs joins again."};
  verb.arguments = {group_argument("its name", &given->group),
                    {"MEMBER", "its name in `sluice group describe`, its instance, or its id", &given->member}};
  verb.flags = {{"--dry-run", "", "only show which member it is", &given->dry_run}};
  verb.examples = {{"sluice group remove-member billing billing-2", "an instance that will not come back"}};
  verb.run = [given, &session] { return remove_member(session, *given); };
  return verb;
}

}  // namespace sluice::cli
