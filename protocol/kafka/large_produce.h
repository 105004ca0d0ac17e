// A Produce request that exceeds the frame limit, read as it arrives. Everything except the
// records is kept, so that the reply can say for each partition that its records are too
// large. If the broker closed the connection instead, the client would send the request again.
//
// Invariant: keeps at most kMostKept bytes, and never more records than one reading step has.
// Thread safety: one thread. Owner: KafkaSession.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"

namespace sluice::kafka {

class LargeProduce {
 public:
  static constexpr std::size_t kMostKept = std::size_t{64} << 10;

  /// Reads the next bytes of the frame, which begins behind its length. Errors:
  /// unsupported (another API), malformed, too_large (too much data besides the records).
  Result<void> take(ByteSpan bytes);
  /// Returns the same frame with null for all records. Call it after take() had the whole frame.
  std::vector<std::byte> without_records() { return std::move(kept_); }

 private:
  enum class Next : std::uint8_t { head, topic, partition, partition_tags, topic_tags, rest };
  bool step();
  bool read_head(ByteReader& in);
  bool read_partition(ByteReader& in);
  void read_tags(ByteReader& in) const;
  std::int64_t read_length(ByteReader& in, bool text) const;

  std::vector<std::byte> kept_;
  std::size_t at_ = 0;       ///< position of the next part in `kept_`
  std::size_t to_drop_ = 0;  ///< bytes of records that are still to be dropped
  Next next_ = Next::head;
  bool flexible_ = false, has_topic_ids_ = false;
  std::int64_t topics_ = 0, partitions_ = 0;  ///< the number still to be read
  std::optional<Error> error_;
};

}  // namespace sluice::kafka
