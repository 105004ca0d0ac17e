#include "broker/service/queues/queue_questions.h"

#include <memory>
#include <utility>

#include "broker/core/topics/coordinator_topics.h"
#include "broker/service/cluster/leaders.h"
#include "broker/service/groups/group_service.h"
#include "broker/service/groups/share_groups.h"

namespace sluice::broker {
namespace {

constexpr Millis kAskAboutQueueAgainAfter{100}, kNameAnsweredWithin{10'000};

/// Its timer and its question under way keep it alive.
struct QueueAsking : std::enable_shared_from_this<QueueAsking> {
  QueueAsking(ServiceContext& here, const pb::QueueQuestion& asked, QueueAnswered answered)
      : context(here), group(asked.group()), done(std::move(answered)) {
    question.set_queue(asked.SerializeAsString());
  }

  void ask() {
    if (!done) return;
    ask_any_leader(context, group, question,
                   [self = shared_from_this()](pb::Answer answer) { self->take(std::move(answer)); });
  }
  void take(pb::Answer answer) {
    if (!done) return;
    const std::optional<Error> error = error_of(answer);
    if (!error) return end(std::move(answer));
    using enum Errc;
    const Errc code = error->code;
    if (code != not_leader && code != not_ready && code != leadership_lost && code != busy && code != timed_out &&
        code != conflict && code != shutting_down)
      return end(fail(*error));
    why = error->message;
    if (context.draining) return end(fail(not_ready, "the node shuts down; ask another one"));
    context.clock.call_after(kAskAboutQueueAgainAfter, [self = shared_from_this()] { self->ask(); });
  }
  void end(Result<pb::Answer> answer) {
    if (timer != 0) context.clock.cancel(timer);
    std::exchange(done, nullptr)(std::move(answer));
  }

  ServiceContext& context;
  const RaftGroupId group;
  QueueAnswered done;
  pb::Question question;
  Clock::TimerId timer = 0;
  std::string why = "a leader has not answered in time. A change may still be made";
};

}  // namespace

void ask_about_queue(ServiceContext& context, const pb::QueueQuestion& question, Millis limit, QueueAnswered done) {
  const auto asking = std::make_shared<QueueAsking>(context, question, std::move(done));
  asking->timer = context.clock.call_after(limit, [asking] {
    asking->timer = 0;
    asking->end(fail(Errc::not_ready, asking->why));
  });
  asking->ask();
}

void ask_about_name(ServiceContext& context, pb::QueueQuestion::Name::Kind kind, const std::string& queue,
                    Term controller, QueueAnswered done) {
  context.service<GroupService>().find_coordinators(
      nullptr, {queue}, kNameAnsweredWithin,
      [=, &context, done = std::move(done)](const std::vector<Result<void>>& found) mutable {
        if (!found.front()) return done(fail(found.front().error()));
        const auto route = context.route({std::string(kGroupsTopic), {}}, coordinator_partition(queue));
        if (!route) return done(fail(Errc::not_ready, route.error().message));
        pb::QueueQuestion question;
        question.set_group(route->group.value);
        question.mutable_name()->set_kind(kind);
        question.mutable_name()->set_queue(queue);
        question.mutable_name()->set_controller_term(controller.value);
        ask_about_queue(context, question, kNameAnsweredWithin, std::move(done));
      });
}

void answer_about_name(ServiceContext& context, const pb::QueueQuestion::Name& question, QuestionHandlers::Reply done) {
  const auto coordinator = context.service<GroupService>().coordinator(coordinator_partition(question.queue()));
  if (!coordinator) return done(refusing_answer(coordinator.error()));
  ShareGroups& shares = (*coordinator)->shares();
  if (question.kind() == pb::QueueQuestion::Name::MEMBERS) {
    pb::Answer answer;
    answer.set_number(shares.member_count(question.queue()));
    return done(std::move(answer));
  }
  const auto change = question.kind() == pb::QueueQuestion::Name::CLAIM ? &ShareGroups::claim : &ShareGroups::release;
  (shares.*change)(question.queue(), Term(question.controller_term()),
                   [done = std::move(done)](const Result<void>& changed) mutable {
                     done(changed ? pb::Answer() : refusing_answer(changed.error()));
                   });
}

}  // namespace sluice::broker
