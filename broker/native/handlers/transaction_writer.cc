// INIT_TRANSACTIONS, KEEP_TRANSACTIONS and END_TRANSACTION. Native writers share the coordinators with Kafka's clients,
// and always use version 2.
#include <limits>

#include "broker/api/transaction_api.h"
#include "broker/native/handlers.h"

namespace sluice::broker {
namespace {

constexpr Millis kTransactionCoordinatorWait{5'000};

auto answer_with_identity(NativeCallPtr call) {
  return [call = std::move(call)](const Result<ProducerIdentity>& identity) {
    if (!identity) return call->fail(identity.error());
    native::pb::Producer reply;
    reply.set_producer_id(identity->id.value);
    reply.set_producer_epoch(identity->epoch);
    call->reply(native::FrameKind::producer, reply);
  };
}

void init_at_coordinator(NativeCallPtr call, InitTransactions request, const Result<void>& found) {
  // Kafka reports a low level of the cluster as a missing right.
  if (!found && found.error().code == Errc::transaction_unauthorized &&
      call->allows({Resource::transactional_id, Operation::describe}, request.id))
    return call->fail(Errc::unsupported, found.error().message);
  if (!found) return call->fail(found.error());
  TransactionApi& transactions = call->broker().transactions();
  const CallerPtr caller = call->caller();
  transactions.init(caller, std::move(request), answer_with_identity(std::move(call)));
}

}  // namespace

Result<TransactionWriter> transaction_writer(const native::pb::WriterIdentity& told) {
  if (told.id().empty() || told.producer_id() < 0 || told.producer_epoch() < 0 ||
      told.producer_epoch() > std::numeric_limits<std::int16_t>::max())
    return fail(Errc::invalid_argument,
                "a writer has a transactional id, a producer id from 0 on, and an epoch of 0 to 32767");
  return TransactionWriter{told.id(),
                           {ProducerId(told.producer_id()), static_cast<std::int16_t>(told.producer_epoch())},
                           TransactionVersion::v2};
}

void handle_init_transactions(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::InitTransactions>();
  if (!asked) return;
  InitTransactions request{asked->writer().id(), Millis(asked->timeout_ms())};
  if (asked->continues()) {
    const auto writer = transaction_writer(asked->writer());
    if (!writer) return call->fail(writer.error());
    request.current = writer->producer;
  }
  if (auto allowed = call->require(kWriteTransactions, request.id); !allowed) return call->fail(allowed.error());
  TransactionApi& transactions = call->broker().transactions();
  const CallerPtr caller = call->caller();
  transactions.find_coordinators(
      caller, {asked->writer().id()}, kTransactionCoordinatorWait,
      [call = std::move(call), request = std::move(request)](const std::vector<Result<void>>& found) mutable {
        init_at_coordinator(std::move(call), std::move(request), found.front());
      });
}

void handle_keep_transactions(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::KeepTransactions>();
  if (!asked) return;
  auto writer = transaction_writer(asked->writer());
  if (!writer) return call->fail(writer.error());
  TransactionApi& transactions = call->broker().transactions();
  const CallerPtr caller = call->caller();
  transactions.attach(caller, std::move(*writer), [call = std::move(call)](const Result<void>& outcome) {
    outcome ? call->reply(native::FrameKind::done, native::pb::Done()) : call->fail(outcome.error());
  });
}

void handle_end_transaction(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::EndTransaction>();
  if (!asked) return;
  auto writer = transaction_writer(asked->writer());
  if (!writer) return call->fail(writer.error());
  TransactionApi& transactions = call->broker().transactions();
  const CallerPtr caller = call->caller();
  transactions.end(caller, std::move(*writer), asked->commit() ? Decision::commit : Decision::abort,
                   answer_with_identity(std::move(call)));
}

}  // namespace sluice::broker
