// JoinGroup, SyncGroup, Heartbeat and LeaveGroup: the members of a consumer group.
#include <algorithm>

#include "broker/api/group_api.h"
#include "broker/kafka/client_host.h"
#include "broker/kafka/handlers.h"
#include "protocol/kafka/heartbeat.h"
#include "protocol/kafka/join_group.h"
#include "protocol/kafka/leave_group.h"
#include "protocol/kafka/sync_group.h"

namespace sluice::broker {
namespace {

using kafka::ErrorCode;

constexpr std::int16_t kFirstWithIdFirst = 4;  ///< JoinGroup: a new member joins again with the id that it is told
constexpr std::int16_t kFirstWithSkip = 9;     ///< JoinGroup: a restarted leader is told not to assign
constexpr std::int16_t kFirstRebalanceTimeout = 1;
constexpr std::int16_t kFirstWithManyLeaving = 3;

MemberName name_of(std::string_view member, const std::optional<std::string_view>& instance) {
  return {std::string(member), instance ? std::optional<std::string>(*instance) : std::nullopt};
}

}  // namespace

void handle_join_group(CallPtr call) {
  const auto request = call->decode<kafka::JoinGroupRequest>();
  if (!request) return;
  JoinRequest join;
  join.name = name_of(request->member_id, request->group_instance_id);
  join.client_id = call->client_id();
  join.client_host = host_of(call->caller()->address);
  join.session_timeout = Millis(request->session_timeout_ms);
  const bool has_timeout = call->version() >= kFirstRebalanceTimeout && request->rebalance_timeout_ms > 0;
  join.rebalance_timeout = has_timeout ? Millis(request->rebalance_timeout_ms) : join.session_timeout;
  join.protocol_type = request->protocol_type;
  for (const auto& protocol : request->protocols)
    join.protocols.push_back({std::string(protocol.name), std::string(as_text(protocol.metadata))});
  join.takes_id_first = call->version() >= kFirstWithIdFirst;
  join.takes_skip = call->version() >= kFirstWithSkip;
  join.connection = ConnectionWatch(call->caller()->connection);
  std::string group(request->group_id);
  const CallerPtr caller = call->caller();
  GroupApi& groups = call->broker().groups();
  call->park();
  groups.join(caller, std::move(group), std::move(join), [call = std::move(call)](const JoinReply& reply) {
    kafka::JoinGroupResponse response;
    if (reply.error) response.error_code = call->code(*reply.error);
    response.generation_id = reply.generation;
    response.protocol_type = reply.protocol_type;
    response.protocol_name = reply.protocol;
    response.leader = reply.leader;
    response.skip_assignment = reply.skip_assignment;
    response.member_id = reply.member;
    for (const JoinReply::Member& member : reply.members)
      response.members.push_back({member.name.member, member.name.instance, as_bytes(member.metadata)});
    call->reply(response);
  });
}

void handle_sync_group(CallPtr call) {
  const auto request = call->decode<kafka::SyncGroupRequest>();
  if (!request) return;
  SyncRequest sync;
  sync.name = name_of(request->member_id, request->group_instance_id);
  sync.generation = request->generation_id;
  if (request->protocol_type) sync.protocol_type.emplace(*request->protocol_type);
  if (request->protocol_name) sync.protocol.emplace(*request->protocol_name);
  for (const auto& assignment : request->assignments)
    sync.assignments.emplace_back(assignment.member_id, as_text(assignment.assignment));
  std::string group(request->group_id);
  const CallerPtr caller = call->caller();
  GroupApi& groups = call->broker().groups();
  call->park();
  groups.sync(caller, std::move(group), std::move(sync), [call = std::move(call)](const SyncReply& reply) {
    kafka::SyncGroupResponse response;
    if (reply.error) response.error_code = call->code(*reply.error);
    response.protocol_type = reply.protocol_type;
    response.protocol_name = reply.protocol;
    response.assignment = as_bytes(reply.assignment);
    call->reply(response);
  });
}

void handle_heartbeat(CallPtr call) {
  const auto request = call->decode<kafka::HeartbeatRequest>();
  if (!request) return;
  GroupApi& groups = call->broker().groups();
  const CallerPtr caller = call->caller();
  groups.heartbeat(caller, std::string(request->group_id), name_of(request->member_id, request->group_instance_id),
                   request->generation_id, [call = std::move(call)](const Result<void>& heard) {
                     kafka::HeartbeatResponse response;
                     if (!heard) response.error_code = call->code(heard.error());
                     call->reply(response);
                   });
}

void handle_leave_group(CallPtr call) {
  const auto request = call->decode<kafka::LeaveGroupRequest>();
  if (!request) return;
  std::vector<MemberName> members;
  if (call->version() < kFirstWithManyLeaving) members.push_back({std::string(request->member_id), std::nullopt});
  for (const auto& member : request->members) members.push_back(name_of(member.member_id, member.group_instance_id));
  GroupApi& groups = call->broker().groups();
  const CallerPtr caller = call->caller();
  groups.leave(caller, std::string(request->group_id), members,
               [call = std::move(call), members](const std::vector<Result<void>>& results) {
                 kafka::LeaveGroupResponse response;
                 for (std::size_t nth = 0; nth < results.size(); ++nth) {
                   const ErrorCode code = results[nth] ? ErrorCode::none : call->code(results[nth].error());
                   response.members.push_back({members[nth].member, members[nth].instance, code});
                   // A member's own error is at the top only in old versions, which have one member.
                   const bool of_all = code == ErrorCode::not_coordinator || code == ErrorCode::invalid_group_id ||
                                       code == ErrorCode::coordinator_load_in_progress ||
                                       code == ErrorCode::group_authorization_failed;
                   if (call->version() < kFirstWithManyLeaving || of_all) response.error_code = code;
                 }
                 call->reply(response);
               });
}

}  // namespace sluice::broker
