#include "broker/service/console/console_service.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/api/access_api.h"
#include "broker/core/stored_values.h"
#include "broker/core/topics/coordinator_topics.h"
#include "broker/service/balance/balancer.h"
#include "broker/service/cluster/members.h"
#include "broker/service/search/search_service.h"
#include "broker/service/tables/row_checks.h"
#include "protocol/platform/bucket_names.h"

namespace sluice::broker {
namespace {

constexpr Millis kChangeLimit{15'000}, kClientsLimit{1'000};
constexpr Millis kHistoryLimit{1'000};
constexpr Millis kLeaderReturnsWithin{5'000}, kAskAgainAfter{50};
constexpr Right kToReadTopic{Resource::topic, Operation::read};

Error unknown_group(std::string_view id) { return {Errc::unknown_group, fmt::format("there is no group '{}'", id)}; }

}  // namespace

template <class Outcome, class Work>
void ConsoleService::on_thread(ShardId thread, Work work, UniqueFunction<void(Outcome)> done) {
  context_.post(thread,
                [work = std::move(work), origin = context_.id, done = std::move(done)](ServiceContext& there) mutable {
                  work(there, [&there, origin, done = std::move(done)](Outcome outcome) mutable {
                    there.post(origin, [outcome = std::move(outcome), done = std::move(done)](ServiceContext&) mutable {
                      done(std::move(outcome));
                    });
                  });
                });
}

// ---- Questions ----

void ConsoleService::figures(bool fresh, UniqueFunction<void(FiguresPtr)> done) {
  survey_.figures(std::exchange(has_changed_, false) || fresh, std::move(done));
}

void ConsoleService::group(const CallerPtr& caller, std::string id, bool fresh,
                           UniqueFunction<void(Result<GroupFigures>)> done) {
  if (auto allowed = access_.require(*caller, {Resource::group, Operation::describe}, id); !allowed)
    return done(fail(allowed.error()));
  figures(fresh, [this, caller, id = std::move(id), fresh, done = std::move(done)](const FiguresPtr& all) mutable {
    constexpr std::size_t kMostTimed = 8;
    const GroupFigures* const found = all->group(id);
    if (found == nullptr && !fresh) return group(caller, std::move(id), true, std::move(done));
    if (found == nullptr)
      return done(fail(all->has_all_groups
                           ? unknown_group(id)
                           : Error{Errc::not_ready, "some groups have no coordinator at the moment; retry"}));
    const auto seen = std::make_shared<GroupFigures>(found->seen_by(access_.of(*caller)));
    std::vector<std::pair<const GroupFigures*, PositionFigures*>> behind;
    for (PositionFigures& position : seen->positions)
      if (position.lag().value_or(0) > 0 && position.next_ms < 0) behind.emplace_back(seen.get(), &position);
    std::ranges::sort(behind, std::greater(), [](const auto& one) { return one.second->lag(); });
    behind.resize(std::min(behind.size(), kMostTimed));
    survey_.time_positions(std::move(behind), [this, seen, done = std::move(done)]() mutable {
      add_history(std::move(*seen), std::move(done));
    });
  });
}

/// The history stays empty if the coordinator does not tell it.
void ConsoleService::add_history(GroupFigures group, UniqueFunction<void(Result<GroupFigures>)> done) {
  const auto route = context_.route({std::string(kGroupsTopic), {}}, coordinator_partition(group.id));
  if (!route) return done(std::move(group));
  pb::ConsoleQuestion question;
  question.set_history_of(group.id);
  ask_leader_of(context_, route->group, std::move(question), kHistoryLimit,
                [alive = std::weak_ptr(alive_), group = std::move(group),
                 done = std::move(done)](const pb::ConsoleAnswer& answer) mutable {
                  for (const pb::GroupEvent& told : answer.history())
                    group.facts.history.push_back(
                        {told.time_ms(), static_cast<MemberChange>(told.change()), told.member(), told.host()});
                  if (!alive.expired()) done(std::move(group));
                });
}

void ConsoleService::clients(const CallerPtr& caller, std::string_view topic,
                             UniqueFunction<void(Result<TopicClientList>)> done) {
  const auto route = access_.require(*caller, {Resource::topic, Operation::describe}, topic).and_then([&] {
    return context_.route({std::string(topic), {}}, PartitionIndex(0));
  });
  if (!route) return done(fail(route.error()));
  struct Call {
    UniqueFunction<void(Result<TopicClientList>)> done;
    TopicClientList list = {};
    std::size_t waiting = 0;
  };
  const auto call = std::make_shared<Call>(std::move(done));
  pb::ConsoleQuestion question;
  question.set_clients_of(store_topic_id(route->id.topic));
  for (const auto& [id, row] : context_.view.node_rows()) {
    if (row.state == NodeState::removed) continue;
    ++call->waiting;
    ask_node(context_, id, question, kClientsLimit,
             [call, id, alive = std::weak_ptr(alive_)](const pb::ConsoleAnswer& answer) {
               if (!answer.error().empty()) call->list.missing.push_back(id);
               for (const pb::TopicClient& client : answer.clients()) call->list.clients.push_back(client);
               if (--call->waiting == 0 && !alive.expired()) call->done(std::move(call->list));
             });
  }
}

template <class Value, class Work>
void ConsoleService::read_topic(const CallerPtr& caller, const std::string& topic, Work work,
                                UniqueFunction<void(Result<Value>)> done) {
  if (auto allowed = access_.require(*caller, kToReadTopic, topic); !allowed) return done(fail(allowed.error()));
  // The caller may have lost its right meanwhile.
  on_thread<Result<Value>>(
      search_thread_, std::move(work), [this, caller, topic, done = std::move(done)](Result<Value> read) mutable {
        done(access_.require(*caller, kToReadTopic, topic).and_then([&] { return std::move(read); }));
      });
}

void ConsoleService::search(const CallerPtr& caller, SearchRequest request,
                            UniqueFunction<void(Result<SearchStep>)> done) {
  const std::string topic = request.topic;
  auto work = [request = std::move(request)](ServiceContext& there, auto answer) mutable {
    there.service<SearchService>().search(std::move(request), std::move(answer));
  };
  read_topic<SearchStep>(caller, topic, std::move(work), std::move(done));
}

void ConsoleService::listing(const CallerPtr& caller, ListingQuery query,
                             UniqueFunction<void(Result<ListingPage>)> done) {
  const std::string index = bucket_index_topic(query.bucket);
  auto work = [query = std::move(query)](ServiceContext& there, auto answer) mutable {
    there.service<SearchService>().listings().ask(std::move(query), std::move(answer));
  };
  read_topic<ListingPage>(caller, index, std::move(work), std::move(done));
}

void ConsoleService::changes(const CallerPtr& caller, ChangeQuery query,
                             UniqueFunction<void(Result<ChangePage>)> done) {
  if (query.tables.empty()) query.tables.assign(kChangeFeeds.begin(), kChangeFeeds.end());
  const auto is_denied = [&](std::string_view table) { return !access_.allows(*caller, kToReadTopic, table); };
  ChangePage none;
  std::ranges::copy_if(query.tables, std::back_inserter(none.denied), is_denied);
  std::erase_if(query.tables, is_denied);
  if (query.tables.empty()) return done(std::move(none));
  on_thread<Result<ChangePage>>(
      search_thread_,
      [query = std::move(query)](ServiceContext& there, auto answer) mutable {
        there.service<SearchService>().changes().ask(std::move(query), std::move(answer));
      },
      [denied = std::move(none.denied), done = std::move(done)](Result<ChangePage> page) mutable {
        if (page) page->denied = std::move(denied);
        done(std::move(page));
      });
}

// ---- Changes ----

void ConsoleService::ask_for_change(const Caller& caller, RaftGroupId group, pb::ConsoleQuestion question,
                                    ConsoleAnswered done) {
  question.set_user(caller.login.user);
  question.set_address(caller.address);
  follow_leader(group, std::move(question), context_.clock.steady() + kLeaderReturnsWithin, std::move(done));
}

/// A leader that hands its group over refuses changes, and so does its successor until it is ready. Both do nothing then.
void ConsoleService::follow_leader(RaftGroupId group, pb::ConsoleQuestion question, SteadyTime until,
                                   ConsoleAnswered done) {
  auto answered = [this, alive = std::weak_ptr(alive_), group, question, until,
                   done = std::move(done)](pb::ConsoleAnswer answer) mutable {
    if (alive.expired()) return;
    has_changed_ = true;
    const Result<void> outcome = outcome_of(answer);
    const bool is_moving =
        !outcome && (outcome.error().code == Errc::not_leader || outcome.error().code == Errc::not_ready);
    if (!is_moving || context_.draining || context_.clock.steady() >= until) return done(std::move(answer));
    context_.clock.call_after(
        kAskAgainAfter, [this, alive, group, question = std::move(question), until, done = std::move(done)]() mutable {
          if (!alive.expired()) follow_leader(group, std::move(question), until, std::move(done));
        });
  };
  ask_leader_of(context_, group, std::move(question), kChangeLimit, std::move(answered));
}

void ConsoleService::send(const CallerPtr& caller, ProducePart part, UniqueFunction<void(Result<Offset>)> done) {
  const auto route = access_.require(*caller, {Resource::topic, Operation::write}, part.topic.name).and_then([&] {
    return context_.route(part.topic, part.partition);
  });
  if (!route) return done(fail(route.error()));
  if (access_.throttle(*caller, Traffic::produce, context_.clock.steady()) > Nanos(0))
    return done(fail(Errc::limit_reached, "the user has sent more than its limit allows; retry later"));
  access_.count(*caller, Traffic::produce, part.batch.size(), context_.clock.steady());
  pb::ConsoleQuestion question;
  question.mutable_send()->set_topic_id(store_topic_id(route->id.topic));
  question.mutable_send()->set_partition(part.partition.value);
  question.mutable_send()->set_batch(std::string(as_text(part.batch)));
  ask_for_change(*caller, route->group, std::move(question),
                 [done = std::move(done)](const pb::ConsoleAnswer& answer) mutable {
                   done(outcome_of(answer).map([&] { return Offset(answer.offset()); }));
                 });
}

void ConsoleService::ask_coordinator(const Caller& caller, std::string_view group, pb::ConsoleQuestion question,
                                     UniqueFunction<void(Result<void>)> done) {
  const auto route = context_.route({std::string(kGroupsTopic), {}}, coordinator_partition(group));
  if (!route) return done(fail(route.error().code == Errc::unknown_topic ? unknown_group(group) : route.error()));
  ask_for_change(caller, route->group, std::move(question),
                 [done = std::move(done)](const pb::ConsoleAnswer& answer) mutable { done(outcome_of(answer)); });
}

void ConsoleService::change_group(const CallerPtr& caller, GroupChange request,
                                  UniqueFunction<void(Result<void>)> done) {
  Result<void> allowed = access_.require(*caller, {Resource::group, Operation::read}, request.group);
  pb::ConsoleQuestion question;
  auto& asked = request.positions.empty() ? *question.mutable_change_group() : *question.mutable_move();
  asked.set_group(request.group);
  asked.set_interrupts(request.interrupts);
  asked.set_member(request.member);
  if (request.muted) asked.set_muted(*request.muted);
  for (const CommitPart& part : request.positions) {
    if (allowed) allowed = access_.require(*caller, kToReadTopic, part.topic);
    pb::CoordinatedGroup::Position& position = *asked.add_positions();
    position.set_topic(part.topic);
    position.set_partition(part.partition.value);
    position.set_offset(part.offset.value);
  }
  if (!allowed) return done(std::move(allowed));
  ask_coordinator(*caller, request.group, std::move(question), std::move(done));
}

void ConsoleService::remove_group(const CallerPtr& caller, std::string group, UniqueFunction<void(Result<void>)> done) {
  if (auto allowed = access_.require(*caller, {Resource::group, Operation::remove}, group); !allowed)
    return done(std::move(allowed));
  pb::ConsoleQuestion question;
  question.set_remove_group(group);
  ask_coordinator(*caller, group, std::move(question), std::move(done));
}

void ConsoleService::drain_node(const CallerPtr& caller, NodeId node, bool drained,
                                UniqueFunction<void(Result<void>)> done) {
  if (auto allowed = access_.require_on_cluster(*caller, Operation::alter); !allowed) return done(std::move(allowed));
  on_thread(
      context_.shard_of(kControllerGroup),
      [node, drained, author = attributes_of(*caller)](ServiceContext& there, auto answer) {
        there.service<Members>().drain(node, drained, author, std::move(answer));
      },
      std::move(done));
}

void ConsoleService::pause_balance(const CallerPtr& caller, bool paused, UniqueFunction<void(Result<void>)> done) {
  if (auto allowed = access_.require_on_cluster(*caller, Operation::alter); !allowed) return done(std::move(allowed));
  broker::pause_balance(context_, paused, attributes_of(*caller),
                        [this, alive = std::weak_ptr(alive_), done = std::move(done)](Result<void> outcome) mutable {
                          if (alive.expired()) return;
                          has_changed_ = true;
                          done(std::move(outcome));
                        });
}

}  // namespace sluice::broker
