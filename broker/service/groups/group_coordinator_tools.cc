// See group_coordinator.h: tools list, describe and delete groups.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/groups/consumer_protocol.h"
#include "broker/core/groups/missed_records.h"
#include "broker/service/groups/group_coordinator.h"
#include "broker/service/groups/share_groups.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostMissingTopics = 20, kMostMissingNameBytes = 255;

/// Older tools know only the classic protocol. They see the members and partitions of every group.
GroupDescription to_classic_description(const ConsumerGroupDescription& told) {
  GroupDescription description;
  description.group = told.group;
  description.state = told.state == "Stable" || told.state == "Empty" ? told.state : "CompletingRebalance";
  description.protocol_type = kConsumers;
  description.protocol = told.assignor;
  for (const ConsumerGroupDescription::Member& member : told.members) {
    std::map<std::string, TopicPartitions> by_topic;
    for (const NamedPartition& partition : member.assigned) {
      TopicPartitions& topic = by_topic[partition.topic];
      topic.topic = partition.topic;
      topic.partitions.push_back(partition.id.index);
    }
    std::vector<std::string> topics = member.topics;
    std::vector<TopicPartitions> assigned;
    for (auto& [name, partitions] : by_topic) {
      if (std::ranges::find(topics, name) == topics.end()) topics.push_back(name);
      assigned.push_back(std::move(partitions));
    }
    description.members.push_back({member.name, member.client_id, member.client_host, encode_subscription(topics),
                                   encode_assignment(assigned), member.epoch < told.target_epoch, member.contact});
  }
  return description;
}

}  // namespace

Error GroupCoordinator::not_empty(std::string_view group) {
  return {Errc::group_not_empty, fmt::format("group '{}' has members: end them first", group)};
}

GroupDescription GroupCoordinator::Group::describe() const {
  return classic ? classic->describe() : to_classic_description(consumer->describe());
}

GroupFacts GroupCoordinator::facts(std::string_view group, bool with_history) const {
  GroupFacts told{.muted = static_cast<bool>(records_->find(mute_key(group))),
                  .turnover = history_.turnover(group, wall_ms())};
  if (with_history) {
    told.history = history_.events(group);
    told.pending = pending_commits(group);
  }
  const auto series = self_assigned_.find(group);
  told.self_assigned = series != self_assigned_.end() && now() < series->second.until;
  told.loss = losses_->recent(group);
  for (const std::string& key : {group_key(group), consumer_group_key(group)})
    if (const auto record = records_->find(key)) told.last_member_failed = has_failure_header(record->headers);
  const auto at = groups_.find(group);
  if (at == groups_.end()) return told;
  const Group& there = at->second;
  for (const std::string& topic : there.classic ? there.classic->missing_topics() : there.consumer->missing_topics())
    if (told.missing_topics.size() < kMostMissingTopics)
      told.missing_topics.push_back(topic.substr(0, kMostMissingNameBytes));
  return told;
}

GroupSigns GroupCoordinator::signs(const std::string& group, const LogRanges& ranges) const {
  GroupSigns told{group, records_->find(mute_key(group)) ? 1U : 0U,
                  history_.turnover(group, wall_ms()).restarts_ms.size()};
  const auto at = groups_.find(group);
  if (at == groups_.end()) return told;
  const auto is_unknown = [&](const std::string& topic, PartitionIndex index) {
    const auto id = topic_with(topic, index);
    if (!id) return false;
    if (const auto range = ranges.find({*id, index}); range != ranges.end() && range->second.start == range->second.end)
      return false;
    const auto position = committed(group, topic, index);
    return !position || !is_current(topic, *position);
  };
  for (const GroupDescription::Member& member : at->second.describe().members)
    for (const TopicPartitions& topic : parse_assignment(member.assignment).value_or(std::vector<TopicPartitions>()))
      for (const PartitionIndex index : topic.partitions) told.unknown_lags += is_unknown(topic.topic, index) ? 1 : 0;
  return told;
}

std::vector<ListedGroup> GroupCoordinator::list() const {
  std::map<std::string, ListedGroup, std::less<>> all;
  for (const auto& [id, group] : groups_)
    all[id] = {id, group.classic ? group.classic->protocol_type() : std::string(kConsumers),
               std::string(group.classic ? group.classic->state_name() : group.consumer->state_name()), !group.classic,
               group.member_count()};
  records_->for_each(group_prefix(), "", [&](std::string_view key, const LatestRecord& record) {
    const std::string id(parse_group_key(key).value_or(""));
    const auto row = decode_group(record.value);
    if (row)
      all.try_emplace(id, ListedGroup{id, row->protocol_type, row->members.empty() ? "Empty" : "Stable", false,
                                      row->members.size()});
    return true;
  });
  records_->for_each(consumer_groups_prefix(), "", [&](std::string_view key, const LatestRecord&) {
    const std::string id = parse_consumer_group_key(key).value_or("");
    all.try_emplace(id, ListedGroup{id, std::string(kConsumers), "Empty", true});
    return true;
  });
  // Simple consumers commit under a group's name without being members.
  for (const std::string& id : groups_with_offsets()) all.try_emplace(id, ListedGroup{id, "", "Empty"});
  std::vector<ListedGroup> groups;
  groups.reserve(all.size());
  for (auto& [id, group] : all) groups.push_back(std::move(group));
  return groups;
}

TopicsRead GroupCoordinator::topics_read() const {
  TopicsRead read;
  records_->for_each(all_offsets_prefix(), "", [&](std::string_view key, const LatestRecord&) {
    if (const auto of = parse_offset_key(key)) read.names.insert(std::string(of->topic));
    return true;
  });
  for (const auto& [id, group] : groups_)
    for (const GroupDescription::Member& member : group.describe().members)
      for (const TopicPartitions& topic : parse_assignment(member.assignment).value_or(std::vector<TopicPartitions>()))
        read.names.insert(topic.topic);
  return read;
}

GroupLags GroupCoordinator::lags(const LogRanges& ranges) {
  std::map<std::string, std::size_t> unknown_ends, missed;  // by group
  LagSum sum(wall_ms());
  std::string group, topic;
  bool is_read = false;
  records_->for_each(all_offsets_prefix(), "", [&](std::string_view key, const LatestRecord& record) {
    const auto of = parse_offset_key(key);
    const auto offset = decode_offset(record.value, record.headers);
    if (!of || !offset || !is_current(of->topic, *offset)) return true;
    if (of->group != group || of->topic != topic) {
      group = of->group;
      topic = of->topic;
      const auto there = groups_.find(group);
      is_read = there == groups_.end() || there->second.member_count() == 0 || there->second.reads(topic);
    }
    // A group that has left a topic is not behind in it.
    if (!is_read) return true;
    const TopicInfo& read = *shard_.context.view.find(of->topic);
    const auto range = ranges.find({read.id, of->partition});
    if (range == ranges.end()) {
      ++unknown_ends[group];
      return true;
    }
    sum.add(*of, *offset, range->second);
    if (const std::uint64_t records =
            missed_records(offset->offset.value, range->second.start.value - range->second.aborted_before_start);
        records != 0 && read.settings.storage != TopicStorage::memory)
      missed[group] += records;
    return true;
  });
  GroupLags all = sum.take();
  for (const ListedGroup& listed : list()) {
    GroupSigns one = signs(listed.id, ranges);
    if (const auto unknown = unknown_ends.find(listed.id); unknown != unknown_ends.end())
      one.unknown_lags += unknown->second;
    if (const auto records = missed.find(listed.id); records != missed.end()) one.missed = records->second;
    one.missed_total = losses_->total(listed.id);
    if (one.muted + one.restarts + one.unknown_lags + one.missed + one.missed_total > 0)
      all.signs.push_back(std::move(one));
  }
  return all;
}

std::vector<GroupStanding> GroupCoordinator::standings(std::string_view only) {
  std::vector<GroupStanding> all;
  for (ListedGroup& listed : list()) {
    if (!only.empty() && listed.id != only) continue;
    const auto there = groups_.find(listed.id);
    const bool has_members = there != groups_.end() && there->second.member_count() > 0;
    GroupStanding& standing = all.emplace_back();
    if (has_members) standing.members = there->second.describe().members;
    standing.facts = facts(listed.id, has_members);
    std::string topic;
    bool is_read = false;
    records_->for_each(offset_prefix(listed.id), "", [&](std::string_view key, const LatestRecord& record) {
      const auto of = parse_offset_key(key);
      auto offset = decode_offset(record.value, record.headers);
      if (!of || !offset || !is_current(of->topic, *offset)) return true;
      if (of->topic != topic) is_read = !has_members || there->second.reads(of->topic);
      topic = of->topic;
      if (is_read) standing.positions.push_back({topic, of->partition, std::move(*offset)});
      return true;
    });
    standing.group = std::move(listed);
  }
  return all;
}

GroupDescription GroupCoordinator::describe(const std::string& group) {
  const Group* const there = find(group);
  GroupDescription description = there != nullptr ? there->describe() : GroupDescription();
  description.facts = facts(group, true);
  if (there != nullptr) return description;
  description.group = group;
  description.state = "Empty";
  if (has_offsets(group)) return description;
  description.state = "Dead";
  description.error = shares_->refusal(group).value_or(no_group(group));
  return description;
}

ConsumerGroupDescription GroupCoordinator::describe_consumers(const std::string& group) {
  const Group* const there = find(group);
  ConsumerGroupDescription description;
  if (there != nullptr && there->consumer) {
    description = there->consumer->describe();
    description.facts = facts(group, true);
    return description;
  }
  description.group = group;
  description.state = "Dead";
  description.error =
      there == nullptr && !has_offsets(group)
          ? no_group(group)
          : Error{Errc::unknown_group, fmt::format("group '{}' not found among those of the new protocol", group)};
  return description;
}

void GroupCoordinator::remove(const std::string& group, UniqueFunction<void(Result<void>)> done) {
  const Group* const there = find(group);
  if (there != nullptr && there->member_count() > 0) return done(fail(not_empty(group)));
  std::vector<CoordinatorRow> rows;
  records_->for_each(offset_prefix(group), "", [&](std::string_view key, const LatestRecord&) {
    rows.push_back({std::string(key), std::nullopt});
    return true;
  });
  for (const std::string& key : unstable_keys(group)) rows.push_back({key, std::nullopt});
  if (there != nullptr)
    for (std::string key : {group_key(group), consumer_group_key(group)})
      rows.push_back({std::move(key), std::nullopt});
  if (rows.empty()) return done(fail(shares_->refusal(group).value_or(no_group(group))));
  if (records_->find(mute_key(group))) rows.push_back({mute_key(group), std::nullopt});
  if (losses_->total(group) > 0 && stores_warnings()) rows.push_back({losses_key(group), std::nullopt});
  for (const CoordinatorRow& row : rows) skips_.erase(row.key);
  expelled_.erase(group);
  self_assigned_.erase(group);
  history_.forget(group);
  losses_->forget(group);
  if (there != nullptr) forget(groups_.find(group));
  writer_.write(RowWriter::Kind::positions, std::move(rows),
                [this, group, done = std::move(done)](Result<void> written) mutable {
                  if (written) log_info("group {:?} is deleted", group);
                  // A tool that asked meanwhile has built the group again from its records.
                  if (const auto at = groups_.find(group); at != groups_.end() && at->second.idle()) forget(at);
                  done(std::move(written));
                });
}

void GroupCoordinator::remove_offsets(const std::string& group, const std::vector<OffsetsRequest::Part>& parts,
                                      UniqueFunction<void(CommitReply)> done) {
  CommitReply reply;
  const Group* const there = find(group);
  if (there == nullptr && !has_offsets(group))
    reply.error = no_group(group);
  else if (there != nullptr && there->classic && there->member_count() > 0 &&
           there->classic->protocol_type() != kConsumers)
    reply.error = not_empty(group);
  if (reply.error) return done(std::move(reply));
  const auto unstable = unstable_keys(group);
  std::map<std::string_view, bool> read;
  std::vector<CoordinatorRow> rows;
  for (const OffsetsRequest::Part& part : parts) {
    const auto [at, first] = read.try_emplace(part.topic, false);
    if (first) at->second = there != nullptr && there->member_count() > 0 && there->reads(part.topic);
    reply.errors.emplace_back();
    if (const auto topic = topic_with(part.topic, part.partition); !topic)
      reply.errors.back() = topic.error();
    else if (at->second)
      reply.errors.back() =
          Error{Errc::subscribed, fmt::format("members of group '{}' read topic '{}'", group, part.topic)};
    else if (std::string key = offset_key(group, part.topic, part.partition);
             records_->find(key) || unstable.contains(key))
      rows.push_back({std::move(key), std::nullopt});
  }
  if (rows.empty()) return done(std::move(reply));
  writer_.write(RowWriter::Kind::positions, std::move(rows),
                [reply = std::move(reply), done = std::move(done)](const Result<void>& written) mutable {
                  if (!written) reply.error = written.error();
                  done(std::move(reply));
                });
}

}  // namespace sluice::broker
