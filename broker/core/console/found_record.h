// A record as the console shows it, from a search or from a job. A plain value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/base/marker.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {

struct FoundRecord {
  std::int32_t partition = 0;
  std::int64_t offset = 0, timestamp_ms = 0;
  std::optional<std::string> key = {}, value = {};
  std::size_t key_bytes = 0, value_bytes = 0;  ///< before the cut
  std::vector<RecordHeader> headers = {};
  bool has_all_headers = true;
  /// If not empty, this stands for the offsets up to `last_offset`, and says why they can't be read.
  std::string unreadable = {};
  std::int64_t last_offset = 0;
  Visibility visibility = Visibility::committed;

  /// Cuts the key and the value to `most_bytes` each. The headers may take twice as much together.
  static FoundRecord of(std::int32_t partition, const RecordView& record, std::size_t most_bytes);
  /// An estimate of its size in an answer.
  std::size_t shown_bytes() const;
};

}  // namespace sluice::broker
