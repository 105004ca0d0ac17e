#include "broker/service/queues/queue_service.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/groups/share_group.h"
#include "broker/core/queues/queue_rows.h"
#include "broker/service/cluster/leaders.h"
#include "broker/service/cluster/stored_formats.h"
#include "broker/service/groups/group_service.h"
#include "broker/service/queues/queue_figures.h"
#include "broker/service/queues/queue_questions.h"
#include "broker/service/tables/row_checks.h"
#include "broker/service/work/work_service.h"

namespace sluice::broker {
namespace {

constexpr Millis kQueueOrderedWithin{20'000}, kBeatAfterAttach{100};
constexpr std::size_t kMostQueueOrderBytes = 2U << 20;

std::optional<RaftGroupId> group_of_queue_question(const pb::Question& outer) {
  pb::QueueQuestion question;
  if (outer.queue().empty() || !question.ParseFromString(outer.queue())) return std::nullopt;
  return question.has_order() ? kControllerGroup : RaftGroupId(question.group());
}

Result<EditedQueue> edited_queue_of(const pb::Answer& answer, QueueId new_id) {
  pb::QueueOrdered outcome;
  if (!outcome.ParseFromString(answer.queue())) return fail(Errc::malformed, "the controller's answer can't be read");
  EditedQueue edited{QueueId(outcome.id()), outcome.id() == new_id.value, outcome.note()};
  for (const auto& one : outcome.refused()) edited.refused[one.topic()] = {errc_named(one.error()), one.why()};
  return edited;
}

/// A member waits for a missing topic. It must learn of any other refusal.
std::optional<Error> error_for_member(const Result<EditedQueue>& enlisted) {
  if (!enlisted) return enlisted.error();
  for (const auto& [topic, error] : enlisted->refused)
    if (error.code != Errc::unknown_topic) return error;
  return std::nullopt;
}

}  // namespace

QueueService::QueueService(ServiceContext& context, TopicJobs& topics) : context_(context), jobs_(context, topics) {
  context.offer(*this);
  context.service<QuestionHandlers>().add_for_leader(
      group_of_queue_question,
      [this](const pb::Question& question, QuestionHandlers::Reply done) { answer(question, std::move(done)); });
}

void QueueService::answer(const pb::Question& outer, QuestionHandlers::Reply done) {
  pb::QueueQuestion question;
  if (!question.ParseFromString(outer.queue()))
    return done(refusing_answer({Errc::malformed, "the question can't be read"}));
  if (question.has_name()) return answer_about_name(context_, question.name(), std::move(done));
  if (!question.has_order())
    return done(answer_queue_figures(context_, RaftGroupId(question.group()), QueueId(question.figures())));
  jobs_.submit(question.order(), [done = std::move(done)](const Result<pb::QueueOrdered>& outcome) mutable {
    pb::Answer told;
    outcome ? told.set_queue(outcome->SerializeAsString()) : set_error(told, outcome.error());
    done(std::move(told));
  });
}

// ---- Rows ----

QueueId QueueService::queue_in_row(std::string_view key) const {
  const QueueDefinition* const queue = context_.view.queues().find(queue_of_row(key).value_or(""));
  return queue == nullptr ? QueueId() : queue->id;
}

void QueueService::row_changed(std::string_view key, QueueId before) {
  const auto queue = queue_of_row(key), topic = topic_of_row(key);
  if (queue && before != QueueId() && before != queue_in_row(key))
    context_.service<WorkService>().end_sessions(before,
                                                 {Errc::unknown_queue, fmt::format("queue '{}' was deleted", *queue)});
  if (context_.shard == nullptr || context_.id != context_.shard_of(kControllerGroup)) return;
  const auto resume_later = [this](std::string_view name) {
    context_.defer([this, name = std::string(name)] { jobs_.resume(name); });
  };
  if (queue) {
    mark_member(context_, kQueueFormats);
    if (has_formats(context_, kSpoolFormats)) mark_member(context_, kSpoolFormats);
    resume_later(*queue);  // a write may be applied after its job has given up
  }
  if (topic && context_.view.find(*topic) == nullptr)
    for (const std::string& name : context_.view.queues().queues_of(*topic)) resume_later(name);
}

void QueueService::resume() {
  for (const auto& [name, queue] : context_.view.queues().rows()) jobs_.resume(name);
}

// ---- Definitions ----

Result<void> QueueService::available() const {
  return check_formats(context_, kQueueFormats, Errc::unsupported, "queues");
}

void QueueService::with_queue(std::string name, Done<const QueueDefinition*> then) {
  catch_up_view(context_, [this, name = std::move(name), then = std::move(then)](const Result<void>& caught) mutable {
    if (const QueueDefinition* const queue = context_.view.queues().find(name)) return then(queue);
    if (auto allowed = available(); !allowed) return then(fail(allowed.error()));
    then(fail(caught ? no_queue_named(name) : Error{Errc::not_ready, caught.error().message}));
  });
}

/// The controller of an older release would not know the question. So this node checks the level, too.
void QueueService::send(const CallerPtr& caller, pb::QueueOrder order, Done<EditedQueue> done) {
  catch_up_view(
      context_, [this, caller, order = std::move(order), done = std::move(done)](const Result<void>&) mutable {
        if (auto valid = available().and_then([&] { return check_queue_name(order.queue()); }); !valid)
          return done(fail(valid.error()));
        if (order.ByteSizeLong() > kMostQueueOrderBytes)
          return done(fail(Errc::invalid_argument, fmt::format("the topics and settings of a request may have {} bytes",
                                                               kMostQueueOrderBytes)));
        const QueueRights rights(context_, caller);
        order.set_may_keep_all(rights.is_open());
        const auto vouch = [&](const std::string& topic) {
          if (!rights.is_open() && rights.may_keep(topic)) order.add_may_keep(topic);
        };
        for (const std::string& topic : order.attach()) vouch(topic);
        for (const auto& [topic, tie] : context_.view.queues().ties_of(order.queue())) vouch(topic);
        if (caller && caller->login.is_user() && context_.auth.limits_of(caller->login.user).partitions)
          order.set_limited_user(caller->login.holder());
        if (caller) store_attributes(attributes_of(*caller), order);
        const QueueId new_id(context_.random.next() | 1U);
        order.set_new_id(new_id.value);
        pb::QueueQuestion question;
        *question.mutable_order() = std::move(order);
        ask_about_queue(context_, question, kQueueOrderedWithin,
                        [new_id, done = std::move(done)](const Result<pb::Answer>& told) mutable {
                          done(told ? edited_queue_of(*told, new_id) : fail(told.error()));
                        });
      });
}

void QueueService::when_idle(const QueueDefinition& queue, Done<void> then) {
  describe_queue_figures(
      context_, QueueRights(context_, nullptr), queue,
      [this, then = std::move(then)](const DescribedQueue& described) mutable {
        const std::string& name = described.definition.name;
        const Error has_workers{Errc::group_not_empty, fmt::format("queue '{}' has workers: end them first", name)};
        // A worker that is about to return has no session, but it has its jobs.
        if (!described.workers.empty() || described.summary.running > 0) return then(fail(has_workers));
        if (described.summary.incomplete)
          return then(fail(Errc::not_ready, fmt::format("a leader of queue '{}' has not answered; retry", name)));
        ask_about_name(context_, pb::QueueQuestion::Name::MEMBERS, name, {},
                       [has_workers, then = std::move(then)](const Result<pb::Answer>& members) mutable {
                         if (!members) return then(fail(members.error()));
                         then(members->number() == 0 ? Result<void>() : fail(has_workers));
                       });
      });
}

void QueueService::send_if_idle(const CallerPtr& caller, pb::QueueOrder order, Done<EditedQueue> done) {
  const std::string name = order.queue();
  with_queue(name, [this, caller, order = std::move(order),
                    done = std::move(done)](const Result<const QueueDefinition*>& queue) mutable {
    if (!queue) return done(fail(queue.error()));
    order.set_id((*queue)->id.value);
    when_idle(**queue,
              [this, caller, order = std::move(order), done = std::move(done)](const Result<void>& idle) mutable {
                idle ? send(caller, std::move(order), std::move(done)) : done(fail(idle.error()));
              });
  });
}

void QueueService::edit(const CallerPtr& caller, QueueEdit edit, Done<EditedQueue> done) {
  pb::QueueOrder order;
  order.set_kind(edit.kind == QueueEdit::Kind::create  ? pb::QueueOrder::CREATE
                 : edit.kind == QueueEdit::Kind::alter ? pb::QueueOrder::ALTER
                                                       : pb::QueueOrder::CONFIGURE);
  order.set_queue(edit.queue);
  for (const TopicSettingChange& change : edit.settings) {
    auto& setting = *order.add_settings();
    setting.set_name(change.name);
    setting.set_operation(static_cast<std::uint32_t>(change.operation));
    if (change.value) setting.set_value(*change.value);
  }
  for (const std::string& topic : edit.attach) order.add_attach(topic);
  for (const std::string& topic : edit.detach) order.add_detach(topic);
  order.set_replace(edit.replace);
  order.set_validate_only(edit.validate_only);
  const QueueDefinition* const queue = context_.view.queues().find(edit.queue);
  const bool drops_jobs = std::ranges::any_of(edit.detach, [queue](const std::string& topic) {
    return queue == nullptr || std::ranges::count(queue->deleted_topics, topic) == 0;
  });
  // A worker would attach its topic again at once, and the jobs that are done would run again.
  edit.only_if_idle || drops_jobs ? send_if_idle(caller, std::move(order), std::move(done))
                                  : send(caller, std::move(order), std::move(done));
}

void QueueService::remove(const CallerPtr& caller, std::string queue, bool only_if_idle, Done<void> done) {
  pb::QueueOrder order;
  order.set_kind(pb::QueueOrder::REMOVE);
  order.set_queue(queue);
  Done<EditedQueue> removed = [done = std::move(done)](const Result<EditedQueue>& outcome) mutable {
    done(outcome.map([](const EditedQueue&) {}));
  };
  if (only_if_idle) return send_if_idle(caller, std::move(order), std::move(removed));
  // The order names the id, so that a repeated one spares a new queue.
  catch_up_view(context_, [this, caller, order = std::move(order),
                           removed = std::move(removed)](const Result<void>& caught) mutable {
    if (!caught) return removed(fail(Errc::not_ready, caught.error().message));
    const QueueView::Definitions& rows = context_.view.queues().rows();
    if (const auto row = rows.find(order.queue()); row != rows.end()) order.set_id(row->second.id.value);
    send(caller, std::move(order), std::move(removed));
  });
}

void QueueService::enlist(const CallerPtr& caller, Enlistment worker, Done<EditedQueue> done) {
  enlist_as(WorkerKind::native, caller, worker, std::move(done));
}

void QueueService::enlist_as(WorkerKind kind, const CallerPtr& caller, const Enlistment& worker,
                             Done<EditedQueue> done) {
  pb::QueueOrder order;
  order.set_kind(pb::QueueOrder::ENLIST);
  order.set_queue(worker.queue);
  order.set_id(worker.id.value);
  order.set_by_kafka(kind == WorkerKind::kafka);
  order.set_creates_nothing(!worker.create);
  order.set_from_start(worker.from_start);
  std::map<std::string, Error> denied;
  for (QueueRights rights(context_, caller); const std::string& topic : worker.topics) {
    if (auto denial = rights.check_to_read({topic, {}}))
      denied.emplace(topic, *std::move(denial));
    else
      order.add_attach(topic);
  }
  if (worker.id == QueueId() && order.attach().empty() && !denied.empty())
    return context_.defer([error = denied.begin()->second, done = std::move(done)]() mutable { done(fail(error)); });
  done = [denied = std::move(denied), done = std::move(done)](Result<EditedQueue> enlisted) mutable {
    if (enlisted) enlisted->refused.merge(denied);
    done(std::move(enlisted));
  };
  // A new native worker must not get the id of a deleted queue from a view that lags.
  const QueueDefinition* const queue = enlisted_already(context_.view, order);
  if (queue == nullptr || (kind == WorkerKind::native && worker.id == QueueId()))
    return send(caller, std::move(order), std::move(done));
  context_.defer([id = queue->id, done = std::move(done)]() mutable { done(EditedQueue{id}); });
}

// ---- Kafka's members ----

void QueueService::beat(const CallerPtr& caller, std::string queue, ConsumerBeat request,
                        UniqueFunction<void(ConsumerBeatReply)> done) {
  if (auto valid = available().and_then([&] { return check_queue_name(queue); }).and_then([&] {
        return check_share_beat(request);
      });
      !valid)
    return context_.defer(
        [error = valid.error(), done = std::move(done)]() mutable { done(RefusedAs<ConsumerBeatReply>()(0, error)); });
  if (request.epoch != kJoins) return beat_enlisted(caller, queue, std::move(request), std::move(done));
  const Enlistment member{queue, {}, *request.topics};
  enlist_as(WorkerKind::kafka, caller, member,
            [this, caller, queue, request = std::move(request),
             done = std::move(done)](const Result<EditedQueue>& enlisted) mutable {
              if (auto error = error_for_member(enlisted)) return done(RefusedAs<ConsumerBeatReply>()(0, *error));
              beat_enlisted(caller, queue, std::move(request), std::move(done));
            });
}

/// A topic that appears later is attached with the rights of the member whose heartbeat finds it.
void QueueService::beat_enlisted(const CallerPtr& caller, const std::string& queue, ConsumerBeat request,
                                 UniqueFunction<void(ConsumerBeatReply)> done) {
  context_.service<GroupService>().share_beat(
      queue, std::move(request), [this, caller, queue, done = std::move(done)](ShareBeatReply told) mutable {
        const Enlistment member{queue, {}, std::move(told.unattached)};
        ConsumerBeatReply& plain = told;
        if (told.error || member.topics.empty()) return done(std::move(plain));
        enlist_as(WorkerKind::kafka, caller, member,
                  [reply = std::move(plain), done = std::move(done)](const Result<EditedQueue>& enlisted) mutable {
                    if (auto error = error_for_member(enlisted); error && error->code != Errc::not_ready)
                      return done(RefusedAs<ConsumerBeatReply>()(0, *error));
                    reply.interval = kBeatAfterAttach;
                    done(std::move(reply));
                  });
      });
}

void QueueService::describe_members(const CallerPtr&, std::vector<std::string> queues,
                                    UniqueFunction<void(std::vector<ConsumerGroupDescription>)> done) {
  context_.service<GroupService>().describe_shares(
      std::move(queues), [this, done = std::move(done)](std::vector<ConsumerGroupDescription> described) mutable {
        if (auto allowed = available(); !allowed)
          for (ConsumerGroupDescription& one : described) one.error = allowed.error();
        done(std::move(described));
      });
}

void QueueService::list_share_groups(const CallerPtr& caller, UniqueFunction<void(GroupList)> done) {
  context_.service<GroupService>().list_shares([this, caller, done = std::move(done)](GroupList listed) mutable {
    const QueueRights rights(context_, caller);
    std::erase_if(listed.groups, [&](const ListedGroup& group) { return !rights.may_list(group.id); });
    done(std::move(listed));
  });
}

}  // namespace sluice::broker
