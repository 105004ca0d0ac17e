// Made of protocol/native/cluster.proto by scripts/proto_messages.
#include "protocol/native/cluster.pb.h"
namespace sluice::native::pb {
void ClusterStatus::Clear() {
  proto::clear(with_balance_);
  proto::clear(with_archive_);
  proto::clear(only_level_);
}
std::size_t ClusterStatus::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(with_balance_);
  size += proto::Field<proto::Plain, 2>::size(with_archive_);
  size += proto::Field<proto::Plain, 3>::size(only_level_);
  return remember(size);
}
std::uint8_t* ClusterStatus::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(with_balance_, at);
  at = proto::Field<proto::Plain, 2>::write(with_archive_, at);
  at = proto::Field<proto::Plain, 3>::write(only_level_, at);
  return at;
}
bool ClusterStatus::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, with_balance_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, with_archive_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, only_level_);
    default: return in.skip(tag);
  }
}
void ClusterArchive::Point::Clear() {
  proto::clear(id_);
  proto::clear(round_);
  proto::clear(time_ms_);
  proto::clear(age_ms_);
  proto::clear(size_bytes_);
}
std::size_t ClusterArchive::Point::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(id_);
  size += proto::Field<proto::Plain, 2>::size(round_);
  size += proto::Field<proto::Plain, 3>::size(time_ms_);
  size += proto::Field<proto::Plain, 4>::size(age_ms_);
  size += proto::Field<proto::Plain, 5>::size(size_bytes_);
  return remember(size);
}
std::uint8_t* ClusterArchive::Point::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(id_, at);
  at = proto::Field<proto::Plain, 2>::write(round_, at);
  at = proto::Field<proto::Plain, 3>::write(time_ms_, at);
  at = proto::Field<proto::Plain, 4>::write(age_ms_, at);
  at = proto::Field<proto::Plain, 5>::write(size_bytes_, at);
  return at;
}
bool ClusterArchive::Point::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, id_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, round_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, time_ms_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, age_ms_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, size_bytes_);
    default: return in.skip(tag);
  }
}
void ClusterArchive::Clear() {
  proto::clear(url_);
  proto::clear(series_);
  proto::clear(every_ms_);
  proto::clear(exact_);
  proto::clear(mixed_);
  proto::clear(behind_);
  proto::clear(obstacle_);
  proto::clear(failed_round_);
  proto::clear(uploading_);
  proto::clear(uploaded_bytes_);
  proto::clear(upload_bytes_);
  proto::clear(broken_points_);
  proto::clear(other_series_);
}
std::size_t ClusterArchive::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(url_);
  size += proto::Field<proto::Text, 2>::size(series_);
  size += proto::Field<proto::Plain, 3>::size(every_ms_);
  size += proto::Field<proto::Message, 4>::size(exact_);
  size += proto::Field<proto::Message, 5>::size(mixed_);
  size += proto::Field<proto::Plain, 6>::size(behind_);
  size += proto::Field<proto::Text, 7>::size(obstacle_);
  size += proto::Field<proto::Plain, 8>::size(failed_round_);
  size += proto::Field<proto::Plain, 9>::size(uploading_);
  size += proto::Field<proto::Plain, 10>::size(uploaded_bytes_);
  size += proto::Field<proto::Plain, 11>::size(upload_bytes_);
  size += proto::Field<proto::Text, 12>::size(broken_points_);
  size += proto::Field<proto::Text, 13>::size(other_series_);
  return remember(size);
}
std::uint8_t* ClusterArchive::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(url_, at);
  at = proto::Field<proto::Text, 2>::write(series_, at);
  at = proto::Field<proto::Plain, 3>::write(every_ms_, at);
  at = proto::Field<proto::Message, 4>::write(exact_, at);
  at = proto::Field<proto::Message, 5>::write(mixed_, at);
  at = proto::Field<proto::Plain, 6>::write(behind_, at);
  at = proto::Field<proto::Text, 7>::write(obstacle_, at);
  at = proto::Field<proto::Plain, 8>::write(failed_round_, at);
  at = proto::Field<proto::Plain, 9>::write(uploading_, at);
  at = proto::Field<proto::Plain, 10>::write(uploaded_bytes_, at);
  at = proto::Field<proto::Plain, 11>::write(upload_bytes_, at);
  at = proto::Field<proto::Text, 12>::write(broken_points_, at);
  at = proto::Field<proto::Text, 13>::write(other_series_, at);
  return at;
}
bool ClusterArchive::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, url_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, series_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, every_ms_);
    case 4: return proto::Field<proto::Message, 4>::read(tag, in, exact_);
    case 5: return proto::Field<proto::Message, 5>::read(tag, in, mixed_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, behind_);
    case 7: return proto::Field<proto::Text, 7>::read(tag, in, obstacle_);
    case 8: return proto::Field<proto::Plain, 8>::read(tag, in, failed_round_);
    case 9: return proto::Field<proto::Plain, 9>::read(tag, in, uploading_);
    case 10: return proto::Field<proto::Plain, 10>::read(tag, in, uploaded_bytes_);
    case 11: return proto::Field<proto::Plain, 11>::read(tag, in, upload_bytes_);
    case 12: return proto::Field<proto::Text, 12>::read(tag, in, broken_points_);
    case 13: return proto::Field<proto::Text, 13>::read(tag, in, other_series_);
    default: return in.skip(tag);
  }
}
void ClusterRecovery::Clear() {
  proto::clear(closed_groups_);
  proto::clear(text_);
  proto::clear(needs_operator_);
  proto::clear(results_);
}
std::size_t ClusterRecovery::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(closed_groups_);
  size += proto::Field<proto::Text, 2>::size(text_);
  size += proto::Field<proto::Plain, 3>::size(needs_operator_);
  size += proto::Field<proto::Text, 4>::size(results_);
  return remember(size);
}
std::uint8_t* ClusterRecovery::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(closed_groups_, at);
  at = proto::Field<proto::Text, 2>::write(text_, at);
  at = proto::Field<proto::Plain, 3>::write(needs_operator_, at);
  at = proto::Field<proto::Text, 4>::write(results_, at);
  return at;
}
bool ClusterRecovery::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, closed_groups_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, text_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, needs_operator_);
    case 4: return proto::Field<proto::Text, 4>::read(tag, in, results_);
    default: return in.skip(tag);
  }
}
void ClusterBalance::Usage::Clear() {
  proto::clear(node_);
  proto::clear(disk_bytes_);
  proto::clear(free_bytes_);
  proto::clear(replica_bytes_);
  proto::clear(load_bytes_per_s_);
}
std::size_t ClusterBalance::Usage::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(node_);
  size += proto::Field<proto::Plain, 2>::size(disk_bytes_);
  size += proto::Field<proto::Plain, 3>::size(free_bytes_);
  size += proto::Field<proto::Plain, 4>::size(replica_bytes_);
  size += proto::Field<proto::Plain, 5>::size(load_bytes_per_s_);
  return remember(size);
}
std::uint8_t* ClusterBalance::Usage::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(node_, at);
  at = proto::Field<proto::Plain, 2>::write(disk_bytes_, at);
  at = proto::Field<proto::Plain, 3>::write(free_bytes_, at);
  at = proto::Field<proto::Plain, 4>::write(replica_bytes_, at);
  at = proto::Field<proto::Plain, 5>::write(load_bytes_per_s_, at);
  return at;
}
bool ClusterBalance::Usage::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, node_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, disk_bytes_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, free_bytes_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, replica_bytes_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, load_bytes_per_s_);
    default: return in.skip(tag);
  }
}
void ClusterBalance::Move::Clear() {
  proto::clear(group_);
  proto::clear(from_node_);
  proto::clear(to_node_);
  proto::clear(reason_);
  proto::clear(state_);
  proto::clear(size_bytes_);
  proto::clear(copied_bytes_);
  proto::clear(blocked_by_);
}
std::size_t ClusterBalance::Move::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(group_);
  size += proto::Field<proto::Plain, 2>::size(from_node_);
  size += proto::Field<proto::Plain, 3>::size(to_node_);
  size += proto::Field<proto::Text, 4>::size(reason_);
  size += proto::Field<proto::Text, 5>::size(state_);
  size += proto::Field<proto::Plain, 6>::size(size_bytes_);
  size += proto::Field<proto::Plain, 7>::size(copied_bytes_);
  size += proto::Field<proto::Text, 8>::size(blocked_by_);
  return remember(size);
}
std::uint8_t* ClusterBalance::Move::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(group_, at);
  at = proto::Field<proto::Plain, 2>::write(from_node_, at);
  at = proto::Field<proto::Plain, 3>::write(to_node_, at);
  at = proto::Field<proto::Text, 4>::write(reason_, at);
  at = proto::Field<proto::Text, 5>::write(state_, at);
  at = proto::Field<proto::Plain, 6>::write(size_bytes_, at);
  at = proto::Field<proto::Plain, 7>::write(copied_bytes_, at);
  at = proto::Field<proto::Text, 8>::write(blocked_by_, at);
  return at;
}
bool ClusterBalance::Move::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, group_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, from_node_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, to_node_);
    case 4: return proto::Field<proto::Text, 4>::read(tag, in, reason_);
    case 5: return proto::Field<proto::Text, 5>::read(tag, in, state_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, size_bytes_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, copied_bytes_);
    case 8: return proto::Field<proto::Text, 8>::read(tag, in, blocked_by_);
    default: return in.skip(tag);
  }
}
void ClusterBalance::Clear() {
  proto::clear(nodes_);
  proto::clear(moves_);
  proto::clear(notes_);
  proto::clear(bytes_to_go_);
  proto::clear(balanced_);
  proto::clear(text_);
}
std::size_t ClusterBalance::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(nodes_);
  size += proto::Field<proto::Message, 2>::size(moves_);
  size += proto::Field<proto::Text, 3>::size(notes_);
  size += proto::Field<proto::Plain, 4>::size(bytes_to_go_);
  size += proto::Field<proto::Plain, 5>::size(balanced_);
  size += proto::Field<proto::Text, 6>::size(text_);
  return remember(size);
}
std::uint8_t* ClusterBalance::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(nodes_, at);
  at = proto::Field<proto::Message, 2>::write(moves_, at);
  at = proto::Field<proto::Text, 3>::write(notes_, at);
  at = proto::Field<proto::Plain, 4>::write(bytes_to_go_, at);
  at = proto::Field<proto::Plain, 5>::write(balanced_, at);
  at = proto::Field<proto::Text, 6>::write(text_, at);
  return at;
}
bool ClusterBalance::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, nodes_);
    case 2: return proto::Field<proto::Message, 2>::read(tag, in, moves_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, notes_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, bytes_to_go_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, balanced_);
    case 6: return proto::Field<proto::Text, 6>::read(tag, in, text_);
    default: return in.skip(tag);
  }
}
void ClusterStatusReply::Member::Clear() {
  proto::clear(id_);
  proto::clear(address_);
  proto::clear(state_);
  proto::clear(drained_);
  proto::clear(leads_);
  proto::clear(votes_);
  proto::clear(in_sync_);
  proto::clear(level_);
  proto::clear(zone_);
  proto::clear(replicas_);
  proto::clear(replicas_in_sync_);
  proto::clear(replaced_);
}
std::size_t ClusterStatusReply::Member::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(id_);
  size += proto::Field<proto::Text, 2>::size(address_);
  size += proto::Field<proto::Text, 3>::size(state_);
  size += proto::Field<proto::Plain, 4>::size(drained_);
  size += proto::Field<proto::Plain, 5>::size(leads_);
  size += proto::Field<proto::Plain, 6>::size(votes_);
  size += proto::Field<proto::Plain, 7>::size(in_sync_);
  size += proto::Field<proto::Plain, 8>::size(level_);
  size += proto::Field<proto::Text, 9>::size(zone_);
  size += proto::Field<proto::Plain, 10>::size(replicas_);
  size += proto::Field<proto::Plain, 11>::size(replicas_in_sync_);
  size += proto::Field<proto::Plain, 12>::size(replaced_);
  return remember(size);
}
std::uint8_t* ClusterStatusReply::Member::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(id_, at);
  at = proto::Field<proto::Text, 2>::write(address_, at);
  at = proto::Field<proto::Text, 3>::write(state_, at);
  at = proto::Field<proto::Plain, 4>::write(drained_, at);
  at = proto::Field<proto::Plain, 5>::write(leads_, at);
  at = proto::Field<proto::Plain, 6>::write(votes_, at);
  at = proto::Field<proto::Plain, 7>::write(in_sync_, at);
  at = proto::Field<proto::Plain, 8>::write(level_, at);
  at = proto::Field<proto::Text, 9>::write(zone_, at);
  at = proto::Field<proto::Plain, 10>::write(replicas_, at);
  at = proto::Field<proto::Plain, 11>::write(replicas_in_sync_, at);
  at = proto::Field<proto::Plain, 12>::write(replaced_, at);
  return at;
}
bool ClusterStatusReply::Member::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, id_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, address_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, state_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, drained_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, leads_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, votes_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, in_sync_);
    case 8: return proto::Field<proto::Plain, 8>::read(tag, in, level_);
    case 9: return proto::Field<proto::Text, 9>::read(tag, in, zone_);
    case 10: return proto::Field<proto::Plain, 10>::read(tag, in, replicas_);
    case 11: return proto::Field<proto::Plain, 11>::read(tag, in, replicas_in_sync_);
    case 12: return proto::Field<proto::Plain, 12>::read(tag, in, replaced_);
    default: return in.skip(tag);
  }
}
void ClusterStatusReply::Fault::Clear() {
  proto::clear(node_);
  proto::clear(code_);
  proto::clear(text_);
}
std::size_t ClusterStatusReply::Fault::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(node_);
  size += proto::Field<proto::Text, 2>::size(code_);
  size += proto::Field<proto::Text, 3>::size(text_);
  return remember(size);
}
std::uint8_t* ClusterStatusReply::Fault::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(node_, at);
  at = proto::Field<proto::Text, 2>::write(code_, at);
  at = proto::Field<proto::Text, 3>::write(text_, at);
  return at;
}
bool ClusterStatusReply::Fault::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, node_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, code_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, text_);
    default: return in.skip(tag);
  }
}
void ClusterStatusReply::Clear() {
  proto::clear(members_);
  proto::clear(groups_);
  proto::clear(groups_without_leader_);
  proto::clear(groups_without_failover_);
  proto::clear(whole_);
  proto::clear(level_);
  proto::clear(downgrade_until_ms_);
  proto::clear(faults_);
  proto::clear(groups_without_zone_failover_);
  proto::clear(zones_text_);
  proto::clear(paused_);
  proto::clear(balance_);
  proto::clear(balance_error_);
  proto::clear(archive_);
  proto::clear(recovery_);
}
std::size_t ClusterStatusReply::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(members_);
  size += proto::Field<proto::Plain, 2>::size(groups_);
  size += proto::Field<proto::Plain, 3>::size(groups_without_leader_);
  size += proto::Field<proto::Plain, 4>::size(groups_without_failover_);
  size += proto::Field<proto::Plain, 5>::size(whole_);
  size += proto::Field<proto::Plain, 6>::size(level_);
  size += proto::Field<proto::Plain, 7>::size(downgrade_until_ms_);
  size += proto::Field<proto::Message, 8>::size(faults_);
  size += proto::Field<proto::Plain, 9>::size(groups_without_zone_failover_);
  size += proto::Field<proto::Text, 10>::size(zones_text_);
  size += proto::Field<proto::Plain, 11>::size(paused_);
  size += proto::Field<proto::Message, 12>::size(balance_);
  size += proto::Field<proto::Text, 13>::size(balance_error_);
  size += proto::Field<proto::Message, 14>::size(archive_);
  size += proto::Field<proto::Message, 15>::size(recovery_);
  return remember(size);
}
std::uint8_t* ClusterStatusReply::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(members_, at);
  at = proto::Field<proto::Plain, 2>::write(groups_, at);
  at = proto::Field<proto::Plain, 3>::write(groups_without_leader_, at);
  at = proto::Field<proto::Plain, 4>::write(groups_without_failover_, at);
  at = proto::Field<proto::Plain, 5>::write(whole_, at);
  at = proto::Field<proto::Plain, 6>::write(level_, at);
  at = proto::Field<proto::Plain, 7>::write(downgrade_until_ms_, at);
  at = proto::Field<proto::Message, 8>::write(faults_, at);
  at = proto::Field<proto::Plain, 9>::write(groups_without_zone_failover_, at);
  at = proto::Field<proto::Text, 10>::write(zones_text_, at);
  at = proto::Field<proto::Plain, 11>::write(paused_, at);
  at = proto::Field<proto::Message, 12>::write(balance_, at);
  at = proto::Field<proto::Text, 13>::write(balance_error_, at);
  at = proto::Field<proto::Message, 14>::write(archive_, at);
  at = proto::Field<proto::Message, 15>::write(recovery_, at);
  return at;
}
bool ClusterStatusReply::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, members_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, groups_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, groups_without_leader_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, groups_without_failover_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, whole_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, level_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, downgrade_until_ms_);
    case 8: return proto::Field<proto::Message, 8>::read(tag, in, faults_);
    case 9: return proto::Field<proto::Plain, 9>::read(tag, in, groups_without_zone_failover_);
    case 10: return proto::Field<proto::Text, 10>::read(tag, in, zones_text_);
    case 11: return proto::Field<proto::Plain, 11>::read(tag, in, paused_);
    case 12: return proto::Field<proto::Message, 12>::read(tag, in, balance_);
    case 13: return proto::Field<proto::Text, 13>::read(tag, in, balance_error_);
    case 14: return proto::Field<proto::Message, 14>::read(tag, in, archive_);
    case 15: return proto::Field<proto::Message, 15>::read(tag, in, recovery_);
    default: return in.skip(tag);
  }
}
void ChangeCluster::Clear() {
  proto::clear(what_);
  proto::clear(node_);
  proto::clear(invitation_);
  proto::clear(lost_nodes_);
  proto::clear(accepted_groups_);
  proto::clear(shown_groups_);
  proto::clear(dry_run_);
}
std::size_t ChangeCluster::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(what_);
  size += proto::Field<proto::Plain, 2>::size(node_);
  size += proto::Field<proto::Bytes, 3>::size(invitation_);
  size += proto::Field<proto::Plain, 4>::size(lost_nodes_);
  size += proto::Field<proto::Plain, 5>::size(accepted_groups_);
  size += proto::Field<proto::Plain, 6>::size(shown_groups_);
  size += proto::Field<proto::Plain, 7>::size(dry_run_);
  return remember(size);
}
std::uint8_t* ChangeCluster::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(what_, at);
  at = proto::Field<proto::Plain, 2>::write(node_, at);
  at = proto::Field<proto::Bytes, 3>::write(invitation_, at);
  at = proto::Field<proto::Plain, 4>::write(lost_nodes_, at);
  at = proto::Field<proto::Plain, 5>::write(accepted_groups_, at);
  at = proto::Field<proto::Plain, 6>::write(shown_groups_, at);
  at = proto::Field<proto::Plain, 7>::write(dry_run_, at);
  return at;
}
bool ChangeCluster::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, what_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, node_);
    case 3: return proto::Field<proto::Bytes, 3>::read(tag, in, invitation_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, lost_nodes_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, accepted_groups_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, shown_groups_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, dry_run_);
    default: return in.skip(tag);
  }
}
void ClusterChanged::Restart::Clear() {
  proto::clear(group_);
  proto::clear(source_);
  proto::clear(node_);
  proto::clear(last_ms_);
  proto::clear(topics_);
}
std::size_t ClusterChanged::Restart::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(group_);
  size += proto::Field<proto::Text, 2>::size(source_);
  size += proto::Field<proto::Plain, 3>::size(node_);
  size += proto::Field<proto::Plain, 4>::size(last_ms_);
  size += proto::Field<proto::Text, 5>::size(topics_);
  return remember(size);
}
std::uint8_t* ClusterChanged::Restart::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(group_, at);
  at = proto::Field<proto::Text, 2>::write(source_, at);
  at = proto::Field<proto::Plain, 3>::write(node_, at);
  at = proto::Field<proto::Plain, 4>::write(last_ms_, at);
  at = proto::Field<proto::Text, 5>::write(topics_, at);
  return at;
}
bool ClusterChanged::Restart::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, group_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, source_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, node_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, last_ms_);
    case 5: return proto::Field<proto::Text, 5>::read(tag, in, topics_);
    default: return in.skip(tag);
  }
}
void ClusterChanged::Clear() {
  proto::clear(invitation_);
  proto::clear(node_);
  proto::clear(round_);
  proto::clear(restarts_);
}
std::size_t ClusterChanged::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(invitation_);
  size += proto::Field<proto::Plain, 2>::size(node_);
  size += proto::Field<proto::Plain, 3>::size(round_);
  size += proto::Field<proto::Message, 4>::size(restarts_);
  return remember(size);
}
std::uint8_t* ClusterChanged::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(invitation_, at);
  at = proto::Field<proto::Plain, 2>::write(node_, at);
  at = proto::Field<proto::Plain, 3>::write(round_, at);
  at = proto::Field<proto::Message, 4>::write(restarts_, at);
  return at;
}
bool ClusterChanged::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, invitation_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, node_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, round_);
    case 4: return proto::Field<proto::Message, 4>::read(tag, in, restarts_);
    default: return in.skip(tag);
  }
}
}
