// Chooses the connections that a question asks for. Each shard chooses among its own, each node among those of its shards,
// and the asking node among all. So no list is longer than the question's limit. Pure.
#pragma once

#include <cstdint>
#include <set>

#include "protocol/native/inspection.pb.h"

namespace sluice::broker {

class ConnectionChoice {
 public:
  using Entry = native::pb::ConnectionList::Entry;
  static constexpr std::uint32_t kMostListed = 5'000;

  explicit ConnectionChoice(const native::pb::ListConnections& asked) : asked_(asked), chosen_(Before{asked.order()}) {}

  void offer(Entry connection);
  /// Adds the result of another choice for the same question.
  void add(const native::pb::ConnectionList& list);
  native::pb::ConnectionList list() const;

 private:
  struct Before {
    native::pb::ListConnections::Order order;
    bool operator()(const Entry& one, const Entry& other) const;
  };
  void keep(Entry connection);

  const native::pb::ListConnections asked_;
  std::multiset<Entry, Before> chosen_;
  std::uint64_t total_ = 0;
};

}  // namespace sluice::broker
