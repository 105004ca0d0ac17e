#include "broker/service/groups/group_coordinator.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/cluster/levels.h"
#include "broker/core/groups/consumer_protocol.h"
#include "broker/core/groups/member_checks.h"
#include "broker/service/groups/share_groups.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

Error no_members(std::string_view group) {
  return {Errc::unknown_member, fmt::format("group '{}' has no members", group)};
}

}  // namespace

Error GroupCoordinator::no_group(std::string_view group) {
  return {Errc::unknown_group, fmt::format("group '{}' not found", group)};
}

std::size_t GroupsOfShard::offsets() const {
  std::size_t sum = 0;
  for (const LatestRecords* const each : records) sum += each->size() + each->pending().size();
  return sum;
}
std::size_t GroupsOfShard::offset_bytes() const {
  std::size_t sum = 0;
  for (const LatestRecords* const each : records) sum += each->memory_bytes();
  return sum;
}

/// Positions may take half of this, so they never keep members out.
Result<void> GroupsOfShard::check_memory_for_members() const {
  if (offset_bytes() < 2 * options.most_offset_bytes / context.shard_count) return {};
  note_limit("new members of consumer groups");
  return fail(Errc::group_full, "the node has no memory for more groups: delete groups that nobody needs");
}

void GroupsOfShard::note_limit(std::string_view refused) const {
  context.stats.reached_limit = {refused, "stop and delete the groups that nobody needs; `sluice group list` shows all",
                                 context.clock.steady()};
}

bool GroupCoordinator::Group::reads(std::string_view topic) const {
  if (consumer) return consumer->reads(topic);
  return std::ranges::any_of(classic->subscriptions(), [&](std::string_view metadata) {
    const auto subscription = parse_subscription(metadata);
    return !subscription || std::ranges::find(subscription->topics, topic) != subscription->topics.end();
  });
}

bool GroupCoordinator::Group::lets_expire() const {
  if (consumer) return consumer->state_name() == "Stable";
  return classic->state() == ClassicGroup::State::stable && classic->protocol_type() == kConsumers;
}

GroupCoordinator::GroupCoordinator(GroupsOfShard& shard, Replica& replica, const Partition& partition)
    : shard_(shard),
      raft_group_(replica.group()),
      records_(partition.latest),
      writer_(shard.context, replica, partition.state.id()),
      senders_(partition.state.end_offset() == Offset(0) ? SteadyTime::min() : shard.context.clock.steady()),
      losses_(std::make_shared<GroupLosses>(shard.context,
                                            [this](const std::string& group, std::optional<std::string> value) {
                                              store_losses(group, std::move(value));
                                            })),
      deadlines_(
          shard.context.clock,
          [this](const Deadline& deadline) {
            const auto at = groups_.find(deadline.group);
            return at != groups_.end() && at->second.due == deadline.due;
          },
          [this](const Deadline& deadline) {
            Group& group = groups_.find(deadline.group)->second;
            group.due = SteadyTime::max();
            const std::size_t members = group.member_count();
            if (group.classic)
              group.classic->on_time();
            else
              group.consumer->on_time();
            if (group.member_count() < members)
              log_info("group {:?}: {} of {} members did not answer in time and are removed", deadline.group,
                       members - group.member_count(), members);
            touch(deadline.group);
          }) {
  shard_.records.push_back(records_.get());
  shares_ = std::make_unique<ShareGroups>(shard_, host(), *records_,
                                          [this](std::string_view name) { return has_name(name); });
  load();
  load_recent_commits();
}

GroupCoordinator::~GroupCoordinator() {
  while (!groups_.empty()) forget(groups_.begin());
  std::erase(shard_.records, records_.get());
}

void GroupCoordinator::load() {
  std::vector<std::string> with_members;
  records_->for_each(group_prefix(), "", [&](std::string_view key, const LatestRecord& record) {
    const auto row = decode_group(record.value);
    if (row && !row->members.empty()) with_members.emplace_back(parse_group_key(key).value_or(""));
    return true;
  });
  records_->for_each(consumer_groups_prefix(), "", [&](std::string_view key, const LatestRecord&) {
    with_members.push_back(parse_consumer_group_key(key).value_or(""));
    return true;
  });
  for (const std::string& group : with_members) find(group);
  records_->for_each(all_losses_prefix(), "", [this](std::string_view key, const LatestRecord& record) {
    if (const auto group = parse_losses_key(key)) losses_->restore(*group, record.value);
    return true;
  });
}

void GroupCoordinator::stop(const Error& why) {
  stopped_ = true;
  for (auto& [id, group] : groups_) {
    if (group.classic)
      group.classic->stop(why);
    else
      group.consumer->stop(why);
  }
  writer_.stop(why);
}

// ---- Groups ----

GroupCoordinator::Group* GroupCoordinator::find(std::string_view group) {
  if (const auto at = groups_.find(group); at != groups_.end()) return &at->second;
  Group found;
  if (const auto record = records_->find(group_key(group))) {
    const auto row = decode_group(record->value);
    if (row)
      found.classic = std::make_unique<ClassicGroup>(std::string(group), *row, host(), shard_.options.limits);
    else
      log_error("group '{}' can't be read and begins anew: {}", group, row.error().message);
  } else {
    found.consumer = load_consumer_group(group);
  }
  if (!found.classic && !found.consumer) return nullptr;
  ++shard_.groups;
  Group& made = groups_[std::string(group)] = std::move(found);
  touch(group);
  return &made;
}

bool GroupCoordinator::has_name(std::string_view group) {
  const auto is_its_position = [prefix = offset_prefix(group)](std::string_view key) {
    return key.starts_with(prefix);
  };
  return find(group) != nullptr || has_offsets(group) || std::ranges::any_of(writer_.pending_keys(), is_its_position);
}

std::unique_ptr<ConsumerGroup> GroupCoordinator::load_consumer_group(std::string_view group) {
  const auto record = records_->find(consumer_group_key(group));
  if (!record) return nullptr;
  const auto row = decode_consumer_group(record->value);
  std::vector<StoredConsumer> members;
  std::optional<Error> damaged;
  records_->for_each(consumer_prefix(group), "", [&](std::string_view key, const LatestRecord& each) {
    auto member = decode_consumer(key, each.value);
    if (member)
      members.push_back(std::move(*member));
    else
      damaged = member.error();
    return true;
  });
  if (!row) damaged = row.error();
  if (damaged) log_error("group '{}' can't be read as a whole: {}", group, damaged->message);
  return std::make_unique<ConsumerGroup>(std::string(group), row ? *row : StoredConsumerGroup{}, std::move(members),
                                         host(), shard_.options.limits);
}

Result<GroupCoordinator::Group*> GroupCoordinator::add(const std::string& group) {
  if (shard_.groups >= shard_.options.most_groups / shard_.context.shard_count) {
    shard_.note_limit("new consumer groups");
    return fail(Errc::group_full,
                fmt::format("the node has {} groups with members, and may have no more", shard_.options.most_groups));
  }
  if (auto room = shard_.check_memory_for_members(); !room) return fail(room.error());
  ++shard_.groups;
  return &groups_[group];
}

void GroupCoordinator::forget(Groups::iterator group) {
  --shard_.groups;
  shard_.consumers -= group->second.consumers;
  groups_.erase(group);
}

void GroupCoordinator::to_new_protocol(const std::string& id, Group& group) {
  const std::unique_ptr<ClassicGroup> classic = std::move(group.classic);
  group.consumer = ConsumerGroup::converted(*classic, host(), shard_.options.limits);
  classic->stop({Errc::rebalance_in_progress, "the broker assigns the partitions from now on: join again"});
  group.consumer->write_all({{group_key(id), std::nullopt}});
}

void GroupCoordinator::to_classic(const std::string& id, Group& group) {
  const std::unique_ptr<ConsumerGroup> consumer = std::move(group.consumer);
  const StoredGroup row = consumer->as_classic();
  group.classic = std::make_unique<ClassicGroup>(id, row, host(), shard_.options.limits);
  shard_.consumers -= std::exchange(group.consumers, 0);
  std::vector<MembersRow> rows = consumer->tombstones();
  rows.push_back({group_key(id), encode_group(row)});
  write(id, std::move(rows), [](const Result<void>&) {});
}

void GroupCoordinator::touch(std::string_view group) {
  const auto at = groups_.find(group);
  if (at == groups_.end()) return;
  Group& touched = at->second;
  if (touched.consumer && touched.consumer->may_become_classic()) to_classic(at->first, touched);
  if (touched.consumer) {
    shard_.consumers -= touched.consumers;
    touched.consumers = touched.consumer->new_member_count();
    shard_.consumers += touched.consumers;
  }
  const SteadyTime next = touched.classic ? touched.classic->next_deadline() : touched.consumer->next_deadline();
  if (next >= touched.due) return;
  touched.due = next;
  deadlines_.add(shard_.time.on_clock(next), {at->first, next});
}

std::string GroupCoordinator::new_member_id(std::string_view beginning) {
  const std::uint64_t high = shard_.context.random.next(), low = shard_.context.random.next();
  return fmt::format("{}-{:08x}-{:04x}-{:04x}-{:04x}-{:012x}", beginning.substr(0, kMostClientName), high >> 32,
                     (high >> 16) & 0xffff, high & 0xffff, low >> 48, low & 0xffff'ffff'ffff);
}

/// The rate of heartbeats does not grow with the members.
Millis GroupCoordinator::beat_interval() const {
  return std::clamp(Millis(2 * shard_.consumers), shard_.options.least_beat_interval,
                    shard_.options.most_beat_interval);
}

bool GroupCoordinator::stores_warnings() const {
  return shard_.context.nodes == nullptr || shard_.context.view.level() >= kLevelOfGroupWarnings;
}

void GroupCoordinator::write(std::string_view group, std::vector<MembersRow> rows,
                             UniqueFunction<void(Result<void>)> done) {
  if (stopped_)
    return shard_.context.defer(
        [done = std::move(done)]() mutable { done(fail(Errc::not_leader, "the group has another coordinator")); });
  if (const auto at = groups_.find(group); at != groups_.end()) ++at->second.writes;
  std::vector<CoordinatorRow> records;
  const bool notes_failure = history_.ends_with_failure(group) && stores_warnings();
  for (MembersRow& row : rows) {
    const bool is_marked =
        notes_failure && row.value && (row.key == group_key(group) || row.key == consumer_group_key(group));
    records.push_back({std::move(row.key), std::move(row.value)});
    if (is_marked) records.back().headers = failure_headers();
  }
  writer_.write(RowWriter::Kind::group, std::move(records),
                [this, id = std::string(group), done = std::move(done)](Result<void> written) mutable {
                  done(std::move(written));
                  const auto at = groups_.find(id);
                  if (at == groups_.end()) return;
                  if (at->second.writes > 0) --at->second.writes;
                  touch(id);
                });
}

// ---- Members ----

void GroupCoordinator::note(std::string_view group, MemberEvent event) {
  std::size_t disconnected = 0;
  if (const auto at = groups_.find(group); at != groups_.end() && event.change == MemberChange::joined)
    disconnected =
        at->second.classic ? at->second.classic->disconnected_count() : at->second.consumer->disconnected_count();
  if (event.change == MemberChange::joined) expelled_.erase(std::string(group));
  history_.add(group, std::move(event), disconnected);
}

void GroupCoordinator::join(const std::string& group, JoinRequest request, UniqueFunction<void(JoinReply)> done) {
  const auto refuse = [&](Error why) {
    JoinReply refusal;
    refusal.member = request.name.member;
    refusal.error = std::move(why);
    done(std::move(refusal));
  };
  if (auto valid = check_request(request, shard_.options.limits); !valid) return refuse(valid.error());
  if (auto taken = shares_->refusal(group, Errc::inconsistent_protocol)) return refuse(*taken);
  Group* there = find(group);
  if (there == nullptr) {
    if (!request.name.member.empty()) return refuse(no_members(group));
    const auto added = add(group);
    if (!added) return refuse(added.error());
    there = *added;
    there->classic = std::make_unique<ClassicGroup>(group, host(), shard_.options.limits);
  }
  if (there->consumer && there->consumer->member_count() == 0 && !there->consumer->writing()) to_classic(group, *there);
  if (there->classic)
    there->classic->join(std::move(request), std::move(done));
  else
    there->consumer->join(std::move(request), std::move(done));
  touch(group);
}

void GroupCoordinator::sync(const std::string& group, SyncRequest request, UniqueFunction<void(SyncReply)> done) {
  Group* const there = find(group);
  if (there == nullptr) return done({no_members(group), std::nullopt, std::nullopt, {}});
  if (there->classic)
    there->classic->sync(std::move(request), std::move(done));
  else
    there->consumer->sync(request, std::move(done));
  touch(group);
}

Result<void> GroupCoordinator::heartbeat(const std::string& group, const MemberName& member, std::int32_t generation,
                                         const ConnectionWatch& connection) {
  Group* const there = find(group);
  if (there == nullptr) return fail(no_members(group));
  if (there->classic) return there->classic->heartbeat(member, generation, connection);
  auto heard = there->consumer->heartbeat(member, generation, connection);
  touch(group);
  return heard;
}

std::vector<Result<void>> GroupCoordinator::leave(const std::string& group, const std::vector<MemberName>& members) {
  Group* const there = find(group);
  if (there == nullptr) return std::vector<Result<void>>(members.size(), fail(no_members(group)));
  auto results = there->classic ? there->classic->leave(members) : there->consumer->leave(members);
  touch(group);
  return results;
}

void GroupCoordinator::beat(const std::string& group, ConsumerBeat request,
                            UniqueFunction<void(ConsumerBeatReply)> done) {
  const auto refuse = [&](Error why) {
    ConsumerBeatReply refusal;
    refusal.member = request.name.member;
    refusal.error = std::move(why);
    done(std::move(refusal));
  };
  if (auto valid = check_request(request); !valid) return refuse(valid.error());
  if (auto taken = shares_->refusal(group)) return refuse(*taken);
  Group* there = find(group);
  // Clients survive this error, and join again. They end with the one that Kafka has for a group that is gone.
  if ((there == nullptr || there->classic) && request.epoch != kJoins) return refuse(no_members(group));
  if (there == nullptr) {
    const auto added = add(group);
    if (!added) return refuse(added.error());
    there = *added;
    there->consumer =
        std::make_unique<ConsumerGroup>(group, has_offsets(group) ? 0 : wall_ms(), host(), shard_.options.limits);
  } else if (there->classic) {
    if (there->classic->member_count() > 0 && !ConsumerGroup::converted(*there->classic, host(), shard_.options.limits))
      return refuse(
          {Errc::unknown_group, fmt::format("group '{}' has members that assign its partitions in a way which "
                                            "the broker can't read",
                                            group)});
    to_new_protocol(group, *there);
  }
  there->consumer->beat(std::move(request), std::move(done));
  touch(group);
}

}  // namespace sluice::broker
