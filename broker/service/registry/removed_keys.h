// The instances that an operator has removed lately. A program that had no connection then must not resume them.
// Owner: RegistryService. Thread safety: the platform's thread.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <utility>

namespace sluice::broker {

class RemovedKeys {
 public:
  void add(const std::string& key) {
    if (newer_.size() == kAtLeast) older_ = std::exchange(newer_, {});
    newer_.insert(key);
  }
  /// A program has registered anew with this key.
  void forget(const std::string& key) {
    newer_.erase(key);
    older_.erase(key);
  }
  bool contains(const std::string& key) const { return newer_.contains(key) || older_.contains(key); }

 private:
  static constexpr std::size_t kAtLeast = 5'000;  ///< are kept, and at most twice as many

  std::set<std::string> newer_, older_;
};

}  // namespace sluice::broker
