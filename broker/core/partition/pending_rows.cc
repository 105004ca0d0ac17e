#include "broker/core/partition/pending_rows.h"

#include <algorithm>

namespace sluice::broker {
namespace {

std::size_t pending_bytes(std::string_view key, const PendingRows::Row& row) {
  constexpr std::size_t kNodeBytes = 280;
  return kNodeBytes + key.size() + row.value.size() + row.headers.size();
}

}  // namespace

void PendingRows::add(std::string_view key, Row row) {
  if (by_producer_.contains({row.producer, key})) {
    const auto at = rows_.find(key);
    const auto older = std::ranges::find(at->second, row.producer, &Row::producer);
    erase(at, older, older + 1);
  }
  const auto at = rows_.try_emplace(std::string(key)).first;
  by_producer_.emplace(row.producer, at->first);
  memory_bytes_ += pending_bytes(key, row);
  at->second.push_back(std::move(row));
}

void PendingRows::drop(std::string_view key) {
  if (const auto at = rows_.find(key); at != rows_.end()) erase(at, at->second.begin(), at->second.end());
}

std::vector<std::pair<std::string, PendingRows::Row>> PendingRows::end(ProducerId producer, Decision decision) {
  std::vector<std::pair<std::string, Row>> committed;
  while (true) {
    const auto next = by_producer_.lower_bound({producer, std::string_view()});
    if (next == by_producer_.end() || next->first != producer) return committed;
    const auto at = rows_.find(next->second);
    const auto own = std::ranges::find(at->second, producer, &Row::producer);
    if (decision == Decision::commit) committed.emplace_back(at->first, *own);
    erase(at, decision == Decision::commit ? at->second.begin() : own, own + 1);
  }
}

void PendingRows::erase(Map::iterator key, RowPlace first, RowPlace last) {
  for (auto row = first; row != last; ++row) {
    by_producer_.erase({row->producer, key->first});
    memory_bytes_ -= pending_bytes(key->first, *row);
  }
  key->second.erase(first, last);
  if (key->second.empty()) rows_.erase(key);
}

}  // namespace sluice::broker
