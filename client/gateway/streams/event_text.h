// The text of server-sent events (HTML standard, 9.2), and their ids. An id is a whole position, so any gateway can resume it:
//
//   TOPIC_ID-OFFSET.OFFSET...      the offset of the next record in each partition
//
// Invariants: no value can end its event, or add a field to it. Pure. Owner: client/gateway/streams.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sluice::gateway {

/// By partition. A partition that is missing at the end has the offset 0.
using Offsets = std::vector<std::int64_t>;

struct StreamPosition {
  std::string topic_id = {};
  Offsets offsets = {};

  static std::optional<StreamPosition> parse(std::string_view id);
  /// Appends the field `id`, and the empty line that ends an event.
  void end_event(std::string& into) const;
};

/// The lines of a record's event, without its id. A value that is not UTF-8 makes the event `base64`.
std::string event_lines(std::string_view value);

}  // namespace sluice::gateway
