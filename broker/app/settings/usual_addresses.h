// The value `auto` of a setting, and the ports that it stands for.
#pragma once

#include <string_view>

namespace sluice::broker {

inline constexpr std::string_view kAuto = "auto";
inline constexpr int kUsualKafkaPort = 9092, kUsualNativePort = 4150;

}  // namespace sluice::broker
