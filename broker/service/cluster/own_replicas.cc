#include "broker/service/cluster/own_replicas.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "broker/service/cluster/membership.pb.h"
#include "broker/shard/shard.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {
constexpr Millis kAskLeaderEvery{1'000}, kAskAfterRefusal{50}, kRestAfterMaking{20};
}

OwnReplicas::OwnReplicas(ServiceContext& context, MemberSeams& seams) : context_(context), seams_(seams) {
  for (const RaftGroupId group : seams.replicas) groups_[group].stored = true;
}

template <class Then>
auto OwnReplicas::resume(RaftGroupId group, Then then) {
  groups_[group].busy = true;
  return [this, alive = std::weak_ptr(alive_), group, then = std::move(then)](const auto&... outcome) {
    if (alive.expired()) return;
    groups_[group].busy = false;
    if (!context_.draining) then(outcome...);
  };
}

OwnReplicas::ReplicaMark OwnReplicas::mark_of(RaftGroupId group) const {
  const Replica* const replica = context_.shard->replica(group);
  if (replica == nullptr) return {false, context_.shard->stored_term(group)};
  const GroupLog& log = replica->log();
  return {true, log.term(), log.last_index(), log.newest_configuration_index()};
}

/// Making a replica blocks the shard until the disk has answered. Many in a row would cause elections.
template <class Make>
void OwnReplicas::make(RaftGroupId group, const Make& on_disk) {
  if (!context_.view.faults(context_.options.node).can_write()) return;
  if (context_.clock.steady() < makes_from_) {
    groups_[group].again_at = makes_from_;
    return;
  }
  const Result<void> made = on_disk();
  makes_from_ = context_.clock.steady() + kRestAfterMaking;
  if (!made) return log_warn("this node can't make its replica of group {}: {}", group.value, made.error().message);
  log_info("group {} gets a replica on this node", group.value);
  store(group);
}

void OwnReplicas::look() {
  if (context_.draining || context_.view.group_rows().empty()) return;
  for (std::uint32_t group = context_.id.value; group < context_.view.groups().size(); group += context_.shard_count)
    if (RaftGroupId(group) != kControllerGroup) look_at(RaftGroupId(group));
}

void OwnReplicas::look_at(RaftGroupId group) {
  const NodeId self = context_.options.node;
  const GroupRow* const row = context_.view.group_row(group);
  Watched& watched = groups_[group];
  if (row == nullptr || row->is_closed() || watched.busy) return;
  const bool named = row->names(self), exists = context_.shard->replica(group) != nullptr;
  const bool listed = std::ranges::binary_search(context_.view.replicas(group, self).all, self);
  if (named == exists && listed == exists && watched.stored == exists) return;

  const GroupLeadership leadership = context_.view.leadership(group);
  auto seen = std::tie(watched.row_revision, watched.leadership, watched.listed);
  const auto present = std::tie(row->revision, leadership, listed);
  if (seen == present && context_.clock.steady() < watched.again_at) return;
  seen = present;
  watched.again_at = context_.clock.steady() + kAskLeaderEvery;

  if (exists && !watched.stored) {
    store(group);
  } else if (!exists && named && row->first && context_.shard->stored_term(group) == Term()) {
    // Without a term the node has never voted or acknowledged. So it is only a slow follower, however old its row is.
    make(group, [&] { return context_.shard->found(group, row->members); });
  } else if (leadership.ready && leadership.leader != self) {
    ask(group);
  }
}

void OwnReplicas::ask(RaftGroupId group) {
  const ReplicaMark mark = mark_of(group);
  pb::MembershipQuestion asked;
  asked.set_group(group.value);
  asked.set_node(context_.options.node.value);
  asked.set_term(mark.term.value);
  asked.set_has_replica(mark.exists);
  pb::Question question;
  question.set_membership(asked.SerializeAsString());
  ask_any_leader(context_, group, std::move(question),
                 resume(group, [this, group, mark](const pb::Answer& answer) { take_answer(group, mark, answer); }));
}

void OwnReplicas::take_answer(RaftGroupId group, const ReplicaMark& asked, const pb::Answer& answer) {
  pb::MembershipAnswer told;
  if (!answer.error().empty() || !told.ParseFromString(answer.body()) || told.configuration() == 0) {
    groups_[group].again_at = context_.clock.steady() + kAskAfterRefusal;
    return;
  }
  const GroupRow* const row = context_.view.group_row(group);
  if (told.listed() || row == nullptr || row->is_closed() || mark_of(group) != asked) return;
  // The last entries of a replica that has left can fill the journal, and so keep newer rows from this node.
  const bool named = told.row_revision() > row->revision ? told.named() : row->names(context_.options.node);
  const LogIndex configuration(told.configuration());
  if (named && !asked.exists) make(group, [&] { return context_.shard->invite(group, configuration); });
  if (!named && asked.exists) remove(group, asked, configuration);
}

void OwnReplicas::store(RaftGroupId group) {
  seams_.store_replica(group, true, resume(group, [this, group](const Result<void>& stored) {
                         if (!stored)
                           return log_warn("node.json lacks group {}: {}", group.value, stored.error().message);
                         groups_[group].stored = true;
                         groups_[group].again_at = SteadyTime(0);
                         look_at(group);
                       }));
}

void OwnReplicas::remove(RaftGroupId group, const ReplicaMark& asked, std::optional<LogIndex> left_at) {
  groups_[group].stored = false;
  seams_.store_replica(group, false, resume(group, [this, group, asked, left_at](const Result<void>& stored) {
                         if (!stored)
                           return log_warn("the replica of group {} stays: {}", group.value, stored.error().message);
                         if (mark_of(group) != asked) return;
                         if (!context_.shard->remove(group, left_at, resume(group, [] {}))) groups_[group].busy = false;
                       }));
}

}  // namespace sluice::broker
