// CLUSTER_STATUS and CHANGE_CLUSTER: the nodes of the cluster.
#include "broker/core/cluster_health.h"
#include "broker/core/levels.h"
#include "broker/native/handlers.h"
#include "broker/net/address.h"
#include "protocol/base/utf8.h"
#include "protocol/native/cluster.pb.h"

namespace sluice::broker {

void handle_cluster_status(NativeCallPtr call) {
  if (!call->parse<native::pb::ClusterStatus>()) return;
  if (auto allowed = call->require({Resource::cluster, Operation::describe}, kClusterName); !allowed)
    return call->fail(allowed.error());
  const ClusterHealth health = health_of(call->cluster(), call->broker().self());
  native::pb::ClusterStatusReply reply;
  for (const ClusterHealth::Member& member : health.members) {
    auto& told = *reply.add_members();
    told.set_id(member.row.id.value);
    if (member.row.peer_port != 0)
      told.set_address(to_utf8(host_port_text(member.row.peer_host, member.row.peer_port)));
    told.set_state(std::string(member.state()));
    told.set_drained(member.row.drained);
    told.set_leads(member.leads);
    told.set_votes(member.votes);
    told.set_in_sync(member.in_sync);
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
  reply.set_level(call->cluster().level());
  if (const CommonLevel common = common_level(call->cluster().node_rows()); common.level > reply.level())
    reply.set_downgrade_until_ms(common.due_ms);
  call->reply(native::FrameKind::cluster_status_reply, reply);
}

void handle_change_cluster(NativeCallPtr call) {
  using Asked = native::pb::ChangeCluster;
  const auto asked = call->parse<Asked>();
  if (!asked) return;
  if (auto allowed = call->require({Resource::cluster, Operation::alter}, kClusterName); !allowed)
    return call->fail(allowed.error());
  if (asked->what() < Asked::INVITE || asked->what() > Asked::FINISH_UPGRADE)
    return call->fail(Errc::invalid_argument, "CHANGE_CLUSTER: it names no change that this node knows");
  // The cluster's key opens all data, and a node that joins loses its own.
  if (asked->what() <= Asked::JOIN && call->caller()->login.kind != Login::Kind::owner)
    return call->fail(Errc::unauthorized,
                      "only the admin socket takes this: run the command with sudo on the node's "
                      "machine, or name its data directory with --broker");
  ChangeCluster& change = call->context().change_cluster;
  if (!change) return call->fail(Errc::unsupported, "this node can't be part of a cluster");
  change({static_cast<ClusterChange::What>(asked->what() - Asked::INVITE), NodeId(asked->node()), asked->invitation()},
         [call = std::move(call)](const Result<ClusterChanged>& changed) {
           if (!changed) return call->fail(changed.error());
           native::pb::ClusterChanged reply;
           reply.set_invitation(changed->invitation);
           reply.set_node(changed->node.value);
           call->reply(native::FrameKind::cluster_changed, reply);
         });
}

}  // namespace sluice::broker
