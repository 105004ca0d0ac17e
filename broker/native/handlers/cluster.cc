// CLUSTER_STATUS and CHANGE_CLUSTER: the nodes of the cluster.
#include <fmt/format.h>

#include "broker/api/node_api.h"
#include "broker/core/access/row_rights.h"
#include "broker/core/cluster/cluster_words.h"
#include "broker/core/cluster/levels.h"
#include "broker/core/cluster/recovery_row.pb.h"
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

void fill_archive(const ArchiveStatus& status, native::pb::ClusterArchive& into) {
  const auto fill_point = [](const ArchiveStatus::Point& point, native::pb::ClusterArchive::Point& told) {
    told.set_id(point.id);
    told.set_round(point.round);
    told.set_time_ms(point.time_ms);
    told.set_age_ms(point.age_ms);
    told.set_size_bytes(point.size_bytes);
  };
  into.set_url(status.url);
  into.set_series(status.series);
  into.set_every_ms(status.every.count());
  if (status.exact) fill_point(*status.exact, *into.mutable_exact());
  if (status.mixed) fill_point(*status.mixed, *into.mutable_mixed());
  into.set_behind(status.is_behind());
  into.set_obstacle(status.obstacle);
  into.set_failed_round(status.keeps_failing ? status.wanted_round : 0);
  into.set_uploading(status.is_uploading);
  into.set_uploaded_bytes(status.uploaded_bytes);
  into.set_upload_bytes(status.upload_bytes);
  for (const std::string& point : status.broken_points) into.add_broken_points(point);
  for (const std::string& series : status.other_series) into.add_other_series(series);
}

void fill_restart(const ClusterView& view, const PlannedRestart& planned, native::pb::ClusterChanged::Restart& into) {
  using enum GroupRestart::From;
  into.set_group(planned.group.value);
  into.set_source(planned.restart.from == replica ? "replica" : planned.restart.from == part ? "archive" : "empty");
  into.set_node(planned.restart.source.value);
  into.set_last_ms(planned.last_ms);
  into.set_topics(topics_text(view, planned.group));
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

/// The results name topics and consumer groups.
void fill_recovery(const ClusterView& view, const ClusterHealth& health, bool with_results,
                   native::pb::ClusterRecovery& into) {
  pb::RecoveryRow row;
  if (!row.ParseFromString(view.recovery_row())) return;
  into.set_closed_groups(health.closed_groups);
  into.set_needs_operator(row.needs_operator());
  if (health.closed_groups > 0)
    into.set_text(fmt::format("{} of {} groups are closed for their recovery. {}", health.closed_groups, health.groups,
                              row.progress()));
  else if (health.restarted_alone > 0)
    into.set_text(fmt::format("{} of {} groups have begun again, and their new records may be on one disk only.",
                              health.restarted_alone, health.groups));
  for (const auto* const sentences : {&row.results(), &row.damage()})
    for (const std::string& result : *sentences)
      if (with_results) into.add_results(result);
}

native::pb::ClusterStatusReply cluster_status_at(NativeCall& call) {
  const ClusterView& view = call.cluster();
  const NodeId self = call.broker().self();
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
  if (health.closed_groups > 0 || !view.recovery_row().empty())
    fill_recovery(view, health, call.allows({Resource::cluster, Operation::alter}, kClusterName),
                  *reply.mutable_recovery());
  return reply;
}

}  // namespace

void handle_cluster_status(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::ClusterStatus>();
  if (!asked) return;
  if (!asked->only_level() || !call->allows(kToActAsGateway, kClusterName))
    if (auto allowed = call->require({Resource::cluster, Operation::describe}, kClusterName); !allowed)
      return call->fail(allowed.error());
  if (asked->only_level()) {
    native::pb::ClusterStatusReply reply;
    reply.set_level(call->cluster().level());
    return call->reply(native::FrameKind::cluster_status_reply, reply);
  }
  if (!asked->with_balance() && !asked->with_archive())
    return call->reply(native::FrameKind::cluster_status_reply, cluster_status_at(*call));
  NodeApi& nodes = call->broker().nodes();
  const CallerPtr caller = call->caller();
  if (asked->with_archive())
    return nodes.describe_archive(caller, [call = std::move(call)](const ArchiveStatus& status) {
      native::pb::ClusterStatusReply reply = cluster_status_at(*call);
      fill_archive(status, *reply.mutable_archive());
      call->reply(native::FrameKind::cluster_status_reply, reply);
    });
  nodes.describe_balance(caller, [call = std::move(call)](const ToldBalance& told) {
    native::pb::ClusterStatusReply reply = cluster_status_at(*call);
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
  if (asked->what() < Asked::INVITE || asked->what() > Asked::RECOVER)
    return call->fail(Errc::invalid_argument, "CHANGE_CLUSTER: it names no change that this node knows");
  // The cluster's key opens all data, and a node that joins loses its own.
  if (asked->what() <= Asked::JOIN && call->caller()->login.kind != Login::Kind::owner)
    return call->fail(Errc::unauthorized,
                      "only the admin socket takes this: run the command with sudo on the node's "
                      "machine, or name its data directory with --broker");
  ChangeCluster& change = call->context().change_cluster;
  if (!change) return call->fail(Errc::unsupported, "this node can't be part of a cluster");
  const CallerPtr caller = call->caller();
  if (std::max({asked->lost_nodes().size(), asked->accepted_groups().size(), asked->shown_groups().size()}) >
      kMostGroups)
    return call->fail(Errc::invalid_argument, "CHANGE_CLUSTER: it names more nodes or groups than a cluster has");
  RecoverOrder recovery{.dry_run = asked->dry_run()};
  for (const std::int32_t node : asked->lost_nodes()) recovery.lost.emplace(node);
  for (const std::uint32_t group : asked->accepted_groups()) recovery.accepted.emplace(group);
  for (const std::uint32_t group : asked->shown_groups()) recovery.shown.emplace(group);
  change({static_cast<ClusterChange::What>(asked->what() - Asked::INVITE), NodeId(asked->node()), asked->invitation(),
          caller, std::move(recovery)},
         [call = std::move(call)](const Result<ClusterChanged>& changed) {
           if (!changed) return call->fail(changed.error());
           native::pb::ClusterChanged reply;
           reply.set_invitation(changed->invitation);
           reply.set_node(changed->node.value);
           reply.set_round(changed->round);
           for (const PlannedRestart& one : changed->restarts)
             fill_restart(call->cluster(), one, *reply.add_restarts());
           call->reply(native::FrameKind::cluster_changed, reply);
         });
}

}  // namespace sluice::broker
