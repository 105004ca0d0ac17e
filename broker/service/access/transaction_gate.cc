#include "broker/service/access/transaction_gate.h"

#include <algorithm>

#include "broker/service/access/sieve.h"
#include "broker/service/access/topic_waits.h"

namespace sluice::broker {
namespace {

constexpr Right kToWriteTopic{Resource::topic, Operation::write};

auto to_describe_each_id(Sieve& sieve) {
  return [&sieve](const std::string& id) { return sieve.check(kToDescribeTransactions, id); };
}

/// Removes the partitions of the topics that the caller may not describe.
void hide_topics(const Sieve& sieve, std::vector<TransactionDescription>& transactions) {
  for (TransactionDescription& transaction : transactions)
    std::erase_if(transaction.partitions, [&](const TransactionPart& part) {
      return !sieve.allows({Resource::topic, Operation::describe}, part.topic);
    });
}

}  // namespace

void TransactionGate::find_coordinators(const CallerPtr& caller, std::vector<std::string> ids, Millis timeout,
                                        UniqueFunction<void(std::vector<Result<void>>)> done) {
  Sieve sieve(context_, *caller);
  sieve.sift(std::move(ids), std::move(done), to_describe_each_id(sieve), RefusedAs<Result<void>>(),
             [&](auto allowed, auto then) {
               inner().find_coordinators(caller, std::move(allowed), timeout, std::move(then));
             });
}

void TransactionGate::init(const CallerPtr& caller, InitTransactions request,
                           UniqueFunction<void(Result<ProducerIdentity>)> done) {
  Sieve sieve(context_, *caller);
  if (auto error = sieve.check(kToWriteTransactions, request.id)) return sieve.refuse(std::move(done), fail(*error));
  inner().init(caller, std::move(request), std::move(done));
}

void TransactionGate::add_partitions(const CallerPtr& caller, TransactionWriter writer,
                                     std::vector<TransactionPart> parts,
                                     UniqueFunction<void(std::vector<Result<void>>)> done) {
  if (auto& waits = context_.service<TopicWaits>(); waits.must_hold(*caller, parts))
    return waits.hold(this, &TransactionGate::add_partitions, caller, std::move(writer), std::move(parts),
                      std::move(done));
  Sieve sieve(context_, *caller);
  if (auto error = sieve.check(kToWriteTransactions, writer.id))
    return sieve.refuse_all(parts.size(), std::move(done), *error);
  if (std::ranges::all_of(parts, [&](const TransactionPart& part) { return sieve.allows(kToWriteTopic, part.topic); }))
    return inner().add_partitions(caller, std::move(writer), std::move(parts), std::move(done));
  std::vector<Result<void>> results;
  for (const TransactionPart& part : parts)
    results.emplace_back(
        fail(sieve.check(kToWriteTopic, part.topic).value_or(Error{Errc::not_attempted, "not added"})));
  sieve.refuse(std::move(done), std::move(results));
}

void TransactionGate::add_positions(const CallerPtr& caller, TransactionWriter writer, std::string group,
                                    UniqueFunction<void(Result<void>)> done) {
  Sieve sieve(context_, *caller);
  std::optional<Error> error = sieve.check(kToWriteTransactions, writer.id);
  if (!error) error = sieve.check({Resource::group, Operation::read}, group);
  if (error) return sieve.refuse(std::move(done), fail(*error));
  inner().add_positions(caller, std::move(writer), std::move(group), std::move(done));
}

void TransactionGate::end(const CallerPtr& caller, TransactionWriter writer, Decision decision,
                          UniqueFunction<void(Result<ProducerIdentity>)> done) {
  Sieve sieve(context_, *caller);
  if (auto error = sieve.check(kToWriteTransactions, writer.id)) return sieve.refuse(std::move(done), fail(*error));
  inner().end(caller, std::move(writer), decision, std::move(done));
}

void TransactionGate::attach(const CallerPtr& caller, TransactionWriter writer,
                             UniqueFunction<void(Result<void>)> done) {
  Sieve sieve(context_, *caller);
  if (auto error = sieve.check(kToWriteTransactions, writer.id)) return sieve.refuse(std::move(done), fail(*error));
  inner().attach(caller, std::move(writer), std::move(done));
}

void TransactionGate::abort(const CallerPtr& caller, std::string id, UniqueFunction<void(Result<void>)> done) {
  Sieve sieve(context_, *caller);
  if (auto error = check_to_abort(sieve, id)) return sieve.refuse(std::move(done), fail(*error));
  inner().abort(caller, std::move(id), std::move(done));
}

void TransactionGate::describe(const CallerPtr& caller, std::vector<std::string> ids,
                               UniqueFunction<void(std::vector<TransactionDescription>)> done) {
  Sieve sieve(context_, *caller);
  done = [this, caller, done = std::move(done)](std::vector<TransactionDescription> described) mutable {
    hide_topics(Sieve(context_, *caller), described);
    done(std::move(described));
  };
  const auto refused = [](const std::string& id, Error error) { return TransactionDescription{id, std::move(error)}; };
  sieve.sift(std::move(ids), std::move(done), to_describe_each_id(sieve), refused,
             [&](auto allowed, auto then) { inner().describe(caller, std::move(allowed), std::move(then)); });
}

void TransactionGate::list(const CallerPtr& caller, TransactionFilter filter,
                           UniqueFunction<void(TransactionList)> done) {
  inner().list(caller, std::move(filter), [this, caller, done = std::move(done)](TransactionList list) mutable {
    const Sieve sieve(context_, *caller);
    std::erase_if(list.transactions,
                  [&](const TransactionDescription& one) { return !sieve.allows(kToDescribeTransactions, one.id); });
    hide_topics(sieve, list.transactions);
    done(std::move(list));
  });
}

}  // namespace sluice::broker
