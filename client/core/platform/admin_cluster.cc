// Admin, the nodes of a cluster. See sluice/admin.h.
#include <sluice/cluster.h>

#include "client/core/no_handle.h"
#include "client/core/platform/admin.h"

namespace sluice {

namespace {

using native::pb::ChangeCluster;
using native::pb::ClusterChanged;

constexpr NoHandle kNoClusterAdmin{"Admin", "Client::admin()"};

Result<ClusterStatus> cluster_status_of(const native::pb::ClusterStatusReply& told) {
  ClusterStatus status{{},           told.groups(), told.groups_without_leader(), told.groups_without_failover(),
                       told.whole(), told.level(),  told.downgrade_until_ms()};
  for (const auto& one : told.members()) {
    const bool is_older = one.replicas() == 0;
    status.members.push_back({one.id(), one.address(), one.state(), one.drained(), one.leads(), one.votes(),
                              one.in_sync(), one.level(), one.zone(), is_older ? told.groups() : one.replicas(),
                              is_older ? one.in_sync() : one.replicas_in_sync(), one.replaced()});
  }
  return status;
}

ClusterBalance cluster_balance_of(const native::pb::ClusterBalance& told) {
  ClusterBalance balance{.bytes_to_go = told.bytes_to_go(), .balanced = told.balanced(), .text = told.text()};
  for (const auto& one : told.nodes())
    balance.nodes.push_back(
        {one.node(), one.disk_bytes(), one.free_bytes(), one.replica_bytes(), one.load_bytes_per_s()});
  for (const auto& one : told.moves())
    balance.moves.push_back({one.group(), one.from_node(), one.to_node(), one.reason(), one.state(), one.size_bytes(),
                             one.copied_bytes(), one.blocked_by()});
  for (const std::string& note : told.notes()) balance.notes.push_back(note);
  return balance;
}

Result<ClusterReport> cluster_report_of(const native::pb::ClusterStatusReply& told) {
  ClusterReport report{*cluster_status_of(told)};
  for (const auto& one : told.faults()) report.faults.push_back({one.node(), one.code(), one.text()});
  report.groups_without_zone_failover = told.groups_without_zone_failover();
  report.zones_text = told.zones_text();
  report.paused = told.paused();
  if (told.has_balance()) report.balance = cluster_balance_of(told.balance());
  report.balance_error = told.balance_error();
  report.recovery = {told.recovery().closed_groups(), told.recovery().text(), told.recovery().needs_operator()};
  for (const std::string& result : told.recovery().results()) report.recovery.results.push_back(result);
  return report;
}

Result<ArchiveReport> archive_report_of(const native::pb::ClusterStatusReply& reply) {
  const native::pb::ClusterArchive& told = reply.archive();
  const auto point_of = [](const native::pb::ClusterArchive::Point& one) {
    return one.id().empty()
               ? std::nullopt
               : std::optional(ArchivePoint{one.id(), one.round(), one.time_ms(), one.age_ms(), one.size_bytes()});
  };
  ArchiveReport report{
      told.url(),         told.series(),   told.every_ms(),     point_of(told.exact()), point_of(told.mixed()),
      told.behind(),      told.obstacle(), told.failed_round(), told.uploading(),       told.uploaded_bytes(),
      told.upload_bytes()};
  for (const std::string& point : told.broken_points()) report.broken_points.push_back(point);
  for (const std::string& series : told.other_series()) report.other_series.push_back(series);
  return report;
}

Result<std::vector<RestartedGroup>> restarts_of(const ClusterChanged& told) {
  std::vector<RestartedGroup> groups;
  for (const auto& one : told.restarts())
    groups.push_back({one.group(), one.source(), one.node(), one.last_ms(), one.topics()});
  return groups;
}

/// Every change may be made twice.
template <class T, class Convert>
Pending<T> change_cluster(Admin::Impl* admin, ChangeCluster::What what, std::int32_t node, std::string invitation,
                          Admin::Timeout timeout, Convert convert) {
  if (admin == nullptr) return kNoClusterAdmin;
  auto question = std::make_shared<ChangeCluster>();
  question->set_what(what);
  question->set_node(node);
  question->set_invitation(std::move(invitation));
  return admin->ask<T, ClusterChanged>(native::FrameKind::change_cluster, question, true, timeout, convert,
                                       what >= ChangeCluster::ARCHIVE_NOW     ? native::kFeatureArchive
                                       : what >= ChangeCluster::PAUSE_BALANCE ? native::kFeatureBalance
                                                                              : native::kFeatureCluster);
}

Result<void> without_result(const ClusterChanged&) { return {}; }

}  // namespace

Pending<ClusterStatus> Admin::cluster_status(Timeout timeout) const {
  if (!impl_) return kNoClusterAdmin;
  return impl_->ask<ClusterStatus, native::pb::ClusterStatusReply>(native::FrameKind::cluster_status,
                                                                   std::make_shared<native::pb::ClusterStatus>(), true,
                                                                   timeout, cluster_status_of, native::kFeatureCluster);
}

Pending<std::uint32_t> Admin::feature_level(Timeout timeout) const {
  if (!impl_) return kNoClusterAdmin;
  auto question = std::make_shared<native::pb::ClusterStatus>();
  question->set_only_level(true);
  return impl_->ask<std::uint32_t, native::pb::ClusterStatusReply>(
      native::FrameKind::cluster_status, question, true, timeout,
      [](const native::pb::ClusterStatusReply& told) { return Result<std::uint32_t>(told.level()); },
      native::kFeatureCluster);
}

Pending<ClusterReport> Admin::cluster_report(Timeout timeout) const {
  if (!impl_) return kNoClusterAdmin;
  auto question = std::make_shared<native::pb::ClusterStatus>();
  question->set_with_balance(true);
  return impl_->ask<ClusterReport, native::pb::ClusterStatusReply>(native::FrameKind::cluster_status, question, true,
                                                                   timeout, cluster_report_of, native::kFeatureCluster);
}

Pending<std::string> Admin::invite(Timeout timeout) const {
  return change_cluster<std::string>(impl_.get(), ChangeCluster::INVITE, 0, {}, timeout,
                                     [](const ClusterChanged& told) { return Result<std::string>(told.invitation()); });
}

Pending<std::int32_t> Admin::join(std::string invitation, Timeout timeout) const {
  return change_cluster<std::int32_t>(impl_.get(), ChangeCluster::JOIN, 0, std::move(invitation), timeout,
                                      [](const ClusterChanged& told) { return Result<std::int32_t>(told.node()); });
}

Pending<void> Admin::drain_node(std::int32_t node, bool drain, Timeout timeout) const {
  return change_cluster<void>(impl_.get(), drain ? ChangeCluster::DRAIN : ChangeCluster::UNDRAIN, node, {}, timeout,
                              without_result);
}

Pending<void> Admin::remove_node(std::int32_t node, Timeout timeout) const {
  return change_cluster<void>(impl_.get(), ChangeCluster::REMOVE, node, {}, timeout, without_result);
}

Pending<void> Admin::finish_upgrade(Timeout timeout) const {
  return change_cluster<void>(impl_.get(), ChangeCluster::FINISH_UPGRADE, 0, {}, timeout, without_result);
}

Pending<void> Admin::pause_balance(bool pause, Timeout timeout) const {
  return change_cluster<void>(impl_.get(), pause ? ChangeCluster::PAUSE_BALANCE : ChangeCluster::RESUME_BALANCE, 0, {},
                              timeout, without_result);
}

Pending<std::vector<RestartedGroup>> Admin::recover(const RecoverOptions& options, Timeout timeout) const {
  if (!impl_) return kNoClusterAdmin;
  auto question = std::make_shared<ChangeCluster>();
  question->set_what(ChangeCluster::RECOVER);
  *question->mutable_lost_nodes() = options.lost_nodes;
  *question->mutable_accepted_groups() = options.accepted_groups;
  *question->mutable_shown_groups() = options.shown_groups;
  question->set_dry_run(options.dry_run);
  return impl_->ask<std::vector<RestartedGroup>, ClusterChanged>(native::FrameKind::change_cluster, question, true,
                                                                 timeout, restarts_of, native::kFeatureArchive);
}

Pending<ArchiveReport> Admin::archive_report(Timeout timeout) const {
  if (!impl_) return kNoClusterAdmin;
  auto question = std::make_shared<native::pb::ClusterStatus>();
  question->set_with_archive(true);
  return impl_->ask<ArchiveReport, native::pb::ClusterStatusReply>(native::FrameKind::cluster_status, question, true,
                                                                   timeout, archive_report_of, native::kFeatureArchive);
}

Pending<std::uint64_t> Admin::archive_now(bool in_new_series, Timeout timeout) const {
  return change_cluster<std::uint64_t>(
      impl_.get(), in_new_series ? ChangeCluster::ARCHIVE_ANEW : ChangeCluster::ARCHIVE_NOW, 0, {}, timeout,
      [](const ClusterChanged& told) { return Result<std::uint64_t>(told.round()); });
}

}  // namespace sluice
