// A message that owns its bytes.
#pragma once

#include <sluice/record.h>
#include <sluice/requests.h>

namespace sluice {

/// A message for a program that fills it step by step, or keeps it for later. A Message only views its strings, so it
/// can't take a temporary one. Each call that takes a Message takes this one too, and the fields mean the same.
struct OwnedMessage {
  std::optional<std::string> key = {};
  std::optional<std::string> value = {};
  std::vector<OwnedHeader> headers = {};
  std::int32_t partition = -1;
  std::int64_t timestamp_ms = -1;
  std::int64_t due_ms = -1;

  /// Returns a view, which is valid until this message changes.
  operator Message() const SLUICE_LIFETIMEBOUND;
};

}  // namespace sluice
