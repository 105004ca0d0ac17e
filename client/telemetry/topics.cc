#include "client/telemetry/topics.h"

#include <fmt/format.h>

#include <cstdint>

#include "protocol/base/words.h"

namespace sluice::telemetry {
namespace {

constexpr std::size_t kMostStemBytes = 63, kHashDigits = 8;

/// FNV-1a, by Fowler, Noll and Vo. The names of services ignore the case of ASCII letters.
std::uint32_t hash_of_name(std::string_view name) {
  std::uint32_t hash = 2'166'136'261U;
  for (const char c : name.substr(0, kMostNameBytes))
    hash = (hash ^ static_cast<unsigned char>(lower_case(c))) * 16'777'619U;
  return hash;
}

}  // namespace

std::string former_label(std::string_view service_name) {
  std::string label;
  for (const char c : service_name) {
    if (label.size() == kMostStemBytes) break;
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

std::string_view without_hash(std::string_view label) {
  const std::size_t dash = label.find_last_not_of("0123456789abcdef");
  if (dash == std::string_view::npos || label[dash] != '-' || label.size() - dash - 1 != kHashDigits) return label;
  const std::string_view stem = label.substr(0, dash);
  return stem.size() == kMostStemBytes || stem.find('_') != std::string_view::npos ? stem : label;
}

std::string service_label(std::string_view service_name) {
  std::string stem = former_label(service_name);
  if (service_name.empty() || same_word(stem, service_name)) return stem;
  // People also type a label, which its hash may have made longer than a stem.
  if (const std::string_view typed = without_hash(service_name); typed != service_name && typed == former_label(typed))
    return std::string(service_name);
  return fmt::format("{}-{:08x}", stem, hash_of_name(service_name));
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
