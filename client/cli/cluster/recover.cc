// `sluice cluster recover`: the Raft groups that have lost their majority begin again, while the others serve.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <charconv>

#include "client/cli/base/moment.h"
#include "client/cli/cluster/cluster_wait.h"
#include "client/cli/verbs.h"
#include "protocol/base/plain_text.h"
#include "protocol/platform/reused_offsets.h"

namespace sluice::cli {
namespace {

struct RecoverGiven {
  std::vector<std::string> lost, accepted;
  bool yes = false, dry_run = false;
};

template <class Id>
bool take_ids(const std::vector<std::string>& lists, std::vector<Id>& ids) {
  for (std::string_view rest : lists)
    while (!rest.empty()) {
      const auto [end, error] = std::from_chars(rest.data(), rest.data() + rest.size(), ids.emplace_back());
      if (error != std::errc() || ids.back() < 1) return false;
      rest.remove_prefix(
          std::min(rest.find_first_not_of(", ", static_cast<std::size_t>(end - rest.data())), rest.size()));
    }
  return true;
}

std::string restart_text(const RestartedGroup& group) {
  const std::string from =
      group.source == "replica" ? fmt::format("its replica on node {}", group.node) : "the archive";
  return fmt::format("Group {} begins {}.\n  Its topics: {}\n", group.group,
                     group.source == "empty" ? "empty, because no copy is left"
                     : group.last_ms == 0    ? "again from " + from
                                             : fmt::format("again from {}, as of {}", from, moment_text(group.last_ms)),
                     group.topics.empty() ? "none" : visible(group.topics));
}

int recover_cluster(Session& session, const RecoverGiven& given) {
  RecoverOptions options{.dry_run = true};
  if (!take_ids(given.lost, options.lost_nodes) || !take_ids(given.accepted, options.accepted_groups) ||
      (options.lost_nodes.empty() && options.accepted_groups.empty()))
    return session.misused("--lost needs the ids of nodes, and --accept-lost those of Raft groups",
                           "write `sluice cluster recover --lost 4,5`; `sluice cluster status` lists the nodes");
  const auto client = connect_as_operator(session);
  if (!client) return kFailed;
  // The broker waits until the nodes have been down for 10 seconds.
  const auto timeout = session.timeout() + std::chrono::seconds(30);
  const auto plan = client->admin().recover(options, timeout).get();
  if (!plan) return session.complain("cannot recover", plan.error());
  std::string text;
  for (const RestartedGroup& group : *plan) {
    text += restart_text(group);
    options.shown_groups.push_back(group.group);
  }
  text += plan->empty() ? "All Raft groups have their majority, so no record is lost.\n"
                        : "Later writes to these groups are lost, so their last transactions may be incomplete.\n";
  if (!options.lost_nodes.empty())
    text += "The lost machines must be off. Nodes that are only cut off may still acknowledge writes.\n";
  if (const int printed = session.print(text); printed != kDone || given.dry_run) return printed;
  if (!session.may_destroy(given.yes, options.lost_nodes.empty() ? "Give up the lost records?"
                                                                 : fmt::format("Give up these nodes for good: {}?",
                                                                               fmt::join(options.lost_nodes, ", "))))
    return kFailed;
  options.dry_run = false;
  const auto begun = client->admin().recover(options, timeout).get();
  if (!begun) return session.complain("cannot recover", begun.error());
  if (plan->empty()) return kDone;

  ClusterRecovery last;
  const auto has_ended = [&](const ClusterReport& status) {
    last = status.recovery;
    return last.needs_operator || (last.closed_groups == 0 && status.groups_without_leader == 0);
  };
  const auto progress = [](const ClusterReport& status) { return visible(status.recovery.text); };
  if (const int outcome = await_status(session, *client, has_ended, progress); outcome != kDone) return outcome;
  if (last.needs_operator) return session.complain("the recovery waits", visible(last.text));
  text.clear();
  for (const std::string& sentence : last.results) text += visible(sentence) + "\n";
  return session.print(
      fmt::format("{}All groups serve again. `sluice cluster status --wait` returns when they have their copies.\n{}",
                  text, kReusedOffsetsWarning));
}

}  // namespace

Command cluster_recover_verb(Session& session) {
  auto given = std::make_shared<RecoverGiven>();
  Command recover;
  recover.name = "recover";
  recover.summary = "give up lost nodes, and restart the groups without a majority";
  recover.details = {
      "Each such Raft group begins again from its newest replica, or from the archive if that is newer. The other "
      "groups "
      "serve meanwhile. The recovery goes on if you interrupt the command.",
      "It needs Alter on the cluster, and the controller's majority. Without that majority, use `sluiced recover`."};
  recover.flags = {{"--lost", "NODE,...", "these nodes are off, and gone for good", &given->lost},
                   {"--accept-lost", "GROUP,...", "give up the records of these Raft groups that have no sound copy",
                    &given->accepted},
                   {"--dry-run", "", "only show where each group would begin", &given->dry_run},
                   {"--yes,-y", "", "do not ask", &given->yes}};
  recover.examples = {{"sluice cluster recover --lost 4,5", "after two of five machines are lost"}};
  recover.run = [given, &session] { return recover_cluster(session, *given); };
  return recover;
}

}  // namespace sluice::cli
