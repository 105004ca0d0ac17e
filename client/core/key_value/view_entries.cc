#include "client/core/key_value/view_entries.h"

#include <algorithm>
#include <utility>

namespace sluice {

const ViewEntries::Copy* ViewEntries::shown(std::string_view key) const {
  const auto [first, last] = copies_.equal_range(key);
  const auto rank = [](const auto& one) { return std::pair(one.second.timestamp_ms, one.second.partition); };
  return first == last ? nullptr : &std::ranges::max_element(first, last, {}, rank)->second;
}

const ViewEntries::Copy* ViewEntries::hidden(std::string_view key) const {
  for (auto [at, last] = copies_.equal_range(key); at != last; ++at)
    if (&at->second != shown(key)) return &at->second;
  return nullptr;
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
    if (entries.empty() || entries.back().key != at->first) entries.push_back(*get(at->first));
  return entries;
}

void ViewEntries::apply(std::int32_t partition, PartitionUpdate update, Changes* changes) {
  const auto [start, is_new] = starts_.try_emplace(partition, update.start);
  const auto remove_if = [&](const auto& is_gone) {
    std::vector<std::string> keys;
    for (const auto& [key, copy] : copies_)
      if (copy.partition == partition && is_gone(key, copy)) keys.push_back(key);
    for (std::string& key : keys) set(partition, {std::move(key), std::nullopt}, changes);
  };
  if (update.whole) {
    start->second = update.start;
    std::erase_if(update.records, [&](const KeyedRecord& record) { return record.offset < update.start; });
  }
  if (update.whole && !is_new)
    remove_if([&](const std::string& key, const Copy&) {
      return !std::ranges::binary_search(update.records, key, {}, &KeyedRecord::key);
    });
  for (KeyedRecord& record : update.records) set(partition, std::move(record), changes);
  if (update.start <= start->second) return;
  start->second = update.start;
  remove_if([&](const std::string&, const Copy& copy) { return copy.revision < update.start; });
}

void ViewEntries::clear(Changes* changes) {
  if (changes != nullptr)
    for (const KeyValueEntry& entry : with_prefix({})) changes->push_back({.key = entry.key, .before = entry});
  *this = {};
}

void ViewEntries::set(std::int32_t partition, KeyedRecord record, Changes* changes) {
  std::optional<KeyValueEntry> before = changes != nullptr ? get(record.key) : std::nullopt;
  const auto [first, last] = copies_.equal_range(record.key);
  const auto old = std::ranges::find(first, last, partition, [](const auto& one) { return one.second.partition; });
  if (old != last) {
    bytes_ -= old->first.size() + old->second.value.size() + kEntryOverheadBytes;
    copies_.erase(old);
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
