#include "broker/service/nodes/quorum.h"

#include <utility>

#include "broker/service/cluster/leaders.h"
#include "broker/shard/shard.h"

namespace sluice::broker {

namespace {

pb::Answer own_quorum(const ServiceContext& context) {
  pb::Answer answer;
  const Replica* const replica = context.shard->replica(kControllerGroup);
  if (replica == nullptr || !replica->ready()) {
    set_error(answer, {Errc::not_ready, "this node knows no leader of the controller; retry, or ask another node"});
    return answer;
  }
  const GroupLog& log = replica->log();
  const WallTime now = context.cluster_time();
  pb::Answer::Quorum& told = *answer.mutable_quorum();
  told.set_leader(context.options.node.value);
  told.set_term(log.term().value);
  told.set_committed(static_cast<std::int64_t>(replica->applied_index().value));
  for (const RaftServer& server : log.members()) {
    const bool is_self = server.id == context.options.node;
    const std::optional<LogIndex> last = is_self ? log.last_index() : log.acknowledged_by(server.id);
    const std::optional<Millis> silence = is_self ? Millis(0) : log.silence_of(server.id);
    auto& one = *told.add_servers();
    one.set_node(server.id.value);
    one.set_votes(server.role == ServerRole::voter);
    one.set_entries(last ? static_cast<std::int64_t>(last->value) : -1);
    one.set_heard_ms(silence ? (now - *silence).count() : -1);
  }
  return answer;
}

Quorum quorum_of(const pb::Answer& answer) {
  if (auto error = error_of(answer)) return {std::move(error)};
  const pb::Answer::Quorum& told = answer.quorum();
  Quorum quorum{std::nullopt, NodeId(told.leader()), Term(told.term()), told.committed()};
  for (const auto& one : told.servers())
    quorum.servers.push_back({NodeId(one.node()), one.votes(), one.entries(), one.heard_ms()});
  return quorum;
}

}  // namespace

void ask_for_quorum(ServiceContext& context, UniqueFunction<void(Quorum)> done) {
  when_controller_is_led(context, [&context, done = std::move(done)]() mutable {
    if (!is_led_elsewhere(context, kControllerGroup)) return done(quorum_of(own_quorum(context)));
    pb::Question question;
    question.set_quorum(true);
    context.service<Leaders>().ask(
        kControllerGroup, question,
        [done = std::move(done)](const pb::Answer& answer) mutable { done(quorum_of(answer)); });
  });
}

void add_quorum_handler(ServiceContext& context) {
  context.service<QuestionHandlers>().add_for_leader(
      [](const pb::Question& question) { return controller_if(question.quorum()); },
      [&context](const pb::Question&, QuestionHandlers::Reply done) { done(own_quorum(context)); });
}

}  // namespace sluice::broker
