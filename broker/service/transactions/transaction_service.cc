#include "broker/service/transactions/transaction_service.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/topics/coordinator_topics.h"
#include "broker/service/cluster/stored_formats.h"
#include "broker/service/gather.h"
#include "broker/service/records/producer_id_service.h"
#include "broker/service/transactions/markers.h"
#include "broker/service/transactions/transaction_coordinator.h"
#include "broker/service/transactions/transaction_questions.h"
#include "broker/shard/shard.h"
#include "protocol/base/utf8.h"

namespace sluice::broker {
namespace {

/// For the requests that have no time-out.
constexpr Millis kTransactionCallLimit{10'000};

template <class Outcome>
void refuse_transaction_call(ServiceContext& context, UniqueFunction<void(Outcome)> done, Error why) {
  context.defer([why = std::move(why), done = std::move(done)]() mutable { done(fail(std::move(why))); });
}

/// Only the first part gets the text of an error, because there may be very many.
std::vector<Result<void>> outcome_of_all(std::size_t parts, const Result<void>& outcome) {
  std::vector<Result<void>> results(parts, outcome ? outcome : fail(outcome.error().code, "see the first"));
  if (parts > 0) results.front() = outcome;
  return results;
}

TransactionDescription description_of(std::string id, const TransactionRow& row, const ClusterView& view) {
  // While markers are under way, tools need the producer id that the partitions show.
  TransactionDescription description{std::move(id), std::nullopt, row.state,   row.at_partitions(),
                                     row.owner,     row.timeout,  row.start_ms};
  for (const PartitionId& partition : row.partitions)
    if (const TopicInfo* const topic = view.find(partition.topic))
      description.partitions.push_back({topic->name, partition.index});
  return description;
}

}  // namespace

TransactionService::TransactionService(ServiceContext& context)
    : context_(context),
      lookup_(context, kTransactionsTopic, "transactional id", check_transactional_id),
      clocks_(std::min<Nanos>(kClocksAgreeFor, context.options.transactions.id_expiry)) {
  context.offer(*this);
  add_marker_handler(context);
  context.service<QuestionHandlers>().add_for_leader(
      [](const pb::Question& question) { return group_if(question.has_transaction(), question.transaction().group()); },
      [this](const pb::Question& question, QuestionHandlers::Reply done) {
        const pb::Question::Transaction& subject = question.transaction();
        const auto found = coordinator(RaftGroupId(subject.group()), PartitionIndex(subject.partition()));
        if (!found) return done(refusing_answer(found.error()));
        answer_transaction_question(**found, subject, context_.cluster_time(), std::move(done));
      });
}

TransactionService::~TransactionService() = default;

// ---- The coordinators of this shard ----

Result<TransactionCoordinator*> TransactionService::coordinator(RaftGroupId group, PartitionIndex partition) {
  if (context_.draining) return fail(Errc::not_leader, "the node shuts down");
  if (const auto at = coordinators_.find(partition); at != coordinators_.end()) return at->second.get();
  const auto led = local_partition(*context_.shard, group, {*coordinator_topic_id(kTransactionsTopic), partition});
  if (!led) return fail(led.error().code == Errc::not_leader ? Errc::not_leader : Errc::not_ready, led.error().message);
  auto& made = coordinators_[partition] = std::make_unique<TransactionCoordinator>(context_, *led);
  return made.get();
}

void TransactionService::leadership_changed(RaftGroupId group, bool ready) {
  std::erase_if(coordinators_, [&](auto& entry) {
    if (entry.second->raft_group() != group) return false;
    entry.second->stop({Errc::not_leader, "the transactional id has another coordinator"});
    return true;
  });
  if (ready) load(group, PartitionIndex(0));
}

/// Makes the coordinators of a group, one in a step.
void TransactionService::load(RaftGroupId group, PartitionIndex from) {
  context_.post_to<TransactionService>(context_.id, [group, from](TransactionService& self) {
    for (PartitionIndex index = from; index.value < kCoordinatorPartitions; index = index.next())
      if (self.coordinator(group, index)) return self.load(group, index.next());
  });
}

void TransactionService::drain() {
  for (auto& [index, coordinator] : std::exchange(coordinators_, {}))
    coordinator->stop({Errc::not_leader, "the node shuts down; look for the coordinator again"});
}

void TransactionService::sweep() {
  if (context_.shard == nullptr || context_.draining || context_.view.find(kTransactionsTopic) == nullptr) return;
  TransactionStats& stats = context_.stats.transactions;
  stats.ids = stats.open = 0;
  const std::int64_t now_ms = context_.cluster_time().count();
  std::int64_t first_start_ms = now_ms;
  for (const auto& [index, coordinator] : coordinators_) {
    stats.ids += coordinator->id_count();
    coordinator->for_each_open([&](std::string_view, const TransactionRow& row) {
      ++stats.open;
      first_start_ms = std::min(first_start_ms, row.start_ms);
    });
  }
  stats.oldest_ms = static_cast<std::uint64_t>(now_ms - first_start_ms);
  orphans_.sweep();
  clocks_.look(context_.clock.wall(), context_.clock.since_boot());
  if (clocks_.trusted() && !context_.is_time_disputed()) expire(PartitionIndex(0));
}

/// Looks at the coordinators from this one on, one in a step.
void TransactionService::expire(PartitionIndex from) {
  const auto at = coordinators_.lower_bound(from);
  if (at == coordinators_.end()) return;
  at->second->expire_some();
  context_.post_to<TransactionService>(context_.id,
                                       [next = at->first.next()](TransactionService& self) { self.expire(next); });
}

// ---- The way to a coordinator ----

Result<PartitionRoute> TransactionService::route(const std::string& id) const {
  if (auto valid = check_transactional_id(id); !valid) return fail(valid.error());
  auto found = context_.route({{}, *coordinator_topic_id(kTransactionsTopic)}, coordinator_partition(id));
  if (found || found.error().code != Errc::unknown_topic_id) return found;
  if (auto allowed = check_formats(context_, kTransactionFormats, Errc::transaction_unauthorized, "transactions");
      !allowed)
    return fail(allowed.error());
  return fail(Errc::not_leader, "transactions have no coordinator yet; look for it");
}

template <class Outcome, class Work>
void TransactionService::ask_coordinator(std::string id, UniqueFunction<void(Outcome)> done, Work work) {
  const auto to = route(id);
  if (!to) return refuse_transaction_call(context_, std::move(done), to.error());
  auto at_shard = [group = to->group, partition = to->id.index, origin = context_.id, id = std::move(id),
                   work = std::move(work), done = std::move(done)](TransactionService& there) mutable {
    UniqueFunction<void(Outcome)> answer = [&there, origin, done = std::move(done)](Outcome told) mutable {
      there.context_.post(
          origin, [told = std::move(told), done = std::move(done)](ServiceContext&) mutable { done(std::move(told)); });
    };
    const auto found = there.coordinator(group, partition);
    if (!found) return answer(fail(found.error()));
    work(**found, id, std::move(answer));
  };
  context_.post_to<TransactionService>(to->shard, std::move(at_shard));
}

template <class Outcome, class Work>
void TransactionService::ask_id(std::string id, UniqueFunction<void(Outcome)> done, Work work) {
  ask_coordinator(std::move(id), std::move(done),
                  [work = std::move(work)](TransactionCoordinator& there, const std::string& name, auto answer) {
                    there.with(name, std::move(answer), work);
                  });
}

template <class Work>
void TransactionService::with_unused_id(UniqueFunction<void(Result<ProducerIdentity>)> done, Work work) {
  context_.service<ProducerIdService>().init(
      kTransactionCallLimit,
      [work = std::move(work), done = std::move(done)](const Result<ProducerIdentity>& unused) mutable {
        if (!unused) return done(fail(Errc::not_ready, unused.error().message));
        work(unused->id, std::move(done));
      });
}

// ---- Writers ----

void TransactionService::find_coordinators(const CallerPtr&, std::vector<std::string> ids, Millis timeout,
                                           UniqueFunction<void(std::vector<Result<void>>)> done) {
  if (context_.view.find(kTransactionsTopic) != nullptr) return lookup_.find(std::move(ids), timeout, std::move(done));
  // A request without a valid id must not shut out older releases.
  std::vector<Result<void>> checked;
  for (const std::string& id : ids) checked.push_back(check_transactional_id(id));
  if (std::ranges::none_of(checked, [](const Result<void>& valid) { return valid.has_value(); }))
    return context_.defer(
        [checked = std::move(checked), done = std::move(done)]() mutable { done(std::move(checked)); });
  allow_formats(context_, kTransactionFormats, Errc::transaction_unauthorized, "transactions",
                [this, ids = std::move(ids), timeout, done = std::move(done)](Result<void> allowed) mutable {
                  if (allowed) return lookup_.find(std::move(ids), timeout, std::move(done));
                  if (allowed.error().code != Errc::transaction_unauthorized) allowed.error().code = Errc::not_ready;
                  done(outcome_of_all(ids.size(), allowed));
                });
}

void TransactionService::init(const CallerPtr& caller, InitTransactions request,
                              UniqueFunction<void(Result<ProducerIdentity>)> done) {
  if (auto valid = check_transactional_id(request.id); !valid)
    return refuse_transaction_call(context_, std::move(done), valid.error());
  const Millis timeout = request.transaction_timeout, most = context_.options.transactions.most_timeout;
  if (timeout <= Millis(0) || timeout > most)
    return refuse_transaction_call(
        context_, std::move(done),
        {Errc::invalid_transaction_timeout,
         fmt::format("a transaction's timeout is 1 to {} ms (transactions.max_timeout_ms), not {}", most.count(),
                     timeout.count())});
  if (context_.view.find(kTransactionsTopic) == nullptr)
    return find_coordinators(
        caller, {request.id}, kTransactionCallLimit,
        [this, caller, request, done = std::move(done)](const std::vector<Result<void>>& found) mutable {
          if (!found.front()) return done(fail(found.front().error()));
          init(caller, std::move(request), std::move(done));
        });
  with_unused_id(std::move(done), [this, caller, request](ProducerId unused, auto answer) {
    const TransactionalId::Init asked{request.current, request.transaction_timeout, caller->login.principal(), unused};
    ask_coordinator(request.id, std::move(answer),
                    [asked](TransactionCoordinator& there, const std::string& id, auto then) {
                      there.init(id, asked, std::move(then));
                    });
  });
}

void TransactionService::add(const CallerPtr& caller, TransactionWriter writer, std::vector<PartitionId> partitions,
                             UniqueFunction<void(Result<void>)> done) {
  TransactionalId::Confirmed added = [done =
                                          std::move(done)](const Result<TransactionalId::Membership>& outcome) mutable {
    outcome ? done({}) : done(fail(outcome.error()));
  };
  ask_id(std::move(writer.id), std::move(added),
         [caller, producer = writer.producer, partitions = std::move(partitions)](TransactionalId& id, auto then) {
           id.add(producer, partitions, std::move(then), caller->connection);
         });
}

void TransactionService::add_partitions(const CallerPtr& caller, TransactionWriter writer,
                                        std::vector<TransactionPart> parts,
                                        UniqueFunction<void(std::vector<Result<void>>)> done) {
  std::vector<PartitionId> partitions;
  std::vector<Result<void>> refusals;
  for (const TransactionPart& part : parts) {
    const TopicInfo* const topic = context_.view.find(part.topic);
    if (topic == nullptr || topic->phase != TopicPhase::live || part.partition.value < 0 ||
        part.partition.value >= std::ssize(topic->partitions)) {
      refusals.emplace_back(fail(Errc::unknown_topic, "there is no such partition"));
    } else if (topic->internal) {
      refusals.emplace_back(fail(Errc::invalid_topic, "internal topics are written by the broker alone"));
    } else {
      refusals.emplace_back(fail(Errc::not_attempted, "not added"));
      partitions.push_back({topic->id, part.partition});
    }
  }
  if (partitions.size() < parts.size())
    return context_.defer(
        [refusals = std::move(refusals), done = std::move(done)]() mutable { done(std::move(refusals)); });
  add(caller, std::move(writer), std::move(partitions),
      [count = parts.size(), done = std::move(done)](const Result<void>& added) mutable {
        done(outcome_of_all(count, added));
      });
}

void TransactionService::add_positions(const CallerPtr& caller, TransactionWriter writer, std::string group,
                                       UniqueFunction<void(Result<void>)> done) {
  if (!is_utf8(group))
    return refuse_transaction_call(context_, std::move(done), {Errc::invalid_group, "a group's name is UTF-8 text"});
  add(caller, std::move(writer), {PartitionId{*coordinator_topic_id(kGroupsTopic), coordinator_partition(group)}},
      std::move(done));
}

void TransactionService::end(const CallerPtr& caller, TransactionWriter writer, Decision decision,
                             UniqueFunction<void(Result<ProducerIdentity>)> done) {
  const bool needs_id = writer.version == TransactionVersion::v2 && writer.producer.epoch >= kLastWriterEpoch;
  auto ask = [this, caller, writer = std::move(writer), decision](std::optional<ProducerId> unused,
                                                                  TransactionalId::Identified answer) {
    const TransactionalId::End asked{writer.producer, writer.version,     decision,
                                     unused,          caller->connection, caller->connected_at};
    ask_id(writer.id, std::move(answer), [asked](TransactionalId& id, auto then) { id.end(asked, std::move(then)); });
  };
  if (needs_id) return with_unused_id(std::move(done), std::move(ask));
  ask(std::nullopt, std::move(done));
}

void TransactionService::attach(const CallerPtr& caller, TransactionWriter writer,
                                UniqueFunction<void(Result<void>)> done) {
  ask_id(std::move(writer.id), std::move(done), [caller, producer = writer.producer](TransactionalId& id, auto then) {
    id.attach(producer, caller->connection, std::move(then));
  });
}

// ---- Tools ----

void TransactionService::abort(const CallerPtr&, std::string id, UniqueFunction<void(Result<void>)> done) {
  ask_to_abort(context_, id, std::move(done));
}

void TransactionService::describe(const CallerPtr&, std::vector<std::string> ids,
                                  UniqueFunction<void(std::vector<TransactionDescription>)> done) {
  describe_rest(std::move(ids), {}, std::move(done));
}

/// Asks for a few ids at a time, so that a long list fills no mailbox and no link.
void TransactionService::describe_rest(std::vector<std::string> ids, Descriptions described,
                                       UniqueFunction<void(Descriptions)> done) {
  constexpr std::ptrdiff_t kDescribedAtOnce = 256;
  const auto first = ids.begin() + std::ssize(described);
  const std::vector<std::string> asked(first, first + std::min(kDescribedAtOnce, ids.end() - first));
  if (asked.empty())
    return context_.defer(
        [described = std::move(described), done = std::move(done)]() mutable { done(std::move(described)); });
  const auto gather =
      Gather<TransactionDescription>::begin(context_.clock, asked.size(), kTransactionCallLimit,
                                            [this, ids = std::move(ids), described = std::move(described),
                                             done = std::move(done)](Descriptions more) mutable {
                                              for (TransactionDescription& one : more) {
                                                one.id = ids[described.size()];
                                                described.push_back(std::move(one));
                                              }
                                              describe_rest(std::move(ids), std::move(described), std::move(done));
                                            });
  for (std::size_t nth = 0; nth < asked.size(); ++nth)
    ask_for_row(context_, asked[nth], [this, gather, nth](const Result<TransactionRow>& row) {
      gather->take(nth, row ? description_of({}, *row, context_.view) : TransactionDescription{{}, row.error()});
    });
}

void TransactionService::list(const CallerPtr&, TransactionFilter filter, UniqueFunction<void(TransactionList)> done) {
  ask_for_rows(context_, filter, [this, done = std::move(done)](TransactionRows told) mutable {
    TransactionList listed{std::move(told.error), {}};
    for (auto& [id, row] : told.rows) listed.transactions.push_back(description_of(std::move(id), row, context_.view));
    done(std::move(listed));
  });
}

}  // namespace sluice::broker
