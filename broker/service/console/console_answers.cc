#include "broker/service/console/console_answers.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "broker/core/groups/consumer_protocol.h"
#include "broker/core/stored_values.h"
#include "broker/group/queue_machine.h"
#include "broker/service/cluster/leaders.h"
#include "broker/service/console/queue_survey.h"
#include "broker/service/gather.h"
#include "broker/service/shard_services.h"
#include "broker/shard/shard.h"
#include "protocol/base/version.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostOfAList = 200;  ///< denials, clients without a login, and the clients of a thread

pb::ConsoleAnswer answer_with(const std::optional<Error>& error) {
  pb::ConsoleAnswer answer;
  if (!error) return answer;
  answer.set_error(std::string(errc_name(error->code)));
  answer.set_why(error->message);
  return answer;
}

void ask_from(ServiceContext& context, RaftGroupId group, std::optional<NodeId> node, pb::ConsoleQuestion question,
              Millis limit, ConsoleAnswered done) {
  struct Outcome {
    std::optional<Error> error;
    pb::ConsoleAnswer answer;
  };
  const auto gather =
      Gather<Outcome>::begin(context.clock, 1, limit, [done = std::move(done)](std::vector<Outcome> one) mutable {
        done(one.front().error ? answer_with(one.front().error) : std::move(one.front().answer));
      });
  context.post(context.shard_of(group), [gather, group, node, origin = context.id,
                                         question = std::move(question)](ServiceContext& there) {
    there.service<ConsoleAnswers>().ask(group, node, question, [gather, origin, &there](pb::ConsoleAnswer answer) {
      there.post(origin, [gather, answer = std::move(answer)](ServiceContext&) mutable {
        gather->take(0, {std::nullopt, std::move(answer)});
      });
    });
  });
}

std::set<std::string> subscribed_topics(const GroupStanding& standing) {
  std::set<std::string> names;
  if (standing.group.protocol_type != kConsumers) return names;
  for (const GroupDescription::Member& member : standing.members)
    if (const auto subscription = parse_subscription(member.metadata))
      names.insert(subscription->topics.begin(), subscription->topics.end());
  return names;
}

/// A partition that a member reads is listed, even if nothing was committed there.
void describe_group(GroupStanding standing, pb::CoordinatedGroup& into) {
  into.set_id(standing.group.id);
  into.set_state(standing.group.state);
  const GroupFacts& facts = standing.facts;
  into.set_muted(facts.muted);
  into.set_self_assigned(facts.self_assigned);
  into.set_lost_records(facts.loss.records);
  into.set_lost_topic(facts.loss.topic);
  into.set_last_member_failed(facts.last_member_failed);
  for (const std::string& name : facts.missing_topics) into.add_missing_topics(name);
  into.set_joins(facts.turnover.joins);
  into.set_leaves(facts.turnover.leaves);
  into.set_failures(facts.turnover.failures);
  for (const std::int64_t time_ms : facts.turnover.restarts_ms) into.add_restarts_ms(time_ms);
  for (const std::string& name : subscribed_topics(standing)) into.add_subscribed(name);
  struct Place {
    const CommittedOffset* committed = nullptr;
    std::uint32_t member = 0;
  };
  std::map<std::pair<std::string, PartitionIndex>, Place> places;
  for (OffsetsReply::Part& part : standing.positions)
    places[{std::move(part.topic), part.partition}].committed = part.committed ? &*part.committed : nullptr;
  for (const GroupDescription::Member& member : standing.members) {
    pb::CoordinatedGroup::Member& told = *into.add_members();
    told.set_id(member.name.member);
    told.set_instance(member.name.instance.value_or(""));
    told.set_client(member.client_id);
    told.set_host(member.client_host.substr(member.client_host.starts_with('/') ? 1 : 0));
    told.set_awaited(member.awaited);
    told.set_contact(static_cast<std::uint32_t>(member.contact));
    const auto assigned =
        standing.group.protocol_type == kConsumers ? parse_assignment(member.assignment) : std::nullopt;
    for (const TopicPartitions& topic : assigned.value_or(std::vector<TopicPartitions>()))
      for (const PartitionIndex partition : topic.partitions)
        places[{topic.topic, partition}].member = static_cast<std::uint32_t>(into.members_size());
  }
  // A partition has lacked its position since the members came. Members without a history are older than the coordinator.
  const std::int64_t read_since_ms =
      facts.history.empty() ? 0 : std::ranges::min_element(facts.history, {}, &MemberEvent::time_ms)->time_ms;
  std::string_view topic;
  for (const auto& [name, place] : places) {
    pb::CoordinatedGroup::Position& told = *into.add_positions();
    if (std::exchange(topic, name.first) != name.first) told.set_topic(name.first);
    told.set_partition(name.second.value);
    told.set_member(place.member);
    told.set_offset(place.committed ? place.committed->offset.value : -1);
    told.set_committed_ms(place.committed ? place.committed->committed_ms : -1);
    told.set_since_ms(place.committed ? place.committed->since_ms : read_since_ms);
  }
}

pb::ConsoleAnswer history_answer(const GroupDescription& group) {
  pb::ConsoleAnswer answer = answer_with(group.error);
  for (const MemberEvent& event : group.facts.history) {
    pb::GroupEvent& told = *answer.add_history();
    told.set_time_ms(event.time_ms);
    told.set_change(static_cast<std::uint32_t>(event.change));
    told.set_member(event.member);
    told.set_host(event.host);
  }
  return answer;
}

pb::ConsoleAnswer damaged_topics_answer(const Replica* replica) {
  pb::ConsoleAnswer answer;
  if (replica == nullptr) return answer;
  TopicId topic;
  for (const PartitionId& id : replica->damaged_partitions())
    if (std::exchange(topic, id.topic) != id.topic) answer.add_damaged_topics(store_topic_id(topic));
  if (replica->damaged_partitions().empty()) return answer;
  for (const auto& [index, queue] : replica->queues().all())
    if (queue->spool && replica->damaged_partitions().contains(*queue->spool))
      answer.add_damaged_topics(store_topic_id(queue->partition.topic));
  return answer;
}

void describe_access(AccessReport report, pb::NodeFigures& into) {
  report.denials.resize(std::min(report.denials.size(), kMostOfAList));
  report.clients.resize(std::min(report.clients.size(), kMostOfAList));
  for (const auto& [denial, count, last_ms] : report.denials) {
    pb::NodeFigures::Denial& told = *into.add_denials();
    told.set_principal(denial.principal);
    told.set_operation(std::string(operation_name(denial.right.operation)));
    told.set_resource(std::string(resource_name(denial.right.resource)));
    told.set_name(denial.name);
    told.set_command(denial.command);
    told.set_count(count);
    told.set_last_ms(last_ms);
  }
  for (const ExposedClient& client : report.clients) {
    pb::NodeFigures::Client& told = *into.add_clients();
    told.set_address(client.host);
    told.set_client_id(client.client_id);
    told.set_software(client.software);
    told.set_protocol(client.protocol);
    told.set_principal(client.principal);
    told.set_anonymous(client.anonymous);
    told.set_plaintext(client.plaintext);
    told.set_last_ms(client.last_ms);
  }
}

}  // namespace

void ask_leader_of(ServiceContext& context, RaftGroupId group, pb::ConsoleQuestion question, Millis limit,
                   ConsoleAnswered done) {
  ask_from(context, group, std::nullopt, std::move(question), limit, std::move(done));
}

void ask_node(ServiceContext& context, NodeId node, pb::ConsoleQuestion question, Millis limit, ConsoleAnswered done) {
  ask_from(context, kControllerGroup, node, std::move(question), limit, std::move(done));
}

void ask_replica(ServiceContext& context, NodeId node, RaftGroupId group, pb::ConsoleQuestion question, Millis limit,
                 ConsoleAnswered done) {
  ask_from(context, group, node, std::move(question), limit, std::move(done));
}

Result<void> outcome_of(const pb::ConsoleAnswer& answer) {
  if (answer.error().empty()) return {};
  pb::Answer general;
  general.set_error(answer.error());
  general.set_why(answer.why());
  return fail(error_of(general).value_or(Error()));
}

ConsoleAnswers::ConsoleAnswers(ServiceContext& context, AskNodeStatus status, AskListeners listeners)
    : context_(context), status_(std::move(status)), listeners_(std::move(listeners)) {
  context.offer(*this);
  context.service<QuestionHandlers>().add_for_node(
      [](const pb::Question& question) { return !question.console().empty(); },
      [this](const pb::Question& question, QuestionHandlers::RawReply done) {
        pb::ConsoleQuestion asked;
        if (!asked.ParseFromString(question.console())) asked.Clear();
        answer(asked, [done = std::move(done)](const pb::ConsoleAnswer& told) mutable {
          done(SharedBytes::copy_of(as_bytes(told.SerializeAsString())));
        });
      });
}

void ConsoleAnswers::ask(RaftGroupId group, std::optional<NodeId> node, const pb::ConsoleQuestion& question,
                         ConsoleAnswered done) {
  const NodeId self = context_.options.node;
  const NodeId asked = node.value_or(is_led_elsewhere(context_, group) ? leader_of(context_, group) : self);
  if (asked == self) return answer(question, std::move(done));
  const Error silent{Errc::not_ready,
                     fmt::format("node {} has not answered. A change may have been made; retry", asked.value)};
  if (context_.nodes == nullptr || !context_.nodes->reachable(asked, group)) return done(answer_with(silent));
  pb::Question wrapped;
  wrapped.set_console(question.SerializeAsString());
  context_.nodes->ask(asked, group, SharedBytes::copy_of(as_bytes(wrapped.SerializeAsString())),
                      [silent, done = std::move(done)](const Result<SharedBytes>& bytes) mutable {
                        pb::ConsoleAnswer told;
                        done(bytes && told.ParseFromString(as_text(*bytes)) ? std::move(told) : answer_with(silent));
                      });
}

void ConsoleAnswers::answer(const pb::ConsoleQuestion& question, ConsoleAnswered done) {
  if (question.has_subjects_of() || question.has_connections()) return ask_all_shards(question, std::move(done));
  if (question.node())
    return status_([this, done = std::move(done)](const NodeStatus& status) mutable {
      pb::ConsoleAnswer told;
      describe_node(status, *told.mutable_node());
      done(std::move(told));
    });
  if (const auto topic = load_topic_id(question.clients_of())) return list_clients(*topic, std::move(done));
  if (question.has_memory_of()) return done(memory_figures(RaftGroupId(question.memory_of())));
  if (question.has_queues_of()) return done(led_queues_answer(context_, RaftGroupId(question.queues_of())));
  if (question.has_damage_of())
    return done(damaged_topics_answer(context_.shard->replica(RaftGroupId(question.damage_of()))));
  if (question.has_history_of())
    return context_.service<GroupService>().describe(
        nullptr, {question.history_of()},
        [done = std::move(done)](const std::vector<GroupDescription>& groups) mutable {
          done(history_answer(groups.front()));
        });
  if (!question.has_groups_of()) return change(question, std::move(done));
  context_.service<GroupService>().standings(PartitionIndex(question.groups_of()), question.only_group(),
                                             [done = std::move(done)](GroupStandings standings) mutable {
                                               pb::ConsoleAnswer told = answer_with(standings.error);
                                               for (GroupStanding& standing : standings.groups)
                                                 describe_group(std::move(standing), *told.add_groups());
                                               done(std::move(told));
                                             });
}

void ConsoleAnswers::describe_node(const NodeStatus& status, pb::NodeFigures& into) {
  into.set_id(context_.options.node.value);
  into.set_version(std::string(kVersion));
  into.set_uptime_ms(static_cast<std::uint64_t>(status.uptime.count()));
  into.set_shards(status.shards);
  into.set_telemetry_bytes(status.telemetry_bytes);
  into.set_has_archive(status.has_archive);
  if (status.archive_age_ms) into.set_archive_age_ms(*status.archive_age_ms);
  into.set_telemetry_budget_bytes(status.telemetry_budget_bytes);
  into.set_disk_total_bytes(status.disk ? status.disk->total_bytes : 0);
  into.set_disk_free_bytes(status.disk ? status.disk->free_bytes : 0);
  into.set_min_free_bytes(status.min_free_bytes);
  into.set_memory_bytes(status.memory_bytes);
  into.set_memory_budget_bytes(status.memory_budget_bytes);
  into.set_kafka_connections(status.connections ? status.connections->kafka : 0);
  into.set_native_connections(status.connections ? status.connections->native : 0);
  into.set_max_connections(status.max_connections);
  into.set_fetched_bytes(status.fetched_bytes);
  into.set_on_network(status.on_network);
  if (status.certificate_left) into.set_certificate_left_ms(status.certificate_left->count());
  // Several nodes may ask at nearly the same time. A status without connections lacks a shard.
  if (const SteadyTime now = context_.clock.steady();
      status.connections && (!writes_before_ || now - writes_compared_ >= std::chrono::seconds(1))) {
    write_p99_us_ = writes_before_ ? status.write_ns.since(*writes_before_).quantile(0.99) / 1000 : 0;
    writes_before_ = std::make_unique<Histogram>(status.write_ns);
    writes_compared_ = now;
  }
  into.set_write_p99_us(write_p99_us_);
  for (const Problem& problem : status.problems) {
    pb::NodeFigures::Problem& told = *into.add_problems();
    told.set_code(problem.code);
    told.set_subject(problem.subject);
    told.set_is_planned(problem.is_planned);
    told.set_is_error(problem.severity == Problem::Severity::error);
    told.set_is_notice(problem.severity == Problem::Severity::notice);
    told.set_text(problem.text);
    told.set_advice(problem.advice);
  }
  describe_access(context_.service<AccessService>().node().report(context_.clock.wall().count()), into);
}

void ConsoleAnswers::list_clients(const TopicId& topic, ConsoleAnswered done) {
  struct OfThread {
    std::optional<Error> error;
    std::vector<TopicClients::Client> clients;
  };
  const auto gather = Gather<OfThread>::begin(
      context_.clock, context_.peers.size(), Millis(500),
      [node = context_.options.node, done = std::move(done)](const std::vector<OfThread>& threads) mutable {
        pb::ConsoleAnswer answer;
        for (const OfThread& thread : threads)
          for (const TopicClients::Client& client : thread.clients) {
            pb::TopicClient& told = *answer.add_clients();
            told.set_client_id(client.client_id);
            told.set_principal(client.principal);
            told.set_address(client.address);
            told.set_writes(client.traffic == Traffic::produce);
            told.set_bytes(client.bytes);
            told.set_bytes_a_second(client.bytes_a_second);
            told.set_idle_ms(static_cast<std::uint64_t>(std::chrono::duration_cast<Millis>(client.idle).count()));
            told.set_connected(client.connected);
            told.set_node(node.value);
          }
        done(std::move(answer));
      });
  for (std::uint32_t thread = 0; thread < context_.peers.size(); ++thread)
    context_.post(ShardId(thread), [gather, topic, origin = context_.id](ServiceContext& there) {
      std::vector<TopicClients::Client> clients = there.clients.of(topic, there.clock.steady());
      std::ranges::sort(clients, std::greater(),
                        [](const auto& one) { return std::pair(one.bytes_a_second, -one.idle); });
      clients.resize(std::min(clients.size(), kMostOfAList));
      there.post(origin, [gather, nth = there.id.value, clients = std::move(clients)](ServiceContext&) mutable {
        gather->take(nth, {std::nullopt, std::move(clients)});
      });
    });
}

pb::ConsoleAnswer ConsoleAnswers::memory_figures(RaftGroupId group) {
  pb::ConsoleAnswer answer;
  const Replica* const replica = context_.shard->replica(group);
  if (replica == nullptr || !replica->ready()) return answer;
  for (const auto& [id, partition] : replica->partitions()) {
    if (!partition->memory) continue;
    pb::MemoryFigures& told = *answer.add_memory();
    told.set_topic_id(store_topic_id(id.topic));
    told.set_partition(id.index.value);
    told.set_start(partition->state.start_offset().value);
    told.set_end(partition->state.end_offset().value);
    told.set_bytes(replica->size_bytes(*partition));
    told.set_appended_bytes(partition->appended_bytes);
    told.set_newest_ms(partition->newest_ms());
  }
  return answer;
}

void ConsoleAnswers::change(const pb::ConsoleQuestion& question, ConsoleAnswered done) {
  const Login login{question.user().empty() ? Login::Kind::anonymous : Login::Kind::user, question.user()};
  const auto caller = std::make_shared<const Caller>(Caller{login, question.address(), "console"});
  ShardServices& services = context_.service<ShardServices>();
  if (question.has_send()) {
    const ProducePart part{{{}, load_topic_id(question.send().topic_id()).value_or(TopicId())},
                           PartitionIndex(question.send().partition()),
                           SharedBytes::copy_of(as_bytes(question.send().batch()))};
    return services.produce(caller, {.parts = {part}},
                            [done = std::move(done)](const std::vector<ProducePartResult>& results) mutable {
                              pb::ConsoleAnswer told = answer_with(results.front().error);
                              told.set_offset(results.front().base_offset.value);
                              done(std::move(told));
                            });
  }
  if (question.has_remove_group())
    return services.groups().remove(
        caller, {question.remove_group()}, [done = std::move(done)](const std::vector<Result<void>>& results) mutable {
          done(answer_with(results.front() ? std::nullopt : std::optional(results.front().error())));
        });
  if (!question.has_move() && !question.has_change_group())
    return done(answer_with(Error{Errc::unsupported, "the node does not know this question of the console"}));
  const auto& asked = question.has_move() ? question.move() : question.change_group();
  GroupChange request{.group = asked.group(), .interrupts = asked.interrupts(), .member = asked.member()};
  if (asked.has_muted()) request.muted = asked.muted();
  for (const auto& one : asked.positions())
    request.positions.push_back(
        {one.topic(), PartitionIndex(one.partition()), Offset(one.offset()), LeaderEpoch(-1), {}});
  services.groups().change(caller, std::move(request), [done = std::move(done)](const Result<void>& outcome) mutable {
    done(answer_with(outcome ? std::nullopt : std::optional(outcome.error())));
  });
}

}  // namespace sluice::broker
