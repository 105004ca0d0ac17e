#include "broker/service/topics/telemetry_shares.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "broker/shard/shard.h"
#include "protocol/base/size_text.h"

namespace sluice::broker {
namespace {

constexpr Nanos kDivideAfter = std::chrono::milliseconds(50), kFilesGoWithin = std::chrono::milliseconds(250);
constexpr std::size_t kMostDividingJobs = 64;
/// A service may create its own topic of logs. With many partitions it would take the shares of all others.
constexpr std::uint64_t kMostLogPartitions = 4;

/// An older controller may have taken the size away. The next job brings it back.
std::uint64_t retention_in(const TopicInfo& topic) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(topic.settings.retention_bytes, 0));
}

}  // namespace

Result<void> TelemetryShares::fit(TopicInfo& topic, std::uint64_t partitions, bool validate_only) {
  if ((topic.settings.given & kTelemetryBit) == 0) return {};
  if (!is_telemetry_topic(topic.name) || topic.settings.storage != TopicStorage::log)
    return fail(Errc::config,
                "retention.bytes can be 'share' only for otlp_logs.SERVICE, otlp_spans and otlp_metrics on disk: give "
                "this topic a size");
  topic.settings = with_defaults(std::move(topic.settings), context_.view.topic_defaults());
  const TopicInfo* const before = context_.view.find(topic.name);
  if (!topic.settings.has_share() || held_by(before).partitions == partitions) {
    set_share(topic.settings, before == nullptr ? 0 : retention_in(*before));
    return {};
  }
  const std::uint64_t budget = telemetry_budget(context_.view, context_.options.node, own_offer());
  TelemetryPartitions all;
  std::uint64_t free = budget;
  for (const auto& [name, held] : held_) {
    if (name != topic.name) all.add(name, held.partitions);
    free -= std::min(free, held.bytes);
  }
  const std::uint64_t other_logs = all.logs;
  all.add(topic.name, partitions);
  if (all.logs - other_logs > kMostLogPartitions)
    return fail(Errc::config,
                fmt::format("topic '{}' can have at most {} partitions, because it shares telemetry's budget: "
                            "ask for fewer, or give the topic its own retention.bytes",
                            topic.name, kMostLogPartitions));
  if (!all.fit(budget, topic.name))
    return fail(
        Errc::limit_reached,
        fmt::format("telemetry's budget of {} has no share left for topic '{}': delete the topics of old services, "
                    "raise telemetry.disk_percent, or give the topic its own retention.bytes",
                    size_text(budget), topic.name));
  std::uint64_t retention = all.retention_of(topic.name, budget);
  if (before == nullptr) retention = std::min(retention, free / partitions / 3 * 2);
  if (retention < kLeastTelemetryRetention) retention = 0;  // its producers wait until the others have made room
  set_share(topic.settings, retention);
  if (!validate_only) hold(topic.name, {partitions, partitions * share_for(retention)});
  return {};
}

// ---- What the topics hold ----

void TelemetryShares::row_changed(std::string_view key) {
  if (context_.id != context_.shard_of(kControllerGroup)) return;
  if (key.starts_with("node/") && !held_.empty()) divide_soon();
  const auto name = topic_of_row(key);
  if (!name || !is_telemetry_topic(*name)) return;
  const Held now = held_by(context_.view.find(*name));
  if (now.partitions > 0 || held_.contains(*name)) hold(std::string(*name), now);
}

TelemetryShares::Held TelemetryShares::held_by(const TopicInfo* topic) {
  if (topic == nullptr || !topic->settings.has_share()) return {};
  const std::uint64_t partitions = topic->partitions.size() + topic->growing.size();
  return {partitions, partitions * share_for(retention_in(*topic))};
}

void TelemetryShares::hold(const std::string& name, const Held& now) {
  Held& held = held_[name];
  held = {now.partitions, std::max(held.bytes, now.bytes), context_.clock.steady() + kFilesGoWithin};
  divide_soon();
}

void TelemetryShares::release() {
  for (auto& [name, held] : held_) {
    const TopicInfo* const topic = context_.view.find(name);
    if (context_.clock.steady() < held.until)
      divide_soon();
    else if (!jobs_.busy(name) && (topic == nullptr || !topic->altering))
      held = held_by(topic);
  }
  std::erase_if(held_, [](const auto& one) { return one.second.partitions == 0 && one.second.bytes == 0; });
}

// ---- The jobs ----

void TelemetryShares::divide_soon() {
  if (std::exchange(divides_soon_, true)) return;
  context_.clock.call_after(kDivideAfter, [this, alive = std::weak_ptr(alive_)] {
    if (alive.expired()) return;
    divides_soon_ = false;
    divide();
  });
}

void TelemetryShares::divide() {
  if (held_.empty() || !started_ || context_.draining) return;
  release();
  const std::uint64_t offer = own_offer(), budget = telemetry_budget(context_.view, context_.options.node, offer);
  write_offer(offer);
  if (!jobs_.controller_ready()) return;
  TelemetryPartitions all;
  std::uint64_t free = budget;
  for (const auto& [name, held] : held_) {
    all.add(name, held.partitions);
    free -= std::min(free, held.bytes);
  }
  std::vector<TopicInfo> next;
  for (const auto& [name, held] : held_) {
    if (running_ + next.size() >= kMostDividingJobs) break;
    const TopicInfo* const topic = context_.view.find(name);
    if (topic == nullptr || topic->phase != TopicPhase::live || !topic->settings.has_share() || jobs_.busy(name))
      continue;
    const std::uint64_t retention = all.retention_of(name, budget), bytes = held.partitions * share_for(retention);
    const std::uint64_t more = bytes - std::min(bytes, held.bytes);
    if ((std::cmp_equal(retention, topic->settings.retention_bytes) && !topic->altering) || more > free) continue;
    free -= more;
    set_share(next.emplace_back(*topic).settings, retention);
  }
  for (TopicInfo& topic : next) {
    hold(topic.name, held_by(&topic));
    topic.altering = true;
    ++running_;
    jobs_.change(std::move(topic), {}, [this](const std::optional<Error>&) { --running_; });
  }
}

// ---- This node's disk ----

std::uint64_t TelemetryShares::own_offer() const {
  const auto disk = context_.shard->disk_space();
  return disk ? percent_of(disk->total_bytes, context_.options.telemetry_percent) : 0;
}

void TelemetryShares::write_offer(std::uint64_t bytes) {
  const auto own = context_.view.node_rows().find(context_.options.node);
  if (context_.nodes == nullptr || own == context_.view.node_rows().end() || bytes == 0) return;
  // The size of a file system in a shared pool changes all the time.
  const auto [less, more] = std::minmax(bytes, own->second.telemetry_bytes);
  if (more - less <= bytes / 100 || std::exchange(writes_offer_, true)) return;
  tables_.update(
      kClusterTable,
      [key = node_row_key(own->first), bytes](const TableState& table) {
        const TableRow* const row = table.find(key);
        return decode_node_row(row == nullptr ? "" : row->value).map([&](NodeInfo node) {
          node.telemetry_bytes = bytes;
          return std::vector<TableWrite>{{key, encode_node_row(node), {}}};
        });
      },
      [this](const Result<std::uint64_t>&) { writes_offer_ = false; });
}

}  // namespace sluice::broker
