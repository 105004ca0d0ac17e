// See group_coordinator.h: positions are committed, read and expired.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "broker/core/groups/missed_records.h"
#include "broker/service/groups/group_coordinator.h"
#include "broker/service/groups/share_groups.h"
#include "broker/shard/shard.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kExpiredAtOnce = 1'000;
/// An empty group without positions stays for this time after its last member left.
constexpr std::int64_t kEmptyKeptMs = 600'000;
constexpr Millis kSelfAssignedFor = std::chrono::minutes(1);
constexpr std::size_t kMostSelfAssigned = 1'000;

}  // namespace

// ---- Positions ----

std::optional<CommittedOffset> GroupCoordinator::committed(std::string_view group, std::string_view topic,
                                                           PartitionIndex partition) const {
  const auto record = records_->find(offset_key(group, topic, partition));
  if (!record) return std::nullopt;
  auto offset = decode_offset(record->value, record->headers);
  return offset ? std::optional(std::move(*offset)) : std::nullopt;
}

bool GroupCoordinator::is_current(std::string_view topic, const CommittedOffset& offset) const {
  const TopicInfo* const now = shard_.context.view.find(topic);
  return now != nullptr && (offset.topic_mark == 0 || offset.topic_mark == topic_mark(now->id));
}

Result<TopicId> GroupCoordinator::topic_with(std::string_view name, PartitionIndex partition) const {
  const TopicInfo* const topic = shard_.context.view.find(name);
  if (topic == nullptr || partition.value < 0 || static_cast<std::size_t>(partition.value) >= topic->partitions.size())
    return fail(Errc::unknown_topic, fmt::format("there is no partition {} of topic '{}'", partition.value, name));
  return topic->id;
}

bool GroupCoordinator::has_offsets(std::string_view group) const {
  return !records_->for_each(offset_prefix(group), "", [](std::string_view, const LatestRecord&) { return false; }) ||
         !unstable_keys(group).empty();
}

std::vector<std::string> GroupCoordinator::groups_with_offsets() const {
  std::vector<std::string> groups;
  std::string after;
  const auto take_first = [&](std::string_view key, const LatestRecord&) {
    const auto of = parse_offset_key(key);
    if (of) groups.emplace_back(of->group);
    after = of ? offset_prefix(of->group) + '\xff' : std::string(key);  // skips the group's other positions
    return false;
  };
  while (!records_->for_each(all_offsets_prefix(), after, take_first)) {
  }
  return groups;
}

void GroupCoordinator::start_new_partitions(const std::string& topic, std::size_t first, std::size_t count) {
  const TopicInfo* const info = shard_.context.view.find(topic);
  if (info == nullptr || stopped_) return;
  const std::int64_t now = wall_ms();
  const CommittedOffset start{Offset(0), LeaderEpoch(-1), {}, now, -1, now, topic_mark(info->id)};
  const auto pending = writer_.pending_keys();
  const auto is_old = [&](std::string_view, const LatestRecord& record) {
    const auto offset = decode_offset(record.value, record.headers);
    return !offset || !is_current(topic, *offset);
  };
  // All coordinators of the shard do this at once, so each takes its share of the room.
  const std::size_t most = shard_.options.most_offsets / shard_.context.shard_count;
  const std::size_t room = (most - std::min(most, shard_.offsets())) / shard_.records.size();
  std::vector<CoordinatorRow> rows;
  std::set<std::string> readers;
  for (const std::string& group : groups_with_offsets())
    if (!records_->for_each(offset_prefix(group, topic), "", is_old)) readers.insert(group);
  for (const auto& [name, group] : groups_)
    if (group.member_count() > 0 && (group.consumer || group.classic->protocol_type() == "consumer") &&
        group.reads(topic))
      readers.insert(name);
  for (const std::string& group : readers) {
    if (rows.size() + count > room) {
      log_warn("group {:?} and others get no positions in the new partitions of topic '{}': the node has too many",
               group, topic);
      break;
    }
    for (std::size_t index = first; index < first + count; ++index) {
      std::string key = offset_key(group, topic, PartitionIndex(static_cast<std::int32_t>(index)));
      const auto record = records_->find(key);
      if (!pending.contains(key) && !records_->pending().contains(key) && (!record || is_old(key, *record)))
        rows.push_back({std::move(key), encode_offset(start), offset_headers(start)});
    }
  }
  if (rows.empty()) return;
  writer_.write(RowWriter::Kind::positions, std::move(rows), [topic](const Result<void>& written) {
    if (!written)
      log_warn("groups get no positions in the new partitions of topic '{}': {}", topic, written.error().message);
  });
}

std::optional<Error> GroupCoordinator::may_commit(const CommitRequest& request) {
  Group* const group = find(request.group);
  if (group == nullptr) {
    if (request.generation < 0) return std::nullopt;
    return no_group(request.group);
  }
  Result<void> may;
  if (group->classic) {
    may = group->classic->may_commit(request.name, request.generation);
  } else if (!request.knows_epochs && group->consumer->assigns_to(request.name.member)) {
    may = fail(Errc::unsupported, "members whose partitions the broker assigns commit with version 9 or later");
  } else {
    Partitions partitions;
    for (const CommitPart& part : request.parts)
      if (const TopicInfo* const topic = shard_.context.view.find(part.topic))
        partitions.push_back({topic->id, part.partition});
    may = group->consumer->may_commit(request.name, request.generation, partitions);
  }
  return may ? std::nullopt : std::optional(may.error());
}

Result<std::optional<CoordinatorRow>> GroupCoordinator::row_of(const CommitRequest& request, const CommitPart& part) {
  const GroupOptions& options = shard_.options;
  if (part.metadata.size() > options.most_metadata)
    return fail(Errc::metadata_too_large, fmt::format("the text beside a position has {} bytes, and {} are allowed",
                                                      part.metadata.size(), options.most_metadata));
  const auto topic = topic_with(part.topic, part.partition);
  if (!topic) return fail(topic.error());
  const auto old = committed(request.group, part.topic, part.partition);
  // Kafka's commits have no id, but the epoch of the last record. Some clients send 0 for none, and a member may repeat an
  // epoch that a tool has brought from another cluster.
  const bool has_earlier_epoch = request.generation >= 0 && part.leader_epoch.value > 0 &&
                                 part.leader_epoch.value <= shard_.context.view.find(*topic)->after_epoch &&
                                 !(old && is_current(part.topic, *old) && old->leader_epoch == part.leader_epoch);
  if (has_earlier_epoch || (part.topic_id && *part.topic_id != *topic))
    return fail(Errc::unknown_topic, fmt::format("the topic '{}' was deleted and created again", part.topic));
  const std::int64_t now = wall_ms();
  CommittedOffset next{part.offset, part.leader_epoch, part.metadata, now, -1, now, topic_mark(*topic)};
  if (request.retention > Millis(0)) next.expires_ms = now + std::min(request.retention.count(), INT64_MAX - now);
  std::string key = offset_key(request.group, part.topic, part.partition);
  if (old && old->topic_mark == next.topic_mark && old->offset == next.offset) {
    next.since_ms = old->since_ms;
    // Consumers commit every few seconds, even if they have read nothing.
    const bool same = old->leader_epoch == next.leader_epoch && old->metadata == next.metadata;
    if (same && next.expires_ms < 0 && old->expires_ms < 0 && writer_.idle() && !request.transaction &&
        !records_->pending().contains(key) && now - old->committed_ms < options.offsets_retention_ms / 10)
      return std::nullopt;
  }
  if (old && is_current(part.topic, *old) && advance_of(part.topic, part.partition, old->offset, part.offset))
    next.unchecked_from = old->offset;
  if (const auto earlier = losses_->unchecked_from(request.group, {*topic, part.partition}))
    next.unchecked_from = *earlier;
  const std::size_t shards = shard_.context.shard_count;
  if (!old && (shard_.offsets() >= options.most_offsets / shards ||
               shard_.offset_bytes() >= options.most_offset_bytes / shards)) {
    shard_.note_limit("new positions of consumer groups");
    return fail(Errc::limit_reached, fmt::format("the node keeps {} positions of groups, and takes no more: delete "
                                                 "groups that nobody needs",
                                                 shard_.offsets() * shards));
  }
  return CoordinatorRow{std::move(key), encode_offset(next), offset_headers(next)};
}

/// Tools commit without a membership too. But only a consumer stays connected, and soon commits the same partition again.
void GroupCoordinator::note_self_assigned(const CommitRequest& request, const ConnectionWatch& connection) {
  if (request.generation >= 0 || request.parts.empty()) return;
  if (self_assigned_.size() >= kMostSelfAssigned && !self_assigned_.contains(request.group))
    self_assigned_.erase(std::ranges::min_element(self_assigned_, {}, [](const auto& one) { return one.second.last; }));
  const auto [at, is_new] = self_assigned_.try_emplace(request.group);
  SelfAssigned& series = at->second;
  const CommitPart& part = request.parts.front();
  const auto old = committed(request.group, part.topic, part.partition);
  if (is_new || series.connection.ended() || now() - series.last > 2 * kSelfAssignedFor)
    series.first_ms = wall_ms();
  else if (old && (part.offset == old->offset || (part.offset > old->offset && old->committed_ms >= series.first_ms)))
    series.until = now() + kSelfAssignedFor;
  series.connection = connection;
  series.last = now();
}

/// The last coordinator may not have checked the recent commits for losses. And the records don't tell a tool from a
/// consumer, so each recent commit without a member counts for the rest of its minute.
void GroupCoordinator::load_recent_commits() {
  const std::int64_t now_ms = wall_ms();
  std::map<std::string, std::int64_t> latest;  // by group
  records_->for_each(all_offsets_prefix(), "", [&](std::string_view key, const LatestRecord& record) {
    const auto of = parse_offset_key(key);
    const auto offset = decode_offset(record.value, record.headers);
    if (!of || !offset || Millis(offset->committed_ms) <= Millis(now_ms) - kSelfAssignedFor) return true;
    const std::string name(of->group);
    if (auto advance = advance_of(of->topic, of->partition, offset->unchecked_from, offset->offset);
        advance && is_current(of->topic, *offset)) {
      advance->committed_ms = offset->committed_ms;
      losses_->resume(name, *advance);
    }
    std::int64_t& time_ms = latest[name];
    time_ms = std::max(time_ms, std::min(offset->committed_ms, now_ms));
    return true;
  });
  for (const auto& [name, time_ms] : latest) {
    if (self_assigned_.size() == kMostSelfAssigned) return;
    const Group* const group = find(name);
    if (group != nullptr && (group->member_count() > 0 || time_ms <= group->empty_ms())) continue;
    SelfAssigned& series = self_assigned_[name];
    series.last = now() - Millis(now_ms - time_ms);
    series.until = series.last + kSelfAssignedFor;
  }
}

/// nullopt: the commit can't pass deleted records. A memory topic promises no delivery, and skips offsets at each start.
std::optional<GroupLosses::Advance> GroupCoordinator::advance_of(std::string_view name, PartitionIndex partition,
                                                                 Offset from, Offset to) const {
  if (from < Offset(0) || to <= from || missed_records(from.value, to.value) == 0) return std::nullopt;
  const TopicInfo* const topic = shard_.context.view.find(name);
  const auto index = static_cast<std::size_t>(partition.value);
  if (topic == nullptr || topic->settings.storage == TopicStorage::memory || !topic->settings.deletes() ||
      index >= topic->partitions.size())
    return std::nullopt;
  return GroupLosses::Advance{{topic->partitions[index].group, {topic->id, partition}}, from, to};
}

void GroupCoordinator::check_for_losses(const CommitRequest& request) {
  std::vector<GroupLosses::Advance> advances;
  for (const CommitPart& part : request.parts)
    if (const auto old = committed(request.group, part.topic, part.partition); old && is_current(part.topic, *old))
      if (const auto advance = advance_of(part.topic, part.partition, old->offset, part.offset))
        advances.push_back(*advance);
  losses_->check(request.group, request.generation >= 0, std::move(advances));
}

/// If the write fails, the record of the group's next loss has the whole sum.
void GroupCoordinator::store_losses(const std::string& group, std::optional<std::string> value) {
  if (stopped_ || !stores_warnings()) return;
  writer_.write(RowWriter::Kind::positions, {{losses_key(group), std::move(value)}}, [](const Result<void>&) {});
}

void GroupCoordinator::commit(const CommitRequest& request, UniqueFunction<void(CommitReply)> done,
                              std::string_view client_id, const ConnectionWatch& connection) {
  if (request.generation < 0 && is_expelled(request.group, client_id))
    return done({Error{Errc::unknown_member, "an operator has moved the group's position: join again"}, {}});
  if (auto refusal = may_commit(request)) return done({std::move(refusal), {}});
  note_self_assigned(request, connection);
  check_for_losses(request);
  write_positions(request, std::move(done));
}

void GroupCoordinator::write_positions(const CommitRequest& request, UniqueFunction<void(CommitReply)> done,
                                       std::optional<RowWriter::Within> transaction) {
  if (auto taken = shares_->refusal(request.group)) return done({std::move(taken), {}});
  CommitReply reply;
  std::vector<CoordinatorRow> rows;
  for (const CommitPart& part : request.parts) {
    auto row = row_of(request, part);
    reply.errors.push_back(row ? std::nullopt : std::optional(row.error()));
    if (row && *row && !undoes_skip(request, part)) rows.push_back(std::move(**row));
  }
  if (rows.empty()) return done(std::move(reply));
  writer_.write(
      RowWriter::Kind::positions, std::move(rows),
      [reply = std::move(reply), done = std::move(done)](const Result<void>& written) mutable {
        if (!written) reply.error = written.error();
        done(std::move(reply));
      },
      transaction);
}

OffsetsReply GroupCoordinator::offsets(const OffsetsRequest& request) {
  OffsetsReply reply;
  if (const Group* const group = find(request.group); group != nullptr && group->consumer && request.epoch >= 0)
    if (const auto may = group->consumer->may_fetch(request.name, request.epoch); !may) {
      reply.error = may.error();
      return reply;
    }
  if (request.parts) {
    for (const OffsetsRequest::Part& part : *request.parts) {
      auto offset = committed(request.group, part.topic, part.partition);
      if (offset && !is_current(part.topic, *offset)) offset.reset();
      reply.parts.push_back({part.topic, part.partition, std::move(offset)});
    }
  } else {
    records_->for_each(offset_prefix(request.group), "", [&](std::string_view key, const LatestRecord& record) {
      const auto of = parse_offset_key(key);
      auto offset = decode_offset(record.value, record.headers);
      if (of && offset && is_current(of->topic, *offset))
        reply.parts.push_back({std::string(of->topic), of->partition, std::move(*offset)});
      return true;
    });
  }
  if (request.require_stable) mark_unstable(request, reply);
  return reply;
}

// ---- Expiry ----

bool GroupCoordinator::has_expired(const OffsetKey& key, const LatestRecord& record, std::int64_t now_ms) {
  const auto offset = decode_offset(record.value, record.headers);
  if (!offset) return false;
  if (!is_current(key.topic, *offset)) return true;
  std::int64_t since = offset->committed_ms;
  if (const Group* const group = find(key.group)) {
    if (group->member_count() > 0 && (!group->lets_expire() || group->reads(key.topic))) return false;
    if (group->member_count() == 0) since = std::max(since, group->empty_ms());
  }
  if (offset->expires_ms >= 0) return now_ms >= offset->expires_ms;
  return now_ms - since >= shard_.options.offsets_retention_ms;
}

void GroupCoordinator::expire_group(const std::string& group, std::string_view key, std::int64_t now_ms,
                                    std::vector<CoordinatorRow>& rows) {
  const Group* const there = find(group);
  if (there == nullptr || !there->idle() || now_ms - there->empty_ms() < kEmptyKeptMs || has_offsets(group)) return;
  forget(groups_.find(group));
  history_.forget(group);
  rows.push_back({std::string(key), std::nullopt});
}

bool GroupCoordinator::expire_some() {
  const Replica* const replica = shard_.context.shard->replica(raft_group_);
  if (stopped_ || replica == nullptr) return false;
  const std::int64_t now = std::min(wall_ms(), replica->group_time_ms());
  std::vector<CoordinatorRow> rows;
  std::size_t looked = 0;
  const auto pending = writer_.pending_keys();
  const bool done = records_->for_each("", expired_to_, [&](std::string_view key, const LatestRecord& record) {
    expired_to_ = key;
    // A tombstone would delete the newer row.
    if (pending.contains(key) || records_->pending().contains(key)) return true;
    if (const auto offset = parse_offset_key(key)) {
      if (has_expired(*offset, record, now)) rows.push_back({std::string(key), std::nullopt});
    } else if (const auto group = parse_group_key(key)) {
      expire_group(std::string(*group), key, now, rows);
    } else if (const auto consumers = parse_consumer_group_key(key)) {
      expire_group(*consumers, key, now, rows);
    } else if (const auto muted = parse_mute_key(key)) {
      if (!has_offsets(*muted) && find(*muted) == nullptr) rows.push_back({std::string(key), std::nullopt});
    } else if (const auto gone = parse_losses_key(key); gone && !has_offsets(*gone) && find(*gone) == nullptr) {
      losses_->forget(*gone);
      rows.push_back({std::string(key), std::nullopt});
    }
    return ++looked < kExpiredAtOnce;
  });
  if (done) {
    expired_to_.clear();
    std::erase_if(expelled_, [this](const auto& one) { return one.second.until <= shard_.time.now(); });
    std::erase_if(skips_, [this](const auto& skip) { return skip.second.until <= shard_.time.now(); });
    for (auto at = groups_.begin(); at != groups_.end();) {
      const auto next = std::next(at);
      if (at->second.idle()) forget(at);  // its records stay
      at = next;
    }
  }
  if (!rows.empty())
    writer_.write(RowWriter::Kind::positions, std::move(rows),
                  [](const Result<void>&) {});  // the next check tries again
  return !done;
}

}  // namespace sluice::broker
