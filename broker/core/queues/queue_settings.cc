#include "broker/core/queues/queue_settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "broker/core/topics/comma_list.h"
#include "protocol/base/words.h"
#include "protocol/platform/setting_units.h"

namespace sluice::broker {
namespace {
namespace queue_setting {

using namespace std::chrono_literals;
using Queue = QueueDefinition;
using Text = std::string_view;

constexpr Millis kYear = 365 * 24h;
constexpr std::size_t kMostSteps = 16, kMostStored = 16, kMostTextBytes = 255;
constexpr Text kByDuration = "by_duration:";

template <class Number>
bool read_number(Text text, std::int64_t least, std::int64_t most, Number& into) {
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size() || number < least || number > most) return false;
  into = static_cast<Number>(number);
  return true;
}

bool read_time(Text text, Millis least, Millis most, Millis& into) {
  return read_number(without_units(".ms", text).value_or(""), least.count(), most.count(), into);
}

/// A bare number could be meant as seconds or as an offset.
bool has_unit(Text text) { return text == "0" || (!text.empty() && text.back() > '9'); }
Text zero_if_off(Text text) { return text == "off" || text == "none" ? "0" : text; }

bool read_flag(Text text, bool& into) {
  into = text == "true" || text == "on";
  return into || text == "false" || text == "off";
}

bool read_from(Text text, Queue& queue) {
  using enum QueueStart::At;
  queue.from = {text == "start" || text == "earliest" ? start : text == "end" || text == "latest" ? end : age};
  if (queue.from.at != age) return true;
  std::string time(text);
  if (text.starts_with(kByDuration)) {  // ISO 8601: P1DT2H3M4.5S. An M before the T would mean months
    time.erase(0, kByDuration.size());
    const std::size_t of_day = time.find('t');
    if (!time.starts_with('p') || time.find_first_of("hms") < of_day) return false;
    if (of_day != std::string::npos) time.erase(of_day, 1);
    time.erase(0, 1);
  }
  return has_unit(time) && read_time(time, 0ms, 100 * kYear, queue.from.age);
}

bool read_backoff(Text text, Queue& queue) {
  queue.rules.backoff.clear();
  if (zero_if_off(text) == "0") return true;
  for (const Text step : comma_list::entries_of(text))
    if (!has_unit(step) || !read_time(step, 0ms, kYear, queue.rules.backoff.emplace_back())) return false;
  return queue.rules.backoff.size() <= kMostSteps;
}

/// In the largest unit that is exact.
std::string time_text(Millis time) {
  constexpr std::pair<Millis, Text> kUnits[] = {{24h, "d"}, {1h, "h"}, {1min, "m"}, {1s, "s"}};
  for (const auto& [unit, name] : kUnits)
    if (time >= unit && time % unit == 0ms) return fmt::format("{}{}", time / unit, name);
  return fmt::format("{}ms", time.count());
}

std::string from_text(const Queue& queue, bool kafka) {
  if (queue.from.at == QueueStart::At::start) return kafka ? "earliest" : "start";
  if (queue.from.at == QueueStart::At::end) return kafka ? "latest" : "end";
  std::string age = time_text(queue.from.age);
  if (!kafka) return age;
  if (age.ends_with("ms")) age = fmt::format("{}s", static_cast<double>(queue.from.age.count()) / 1000);
  age.back() = static_cast<char>(age.back() - 'a' + 'A');
  return fmt::format("{}{}{}", kByDuration, age.ends_with('D') ? "P" : "PT", age);
}

std::string backoff_text(const Queue& queue, bool) {
  std::string text;
  for (const Millis step : queue.rules.backoff) text += (text.empty() ? "" : ",") + time_text(step);
  return text.empty() ? "none" : text;
}

struct Rule {
  Text name, kafka_name;
  SettingType kafka_type;
  Text allowed, help;
  bool (*read)(Text, Queue&);
  std::string (*text)(const Queue&, bool kafka);
};

constexpr Rule kRules[] = {
    {"from", "share.auto.offset.reset", SettingType::text,
     "start (earliest), end (latest), or an age such as 2h (by_duration:PT2H)",
     "The queue begins here in each topic that it gets.", read_from, from_text},
    {"lease", "share.record.lock.duration.ms", SettingType::int32, "a time from 1s to 1h",
     "The attempt of a silent worker fails after this time.",
     [](Text text, Queue& queue) { return read_time(text, 1s, 1h, queue.rules.lease); },
     [](const Queue& queue, bool kafka) {
       return kafka ? std::to_string(queue.rules.lease.count()) : time_text(queue.rules.lease);
     }},
    {"attempts", "share.delivery.count.limit", SettingType::int32, "a number up to 32767, or 0 for no limit",
     "A job is dead after so many attempts; 0 is no limit.",
     [](Text text, Queue& queue) { return read_number(text, 0, INT16_MAX, queue.rules.attempts); },
     [](const Queue& queue, bool) { return std::to_string(queue.rules.attempts); }},
    {"running", "share.partition.max.record.locks", SettingType::int32, "a number from 1 to 100000",
     "So many jobs of a partition may run at a time.",
     [](Text text, Queue& queue) { return read_number(text, 1, 100'000, queue.rules.running); },
     [](const Queue& queue, bool) { return std::to_string(queue.rules.running); }},
    {"isolation", "share.isolation.level", SettingType::text, "read_committed or read_uncommitted",
     "With read_committed, the queue waits for transactions and skips aborted records.",
     [](Text text, Queue& queue) {
       queue.rules.isolation = text == "read_committed" ? Isolation::read_committed : Isolation::read_uncommitted;
       return text == "read_committed" || text == "read_uncommitted";
     },
     [](const Queue& queue, bool) {
       return std::string(queue.rules.isolation == Isolation::read_committed ? "read_committed" : "read_uncommitted");
     }},
    {"backoff", "sluice.backoff", SettingType::text, "none, or up to 16 times of at most 365d, such as 5s,1m,1h",
     "A failed job waits for these times; the last one repeats.", read_backoff, backoff_text},
    {kKeepSetting, "sluice.keep", SettingType::boolean, "true or false",
     "The topic's retention.ms waits for unread jobs, and dead jobs never expire.",
     [](Text text, Queue& queue) { return read_flag(text, queue.rules.keep); },
     [](const Queue& queue, bool) { return fmt::to_string(queue.rules.keep); }},
    {kPerKeySetting, "sluice.per_key", SettingType::text, "off, or a number up to 100000",
     "Only the first so many unfinished jobs of a key may run.",
     [](Text text, Queue& queue) { return read_number(zero_if_off(text), 0, 100'000, queue.rules.per_key); },
     [](const Queue& queue, bool) { return queue.rules.per_key == 0 ? "off" : std::to_string(queue.rules.per_key); }},
    {"timeout", "sluice.timeout", SettingType::text, "off, or a time up to 365d, such as 10m",
     "A worker can't renew the lease of a job that has run for so long.",
     [](Text text, Queue& queue) {
       return has_unit(text) && read_time(zero_if_off(text), 0ms, kYear, queue.rules.timeout);
     },
     [](const Queue& queue, bool) { return queue.rules.timeout == 0ms ? "off" : time_text(queue.rules.timeout); }},
    {"paused", "sluice.paused", SettingType::boolean, "true or false", "A paused queue hands out no jobs.",
     [](Text text, Queue& queue) { return read_flag(text, queue.rules.paused); },
     [](const Queue& queue, bool) { return fmt::to_string(queue.rules.paused); }},
    {"muted", "sluice.muted", SettingType::boolean, "true or false",
     "The status reports only the losses of a muted queue.",
     [](Text text, Queue& queue) { return read_flag(text, queue.muted); },
     [](const Queue& queue, bool) { return fmt::to_string(queue.muted); }},
};

const Rule* rule_of(Text name) {
  const Rule* const at =
      std::ranges::find_if(kRules, [&](const Rule& rule) { return rule.name == name || rule.kafka_name == name; });
  return at == std::end(kRules) ? nullptr : at;
}

void set_defaults(Queue& queue) {
  queue.muted = false;
  if (queue.made_by == WorkerKind::native) {
    queue.from = {};
    queue.rules = {.backoff = {1s, 10s, 1min, 10min, 1h}, .keep = true};
  } else {
    queue.from = {QueueStart::At::end};
    queue.rules = {.attempts = 5, .running = 2'000, .isolation = Isolation::read_uncommitted};
  }
}

Result<void> read_value(const Rule& rule, Text name, Text value, Queue& queue) {
  if (value.size() <= kMostTextBytes && rule.read(lower_cased(comma_list::without_blanks(value)), queue)) return {};
  return fail(Errc::config,
              fmt::format("{} can't be {:?}: write {}", name, value.substr(0, kMostTextBytes), rule.allowed));
}

bool is_only_stored(Text name) { return rule_of(name) == nullptr; }

Result<void> check_stored_name(Text name) {
  const Text shown = name.substr(0, kMostTextBytes);
  if (name.find("deadletter") != Text::npos || name.find("dlq") != Text::npos)
    return fail(Errc::config,
                fmt::format("{:?}: Sluice has no dead letter topics. Dead jobs stay in their queue: `sluice queue peek "
                            "--dead` shows them, and `sluice queue redrive` runs them again",
                            shown));
  if (name.starts_with("consumer."))
    return fail(Errc::config, fmt::format("{:?}: a consumer group has no settings of its own. The broker's setting "
                                          "groups.session_timeout_ms gives the session of all members",
                                          shown));
  if (name.starts_with("share.") && name == shown &&
      name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-") == Text::npos)
    return {};
  std::string names;
  for (const Rule& rule : kRules) names.append(names.empty() ? "" : ", ").append(rule.name);
  return fail(Errc::config, fmt::format("a queue has no setting {:?}; it has {}", shown, names));
}

Result<void> make_change(const TopicSettingChange& change, Queue& queue) {
  using enum TopicSettingChange::Operation;
  const Rule* const rule = rule_of(change.name);
  if (auto known = rule != nullptr ? Result<void>() : check_stored_name(change.name); !known) return known;
  const std::string name(rule != nullptr ? rule->name : Text(change.name));
  queue.given.erase(name);
  if (change.operation == remove) return {};
  if (change.operation != set || !change.value)
    return fail(Errc::config, fmt::format("{} can only be set to a value, or be removed", change.name));
  if (rule != nullptr)
    return read_value(*rule, change.name, *change.value, queue).map([&] {
      queue.given[name] = rule->text(queue, false);
    });
  const auto stored = std::ranges::count_if(queue.given, [](const auto& one) { return is_only_stored(one.first); });
  if (std::cmp_greater_equal(stored, kMostStored) || change.value->size() > kMostTextBytes)
    return fail(Errc::config,
                fmt::format("{}: a queue stores up to {} settings that have no effect, with {} bytes each", name,
                            kMostStored, kMostTextBytes));
  queue.given[name] = *change.value;
  return {};
}

}  // namespace queue_setting
}  // namespace

Result<void> derive_queue_rules(QueueDefinition& queue) {
  queue_setting::set_defaults(queue);
  for (const auto& [name, value] : queue.given)
    if (const auto* const rule = queue_setting::rule_of(name))
      if (auto read = queue_setting::read_value(*rule, name, value, queue); !read) return read;
  if (queue.rules.per_key == 0) return {};
  if (!queue.rules.keep && queue.given.contains(kKeepSetting))
    return fail(Errc::config, "per_key needs keep=true, because a lost job would break the order of its key");
  queue.rules.keep = true;
  return {};
}

GivenQueueSettings defaults_unlike_kafkas() {
  QueueDefinition own{.name = {}, .made_by = WorkerKind::native}, kafkas;
  queue_setting::set_defaults(own);
  queue_setting::set_defaults(kafkas);
  GivenQueueSettings defaults;
  for (const auto& rule : queue_setting::kRules)
    if (rule.text(own, false) != rule.text(kafkas, false)) defaults.emplace(rule.name, rule.text(own, false));
  return defaults;
}

Result<QueueDefinition> change_queue_settings(QueueDefinition queue, std::span<const TopicSettingChange> changes,
                                              bool replace) {
  if (replace) queue.given.clear();
  for (const TopicSettingChange& change : changes)
    if (auto made = queue_setting::make_change(change, queue); !made) return fail(made.error());
  if (auto derived = derive_queue_rules(queue); !derived) return fail(derived.error());
  return queue;
}

std::vector<TopicSettingText> describe_queue_settings(const QueueView& view, std::string_view name, WorkerKind spelling,
                                                      Millis default_lease) {
  const auto row = view.rows().find(name);
  QueueDefinition plain = row == view.rows().end() ? QueueDefinition() : row->second;
  queue_setting::set_defaults(plain);
  plain.rules.lease = default_lease;
  QueueDefinition queue = row == view.rows().end() ? plain : row->second;
  if (queue.rules.lease == Millis(0)) queue.rules.lease = default_lease;
  const bool kafka = spelling == WorkerKind::kafka;
  std::vector<TopicSettingText> texts;
  // Earlier releases also list `muted` only if it is set.
  for (const auto& rule : queue_setting::kRules)
    if (rule.name != "muted" || queue.given.contains(rule.name))
      texts.push_back({std::string(kafka ? rule.kafka_name : rule.name), rule.text(queue, kafka),
                       !queue.given.contains(rule.name), rule.text(plain, kafka),
                       kafka ? rule.kafka_type : SettingType::text, rule.help});
  for (const auto& [stored, value] : queue.given)
    if (queue_setting::is_only_stored(stored))
      texts.push_back({stored, value, false, "", SettingType::text, "Sluice only stores this setting."});
  return texts;
}

}  // namespace sluice::broker
