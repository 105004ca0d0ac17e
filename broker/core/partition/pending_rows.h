// The rows that open transactions have written to a coordinators' partition. They take effect with a commit marker. Pure.
//
// Invariants: a key has at most one row of each producer, oldest first. A row that takes effect drops the older rows of
// its key, so the log's order decides, and not that of the markers. Owner: LatestRecords.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocol/base/ids.h"
#include "protocol/base/marker.h"

namespace sluice::broker {

class PendingRows {
 public:
  struct Row {
    ProducerId producer;
    std::string value, headers;
    friend bool operator==(const Row&, const Row&) = default;
  };
  using Map = std::map<std::string, std::vector<Row>, std::less<>>;

  void add(std::string_view key, Row row);
  /// A row outside of transactions has taken effect.
  void drop(std::string_view key);
  /// Removes the rows of the producer's transaction. Returns those that take effect, with their keys.
  std::vector<std::pair<std::string, Row>> end(ProducerId producer, Decision decision);

  const Map& by_key() const { return rows_; }
  std::size_t memory_bytes() const { return memory_bytes_; }

 private:
  using RowPlace = std::vector<Row>::iterator;
  void erase(Map::iterator key, RowPlace first, RowPlace last);

  Map rows_;
  std::set<std::pair<ProducerId, std::string_view>> by_producer_;  ///< the views are of the keys of rows_
  std::size_t memory_bytes_ = 0;
};

}  // namespace sluice::broker
