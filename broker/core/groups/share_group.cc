#include "broker/core/groups/share_group.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/groups/consumer_group_rows.h"
#include "broker/core/groups/group_rows.h"
#include "broker/core/groups/member_checks.h"

namespace sluice::broker {
namespace {

std::vector<std::string> shared_topics(const pb::ShareMemberRow& row) {
  return {row.topics().begin(), row.topics().end()};
}

std::vector<PartitionId> shared_partitions(const std::vector<const TopicInfo*>& topics) {
  std::vector<PartitionId> all;
  for (const TopicInfo* const topic : topics)
    for (PartitionIndex index(0); std::cmp_less(index.value, topic->partitions.size()); index = index.next())
      all.push_back({topic->id, index});
  return all;
}

}  // namespace

Result<void> check_share_beat(const ConsumerBeat& request) {
  if (request.name.member.empty() || request.name.member.size() > kMostClientName ||
      request.rack.value_or("").size() > kMostClientName)
    return fail(Errc::invalid_argument,
                fmt::format("a member needs an id. That and its rack have up to {} bytes", kMostClientName));
  if (request.epoch < kLeaves)
    return fail(Errc::invalid_argument, fmt::format("a member can't have epoch {}", request.epoch));
  if (request.epoch == kJoins && (!request.topics || request.topics->empty()))
    return fail(Errc::invalid_argument, "a joining member must name its topics");
  return {};
}

bool ShareGroup::load_member(std::string_view value) {
  Member member{{}, host_.now()};
  if (!member.row.ParseFromString(value)) return false;
  member.bytes = subscription_bytes(shared_topics(member.row));
  bytes_ += member.bytes;
  members_.emplace(member.row.id(), member);
  return true;
}

void ShareGroup::claim(Term controller, Rows& rows) {
  row_.set_claimed_in(std::max(controller, claimed_in()).value);
  rows.push_back({share_group_key(name_), row_.SerializeAsString()});
}

void ShareGroup::next_epoch(Rows& rows) {
  row_.set_epoch(row_.epoch() == INT32_MAX ? 1 : row_.epoch() + 1);
  rows.push_back({share_group_key(name_), row_.SerializeAsString()});
}

Result<void> ShareGroup::admit(const ConsumerBeat& request) const {
  const auto at = members_.find(request.name.member);
  const bool is_new = at == members_.end();
  if (request.epoch != kJoins) {
    if (is_new) return fail(Errc::unknown_member, fmt::format("queue '{}' has no such member: join again", name_));
    // The member has the previous epoch if the last answer was lost.
    if (request.epoch != at->second.row.epoch() && request.epoch != at->second.row.previous_epoch())
      return fail(Errc::fenced_member_epoch,
                  fmt::format("the member has epoch {}, not {}: join again", at->second.row.epoch(), request.epoch));
  }
  if (is_new && members_.size() >= limits_.most_members)
    return fail(Errc::group_full,
                fmt::format("queue '{}' has {} members, and may have no more", name_, members_.size()));
  if (request.topics &&
      bytes_ - (is_new ? 0 : at->second.bytes) + subscription_bytes(*request.topics) > limits_.most_row_bytes)
    return fail(subscriptions_too_large(name_, limits_));
  return {};
}

bool ShareGroup::subscribe(Member& member, std::vector<std::string> topics) {
  std::ranges::sort(topics);
  topics.erase(std::unique(topics.begin(), topics.end()), topics.end());
  if (topics == shared_topics(member.row)) return false;
  bytes_ -= std::exchange(member.bytes, subscription_bytes(topics));
  bytes_ += member.bytes;
  member.row.clear_topics();
  for (const std::string& topic : topics) member.row.add_topics(topic);
  return true;
}

ShareBeatReply ShareGroup::beat(const ConsumerBeat& request, Rows& rows) {
  ShareBeatReply reply;
  reply.member = request.name.member;
  if (request.epoch == kLeaves) {
    if (const auto at = members_.find(reply.member); at != members_.end()) remove(at, rows);
    reply.epoch = kLeaves;
    return reply;
  }
  if (auto admitted = admit(request); !admitted) {
    reply.error = std::move(admitted.error());
    return reply;
  }
  Member& member = members_[reply.member];
  member.heard = host_.now();
  const bool has_other_topics = request.topics && subscribe(member, *request.topics);
  std::vector<const TopicInfo*> attached;
  std::uint64_t assigned = 0;
  for (const std::string& name : member.row.topics()) {
    if (const TopicInfo* const topic = attached_topic(host_.topics(), name_, name)) {
      attached.push_back(topic);
      assigned += (topic_mark(topic->id) | 1U) * topic->partitions.size();
    } else if (host_.topics().find(name) != nullptr) {
      reply.unattached.push_back(name);
    }
  }
  if (pb::ShareMemberRow& row = member.row; request.epoch == kJoins || has_other_topics || assigned != row.assigned()) {
    next_epoch(rows);
    row.set_id(reply.member);
    if (request.rack) row.set_rack(*request.rack);
    row.set_client_id(request.client_id.substr(0, kMostClientName));
    row.set_client_host(request.client_host);
    row.set_epoch(row_.epoch());
    row.set_previous_epoch(request.epoch);
    row.set_assigned(assigned);
    rows.push_back({share_member_key(name_, reply.member), row.SerializeAsString()});
  }
  reply.epoch = member.row.epoch();
  reply.interval = host_.beat_interval();
  if (request.topics || request.epoch != reply.epoch) reply.assignment = shared_partitions(attached);
  return reply;
}

ShareGroup::Members::iterator ShareGroup::remove(Members::iterator member, Rows& rows) {
  if (rows.empty()) next_epoch(rows);
  rows.push_back({share_member_key(name_, member->first), std::nullopt});
  bytes_ -= member->second.bytes;
  return members_.erase(member);
}

void ShareGroup::remove_silent(Rows& rows) {
  const SteadyTime since = host_.now() - limits_.consumer_session;
  for (auto at = members_.begin(); at != members_.end();)
    at = at->second.heard <= since ? remove(at, rows) : std::next(at);
}

void ShareGroup::remove_all(Rows& rows) {
  while (!members_.empty()) remove(members_.begin(), rows);
}

/// Every member has all partitions, so a large group's description would not fit into memory. Its later members show none.
ConsumerGroupDescription ShareGroup::describe() const {
  constexpr std::size_t kMostDescribedPartitions = 200'000;
  ConsumerGroupDescription told{std::nullopt, name_, state_name(), row_.epoch(), row_.epoch(), "simple", {}};
  std::size_t partitions = 0;
  for (const auto& [id, member] : members_) {
    ConsumerGroupDescription::Member& one = told.members.emplace_back();
    one.name.member = id;
    if (member.row.has_rack()) one.rack = member.row.rack();
    one.epoch = member.row.epoch();
    one.client_id = member.row.client_id();
    one.client_host = member.row.client_host();
    one.topics = shared_topics(member.row);
    for (const std::string& name : one.topics)
      if (const TopicInfo* const topic = attached_topic(host_.topics(), name_, name);
          topic != nullptr && partitions < kMostDescribedPartitions)
        for (const PartitionId& partition : shared_partitions({topic})) one.assigned.push_back({partition, name});
    partitions += one.assigned.size();
  }
  return told;
}

}  // namespace sluice::broker
