// The identities of producers that have ended. New producers use them again with the next epoch. So a
// new producer takes over the places that the old one has in partitions. These places are not removed,
// because they detect copies of the old producer's batches that are still on their way. Pure.
//
// Invariants: at most one producer has an identity, however often its end is reported. `known_` is bounded. Beyond
// the bound, ended producers keep their places until they expire. Owner: ProducerIdService on the controller's shard.
// An identity goes only to the user that reported its end. A false report thus cannot make two other users fence each other.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "broker/api/broker_api.h"

namespace sluice::broker {

class EndedProducers {
 public:
  static constexpr std::size_t kMost = 100'000;

  /// A block of new ids was given out. Only ids of this run of the
  /// node are used again, because nothing is known of the others.
  void given(std::int64_t first, std::int64_t end) {
    first_ = std::min(first_, first);
    end_ = std::max(end_, end);
  }

  void ended(const ProducerIdentity& producer, const std::string& user = {}) {
    if (producer.id.value < first_ || producer.id.value >= end_) return;
    if (producer.epoch == std::numeric_limits<std::int16_t>::max()) return;
    const auto found = known_.find(producer.id);
    const Known last = found == known_.end() ? Known{} : found->second;
    if (last.free || last.epoch != producer.epoch) return;  // its end was reported before
    if (found == known_.end() && known_.size() >= kMost) return;
    const auto next = static_cast<std::int16_t>(producer.epoch + 1);
    known_[producer.id] = {next, true};
    free_[user].push_back({producer.id, next});
  }

  /// Returns the producer that ended last: its places are in partitions that producers write to at present.
  std::optional<ProducerIdentity> take(const std::string& user = {}) {
    const auto found = free_.find(user);
    if (found == free_.end()) return std::nullopt;
    const ProducerIdentity producer = found->second.back();
    found->second.pop_back();
    if (found->second.empty()) free_.erase(found);
    known_[producer.id].free = false;
    return producer;
  }

 private:
  struct Known {
    std::int16_t epoch = 0;  ///< the last one
    bool free = false;
  };
  std::int64_t first_ = std::numeric_limits<std::int64_t>::max(), end_ = 0;
  std::unordered_map<ProducerId, Known> known_;                          ///< ids that were given back once
  std::unordered_map<std::string, std::vector<ProducerIdentity>> free_;  ///< by user
};

}  // namespace sluice::broker
