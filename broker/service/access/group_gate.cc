#include "broker/service/access/group_gate.h"

#include "broker/service/access/sieve.h"
#include "broker/service/access/topic_waits.h"

namespace sluice::broker {
namespace {

constexpr Right kToReadGroup{Resource::group, Operation::read}, kToDescribeTopic{Resource::topic, Operation::describe};

auto on_each_group(Sieve& sieve, Operation operation) {
  return [&sieve, operation](const std::string& group) { return sieve.check({Resource::group, operation}, group); };
}

template <class Description>
Description refused_description(const std::string& group, Error error) {
  Description description;
  description.group = group;
  description.error = std::move(error);
  return description;
}

/// A join or a sync may wait for minutes.
template <class Reply>
UniqueFunction<void(Reply)> checked_again(ServiceContext& context, const CallerPtr& caller, const std::string& group,
                                          UniqueFunction<void(Reply)> done) {
  if (!caller->login.is_user()) return done;
  return [&context, caller, group, done = std::move(done)](Reply reply) mutable {
    auto error = Sieve(context, *caller).check(kToReadGroup, group);
    done(error ? RefusedAs<Reply>()(group, std::move(*error)) : std::move(reply));
  };
}

/// Takes out the parts whose topics the caller may not read, and makes `done` add their errors. Returns false if no part
/// is left; `done` is then called in a later step.
template <class Part>
bool sift_positions(Sieve& sieve, std::vector<Part>& parts, UniqueFunction<void(CommitReply)>& done) {
  if (sieve.is_open()) return true;
  std::vector<std::pair<std::size_t, std::optional<Error>>> refused;
  std::vector<Part> allowed;
  for (std::size_t nth = 0; nth < parts.size(); ++nth) {
    if (auto error = sieve.check({Resource::topic, Operation::read}, parts[nth].topic)) {
      refused.emplace_back(nth, std::move(error));
    } else {
      allowed.push_back(std::move(parts[nth]));
    }
  }
  parts = std::move(allowed);
  if (refused.empty()) return true;
  done = [refused = std::move(refused), done = std::move(done)](CommitReply reply) mutable {
    if (!reply.error) reply.errors = Sieve::merged(std::move(reply.errors), std::move(refused));
    done(std::move(reply));
  };
  if (!parts.empty()) return true;
  sieve.refuse(std::move(done), CommitReply());
  return false;
}

/// The error does not name the topic, which the caller may not see.
std::optional<Error> check_topics_of(Sieve& sieve, const ConsumerGroupDescription& group) {
  for (const ConsumerGroupDescription::Member& member : group.members)
    for (const NamedPartitions* partitions : {&member.assigned, &member.target})
      for (const NamedPartition& partition : *partitions)
        if (!sieve.allows(kToDescribeTopic, partition.topic))
          return Error{Errc::topic_unauthorized, "the group reads topics that the caller may not describe"};
  return std::nullopt;
}

}  // namespace

void GroupGate::find_coordinators(const CallerPtr& caller, std::vector<std::string> groups, Millis timeout,
                                  UniqueFunction<void(std::vector<Result<void>>)> done) {
  Sieve sieve(context_, *caller);
  sieve.sift(std::move(groups), std::move(done), on_each_group(sieve, Operation::describe), RefusedAs<Result<void>>(),
             [&](auto allowed, auto then) {
               inner().find_coordinators(caller, std::move(allowed), timeout, std::move(then));
             });
}

void GroupGate::join(const CallerPtr& caller, std::string group, JoinRequest request,
                     UniqueFunction<void(JoinReply)> done) {
  Sieve sieve(context_, *caller);
  if (auto error = sieve.check(kToReadGroup, group))
    return sieve.refuse(std::move(done), RefusedAs<JoinReply>()(group, *error));
  done = checked_again(context_, caller, group, std::move(done));
  inner().join(caller, std::move(group), std::move(request), std::move(done));
}

void GroupGate::sync(const CallerPtr& caller, std::string group, SyncRequest request,
                     UniqueFunction<void(SyncReply)> done) {
  Sieve sieve(context_, *caller);
  if (auto error = sieve.check(kToReadGroup, group))
    return sieve.refuse(std::move(done), RefusedAs<SyncReply>()(group, *error));
  done = checked_again(context_, caller, group, std::move(done));
  inner().sync(caller, std::move(group), std::move(request), std::move(done));
}

void GroupGate::heartbeat(const CallerPtr& caller, std::string group, MemberName member, std::int32_t generation,
                          UniqueFunction<void(Result<void>)> done) {
  Sieve sieve(context_, *caller);
  if (auto error = sieve.check(kToReadGroup, group)) return sieve.refuse(std::move(done), fail(*error));
  inner().heartbeat(caller, std::move(group), std::move(member), generation, std::move(done));
}

void GroupGate::leave(const CallerPtr& caller, std::string group, std::vector<MemberName> members,
                      UniqueFunction<void(std::vector<Result<void>>)> done) {
  Sieve sieve(context_, *caller);
  if (sieve.check(kToReadGroup, group))
    return sieve.refuse(std::move(done),
                        std::vector<Result<void>>(members.size(), fail(unexplained_denial(kToReadGroup))));
  inner().leave(caller, std::move(group), std::move(members), std::move(done));
}

void GroupGate::beat(const CallerPtr& caller, std::string group, ConsumerBeat request,
                     UniqueFunction<void(ConsumerBeatReply)> done) {
  Sieve sieve(context_, *caller);
  std::optional<Error> error = sieve.check(kToReadGroup, group);
  for (std::size_t nth = 0; request.topics && nth < request.topics->size() && !error; ++nth)
    error = sieve.check(kToDescribeTopic, (*request.topics)[nth]);
  if (error) return sieve.refuse(std::move(done), RefusedAs<ConsumerBeatReply>()(group, *error));
  request.user = caller->login.holder();
  inner().beat(caller, std::move(group), std::move(request), std::move(done));
}

void GroupGate::commit(const CallerPtr& caller, CommitRequest request, UniqueFunction<void(CommitReply)> done) {
  if (auto& waits = context_.service<TopicWaits>(); waits.must_hold(*caller, request.parts))
    return waits.hold(this, &GroupGate::commit, caller, std::move(request), std::move(done));
  Sieve sieve(context_, *caller);
  std::optional<Error> error;
  if (request.transaction) error = sieve.check(kToWriteTransactions, request.transaction->id);
  if (!error) error = sieve.check(kToReadGroup, request.group);
  if (error) return sieve.refuse(std::move(done), CommitReply{error, {}});
  if (sift_positions(sieve, request.parts, done)) inner().commit(caller, std::move(request), std::move(done));
}

void GroupGate::offsets(const CallerPtr& caller, OffsetsRequest request, UniqueFunction<void(OffsetsReply)> done) {
  Sieve sieve(context_, *caller);
  if (sieve.is_open()) return inner().offsets(caller, std::move(request), std::move(done));
  if (auto error = sieve.check({Resource::group, Operation::describe}, request.group))
    return sieve.refuse(std::move(done), OffsetsReply{error, {}});
  const bool named = request.parts.has_value();
  inner().offsets(
      caller, std::move(request), [this, caller, named, done = std::move(done)](OffsetsReply reply) mutable {
        Sieve later(context_, *caller);
        if (!named)
          std::erase_if(reply.parts,
                        [&](const OffsetsReply::Part& part) { return !later.allows(kToDescribeTopic, part.topic); });
        for (OffsetsReply::Part& part : reply.parts) {
          if (auto denied = later.check(kToDescribeTopic, part.topic)) part.error = std::move(denied);
          if (part.error) part.committed.reset();
        }
        done(std::move(reply));
      });
}

void GroupGate::list(const CallerPtr& caller, UniqueFunction<void(GroupList)> done) {
  Sieve sieve(context_, *caller);
  if (sieve.allows({Resource::cluster, Operation::describe}, kClusterName))
    return inner().list(caller, std::move(done));
  inner().list(caller, [this, caller, done = std::move(done)](GroupList list) mutable {
    const Sieve later(context_, *caller);
    std::erase_if(list.groups, [&](const ListedGroup& group) {
      return !later.allows({Resource::group, Operation::describe}, group.id);
    });
    done(std::move(list));
  });
}

void GroupGate::describe(const CallerPtr& caller, std::vector<std::string> groups,
                         UniqueFunction<void(std::vector<GroupDescription>)> done) {
  Sieve sieve(context_, *caller);
  sieve.sift(std::move(groups), std::move(done), on_each_group(sieve, Operation::describe),
             refused_description<GroupDescription>,
             [&](auto allowed, auto then) { inner().describe(caller, std::move(allowed), std::move(then)); });
}

void GroupGate::describe_consumers(const CallerPtr& caller, std::vector<std::string> groups,
                                   UniqueFunction<void(std::vector<ConsumerGroupDescription>)> done) {
  describe_allowed_groups(context_, caller, std::move(groups), std::move(done),
                          [&](std::vector<std::string> allowed, GroupsDescribed then) {
                            inner().describe_consumers(caller, std::move(allowed), std::move(then));
                          });
}

void describe_allowed_groups(ServiceContext& context, const CallerPtr& caller, std::vector<std::string> groups,
                             GroupsDescribed done,
                             UniqueFunction<void(std::vector<std::string>, GroupsDescribed)> describe) {
  Sieve sieve(context, *caller);
  if (!sieve.is_open())
    done = [&context, caller, done = std::move(done)](std::vector<ConsumerGroupDescription> described) mutable {
      Sieve later(context, *caller);
      for (ConsumerGroupDescription& group : described)
        if (auto error = check_topics_of(later, group))
          group = refused_description<ConsumerGroupDescription>(group.group, *error);
      done(std::move(described));
    };
  sieve.sift(std::move(groups), std::move(done), on_each_group(sieve, Operation::describe),
             refused_description<ConsumerGroupDescription>, std::move(describe));
}

void GroupGate::change(const CallerPtr& caller, GroupChange change, UniqueFunction<void(Result<void>)> done) {
  Sieve sieve(context_, *caller);
  std::optional<Error> error = sieve.check(kToReadGroup, change.group);
  for (const CommitPart& part : change.positions)
    if (!error) error = sieve.check({Resource::topic, Operation::read}, part.topic);
  if (error) return sieve.refuse(std::move(done), fail(*error));
  inner().change(caller, std::move(change), std::move(done));
}

void GroupGate::remove(const CallerPtr& caller, std::vector<std::string> groups,
                       UniqueFunction<void(std::vector<Result<void>>)> done) {
  Sieve sieve(context_, *caller);
  sieve.sift(std::move(groups), std::move(done), on_each_group(sieve, Operation::remove), RefusedAs<Result<void>>(),
             [&](auto allowed, auto then) { inner().remove(caller, std::move(allowed), std::move(then)); });
}

void GroupGate::remove_offsets(const CallerPtr& caller, std::string group, std::vector<OffsetsRequest::Part> parts,
                               UniqueFunction<void(CommitReply)> done) {
  if (auto& waits = context_.service<TopicWaits>(); waits.must_hold(*caller, parts))
    return waits.hold(this, &GroupGate::remove_offsets, caller, std::move(group), std::move(parts), std::move(done));
  Sieve sieve(context_, *caller);
  if (auto error = sieve.check({Resource::group, Operation::remove}, group))
    return sieve.refuse(std::move(done), CommitReply{error, {}});
  if (sift_positions(sieve, parts, done))
    inner().remove_offsets(caller, std::move(group), std::move(parts), std::move(done));
}

}  // namespace sluice::broker
