// CLUSTER_STATUS and CHANGE_CLUSTER: the nodes of the cluster.
#include "broker/api/node_api.h"
#include "broker/core/cluster/cluster_words.h"
#include "broker/core/cluster/levels.h"
#include "broker/native/handlers.h"
#include "protocol/base/utf8.h"
#include "protocol/native/cluster.pb.h"
#include "protocol/transport/net/address.h"

namespace sluice::broker {
namespace {

void fill_balance(const BalanceReport& report, native::pb::ClusterBalance& into) {
  for (const auto& [id, node] : report.nodes) {
    auto& told = *into.add_nodes();
    told.set_node(id.value);
    told.set_disk_bytes(node.disk_bytes);
    told.set_free_bytes(node.free_bytes);
    told.set_replica_bytes(node.replica_bytes);
    told.set_load_bytes_per_s(node.load);
  }
  for (const BalanceReport::Move& move : report.moves) {
    auto& told = *into.add_moves();
    told.set_group(move.group.value);
    told.set_from_node(move.from.value);
    told.set_to_node(move.to.value);
    told.set_reason(std::string(move_reason_name(move.reason)));
    told.set_state(std::string(move_state_name(move)));
    told.set_size_bytes(move.bytes);
    told.set_copied_bytes(move.copied_bytes);
    told.set_blocked_by(to_utf8(move.blocked_by));
  }
  for (const std::string& note : report.notes) into.add_notes(to_utf8(note));
  into.set_bytes_to_go(report.bytes_to_go);
  into.set_balanced(report.balanced);
  into.set_text(balance_text(report));
}

/// A member that starts without a majority may lack the rows of the nodes that it waits for.
/// Any node but the first is still joining while it lacks its own row, and `sluice cluster join` waits for that.
void add_members_without_rows(const ClusterView& view, NodeId self, native::pb::ClusterStatusReply& reply) {
  for (const NodeInfo& node : view.remembered_nodes()) {
    if (view.node_rows().contains(node.id)) continue;
    auto& told = *reply.add_members();
    told.set_id(node.id.value);
    told.set_address(to_utf8(host_port_text(node.peer_host, node.peer_port)));
    told.set_state(std::string(node.id == self && self != NodeId(1) ? "joining"
                               : view.is_down(node.id)              ? "down"
                                                                    : "up"));
    reply.set_whole(false);
  }
}

native::pb::ClusterStatusReply cluster_status_at(const ClusterView& view, NodeId self) {
  const ClusterHealth health = health_of(view, self);
  native::pb::ClusterStatusReply reply;
  for (const ClusterHealth::Member& member : health.members) {
    auto& told = *reply.add_members();
    told.set_id(member.row.id.value);
    if (member.row.peer_port != 0)
      told.set_address(to_utf8(host_port_text(member.row.peer_host, member.row.peer_port)));
    // Without a controller, the row of a voter may be the one from before its join had ended.
    const bool is_missed = member.down && member.state() == "joining" && !view.leadership(kControllerGroup).ready;
    told.set_state(is_missed ? std::string("down") : std::string(member.state()));
    told.set_drained(member.row.drained);
    told.set_leads(member.leads);
    told.set_votes(member.votes);
    // Released clients take a node for behind while this is less than the number of all groups.
    told.set_in_sync(member.in_sync == 0 ? 0 : health.groups - member.replicas + member.in_sync);
    told.set_replicas(member.replicas);
    told.set_replicas_in_sync(member.in_sync);
    told.set_replaced(member.replaced);
    told.set_zone(to_utf8(member.row.zone));
    told.set_level(member.row.level);
  }
  for (const ClusterHealth::Fault& fault : health.faults) {
    auto& told = *reply.add_faults();
    told.set_node(fault.node.value);
    told.set_code(std::string(fault.code));
    told.set_text(fault.text);
  }
  reply.set_groups(health.groups);
  reply.set_groups_without_leader(health.without_leader);
  reply.set_groups_without_failover(health.without_failover);
  reply.set_whole(health.whole);
  reply.set_level(view.level());
  if (const CommonLevel common = common_level(view.node_rows()); common.level > reply.level())
    reply.set_downgrade_until_ms(common.due_ms);
  reply.set_groups_without_zone_failover(health.without_zone_failover);
  reply.set_zones_text(to_utf8(zones_text(health)));
  reply.set_paused(view.is_balance_paused());
  add_members_without_rows(view, self, reply);
  return reply;
}

}  // namespace

void handle_cluster_status(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::ClusterStatus>();
  if (!asked) return;
  if (auto allowed = call->require({Resource::cluster, Operation::describe}, kClusterName); !allowed)
    return call->fail(allowed.error());
  if (!asked->with_balance())
    return call->reply(native::FrameKind::cluster_status_reply,
                       cluster_status_at(call->cluster(), call->broker().self()));
  NodeApi& nodes = call->broker().nodes();
  const CallerPtr caller = call->caller();
  nodes.describe_balance(caller, [call = std::move(call)](const ToldBalance& told) {
    native::pb::ClusterStatusReply reply = cluster_status_at(call->cluster(), call->broker().self());
    if (told.error)
      reply.set_balance_error(to_utf8(told.error->message));
    else
      fill_balance(told.report, *reply.mutable_balance());
    call->reply(native::FrameKind::cluster_status_reply, reply);
  });
}

void handle_change_cluster(NativeCallPtr call) {
  using Asked = native::pb::ChangeCluster;
  const auto asked = call->parse<Asked>();
  if (!asked) return;
  if (auto allowed = call->require({Resource::cluster, Operation::alter}, kClusterName); !allowed)
    return call->fail(allowed.error());
  if (asked->what() < Asked::INVITE || asked->what() > Asked::RESUME_BALANCE)
    return call->fail(Errc::invalid_argument, "CHANGE_CLUSTER: it names no change that this node knows");
  // The cluster's key opens all data, and a node that joins loses its own.
  if (asked->what() <= Asked::JOIN && call->caller()->login.kind != Login::Kind::owner)
    return call->fail(Errc::unauthorized,
                      "only the admin socket takes this: run the command with sudo on the node's "
                      "machine, or name its data directory with --broker");
  ChangeCluster& change = call->context().change_cluster;
  if (!change) return call->fail(Errc::unsupported, "this node can't be part of a cluster");
  const CallerPtr caller = call->caller();
  change({static_cast<ClusterChange::What>(asked->what() - Asked::INVITE), NodeId(asked->node()), asked->invitation(),
          caller},
         [call = std::move(call)](const Result<ClusterChanged>& changed) {
           if (!changed) return call->fail(changed.error());
           native::pb::ClusterChanged reply;
           reply.set_invitation(changed->invitation);
           reply.set_node(changed->node.value);
           call->reply(native::FrameKind::cluster_changed, reply);
         });
}

}  // namespace sluice::broker
