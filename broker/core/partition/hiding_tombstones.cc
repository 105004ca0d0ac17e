#include "broker/core/partition/hiding_tombstones.h"

#include <algorithm>
#include <functional>

#include "protocol/base/partitioner.h"

namespace sluice::broker {

HidingTombstones::Entry HidingTombstones::entry_of(std::int32_t partition, std::string_view key) const {
  return ((std::hash<std::string_view>()(key) + seed_) & ~kPartitionMask) | static_cast<Entry>(partition);
}

void HidingTombstones::sort_collected() {
  std::ranges::sort(collected_);
  collected_.erase(std::ranges::unique(collected_).begin(), collected_.end());
}

void HidingTombstones::take(std::int32_t partition, std::string_view key, bool has_value) {
  has_misplaced_key_ = has_misplaced_key_ || partition_of_key(key, partitions_) != partition;
  const Entry entry = entry_of(partition, key);
  if (has_value && !hides_.empty()) {
    auto at = std::ranges::lower_bound(collected_, entry & ~kPartitionMask);
    for (; at != collected_.end() && *at <= (entry | kPartitionMask); ++at)
      if (*at != entry) hides_[static_cast<std::size_t>(at - collected_.begin())] = true;
  }
  if (has_value || !hides_.empty() || entry < first_ || entry > last_) return;
  collected_.push_back(entry);
  if (collected_.size() < most_) return;
  sort_collected();
  if (collected_.size() <= most_ / 2) return;
  collected_.resize(most_ / 2);
  last_ = collected_.back();
}

bool HidingTombstones::end_reading() {
  if (has_misplaced_key_ && hides_.empty() && !collected_.empty()) {
    sort_collected();
    hides_.resize(collected_.size());
    return true;
  }
  for (std::size_t nth = 0; nth < hides_.size(); ++nth)
    if (hides_[nth]) found_.push_back(collected_[nth]);
  collected_ = std::vector<Entry>();
  hides_ = std::vector<bool>();
  if (!has_misplaced_key_) last_ = kLastEntry;
  if (last_ == kLastEntry || found_.size() >= most_) return false;
  first_ = last_ + 1;
  last_ = kLastEntry;
  return true;
}

bool HidingTombstones::may_hide(std::int32_t partition, std::string_view key) const {
  const Entry entry = entry_of(partition, key);
  return entry > last_ || std::ranges::binary_search(found_, entry);
}

}  // namespace sluice::broker
