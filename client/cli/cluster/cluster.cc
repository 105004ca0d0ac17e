// `sluice cluster` and `sluice node`: machines join, and are drained and removed.
#include <fmt/format.h>
#include <sluice/cluster.h>
#include <sluice/inspection.h>

#include <algorithm>
#include <chrono>
#include <memory>

#include "client/cli/cluster/cluster_text.h"
#include "client/cli/cluster/cluster_wait.h"
#include "client/cli/verbs.h"

namespace sluice::cli {

namespace {

constexpr int kNotWhole = 3, kNotServed = 4;

struct ClusterOptions {
  std::string output = "table";
  bool wait = false, balanced = false, end = false, yes = false, finish = false;
  std::int64_t node = 0;
};

std::string verdict_of_cluster(const ClusterReport& status) {
  const bool has_news = is_spread(status) || (status.whole && status.balance);
  return safety_of(status) + (has_news ? " " + progress_of(status) + obstacles_of(status) : "");
}

/// A move hands leaders over, and a new leader needs a moment to hear all its voters.
bool may_be_handing_over(const ClusterReport& status) {
  return !status.whole && is_spread(status) && status.faults.empty() &&
         std::ranges::all_of(status.members, [](const ClusterMember& member) {
           return member.state == "up" || member.state == "leaving";
         });
}

/// Releases up to 0.3.0 hang up on a removed node a moment before it learns why. Until then it sees an outage.
bool may_be_of_removed_node(const ClusterReport& status) {
  return status.groups_without_leader > 0 && std::ranges::any_of(status.members, [](const ClusterMember& member) {
           return member.state == "leaving" && member.replicas <= 1;
         });
}

/// How long such a status is asked for again before it is believed. The client leaves a node without a controller.
std::chrono::milliseconds patience_with(const ClusterReport& status) {
  return std::chrono::milliseconds(may_be_of_removed_node(status) ? 5'000 : may_be_handing_over(status) ? 800 : 0);
}

/// The nodes report damaged Raft groups to each other. Only the problems have the topics, in their last sentence.
void name_damaged_topics(const Session& session, const Client& client, ClusterReport& status) {
  if (std::ranges::count(status.faults, "partitions_stopped", &ClusterFault::code) == 0) return;
  const auto report = client.admin().problems(session.timeout()).get();
  if (!report) return;
  for (ClusterFault& fault : status.faults)
    for (const auto& problem : report->problems) {
      const std::size_t names = problem.text.find(" The damage is in ");
      if (problem.code == fault.code && (problem.node == 0 || problem.node == fault.node) && names != std::string::npos)
        fault.text.append(problem.text, names).append(".");
    }
}

int show_cluster(Session& session, const ClusterOptions& given) {
  if (given.balanced && !given.wait)
    return session.misused("--balanced needs --wait", "run `sluice cluster status --wait --balanced`");
  if (given.wait) await_listener(session);
  const auto client = connect_as_operator(session);
  if (!client) return kFailed;
  ClusterReport last;
  bool was_recovering = false;
  const auto began = std::chrono::steady_clock::now();
  const auto is_too_old = [&] { return given.balanced && !last.balance && last.balance_error.empty(); };
  const auto reached = [&](const ClusterReport& status) {
    last = status;
    was_recovering |= status.recovery.closed_groups > 0;
    if (status.recovery.needs_operator) return true;
    if (!given.wait) return std::chrono::steady_clock::now() - began >= patience_with(status);
    const bool is_balanced = status.balance && status.balance->balanced;
    return is_too_old() || (status.whole && (is_balanced || !given.balanced));
  };
  const auto awaited = [&](const ClusterReport& status) -> std::string {
    if (given.wait || !may_be_of_removed_node(status)) return verdict_of_cluster(status);
    return "the node that answers may just have been removed; asking again";
  };
  if (const int outcome = await_status(session, *client, reached, awaited); outcome != kDone) return outcome;
  if (is_too_old())
    return session.complain("this broker is too old to move replicas", "upgrade it, or leave out --balanced");
  name_damaged_topics(session, *client, last);
  if (given.output != "json" && (was_recovering || !last.recovery.text.empty()))
    for (const std::string& result : last.recovery.results) session.note(visible(result));
  const int printed =
      session.print(given.output == "json" ? cluster_json(last) : cluster_table(last, session.terminal.colour_out));
  if (printed != kDone || last.whole) return printed;
  const bool is_damaged = std::ranges::count(last.faults, "all_replicas_damaged", &ClusterFault::code) > 0;
  const bool is_full = std::ranges::count(last.faults, "groups_without_space", &ClusterFault::code) > 0;
  return last.groups_without_leader > 0 || is_damaged || is_full ? kNotServed : kNotWhole;
}

int upgrade_cluster(Session& session, const ClusterOptions& given) {
  const auto client = connect_as_operator(session);
  if (!client) return kFailed;
  if (given.finish)
    if (const auto finished = client->admin().finish_upgrade(session.timeout()).get(); !finished)
      return session.complain("cannot finish the upgrade", finished.error());
  const auto status = client->admin().cluster_report(session.timeout()).get();
  if (!status) return session.complain("the node does not say how the cluster stands", status.error());
  const std::string text = upgrade_of(*status);
  return session.print(text.empty() ? "No upgrade is under way.\n" : text);
}

int invite_node(Session& session) {
  const auto client = connect_as_operator(session);
  if (!client) return kFailed;
  const auto line = client->admin().invite(session.timeout()).get();
  if (!line) return session.complain("cannot invite", line.error());
  if (session.terminal.out)
    session.note("give this line to `sluice cluster join` on the new machine; it is a password for all data");
  return session.print(visible(*line) + "\n");
}

int join_cluster(Session& session) {
  const auto client = connect_as_operator(session);
  if (!client) return kFailed;
  // A member loses nothing: it accepts only its own cluster's invitation.
  if (const auto before = client->admin().cluster_report(session.timeout()).get();
      !before || before->members.size() < 2)
    session.note("this node's users, settings and instances are lost when it joins: it gets those of the cluster");
  const auto line = read_secret_input(session.terminal, "Invitation");
  if (!line) return kInterrupted;
  const auto id = client->admin().join(*line, session.timeout()).get();
  if (!id) return session.complain("cannot join", id.error());
  bool takes_share = false;
  const auto is_up = [&](const ClusterReport& status) {
    const ClusterMember* const self = member_of(status, *id);
    takes_share = is_spread(status) && status.members.size() > 3;
    return self != nullptr && self->state == "up";
  };
  const int outcome = await_status(session, *client, is_up, safety_of);
  if (outcome == kDone)
    session.note(fmt::format(
        "this is node {}; `sluice cluster status --wait{}` returns when it has its copies. Set cluster.join "
        "on all nodes, so that one with an empty disk waits instead of serving",
        *id, takes_share ? " --balanced" : ""));
  return outcome;
}

/// The cluster moves the replicas by itself, so the removal does not depend on this command.
/// The leaving node itself may end before it can tell of its removal.
int await_removal(const Session& session, const Client& client, std::int32_t node, bool asks_leaver) {
  std::string_view end =
      "does not answer any more; `sluice cluster status` at another node shows whether it is removed";
  const auto is_gone = [&](const ClusterReport& status) {
    const ClusterMember* const member = member_of(status, node);
    if (member != nullptr && (!asks_leaver || member->votes > 0 || member->replicas > 1)) return false;
    end = member == nullptr ? "is removed" : "has given its replicas away, and ends in a moment";
    return true;
  };
  const auto progress = [node](const ClusterReport& status) {
    const ClusterMember* const member = member_of(status, node);
    if (member == nullptr || !is_spread(status) || status.groups_without_leader > 0) return verdict_of_cluster(status);
    return fmt::format("Node {} is leaving, and still has {}. {}{}", node, count_of(member->replicas, "replica"),
                       progress_of(status), obstacles_of(status));
  };
  const int outcome = await_status(session, client, is_gone, progress, asks_leaver);
  session.note(outcome == kDone ? fmt::format("node {} {}", node, end)
                                : fmt::format("the removal of node {} goes on; `sluice cluster moves` shows it", node));
  return outcome;
}

int change_node(Session& session, const ClusterOptions& given, bool removes) {
  if (given.node < 1 || given.node > INT32_MAX)
    return session.misused("NODE is no node's id", "`sluice cluster status` lists the nodes");
  const auto node = static_cast<std::int32_t>(given.node);
  const auto client = connect_as_operator(session);
  if (!client) return kFailed;
  if (removes && !session.may_destroy(given.yes, fmt::format("Remove node {} for good?", node))) return kFailed;
  const Admin admin = client->admin();
  const auto changed =
      (removes ? admin.remove_node(node, session.timeout()) : admin.drain_node(node, !given.end, session.timeout()))
          .get();
  if (!changed && changed.error().code == ErrorCode::not_found && session.options.if_exists)
    return session.skipped(std::to_string(node));
  if (!changed)
    return session.complain(fmt::format("cannot {} node {}", removes ? "remove" : "drain", node), changed.error());
  if (removes) {
    const auto asked = admin.cluster(session.timeout()).get();
    return await_removal(session, *client, node, asked && asked->connected_node == node);
  }
  const auto is_drained = [&](const ClusterReport& status) {
    const ClusterMember* const member = member_of(status, node);
    return member == nullptr || given.end || (member->leads == 0 && status.groups_without_leader == 0);
  };
  const int outcome = await_status(session, *client, is_drained, safety_of);
  if (outcome == kDone)
    session.note(fmt::format("node {} {}", node, given.end ? "gets its groups back soon" : "leads nothing"));
  return outcome;
}

}  // namespace

Command cluster_verbs(Session& session) {
  auto given = std::make_shared<ClusterOptions>();
  Command status;
  status.name = "status";
  status.summary = "show the nodes, their copies, and whether one of them may die";
  status.details = {
      "The exit status is for scripts: 0 all nodes are up and in sync; 1 no broker answers; 3 a node is down or "
      "behind; 4 some partitions are not served. A replica that moves does not change it.",
      "With zones or more than three nodes, DISK shows the size of a node's replicas, and how full its disk is. LOAD "
      "is the average traffic of the groups that it leads."};
  status.flags = {{"--wait", "", "return when all nodes are up and in sync", &given->wait},
                  {"--balanced", "", "with --wait: also wait until no replica or leader has to move", &given->balanced},
                  output_flag(given->output)};
  status.examples = {{"sluice cluster status --wait", "between the upgrades of two machines"},
                     {"sluice cluster status --wait --balanced", "until a new machine has its share"}};
  status.run = [given, &session] { return show_cluster(session, *given); };

  Command invite;
  invite.name = "invite";
  invite.summary = "print the line with which another node joins this one";
  invite.details = {
      "It needs the node's admin socket. The first call opens the port for other nodes. The line contains the "
      "cluster's key, and stays valid."};
  invite.examples = {{"sudo sluice cluster invite | ssh m2 sudo sluice cluster join", "add the machine m2"}};
  invite.run = [&session] { return invite_node(session); };

  Command join;
  join.name = "join";
  join.summary = "make this node a member of the cluster that has invited it";
  join.details = {
      "It needs the node's admin socket, and reads the invitation from its input. The node must have no topics. "
      "It loses its own users, settings and instances."};
  join.instead = "give the invitation as input, because other users of the machine can see arguments";
  join.examples = {{"sudo sluice cluster join", "paste the line that `sluice cluster invite` has printed"}};
  join.run = [&session] { return join_cluster(session); };

  Command upgrade;
  upgrade.name = "upgrade";
  upgrade.summary = "show how far an upgrade is, or finish it";
  upgrade.details = {
      "A cluster keeps the formats of the older release for a day after its last node was upgraded. Until then each "
      "node can be downgraded."};
  upgrade.flags = {
      {"--finish", "", "use the new formats at once; no downgrade is possible afterwards", &given->finish}};
  upgrade.examples = {{"sluice cluster upgrade --finish", "after the last machine has the new release"}};
  upgrade.run = [given, &session] { return upgrade_cluster(session, *given); };

  Command family;
  family.name = "cluster";
  family.summary = "add nodes, see how they are, and set defaults for topics";
  family.commands = {std::move(status),
                     std::move(invite),
                     std::move(join),
                     cluster_moves_verb(session),
                     cluster_balance_verb(session),
                     std::move(upgrade),
                     cluster_recover_verb(session),
                     cluster_defaults_verb(session)};
  family.foreign = {{"info", "`sluice cluster status` shows the nodes, and `sluice status` tells how one of them is"}};
  family.examples = {{"sluice cluster status", "the nodes and their copies"}};
  return family;
}

Command node_verbs(Session& session) {
  auto given = std::make_shared<ClusterOptions>();
  const Argument node{"NODE", "the id that `sluice cluster status` shows", &given->node};
  Command drain;
  drain.name = "drain";
  drain.summary = "move all leaders away from a node, until --end";
  drain.details = {"The node keeps its replicas and its votes. A stop needs no drain: it hands over by itself."};
  drain.arguments = {node};
  drain.flags = {{"--end", "", "let the node lead again", &given->end}};
  drain.examples = {{"sluice node drain 2", "before work on its machine"}, {"sluice node drain 2 --end", "afterwards"}};
  drain.run = [given, &session] { return change_node(session, *given, false); };

  Command remove;
  remove.name = "remove";
  remove.summary = "remove a node for good";
  remove.details = {
      "Its replicas move to other nodes first, which may take hours. The removal goes on if you interrupt the command. "
      "The removed node ends with status 3.",
      "It is refused if the replicas have no place. So a cluster of three needs a fourth node first."};
  remove.arguments = {node};
  remove.flags = {{"--yes,-y", "", "do not ask", &given->yes}};
  remove.examples = {{"sluice node remove 2", "after its successor has joined"}};
  remove.run = [given, &session] { return change_node(session, *given, true); };

  Command family;
  family.name = "node";
  family.also = {"nodes"};
  family.aliases = {{"list", "cluster status"}, {"ls", "cluster status"}};
  family.summary = "drain or remove a node, or change its log level";
  family.commands = {std::move(drain), std::move(remove), node_log_level_verb(session)};
  family.examples = {{"sluice node drain 2", "move its leaders away"}};
  return family;
}

}  // namespace sluice::cli
