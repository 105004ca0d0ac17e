// The latest records of a topic, as the text of events. Offsets are the only cursor, so a reader holds nothing of the ring.
//
// Invariants: in each partition, the ring has all records from its tail up to its head. Pure. Owner: a Feed or a CatchUp.
#pragma once

#include <sluice/batch.h>

#include <deque>
#include <optional>
#include <set>
#include <span>
#include <string>

#include "client/gateway/streams/event_text.h"

namespace sluice::gateway {

struct Event {
  std::size_t partition = 0;
  std::int64_t offset = 0, time_ms = 0;
  std::uint64_t arrival = 0;  ///< the order in the ring
  std::string key;            ///< empty: none
  std::string lines;
};

class Ring {
 public:
  explicit Ring(const Offsets& start);
  Ring(const Ring&) = delete;
  Ring& operator=(const Ring&) = delete;

  /// Returns false if the batch does not continue its partition, or if that is one too many. No event gets a time before
  /// `least_time_ms`.
  bool append(const Batch::Extent& extent, std::span<const Record> records, std::int64_t least_time_ms);
  /// Drops the oldest events while the ring is too large, or while they are from before `oldest_ms`.
  void trim(std::size_t most_bytes, std::int64_t oldest_ms = 0);

  bool is_behind_tail(const Offsets& position) const;
  bool is_ahead(const Offsets& position) const;
  void move_to_head(Offsets& position) const;
  /// Returns the next event with this key; an empty key means any. It moves `position` over other records, and up to the
  /// event. The position must not be behind the tail. The result is valid until trim().
  const Event* next(Offsets& position, std::string_view key) const;
  /// The same within one partition.
  const Event* next_in(std::size_t partition, std::int64_t& offset, std::string_view key) const;

 private:
  struct Lane {
    std::int64_t tail = 0, head = 0;
    std::deque<Event> events = {};
    std::set<std::pair<std::string_view, std::int64_t>> by_key = {};  ///< with the offset
  };

  std::deque<Lane> lanes_;
  std::deque<std::uint8_t> arrivals_;  ///< the partition of each event
  std::uint64_t arrived_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace sluice::gateway
