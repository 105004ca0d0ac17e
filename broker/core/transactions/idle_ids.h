// Finds the transactional ids of one coordinator that have been idle for longest. An index of all ids would double their
// memory. So it keeps only the oldest ones, and reads the rows again when those are used up. Pure.
//
// Invariant: an id that is not listed has changed at or after `rest_since_ms_`, or was in use at the last reading.
// Owner: TransactionCoordinator.
#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/core/partition/latest_records.h"
#include "protocol/base/clock.h"

namespace sluice::broker {

class IdleIds {
 public:
  using InUse = std::function<bool(std::string_view)>;
  IdleIds(const LatestRecords& rows, InUse in_use) : rows_(rows), in_use_(std::move(in_use)) {}

  /// Returns the id that has been idle for longest, if that is `idle` or more. The caller removes its row.
  std::optional<std::string> take(std::int64_t now_ms, Millis idle);

 private:
  /// nullopt: the id is not idle.
  std::optional<std::int64_t> idle_since_ms(std::string_view id, const LatestRecord& record) const;
  std::optional<std::string> take_listed(std::int64_t until_ms);
  void read_rows(std::int64_t now_ms);

  const LatestRecords& rows_;
  const InUse in_use_;
  std::vector<std::pair<std::int64_t, std::string>> oldest_;  ///< the very oldest is the last
  std::int64_t rest_since_ms_ = std::numeric_limits<std::int64_t>::min();
};

}  // namespace sluice::broker
