#include "broker/service/transactions/transaction_questions.h"

#include <algorithm>
#include <set>

#include "broker/core/groups/topic_expression.h"
#include "broker/core/topics/coordinator_topics.h"
#include "broker/service/gather.h"
#include "broker/service/records/verification.h"
#include "broker/service/transactions/transaction_coordinator.h"

namespace sluice::broker {
namespace {

// ---- Asking ----

TransactionRows transaction_rows_of(const pb::Answer& answer) {
  TransactionRows told{error_of(answer)};
  // The client can't find a better node than this one.
  if (told.error && (told.error->code == Errc::not_leader || told.error->code == Errc::leadership_lost))
    told.error->code = Errc::not_ready;
  for (const pb::Answer::Transaction& one : answer.transactions()) {
    auto row = decode_transaction(one.row());
    if (!row) return {row.error()};
    told.rows.emplace_back(one.id(), std::move(*row));
  }
  return told;
}

void ask_about_id(ServiceContext& context, const std::string& id, pb::Question::Transaction subject,
                  UniqueFunction<void(TransactionRows)> done) {
  auto possible = check_transactional_id(id);
  if (possible && context.view.find(kTransactionsTopic) == nullptr) possible = fail(no_transactional_id(id));
  if (!possible) return context.defer([possible, done = std::move(done)]() mutable { done({possible.error()}); });
  subject.set_id(id);
  ask_transaction_coordinator(
      context, coordinator_partition(id), std::move(subject),
      [done = std::move(done)](const pb::Answer& answer) mutable { done(transaction_rows_of(answer)); });
}

pb::Question::Transaction list_subject_of(const TransactionFilter& filter) {
  pb::Question::Transaction subject;
  pb::Question::Transaction::List& list = *subject.mutable_list();
  for (const TransactionState state : filter.states) list.add_states(static_cast<std::uint32_t>(state));
  for (const ProducerId producer : filter.producers) list.add_producers(producer.value);
  if (filter.longer_than) list.set_longer_than_ms(filter.longer_than->count());
  return subject;
}

/// A partition without a leader is asked, too. Its error tells that the list is not complete.
std::vector<PartitionIndex> coordinators_to_list(const ServiceContext& context, bool of_all_nodes) {
  std::vector<PartitionIndex> chosen;
  const TopicInfo* const topic = context.view.find(kTransactionsTopic);
  if (topic == nullptr) return chosen;
  for (PartitionIndex index(0); const PartitionPlacement& placed : topic->partitions) {
    const NodeId leader = context.view.leadership(placed.group).leader;
    if (of_all_nodes || leader == context.options.node || leader == NodeId()) chosen.push_back(index);
    index = index.next();
  }
  return chosen;
}

// ---- Answering ----

void add_transaction_row(pb::Answer& answer, std::string_view id, const TransactionRow& row) {
  pb::Answer::Transaction& one = *answer.add_transactions();
  one.set_id(std::string(id));
  one.set_row(encode_transaction(row));
}

pb::Answer listed_transactions(const TransactionCoordinator& coordinator, const pb::Question::Transaction::List& list,
                               WallTime now) {
  std::set<TransactionState> states;
  for (const std::uint32_t state : list.states()) states.insert(static_cast<TransactionState>(state));
  std::vector<std::int64_t> producers(list.producers().begin(), list.producers().end());
  std::ranges::sort(producers);
  pb::Answer answer;
  const auto add_if_wanted = [&](std::string_view id, const TransactionRow& row) {
    if (!states.empty() && !states.contains(row.state)) return;
    if (!producers.empty() && !std::ranges::binary_search(producers, row.at_partitions().id.value)) return;
    if (list.has_longer_than_ms() && (row.start_ms < 0 || now.count() - row.start_ms <= list.longer_than_ms())) return;
    add_transaction_row(answer, id, row);
  };
  const bool only_open =
      !states.empty() && std::ranges::all_of(states, [](TransactionState state) { return is_open(state); });
  only_open ? coordinator.for_each_open(add_if_wanted) : coordinator.for_each(add_if_wanted);
  return answer;
}

void answer_verification(TransactionCoordinator& coordinator, const pb::Question::Transaction& question,
                         QuestionHandlers::Reply done) {
  const pb::Question::Transaction::Verify& verify = question.verify();
  const auto partitions = load_partitions(verify);
  if (!partitions) return done(refusing_answer(partitions.error()));
  const ProducerIdentity writer{ProducerId(verify.producer()), static_cast<std::int16_t>(verify.epoch())};
  auto confirmed = [done = std::move(done)](const Result<TransactionalId::Membership>& membership) mutable {
    if (!membership) return done(refusing_answer(membership.error()));
    pb::Answer answer;
    answer.set_number(static_cast<std::uint64_t>(membership->number));
    for (const std::uint32_t nth : membership->lacking) answer.add_lacking(nth);
    done(std::move(answer));
  };
  coordinator.with(question.id(), std::move(confirmed), [&](TransactionalId& id, auto then) {
    if (verify.adds()) return id.add(writer, *partitions, std::move(then));
    id.verify(writer, *partitions, std::move(then));
  });
}

}  // namespace

/// The asking thread matches the ids, so that a costly expression does not hold up a shard.
void ask_for_rows(ServiceContext& context, const TransactionFilter& filter,
                  UniqueFunction<void(TransactionRows)> done) {
  constexpr Millis kListedWithin{10'000};
  std::optional<TopicExpression> expression;
  if (!filter.id_expression.empty()) {
    auto parsed = TopicExpression::parse(filter.id_expression);
    if (!parsed) return context.defer([why = parsed.error(), done = std::move(done)]() mutable { done({why}); });
    expression = std::move(*parsed);
  }
  const std::vector<PartitionIndex> asked = coordinators_to_list(context, filter.of_all_nodes);
  if (asked.empty()) return context.defer([done = std::move(done)]() mutable { done({}); });
  const auto gather =
      Gather<TransactionRows>::begin(context.clock, asked.size(), kListedWithin,
                                     [expression, done = std::move(done)](std::vector<TransactionRows> parts) mutable {
                                       TransactionRows all;
                                       for (TransactionRows& part : parts) {
                                         if (part.error) all.error = part.error;
                                         for (auto& named : part.rows)
                                           if (!expression || expression->matches(named.first))
                                             all.rows.push_back(std::move(named));
                                       }
                                       done(std::move(all));
                                     });
  for (std::size_t nth = 0; nth < asked.size(); ++nth)
    ask_transaction_coordinator(context, asked[nth], list_subject_of(filter), [gather, nth](const pb::Answer& answer) {
      gather->take(nth, transaction_rows_of(answer));
    });
}

void ask_for_row(ServiceContext& context, const std::string& id, UniqueFunction<void(Result<TransactionRow>)> done) {
  ask_about_id(context, id, {}, [id, done = std::move(done)](TransactionRows told) mutable {
    if (told.rows.empty()) return done(fail(told.error ? *told.error : no_transactional_id(id)));
    done(std::move(told.rows.front().second));
  });
}

void ask_to_abort(ServiceContext& context, const std::string& id, UniqueFunction<void(Result<void>)> done) {
  pb::Question::Transaction subject;
  subject.set_abort(true);
  ask_about_id(context, id, std::move(subject), [done = std::move(done)](const TransactionRows& told) mutable {
    told.error ? done(fail(*told.error)) : done({});
  });
}

/// The question has no id.
void ask_for_id_count(ServiceContext& context, std::size_t assumed, UniqueFunction<void(std::size_t)> done) {
  constexpr Millis kCountedWithin{2'000};
  struct Count {
    std::optional<Error> error;
    std::size_t ids = 0;
  };
  auto add_up = [assumed, done = std::move(done)](const std::vector<Count>& counts) mutable {
    std::size_t sum = 0;
    for (const Count& count : counts) sum += count.error ? assumed : count.ids;
    done(sum);
  };
  const auto gather = Gather<Count>::begin(context.clock, kCoordinatorPartitions, kCountedWithin, std::move(add_up));
  for (PartitionIndex index(0); index.value < kCoordinatorPartitions; index = index.next())
    ask_transaction_coordinator(context, index, {}, [gather, index](const pb::Answer& answer) {
      gather->take(static_cast<std::size_t>(index.value), {error_of(answer), answer.number()});
    });
}

void answer_transaction_question(TransactionCoordinator& coordinator, const pb::Question::Transaction& question,
                                 WallTime now, QuestionHandlers::Reply done) {
  if (question.has_verify()) return answer_verification(coordinator, question, std::move(done));
  if (question.has_list()) return done(listed_transactions(coordinator, question.list(), now));
  if (question.abort()) {
    auto aborted = [done = std::move(done)](const Result<void>& outcome) mutable {
      done(outcome ? pb::Answer() : refusing_answer(outcome.error()));
    };
    return coordinator.with(question.id(), std::move(aborted),
                            [](TransactionalId& id, auto then) { id.abort(std::move(then)); });
  }
  pb::Answer answer;
  if (question.id().empty()) answer.set_number(coordinator.id_count());
  if (const auto row = coordinator.row(question.id())) add_transaction_row(answer, question.id(), *row);
  done(std::move(answer));
}

}  // namespace sluice::broker
