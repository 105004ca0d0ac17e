// See group_coordinator.h: operators move positions, remove members and mute groups.
//
// No protocol can tell a member to seek, and a stuck member would never hand a partition over. So a move removes the
// partition's reader. Every client then drops its positions, joins again, and asks for the committed ones. The removal and
// the new position enter the writer in one step, so both are durable before any member gets the partition again.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/cluster/levels.h"
#include "broker/core/groups/consumer_protocol.h"
#include "broker/service/groups/group_coordinator.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

/// Kafka's clients give an application this time for its records, by default.
constexpr Nanos kMoveProtectedFor = std::chrono::minutes(5);
constexpr std::size_t kMostProtected = 2'000;

}  // namespace

void GroupCoordinator::Group::expel(const std::vector<std::string>& ids, MemberChange why,
                                    UniqueFunction<void(Result<void>)> done) const {
  if (classic)
    classic->expel(ids, why, std::move(done));
  else
    consumer->expel(ids, why, std::move(done));
}

void GroupCoordinator::change(const GroupChange& change, UniqueFunction<void(Result<void>)> done) {
  if (!change.positions.empty()) return move_positions(change, std::move(done));
  if (find(change.group) == nullptr && !has_offsets(change.group)) return done(fail(no_group(change.group)));
  if (change.muted) return mute(change.group, *change.muted, std::move(done));
  remove_member(change, std::move(done));
}

void GroupCoordinator::move_positions(const GroupChange& change, UniqueFunction<void(Result<void>)> done) {
  CommitRequest request;
  request.group = change.group;
  request.parts = change.positions;
  Partitions partitions;
  for (const CommitPart& part : request.parts) {
    if (const auto row = row_of(request, part); !row) return done(fail(row.error()));
    partitions.push_back({*topic_with(part.topic, part.partition), part.partition});
  }
  std::ranges::sort(partitions);
  const Group* const there = find(change.group);
  const bool runs = there != nullptr && there->member_count() > 0;
  if (runs) {
    if (!change.interrupts || (there->classic && there->classic->protocol_type() != kConsumers))
      return done(fail(not_empty(change.group)));
    const auto readers =
        there->classic ? there->classic->readers_of(partitions) : there->consumer->readers_of(partitions);
    log_info("group {:?}: an operator moves {} positions, so {} members have to join again", change.group,
             partitions.size(), readers.size());
    remember_expelled(change.group, *there, readers);
    if (!readers.empty()) there->expel(readers, MemberChange::moved, [](const Result<void>&) {});
  }
  write_positions(request, [done = std::move(done)](const CommitReply& reply) mutable {
    done(reply.error ? Result<void>(fail(*reply.error)) : Result<void>());
  });
  if (runs) remember_skips(change);
  touch(change.group);
}

/// aiokafka forgets its membership, and then commits once more. An empty group would take that for a tool's commit.
void GroupCoordinator::remember_expelled(const std::string& id, const Group& group,
                                         const std::vector<std::string>& members) {
  for (const GroupDescription::Member& member : group.describe().members) {
    const bool is_classic = group.classic || !group.consumer->assigns_to(member.name.member);
    if (!is_classic || is_gone(member.contact) || !std::ranges::binary_search(members, member.name.member) ||
        expelled_.size() >= kMostProtected)
      continue;
    Expelled& expelled = expelled_[id];
    expelled.client_ids.insert(member.client_id.substr(0, Caller::kMostClientIdBytes));
    expelled.until = now() + kMoveProtectedFor;
  }
}

bool GroupCoordinator::is_expelled(std::string_view group, std::string_view client_id) const {
  const auto at = expelled_.find(group);
  return at != expelled_.end() && now() < at->second.until && at->second.client_ids.contains(client_id);
}

/// Some clients join again in the background. Their application can then commit an old record under the new membership.
void GroupCoordinator::remember_skips(const GroupChange& change) {
  for (const CommitPart& part : change.positions) {
    const auto old = committed(change.group, part.topic, part.partition);
    if ((old && old->offset > part.offset) || skips_.size() >= kMostProtected) continue;
    skips_[offset_key(change.group, part.topic, part.partition)] = {
        part.offset, topic_mark(*topic_with(part.topic, part.partition)), now() + kMoveProtectedFor};
  }
}

bool GroupCoordinator::undoes_skip(const CommitRequest& request, const CommitPart& part) {
  if (skips_.empty()) return false;
  const auto at = skips_.find(offset_key(request.group, part.topic, part.partition));
  if (at == skips_.end()) return false;
  const Skip& skip = at->second;
  // The move may have failed, or the position may have been deleted since.
  const auto stored = committed(request.group, part.topic, part.partition);
  if (request.generation >= 0 && now() < skip.until && part.offset <= skip.to &&
      skip.topic_mark == topic_mark(*topic_with(part.topic, part.partition)))
    return part.offset < skip.to && stored && stored->offset == skip.to;
  skips_.erase(at);
  return false;
}

void GroupCoordinator::remove_member(const GroupChange& change, UniqueFunction<void(Result<void>)> done) {
  if (const Group* const there = find(change.group))
    for (const GroupDescription::Member& member : there->describe().members) {
      if (member.name.member != change.member && member.name.instance != change.member) continue;
      log_info("group {:?}: an operator removes the member {:?}", change.group, member.name.member);
      there->expel({member.name.member}, MemberChange::removed, std::move(done));
      return touch(change.group);
    }
  done(fail(Errc::not_found,
            fmt::format("group '{}' has no such member; `sluice group describe GROUP` lists them", change.group)));
}

void GroupCoordinator::mute(const std::string& group, bool muted, UniqueFunction<void(Result<void>)> done) {
  if (shard_.context.nodes != nullptr && shard_.context.view.level() < kLevelOfMutedGroups)
    return done(fail(Errc::config,
                     "the cluster still keeps the formats of an older release, which can't mute groups: upgrade all "
                     "nodes, and run `sluice cluster upgrade --finish`"));
  writer_.write(RowWriter::Kind::positions,
                {{mute_key(group), muted ? std::optional<std::string>("\1") : std::nullopt}},
                [group, muted, done = std::move(done)](Result<void> written) mutable {
                  if (written) log_info("group {:?} is {}", group, muted ? "muted" : "not muted any more");
                  done(std::move(written));
                });
}

}  // namespace sluice::broker
