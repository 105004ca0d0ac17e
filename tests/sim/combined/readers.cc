#include "tests/sim/combined/readers.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace sluice::client::sim::combined {

std::string Reader::unseen(const Contents& contents, const std::set<std::size_t>& seen, const std::string& event) {
  for (const auto& [number, stored] : contents)
    if (!seen.contains(number) && !stored.is_leftover)
      return fmt::format("{} has not got record {} at {}/{}", name, number, stored.partition, stored.offset);
  scene_.count(event, name);
  return {};
}

// ---- Groups ----

void GroupReader::step() {
  const auto join = [this](const Client& client) {
    return client.subscribe({.topics = {topic.name}, .from = Position::start(), .group = name});
  };
  for (std::optional<Subscriber>& member : members_) {
    if (!scene_.one_in(3) || !program_.keep_open(member, join)) continue;
    for (auto batch = member->poll(0ms); batch && !batch->empty(); batch = member->poll(0ms)) {
      for (const Record& record : *batch) seen_.insert(topic.number_of(record));
      batch->release();
    }
  }
}

void GroupReader::restart_after(Nanos time) {
  for (std::optional<Subscriber>& member : members_) member.reset();
  program_.restart_after(time);
}

std::string GroupReader::waiting_work(const Contents& contents) { return unseen(contents, seen_, "checked groups"); }

std::string GroupReader::uncommitted_work() {
  const auto group = scene_.insist(
      "describing " + name, [this] { return scene_.admin.describe_group(name); }, ErrorCode::unknown_group);
  const auto lags = [](const GroupPartition& at) { return at.lag() > 0; };
  return group && std::ranges::none_of(group->partitions, lags) ? "" : name + " does not commit its records";
}

// ---- Views ----

void ViewReader::step() {
  program_.keep_open(view_, [this](const Client& client) { return client.key_value(topic.name, {.create = false}); });
}

void ViewReader::restart_after(Nanos time) {
  view_.reset();
  program_.restart_after(time);
}

/// The topic has one writer, so a key's highest number also has its latest timestamp.
std::string ViewReader::waiting_work(const Contents& contents) {
  if (!view_ || view_->stale()) return name + " does not follow its topic";
  struct Values {
    std::string stored, shown;
  };
  std::map<std::string, Values> keys;
  for (const auto& [number, stored] : contents)
    keys[topic.ledger[number].key].stored = topic.ledger[number].is_tombstone ? "" : std::to_string(number);
  for (const KeyValueEntry& entry : view_->entries()) keys[entry.key].shown = entry.value;
  for (const auto& [key, values] : keys)
    if (values.shown != values.stored)
      return fmt::format("{} has '{}' for {}, and its topic has '{}'", name, values.shown, key, values.stored);
  scene_.count("checked views", name);
  return {};
}

}  // namespace sluice::client::sim::combined
