#include "broker/service/groups/group_service.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "broker/api/new_topics.h"
#include "broker/core/cluster/spread.h"
#include "broker/core/topics/coordinator_topics.h"
#include "broker/service/cluster/leaders.h"
#include "broker/service/gather.h"
#include "broker/service/groups/share_groups.h"
#include "broker/service/records/verification.h"
#include "broker/shard/shard.h"
#include "protocol/base/utf8.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostGroupId = 1'024;
constexpr Nanos kExpireEvery = std::chrono::minutes(10);
constexpr Millis kMostWaitForList{30'000}, kMostWaitForLags{2'000};

Result<void> check_group_id(std::string_view group) {
  if (group.size() > kMostGroupId || !is_utf8(group))
    return fail(Errc::invalid_group, fmt::format("a group's name is UTF-8 text of up to {} bytes", kMostGroupId));
  return {};
}

PartitionId partition_of(PartitionIndex index) { return {*coordinator_topic_id(kGroupsTopic), index}; }

/// The answers of one request's groups, in their order.
template <class Answer>
struct All {
  All(std::size_t count, UniqueFunction<void(std::vector<Answer>)> finished)
      : answers(count), left(count), done(std::move(finished)) {}
  void take(std::size_t nth, Answer answer) {
    answers[nth] = std::move(answer);
    if (--left == 0) done(std::move(answers));
  }
  std::vector<Answer> answers;
  std::size_t left;
  UniqueFunction<void(std::vector<Answer>)> done;
};

}  // namespace

GroupService::GroupService(ServiceContext& context, const GroupOptions& options)
    : context_(context),
      options_(options),
      time_(context.clock),
      shard_{context, options_, time_},
      lookup_(context, kGroupsTopic, "group", check_group_id) {
  context.offer(*this);
}

GroupService::~GroupService() {
  if (expiry_timer_ != 0) context_.clock.cancel(expiry_timer_);
}

// ---- The way to a coordinator ----

template <class Answer>
Answer GroupService::refusal(const Error& why) {
  if constexpr (std::is_same_v<Answer, Result<void>>) {
    return fail(why);
  } else {
    Answer answer;
    answer.error = why;
    return answer;
  }
}

template <class Answer, class Work>
void GroupService::ask_partition(PartitionIndex partition, Work work, UniqueFunction<void(Answer)> done) {
  const auto route = context_.route({std::string(kGroupsTopic), {}}, partition);
  if (!route) {
    // Without the topic there is no coordinator either. The client looks for one, which makes the topic.
    Error why{route.error().code == Errc::not_ready ? Errc::not_ready : Errc::not_leader, route.error().message};
    return context_.defer(
        [why = std::move(why), done = std::move(done)]() mutable { done(refusal<Answer>(std::move(why))); });
  }
  context_.post_to<GroupService>(route->shard, [partition, origin = context_.id, work = std::move(work),
                                                done = std::move(done)](GroupService& there) mutable {
    UniqueFunction<void(Answer)> answer = [&there, origin, done = std::move(done)](Answer told) mutable {
      there.context_.post(
          origin, [told = std::move(told), done = std::move(done)](ServiceContext&) mutable { done(std::move(told)); });
    };
    const auto found = there.coordinator(partition);
    if (!found) return answer(refusal<Answer>(found.error()));
    work(**found, std::move(answer));
  });
}

template <class Answer, class Work>
void GroupService::ask(std::string_view group, Work work, UniqueFunction<void(Answer)> done) {
  if (auto valid = check_group_id(group); !valid)
    return context_.defer(
        [why = valid.error(), done = std::move(done)]() mutable { done(refusal<Answer>(std::move(why))); });
  ask_partition<Answer>(coordinator_partition(group), std::move(work), std::move(done));
}

template <class Answer, class Work>
void GroupService::ask_as_member(std::string_view group, Work work, UniqueFunction<void(Answer)> done) {
  if (!group.empty()) return ask<Answer>(group, std::move(work), std::move(done));
  context_.defer([done = std::move(done)]() mutable {
    done(refusal<Answer>({Errc::invalid_group, "the group has no name (group.id)"}));
  });
}

Result<GroupCoordinator*> GroupService::coordinator(PartitionIndex index) {
  if (context_.draining) return fail(Errc::shutting_down, "the node shuts down");
  if (const auto at = coordinators_.find(index); at != coordinators_.end()) return at->second.get();
  for (const auto& replica : context_.shard->replicas()) {
    const Partition* const partition = replica->find(partition_of(index));
    if (partition == nullptr || !replica->log().leads()) continue;
    if (!replica->ready()) return fail(Errc::not_ready, "the groups are being read; retry");
    time_.start();
    arm_expiry();
    auto& made = coordinators_[index] = std::make_unique<GroupCoordinator>(shard_, *replica, *partition);
    return made.get();
  }
  return fail(Errc::not_leader, fmt::format("partition {} of {} is not led here", index.value, kGroupsTopic));
}

void GroupService::leadership_changed(RaftGroupId group, bool ready) {
  const std::weak_ptr alive = alive_;
  context_.defer([this, alive, group, ready] {
    if (alive.expired()) return;
    std::erase_if(coordinators_, [&](auto& coordinator) {
      if (coordinator.second->raft_group() != group) return false;
      coordinator.second->stop({Errc::not_leader, "the group has another coordinator"});
      return true;
    });
    if (ready) load(group);
  });
}

/// The groups with members, a partition at a time.
void GroupService::load(RaftGroupId group) {
  const Replica* const replica = context_.shard->replica(group);
  if (replica == nullptr || context_.draining) return;
  for (std::int32_t index = 0; index < kCoordinatorPartitions; ++index) {
    if (replica->partitions().find(partition_of(PartitionIndex(index))) == replica->partitions().end()) continue;
    context_.defer([this, alive = std::weak_ptr(alive_), index] {
      if (!alive.expired()) (void)coordinator(PartitionIndex(index));
    });
  }
  context_.defer([this, alive = std::weak_ptr(alive_)] {
    if (alive.expired()) return;
    for (const auto& [name, topic] : context_.view.topics())
      if (!topic.growing.empty()) topic_changed(name);
  });
}

/// The positions are written while the partitions are being made, so before a client can see them.
void GroupService::topic_changed(std::string_view name) {
  const TopicInfo* const topic = context_.view.find(name);
  if (topic == nullptr || topic->growing.empty()) return;
  for (const auto& entry : coordinators_)
    context_.defer([this, alive = std::weak_ptr(alive_), index = entry.first, name = topic->name,
                    first = topic->partitions.size(), count = topic->growing.size()] {
      if (alive.expired()) return;
      if (const auto found = coordinator(index)) (*found)->start_new_partitions(name, first, count);
    });
}

void GroupService::drain() {
  for (auto& [index, coordinator] : coordinators_)
    coordinator->stop({Errc::shutting_down, "the node shuts down; look for the coordinator again"});
}

void GroupService::arm_expiry() {
  if (expiry_timer_ != 0) return;
  expiry_timer_ = context_.clock.call_after(kExpireEvery, [this] {
    expiry_timer_ = 0;
    // A node that lags would take the positions in a new topic for those of a deleted one.
    catch_up_view(context_, [this, alive = std::weak_ptr(alive_)](const Result<void>& newest) {
      if (newest && !alive.expired()) expire(PartitionIndex(0));
    });
    arm_expiry();
  });
}

/// Looks through the coordinators from this one on, a few records a step.
void GroupService::expire(PartitionIndex from) {
  const auto at = coordinators_.lower_bound(from);
  if (at == coordinators_.end() || context_.draining || context_.is_time_disputed() || context_.options.is_drill)
    return;
  const PartitionIndex next = at->second->expire_some() ? at->first : at->first.next();
  context_.defer([this, alive = std::weak_ptr(alive_), next] {
    if (!alive.expired()) expire(next);
  });
}

// ---- Coordinators ----

void GroupService::find_coordinators(const CallerPtr&, std::vector<std::string> groups, Millis timeout,
                                     UniqueFunction<void(std::vector<Result<void>>)> done) {
  lookup_.find(std::move(groups), timeout, std::move(done));
}

// ---- Requests ----

void GroupService::join(const CallerPtr&, std::string group, JoinRequest request,
                        UniqueFunction<void(JoinReply)> done) {
  ask_as_member<JoinReply>(
      group,
      [group, request = std::move(request)](GroupCoordinator& there, UniqueFunction<void(JoinReply)> answer) mutable {
        there.join(group, std::move(request), std::move(answer));
      },
      std::move(done));
}

void GroupService::sync(const CallerPtr&, std::string group, SyncRequest request,
                        UniqueFunction<void(SyncReply)> done) {
  ask_as_member<SyncReply>(
      group,
      [group, request = std::move(request)](GroupCoordinator& there, UniqueFunction<void(SyncReply)> answer) mutable {
        there.sync(group, std::move(request), std::move(answer));
      },
      std::move(done));
}

void GroupService::heartbeat(const CallerPtr& caller, std::string group, MemberName member, std::int32_t generation,
                             UniqueFunction<void(Result<void>)> done) {
  ask_as_member<Result<void>>(
      group,
      [group, member = std::move(member), generation, connection = ConnectionWatch(caller->connection)](
          GroupCoordinator& there, UniqueFunction<void(Result<void>)> answer) {
        answer(there.heartbeat(group, member, generation, connection));
      },
      std::move(done));
}

void GroupService::leave(const CallerPtr&, std::string group, std::vector<MemberName> members,
                         UniqueFunction<void(std::vector<Result<void>>)> done) {
  struct Left {
    std::optional<Error> error;
    std::vector<Result<void>> results;
  };
  const std::size_t count = members.size();
  ask_as_member<Left>(
      group,
      [group, members = std::move(members)](GroupCoordinator& there, UniqueFunction<void(Left)> answer) {
        answer({std::nullopt, there.leave(group, members)});
      },
      [count, done = std::move(done)](Left left) mutable {
        if (left.error) left.results.assign(count, fail(*left.error));
        done(std::move(left.results));
      });
}

void GroupService::beat(const CallerPtr&, std::string group, ConsumerBeat request,
                        UniqueFunction<void(ConsumerBeatReply)> done) {
  ask_as_member<ConsumerBeatReply>(
      group,
      [group, request = std::move(request)](GroupCoordinator& there,
                                            UniqueFunction<void(ConsumerBeatReply)> answer) mutable {
        there.beat(group, std::move(request), std::move(answer));
      },
      std::move(done));
}

/// The group checks the member after the verification. Otherwise a new owner could read the old position in between.
void GroupService::commit(const CallerPtr& caller, CommitRequest request, UniqueFunction<void(CommitReply)> done) {
  if (!request.transaction || !check_group_id(request.group) || context_.view.find(kGroupsTopic) == nullptr)
    return commit_verified(caller, std::move(request), {}, std::move(done));
  const TransactionWriter writer = *request.transaction;
  const PartitionId partition = partition_of(coordinator_partition(request.group));
  verify_partitions(context_, writer, {partition},
                    [this, caller, request = std::move(request),
                     done = std::move(done)](const std::vector<Result<Verification>>& results) mutable {
                      if (!results.front()) return done(refusal<CommitReply>(results.front().error()));
                      commit_verified(caller, std::move(request), *results.front(), std::move(done));
                    });
}

void GroupService::commit_verified(const CallerPtr& caller, CommitRequest request, Verification verified,
                                   UniqueFunction<void(CommitReply)> done) {
  const std::string group = request.group;
  ask<CommitReply>(
      group,
      [caller, verified, request = std::move(request)](GroupCoordinator& there,
                                                       UniqueFunction<void(CommitReply)> answer) mutable {
        if (request.transaction) return there.commit_in_transaction(*caller, request, verified, std::move(answer));
        there.commit(request, std::move(answer), caller->client_id, ConnectionWatch(caller->connection));
      },
      std::move(done));
}

/// A coordinator hides the positions of topics that it does not know, and a consumer without a position may skip records.
void GroupService::offsets(const CallerPtr&, OffsetsRequest request, UniqueFunction<void(OffsetsReply)> done) {
  const ClusterView& view = context_.view;
  const auto is_unknown = [&](const OffsetsRequest::Part& part) { return view.find(part.topic) == nullptr; };
  const bool needs_proof =
      request.parts && view.node_rows().size() > 1 && std::ranges::any_of(*request.parts, is_unknown);
  const bool waits = needs_proof || can_catch_up(view, context_.options.node);
  auto read = [this, needs_proof, request = std::move(request),
               done = std::move(done)](const Result<void>& newest) mutable {
    if (needs_proof && !newest) return done(refusal<OffsetsReply>({Errc::not_ready, newest.error().message}));
    const std::string group = request.group;
    ask<OffsetsReply>(
        group,
        [asked = std::move(request)](GroupCoordinator& there, UniqueFunction<void(OffsetsReply)> answer) {
          answer(there.offsets(asked));
        },
        std::move(done));
  };
  if (waits) return catch_up_view(context_, std::move(read));
  read(Result<void>());
}

void GroupService::list_kind(bool shares, UniqueFunction<void(GroupList)> done) {
  if (context_.view.find(kGroupsTopic) == nullptr)
    return context_.defer([done = std::move(done)]() mutable { done({}); });
  auto gather = Gather<GroupList>::begin(context_.clock, kCoordinatorPartitions, kMostWaitForList,
                                         [alone = context_.view.node_rows().size() < 2 || context_.draining,
                                          done = std::move(done)](std::vector<GroupList> parts) mutable {
                                           GroupList all;
                                           for (GroupList& part : parts) {
                                             // Each node lists the groups that it coordinates.
                                             if (part.error && (alone || part.error->code != Errc::not_leader))
                                               all.error = part.error;
                                             std::ranges::move(part.groups, std::back_inserter(all.groups));
                                           }
                                           done(std::move(all));
                                         });
  for (std::int32_t index = 0; index < kCoordinatorPartitions; ++index)
    ask_partition<GroupList>(
        PartitionIndex(index),
        [shares](GroupCoordinator& there, UniqueFunction<void(GroupList)> answer) {
          answer({std::nullopt, shares ? there.shares().list() : there.list()});
        },
        [gather, index](GroupList part) { gather->take(static_cast<std::size_t>(index), std::move(part)); });
}

void GroupService::lags(UniqueFunction<void(GroupLags)> done) {
  if (context_.view.find(kGroupsTopic) == nullptr)
    return context_.defer([done = std::move(done)]() mutable { done({}); });
  auto gather = Gather<GroupLags>::begin(
      context_.clock, kCoordinatorPartitions, kMostWaitForLags,
      [this, alive = std::weak_ptr(alive_), done = std::move(done)](std::vector<GroupLags> parts) mutable {
        if (alive.expired()) return;
        GroupLags all;
        for (GroupLags& part : parts) all.add(std::move(part));
        waiting_times_.correct(std::move(all), std::move(done));
      });
  auto compare = [this, alive = std::weak_ptr(alive_), gather](const std::shared_ptr<const LogRanges>& ranges) {
    if (alive.expired()) return;
    for (std::int32_t index = 0; index < kCoordinatorPartitions; ++index)
      ask_partition<GroupLags>(
          PartitionIndex(index),
          [ranges](GroupCoordinator& there, UniqueFunction<void(GroupLags)> answer) { answer(there.lags(*ranges)); },
          [gather, index](GroupLags part) { gather->take(static_cast<std::size_t>(index), std::move(part)); });
  };
  if (!has_spread_groups(context_.view)) return collect_log_ranges(context_, std::nullopt, std::move(compare));
  // Other nodes have to tell the ranges, so this one asks only for the topics of its own groups.
  const auto topics =
      Gather<TopicsRead>::begin(context_.clock, kCoordinatorPartitions, kMostWaitForLags,
                                [this, alive = std::weak_ptr(alive_), compare](std::vector<TopicsRead> parts) {
                                  std::set<std::string> names;
                                  for (TopicsRead& part : parts) names.merge(part.names);
                                  if (!alive.expired()) collect_log_ranges(context_, std::move(names), compare);
                                });
  for (std::int32_t index = 0; index < kCoordinatorPartitions; ++index)
    ask_partition<TopicsRead>(
        PartitionIndex(index),
        [](GroupCoordinator& there, UniqueFunction<void(TopicsRead)> answer) { answer(there.topics_read()); },
        [topics, index](TopicsRead part) { topics->take(static_cast<std::size_t>(index), std::move(part)); });
}

void GroupService::standings(PartitionIndex partition, std::string only, UniqueFunction<void(GroupStandings)> done) {
  ask_partition<GroupStandings>(
      partition,
      [only = std::move(only)](GroupCoordinator& there, UniqueFunction<void(GroupStandings)> answer) {
        answer({std::nullopt, there.standings(only)});
      },
      std::move(done));
}

template <class Description, class Describe>
void GroupService::describe_each(std::vector<std::string> groups, Describe describe,
                                 UniqueFunction<void(std::vector<Description>)> done) {
  if (groups.empty()) return context_.defer([done = std::move(done)]() mutable { done({}); });
  const auto all = std::make_shared<All<Description>>(groups.size(), std::move(done));
  for (std::size_t nth = 0; nth < groups.size(); ++nth)
    ask<Description>(
        groups[nth],
        [group = groups[nth], describe](GroupCoordinator& there, UniqueFunction<void(Description)> answer) {
          answer(std::invoke(describe, there, group));
        },
        [all, nth, group = groups[nth]](Description description) {
          description.group = group;
          all->take(nth, std::move(description));
        });
}

void GroupService::describe(const CallerPtr&, std::vector<std::string> groups,
                            UniqueFunction<void(std::vector<GroupDescription>)> done) {
  describe_each<GroupDescription>(std::move(groups), &GroupCoordinator::describe, std::move(done));
}

void GroupService::describe_consumers(const CallerPtr&, std::vector<std::string> groups,
                                      UniqueFunction<void(std::vector<ConsumerGroupDescription>)> done) {
  describe_each<ConsumerGroupDescription>(std::move(groups), &GroupCoordinator::describe_consumers, std::move(done));
}

void GroupService::describe_shares(std::vector<std::string> queues,
                                   UniqueFunction<void(std::vector<ConsumerGroupDescription>)> done) {
  describe_each<ConsumerGroupDescription>(
      std::move(queues),
      [](GroupCoordinator& there, const std::string& queue) { return there.shares().describe(queue); },
      std::move(done));
}

void GroupService::share_beat(std::string queue, ConsumerBeat request, UniqueFunction<void(ShareBeatReply)> done) {
  ask<ShareBeatReply>(
      queue,
      [queue, request = std::move(request)](GroupCoordinator& there, UniqueFunction<void(ShareBeatReply)> answer) {
        there.shares().beat(queue, request, std::move(answer));
      },
      std::move(done));
}

void GroupService::change(const CallerPtr&, GroupChange change, UniqueFunction<void(Result<void>)> done) {
  const std::string group = change.group;
  ask<Result<void>>(
      group,
      [change = std::move(change)](GroupCoordinator& there, UniqueFunction<void(Result<void>)> answer) {
        there.change(change, std::move(answer));
      },
      std::move(done));
}

void GroupService::remove(const CallerPtr&, std::vector<std::string> groups,
                          UniqueFunction<void(std::vector<Result<void>>)> done) {
  if (groups.empty()) return context_.defer([done = std::move(done)]() mutable { done({}); });
  const auto all = std::make_shared<All<Result<void>>>(groups.size(), std::move(done));
  for (std::size_t nth = 0; nth < groups.size(); ++nth)
    ask<Result<void>>(
        groups[nth],
        [group = groups[nth]](GroupCoordinator& there, UniqueFunction<void(Result<void>)> answer) {
          there.remove(group, std::move(answer));
        },
        [all, nth](Result<void> result) { all->take(nth, std::move(result)); });
}

void GroupService::remove_offsets(const CallerPtr&, std::string group, std::vector<OffsetsRequest::Part> parts,
                                  UniqueFunction<void(CommitReply)> done) {
  ask<CommitReply>(
      group,
      [group, parts = std::move(parts)](GroupCoordinator& there, UniqueFunction<void(CommitReply)> answer) {
        there.remove_offsets(group, parts, std::move(answer));
      },
      std::move(done));
}

}  // namespace sluice::broker
