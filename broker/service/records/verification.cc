#include "broker/service/records/verification.h"

#include <utility>

#include "broker/core/topics/coordinator_topics.h"
#include "broker/core/transactions/transaction_row.h"
#include "broker/service/cluster/leaders.h"
#include "broker/service/cluster/stored_formats.h"

namespace sluice::broker {
namespace {

/// A client must not take the trouble of the coordinator for that of the partition.
Error verification_error(Error error) {
  switch (error.code) {
    case Errc::producer_fenced: return {Errc::invalid_producer_epoch, std::move(error.message)};
    case Errc::limit_reached: return {Errc::not_in_transaction, std::move(error.message)};
    case Errc::unknown_transaction:
    case Errc::transaction_unauthorized:
    case Errc::concurrent_transactions: return error;
    default: return {Errc::not_verified, "the coordinator has not confirmed the transaction: " + error.message};
  }
}

/// Why no coordinator can know the id. In a cluster, this node may only lack the topic's row.
Result<void> check_askable(const ServiceContext& context, const std::string& id) {
  if (const auto valid = check_transactional_id(id); !valid)
    return fail(Errc::unknown_transaction, valid.error().message);
  if (context.view.find(kTransactionsTopic) != nullptr) return {};
  if (context.view.node_rows().size() < 2) return fail(no_transactional_id(id));
  return check_formats(context, kTransactionFormats, Errc::transaction_unauthorized, "transactions");
}

void refuse_question(ServiceContext& context, const Error& why, QuestionHandlers::Reply done) {
  context.defer([why, done = std::move(done)]() mutable { done(refusing_answer(why)); });
}

}  // namespace

void ask_transaction_coordinator(ServiceContext& context, PartitionIndex partition, pb::Question::Transaction subject,
                                 QuestionHandlers::Reply done) {
  const auto route = context.route({{}, *coordinator_topic_id(kTransactionsTopic)}, partition);
  if (!route)
    return refuse_question(context, {Errc::not_ready, "transactions have no coordinator at the moment; retry"},
                           std::move(done));
  subject.set_group(route->group.value);
  subject.set_partition(partition.value);
  pb::Question question;
  *question.mutable_transaction() = std::move(subject);
  ask_any_leader(context, route->group, std::move(question), std::move(done));
}

void verify_partitions(ServiceContext& context, const TransactionWriter& writer,
                       const std::vector<PartitionId>& partitions,
                       UniqueFunction<void(std::vector<Result<Verification>>)> done) {
  auto answered = [count = partitions.size(), version = writer.version,
                   done = std::move(done)](const pb::Answer& answer) mutable {
    Result<Verification> outcome = Verification{static_cast<std::int64_t>(answer.number()), version};
    if (auto error = error_of(answer)) outcome = fail(verification_error(std::move(*error)));
    std::vector<Result<Verification>> results(count, outcome);
    for (const std::uint32_t nth : answer.lacking())
      if (nth < count)
        results[nth] =
            fail(Errc::not_in_transaction, "the partition is not in an open transaction of the producer; abort");
    done(std::move(results));
  };
  if (const auto askable = check_askable(context, writer.id); !askable)
    return refuse_question(context, askable.error(), std::move(answered));
  pb::Question::Transaction subject;
  subject.set_id(writer.id);
  pb::Question::Transaction::Verify& verify = *subject.mutable_verify();
  verify.set_producer(writer.producer.id.value);
  verify.set_epoch(writer.producer.epoch);
  verify.set_adds(writer.version == TransactionVersion::v2);
  store_partitions(partitions, verify);
  ask_transaction_coordinator(context, coordinator_partition(writer.id), std::move(subject), std::move(answered));
}

}  // namespace sluice::broker
