#include "broker/core/groups/consumer_group.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "broker/core/groups/member_checks.h"

namespace sluice::broker {
namespace {

/// Of a member that has partitions to give up or to get.
constexpr Millis kStepInterval{500};
/// Sharing costs as much as there are members and partitions, and many members may come and go at the same time.
/// After it, the group waits for this time for each of them, so that the work stays below a percent of a core.
constexpr Nanos kShareEveryPerPart = std::chrono::microseconds(100), kShareEveryAtMost = std::chrono::seconds(1);

/// A member's connection is checked this often while its heartbeat is late.
constexpr Millis kCheckConnectionEvery{500};

/// A member that reconnects at once has this time to reach a new coordinator. It allows for two attempts that time out.
constexpr Millis kFindCoordinatorWithin{15'000};

/// The first members of a group come at about the same time.
constexpr std::int64_t kNewMs = 10'000;

Error stale_epoch(std::string_view member, std::int32_t now, std::int32_t given) {
  return {Errc::stale_member_epoch, fmt::format("member '{}' is at epoch {}, not {}", member, now, given)};
}
ConsumerBeatReply refused_beat(Error why, std::string member) {
  ConsumerBeatReply reply;
  reply.error = std::move(why);
  reply.member = std::move(member);
  return reply;
}

}  // namespace

ConsumerGroup::ConsumerGroup(std::string id, std::int64_t created_ms, GroupHost& host, const GroupLimits& limits)
    : id_(std::move(id)), host_(host), limits_(limits), created_ms_(created_ms) {}

ConsumerGroup::ConsumerGroup(std::string id, const StoredConsumerGroup& row, std::vector<StoredConsumer> members,
                             GroupHost& host, const GroupLimits& limits)
    : ConsumerGroup(std::move(id), row.created_ms, host, limits) {
  epoch_ = row.epoch;
  target_epoch_ = row.target_epoch;
  empty_ms_ = row.empty_ms;
  for (StoredConsumer& from : members) {
    Member& member = members_[from.id];
    static_cast<StoredConsumer&>(member) = std::move(from);
    if (member.instance) instances_[*member.instance] = member.id;
    for (const Partitions* const held : {&member.assigned, &member.revoking})
      for (const PartitionId& partition : *held) {
        owners_.emplace(partition, &member);
        member.since[partition] = member.epoch;
      }
    member.waits = !without(member.target, member.assigned).empty();
    if (!member.revoking.empty()) member.step_by = host_.now() + member.rebalance_timeout;
    if (member.reconnects && !member.is_classic()) member.reconnect_by = host_.now() + kFindCoordinatorWithin;
    next_session_ = std::min(next_session_, member.reconnect_by);
    heard(member);
  }
  // The topics are those of before until a heartbeat looks at them. That raises the epoch if they have changed.
}

ConsumerGroup::~ConsumerGroup() = default;

// ---- Members ----

Error ConsumerGroup::unknown(std::string_view member) const {
  return {Errc::unknown_member, fmt::format("'{}' is no member of group '{}', or not any more", member, id_)};
}

std::vector<std::string> ConsumerGroup::sorted(std::vector<std::string> names) {
  std::ranges::sort(names);
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

Result<ConsumerGroup::Member*> ConsumerGroup::find(const MemberName& name) {
  if (name.instance) {
    const auto at = instances_.find(*name.instance);
    if (at == instances_.end()) return fail(unknown(*name.instance));
    if (at->second != name.member)
      return fail(Errc::fenced_instance, fmt::format("another process has the place of instance '{}'", *name.instance));
  }
  const auto member = members_.find(name.member);
  if (member == members_.end()) return fail(unknown(name.member));
  return &member->second;
}

ConsumerGroup::Member& ConsumerGroup::add(std::string id, const std::optional<std::string>& instance) {
  Member& member = members_[id];
  member.id = std::move(id);
  member.instance = instance;
  member.is_new = true;
  if (instance) instances_[*instance] = member.id;
  raise_epoch();
  return member;
}

/// The next process of a static member takes its place, and its partitions.
ConsumerGroup::Member& ConsumerGroup::restart(Member& old, std::string id) {
  if (old.epoch != kLeavesForAWhile)
    note_member(host_, id_, old, old.connection.ended() ? MemberChange::disconnected : MemberChange::replaced);
  old.is_new = true;
  changed(old);  // under its old id, which is gone
  auto node = members_.extract(old.id);
  if (id.empty()) id = host_.new_member_id(*old.instance);
  node.key() = id;
  Member& member = members_.insert(std::move(node)).position->second;
  member.id = id;
  member.epoch = member.previous_epoch = kJoins;
  instances_[*member.instance] = id;
  return member;
}

void ConsumerGroup::remove(Member& member, MemberChange change) {
  // The history already has the end of a static member that has closed.
  if (member.epoch != kLeavesForAWhile || change == MemberChange::removed) note_member(host_, id_, member, change);
  release(member, united(member.assigned, member.revoking));
  if (member.instance) instances_.erase(*member.instance);
  changed(member);
  raise_epoch();
  topics_seen_ = 0;
  members_.erase(members_.find(member.id));
  if (!members_.empty()) return;
  empty_ms_ = host_.wall_ms();
  target_epoch_ = epoch_;  // there is nothing to assign
}

/// Changes since the partitions were shared the last time have one epoch together.
void ConsumerGroup::raise_epoch() {
  if (epoch_ == target_epoch_) ++epoch_;
  group_changed_ = true;
}

void ConsumerGroup::connected(Member& member, const ConnectionWatch& connection) {
  member.connection = connection;
  if (std::exchange(member.is_new, false)) note_member(host_, id_, member, MemberChange::joined);
}

void ConsumerGroup::heard(Member& member) {
  member.last_heard = host_.now();
  next_session_ = std::min({next_session_, SteadyTime(member.last_heard + member.session_timeout), member.step_by});
}

Result<ConsumerGroup::Member*> ConsumerGroup::join_by_beat(const ConsumerBeat& request) {
  const auto instance = request.name.instance ? instances_.find(*request.name.instance) : instances_.end();
  if (instance != instances_.end() && instance->second != request.name.member) {
    Member& old = members_.find(instance->second)->second;
    // A static member of the classic protocol never says that it leaves.
    if (old.epoch != kLeavesForAWhile && !request.takes_over && !old.is_classic())
      return fail(Errc::unreleased_instance,
                  fmt::format("a member with instance '{}' is still in group '{}'", *request.name.instance, id_));
    if (members_.contains(request.name.member))
      return fail(Errc::invalid_argument, fmt::format("another member has the id '{}'", request.name.member));
    return &restart(old, request.name.member);
  }
  if (const auto member = members_.find(request.name.member); member != members_.end()) {
    // It was fenced, or lost an answer. It owns nothing, and gets its partitions again.
    Member& again = member->second;
    again.is_new = again.epoch == kLeavesForAWhile;
    release(again, united(again.assigned, again.revoking));
    again.assigned.clear();
    again.revoking.clear();
    again.step_by = SteadyTime::max();
    again.epoch = again.previous_epoch = kJoins;
    return &again;
  }
  if (members_.size() >= limits_.most_members)
    return fail(Errc::group_full, fmt::format("group '{}' has {} members, and may have no more", id_, members_.size()));
  return &add(request.name.member.empty() ? host_.new_member_id(request.client_id) : request.name.member,
              request.name.instance);
}

Result<ConsumerGroup::Member*> ConsumerGroup::member_for(const ConsumerBeat& request) {
  if (request.epoch == kJoins) return join_by_beat(request);
  auto found = find(request.name);
  if (!found) return found;
  const Member& member = **found;
  // With the epoch before, the last answer was lost. The member goes on if it reads nothing that it lacks now.
  const bool lost_answer =
      request.epoch == member.previous_epoch && request.owned && without(*request.owned, member.assigned).empty();
  if (request.epoch == member.epoch || lost_answer) return found;
  return fail(Errc::fenced_member_epoch, fmt::format("member '{}' of group '{}' is at epoch {}, not {}: join again",
                                                     member.id, id_, member.epoch, request.epoch));
}

bool ConsumerGroup::has_room(const MemberName& name, std::size_t bytes) const {
  for (const auto& [id, member] : members_)
    if (id != name.member && (!name.instance || member.instance != name.instance))
      bytes += std::max(subscription_bytes(member.topics), subscription_bytes(member.protocols));
  return bytes <= limits_.most_row_bytes;
}

void ConsumerGroup::subscribe(Member& member, const ConsumerBeat& request) {
  StoredConsumer next = member;
  next.protocols.clear();
  next.session_timeout = limits_.consumer_session;
  if (!request.client_id.empty()) next.client_id = request.client_id;
  next.client_host = request.client_host;
  if (request.rack) next.rack = request.rack;
  if (request.rebalance_timeout > Millis(0)) next.rebalance_timeout = request.rebalance_timeout;
  if (request.topics) next.topics = sorted(*request.topics);
  if (request.expression) next.expression = *request.expression;
  if (request.assignor) next.assignor = *request.assignor;
  next.user = next.expression.empty() ? std::string() : request.user;
  next.reconnects = request.reconnects && request.connection.watches() && !member.instance;
  if (next == member) return;
  if (next.topics != member.topics || next.expression != member.expression || next.assignor != member.assignor ||
      next.user != member.user) {
    raise_epoch();
    topics_seen_ = 0;
  }
  static_cast<StoredConsumer&>(member) = std::move(next);
  changed(member);
}

ConsumerBeatReply ConsumerGroup::leave_by_beat(const ConsumerBeat& request) {
  auto found = find(request.name);
  if (!found) return refused_beat(found.error(), request.name.member);
  Member& member = **found;
  ConsumerBeatReply reply;
  reply.member = member.id;
  reply.epoch = request.epoch;
  if (request.epoch == kLeaves) {
    remove(member, MemberChange::left);
    return reply;
  }
  if (member.epoch != kLeavesForAWhile) note_member(host_, id_, member, MemberChange::closed);
  member.epoch = kLeavesForAWhile;  // its next process has until the end of its session
  heard(member);
  changed(member);
  return reply;
}

void ConsumerGroup::beat(ConsumerBeat request, Beaten done) {
  if (auto valid = check_request(request); !valid) return done(refused_beat(valid.error(), request.name.member));
  if (request.epoch < 0) {
    ConsumerBeatReply reply = leave_by_beat(request);
    return after_write([reply = std::move(reply), done = std::move(done)](const Result<void>& written) mutable {
      if (!written && !reply.error) reply.error = written.error();
      done(std::move(reply));
    });
  }
  if (request.owned) std::ranges::sort(*request.owned);
  if (request.topics && !has_room(request.name, subscription_bytes(*request.topics)))
    return done(refused_beat(subscriptions_too_large(id_, limits_), request.name.member));
  const auto found = member_for(request);
  if (!found) return done(refused_beat(found.error(), request.name.member));
  Member& member = **found;
  subscribe(member, request);
  connected(member, request.connection);
  look_at_topics();
  share_anew();
  const Partitions before = member.assigned;
  advance(member, request.owned);
  heard(member);
  ConsumerBeatReply reply;
  reply.member = member.id;
  reply.epoch = member.epoch;
  const bool steps = !member.revoking.empty() || member.waits || epoch_ != target_epoch_;
  reply.interval = steps ? kStepInterval : host_.beat_interval();
  reply.established = empty_ms_ >= 0 || created_ms_ + kNewMs <= host_.wall_ms();
  if (!member.instance) watch_connection(member, request.reconnects, reply.interval);
  // A client sends all fields after an error, because it may have missed an answer.
  const bool all_fields =
      request.rebalance_timeout > Millis(0) && (request.topics || request.expression) && request.owned;
  if (all_fields || request.epoch != member.epoch || member.assigned != before ||
      (request.owned && *request.owned != member.assigned))
    reply.assignment = member.assigned;
  if (!reply.assignment && changed_.empty() && !group_changed_) return done(std::move(reply));
  after_write([reply = std::move(reply), done = std::move(done)](const Result<void>& written) mutable {
    if (!written) reply.error = written.error();
    done(std::move(reply));
  });
}

// ---- Sharing ----

void ConsumerGroup::share_anew() {
  if (epoch_ == target_epoch_) return;
  const SteadyTime now = host_.now();
  std::size_t parts = members_.size();
  for (const auto& [name, topic] : topics_) parts += static_cast<std::size_t>(topic.partitions);
  const Nanos pause = std::min(kShareEveryAtMost, kShareEveryPerPart * static_cast<std::int64_t>(parts));
  if (shared_at_ && now < *shared_at_ + pause) return;
  shared_at_ = now;
  std::vector<AssignedTopic> topics;
  for (const auto& [name, topic] : topics_) topics.push_back({topic.id, topic.partitions});
  std::vector<AssignedMember> members;
  std::size_t for_ranges = 0, named = 0;
  for (const auto& [id, member] : members_) {
    members.push_back({member.instance ? std::string_view(*member.instance) : std::string_view(id), topics_of(member),
                       member.target});
    named += member.assignor.empty() ? 0 : 1;
    for_ranges += member.assignor == kRangeAssignor ? 1 : 0;
  }
  const auto shares = 2 * for_ranges > named ? assign_ranges(members, topics) : assign_uniformly(members, topics);
  std::size_t nth = 0;
  for (auto& [id, member] : members_) {
    const Partitions& target = shares[nth++];
    if (member.target == target) continue;
    member.target = target;
    changed(member);
  }
  target_epoch_ = epoch_;
  group_changed_ = true;
}

/// Takes a member as far towards its target as it can get now. `owned`: what it still reads, if it said so.
void ConsumerGroup::advance(Member& member, const std::optional<Partitions>& owned) {
  if (member.epoch == kLeavesForAWhile) return;
  if (!member.revoking.empty()) {
    if (!owned || !common(*owned, member.revoking).empty()) return;
    release(member, std::exchange(member.revoking, {}));
    member.step_by = SteadyTime::max();
    changed(member);
  }
  const Partitions lost = without(member.assigned, member.target);
  if (!lost.empty()) {
    member.assigned = common(member.assigned, member.target);
    changed(member);
    if (!owned || !common(*owned, lost).empty()) {
      member.revoking = lost;
      member.step_by = host_.now() + member.rebalance_timeout;
      return;
    }
    release(member, lost);
  }
  Partitions free;
  member.waits = false;
  for (const PartitionId& partition : without(member.target, member.assigned)) {
    if (owners_.contains(partition))
      member.waits = true;
    else
      free.push_back(partition);
  }
  if (free.empty() && member.epoch == target_epoch_) return;
  if (member.epoch != target_epoch_) member.previous_epoch = std::exchange(member.epoch, target_epoch_);
  give(member, free);
  member.assigned = united(member.assigned, free);
  changed(member);
}

void ConsumerGroup::give(Member& member, const Partitions& partitions) {
  for (const PartitionId& partition : partitions) {
    owners_.emplace(partition, &member);
    member.since[partition] = member.epoch;
  }
}

void ConsumerGroup::release(Member& member, const Partitions& partitions) {
  for (const PartitionId& partition : partitions) {
    const auto owner = owners_.find(partition);
    if (owner != owners_.end() && owner->second == &member) owners_.erase(owner);
    member.since.erase(partition);
  }
}

// ---- Positions ----

Result<void> ConsumerGroup::may_commit(const MemberName& name, std::int32_t epoch, const Partitions& partitions) {
  if (members_.empty() && epoch < 0) return {};
  auto found = find(name);
  if (!found) return fail(found.error());
  const Member& member = **found;
  if (epoch == member.epoch) return {};
  if (member.is_classic())
    return fail(Errc::illegal_generation, fmt::format("member '{}' is at generation {}", member.id, member.epoch));
  const auto held = [&](const PartitionId& partition) {
    const auto since = member.since.find(partition);
    return since != member.since.end() && since->second <= epoch && owners_.contains(partition) &&
           owners_.at(partition) == &member;
  };
  if (epoch > 0 && epoch < member.epoch && std::ranges::all_of(partitions, held)) return {};
  return fail(stale_epoch(member.id, member.epoch, epoch));
}

Result<void> ConsumerGroup::may_fetch(const MemberName& name, std::int32_t epoch) {
  const auto found = find(name);
  if (!found) return fail(found.error());
  if (epoch != (*found)->epoch) return fail(stale_epoch(name.member, (*found)->epoch, epoch));
  return {};
}

bool ConsumerGroup::assigns_to(std::string_view member) const {
  const auto found = members_.find(member);
  return found != members_.end() && !found->second.is_classic();
}

// ---- Time ----

void ConsumerGroup::watch_connection(Member& member, bool reconnects, Millis interval) {
  member.reconnect_by = SteadyTime::max();
  member.check_at = reconnects && member.connection.watches()
                        ? SteadyTime(host_.now() + interval + kCheckConnectionEvery)
                        : SteadyTime::max();
  next_session_ = std::min(next_session_, member.check_at);
}

void ConsumerGroup::on_time() {
  const SteadyTime now = host_.now();
  if (now < next_session_) return;
  next_session_ = SteadyTime::max();
  std::vector<std::string> gone;
  for (auto& [id, member] : members_) {
    if (member.check_at <= now) {
      member.check_at = now + kCheckConnectionEvery;
      if (member.connection.ended())
        member.reconnect_by = std::min<SteadyTime>(member.reconnect_by, now + limits_.reconnect);
    }
    const auto end =
        std::min<SteadyTime>({member.last_heard + member.session_timeout, member.step_by, member.reconnect_by});
    if (end <= now)
      gone.push_back(id);
    else
      next_session_ = std::min({next_session_, end, member.check_at});
  }
  for (const std::string& id : gone) {
    Member& member = members_.find(id)->second;
    const MemberChange late = member.step_by <= now ? MemberChange::too_slow : MemberChange::timed_out;
    remove(member, member.connection.ended() ? MemberChange::disconnected : late);
  }
  if (!gone.empty()) after_write([](const Result<void>&) {});
}

// ---- Records ----

void ConsumerGroup::after_write(UniqueFunction<void(Result<void>)> then) {
  std::vector<MembersRow> rows = with_next_;
  for (const std::string& id : changed_) {
    const auto member = members_.find(id);
    rows.push_back({consumer_key(id_, id),
                    member == members_.end() ? std::nullopt : std::optional(encode_consumer(member->second))});
  }
  if (group_changed_)
    rows.push_back({consumer_group_key(id_), encode_consumer_group({epoch_, target_epoch_, empty_ms_, created_ms_})});
  group_changed_ = false;
  if (!rows.empty()) {
    ++writes_;
    host_.write(id_, std::move(rows),
                [this, alive = std::weak_ptr(alive_), ids = std::exchange(changed_, {})](const Result<void>& written) {
                  if (alive.expired()) return;
                  --writes_;
                  if (written) {
                    with_next_.clear();
                  } else {  // the next change writes all of it again
                    changed_.insert(ids.begin(), ids.end());
                    for (const auto& [id, member] : members_) changed(member);
                    group_changed_ = true;
                  }
                  if (writes_ > 0 && written) return;
                  for (auto& waiting : std::exchange(waiting_, {})) waiting(written);
                });
  }
  if (writes_ == 0) return then({});
  waiting_.push_back(std::move(then));
}

void ConsumerGroup::write_all(std::vector<MembersRow> with) {
  for (const auto& [id, member] : members_) changed(member);
  group_changed_ = true;
  with_next_ = std::move(with);
  after_write([](const Result<void>&) {});
}

std::vector<MembersRow> ConsumerGroup::tombstones() const {
  std::vector<MembersRow> rows{{consumer_group_key(id_), std::nullopt}};
  for (const auto& [id, member] : members_) rows.push_back({consumer_key(id_, id), std::nullopt});
  return rows;
}

void ConsumerGroup::stop(const Error& why) {
  for (auto& waiting : std::exchange(waiting_, {})) waiting(fail(why));
}

}  // namespace sluice::broker
