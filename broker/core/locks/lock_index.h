// The number of sessions in `_config`, and the keys that each one holds. It follows from the rows. Pure.
// Owner: TableState, TableView.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/core/tables/row_attributes.h"

namespace sluice::broker {

class LockIndex {
 public:
  void add(const std::string& key, const RowAttributes& attributes);
  void remove(const std::string& key, const RowAttributes& attributes);

  std::size_t sessions() const { return sessions_; }
  std::size_t locks() const { return held_.size(); }
  /// The keys ascend. They are valid until the next change.
  std::vector<std::string_view> keys_of(std::string_view session) const;

 private:
  std::set<std::pair<std::string, std::string>> held_;  ///< session, key
  std::size_t sessions_ = 0;
};

/// The figures of a node, for metrics and for `sluice status`.
struct LockStats {
  std::size_t sessions = 0, locks = 0;
  std::uint64_t expired = 0;  ///< sessions that this node has ended, for their TTL or for a check
};

}  // namespace sluice::broker
