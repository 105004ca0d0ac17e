#include "tests/sim/combined/readers.h"

#include <fmt/core.h>

#include <map>

namespace sluice::client::sim::combined {

void Reader::step() {
  if (!client_ && scene_.now() >= opens_at_) client_ = scene_.log_in(topic.name);
  if (client_) work();
}

void Reader::restart_after(Nanos time) {
  scene_.count("restarted readers", name);
  drop_handles();
  client_.reset();
  ++lives_;
  opens_ = false;
  opens_at_ = scene_.now() + time;
}

void Reader::judge_end(const Error& error) {
  opens_at_ = scene_.now() + 500ms;
  if (error.code == ErrorCode::unauthorized && topic.was_revoked) return scene_.count("refused readers", name);
  // A consumer may not add the new topic to a queue with `keep`.
  if ((error.code == ErrorCode::unauthorized || error.code == ErrorCode::unknown_topic ||
       error.code == ErrorCode::not_found) &&
      topic.deletions > 0)
    return;
  scene_.violate(fmt::format("{} ends: {}", name, error.text()));
}

// ---- Groups ----

void GroupReader::work() {
  const auto join = [this](const Client& client) {
    return client.subscribe({.topics = {topic.name}, .from = Position::start(), .group = name});
  };
  for (std::optional<Subscriber>& member : members_) {
    if (!scene_.one_in(3) || !keep_open(member, join)) continue;
    for (auto batch = member->poll(0ms); batch && !batch->empty(); batch = member->poll(0ms)) {
      for (const Record& record : *batch) seen_.insert(topic.number_of(record));
      batch->release();
    }
  }
}

void GroupReader::drop_handles() {
  for (std::optional<Subscriber>& member : members_) member.reset();
}

std::string GroupReader::waiting_work(const Contents& contents) {
  for (const auto& [number, stored] : contents)
    if (!seen_.contains(number))
      return fmt::format("{} has not got record {} at {}/{}", name, number, stored.partition, stored.offset);
  scene_.count("checked groups", name);
  return {};
}

// ---- Views ----

void ViewReader::work() {
  keep_open(view_, [this](const Client& client) { return client.key_value(topic.name, {.create = false}); });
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
