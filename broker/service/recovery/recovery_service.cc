#include "broker/service/recovery/recovery_service.h"

#include "broker/service/archive/archive_service.h"
#include "broker/service/cluster/leaders.h"
#include "broker/service/cluster/members.h"
#include "broker/service/cluster/node_questions.h"
#include "broker/service/cluster/own_replicas.h"
#include "broker/service/recovery/part_copy.h"
#include "broker/service/recovery/restarter.h"
#include "broker/shard/restarts.h"
#include "broker/shard/shard.h"

namespace sluice::broker {
namespace {

Term last_term_of(const Replica& replica) {
  const GroupLog& log = replica.log();
  return log.last_index() <= log.applied_index() ? log.applied_term() : log.raft().term_at(log.last_index());
}

}  // namespace

RecoveryService::RecoveryService(ServiceContext& context)
    : context_(context), mender_(std::make_unique<Mender>(context)) {
  context.offer(*this);
  context.service<QuestionHandlers>().add_for_node(
      [](const pb::Question& question) { return question.has_recovery(); },
      [this](const pb::Question& question, QuestionHandlers::RawReply reply) {
        const auto asked = std::make_shared<pb::RecoveryQuestion>();
        if (!asked->ParseFromString(question.recovery())) asked->Clear();
        answer_with_all_shards(
            context_,
            [asked](ServiceContext& there) {
              return there.service<RecoveryService>().answer(*asked).SerializeAsString();
            },
            std::move(reply));
      });
}

RecoveryService::~RecoveryService() = default;

bool RecoveryService::has_newest_rows() {
  if (!has_caught_up_ && !std::exchange(catches_up_, true))
    catch_up_view(context_, life_.guard([this](const Result<void>& caught) {
      catches_up_ = false;
      has_caught_up_ = caught.has_value();
    }));
  return has_caught_up_;
}

void RecoveryService::look() {
  if (context_.nodes == nullptr) return;
  const auto& rows = context_.view.group_rows();
  const bool has_restarts = std::ranges::any_of(rows, [](const auto& row) { return row.second.restart.has_value(); });
  const Replica* const controller = context_.shard->replica(kControllerGroup);
  if (!has_restarts || controller == nullptr || !controller->ready() || context_.draining)
    restarter_.reset();
  else if (!restarter_ || restarter_->term() != controller->log().term())
    restarter_ = std::make_unique<Restarter>(context_, controller->log().term());

  std::erase_if(closed_, [this](const auto& one) { return !context_.view.is_closed(one.first); });
  if (context_.draining || (std::ranges::none_of(rows, [](const auto& row) { return row.second.is_closed(); }) &&
                            std::ranges::none_of(context_.shard->replicas(), &Replica::is_closed)))
    return;
  next_look_.set(Millis(50));
  if (!has_newest_rows()) return;
  for (const auto& [group, row] : rows) {
    if (context_.shard_of(group) != context_.id) continue;
    Replica* const replica = context_.shard->replica(group);
    if (row.is_closed()) {
      Closed& closed = closed_[group];
      closed.revision = follow(group, row.restart.value(), closed) ? row.revision : 0;
    } else if (replica != nullptr && replica->is_closed()) {
      context_.shard->restarts().open_for_clients(*replica);
    }
  }
}

bool RecoveryService::follow(RaftGroupId group, const GroupRestart& restart, Closed& closed) {
  OwnReplicas& own = context_.service<Members>().own_replicas();
  Replica* const replica = context_.shard->replica(group);
  if (replica != nullptr) replica->set_closed(true);
  if (own.is_busy(group) || context_.shard->restarts().is_under_way(group)) return false;
  if (restart.source == NodeId()) return replica == nullptr || replica->log().durable();

  const bool is_source = restart.source == context_.options.node;
  if (is_source ? replica != nullptr && last_term_of(*replica) >= restart.term : replica == nullptr) return true;
  const bool has_read_part = closed.copy && closed.copy->stage() == PartCopy::Stage::read;
  if (replica != nullptr && (!is_source || has_read_part || restart.from == GroupRestart::From::nothing)) {
    own.set_aside(group);
  } else {
    const Result<void> begun = begin_source(group, restart, closed);
    closed.obstacle = begun ? "" : begun.error().message;
  }
  return false;
}

Result<void> RecoveryService::begin_source(RaftGroupId group, const GroupRestart& restart, Closed& closed) {
  Restarts& restarts = context_.shard->restarts();
  if (restart.from == GroupRestart::From::nothing) return restarts.begin_empty(group, restart.term);
  if (restart.from == GroupRestart::From::replica)
    return context_.shard->replica(group) != nullptr
               ? restarts.begin(group, restart.term)
               : fail(Errc::not_found, "its replica is gone; stop the node, and name it with --lost");
  archive::Workers* const workers = context_.service<ArchiveService>().workers();
  if (workers == nullptr) return fail(Errc::config, "it lacks the setting archive.url; set it, and restart the node");
  if (!closed.copy) closed.copy = std::make_unique<PartCopy>(context_, *workers, group, restart);
  PartCopy& copy = *closed.copy;
  if (std::ranges::count(recovery_row(context_).accepted(), group.value) > 0) copy.accept_losses();
  if (copy.stage() == PartCopy::Stage::whole) return restarts.begin(group, restart.term);
  if (copy.stage() == PartCopy::Stage::given_up)
    return context_.shard->replica(group) != nullptr ? restarts.begin(group, restart.term)
                                                     : restarts.begin_empty(group, restart.term);
  if (copy.stage() == PartCopy::Stage::read && context_.shard->replica(group) == nullptr) copy.seal();
  return copy.obstacle().empty() ? Result<void>() : fail(Errc::io_error, copy.obstacle());
}

pb::RecoveryAnswer RecoveryService::answer(const pb::RecoveryQuestion& question) {
  pb::RecoveryAnswer told;
  if (context_.nodes == nullptr || context_.draining) return told;
  look();
  for (const auto& [node, row] : context_.view.node_rows())
    if (context_.id == kFirstShard && context_.nodes->reachable(node, kControllerGroup)) told.add_reached(node.value);
  if (const auto space = context_.shard->disk_space())
    told.set_free_bytes(context_.shard->restarts().room_bytes(space->free_bytes));
  for (const auto& [group, row] : context_.view.group_rows()) {
    if (context_.shard_of(group) != context_.id) continue;
    pb::RecoveryAnswer::Group& state = *told.add_groups();
    state.set_group(group.value);
    state.set_term(context_.shard->stored_term(group).value);
    if (const auto closed = closed_.find(group); closed != closed_.end()) {
      const auto& [revision, copy, obstacle] = closed->second;
      state.set_row_revision(revision);
      state.set_obstacle(obstacle);
      state.set_done_bytes(copy ? copy->done_bytes() : 0);
      state.set_is_damaged(copy && !copy->losses().empty());
      for (const std::string& loss : copy ? copy->losses() : std::vector<std::string>())
        *(copy->stage() < PartCopy::Stage::read ? told.add_damage() : told.add_results()) = loss;
    }
    Replica* const replica = context_.shard->replica(group);
    if (replica == nullptr || replica->checkpoint_index() == LogIndex()) continue;
    state.set_has_replica(true);
    state.set_leads(!replica->stopped() && replica->log().ready());
    state.set_last_term(last_term_of(*replica).value);
    state.set_last_index(replica->log().last_index().value);
    state.set_last_ms(replica->group_time_ms());
    if (state.leads() && has_caught_up_ && question.pass() != 0)
      state.set_is_mended(mender_->mend(*replica, question, told));
  }
  return told;
}

}  // namespace sluice::broker
