// The counters of a shard's native listener. Owner: NativeServer;
// its sessions share it. Thread safety: the shard's thread.
#pragma once

#include <array>
#include <cstdint>
#include <map>

#include "broker/connection/connection.h"
#include "protocol/base/histogram.h"
#include "protocol/native/error_codes.h"
#include "protocol/native/kinds.h"

namespace sluice::broker {

struct NativeStats : ConnectionStats {
  /// Frames from clients, by the place of their kind in native::kKinds.
  std::array<std::uint64_t, native::kKinds.size()> received{};
  /// Error codes that clients were sent: for whole questions, for parts of questions, and in NOTICEs.
  std::map<native::ErrorCode, std::uint64_t> errors;
  Histogram follow_delay_ns;  ///< from the commit of a table's change to the output of a client that follows it

  void started(native::FrameKind kind) {
    if (const native::KindInfo* known = native::find_kind(kind))
      ++received[static_cast<std::size_t>(known - native::kKinds.data())];
  }
};

}  // namespace sluice::broker
