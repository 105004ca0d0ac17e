// Members of the classic protocol in a group whose partitions the broker assigns, and the change from one kind of group to the
// other.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/groups/consumer_group.h"
#include "broker/core/groups/consumer_protocol.h"
#include "broker/core/groups/member_checks.h"

namespace sluice::broker {
namespace {

JoinReply refused_join(Error why, std::string member) {
  JoinReply reply;
  reply.error = std::move(why);
  reply.member = std::move(member);
  return reply;
}

Partitions partitions_of(const std::vector<TopicPartitions>& from, const ClusterView& topics) {
  Partitions partitions;
  for (const TopicPartitions& topic : from)
    if (const TopicInfo* const info = topics.find(topic.topic))
      for (const PartitionIndex index : topic.partitions) partitions.push_back({info->id, index});
  std::ranges::sort(partitions);
  partitions.erase(std::unique(partitions.begin(), partitions.end()), partitions.end());
  return partitions;
}

}  // namespace

// ---- From one kind to the other ----

std::unique_ptr<ConsumerGroup> ConsumerGroup::converted(const ClassicGroup& from, GroupHost& host,
                                                        const GroupLimits& limits) {
  std::vector<StoredConsumer> members;
  for (const ClassicGroup::Seat& seat : from.seats()) {
    const auto subscription = parse_subscription(seat.protocols.front().metadata);
    const auto assignment = parse_assignment(seat.assignment);
    if (!subscription || !assignment || from.protocol_type() != kConsumers) return nullptr;
    StoredConsumer& member = members.emplace_back();
    member.id = seat.name.member;
    member.instance = seat.name.instance;
    member.rack = subscription->rack;
    member.client_id = seat.client_id;
    member.client_host = seat.client_host;
    member.epoch = member.previous_epoch = from.generation();
    member.session_timeout = seat.session_timeout;
    member.rebalance_timeout = seat.rebalance_timeout;
    member.topics = sorted(subscription->topics);
    member.assigned = member.target = partitions_of(*assignment, host.topics());
    member.protocols = seat.protocols;
  }
  return std::make_unique<ConsumerGroup>(from.id(), StoredConsumerGroup{from.generation(), from.generation(), -1, 0},
                                         std::move(members), host, limits);
}

bool ConsumerGroup::may_become_classic() const {
  return !writing() && !members_.empty() && std::ranges::all_of(members_, [this](const auto& entry) {
    return entry.second.is_classic() && entry.second.epoch == target_epoch_;
  });
}

/// It has no leader, so the members share the partitions anew, also if the coordinator dies before they hear of it.
StoredGroup ConsumerGroup::as_classic() const {
  StoredGroup group;
  group.protocol_type = std::string(kConsumers);
  group.generation = target_epoch_;  // at which the members are; the next one is above all epochs
  group.state_ms = host_.wall_ms();
  if (members_.empty()) return group;
  const auto supported = [](const Member& member, const std::string& name) {
    return std::ranges::find(member.protocols, name, &GroupProtocol::name) != member.protocols.end();
  };
  const Member& first = members_.begin()->second;
  group.protocol = first.protocols.front().name;
  for (const GroupProtocol& protocol : first.protocols)
    if (std::ranges::all_of(members_, [&](const auto& other) { return supported(other.second, protocol.name); })) {
      group.protocol = protocol.name;
      break;
    }
  for (const auto& [id, member] : members_) {
    auto protocol = std::ranges::find(member.protocols, *group.protocol, &GroupProtocol::name);
    if (protocol == member.protocols.end()) protocol = member.protocols.begin();
    group.members.push_back({id, member.instance, member.client_id, member.client_host,
                             static_cast<std::int32_t>(member.rebalance_timeout.count()),
                             static_cast<std::int32_t>(member.session_timeout.count()), protocol->metadata,
                             assignment_of(member).assignment});
  }
  return group;
}

// ---- Members of the classic protocol ----

void ConsumerGroup::join(JoinRequest request, Joined done) {
  const auto refuse = [&](Errc code, std::string why) {
    done(refused_join({code, std::move(why)}, request.name.member));
  };
  if (auto valid = check_request(request, limits_); !valid)
    return done(refused_join(valid.error(), request.name.member));
  if (!has_room(request.name, subscription_bytes(request.protocols)))
    return done(refused_join(subscriptions_too_large(id_, limits_), request.name.member));
  const auto subscription =
      request.protocols.empty() ? std::nullopt : parse_subscription(request.protocols.front().metadata);
  if (request.protocol_type != kConsumers || !subscription)
    return refuse(Errc::inconsistent_protocol,
                  fmt::format("the broker assigns the partitions of group '{}', and can't read this member's "
                              "subscription",
                              id_));
  Member* member = nullptr;
  const std::string& id = request.name.member;
  if (id.empty() && !request.name.instance && request.takes_id_first) {
    // Most of these ids are abandoned. A client whose id is forgotten asks for another one.
    if (issued_.size() >= limits_.most_members) issued_.clear();
    std::string issued = host_.new_member_id(request.client_id);
    issued_.insert(issued);
    return done(refused_join({Errc::member_id_required, "join again with the id that this answer has"}, issued));
  }
  const auto instance = request.name.instance ? instances_.find(*request.name.instance) : instances_.end();
  if (id.empty() && instance != instances_.end()) {
    member = &restart(members_.find(instance->second)->second, {});
  } else if (id.empty() || issued_.erase(id) > 0) {
    if (members_.size() >= limits_.most_members)
      return refuse(Errc::group_full, fmt::format("group '{}' has {} members", id_, members_.size()));
    member = &add(id.empty() ? host_.new_member_id(request.name.instance.value_or(request.client_id)) : id,
                  request.name.instance);
  } else {
    const auto found = find(request.name);
    if (!found) return done(refused_join(found.error(), id));
    member = *found;
  }
  std::vector<std::string> topics = sorted(subscription->topics);
  if (topics != member->topics) {
    member->topics = std::move(topics);
    raise_epoch();
    topics_seen_ = 0;
  }
  member->rack = subscription->rack;
  member->client_id = std::move(request.client_id);
  member->client_host = std::move(request.client_host);
  member->session_timeout = request.session_timeout;
  member->rebalance_timeout = request.rebalance_timeout;
  member->protocols = std::move(request.protocols);
  member->step_by = SteadyTime::max();
  connected(*member, request.connection);
  changed(*member);
  look_at_topics();
  share_anew();
  advance(*member, partitions_of(subscription->owned, host_.topics()));
  heard(*member);
  JoinReply reply;
  reply.generation = member->epoch;
  reply.protocol_type = std::string(kConsumers);
  reply.protocol = member->protocols.front().name;
  reply.member = member->id;  // it names no leader: nobody has to assign
  after_write([reply = std::move(reply), done = std::move(done)](const Result<void>& written) mutable {
    if (!written) return done(refused_join(written.error(), reply.member));
    done(std::move(reply));
  });
}

SyncReply ConsumerGroup::assignment_of(const Member& member) const {
  std::vector<TopicPartitions> assignment;
  for (const NamedPartition& partition : named(member.assigned)) {
    if (assignment.empty() || assignment.back().topic != partition.topic) assignment.push_back({partition.topic, {}});
    assignment.back().partitions.push_back(partition.id.index);
  }
  return {std::nullopt, std::string(kConsumers), member.protocols.front().name, encode_assignment(assignment)};
}

void ConsumerGroup::sync(const SyncRequest& request, Synced done) {
  const auto refuse = [&](Error why) { done({std::move(why), std::nullopt, std::nullopt, {}}); };
  const auto found = find(request.name);
  if (!found) return refuse(found.error());
  Member& member = **found;
  if (!member.is_classic()) return refuse(unknown(member.id));
  if (request.generation != member.epoch)
    return refuse({Errc::illegal_generation, fmt::format("member '{}' is at generation {}", member.id, member.epoch)});
  heard(member);
  done(assignment_of(member));
}

/// Whether a classic member has to join again, because there is a next step for it.
bool ConsumerGroup::has_step(const Member& member) const {
  if (member.epoch < epoch_ || !member.revoking.empty()) return true;
  if (!member.waits) return false;
  const auto free = [this](const PartitionId& partition) { return !owners_.contains(partition); };
  return std::ranges::any_of(without(member.target, member.assigned), free);
}

Result<void> ConsumerGroup::heartbeat(const MemberName& name, std::int32_t generation,
                                      const ConnectionWatch& connection) {
  auto found = find(name);
  if (!found) return fail(found.error());
  Member& member = **found;
  if (!member.is_classic()) return fail(unknown(member.id));
  if (generation != member.epoch)
    return fail(Errc::illegal_generation, fmt::format("member '{}' is at generation {}", member.id, member.epoch));
  connected(member, connection);
  look_at_topics();
  const bool steps = has_step(member);
  if (steps && member.step_by == SteadyTime::max()) member.step_by = host_.now() + member.rebalance_timeout;
  heard(member);
  if (steps) return fail(Errc::rebalance_in_progress, "the partitions are shared anew: join again");
  return {};
}

std::vector<Result<void>> ConsumerGroup::leave(const std::vector<MemberName>& names) {
  std::vector<Result<void>> results;
  for (const MemberName& name : names) {
    MemberName found = name;
    if (const auto at = name.instance ? instances_.find(*name.instance) : instances_.end();
        name.member.empty() && at != instances_.end())
      found.member = at->second;
    const auto member = issued_.erase(name.member) > 0 ? Result<Member*>(nullptr) : find(found);
    results.push_back(member ? Result<void>() : fail(member.error()));
    if (member && *member != nullptr)
      remove(**member, name.member.empty() ? MemberChange::removed : MemberChange::left);
  }
  after_write([](const Result<void>&) {});  // what could not be written is written with the next change
  return results;
}

}  // namespace sluice::broker
