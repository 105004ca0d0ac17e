// Made of protocol/native/cluster.proto by scripts/proto_messages.
#pragma once
#include "protocol/base/proto_fields.h"
namespace sluice::native::pb {
class ClusterStatus final : public ProtoMessage {
 public:
static constexpr int kWithBalanceFieldNumber = 1;
void clear_with_balance() { proto::clear(with_balance_); }
bool with_balance() const { return with_balance_; }
void set_with_balance(bool value) { with_balance_ = value; }
static constexpr int kWithArchiveFieldNumber = 2;
void clear_with_archive() { proto::clear(with_archive_); }
bool with_archive() const { return with_archive_; }
void set_with_archive(bool value) { with_archive_ = value; }
static constexpr int kOnlyLevelFieldNumber = 3;
void clear_only_level() { proto::clear(only_level_); }
bool only_level() const { return only_level_; }
void set_only_level(bool value) { only_level_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
bool with_balance_{};
bool with_archive_{};
bool only_level_{};
};
class ClusterArchive final : public ProtoMessage {
 public:
class Point final : public ProtoMessage {
 public:
static constexpr int kIdFieldNumber = 1;
void clear_id() { proto::clear(id_); }
const std::string& id() const { return id_; }
std::string* mutable_id() { return &id_; }
template <class... Value> void set_id(Value&&... value) { proto::assign(id_, std::forward<Value>(value)...); }
static constexpr int kRoundFieldNumber = 2;
void clear_round() { proto::clear(round_); }
std::uint64_t round() const { return round_; }
void set_round(std::uint64_t value) { round_ = value; }
static constexpr int kTimeMsFieldNumber = 3;
void clear_time_ms() { proto::clear(time_ms_); }
std::int64_t time_ms() const { return time_ms_; }
void set_time_ms(std::int64_t value) { time_ms_ = value; }
static constexpr int kAgeMsFieldNumber = 4;
void clear_age_ms() { proto::clear(age_ms_); }
std::int64_t age_ms() const { return age_ms_; }
void set_age_ms(std::int64_t value) { age_ms_ = value; }
static constexpr int kSizeBytesFieldNumber = 5;
void clear_size_bytes() { proto::clear(size_bytes_); }
std::uint64_t size_bytes() const { return size_bytes_; }
void set_size_bytes(std::uint64_t value) { size_bytes_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string id_{};
std::uint64_t round_{};
std::int64_t time_ms_{};
std::int64_t age_ms_{};
std::uint64_t size_bytes_{};
};
static constexpr int kUrlFieldNumber = 1;
void clear_url() { proto::clear(url_); }
const std::string& url() const { return url_; }
std::string* mutable_url() { return &url_; }
template <class... Value> void set_url(Value&&... value) { proto::assign(url_, std::forward<Value>(value)...); }
static constexpr int kSeriesFieldNumber = 2;
void clear_series() { proto::clear(series_); }
const std::string& series() const { return series_; }
std::string* mutable_series() { return &series_; }
template <class... Value> void set_series(Value&&... value) { proto::assign(series_, std::forward<Value>(value)...); }
static constexpr int kEveryMsFieldNumber = 3;
void clear_every_ms() { proto::clear(every_ms_); }
std::int64_t every_ms() const { return every_ms_; }
void set_every_ms(std::int64_t value) { every_ms_ = value; }
static constexpr int kExactFieldNumber = 4;
void clear_exact() { proto::clear(exact_); }
bool has_exact() const { return exact_.has(); }
const Point& exact() const { return *exact_; }
Point* mutable_exact() { return exact_.make(); }
static constexpr int kMixedFieldNumber = 5;
void clear_mixed() { proto::clear(mixed_); }
bool has_mixed() const { return mixed_.has(); }
const Point& mixed() const { return *mixed_; }
Point* mutable_mixed() { return mixed_.make(); }
static constexpr int kBehindFieldNumber = 6;
void clear_behind() { proto::clear(behind_); }
bool behind() const { return behind_; }
void set_behind(bool value) { behind_ = value; }
static constexpr int kObstacleFieldNumber = 7;
void clear_obstacle() { proto::clear(obstacle_); }
const std::string& obstacle() const { return obstacle_; }
std::string* mutable_obstacle() { return &obstacle_; }
template <class... Value> void set_obstacle(Value&&... value) { proto::assign(obstacle_, std::forward<Value>(value)...); }
static constexpr int kFailedRoundFieldNumber = 8;
void clear_failed_round() { proto::clear(failed_round_); }
std::uint64_t failed_round() const { return failed_round_; }
void set_failed_round(std::uint64_t value) { failed_round_ = value; }
static constexpr int kUploadingFieldNumber = 9;
void clear_uploading() { proto::clear(uploading_); }
bool uploading() const { return uploading_; }
void set_uploading(bool value) { uploading_ = value; }
static constexpr int kUploadedBytesFieldNumber = 10;
void clear_uploaded_bytes() { proto::clear(uploaded_bytes_); }
std::uint64_t uploaded_bytes() const { return uploaded_bytes_; }
void set_uploaded_bytes(std::uint64_t value) { uploaded_bytes_ = value; }
static constexpr int kUploadBytesFieldNumber = 11;
void clear_upload_bytes() { proto::clear(upload_bytes_); }
std::uint64_t upload_bytes() const { return upload_bytes_; }
void set_upload_bytes(std::uint64_t value) { upload_bytes_ = value; }
static constexpr int kBrokenPointsFieldNumber = 12;
void clear_broken_points() { proto::clear(broken_points_); }
int broken_points_size() const { return static_cast<int>(broken_points_.size()); }
const proto::Repeated<std::string>& broken_points() const { return broken_points_; }
proto::Repeated<std::string>* mutable_broken_points() { return &broken_points_; }
const std::string& broken_points(int index) const { return broken_points_[index]; }
std::string* mutable_broken_points(int index) { return &broken_points_[index]; }
std::string* add_broken_points() { return broken_points_.Add(); }
template <class... Value> void add_broken_points(Value&&... value) { proto::assign(*broken_points_.Add(), std::forward<Value>(value)...); }
static constexpr int kOtherSeriesFieldNumber = 13;
void clear_other_series() { proto::clear(other_series_); }
int other_series_size() const { return static_cast<int>(other_series_.size()); }
const proto::Repeated<std::string>& other_series() const { return other_series_; }
proto::Repeated<std::string>* mutable_other_series() { return &other_series_; }
const std::string& other_series(int index) const { return other_series_[index]; }
std::string* mutable_other_series(int index) { return &other_series_[index]; }
std::string* add_other_series() { return other_series_.Add(); }
template <class... Value> void add_other_series(Value&&... value) { proto::assign(*other_series_.Add(), std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string url_{};
std::string series_{};
std::int64_t every_ms_{};
proto::Nested<Point> exact_{};
proto::Nested<Point> mixed_{};
bool behind_{};
std::string obstacle_{};
std::uint64_t failed_round_{};
bool uploading_{};
std::uint64_t uploaded_bytes_{};
std::uint64_t upload_bytes_{};
proto::Repeated<std::string> broken_points_{};
proto::Repeated<std::string> other_series_{};
};
class ClusterRecovery final : public ProtoMessage {
 public:
static constexpr int kClosedGroupsFieldNumber = 1;
void clear_closed_groups() { proto::clear(closed_groups_); }
std::uint32_t closed_groups() const { return closed_groups_; }
void set_closed_groups(std::uint32_t value) { closed_groups_ = value; }
static constexpr int kTextFieldNumber = 2;
void clear_text() { proto::clear(text_); }
const std::string& text() const { return text_; }
std::string* mutable_text() { return &text_; }
template <class... Value> void set_text(Value&&... value) { proto::assign(text_, std::forward<Value>(value)...); }
static constexpr int kNeedsOperatorFieldNumber = 3;
void clear_needs_operator() { proto::clear(needs_operator_); }
bool needs_operator() const { return needs_operator_; }
void set_needs_operator(bool value) { needs_operator_ = value; }
static constexpr int kResultsFieldNumber = 4;
void clear_results() { proto::clear(results_); }
int results_size() const { return static_cast<int>(results_.size()); }
const proto::Repeated<std::string>& results() const { return results_; }
proto::Repeated<std::string>* mutable_results() { return &results_; }
const std::string& results(int index) const { return results_[index]; }
std::string* mutable_results(int index) { return &results_[index]; }
std::string* add_results() { return results_.Add(); }
template <class... Value> void add_results(Value&&... value) { proto::assign(*results_.Add(), std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint32_t closed_groups_{};
std::string text_{};
bool needs_operator_{};
proto::Repeated<std::string> results_{};
};
class ClusterBalance final : public ProtoMessage {
 public:
class Usage final : public ProtoMessage {
 public:
static constexpr int kNodeFieldNumber = 1;
void clear_node() { proto::clear(node_); }
std::int32_t node() const { return node_; }
void set_node(std::int32_t value) { node_ = value; }
static constexpr int kDiskBytesFieldNumber = 2;
void clear_disk_bytes() { proto::clear(disk_bytes_); }
std::uint64_t disk_bytes() const { return disk_bytes_; }
void set_disk_bytes(std::uint64_t value) { disk_bytes_ = value; }
static constexpr int kFreeBytesFieldNumber = 3;
void clear_free_bytes() { proto::clear(free_bytes_); }
std::uint64_t free_bytes() const { return free_bytes_; }
void set_free_bytes(std::uint64_t value) { free_bytes_ = value; }
static constexpr int kReplicaBytesFieldNumber = 4;
void clear_replica_bytes() { proto::clear(replica_bytes_); }
std::uint64_t replica_bytes() const { return replica_bytes_; }
void set_replica_bytes(std::uint64_t value) { replica_bytes_ = value; }
static constexpr int kLoadBytesPerSFieldNumber = 5;
void clear_load_bytes_per_s() { proto::clear(load_bytes_per_s_); }
std::uint64_t load_bytes_per_s() const { return load_bytes_per_s_; }
void set_load_bytes_per_s(std::uint64_t value) { load_bytes_per_s_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::int32_t node_{};
std::uint64_t disk_bytes_{};
std::uint64_t free_bytes_{};
std::uint64_t replica_bytes_{};
std::uint64_t load_bytes_per_s_{};
};
class Move final : public ProtoMessage {
 public:
static constexpr int kGroupFieldNumber = 1;
void clear_group() { proto::clear(group_); }
std::uint32_t group() const { return group_; }
void set_group(std::uint32_t value) { group_ = value; }
static constexpr int kFromNodeFieldNumber = 2;
void clear_from_node() { proto::clear(from_node_); }
std::int32_t from_node() const { return from_node_; }
void set_from_node(std::int32_t value) { from_node_ = value; }
static constexpr int kToNodeFieldNumber = 3;
void clear_to_node() { proto::clear(to_node_); }
std::int32_t to_node() const { return to_node_; }
void set_to_node(std::int32_t value) { to_node_ = value; }
static constexpr int kReasonFieldNumber = 4;
void clear_reason() { proto::clear(reason_); }
const std::string& reason() const { return reason_; }
std::string* mutable_reason() { return &reason_; }
template <class... Value> void set_reason(Value&&... value) { proto::assign(reason_, std::forward<Value>(value)...); }
static constexpr int kStateFieldNumber = 5;
void clear_state() { proto::clear(state_); }
const std::string& state() const { return state_; }
std::string* mutable_state() { return &state_; }
template <class... Value> void set_state(Value&&... value) { proto::assign(state_, std::forward<Value>(value)...); }
static constexpr int kSizeBytesFieldNumber = 6;
void clear_size_bytes() { proto::clear(size_bytes_); }
std::uint64_t size_bytes() const { return size_bytes_; }
void set_size_bytes(std::uint64_t value) { size_bytes_ = value; }
static constexpr int kCopiedBytesFieldNumber = 7;
void clear_copied_bytes() { proto::clear(copied_bytes_); }
std::uint64_t copied_bytes() const { return copied_bytes_; }
void set_copied_bytes(std::uint64_t value) { copied_bytes_ = value; }
static constexpr int kBlockedByFieldNumber = 8;
void clear_blocked_by() { proto::clear(blocked_by_); }
const std::string& blocked_by() const { return blocked_by_; }
std::string* mutable_blocked_by() { return &blocked_by_; }
template <class... Value> void set_blocked_by(Value&&... value) { proto::assign(blocked_by_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint32_t group_{};
std::int32_t from_node_{};
std::int32_t to_node_{};
std::string reason_{};
std::string state_{};
std::uint64_t size_bytes_{};
std::uint64_t copied_bytes_{};
std::string blocked_by_{};
};
static constexpr int kNodesFieldNumber = 1;
void clear_nodes() { proto::clear(nodes_); }
int nodes_size() const { return static_cast<int>(nodes_.size()); }
const proto::Repeated<Usage>& nodes() const { return nodes_; }
proto::Repeated<Usage>* mutable_nodes() { return &nodes_; }
const Usage& nodes(int index) const { return nodes_[index]; }
Usage* mutable_nodes(int index) { return &nodes_[index]; }
Usage* add_nodes() { return nodes_.Add(); }
static constexpr int kMovesFieldNumber = 2;
void clear_moves() { proto::clear(moves_); }
int moves_size() const { return static_cast<int>(moves_.size()); }
const proto::Repeated<Move>& moves() const { return moves_; }
proto::Repeated<Move>* mutable_moves() { return &moves_; }
const Move& moves(int index) const { return moves_[index]; }
Move* mutable_moves(int index) { return &moves_[index]; }
Move* add_moves() { return moves_.Add(); }
static constexpr int kNotesFieldNumber = 3;
void clear_notes() { proto::clear(notes_); }
int notes_size() const { return static_cast<int>(notes_.size()); }
const proto::Repeated<std::string>& notes() const { return notes_; }
proto::Repeated<std::string>* mutable_notes() { return &notes_; }
const std::string& notes(int index) const { return notes_[index]; }
std::string* mutable_notes(int index) { return &notes_[index]; }
std::string* add_notes() { return notes_.Add(); }
template <class... Value> void add_notes(Value&&... value) { proto::assign(*notes_.Add(), std::forward<Value>(value)...); }
static constexpr int kBytesToGoFieldNumber = 4;
void clear_bytes_to_go() { proto::clear(bytes_to_go_); }
std::uint64_t bytes_to_go() const { return bytes_to_go_; }
void set_bytes_to_go(std::uint64_t value) { bytes_to_go_ = value; }
static constexpr int kBalancedFieldNumber = 5;
void clear_balanced() { proto::clear(balanced_); }
bool balanced() const { return balanced_; }
void set_balanced(bool value) { balanced_ = value; }
static constexpr int kTextFieldNumber = 6;
void clear_text() { proto::clear(text_); }
const std::string& text() const { return text_; }
std::string* mutable_text() { return &text_; }
template <class... Value> void set_text(Value&&... value) { proto::assign(text_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<Usage> nodes_{};
proto::Repeated<Move> moves_{};
proto::Repeated<std::string> notes_{};
std::uint64_t bytes_to_go_{};
bool balanced_{};
std::string text_{};
};
class ClusterStatusReply final : public ProtoMessage {
 public:
class Member final : public ProtoMessage {
 public:
static constexpr int kIdFieldNumber = 1;
void clear_id() { proto::clear(id_); }
std::int32_t id() const { return id_; }
void set_id(std::int32_t value) { id_ = value; }
static constexpr int kAddressFieldNumber = 2;
void clear_address() { proto::clear(address_); }
const std::string& address() const { return address_; }
std::string* mutable_address() { return &address_; }
template <class... Value> void set_address(Value&&... value) { proto::assign(address_, std::forward<Value>(value)...); }
static constexpr int kStateFieldNumber = 3;
void clear_state() { proto::clear(state_); }
const std::string& state() const { return state_; }
std::string* mutable_state() { return &state_; }
template <class... Value> void set_state(Value&&... value) { proto::assign(state_, std::forward<Value>(value)...); }
static constexpr int kDrainedFieldNumber = 4;
void clear_drained() { proto::clear(drained_); }
bool drained() const { return drained_; }
void set_drained(bool value) { drained_ = value; }
static constexpr int kLeadsFieldNumber = 5;
void clear_leads() { proto::clear(leads_); }
std::uint32_t leads() const { return leads_; }
void set_leads(std::uint32_t value) { leads_ = value; }
static constexpr int kVotesFieldNumber = 6;
void clear_votes() { proto::clear(votes_); }
std::uint32_t votes() const { return votes_; }
void set_votes(std::uint32_t value) { votes_ = value; }
static constexpr int kInSyncFieldNumber = 7;
void clear_in_sync() { proto::clear(in_sync_); }
std::uint32_t in_sync() const { return in_sync_; }
void set_in_sync(std::uint32_t value) { in_sync_ = value; }
static constexpr int kLevelFieldNumber = 8;
void clear_level() { proto::clear(level_); }
std::uint32_t level() const { return level_; }
void set_level(std::uint32_t value) { level_ = value; }
static constexpr int kZoneFieldNumber = 9;
void clear_zone() { proto::clear(zone_); }
const std::string& zone() const { return zone_; }
std::string* mutable_zone() { return &zone_; }
template <class... Value> void set_zone(Value&&... value) { proto::assign(zone_, std::forward<Value>(value)...); }
static constexpr int kReplicasFieldNumber = 10;
void clear_replicas() { proto::clear(replicas_); }
std::uint32_t replicas() const { return replicas_; }
void set_replicas(std::uint32_t value) { replicas_ = value; }
static constexpr int kReplicasInSyncFieldNumber = 11;
void clear_replicas_in_sync() { proto::clear(replicas_in_sync_); }
std::uint32_t replicas_in_sync() const { return replicas_in_sync_; }
void set_replicas_in_sync(std::uint32_t value) { replicas_in_sync_ = value; }
static constexpr int kReplacedFieldNumber = 12;
void clear_replaced() { proto::clear(replaced_); }
bool replaced() const { return replaced_; }
void set_replaced(bool value) { replaced_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::int32_t id_{};
std::string address_{};
std::string state_{};
bool drained_{};
std::uint32_t leads_{};
std::uint32_t votes_{};
std::uint32_t in_sync_{};
std::uint32_t level_{};
std::string zone_{};
std::uint32_t replicas_{};
std::uint32_t replicas_in_sync_{};
bool replaced_{};
};
class Fault final : public ProtoMessage {
 public:
static constexpr int kNodeFieldNumber = 1;
void clear_node() { proto::clear(node_); }
std::int32_t node() const { return node_; }
void set_node(std::int32_t value) { node_ = value; }
static constexpr int kCodeFieldNumber = 2;
void clear_code() { proto::clear(code_); }
const std::string& code() const { return code_; }
std::string* mutable_code() { return &code_; }
template <class... Value> void set_code(Value&&... value) { proto::assign(code_, std::forward<Value>(value)...); }
static constexpr int kTextFieldNumber = 3;
void clear_text() { proto::clear(text_); }
const std::string& text() const { return text_; }
std::string* mutable_text() { return &text_; }
template <class... Value> void set_text(Value&&... value) { proto::assign(text_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::int32_t node_{};
std::string code_{};
std::string text_{};
};
static constexpr int kMembersFieldNumber = 1;
void clear_members() { proto::clear(members_); }
int members_size() const { return static_cast<int>(members_.size()); }
const proto::Repeated<Member>& members() const { return members_; }
proto::Repeated<Member>* mutable_members() { return &members_; }
const Member& members(int index) const { return members_[index]; }
Member* mutable_members(int index) { return &members_[index]; }
Member* add_members() { return members_.Add(); }
static constexpr int kGroupsFieldNumber = 2;
void clear_groups() { proto::clear(groups_); }
std::uint32_t groups() const { return groups_; }
void set_groups(std::uint32_t value) { groups_ = value; }
static constexpr int kGroupsWithoutLeaderFieldNumber = 3;
void clear_groups_without_leader() { proto::clear(groups_without_leader_); }
std::uint32_t groups_without_leader() const { return groups_without_leader_; }
void set_groups_without_leader(std::uint32_t value) { groups_without_leader_ = value; }
static constexpr int kGroupsWithoutFailoverFieldNumber = 4;
void clear_groups_without_failover() { proto::clear(groups_without_failover_); }
std::uint32_t groups_without_failover() const { return groups_without_failover_; }
void set_groups_without_failover(std::uint32_t value) { groups_without_failover_ = value; }
static constexpr int kWholeFieldNumber = 5;
void clear_whole() { proto::clear(whole_); }
bool whole() const { return whole_; }
void set_whole(bool value) { whole_ = value; }
static constexpr int kLevelFieldNumber = 6;
void clear_level() { proto::clear(level_); }
std::uint32_t level() const { return level_; }
void set_level(std::uint32_t value) { level_ = value; }
static constexpr int kDowngradeUntilMsFieldNumber = 7;
void clear_downgrade_until_ms() { proto::clear(downgrade_until_ms_); }
std::int64_t downgrade_until_ms() const { return downgrade_until_ms_; }
void set_downgrade_until_ms(std::int64_t value) { downgrade_until_ms_ = value; }
static constexpr int kFaultsFieldNumber = 8;
void clear_faults() { proto::clear(faults_); }
int faults_size() const { return static_cast<int>(faults_.size()); }
const proto::Repeated<Fault>& faults() const { return faults_; }
proto::Repeated<Fault>* mutable_faults() { return &faults_; }
const Fault& faults(int index) const { return faults_[index]; }
Fault* mutable_faults(int index) { return &faults_[index]; }
Fault* add_faults() { return faults_.Add(); }
static constexpr int kGroupsWithoutZoneFailoverFieldNumber = 9;
void clear_groups_without_zone_failover() { proto::clear(groups_without_zone_failover_); }
std::uint32_t groups_without_zone_failover() const { return groups_without_zone_failover_; }
void set_groups_without_zone_failover(std::uint32_t value) { groups_without_zone_failover_ = value; }
static constexpr int kZonesTextFieldNumber = 10;
void clear_zones_text() { proto::clear(zones_text_); }
const std::string& zones_text() const { return zones_text_; }
std::string* mutable_zones_text() { return &zones_text_; }
template <class... Value> void set_zones_text(Value&&... value) { proto::assign(zones_text_, std::forward<Value>(value)...); }
static constexpr int kPausedFieldNumber = 11;
void clear_paused() { proto::clear(paused_); }
bool paused() const { return paused_; }
void set_paused(bool value) { paused_ = value; }
static constexpr int kBalanceFieldNumber = 12;
void clear_balance() { proto::clear(balance_); }
bool has_balance() const { return balance_.has(); }
const ClusterBalance& balance() const { return *balance_; }
ClusterBalance* mutable_balance() { return balance_.make(); }
static constexpr int kBalanceErrorFieldNumber = 13;
void clear_balance_error() { proto::clear(balance_error_); }
const std::string& balance_error() const { return balance_error_; }
std::string* mutable_balance_error() { return &balance_error_; }
template <class... Value> void set_balance_error(Value&&... value) { proto::assign(balance_error_, std::forward<Value>(value)...); }
static constexpr int kArchiveFieldNumber = 14;
void clear_archive() { proto::clear(archive_); }
bool has_archive() const { return archive_.has(); }
const ClusterArchive& archive() const { return *archive_; }
ClusterArchive* mutable_archive() { return archive_.make(); }
static constexpr int kRecoveryFieldNumber = 15;
void clear_recovery() { proto::clear(recovery_); }
bool has_recovery() const { return recovery_.has(); }
const ClusterRecovery& recovery() const { return *recovery_; }
ClusterRecovery* mutable_recovery() { return recovery_.make(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<Member> members_{};
std::uint32_t groups_{};
std::uint32_t groups_without_leader_{};
std::uint32_t groups_without_failover_{};
bool whole_{};
std::uint32_t level_{};
std::int64_t downgrade_until_ms_{};
proto::Repeated<Fault> faults_{};
std::uint32_t groups_without_zone_failover_{};
std::string zones_text_{};
bool paused_{};
proto::Nested<ClusterBalance> balance_{};
std::string balance_error_{};
proto::Nested<ClusterArchive> archive_{};
proto::Nested<ClusterRecovery> recovery_{};
};
class ChangeCluster final : public ProtoMessage {
 public:
enum What : int { WHAT_UNSPECIFIED = 0, INVITE = 1, JOIN = 2, DRAIN = 3, UNDRAIN = 4, REMOVE = 5, FINISH_UPGRADE = 6, PAUSE_BALANCE = 7, RESUME_BALANCE = 8, ARCHIVE_NOW = 9, ARCHIVE_ANEW = 10, RECOVER = 11 };
static constexpr int kWhatFieldNumber = 1;
void clear_what() { proto::clear(what_); }
What what() const { return what_; }
void set_what(What value) { what_ = value; }
static constexpr int kNodeFieldNumber = 2;
void clear_node() { proto::clear(node_); }
std::int32_t node() const { return node_; }
void set_node(std::int32_t value) { node_ = value; }
static constexpr int kInvitationFieldNumber = 3;
void clear_invitation() { proto::clear(invitation_); }
const std::string& invitation() const { return invitation_; }
std::string* mutable_invitation() { return &invitation_; }
template <class... Value> void set_invitation(Value&&... value) { proto::assign(invitation_, std::forward<Value>(value)...); }
static constexpr int kLostNodesFieldNumber = 4;
void clear_lost_nodes() { proto::clear(lost_nodes_); }
int lost_nodes_size() const { return static_cast<int>(lost_nodes_.size()); }
const std::vector<std::int32_t>& lost_nodes() const { return lost_nodes_; }
std::vector<std::int32_t>* mutable_lost_nodes() { return &lost_nodes_; }
std::int32_t lost_nodes(int index) const { return lost_nodes_[static_cast<std::size_t>(index)]; }
void add_lost_nodes(std::int32_t value) { lost_nodes_.push_back(value); }
static constexpr int kAcceptedGroupsFieldNumber = 5;
void clear_accepted_groups() { proto::clear(accepted_groups_); }
int accepted_groups_size() const { return static_cast<int>(accepted_groups_.size()); }
const std::vector<std::uint32_t>& accepted_groups() const { return accepted_groups_; }
std::vector<std::uint32_t>* mutable_accepted_groups() { return &accepted_groups_; }
std::uint32_t accepted_groups(int index) const { return accepted_groups_[static_cast<std::size_t>(index)]; }
void add_accepted_groups(std::uint32_t value) { accepted_groups_.push_back(value); }
static constexpr int kShownGroupsFieldNumber = 6;
void clear_shown_groups() { proto::clear(shown_groups_); }
int shown_groups_size() const { return static_cast<int>(shown_groups_.size()); }
const std::vector<std::uint32_t>& shown_groups() const { return shown_groups_; }
std::vector<std::uint32_t>* mutable_shown_groups() { return &shown_groups_; }
std::uint32_t shown_groups(int index) const { return shown_groups_[static_cast<std::size_t>(index)]; }
void add_shown_groups(std::uint32_t value) { shown_groups_.push_back(value); }
static constexpr int kDryRunFieldNumber = 7;
void clear_dry_run() { proto::clear(dry_run_); }
bool dry_run() const { return dry_run_; }
void set_dry_run(bool value) { dry_run_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
What what_{};
std::int32_t node_{};
std::string invitation_{};
std::vector<std::int32_t> lost_nodes_{};
std::vector<std::uint32_t> accepted_groups_{};
std::vector<std::uint32_t> shown_groups_{};
bool dry_run_{};
};
class ClusterChanged final : public ProtoMessage {
 public:
class Restart final : public ProtoMessage {
 public:
static constexpr int kGroupFieldNumber = 1;
void clear_group() { proto::clear(group_); }
std::uint32_t group() const { return group_; }
void set_group(std::uint32_t value) { group_ = value; }
static constexpr int kSourceFieldNumber = 2;
void clear_source() { proto::clear(source_); }
const std::string& source() const { return source_; }
std::string* mutable_source() { return &source_; }
template <class... Value> void set_source(Value&&... value) { proto::assign(source_, std::forward<Value>(value)...); }
static constexpr int kNodeFieldNumber = 3;
void clear_node() { proto::clear(node_); }
std::int32_t node() const { return node_; }
void set_node(std::int32_t value) { node_ = value; }
static constexpr int kLastMsFieldNumber = 4;
void clear_last_ms() { proto::clear(last_ms_); }
std::int64_t last_ms() const { return last_ms_; }
void set_last_ms(std::int64_t value) { last_ms_ = value; }
static constexpr int kTopicsFieldNumber = 5;
void clear_topics() { proto::clear(topics_); }
const std::string& topics() const { return topics_; }
std::string* mutable_topics() { return &topics_; }
template <class... Value> void set_topics(Value&&... value) { proto::assign(topics_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint32_t group_{};
std::string source_{};
std::int32_t node_{};
std::int64_t last_ms_{};
std::string topics_{};
};
static constexpr int kInvitationFieldNumber = 1;
void clear_invitation() { proto::clear(invitation_); }
const std::string& invitation() const { return invitation_; }
std::string* mutable_invitation() { return &invitation_; }
template <class... Value> void set_invitation(Value&&... value) { proto::assign(invitation_, std::forward<Value>(value)...); }
static constexpr int kNodeFieldNumber = 2;
void clear_node() { proto::clear(node_); }
std::int32_t node() const { return node_; }
void set_node(std::int32_t value) { node_ = value; }
static constexpr int kRoundFieldNumber = 3;
void clear_round() { proto::clear(round_); }
std::uint64_t round() const { return round_; }
void set_round(std::uint64_t value) { round_ = value; }
static constexpr int kRestartsFieldNumber = 4;
void clear_restarts() { proto::clear(restarts_); }
int restarts_size() const { return static_cast<int>(restarts_.size()); }
const proto::Repeated<Restart>& restarts() const { return restarts_; }
proto::Repeated<Restart>* mutable_restarts() { return &restarts_; }
const Restart& restarts(int index) const { return restarts_[index]; }
Restart* mutable_restarts(int index) { return &restarts_[index]; }
Restart* add_restarts() { return restarts_.Add(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string invitation_{};
std::int32_t node_{};
std::uint64_t round_{};
proto::Repeated<Restart> restarts_{};
};
}
