#include "broker/core/groups/member_checks.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/core/groups/topic_expression.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostName = 1'024;
/// Clients offer up to five.
constexpr std::size_t kMostProtocols = 16;

bool too_long(const MemberName& name) {
  return name.member.size() > kMostName || name.instance.value_or("").size() > kMostClientName;
}
Error long_name() {
  return {Errc::invalid_argument,
          fmt::format("a name of the member is too long: an instance id has up to {} bytes, other names {}",
                      kMostClientName, kMostName)};
}

}  // namespace

Result<void> check_request(const JoinRequest& request, const GroupLimits& limits) {
  if (request.session_timeout < limits.least_session || request.session_timeout > limits.most_session)
    return fail(
        Errc::invalid_session_timeout,
        fmt::format("a session of {} ms is outside of {} to {} ms (session.timeout.ms)",
                    request.session_timeout.count(), limits.least_session.count(), limits.most_session.count()));
  if (too_long(request.name) || request.protocol_type.size() > kMostName ||
      std::ranges::any_of(request.protocols, [](const auto& protocol) { return protocol.name.size() > kMostName; }))
    return fail(long_name());
  if (request.protocols.size() > kMostProtocols)
    return fail(Errc::invalid_argument,
                fmt::format("a member offers up to {} assignors (partition.assignment.strategy)", kMostProtocols));
  return {};
}

Result<void> check_request(const ConsumerBeat& request) {
  if (too_long(request.name) || request.rack.value_or("").size() > kMostName) return fail(long_name());
  if (request.name.instance == "") return fail(Errc::invalid_argument, "the instance id is empty (group.instance.id)");
  const bool joins = request.epoch == kJoins;
  if (request.epoch < kLeavesForAWhile || (request.epoch == kLeavesForAWhile && !request.name.instance))
    return fail(Errc::invalid_argument, fmt::format("a member can't have epoch {}", request.epoch));
  if (joins && (request.rebalance_timeout <= Millis(0) || (!request.topics && !request.expression) ||
                (request.owned && !request.owned->empty())))
    return fail(Errc::invalid_argument,
                "a joining member names its topics and its rebalance timeout, and owns no partitions");
  const std::string assignor = request.assignor.value_or("");
  if (!assignor.empty() && assignor != kUniformAssignor && assignor != kRangeAssignor)
    return fail(Errc::unsupported_assignor,
                fmt::format("there is no assignor '{}': choose {} or {} (group.remote.assignor)", assignor,
                            kUniformAssignor, kRangeAssignor));
  if (request.expression && !request.expression->empty())
    if (auto valid = TopicExpression::parse(*request.expression); !valid) return fail(valid.error());
  return {};
}

/// A group stores the subscription of one protocol.
std::size_t subscription_bytes(const std::vector<GroupProtocol>& protocols) {
  std::size_t bytes = 0;
  for (const GroupProtocol& protocol : protocols) bytes = std::max(bytes, protocol.metadata.size());
  return bytes;
}

std::size_t subscription_bytes(const std::vector<std::string>& topics) {
  std::size_t bytes = 0;
  for (const std::string& topic : topics) bytes += sizeof(std::int16_t) + topic.size();
  return bytes;
}

Error subscriptions_too_large(std::string_view group, const GroupLimits& limits) {
  return {Errc::group_full,
          fmt::format("the subscriptions of group '{}' would take more than {} bytes", group, limits.most_row_bytes)};
}

}  // namespace sluice::broker
