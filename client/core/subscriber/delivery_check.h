// Whether what a node delivered of a partition is whole and follows what came before it. Pure. Owner: the subscriber.
#pragma once

#include <cstdint>
#include <optional>

#include "protocol/base/bytes.h"

namespace sluice {

/// What has to come.
struct DeliveryExpected {
  std::int64_t next = -1;        ///< offset; -1 = any
  bool exactly = false;          ///< something came before: a batch that begins below `next` is out of order
  std::int64_t damaged_at = -1;  ///< the offset where something came damaged once
  bool check_crc = true;
  bool gaps = false;  ///< a queue group's: what is missing in between other members have
};

struct DeliveryCheck {
  struct Range {
    std::int64_t from = 0, to = 0;
    friend bool operator==(const Range&, const Range&) = default;
  };
  bool readable = true;          ///< false: there is no telling the batches apart
  std::uint64_t records = 0;     ///< of the batches that were looked at
  std::size_t good_bytes = 0;    ///< of the first batches, which hold and follow each other
  std::int64_t next = -1;        ///< the offset behind those
  std::int64_t damaged_at = -1;  ///< a batch here does not hold, or does not follow: to be asked for again
  bool bad_crc = false;          ///< it is that
  std::optional<Range> gap;      ///< is missing in front of them, for the second time
  std::optional<Range> corrupt;  ///< the first batch does not hold, for the second time
};

DeliveryCheck check_delivery(ByteSpan batches, const DeliveryExpected& expected);

/// Of all batches; nothing where there is no telling them apart.
std::optional<std::uint64_t> count_records(ByteSpan batches);

}  // namespace sluice
