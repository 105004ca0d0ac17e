// See classic_group.h: the group as tools see and change it, and as it is stored.
#include <algorithm>
#include <utility>

#include "broker/core/groups/classic_group.h"
#include "broker/core/groups/consumer_protocol.h"

namespace sluice::broker {

std::string_view ClassicGroup::state_name() const {
  switch (state_) {
    case State::empty: return "Empty";
    case State::preparing: return "PreparingRebalance";
    case State::completing: return "CompletingRebalance";
    case State::stable: return "Stable";
  }
  return "Dead";
}

GroupDescription ClassicGroup::describe() const {
  GroupDescription description;
  description.group = id_;
  description.state = state_name();
  description.protocol_type = protocol_type_;
  const bool stable = state_ == State::stable;
  if (stable) description.protocol = protocol_;
  for (const auto& [id, member] : members_)
    description.members.push_back(
        {{id, member.instance},
         member.client_id,
         member.client_host,
         stable ? metadata_of(member) : std::string(),
         member.assignment,
         state_ == State::preparing ? !member.joining : state_ == State::completing && id == leader_,
         member.connection.contact(member.joining || member.syncing ? Nanos(0) : host_.now() - member.last_heard,
                                   member.session_timeout)});
  return description;
}

std::vector<std::string> ClassicGroup::readers_of(const std::vector<PartitionId>& partitions) const {
  const auto has_one = [&](const TopicPartitions& held) {
    const TopicInfo* const topic = host_.topics().find(held.topic);
    return topic != nullptr && std::ranges::any_of(held.partitions, [&](PartitionIndex index) {
             return std::ranges::binary_search(partitions, PartitionId{topic->id, index});
           });
  };
  std::vector<std::string> ids;
  for (const auto& [id, member] : members_) {
    const auto assigned = parse_assignment(member.assignment);
    // In a cooperative rebalance, a member commits a partition once more after its assignment has lost it.
    const auto subscription = parse_subscription(metadata_of(member));
    if ((assigned ? std::ranges::any_of(*assigned, has_one) : !member.assignment.empty()) ||
        (subscription && std::ranges::any_of(subscription->owned, has_one)))
      ids.push_back(id);
  }
  return ids;
}

void ClassicGroup::expel(const std::vector<std::string>& ids, MemberChange why,
                         UniqueFunction<void(Result<void>)> done) {
  for (const std::string& id : ids) remove(id, why);
  after_removals();
  if (!members_.empty() && protocol_.empty()) return done({});  // no member is stored before the first rebalance
  // Otherwise the next coordinator would take the members back, and accept their commits.
  StoredGroup rest = row();
  rest.leader.reset();
  host_.write(id_, {{group_key(id_), encode_group(rest)}}, std::move(done));
}

std::size_t ClassicGroup::disconnected_count() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(members_, [](const auto& one) { return one.second.connection.ended(); }));
}

std::set<std::string> ClassicGroup::missing_topics() const {
  std::set<std::string> missing;
  if (protocol_type_ != kConsumers) return missing;
  for (const std::string_view metadata : subscriptions())
    if (const auto subscription = parse_subscription(metadata))
      for (const std::string& topic : subscription->topics)
        if (host_.topics().find(topic) == nullptr) missing.insert(topic);
  return missing;
}

std::vector<ClassicGroup::Seat> ClassicGroup::seats() const {
  std::vector<Seat> seats;
  for (const auto& [id, member] : members_) {
    Seat& seat = seats.emplace_back(Seat{{id, member.instance},
                                         member.client_id,
                                         member.client_host,
                                         member.session_timeout,
                                         member.rebalance_timeout,
                                         member.protocols,
                                         member.assignment});
    const auto chosen = std::ranges::find(seat.protocols, protocol_, &GroupProtocol::name);
    if (chosen != seat.protocols.end()) std::rotate(seat.protocols.begin(), chosen, chosen + 1);
  }
  return seats;
}

void ClassicGroup::write_row(UniqueFunction<void(Result<void>)> done) {
  host_.write(id_, {{group_key(id_), encode_group(row())}}, std::move(done));
}

StoredGroup ClassicGroup::row() const {
  StoredGroup row;
  row.protocol_type = protocol_type_;
  row.generation = generation_;
  row.state_ms = state_ms_;
  if (members_.empty()) return row;
  row.protocol = protocol_;
  row.leader = leader_;
  std::vector<const Member*> in_order;
  for (const auto& [id, member] : members_) in_order.push_back(&member);
  std::ranges::sort(in_order, {}, &Member::order);
  for (const Member* const member : in_order)
    row.members.push_back({member->id, member->instance, member->client_id, member->client_host,
                           static_cast<std::int32_t>(member->rebalance_timeout.count()),
                           static_cast<std::int32_t>(member->session_timeout.count()), metadata_of(*member),
                           member->assignment});
  return row;
}

}  // namespace sluice::broker
