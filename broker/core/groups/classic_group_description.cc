// See classic_group.h: the group as tools see it, and as it is stored.
#include <algorithm>
#include <utility>

#include "broker/core/groups/classic_group.h"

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
         state_ == State::preparing ? !member.joining : state_ == State::completing && id == leader_});
  return description;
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
