#include "client/core/key_value/staged_records.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace sluice {
namespace {

std::size_t bytes_of_update(const PartitionUpdate& update) {
  std::size_t bytes = 0;
  for (const KeyedRecord& record : update.records) bytes += record.size_bytes();
  return bytes;
}

void keep_last_of_each_key(PartitionUpdate& update) {
  std::vector<KeyedRecord>& records = update.records;
  std::ranges::sort(records, [](const KeyedRecord& a, const KeyedRecord& b) {
    return std::tie(a.key, b.offset) < std::tie(b.key, a.offset);  // the newest of a key comes first
  });
  records.erase(std::ranges::unique(records, {}, &KeyedRecord::key).begin(), records.end());
  if (update.whole)
    std::erase_if(records, [](const KeyedRecord& record) { return !record.value && !record.hides_others; });
}

}  // namespace

void StagedRecords::restart(std::int32_t partition) {
  take(partition);
  updates_[partition].whole = true;
}

void StagedRecords::add(std::int32_t partition, KeyedRecord record) {
  bytes_ += record.size_bytes();
  updates_[partition].records.push_back(std::move(record));
}

PartitionUpdate StagedRecords::take(std::int32_t partition) {
  PartitionUpdate update = std::exchange(updates_[partition], {});
  bytes_ -= bytes_of_update(update);
  thinned_bytes_ = std::min(thinned_bytes_, bytes_);
  if (update.whole) keep_last_of_each_key(update);
  return update;
}

bool StagedRecords::shrink_to(std::size_t max_bytes) {
  if (bytes_ - thinned_bytes_ < std::max(kSlackBytes, thinned_bytes_ / 2)) return true;
  bytes_ = 0;
  for (auto& [partition, update] : updates_) {
    keep_last_of_each_key(update);
    bytes_ += bytes_of_update(update);
  }
  thinned_bytes_ = bytes_;
  return bytes_ <= max_bytes;
}

bool StagedRecords::drop_tombstones(std::size_t max_bytes) {
  for (auto& [partition, update] : updates_) {
    if (bytes_ <= max_bytes || !update.whole) continue;
    bytes_ -= bytes_of_update(update);
    std::erase_if(update.records, [](const KeyedRecord& record) { return !record.value; });
    bytes_ += bytes_of_update(update);
  }
  thinned_bytes_ = bytes_;
  return bytes_ <= max_bytes;
}

bool StagedRecords::are_all_whole() const {
  return std::ranges::all_of(updates_, [](const auto& one) { return one.second.whole || one.second.records.empty(); });
}

}  // namespace sluice
