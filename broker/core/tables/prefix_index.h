// Finds the watchers of all prefixes of a key. The cost depends on the key's length, and not on the number of
// watchers. Pure. Owner: PlatformService.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>

namespace sluice::broker {

template <class Watcher>
class PrefixIndex {
 public:
  void add(const std::string& prefix, Watcher watcher) {
    if (!watchers_[prefix].insert(watcher).second) return;
    ++lengths_[prefix.size()];
    ++size_;
  }
  void remove(const std::string& prefix, Watcher watcher) {
    const auto found = watchers_.find(prefix);
    if (found == watchers_.end() || found->second.erase(watcher) == 0) return;
    if (found->second.empty()) watchers_.erase(found);
    if (--lengths_[prefix.size()] == 0) lengths_.erase(prefix.size());
    --size_;
  }
  std::size_t size() const { return size_; }

  /// Returns the watchers of any of the keys, each once. `key_of(item)` returns the key of an item.
  template <class Items, class KeyOf>
  std::set<Watcher> watchers_of(const Items& items, KeyOf key_of) const {
    std::set<Watcher> found;
    std::set<const std::set<Watcher>*> seen;
    for (const auto& item : items) {
      const std::string_view key = key_of(item);
      for (const auto& [length, count] : lengths_) {
        if (length > key.size()) break;
        const auto at = watchers_.find(key.substr(0, length));
        if (at != watchers_.end() && seen.insert(&at->second).second)
          found.insert(at->second.begin(), at->second.end());
      }
    }
    return found;
  }

 private:
  std::map<std::string, std::set<Watcher>, std::less<>> watchers_;
  std::map<std::size_t, std::size_t> lengths_;  ///< the number of watched prefixes of each length
  std::size_t size_ = 0;
};

}  // namespace sluice::broker
