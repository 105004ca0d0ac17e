// Collects the parts of a request for each shard that has some. The node's other shards cost nothing.
#pragma once

#include <algorithm>
#include <utility>
#include <vector>

#include "protocol/base/ids.h"

namespace sluice::broker {

template <class Item>
class ByShard {
 public:
  std::vector<Item>& operator[](ShardId shard) {
    auto at = std::ranges::lower_bound(shards_, shard, {}, &Share::first);
    if (at == shards_.end() || at->first != shard) at = shards_.insert(at, {shard, std::vector<Item>()});
    return at->second;
  }
  std::size_t size() const { return shards_.size(); }
  /// The shards ascend.
  auto begin() { return shards_.begin(); }
  auto end() { return shards_.end(); }

 private:
  using Share = std::pair<ShardId, std::vector<Item>>;
  std::vector<Share> shards_;
};

}  // namespace sluice::broker
