// GROUP_BEAT, GROUP_COMMIT, LIST_GROUPS, DESCRIBE_GROUP, CHANGE_GROUP and DELETE_GROUP: consumer groups, whose members
// may also be clients of Kafka. The coordinators are the same.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "broker/api/access_api.h"
#include "broker/api/group_api.h"
#include "broker/core/access/denial.h"
#include "broker/core/groups/consumer_protocol.h"
#include "broker/core/topics/coordinator_topics.h"
#include "broker/native/handlers.h"
#include "broker/native/handlers/group_ends.h"
#include "protocol/base/topic_pattern.h"
#include "protocol/base/utf8.h"
#include "protocol/native/groups.pb.h"
#include "protocol/native/values.h"

namespace sluice::broker {
namespace {

using native::FrameKind;

constexpr Millis kCoordinatorWait{5'000};
/// A member asks this often for a partition whose position is in an open transaction.
constexpr Millis kUnstableInterval{100};

/// Calls `go(call)` when the group has a coordinator. The first call for any group makes the coordinators' topic.
template <class Go>
void with_coordinator(NativeCallPtr call, std::string group, Go go) {
  if (group.empty()) return call->fail(Errc::invalid_group, "the group has no name");
  if (call->cluster().find(kGroupsTopic) != nullptr) return go(std::move(call));
  GroupApi& groups = call->broker().groups();
  const CallerPtr caller = call->caller();
  groups.find_coordinators(
      caller, {std::move(group)}, kCoordinatorWait,
      [call = std::move(call), go = std::move(go)](const std::vector<Result<void>>& found) mutable {
        if (!found.front()) return call->fail(found.front().error());
        go(std::move(call));
      });
}

/// The patterns as one regular expression.
std::string expression_of(const std::vector<TopicPattern>& patterns) {
  std::string expression;
  for (const TopicPattern& pattern : patterns) {
    if (!expression.empty()) expression += '|';
    for (const char c : pattern.text()) {
      if (c == '*')
        expression += "[^.]*";
      else if (c == '>')
        expression += ".*";
      else if (c == '.')
        expression += "\\.";
      else
        expression += c;  // a name's other characters mean themselves
    }
  }
  return expression;
}

Result<void> read_topics(const native::pb::GroupBeat& asked, ConsumerBeat& beat) {
  std::vector<TopicPattern> patterns;
  beat.topics.emplace();
  for (const std::string& text : asked.topics()) {
    auto pattern = TopicPattern::parse(text);
    if (!pattern) return fail(pattern.error());
    if (pattern->is_literal())
      beat.topics->push_back(text);
    else
      patterns.push_back(std::move(*pattern));
  }
  beat.expression = expression_of(patterns);
  return {};
}

Result<ConsumerBeat> read_beat(const native::pb::GroupBeat& asked, const Caller& caller) {
  ConsumerBeat beat;
  beat.name.member = asked.member();
  if (!asked.instance().empty()) beat.name.instance = asked.instance();
  beat.epoch = asked.epoch();
  beat.client_id = caller.client_id;
  beat.client_host = "/" + caller.address.substr(0, caller.address.rfind(':'));
  if (asked.member().empty()) return fail(Errc::invalid_argument, "GROUP_BEAT: the member has no id");
  if (asked.max_hold_ms() != 0) beat.rebalance_timeout = Millis(asked.max_hold_ms());
  if (asked.epoch() == 0)
    if (auto topics = read_topics(asked, beat); !topics) return fail(topics.error());
  beat.takes_over = true;
  beat.connection = ConnectionWatch(caller.connection);
  beat.owned.emplace();
  for (const auto& topic : asked.owned()) {
    const auto id = native::to_topic_id(topic.topic_id());
    if (!id) return fail(id.error());
    for (const std::int32_t partition : topic.partitions()) beat.owned->push_back({*id, PartitionIndex(partition)});
  }
  return beat;
}

/// Answers with the partitions of the member, and with the group's position in each.
void answer_beat(NativeCallPtr call, const std::string& group, const ConsumerBeatReply& told,
                 std::uint64_t topics_revision) {
  native::pb::GroupBeaten reply;
  reply.set_topics_revision(topics_revision);
  reply.set_epoch(told.epoch);
  reply.set_interval_ms(static_cast<std::uint32_t>(told.interval.count()));
  reply.set_assigned(told.assignment.has_value());
  reply.set_established(told.established);
  if (!told.assignment || told.assignment->empty()) return call->reply(FrameKind::group_beaten, reply);
  for (const PartitionId& partition : *told.assignment) {
    const TopicInfo* const topic = call->cluster().find(partition.topic);
    if (topic == nullptr) continue;  // it was deleted a moment ago
    // The member would not learn its position, and would begin somewhere else.
    if (auto visible = call->require(kSeeTopic, topic->name); !visible) return call->fail(visible.error(), topic->name);
    auto& entry = *reply.add_partitions();
    entry.set_topic(topic->name);
    entry.set_topic_revision(topic->revision);
    entry.set_topic_id(std::string(native::topic_id_bytes(partition.topic)));
    entry.set_partition(partition.index.value);
  }
  GroupApi& groups = call->broker().groups();
  const CallerPtr caller = call->caller();
  groups.offsets(caller, {group, std::nullopt},
                 [call = std::move(call), reply = std::move(reply)](const OffsetsReply& offsets) mutable {
                   if (offsets.error) return call->fail(*offsets.error);
                   std::map<std::pair<std::string_view, std::int32_t>, std::int64_t> positions;
                   for (const OffsetsReply::Part& part : offsets.parts)
                     positions[{part.topic, part.partition.value}] = part.committed->offset.value;
                   for (auto& entry : *reply.mutable_partitions()) {
                     const auto position = positions.find({entry.topic(), entry.partition()});
                     if (position != positions.end()) entry.set_position(position->second);
                     const auto of_topic = positions.lower_bound({entry.topic(), 0});
                     entry.set_topic_known(of_topic != positions.end() && of_topic->first.first == entry.topic());
                   }
                   call->reply(FrameKind::group_beaten, reply);
                 });
}

/// Holds new partitions back while an open transaction has their positions. The member does not name them as owned
/// then, so the group assigns them again. This also protects libraries that know no transactions.
void answer_with_stable_partitions(NativeCallPtr call, const std::string& group, ConsumerBeatReply told,
                                   const std::set<PartitionId>& owned, std::uint64_t topics_revision) {
  std::vector<PartitionId> added;
  std::vector<OffsetsRequest::Part> parts;
  for (const PartitionId& partition : *told.assignment) {
    const TopicInfo* const topic = call->cluster().find(partition.topic);
    if (topic == nullptr || owned.contains(partition)) continue;
    added.push_back(partition);
    parts.push_back({topic->name, partition.index});
  }
  if (added.empty()) return answer_beat(std::move(call), group, told, topics_revision);
  GroupApi& groups = call->broker().groups();
  const CallerPtr caller = call->caller();
  groups.offsets(caller, {.group = group, .parts = std::move(parts), .require_stable = true},
                 [call = std::move(call), group, told = std::move(told), added = std::move(added),
                  topics_revision](const OffsetsReply& offsets) mutable {
                   if (offsets.error) return call->fail(*offsets.error);
                   for (std::size_t nth = 0; nth < offsets.parts.size(); ++nth) {
                     const std::optional<Error>& error = offsets.parts[nth].error;
                     if (!error || error->code != Errc::unstable_position) continue;
                     std::erase(*told.assignment, added[nth]);
                     told.interval = std::min(told.interval, kUnstableInterval);
                   }
                   answer_beat(std::move(call), group, told, topics_revision);
                 });
}

// ---- Descriptions ----

using Places = std::map<std::pair<std::string, std::int32_t>, int>;

native::pb::GroupDescription::Partition& place_of(native::pb::GroupDescription& group, Places& places,
                                                  const std::string& topic, PartitionIndex partition) {
  const auto [at, added] = places.try_emplace({topic, partition.value}, group.partitions_size());
  if (!added) return *group.mutable_partitions(at->second);
  auto& entry = *group.add_partitions();
  entry.set_topic(to_utf8(topic));
  entry.set_partition(partition.value);
  entry.set_member(-1);
  entry.set_position(-1);
  entry.set_committed_ms(-1);
  entry.set_since_ms(-1);
  entry.set_start_offset(-1);
  entry.set_end_offset(-1);
  return entry;
}

/// Kafka's clients may have any bytes in their names, and in the topics that they assign.
template <class Member>
void add_member(native::pb::GroupDescription& group, const Member& member) {
  auto& entry = *group.add_members();
  entry.set_id(to_utf8(member.name.member));
  entry.set_instance(to_utf8(member.name.instance.value_or("")));
  entry.set_client(to_utf8(member.client_id));
  entry.set_host(member.client_host);
  entry.set_connection(std::string(contact_name(member.contact)));
}

void add_group_facts(NativeCall& call, native::pb::GroupDescription& group, const GroupFacts& facts) {
  group.set_muted(facts.muted);
  for (const std::string& topic : facts.missing_topics)
    if (call.broker().access().allows(*call.caller(), kSeeTopic, topic)) group.add_missing_topics(to_utf8(topic));
  group.set_joins(facts.turnover.joins);
  group.set_leaves(facts.turnover.leaves);
  group.set_restarts(static_cast<std::uint32_t>(facts.turnover.restarts_ms.size()));
  for (const MemberEvent& event : facts.history) {
    auto& entry = *group.add_history();
    entry.set_time_ms(event.time_ms);
    entry.set_event(std::string(member_change_name(event.change)));
    entry.set_text(std::string(member_change_text(event.change)));
    entry.set_member(to_utf8(event.member));
    entry.set_host(event.host);
  }
}

void fill(native::pb::GroupDescription& group, Places& places, const ConsumerGroupDescription& told) {
  group.set_state(told.state);
  for (const auto& member : told.members) {
    add_member(group, member);
    for (const NamedPartition& partition : member.assigned)
      place_of(group, places, partition.topic, partition.id.index).set_member(group.members_size() - 1);
  }
}

void fill(native::pb::GroupDescription& group, Places& places, const GroupDescription& told) {
  group.set_state(told.state);
  for (const auto& member : told.members) {
    add_member(group, member);
    const auto assignment = parse_assignment(member.assignment);
    if (!assignment) continue;
    for (const TopicPartitions& topic : *assignment)
      for (const PartitionIndex partition : topic.partitions)
        place_of(group, places, topic.topic, partition).set_member(group.members_size() - 1);
  }
}

void add_positions(NativeCallPtr call, const std::string& name, native::pb::GroupDescription group, Places places,
                   const PendingCommits& pending) {
  GroupApi& groups = call->broker().groups();
  const CallerPtr caller = call->caller();
  groups.offsets(caller, {name, std::nullopt},
                 [call = std::move(call), group = std::move(group), places = std::move(places),
                  pending](const OffsetsReply& offsets) mutable {
                   if (offsets.error) return call->fail(*offsets.error);
                   for (const OffsetsReply::Part& part : offsets.parts) {
                     auto& entry = place_of(group, places, part.topic, part.partition);
                     entry.set_position(part.committed->offset.value);
                     entry.set_committed_ms(part.committed->committed_ms);
                     entry.set_since_ms(part.committed->since_ms);
                     entry.set_metadata(part.committed->metadata);
                   }
                   native::pb::GroupDescription in_order = group;
                   in_order.mutable_partitions()->Clear();
                   for (const auto& [place, nth] : places) *in_order.add_partitions() = group.partitions(nth);
                   reply_with_ends(std::move(call), std::move(in_order), pending);
                 });
}

/// Deletes the positions that the group has in some topics.
void remove_positions(NativeCallPtr call, const native::pb::DeleteGroup& asked, const OffsetsReply& offsets) {
  if (offsets.error) return call->fail(*offsets.error);
  std::vector<OffsetsRequest::Part> parts;
  for (const OffsetsReply::Part& part : offsets.parts)
    if (std::ranges::find(asked.topics(), part.topic) != asked.topics().end())
      parts.push_back({part.topic, part.partition});
  if (parts.empty())
    return call->fail(Errc::unknown_group, fmt::format("group '{}' has no position in these topics", asked.name()));
  GroupApi& groups = call->broker().groups();
  const CallerPtr caller = call->caller();
  groups.remove_offsets(caller, asked.name(), std::move(parts), [call = std::move(call)](const CommitReply& removed) {
    if (removed.error) return call->fail(*removed.error);
    for (const std::optional<Error>& error : removed.errors)
      if (error) return call->fail(*error);
    call->reply(FrameKind::done, native::pb::Done());
  });
}

void check_rights_to_change(NativeCall& call, const native::pb::ChangeGroup& asked) {
  std::optional<Error> missing;
  std::size_t denials = 0;
  const auto need = [&](Resource resource, const std::string& name) {
    const auto allowed = call.require({resource, Operation::read}, name);
    if (allowed) return;
    ++denials;
    if (missing)
      missing->message += ". " + allowed.error().message;
    else
      missing = allowed.error();
  };
  need(Resource::group, asked.name());
  for (const auto& part : asked.positions())
    if (denials < kMostExplainedDenials) need(Resource::topic, part.topic());
  missing ? call.fail(*missing) : call.reply(FrameKind::done, native::pb::Done());
}

}  // namespace

void handle_group_beat(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::GroupBeat>();
  if (!asked) return;
  auto beat = read_beat(*asked, *call->caller());
  if (!beat) return call->fail(beat.error());
  const std::string& group = asked->group();
  with_coordinator(std::move(call), group, [group, beat = std::move(*beat)](NativeCallPtr on) mutable {
    GroupApi& groups = on->broker().groups();
    const CallerPtr caller = on->caller();
    std::uint64_t revision = 0;
    if (beat.epoch == kJoins)
      for (const auto& [name, topic] : on->cluster().topics()) revision = std::max(revision, topic.revision);
    auto owned = *beat.owned;
    groups.beat(
        caller, group, std::move(beat),
        [call = std::move(on), group, revision, owned = std::move(owned)](const ConsumerBeatReply& told) mutable {
          if (told.error) return call->fail(*told.error);
          if (!told.assignment) return answer_beat(std::move(call), group, told, revision);
          answer_with_stable_partitions(std::move(call), group, told, {owned.begin(), owned.end()}, revision);
        });
  });
}

void handle_group_commit(NativeCallPtr call) {
  const auto asked = call->parse_short<native::pb::GroupCommit>();
  if (!asked || call->offloaded(static_cast<std::size_t>(asked->parts_size()))) return;
  CommitRequest commit;
  commit.group = asked->group();
  commit.name.member = asked->member();
  if (!asked->instance().empty()) commit.name.instance = asked->instance();
  commit.generation = asked->member().empty() ? -1 : asked->epoch();
  if (asked->has_transaction()) {
    auto writer = transaction_writer(asked->transaction());
    if (!writer) return call->fail(writer.error());
    commit.transaction = std::move(*writer);
  }
  for (const auto& part : asked->parts()) {
    const auto offset = native::to_offset(part.offset());
    if (!offset) return call->fail(offset.error());
    commit.parts.push_back({part.topic(), PartitionIndex(part.partition()), *offset, LeaderEpoch(-1), part.metadata()});
    if (part.topic_id().empty()) continue;
    const auto id = native::to_topic_id(part.topic_id());
    if (!id) return call->fail(id.error());
    commit.parts.back().topic_id = *id;
  }
  const std::string group = commit.group;
  with_coordinator(std::move(call), group, [commit = std::move(commit)](NativeCallPtr on) mutable {
    GroupApi& groups = on->broker().groups();
    const CallerPtr caller = on->caller();
    const bool outside = commit.name.member.empty();
    groups.commit(caller, std::move(commit), [call = std::move(on), outside](const CommitReply& told) {
      if (told.error && told.error->code == Errc::unknown_member && outside)
        return call->fail(Errc::group_not_empty, "the group has members, which keep its positions: end them first");
      if (told.error && told.error->code == Errc::illegal_generation && !outside)
        return call->fail(Errc::stale_member_epoch, told.error->message);
      if (told.error) return call->fail(*told.error);
      native::pb::GroupCommitted reply;
      for (const std::optional<Error>& error : told.errors) {
        auto& entry = *reply.add_parts();
        if (error) call->fill(*entry.mutable_error(), *error);
      }
      call->reply(FrameKind::group_committed, reply);
    });
  });
}

void handle_list_groups(NativeCallPtr call) {
  if (!call->parse<native::pb::ListGroups>() || call->offloaded()) return;
  GroupApi& groups = call->broker().groups();
  const CallerPtr caller = call->caller();
  groups.list(caller, [call = std::move(call)](GroupList list) {
    if (list.error) return call->fail(*list.error);
    std::ranges::sort(list.groups, {}, &ListedGroup::id);
    native::pb::GroupList reply;
    for (const ListedGroup& group : list.groups) {
      auto& entry = *reply.add_groups();
      entry.set_name(group.id);
      entry.set_state(group.state);
      entry.set_members(static_cast<std::uint32_t>(group.members));
    }
    call->reply(FrameKind::group_list, reply);
  });
}

void handle_describe_group(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::DescribeGroup>();
  if (!asked || call->offloaded()) return;
  if (auto allowed = call->require({Resource::group, Operation::describe}, asked->name()); !allowed)
    return call->fail(allowed.error());
  if (call->may_lack(kGroupsTopic)) return NativeCall::catch_up(std::move(call), &handle_describe_group);
  if (call->cluster().find(kGroupsTopic) == nullptr)
    return call->fail(Errc::unknown_group, fmt::format("group '{}' not found", asked->name()));
  GroupApi& groups = call->broker().groups();
  const CallerPtr caller = call->caller();
  const std::string& name = asked->name();
  groups.describe_consumers(
      caller, {name}, [call = std::move(call), name](const std::vector<ConsumerGroupDescription>& consumers) mutable {
        native::pb::GroupDescription group;
        Places places;
        const ConsumerGroupDescription& found = consumers.front();
        if (!found.error) {
          fill(group, places, found);
          add_group_facts(*call, group, found.facts);
          return add_positions(std::move(call), name, std::move(group), std::move(places), found.facts.pending);
        }
        if (found.error->code != Errc::unknown_group) return call->fail(*found.error);
        GroupApi& again = call->broker().groups();
        const CallerPtr asker = call->caller();
        again.describe(asker, {name},
                       [call = std::move(call), name](const std::vector<GroupDescription>& classic) mutable {
                         if (classic.front().error) return call->fail(*classic.front().error);
                         native::pb::GroupDescription described;
                         Places seats;
                         fill(described, seats, classic.front());
                         add_group_facts(*call, described, classic.front().facts);
                         add_positions(std::move(call), name, std::move(described), std::move(seats),
                                       classic.front().facts.pending);
                       });
      });
}

void handle_change_group(NativeCallPtr call) {
  const auto asked = call->parse_short<native::pb::ChangeGroup>();
  if (!asked || call->offloaded(static_cast<std::size_t>(asked->positions_size()))) return;
  if (asked->check_rights()) return check_rights_to_change(*call, *asked);
  GroupChange change{.group = asked->name(), .interrupts = true, .member = asked->remove_member()};
  if (asked->has_muted()) change.muted = asked->muted();
  for (const auto& part : asked->positions()) {
    const auto offset = native::to_offset(part.offset());
    if (!offset) return call->fail(offset.error());
    change.positions.push_back({part.topic(), PartitionIndex(part.partition()), *offset, LeaderEpoch(-1), {}});
  }
  if ((change.positions.empty() ? 0 : 1) + (change.member.empty() ? 0 : 1) + (change.muted ? 1 : 0) != 1)
    return call->fail(Errc::invalid_argument, "CHANGE_GROUP takes exactly one of positions, remove_member and muted");
  with_coordinator(std::move(call), asked->name(), [change = std::move(change)](NativeCallPtr on) mutable {
    GroupApi& groups = on->broker().groups();
    const CallerPtr caller = on->caller();
    groups.change(caller, std::move(change), [call = std::move(on)](const Result<void>& outcome) {
      if (!outcome) return call->fail(outcome.error());
      call->reply(FrameKind::done, native::pb::Done());
    });
  });
}

void handle_delete_group(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::DeleteGroup>();
  if (!asked) return;
  if (auto allowed = call->require({Resource::group, Operation::remove}, asked->name()); !allowed)
    return call->fail(allowed.error());
  // The group's offsets leave out a topic that the caller may not see. Its positions would stay without an error.
  for (const std::string& topic : asked->topics())
    for (const Right right : {Right{Resource::topic, Operation::read}, kSeeTopic})
      if (auto allowed = call->require(right, topic); !allowed) return call->fail(allowed.error(), topic);
  if (call->may_lack(kGroupsTopic)) return NativeCall::catch_up(std::move(call), &handle_delete_group);
  if (call->cluster().find(kGroupsTopic) == nullptr)
    return call->fail(Errc::unknown_group, fmt::format("group '{}' not found", asked->name()));
  GroupApi& groups = call->broker().groups();
  const CallerPtr caller = call->caller();
  if (asked->topics_size() != 0)
    return groups.offsets(caller, {asked->name(), std::nullopt},
                          [call = std::move(call), asked = *asked](const OffsetsReply& offsets) mutable {
                            remove_positions(std::move(call), asked, offsets);
                          });
  groups.remove(caller, {asked->name()}, [call = std::move(call)](const std::vector<Result<void>>& removed) {
    if (!removed.front()) return call->fail(removed.front().error());
    call->reply(FrameKind::done, native::pb::Done());
  });
}

}  // namespace sluice::broker
