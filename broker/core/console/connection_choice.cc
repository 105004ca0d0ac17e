#include "broker/core/console/connection_choice.h"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "protocol/base/words.h"

namespace sluice::broker {

bool ConnectionChoice::Before::operator()(const Entry& one, const Entry& other) const {
  using Asked = native::pb::ListConnections;
  if (order == Asked::ID) return one.id() < other.id();
  const auto rate_of = [&](const Entry& entry) -> std::uint64_t {
    if (order == Asked::RECEIVED) return entry.received_bytes_a_second();
    if (order == Asked::SENT) return entry.sent_bytes_a_second();
    return order == Asked::REQUESTS ? entry.requests_an_hour() : 0;
  };
  if (rate_of(one) != rate_of(other)) return rate_of(one) > rate_of(other);
  return std::tie(one.name(), one.id()) < std::tie(other.name(), other.id());
}

void ConnectionChoice::offer(Entry connection) {
  const std::array<std::string_view, 6> texts = {connection.id(),        connection.protocol(), connection.name(),
                                                 connection.principal(), connection.software(), connection.address()};
  const auto fits = [&](std::string_view text) {
    return asked_.find().empty() || !std::ranges::search(text, asked_.find(), {}, lower_case, lower_case).empty();
  };
  if (connection.id() <= asked_.after() || std::ranges::none_of(texts, fits)) return;
  ++total_;
  keep(std::move(connection));
}

void ConnectionChoice::add(const native::pb::ConnectionList& list) {
  total_ += list.total();
  for (const Entry& connection : list.connections()) keep(connection);
}

void ConnectionChoice::keep(Entry connection) {
  chosen_.insert(std::move(connection));
  if (chosen_.size() > (asked_.limit() == 0 ? kMostListed : std::min(asked_.limit(), kMostListed)))
    chosen_.erase(std::prev(chosen_.end()));
}

native::pb::ConnectionList ConnectionChoice::list() const {
  native::pb::ConnectionList list;
  list.set_total(total_);
  for (const Entry& connection : chosen_) *list.add_connections() = connection;
  return list;
}

}  // namespace sluice::broker
