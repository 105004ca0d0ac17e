// Tells `sluice service run` when its program needs new settings. Thread safety: the verb's thread.
#pragma once

#include <sluice/config.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace sluice::agent {

/// Reads HUP or SIGHUP, in any letter case. nullopt: programs do not reload on such a signal.
std::optional<int> reload_signal(std::string_view name);

bool have_same_values(const std::vector<ConfigEntry>& one, const std::vector<ConfigEntry>& other);

class SettingsWatch {
 public:
  /// Changes within this time count as one. It is also the interval for calls of is_due().
  static constexpr std::chrono::milliseconds kSettling{250};

  /// A change waits for a random time of up to `splay`, so that the instances of a service take turns.
  SettingsWatch(Config config, std::chrono::milliseconds splay) : config_(std::move(config)), splay_(splay) {}

  /// Returns the present settings. The program counts as having them.
  std::vector<ConfigEntry> take();
  /// Returns true once when the values differ from the taken ones, and the wait is over.
  bool is_due();
  /// Whether is_due() has seen a change whose wait is not over.
  bool is_waiting() const { return due_at_.has_value(); }

 private:
  const Config config_;
  const std::chrono::milliseconds splay_;
  std::vector<ConfigEntry> taken_;
  std::uint64_t revision_ = 0;
  std::optional<std::chrono::steady_clock::time_point> due_at_;
};

}  // namespace sluice::agent
