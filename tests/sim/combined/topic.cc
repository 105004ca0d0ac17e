#include "tests/sim/combined/topic.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocol/base/log.h"

namespace sluice::client::sim::combined {

Topic::Topic(Scene& scene, std::string topic_name)
    : name(std::move(topic_name)),
      in_memory(scene.one_in(7)),
      scene_(scene),
      transactional_(!in_memory && scene.one_in(3)),
      client_(scene.log_in(kAdministrator)),
      producer_(client_.producer({.delivery_timeout = 5s, .create_topics = false})) {
  if (in_memory) scene.count("memory topics", name);
  if (transactional_) scene.count("transactional topics", name);
}

// ---- The writer ----

void Topic::step() {
  // A topic that deletes records may cause true problems.
  const bool is_on = scene_.traffic == Scene::Traffic::rough ||
                     (scene_.traffic == Scene::Traffic::steady && !has_compacted_ && !has_expired_ && !limits_bytes_);
  const bool writes = is_on && calls_ < 10 && scene_.one_in(15);
  if (transactional_) return step_transactions(writes);
  if (writes) publish();
}

void Topic::write(const std::function<void(const Message&)>& send) {
  const std::string number = std::to_string(ledger.size());
  Written& record = ledger.emplace_back(Written{fmt::format("key-{}", scene_.below(8)), scene_.one_in(8)});
  if (scene_.one_in(8))
    record.due_ms = (scene_.true_time() + (scene_.one_in(3) ? 24h : scene_.between(1ms, 2s))).count();
  Message message{.key = record.key, .headers = {{kNumberHeader, number}}, .due_ms = record.due_ms};
  if (!record.is_tombstone) message.value = number;
  send(message);
}

void Topic::publish() {
  ++calls_;
  write([this](const Message& message) {
    scene_.when(producer_.publish(name, message), [this, number = ledger.size() - 1](const Result<Published>& sent) {
      --calls_;
      if (!sent) return log_info("record {} of {} fails: {}", number, name, sent.error().message);
      ledger[number].fate = Written::Fate::acknowledged;
      ledger[number].place = *sent;
      scene_.count("records", fmt::format("{} of {} at {}/{}/{}", number, ledger[number].key, name, sent->partition,
                                          sent->offset));
    });
  });
}

void Topic::step_transactions(bool writes) {
  if (open_ && scene_.now() >= open_until_) end_transaction();
  if (!writes || calls_ > 0) return;
  if (!writer_) {
    ++calls_;
    return scene_.when(client_.transactions({.id = name, .timeout = 2s, .create_topics = false}),
                       [this](const Result<TransactionWriter>& made) {
                         --calls_;
                         if (made) writer_ = *made;
                       });
  }
  if (!open_) {
    open_ = writer_->begin();
    first_open_ = ledger.size();
    open_until_ =
        scene_.now() + scene_.between(1ms, scene_.traffic == Scene::Traffic::rough && scene_.one_in(10) ? 3s : 500ms);
  }
  write([this](const Message& message) { open_->send(name, message); });
}

void Topic::end_transaction() {
  const bool commits = !scene_.one_in(4);
  ++calls_;
  scene_.when(commits ? open_->commit() : open_->abort(), [this, commits](const Result<void>& ended) {
    --calls_;
    if (!ended && ended.error().code == ErrorCode::fenced) writer_.reset();
    if (commits && !ended && ended.error().code == ErrorCode::outcome_unknown) return;
    for (std::size_t number = first_open_; number < ledger.size(); ++number)
      ledger[number].fate = commits && ended ? Written::Fate::acknowledged : Written::Fate::aborted;
    if (commits && ended) first_of_last_commit_ = first_open_;
    scene_.count(commits && ended ? "commits" : "aborts",
                 fmt::format("{} to {} of {}", first_open_, ledger.size() - 1, name));
  });
  open_.reset();
}

// ---- The operator ----

std::vector<Setting> Topic::draw_policy() {
  compacts_ = scene_.one_in(2);
  const bool expires = scene_.one_in(3);
  limits_bytes_ = scene_.one_in(6);
  has_limited_bytes |= limits_bytes_;
  if (limits_bytes_) scene_.count("topics with retention.bytes", name);
  has_compacted_ |= compacts_;
  has_expired_ |= expires;
  const std::string policy = !compacts_ ? "delete" : expires || limits_bytes_ ? "compact,delete" : "compact";
  scene_.count("topics with " + policy, expires ? name + ", which expires" : name);
  return {{"cleanup.policy", policy},
          {"retention.ms", expires ? std::to_string(scene_.between(500ms, 4s).count()) : "-1"},
          {"retention.bytes", limits_bytes_ ? std::to_string(200 + scene_.below(1500)) : "-1"},
          {"delete.retention.ms", purges_tombstones_ ? "1000" : "86400000"},
          {"max.compaction.lag.ms", "500"}};
}

/// `retention.bytes` deletes only whole segments, and no client may ask for such short ones.
void Topic::shorten_segments() {
  if (!limits_bytes_) return;
  for (const Machine* const machine : scene_.running())
    for (std::int32_t nth = 0; machine->serves() && std::cmp_less(nth, partitions_); ++nth) {
      const auto at = broker::sim::replica_on(*machine->life(), {name, PartitionIndex(nth)});
      if (at.replica == nullptr || !at.replica->ready()) continue;
      broker::TopicSettings settings = at.partition->state.settings();
      settings.segment_ms = 500;
      at.replica->submit(broker::AlterPartitionCommand{at.partition->state.id(), settings},
                         [](const base::Result<std::uint64_t>&) {});
    }
}

void Topic::create() {
  partitions_ = 1 + scene_.below(3);
  const TopicSpec spec{.name = name,
                       .partitions = partitions_,
                       .settings = in_memory ? std::vector<Setting>{{"storage", "memory"}} : draw_policy()};
  (void)scene_.insist("creating " + name, [&] { return scene_.admin.create_topic(spec); }, ErrorCode::topic_exists);
  first_of_this_life = ledger.size();
  shorten_segments();
}

void Topic::delete_and_create() {
  scene_.outwait_failed_attempts();
  scene_.count("deleted topics", name);
  ++deletions;
  first_of_this_life = SIZE_MAX;
  (void)scene_.insist("deleting " + name, [&] { return scene_.admin.delete_topic(name); }, ErrorCode::unknown_topic);
  scene_.run_for(scene_.between(0ms, 500ms));
  create();
}

std::vector<OffsetAnswer> Topic::offsets_at(Position position) {
  std::vector<OffsetQuery> queries;
  while (queries.size() < partitions_)
    queries.push_back({{name, static_cast<std::int32_t>(queries.size())}, position, true});
  std::vector<OffsetAnswer> answers;
  scene_.run_until(kPatience, [&] {
    const auto told = scene_.insist("asking for offsets of " + name, [&] { return scene_.admin.offsets(queries); });
    if (told) answers = *told;
    for (const OffsetAnswer& answer : answers)
      if (answer.error) return answer.error->text();
    return std::string();
  });
  return answers;
}

void Topic::trim() {
  was_trimmed = true;
  const std::size_t first_unmarked = first_of_last_commit_;
  std::vector<DeleteBefore> parts;
  for (const OffsetAnswer& end : offsets_at(Position::end()))
    parts.push_back({end.partition, std::max<std::int64_t>(0, end.offset - scene_.below(6))});
  for (Written& record : std::span(ledger).subspan(first_unmarked)) record.was_open_at_trim = transactional_;
  scene_.count("trims", name);
  (void)scene_.insist("trimming " + name, [&] { return scene_.admin.delete_records(parts); });
}

void Topic::add_partition() {
  scene_.count("added partitions", name);
  ++partitions_;
  (void)scene_.insist(
      "growing " + name, [&] { return scene_.admin.grow_topic(name, partitions_); }, ErrorCode::invalid_partitions);
}

void Topic::change_settings() {
  if (in_memory) return;
  scene_.count("changed topics", name);
  const bool compacted = compacts_;
  std::vector<SettingChange> changes;
  for (const Setting& setting : draw_policy()) changes.push_back({setting.name, setting.value});
  (void)scene_.insist("altering " + name, [&] { return scene_.admin.alter_topic(name, changes); });
  if (compacted && !compacts_ && scene_.machines().size() > 1) first_after_compaction_ = ledger.size();
  shorten_segments();
}

// ---- Checks ----

std::size_t Topic::number_in(std::string_view header) const {
  const std::size_t number = std::stoul(std::string(header));
  if (ledger.at(number).fate == Written::Fate::aborted || (open_ && number >= first_open_))
    scene_.violate(fmt::format("record {} of {} is read, and was not committed", number, name));
  return number;
}

Contents Topic::read() {
  const std::vector<OffsetAnswer> ends = offsets_at(Position::end());
  const auto reader = scene_.insist("reading " + name, [&] {
    return scene_.client.subscribe({.topics = {name}, .from = Position::start(), .empty_batches = true});
  });
  Contents contents;
  scene_.run_until(kPatience, [&] {
    for (auto batch = reader->poll(0ms); batch && batch->extent(); batch = reader->poll(0ms))
      for (const Record& record : *batch)
        if (!contents.emplace(number_of(record), Stored{record.partition, record.offset, record.timestamp_ms}).second &&
            !in_memory)
          scene_.violate(fmt::format("{} has record {} twice", name, number_of(record)));
    const auto is_at_end = [&](const PartitionPosition& at) {
      return at.position >= ends.at(at.partition.partition).offset;
    };
    return std::ranges::count_if(reader->positions(), is_at_end) == std::ssize(ends)
               ? ""
               : "no reader reaches the end of " + name;
  });
  if (!in_memory) check(contents);
  mark_leftovers(contents);
  return contents;
}

/// Each replica compacts on its own, so this leader may keep a record for good that an earlier leader had removed.
void Topic::mark_leftovers(Contents& contents) const {
  std::map<std::pair<std::int32_t, std::string>, Stored*> latest;
  for (auto& [number, stored] : contents) {
    if (number >= first_after_compaction_) break;
    stored.is_leftover = purges_tombstones_ && ledger[number].is_tombstone;
    Stored* const replaced = std::exchange(latest[{stored.partition, ledger[number].key}], &stored);
    if (replaced != nullptr) replaced->is_leftover = true;
  }
}

void Topic::check(const Contents& contents) {
  const std::vector<OffsetAnswer> starts = offsets_at(Position::start());
  for (std::size_t number = first_of_this_life; scene_.ok() && number < ledger.size(); ++number) {
    const Written& record = ledger[number];
    if (record.fate != Written::Fate::acknowledged || contents.contains(number)) continue;
    if (may_have_moved_start() && record.place.offset < starts.at(record.place.partition).offset) continue;
    const auto replaces = [&](const Written& later) {
      return later.key == record.key && later.fate != Written::Fate::aborted;
    };
    if (has_compacted_ && (record.is_tombstone || std::ranges::any_of(std::span(ledger).subspan(number + 1), replaces)))
      continue;
    scene_.violate(fmt::format("{} lacks the acknowledged record {}", name, number));
  }
}

}  // namespace sluice::client::sim::combined
