// Names for the `timeout` argument of a call. Prefer them to 0, whose meaning depends on the call.
#pragma once

#include <chrono>

namespace sluice {

/// Waits for ClientOptions::timeout.
inline constexpr std::chrono::milliseconds kDefaultTimeout = std::chrono::milliseconds::min();
/// Waits without a limit in records(), Worker::next() and lock(). Other calls wait for 24 days, the protocol's limit.
inline constexpr std::chrono::milliseconds kForever = std::chrono::milliseconds::max();

}  // namespace sluice
