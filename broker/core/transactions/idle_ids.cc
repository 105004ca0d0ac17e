#include "broker/core/transactions/idle_ids.h"

#include <algorithm>

#include "broker/core/transactions/transaction_row.h"

namespace sluice::broker {

std::optional<std::string> IdleIds::take(std::int64_t now_ms, Millis idle) {
  const std::int64_t until_ms = now_ms - idle.count();
  if (auto id = take_listed(until_ms)) return id;
  if (rest_since_ms_ > until_ms && rest_since_ms_ <= now_ms) return std::nullopt;  // unless the clock was set back
  read_rows(now_ms);
  return take_listed(until_ms);
}

std::optional<std::int64_t> IdleIds::idle_since_ms(std::string_view id, const LatestRecord& record) const {
  const auto row = decode_transaction(record.value);
  return !row || is_open(row->state) || in_use_(id) ? std::nullopt : std::optional(row->changed_ms);
}

std::optional<std::string> IdleIds::take_listed(std::int64_t until_ms) {
  while (!oldest_.empty() && oldest_.back().first <= until_ms) {
    const auto [since_ms, id] = std::move(oldest_.back());
    oldest_.pop_back();
    if (const auto record = rows_.find(id); record && idle_since_ms(id, *record) == since_ms) return id;
  }
  return std::nullopt;
}

void IdleIds::read_rows(std::int64_t now_ms) {
  constexpr std::size_t kListed = 512;
  std::vector<std::pair<std::int64_t, std::string_view>> all;
  rows_.for_each("", "", [&](std::string_view id, const LatestRecord& record) {
    if (const auto since_ms = idle_since_ms(id, record)) all.emplace_back(*since_ms, id);
    return true;
  });
  std::ranges::sort(all);
  rest_since_ms_ = all.size() > kListed ? std::min(now_ms, all[kListed].first) : now_ms;
  oldest_.clear();
  for (std::size_t nth = std::min(all.size(), kListed); nth > 0; --nth) oldest_.emplace_back(all[nth - 1]);
}

}  // namespace sluice::broker
