#include "client/telemetry/topics.h"

#include <cstdint>

namespace sluice::telemetry {

std::string service_label(std::string_view service_name) {
  constexpr std::size_t kMostCharacters = 63;
  std::string label;
  for (const char c : service_name) {
    if (label.size() == kMostCharacters) break;
    if ((static_cast<unsigned char>(c) & 0xC0U) == 0x80) continue;  // the rest of a character in UTF-8
    const bool separates = c == '.' && !label.empty() && label.back() != '.';
    if (c >= 'A' && c <= 'Z')
      label += static_cast<char>(c - 'A' + 'a');
    else
      label += (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || separates ? c : '_';
  }
  if (label.ends_with('.')) label.back() = '_';
  return label.empty() ? "unknown_service" : label;
}

std::string log_topic(std::string_view service_name) { return std::string(kLogTopics) + service_label(service_name); }

TopicSpec topic_spec(std::string_view topic) {
  // The broker takes exactly these two sizes as the wish for a share of its budget (broker/core/topics/telemetry_share.h).
  // An older broker applies them as they are.
  const bool has_spans = topic == kSpanTopic;
  const std::uint64_t partition_bytes = has_spans ? 64U << 20 : 256U << 20;
  return {.name = std::string(topic),
          .partitions = has_spans ? 16U : 1U,
          .settings = {{"cleanup.policy", "delete"},
                       {"retention.ms", "259200000"},
                       {"retention.bytes", std::to_string(partition_bytes)},
                       {"segment.bytes", std::to_string(partition_bytes / 8)},
                       {"message.timestamp.type", "LogAppendTime"}}};
}

}  // namespace sluice::telemetry
