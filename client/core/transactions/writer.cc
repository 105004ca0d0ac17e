// See transaction.h: a writer begins and ends, and the public classes pass their calls on.
#include "client/core/no_handle.h"
#include "client/core/transactions/transaction.h"
#include "protocol/base/utf8.h"

namespace sluice {

Pending<TransactionWriter> start_writer(const std::shared_ptr<Core>& core, TransactionOptions options, Millis timeout) {
  auto pending = core->pending<TransactionWriter>();
  const auto writer =
      std::make_shared<TransactionWriter::Impl>(core, std::move(options), TransactionalId::WhenFenced::give_up);
  core->post([writer, timeout, done = pending.finisher()] {
    writer->start(timeout, [writer, done](const Result<void>& started) {
      started ? done(TransactionWriter(handle_of(*writer->core, writer))) : done(started.error());
    });
  });
  return pending;
}

void finish_transactions(Core& core, Millis timeout) {
  const Pending<void> finished;
  core.post([&core, timeout, done = finished.finisher()] {
    if (core.transactions.empty()) return done({});
    const auto timer = core.runtime->clock().call_after(std::max(timeout, Millis(1)), [weak = core.weak_from_this()] {
      if (const auto alive = weak.lock()) abandon_transactions(*alive);
    });
    const auto left = std::make_shared<std::size_t>(core.transactions.size());
    for (const auto& transaction : core.transactions)
      transaction->wind_up([&core, timer, left, done] {
        if (--*left != 0) return;
        core.runtime->clock().cancel(timer);
        done({});
      });
  });
  (void)finished.get();
}

void abandon_transactions(Core& core) {
  while (!core.transactions.empty())
    core.transactions.back()->abandon();  // the newest first, so that none gets its turn
}

}  // namespace sluice

namespace sluice_transactions {

using namespace sluice;

namespace {
constexpr NoHandle kNoTransaction{"Transaction", "begin() of a writer from Client::transactions()"};
}

void TransactionWriter::Impl::start(Millis timeout, TransactionalId::Done done) {
  if (options.id.empty() || !is_utf8(options.id))
    return done(make_error(ErrorCode::invalid_argument, "a transactional id is UTF-8 text, and is not empty"));
  if (options.timeout.count() <= 0)
    return done(make_error(ErrorCode::invalid_argument, "the `timeout` of transactions has to be at least 1 ms"));
  id.prepare(core->deadline(timeout), std::move(done));
}

std::shared_ptr<Transaction::Impl> TransactionWriter::Impl::begin() {
  auto transaction = std::make_shared<Transaction::Impl>(shared_from_this());
  transaction->start();
  return handle_of(*core, std::move(transaction));
}

Transaction TransactionWriter::begin() const { return Transaction(impl_ ? impl_->begin() : nullptr); }

void Transaction::send(std::string_view topic, const Message& message) const {
  if (impl_) impl_->send(topic, message);
}

void Transaction::consumed(const Batch& batch) const {
  if (!impl_) return;
  if (!batch.empty()) return impl_->consume(*BatchAccess::held(batch), batch.size());
  if (BatchAccess::was_released(batch))
    impl_->fail(make_error(ErrorCode::invalid_argument, "consumed() got a released batch; call it before release()"));
}

Pending<void> Transaction::commit(Millis timeout) const {
  if (!impl_) return kNoTransaction;
  if (impl_->is_lent)
    return Pending<void>::done(
        make_error(ErrorCode::invalid_argument, "process() commits this transaction; return from the function"));
  return impl_->end(Decision::commit, timeout);
}

Pending<void> Transaction::abort(Millis timeout) const {
  if (!impl_) return kNoTransaction;
  if (!impl_->is_lent) return impl_->end(Decision::abort, timeout);
  impl_->fail(make_error(ErrorCode::aborted, "the function has called abort()"));
  return Pending<void>::done({});
}

std::optional<Error> Transaction::failure() const { return impl_ ? impl_->failure() : kNoTransaction.error(); }

}  // namespace sluice_transactions
