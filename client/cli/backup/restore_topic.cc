#include "client/cli/backup/restore_topic.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <memory>
#include <mutex>
#include <span>
#include <utility>

#include "client/cli/backup/backup_partition.h"
#include "client/cli/backup/restore_gaps.h"
#include "client/cli/backup/restore_queues.h"

namespace sluice::cli {
namespace {

constexpr std::array<std::pair<std::string_view, std::string_view>, 7> kHeld{
    {{"retention.ms", "-1"},
     {"retention.bytes", "-1"},
     {"max.message.bytes", "33554432"},
     {"message.timestamp.type", "CreateTime"},
     {"message.timestamp.after.max.ms", "9223372036854775807"},
     {"message.timestamp.before.max.ms", "9223372036854775807"},
     {"cleanup.policy", "delete"}}};
/// Earlier releases hold back only these.
constexpr auto kMarksUnfinished = std::span(kHeld).first<6>();

constexpr auto kWait = std::chrono::milliseconds(200);  ///< between checks whether to continue
constexpr std::uint64_t kLook = 1024;                   ///< records between these checks

const Setting* find(const std::vector<Setting>& settings, std::string_view name) {
  const auto found = std::ranges::find(settings, name, &Setting::name);
  return found == settings.end() ? nullptr : &*found;
}

/// A topic of telemetry keeps its share while it is filled, because this disk may be smaller.
bool is_share(const Setting* setting) {
  return setting != nullptr && setting->name == "retention.bytes" && setting->value == "share";
}

Problem failed(std::string_view topic, const Error& error) {
  return {fmt::format("'{}': {}", topic, error.message), std::string(error.advice())};
}

/// Collects the outcome of each record that was sent. The library's thread calls it.
class Deliveries {
 public:
  explicit Deliveries(std::string topic) : topic_(std::move(topic)) {}

  /// Tags are the records' original offsets.
  void take(const DeliveryReport& report) {
    const std::lock_guard lock(mutex_);
    delivered_ += report.error == nullptr ? report.count : 0;
    if (problem_) return;
    if (report.error != nullptr) {
      problem_ = failed(topic_, *report.error);
      return;
    }
    const auto old = static_cast<std::int64_t>(report.tags.front());
    if (report.first_offset == old) return;
    problem_ = {fmt::format("'{}' partition {}: the record of offset {} got offset {}, since another program writes to "
                            "this topic",
                            topic_, report.partition, old, report.first_offset),
                "stop the programs that write to it while it is restored"};
  }
  Outcome problem() const {
    const std::lock_guard lock(mutex_);
    return problem_;
  }
  std::uint64_t delivered() const {
    const std::lock_guard lock(mutex_);
    return delivered_;
  }

 private:
  const std::string topic_;
  mutable std::mutex mutex_;
  Outcome problem_;
  std::uint64_t delivered_ = 0;
};

Outcome send_records(const RestoreContext& context, const BackupTopic& topic) {
  const auto deliveries = std::make_shared<Deliveries>(topic.name);
  ProducerOptions options;
  options.compression = Compression::lz4;  // every client can read it
  options.buffer_bytes = std::size_t{8} << 20;
  options.batch_bytes = std::size_t{1} << 20;
  options.when_full = WhenFull::fail;
  options.delivery_timeout = context.timeout;
  options.create_topics = false;
  options.keep_times = true;
  options.on_delivery = [deliveries](const DeliveryReport& report) { deliveries->take(report); };
  const Producer producer = context.client.producer(std::move(options));
  const auto hopeless = [&] { return context.crew.stopped() || deliveries->problem().has_value(); };
  ReadMemory memory;
  for (std::size_t index = 0; index < topic.partitions.size() && !context.crew.stopped(); ++index) {
    Outcome refused;
    std::uint64_t seen = 0, bytes = 0;
    auto damaged = read_partition(
        context.directory, topic.name, index, topic.partitions[index], memory, [&](const RecordView& record) {
          bytes += (record.key ? record.key->size() : 0) + (record.value ? record.value->size() : 0);
          if (++seen % kLook == 0) {
            context.crew.did(kLook, std::exchange(bytes, 0));
            if (hopeless()) return false;
          }
          std::vector<Header> headers;
          if (record.header_count != 0)
            headers = Record{.encoded_headers = as_text(record.headers), .header_count = record.header_count}.headers();
          Message message{.headers = std::span<const Header>(headers),
                          .partition = static_cast<std::int32_t>(index),
                          .timestamp_ms = record.timestamp_ms};
          if (record.key) message.key = as_text(*record.key);
          if (record.value) message.value = as_text(*record.value);
          const auto send = [&] {
            return producer.send(topic.name, message, static_cast<std::uint64_t>(record.offset.value));
          };
          auto sent = send();
          for (; !sent && sent.error().code == ErrorCode::buffer_full && !hopeless(); sent = send())
            (void)producer.room(kWait).get();
          if (!sent) refused = failed(topic.name, sent.error());
          return !refused;
        });
    if (damaged) return damaged;
    if (hopeless()) break;
    if (refused) return refused;
    context.crew.did(seen % kLook, bytes);
  }
  while (!hopeless() && !producer.flush(kWait).get()) {
  }
  const bool interrupted = context.crew.stopped();
  (void)producer.close(kWait).get();
  if (interrupted) return {};
  if (auto problem = deliveries->problem()) return problem;
  if (deliveries->delivered() == topic.records()) return {};
  return Problem{fmt::format("'{}': {} of {} were taken", topic.name, count_text(deliveries->delivered()),
                             count_of(topic.records(), "record")),
                 "look at the broker's log"};
}

}  // namespace

TopicSpec spec_of(const BackupTopic& topic, bool filling) {
  TopicSpec spec;
  spec.name = topic.name;
  spec.partitions = static_cast<std::uint32_t>(topic.partitions.size());
  spec.settings = topic.settings;
  spec.restores = true;
  if (topic.memory) return spec;
  for (const BackupPartition& partition : topic.partitions) spec.first_offsets.push_back(partition.start);
  if (!filling) return spec;
  for (const auto& [name, value] : kHeld) {
    if (is_share(find(topic.settings, name))) continue;
    std::erase_if(spec.settings, [&](const Setting& setting) { return setting.name == name; });
    spec.settings.push_back({std::string(name), std::string(value)});
  }
  return spec;
}

bool has_share(const BackupTopic& topic) { return is_share(find(topic.settings, "retention.bytes")); }

bool is_unfinished(const TopicInfo& topic) {
  return std::ranges::all_of(kMarksUnfinished, [&](const auto& held) {
    const Setting* const setting = find(topic.settings, held.first);
    return is_share(setting) || (setting != nullptr && setting->value == held.second);
  });
}

Outcome restore_topic(const RestoreContext& context, const BackupTopic& topic, RestoreState& state,
                      const BucketContents* bucket) {
  const Admin admin = context.client.admin();
  auto made = admin.create_topic(spec_of(topic, true), context.timeout).get();
  if (!made) {
    // Without an answer, the topic may still have been created.
    if (made.error().code == ErrorCode::timed_out || made.error().code == ErrorCode::connection_lost)
      state = RestoreState::unfinished;
    return failed(topic.name, made.error());
  }
  state = topic.memory ? RestoreState::restored : RestoreState::unfinished;
  if (topic.memory) return {};
  if (topic.records() != 0)
    if (auto problem =
            topic.has_gaps() || bucket ? send_records_with_gaps(context, topic, bucket) : send_records(context, topic))
      return problem;
  if (context.crew.stopped()) return {};
  if (auto problem = restore_jobs_of(topic.name, admin, context.timeout, context.queues)) return problem;
  std::vector<SettingChange> changes;
  for (const auto& [name, value] : kHeld) {
    const Setting* const own = find(topic.settings, name);
    changes.push_back({std::string(name), own ? std::optional(own->value) : std::nullopt});
  }
  // This broker may have other defaults than that of the backup. They must not delete the restored records.
  const auto told = admin.describe_topic(topic.name, context.timeout).get();
  if (!told) return failed(topic.name, told.error());
  for (const Setting& old :
       {Setting{"retention.ms", std::to_string(topic.retention_ms)}, Setting{"cleanup.policy", "delete"}}) {
    const auto usual = std::ranges::find(told->settings, old.name, &SettingInfo::name);
    SettingChange& change = *std::ranges::find(changes, old.name, &SettingChange::name);
    if (!change.value && usual != told->settings.end() && usual->default_value != old.value) change.value = old.value;
  }
  auto changed = admin.alter_topic(topic.name, std::move(changes), false, context.timeout).get();
  if (!changed) return failed(topic.name, changed.error());
  state = RestoreState::restored;
  return {};
}

Outcome restore_bucket(const RestoreContext& context, const Backup& backup, const BackupBucket& bucket,
                       std::vector<RestoreState>& states) {
  BucketContents contents;
  Outcome problem = contents.load(context.directory, backup.topics[bucket.index]);
  if (!problem) problem = restore_topic(context, backup.topics[bucket.index], states[bucket.index]);
  if (states[bucket.index] != RestoreState::restored) return problem;
  problem = restore_topic(context, backup.topics[bucket.data], states[bucket.data], &contents);
  if (states[bucket.data] != RestoreState::restored) states[bucket.index] = RestoreState::unfinished;
  return problem;
}

}  // namespace sluice::cli
