// See group_coordinator.h: positions in transactions. They are pending rows of the partition's LatestRecords. Each
// replica applies their marker there, so it takes effect in every state of the group.
#include <algorithm>
#include <tuple>
#include <utility>

#include "broker/service/groups/group_coordinator.h"

namespace sluice::broker {

void GroupCoordinator::commit_in_transaction(const Caller& caller, const CommitRequest& request, Verification verified,
                                             UniqueFunction<void(CommitReply)> done) {
  const TransactionWriter& writer = *request.transaction;
  const SteadyTime sent_after = std::max(caller.connected_at, caller.added_offsets_at);
  if (writer.version == TransactionVersion::v1 &&
      !senders_.admit(writer.producer.id, caller.connection, sent_after, shard_.context.clock.steady()) &&
      !repeats_pending(request))
    return done({Error{Errc::busy, "the positions may be those of an earlier transaction; retry"}, {}});
  const bool names_member = request.generation >= 0 || !request.name.member.empty() || request.name.instance;
  if (auto refusal = names_member ? may_commit(request) : std::nullopt;
      refusal && refusal->code != Errc::rebalance_in_progress) {
    // A producer knows only this error for a member that is out of date.
    if (refusal->code == Errc::stale_member_epoch || refusal->code == Errc::unknown_group)
      refusal->code = Errc::illegal_generation;
    return done({std::move(refusal), {}});
  }
  note_self_assigned(request, {});
  check_for_losses(request);
  write_positions(request, std::move(done), RowWriter::Within{writer.producer, verified});
}

bool GroupCoordinator::repeats_pending(const CommitRequest& request) const {
  const auto being_written = writer_.transactional_keys();
  return std::ranges::all_of(request.parts, [&](const CommitPart& part) {
    if (!topic_with(part.topic, part.partition)) return true;
    const std::string key = offset_key(request.group, part.topic, part.partition);
    const auto rows = records_->pending().find(key);
    if (rows == records_->pending().end() || being_written.contains(key)) return false;
    const PendingRows::Row& newest = rows->second.back();
    const auto pending = decode_offset(newest.value, newest.headers);
    return newest.producer == request.transaction->producer.id && pending && pending->offset == part.offset &&
           pending->metadata == part.metadata;
  });
}

void GroupCoordinator::note_abort(ProducerId writer) { senders_.note_abort(writer, shard_.context.clock.steady()); }

std::set<std::string, std::less<>> GroupCoordinator::unstable_keys(std::string_view group) const {
  const std::string prefix = offset_prefix(group);
  std::set<std::string, std::less<>> keys;
  for (const std::string_view key : writer_.transactional_keys())
    if (key.starts_with(prefix)) keys.emplace(key);
  const PendingRows::Map& pending = records_->pending();
  for (auto at = pending.lower_bound(prefix); at != pending.end() && at->first.starts_with(prefix); ++at) {
    const auto of = parse_offset_key(at->first);
    const auto newest = decode_offset(at->second.back().value, at->second.back().headers);
    if (of && newest && is_current(of->topic, *newest)) keys.insert(at->first);
  }
  return keys;
}

PendingCommits GroupCoordinator::pending_commits(std::string_view group) const {
  const std::string prefix = offset_prefix(group);
  const PendingRows::Map& pending = records_->pending();
  PendingCommits commits;
  for (auto at = pending.lower_bound(prefix); at != pending.end() && at->first.starts_with(prefix); ++at)
    for (const PendingRows::Row& row : at->second)
      if (const auto offset = decode_offset(row.value, row.headers))
        commits.emplace(row.producer, offset->committed_ms);
  return commits;
}

void GroupCoordinator::mark_unstable(const OffsetsRequest& request, OffsetsReply& reply) const {
  const auto unstable = unstable_keys(request.group);
  if (unstable.empty()) return;
  const auto is_unstable = [&](const OffsetsReply::Part& part) {
    return unstable.contains(offset_key(request.group, part.topic, part.partition));
  };
  if (!request.parts) {  // a partition's first position belongs to the list, too
    std::erase_if(reply.parts, is_unstable);
    for (const std::string& key : unstable)
      if (const auto of = parse_offset_key(key))
        reply.parts.push_back({std::string(of->topic), of->partition, std::nullopt});
    std::ranges::sort(reply.parts, {},
                      [](const OffsetsReply::Part& part) { return std::tie(part.topic, part.partition); });
  }
  for (OffsetsReply::Part& part : reply.parts) {
    if (!is_unstable(part)) continue;
    part.committed.reset();
    part.error = Error{Errc::unstable_position, "an open transaction has a position for the partition; retry"};
  }
}

}  // namespace sluice::broker
