#include "client/core/key_value/view_entries.h"

#include <algorithm>
#include <utility>

namespace sluice {

const ViewEntries::Copy* ViewEntries::shown(std::string_view key) const {
  const auto [first, last] = copies_.equal_range(key);
  const auto rank = [](const auto& one) { return std::pair(one.second.timestamp_ms, one.second.partition); };
  if (first == last) return nullptr;
  const Copy& latest = std::ranges::max_element(first, last, {}, rank)->second;
  for (auto [at, end] = tombstones_.equal_range(key); at != end; ++at)
    if (at->second.timestamp_ms > latest.timestamp_ms) return nullptr;
  return &latest;
}

std::optional<std::int32_t> ViewEntries::stale_partition(std::string_view key, std::int32_t target) const {
  for (auto [at, last] = copies_.equal_range(key); at != last; ++at)
    if (&at->second != shown(key)) return at->second.partition;
  for (auto [at, last] = tombstones_.equal_range(key); at != last; ++at)
    if (at->second.partition != target) return at->second.partition;
  return std::nullopt;
}

std::optional<KeyValueEntry> ViewEntries::get(std::string_view key) const {
  const Copy* const copy = shown(key);
  if (copy == nullptr) return std::nullopt;
  return KeyValueEntry{std::string(key), copy->value, copy->revision, copy->partition, copy->timestamp_ms};
}

std::vector<KeyValueEntry> ViewEntries::with_prefix(std::string_view prefix, std::string_view after,
                                                    std::size_t limit) const {
  std::vector<KeyValueEntry> entries;
  auto at = after.empty() || after < prefix ? copies_.lower_bound(prefix) : copies_.upper_bound(after);
  for (; at != copies_.end() && at->first.starts_with(prefix) && (limit == 0 || entries.size() < limit); ++at)
    if (entries.empty() || entries.back().key != at->first)
      if (auto entry = get(at->first)) entries.push_back(std::move(*entry));
  return entries;
}

void ViewEntries::apply(std::int32_t partition, PartitionUpdate update, Changes* changes) {
  const auto [start, is_new] = starts_.try_emplace(partition, update.start);
  const auto remove_if = [&](const auto& is_gone) {
    std::vector<std::string> keys;
    for (const auto& [key, copy] : copies_)
      if (copy.partition == partition && is_gone(key, copy.revision)) keys.push_back(key);
    for (const auto& [key, tombstone] : tombstones_)
      if (tombstone.partition == partition && is_gone(key, tombstone.revision)) keys.push_back(key);
    for (std::string& key : keys) set(partition, {std::move(key), std::nullopt}, changes);
  };
  if (update.whole) {
    start->second = update.start;
    std::erase_if(update.records, [&](const KeyedRecord& record) { return record.offset < update.start; });
  }
  if (update.whole && !is_new)
    remove_if([&](const std::string& key, std::int64_t) {
      return !std::ranges::binary_search(update.records, key, {}, &KeyedRecord::key);
    });
  for (KeyedRecord& record : update.records) set(partition, std::move(record), changes);
  if (update.start <= start->second) return;
  start->second = update.start;
  remove_if([&](const std::string&, std::int64_t revision) { return revision < update.start; });
}

void ViewEntries::clear(Changes* changes) {
  if (changes != nullptr)
    for (const KeyValueEntry& entry : with_prefix({})) changes->push_back({.key = entry.key, .before = entry});
  *this = {};
}

bool ViewEntries::forget_tombstones(std::size_t recent_bytes) {
  if (tombstone_bytes_ - forgotten_at_ <= 2 * recent_bytes) return false;
  forgotten_at_ = tombstone_bytes_ - recent_bytes;
  const std::size_t forgotten = std::erase_if(tombstones_, [this](const auto& one) {
    return one.second.arrival <= forgotten_at_ && !copies_.contains(one.first);
  });
  return forgotten > 0;
}

void ViewEntries::set(std::int32_t partition, KeyedRecord record, Changes* changes) {
  std::optional<KeyValueEntry> before = changes != nullptr ? get(record.key) : std::nullopt;
  const auto [first, last] = copies_.equal_range(record.key);
  const auto partition_of = [](const auto& one) { return one.second.partition; };
  const auto old = std::ranges::find(first, last, partition, partition_of);
  if (old != last) {
    bytes_ -= old->first.size() + old->second.value.size() + kEntryOverheadBytes;
    copies_.erase(old);
  }
  const auto [from, to] = tombstones_.equal_range(record.key);
  if (const auto own = std::ranges::find(from, to, partition, partition_of); own != to) tombstones_.erase(own);
  if (record.hides_others) {
    tombstone_bytes_ += record.size_bytes();
    tombstones_.emplace_hint(to, record.key,
                             Tombstone{record.offset, record.timestamp_ms, partition, tombstone_bytes_});
  }
  if (record.value) {
    bytes_ += record.size_bytes();
    copies_.emplace_hint(last, record.key,
                         Copy{std::move(*record.value), record.offset, record.timestamp_ms, partition});
  }
  if (changes == nullptr) return;
  std::optional<KeyValueEntry> after = get(record.key);
  if (before && after ? before->revision != after->revision || before->value != after->value : before || after)
    changes->push_back({std::move(record.key), std::move(before), std::move(after)});
}

}  // namespace sluice
