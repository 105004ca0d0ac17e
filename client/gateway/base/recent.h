// A map with a limit. It forgets the entry that was used longest ago. Thread safety: one thread. Owner: client/gateway.
#pragma once

#include <cstdint>
#include <list>
#include <unordered_map>
#include <utility>

namespace sluice::gateway {

/// The keys are hashes.
template <class Value>
class Recent {
 public:
  explicit Recent(std::size_t most) : most_(most) {}

  /// Uses the entry; nullptr: there is none.
  Value* find(std::uint64_t key) {
    const auto found = places_.find(key);
    if (found == places_.end()) return nullptr;
    entries_.splice(entries_.end(), entries_, found->second);
    return &found->second->second;
  }
  /// Uses the entry, or makes one.
  Value& operator[](std::uint64_t key) {
    if (Value* const found = find(key)) return *found;
    if (size() == most_) forget_oldest();
    places_[key] = entries_.emplace(entries_.end(), key, Value());
    return entries_.back().second;
  }

  std::size_t size() const { return entries_.size(); }
  const Value& oldest() const { return entries_.front().second; }
  void forget_oldest() {
    places_.erase(entries_.front().first);
    entries_.pop_front();
  }

 private:
  using Entries = std::list<std::pair<std::uint64_t, Value>>;
  const std::size_t most_;
  Entries entries_;  ///< the oldest first
  std::unordered_map<std::uint64_t, typename Entries::iterator> places_;
};

}  // namespace sluice::gateway
