#include "broker/core/topics/topic_defaults.h"

#include <fmt/format.h>

#include <string>
#include <utility>

namespace sluice::broker {

namespace {

/// The row of each topic has a copy of the value.
constexpr std::size_t kMostDefaultBytes = 64;

Error unknown_default(std::string_view name) {
  std::string known;
  for (const auto& [kafka, topic] : kDefaultNames)
    known += fmt::format("{}{}{}", known.empty() ? "" : ", ", topic, kafka == topic ? "" : fmt::format(" ({})", kafka));
  return {Errc::config, fmt::format("'{}' is no default that can change while the broker runs: these are {}",
                                    name.substr(0, 100), known)};
}

}  // namespace

const DefaultName* find_default(std::string_view name) {
  for (const DefaultName& one : kDefaultNames)
    if (one.kafka == name || one.topic == name) return &one;
  return nullptr;
}

Result<TopicDefaults> change_topic_defaults(const TopicDefaults& from, std::span<const TopicSettingChange> changes,
                                            bool replace) {
  // The defaults are checked and spelled as the own settings of a topic.
  std::vector<TopicSettingChange> all;
  if (!replace)
    for (const auto& [name, value] : from) all.push_back({.name = name, .value = value});
  for (const TopicSettingChange& change : changes) {
    const DefaultName* const known = find_default(change.name);
    if (known == nullptr) return fail(unknown_default(change.name));
    if (change.value && change.value->size() > kMostDefaultBytes)
      return fail(Errc::config, fmt::format("the value of {} may have {} bytes", change.name, kMostDefaultBytes));
    all.push_back({std::string(known->topic), change.operation, change.value});
  }
  const auto settings = change_topic_settings({}, all, false);
  if (!settings) return fail(settings.error());
  if ((settings->given & kTelemetryBit) != 0)
    return fail(Errc::config,
                "the default of retention.bytes can't be 'share': new topics of telemetry get a share anyway");
  TopicDefaults defaults;
  for (TopicSettingText& setting : describe_topic_settings(*settings))
    if (!setting.is_default) defaults.emplace(std::move(setting.name), std::move(setting.value));
  return defaults;
}

std::vector<TopicSettingText> describe_topic_defaults(const TopicDefaults& defaults) {
  std::vector<TopicSettingText> all = describe_topic_settings(with_defaults({}, defaults));
  std::erase_if(all, [](const TopicSettingText& setting) { return find_default(setting.name) == nullptr; });
  return all;
}

}  // namespace sluice::broker
