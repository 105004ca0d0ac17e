// ShareGroupHeartbeat and ShareGroupDescribe: the members of share groups (APIs 76 and 77, KIP-932).
// Source: Apache Kafka's public message definitions of these names. Owner: protocol/kafka.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/kafka/consumer_group_describe.h"
#include "protocol/kafka/consumer_group_heartbeat.h"

namespace sluice::kafka {

struct ShareGroupHeartbeatRequest {
  static constexpr ApiKey kApi = ApiKey::share_group_heartbeat;
  std::string_view group_id;
  std::string_view member_id;
  std::int32_t member_epoch = 0;  ///< 0 joins, and -1 leaves
  std::optional<std::string_view> rack_id;
  std::optional<std::vector<std::string_view>> subscribed_topic_names;  ///< null: as before

  template <class A>
  void io(A& a) {
    a(group_id);
    a(member_id);
    a(member_epoch);
    a(rack_id, nullable);
    a(subscribed_topic_names, nullable);
  }
};
struct ShareGroupHeartbeatResponse {
  static constexpr ApiKey kApi = ApiKey::share_group_heartbeat;
  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;
  std::optional<std::string> member_id;
  std::int32_t member_epoch = 0;
  std::int32_t heartbeat_interval_ms = 0;
  std::optional<HeartbeatAssignment> assignment;  ///< null: as before

  template <class A>
  void io(A& a) {
    a(throttle_time_ms);
    a(error_code);
    a(error_message, nullable);
    a(member_id, nullable);
    a(member_epoch);
    a(heartbeat_interval_ms);
    a(assignment, nullable);
  }
};

struct ShareGroupDescribeRequest {
  static constexpr ApiKey kApi = ApiKey::share_group_describe;
  std::vector<std::string_view> group_ids;
  bool include_authorized_operations = false;

  template <class A>
  void io(A& a) {
    a(group_ids);
    a(include_authorized_operations);
  }
};

struct DescribedShareMember {
  std::string member_id;
  std::optional<std::string> rack_id;
  std::int32_t member_epoch = 0;
  std::string client_id;
  std::string client_host;
  std::vector<std::string> subscribed_topic_names;
  DescribedAssignment assignment;

  template <class A>
  void io(A& a) {
    a(member_id);
    a(rack_id, nullable);
    a(member_epoch);
    a(client_id);
    a(client_host);
    a(subscribed_topic_names);
    a(assignment);
  }
};
struct DescribedShareGroup {
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;
  std::string group_id;
  std::string group_state;
  std::int32_t group_epoch = 0;
  std::int32_t assignment_epoch = 0;
  std::string assignor_name;
  std::vector<DescribedShareMember> members;
  std::int32_t authorized_operations = kOperationsNotAsked;

  template <class A>
  void io(A& a) {
    a(error_code);
    a(error_message, nullable);
    a(group_id);
    a(group_state);
    a(group_epoch);
    a(assignment_epoch);
    a(assignor_name);
    a(members);
    a(authorized_operations);
  }
};
struct ShareGroupDescribeResponse {
  static constexpr ApiKey kApi = ApiKey::share_group_describe;
  std::int32_t throttle_time_ms = 0;
  std::vector<DescribedShareGroup> groups;

  template <class A>
  void io(A& a) {
    a(throttle_time_ms);
    a(groups);
  }
};

}  // namespace sluice::kafka
