#include "broker/service/console/inspection.h"

#include <fmt/format.h>

#include <charconv>

#include "broker/api/access_api.h"
#include "broker/core/console/connection_choice.h"
#include "broker/core/console/subject_sums.h"
#include "broker/service/console/topic_schemas.h"
#include "broker/service/tables/row_checks.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {
constexpr Millis kNodeAnswerLimit{2'000};
}

void Inspection::ask_all_nodes(const pb::ConsoleQuestion& question, UniqueFunction<void(const Answers&)> done) {
  struct Call {
    UniqueFunction<void(const Answers&)> done;
    Answers answers = {};
    std::size_t answered = 0;
  };
  const auto call = std::make_shared<Call>(std::move(done));
  call->answers.try_emplace(context_.options.node);
  for (const auto& [id, row] : context_.view.node_rows())
    if (row.state != NodeState::removed) call->answers.try_emplace(id);
  for (const auto& [id, none] : call->answers)
    ask_node(context_, id, question, kNodeAnswerLimit,
             [call, id, alive = std::weak_ptr(alive_)](pb::ConsoleAnswer answer) {
               call->answers[id] = std::move(answer);
               if (++call->answered == call->answers.size() && !alive.expired())
                 std::exchange(call->done, nullptr)(call->answers);
             });
}

void Inspection::subjects(const CallerPtr& caller, std::string_view service,
                          UniqueFunction<void(native::pb::SubjectList)> done) {
  pb::ConsoleQuestion question;
  question.set_subjects_of(lower_cased(service));
  ask_all_nodes(question, [this, caller, done = std::move(done)](const Answers& answers) mutable {
    native::pb::SubjectList list;
    SubjectSums sums;
    for (const auto& [node, answer] : answers) {
      if (!answer.error().empty()) list.add_missing_nodes(node.value);
      for (const pb::SubjectCounts& counts : answer.subjects()) sums.add(counts, SubjectSums::Over::nodes);
    }
    const Access& rights = access_.of(*caller);
    for (const auto& [name, counts] : sums.all) {
      const bool may_look_up =
          !stands_for_many(name.first) && rights.allows({Resource::service, Operation::describe},
                                                        rights.deciding_service(Operation::describe, name.first));
      if ((!may_look_up && !may_see_cluster(rights)) || (counts.servers() == 0 && counts.requests_an_hour() == 0))
        continue;
      auto& subject = *list.add_subjects() = summary_of_subject(counts);
      subject.set_only_figures(!may_look_up);
    }
    done(std::move(list));
  });
}

void Inspection::connections(const CallerPtr& caller, const native::pb::ListConnections& asked,
                             UniqueFunction<void(Result<native::pb::ConnectionList>)> done) {
  if (auto allowed = access_.require_on_cluster(*caller, Operation::describe); !allowed)
    return done(fail(allowed.error()));
  pb::ConsoleQuestion question;
  *question.mutable_connections() = asked;
  ask_all_nodes(question, [asked, done = std::move(done)](const Answers& answers) mutable {
    ConnectionChoice choice(asked);
    for (const auto& [node, answer] : answers) choice.add(answer.connections());
    native::pb::ConnectionList list = choice.list();
    for (const auto& [node, answer] : answers)
      if (!answer.error().empty()) list.add_missing_nodes(node.value);
    done(std::move(list));
  });
}

void Inspection::close_connection(const CallerPtr& caller, const std::string& id,
                                  UniqueFunction<void(Result<void>)> done) {
  if (auto allowed = access_.require_on_cluster(*caller, Operation::alter); !allowed) return done(std::move(allowed));
  const Error unknown{Errc::not_found, "no open connection has this id; a client that connects again gets a new one"};
  NodeId node;
  std::from_chars(id.data(), id.data() + id.size(), node.value);
  if (!context_.view.node_rows().contains(node)) return done(fail(unknown));
  pb::ConsoleQuestion question;
  question.mutable_connections()->set_find(id);
  question.set_close_because(fmt::format("{} at {} has asked for it", caller->login.principal(), caller->address));
  ask_node(context_, node, std::move(question), kNodeAnswerLimit,
           [unknown, alive = std::weak_ptr(alive_), done = std::move(done)](const pb::ConsoleAnswer& answer) mutable {
             if (alive.expired()) return;
             if (answer.connections().total() != 0) return done({});
             done(answer.error().empty() ? fail(unknown) : outcome_of(answer));
           });
}

void Inspection::schemas(const CallerPtr& caller, const std::string& topic,
                         UniqueFunction<void(Result<native::pb::Schemas>)> done) {
  static constexpr Right kToRead{Resource::topic, Operation::read};
  if (!topic.empty())
    if (auto allowed = access_.require(*caller, kToRead, topic); !allowed) return done(fail(allowed.error()));
  read_schemas(context_, topic,
               [this, caller, alive = std::weak_ptr(alive_), done = std::move(done)](StoredSchemas stored) mutable {
                 if (alive.expired()) return;
                 if (stored.error) return done(fail(*stored.error));
                 native::pb::Schemas told;
                 for (native::pb::TopicSchema& schema : stored.schemas)
                   if (access_.allows(*caller, kToRead, schema.topic())) *told.add_schemas() = std::move(schema);
                 done(std::move(told));
               });
}

void Inspection::set_schema(const CallerPtr& caller, const native::pb::TopicSchema& schema,
                            UniqueFunction<void(Result<void>)> done) {
  if (auto allowed = access_.require(*caller, {Resource::topic, Operation::alter_configs}, schema.topic()); !allowed)
    return done(std::move(allowed));
  write_schema(context_, schema, attributes_of(*caller),
               [alive = std::weak_ptr(alive_), done = std::move(done)](Result<void> outcome) mutable {
                 if (!alive.expired()) done(std::move(outcome));
               });
}

}  // namespace sluice::broker
