// A Produce request that exceeds the frame limit, read as it arrives. Its batches are handed out one by one, and a batch
// that exceeds the limit by itself is dropped. Everything except the records is kept for the reply.
//
// Invariant: keeps at most kMostKept bytes. A batch waits in the connection's receive buffer, whose memory is counted.
// Thread safety: one thread. Owner: KafkaSession.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/frame_reader.h"

namespace sluice::kafka {

class LargeProduce {
 public:
  static constexpr std::size_t kMostKept = std::size_t{4} << 20;

  LargeProduce(std::size_t frame_bytes, std::size_t most_batch_bytes)
      : left_(frame_bytes), most_batch_bytes_(most_batch_bytes) {}

  /// Reads on in the frame, which begins behind its length. Returns the next batch, and in the end the same frame with
  /// null for all records. Returns none if more bytes are needed.
  /// Errors: unsupported (another API), malformed, too_large (too much data besides the records).
  Result<std::optional<SharedBytes>> next(sluice::FrameReader& frames);
  bool has_ended() const { return has_ended_; }
  /// The number of partitions so far. The last batch belongs to the last of them.
  std::size_t places() const { return places_; }
  std::size_t kept_bytes() const { return kept_.size(); }
  /// A request that has only the partition of the last batch, with null for its records.
  SharedBytes request_of_batch() const;

 private:
  enum class Next : std::uint8_t { head, topic, partition, partition_tags, topic_tags, rest };
  /// Reads up to the next records. Returns how many of the bytes it has used.
  std::size_t read_some(ByteSpan bytes);
  bool step();
  bool read_head(ByteReader& in);
  bool read_partition(ByteReader& in);
  void read_tags(ByteReader& in) const;
  std::int64_t read_length(ByteReader& in, bool text) const;

  std::vector<std::byte> kept_;
  std::size_t at_ = 0;  ///< position of the next part in `kept_`
  std::size_t left_;    ///< bytes of the frame
  std::size_t most_batch_bytes_;
  std::size_t to_drop_ = 0, to_hand_out_ = 0;  ///< bytes of the records that come next
  std::optional<std::size_t> unused_;  ///< bytes that a step has removed from `kept_`, because records begin there
  std::size_t head_bytes_ = 0, topic_at_ = 0, topic_bytes_ = 0, partition_at_ = 0;  ///< in `kept_`
  std::size_t places_ = 0;
  Next next_ = Next::head;
  bool flexible_ = false, has_topic_ids_ = false, has_ended_ = false;
  std::int64_t topics_ = 0, partitions_ = 0;  ///< the number still to be read
  std::optional<Error> error_;
};

}  // namespace sluice::kafka
