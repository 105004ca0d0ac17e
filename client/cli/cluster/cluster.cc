// `sluice cluster` and `sluice node`: one node becomes three, and machines are drained and removed.
#include <fmt/core.h>
#include <sluice/cluster.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <nlohmann/json.hpp>

#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/verbs.h"

namespace sluice::cli {

namespace {

constexpr int kNotWhole = 3, kNotServed = 4;
constexpr std::chrono::milliseconds kClusterLookEvery{200};

struct ClusterOptions {
  std::string output = "table";
  bool wait = false, end = false, yes = false, finish = false;
  std::int64_t node = 0;
};

std::optional<Client> connect_as_operator(Session& session) {
  session.administers = true;
  return session.connect();
}

const ClusterMember* member_of(const ClusterReport& status, std::int64_t node) {
  const auto found = std::ranges::find(status.members, node, &ClusterMember::id);
  return found == status.members.end() ? nullptr : &*found;
}

/// Says what the loss of a node would cost, or what the cluster waits for.
std::string verdict_of(const ClusterReport& status) {
  std::string text;
  for (const ClusterFault& fault : status.faults) text += visible(fault.text) + " ";
  if (status.groups_without_leader > 0)
    return text + fmt::format(
                      "This node knows no leader for {} of {} groups. Their partitions are not served, unless other "
                      "nodes know one.",
                      status.groups_without_leader, status.groups);
  for (const ClusterMember& member : status.members) {
    if (member.state != "up")
      text += fmt::format("Node {} is {}. ", member.id, visible(member.state));
    else if (member.in_sync < status.groups)
      text += fmt::format("Node {} is in sync in {} of {} groups. ", member.id, member.in_sync, status.groups);
  }
  if (!status.faults.empty()) return text + "Stop no other node until that is over.";
  if (status.groups_without_failover == 0) return text + "Any one node may die.";
  if (!status.whole) return text + "Stop no node until that is over.";
  if (status.members.size() == 1) return "This is a single node. `sluice cluster invite` lets others join.";
  return "There is a copy, but no failover. That needs a third node.";
}

/// Says how far an upgrade is. Empty: none is under way.
std::string upgrade_of(const ClusterReport& status) {
  if (status.downgrade_until_ms != 0)
    return fmt::format(
        "All nodes are upgraded. A downgrade is possible until {}; `sluice cluster upgrade --finish` ends that.\n",
        moment_text(status.downgrade_until_ms));
  std::string text;
  if (std::ranges::any_of(status.members, [&](const ClusterMember& member) { return member.level > status.level; }))
    for (const ClusterMember& member : status.members)
      if (member.level <= status.level) text += fmt::format("Node {} runs the older release.\n", member.id);
  return text;
}

std::string cluster_table(const ClusterReport& status, const Terminal& terminal) {
  std::vector<std::vector<std::string>> rows;
  for (const ClusterMember& member : status.members)
    rows.push_back({std::to_string(member.id), member.address.empty() ? "-" : visible(member.address),
                    visible(member.state) + (member.drained ? ", drained" : ""),
                    member.votes == 0 ? "standby" : "voter", fmt::format("{}/{}", member.in_sync, status.groups),
                    std::to_string(member.leads)});
  return table({{"NODE", true}, {"ADDRESS"}, {"STATE"}, {"ROLE"}, {"IN SYNC", true}, {"LEADS", true}}, std::move(rows),
               terminal.colour_out) +
         "\n" + verdict_of(status) + "\n" + upgrade_of(status);
}

std::string cluster_json(const ClusterReport& status) {
  nlohmann::ordered_json json{{"whole", status.whole},
                              {"groups", status.groups},
                              {"groups_without_leader", status.groups_without_leader},
                              {"groups_without_failover", status.groups_without_failover},
                              {"level", status.level},
                              {"downgrade_until_ms", status.downgrade_until_ms},
                              {"nodes", nlohmann::ordered_json::array()},
                              {"faults", nlohmann::ordered_json::array()}};
  for (const ClusterFault& fault : status.faults)
    json["faults"].push_back({{"node", fault.node}, {"code", fault.code}, {"text", fault.text}});
  for (const ClusterMember& member : status.members)
    json["nodes"].push_back({{"id", member.id},
                             {"address", member.address},
                             {"state", member.state},
                             {"drained", member.drained},
                             {"leads", member.leads},
                             {"votes", member.votes},
                             {"in_sync", member.in_sync},
                             {"level", member.level}});
  return json.dump(2, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + "\n";
}

/// Asks until `reached` is true, however long that takes, and tells people what it waits for. Returns the exit status.
int await_status(const Session& session, const Client& client,
                 const std::function<bool(const ClusterReport&)>& reached) {
  const Interrupt interrupt;
  std::string said;
  for (int looks = 0;; ++looks) {
    const auto status = client.admin().cluster_report(session.timeout()).get();
    if (!status) return session.complain("the node does not say how the cluster stands", status.error());
    if (reached(*status)) return kDone;
    if (looks % 10 == 5 && std::exchange(said, verdict_of(*status)) != verdict_of(*status)) session.note(said);
    if (!interrupt.sleep(kClusterLookEvery)) return kInterrupted;
  }
}

int show_cluster(Session& session, const ClusterOptions& given) {
  const auto client = connect_as_operator(session);
  if (!client) return kFailed;
  std::optional<ClusterReport> last;
  const int outcome = await_status(session, *client, [&](const ClusterReport& status) {
    last = status;
    return status.whole || !given.wait;
  });
  if (outcome != kDone) return outcome;
  const int printed =
      session.print(given.output == "json" ? cluster_json(*last) : cluster_table(*last, session.terminal));
  return printed != kDone || last->whole ? printed : last->groups_without_leader > 0 ? kNotServed : kNotWhole;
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
  session.note("this node's users, settings and instances are lost when it joins: it gets those of the cluster");
  const auto line = read_secret_input(session.terminal, "Invitation");
  if (!line) return kInterrupted;
  const auto id = client->admin().join(*line, session.timeout()).get();
  if (!id) return session.complain("cannot join", id.error());
  const int outcome = await_status(session, *client, [&](const ClusterReport& status) {
    const ClusterMember* const self = member_of(status, *id);
    return self != nullptr && self->state == "up";
  });
  if (outcome == kDone)
    session.note(
        fmt::format("this is node {}; `sluice cluster status --wait` returns when it has its copies. Set cluster.join "
                    "on all nodes, so that one with an empty disk waits instead of serving",
                    *id));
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
  if (!changed)
    return session.complain(fmt::format("cannot {} node {}", removes ? "remove" : "drain", node), changed.error());
  if (const auto asked = admin.cluster(session.timeout()).get(); removes && asked && asked->connected_node == node) {
    session.note(fmt::format(
        "node {} is leaving, and then ends; `sluice cluster status --wait` at another node waits for that", node));
    return kDone;
  }
  const int outcome = await_status(session, *client, [&](const ClusterReport& status) {
    const ClusterMember* const member = member_of(status, node);
    return member == nullptr || given.end || (!removes && member->leads == 0 && status.groups_without_leader == 0);
  });
  if (outcome == kDone)
    session.note(fmt::format("node {} {}", node,
                             removes     ? "is removed"
                             : given.end ? "gets its groups back soon"
                                         : "leads nothing"));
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
      "behind; 4 some partitions are not served."};
  status.flags = {{"--wait", "", "return when all nodes are up and in sync", &given->wait}, output_flag(given->output)};
  status.examples = {{"sluice cluster status --wait", "between the upgrades of two machines"}};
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
  family.summary = "grow to three nodes, see how they are, and set defaults for topics";
  family.commands = {std::move(status), std::move(invite), std::move(join), std::move(upgrade),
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
      "A cluster of three needs a fourth node first, which takes its place. The removed node ends with status 3."};
  remove.arguments = {node};
  remove.flags = {{"--yes,-y", "", "do not ask", &given->yes}};
  remove.examples = {{"sluice node remove 2", "after its successor has joined"}};
  remove.run = [given, &session] { return change_node(session, *given, true); };

  Command family;
  family.name = "node";
  family.summary = "drain or remove a node, or change its log level";
  family.commands = {std::move(drain), std::move(remove), node_log_level_verb(session)};
  family.examples = {{"sluice node drain 2", "move its leaders away"}};
  return family;
}

}  // namespace sluice::cli
