// ListGroups, DescribeGroups and DeleteGroups: groups as tools see them. The first and the last include share groups.
#include <algorithm>
#include <cctype>

#include "broker/api/group_api.h"
#include "broker/api/queue_api.h"
#include "broker/kafka/authorized_operations.h"
#include "broker/kafka/handlers.h"
#include "protocol/kafka/delete_groups.h"
#include "protocol/kafka/describe_groups.h"
#include "protocol/kafka/list_groups.h"

namespace sluice::broker {
namespace {

using kafka::ErrorCode;

constexpr std::int16_t kFirstUnknownGroup = 6;  ///< DescribeGroups: older versions get a dead group without an error
constexpr std::string_view kClassic = "classic", kConsumer = "consumer", kShare = "share";

/// Tools write the names of states and types in any case. An empty list names all.
bool wanted(const std::vector<std::string_view>& names, std::string_view name) {
  const auto lower = [](char c) { return std::tolower(static_cast<unsigned char>(c)); };
  return names.empty() || std::ranges::any_of(names, [&](std::string_view each) {
           return std::ranges::equal(each, name, {}, lower, lower);
         });
}

struct GroupListing {
  CallPtr call;
  kafka::ListGroupsRequest request;
  kafka::ListGroupsResponse response = {};

  void add(const GroupList& list, bool of_queues) {
    if (list.error) response.error_code = call->code(*list.error);
    for (const ListedGroup& group : list.groups) {
      const std::string_view type = of_queues ? kShare : group.broker_assigns ? kConsumer : kClassic;
      if (wanted(request.states_filter, group.state) && wanted(request.types_filter, type))
        response.groups.push_back({group.id, group.protocol_type, group.state, std::string(type)});
    }
  }
};

/// A name that no consumer group has may be a queue's. Deletes those queues one by one, from result `nth` on, and replies.
void delete_share_groups(CallPtr call, kafka::DeleteGroupsResponse response, std::size_t nth) {
  const auto is_queue = [&](const auto& result) {
    return result.error_code == ErrorCode::group_id_not_found &&
           call->cluster().queues().find(result.group_id) != nullptr;
  };
  while (nth < response.results.size() && !is_queue(response.results[nth])) ++nth;
  if (nth == response.results.size()) return call->reply(response);
  QueueApi& queues = call->broker().queues();
  const CallerPtr caller = call->caller();
  std::string name = response.results[nth].group_id;
  queues.remove(caller, std::move(name), true,
                [call = std::move(call), response = std::move(response), nth](const Result<void>& removed) mutable {
                  response.results[nth].error_code = removed ? ErrorCode::none : call->code(removed.error());
                  delete_share_groups(std::move(call), std::move(response), nth + 1);
                });
}

}  // namespace

void handle_list_groups(CallPtr call) {
  auto request = call->decode<kafka::ListGroupsRequest>();
  if (!request) return;
  const auto listing = std::make_shared<GroupListing>(GroupListing{std::move(call), std::move(*request)});
  listing->call->broker().groups().list(listing->call->caller(), [listing](const GroupList& groups) {
    KafkaCall& asking = *listing->call;
    listing->add(groups, false);
    if (asking.cluster().queues().rows().empty() || !wanted(listing->request.types_filter, kShare))
      return asking.reply(listing->response);
    asking.broker().queues().list_share_groups(asking.caller(), [listing](const GroupList& queues) {
      listing->add(queues, true);
      listing->call->reply(listing->response);
    });
  });
}

void handle_describe_groups(CallPtr call) {
  const auto request = call->decode<kafka::DescribeGroupsRequest>();
  if (!request) return;
  std::vector<std::string> names(request->groups.begin(), request->groups.end());
  GroupApi& groups = call->broker().groups();
  const CallerPtr caller = call->caller();
  groups.describe(
      caller, std::move(names),
      [call = std::move(call),
       operations = request->include_authorized_operations](const std::vector<GroupDescription>& descriptions) {
        kafka::DescribeGroupsResponse response;
        for (const GroupDescription& group : descriptions) {
          kafka::DescribedGroup& entry = response.groups.emplace_back();
          entry.group_id = group.group;
          entry.group_state = group.error ? "Dead" : group.state;
          const bool unknown = group.error && group.error->code == Errc::unknown_group;
          if (group.error && (!unknown || call->version() >= kFirstUnknownGroup)) {
            entry.error_code = call->code(*group.error);
            entry.error_message = group.error->message;
          }
          if (operations && entry.error_code != ErrorCode::group_authorization_failed)
            entry.authorized_operations = authorized_operations(*call, Resource::group, group.group);
          entry.protocol_type = group.protocol_type;
          entry.protocol_data = group.protocol;
          for (const GroupDescription::Member& member : group.members)
            entry.members.push_back({member.name.member, member.name.instance, member.client_id, member.client_host,
                                     as_bytes(member.metadata), as_bytes(member.assignment)});
        }
        call->reply(response);
      });
}

void handle_delete_groups(CallPtr call) {
  const auto request = call->decode<kafka::DeleteGroupsRequest>();
  if (!request) return;
  std::vector<std::string> names(request->groups_names.begin(), request->groups_names.end());
  GroupApi& groups = call->broker().groups();
  const CallerPtr caller = call->caller();
  groups.remove(caller, names, [call = std::move(call), names](const std::vector<Result<void>>& results) mutable {
    kafka::DeleteGroupsResponse response;
    for (std::size_t nth = 0; nth < results.size(); ++nth)
      response.results.push_back({names[nth], results[nth] ? ErrorCode::none : call->code(results[nth].error())});
    delete_share_groups(std::move(call), std::move(response), 0);
  });
}

}  // namespace sluice::broker
