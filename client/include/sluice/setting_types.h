// The settings of topics and queues, for the calls of sluice/admin.h.
#pragma once

#include <optional>
#include <string>

namespace sluice {

/// A setting and its value, as text: `retention.ms`, `storage`, `max.message.bytes` and other settings of topics.
struct Setting {
  std::string name = {}, value = {};
};
/// A setting's current value, which may be the default.
struct SettingInfo {
  std::string name = {}, value = {}, default_value = {}, help = {};
  bool is_default = true;
};
/// A setting to change or to reset.
struct SettingChange {
  std::string name = {};
  std::optional<std::string> value = {};  ///< none = reset to the default
};

}  // namespace sluice
