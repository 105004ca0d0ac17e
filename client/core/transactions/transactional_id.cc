#include "client/core/transactions/transactional_id.h"

#include <fmt/format.h>

#include "protocol/native/publish.pb.h"
#include "protocol/native/transaction_writer.pb.h"

namespace sluice {

using native::FrameKind;
namespace pb = native::pb;

namespace {
constexpr Nanos kEpochAttempt = std::chrono::seconds(10), kEpochAgain = std::chrono::milliseconds(50);
constexpr Nanos kKeepEvery = std::chrono::seconds(1);

/// Whether an earlier copy of a refused commit may have succeeded. A new owner wipes out the traces of that.
bool may_have_committed(const Error& refusal, int sends) {
  using enum ErrorCode;
  if (refusal.code == invalid_transaction_state) return false;
  const bool is_clear = refusal.code == fenced || refusal.code == unknown_transaction || refusal.code == unauthorized;
  return sends > (is_clear ? 1 : 0);
}
}  // namespace

void TransactionalId::fill(pb::WriterIdentity& into) const {
  into.set_id(options_.id);
  into.set_producer_id(producer_.value);
  into.set_producer_epoch(epoch_);
}

void TransactionalId::ask_for_epoch(const Cluster::Question& question, Done done) {
  Cluster::Question attempt = question;
  attempt.deadline = std::min<SteadyTime>(question.deadline, core_.runtime->clock().steady() + kEpochAttempt);
  core_.cluster.ask(coordinator(), std::move(attempt),
                    [this, question, done = std::move(done)](const Result<native::Frame>& answer) mutable {
                      Clock& clock = core_.runtime->clock();
                      if (!answer) {
                        if (core_.cluster.closed() || !is_passing(answer.error()) ||
                            clock.steady() + kEpochAgain >= question.deadline)
                          return done(answer.error());
                        clock.call_after(kEpochAgain, [this, question, done = std::move(done)]() mutable {
                          ask_for_epoch(question, std::move(done));
                        });
                        return;
                      }
                      pb::Producer told;
                      if (const auto parsed = parse_header(*answer, told); !parsed)
                        return done(to_public(parsed.error()));
                      producer_ = ProducerId(told.producer_id());
                      epoch_ = static_cast<std::int16_t>(told.producer_epoch());
                      stale_ = false;
                      done({});
                    });
}

void TransactionalId::prepare(SteadyTime deadline, Done done) {
  if (!stale_) return done({});
  const auto init = std::make_shared<pb::InitTransactions>();
  fill(*init->mutable_writer());
  init->set_continues(producer_.value >= 0);
  init->set_timeout_ms(static_cast<std::uint32_t>(core_.limit(options_.timeout).count()));
  keep_at_ = SteadyTime(0);
  ask_for_epoch({FrameKind::init_transactions, init, true, deadline, native::kFeatureTransactions},
                [this, done = std::move(done)](const Result<void>& outcome) mutable {
                  if (outcome) return done({});
                  Error why = outcome.error();
                  if (why.code == ErrorCode::fenced) {
                    why.message = "another writer or an operator has taken it";
                    if (when_fenced_ == WhenFenced::take_back) producer_ = ProducerId(-1);
                  }
                  why.message = fmt::format("cannot use the transactional id '{}': {}", options_.id, why.message);
                  done(std::move(why));
                });
}

void TransactionalId::end(Decision decision, Done done) {
  const auto request = std::make_shared<pb::EndTransaction>();
  fill(*request->mutable_writer());
  request->set_commit(decision == Decision::commit);
  const auto sends = std::make_shared<int>(0);
  stale_ = true;
  ask_for_epoch({.kind = FrameKind::end_transaction,
                 .header = request,
                 .repeatable = true,
                 .deadline = core_.deadline(kLongest),
                 .sends = sends},
                [this, decision, sends, done = std::move(done)](const Result<void>& outcome) mutable {
                  if (outcome) return done({});
                  const Error& why = outcome.error();
                  if (decision == Decision::commit && may_have_committed(why, *sends))
                    return done(make_error(
                        ErrorCode::outcome_unknown,
                        fmt::format("the commit of '{}' got no answer, and then: {}", options_.id, why.message)));
                  prepare(core_.deadline(kLongest), [why, done = std::move(done)](const Result<void>& renewed) mutable {
                    done(renewed.error_or(caused_by(why, ErrorCode::invalid_producer_epoch, false)));
                  });
                });
}

SteadyTime TransactionalId::keep() {
  const SteadyTime now = core_.runtime->clock().steady();
  if (now < keep_at_) return keep_at_;
  keep_at_ = now + kKeepEvery;
  const auto request = std::make_shared<pb::KeepTransactions>();
  fill(*request->mutable_writer());
  core_.cluster.ask(coordinator(), {FrameKind::keep_transactions, request, true, keep_at_},
                    [](const Result<native::Frame>&) {});
  return keep_at_;
}

}  // namespace sluice
