// The token of the last registration of each instance, on any node of a cluster. A program may have another address at
// its next node, and so another key. Its token then finds the row that it has left.
// Owner: RegistryService. Thread safety: the platform's thread.
#pragma once

#include <cstdint>
#include <string>
#include <unordered_map>

#include "broker/core/tables/tables.h"

namespace sluice::broker {

class LastTokens {
 public:
  /// The token 0 stands for none.
  void set(const std::string& key, std::uint64_t token) {
    if (const auto old = tokens_.find(key); old != tokens_.end()) {
      if (old->second == token) return;
      keys_.erase(old->second);
      tokens_.erase(old);
    }
    if (token == 0) return;
    // Late signs leave entries behind. The next heartbeats bring back those of living instances.
    if (tokens_.size() > 2 * kMostInstances) *this = {};
    tokens_.erase(key_of(token));
    tokens_[key] = token;
    keys_[token] = key;
  }
  /// Empty: no instance has this token.
  std::string key_of(std::uint64_t token) const {
    const auto found = keys_.find(token);
    return found == keys_.end() ? std::string() : found->second;
  }

 private:
  std::unordered_map<std::string, std::uint64_t> tokens_;
  std::unordered_map<std::uint64_t, std::string> keys_;
};

}  // namespace sluice::broker
