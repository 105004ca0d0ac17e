#include "client/core/transactions/transaction.h"

#include <fmt/format.h>

#include "client/core/producer/producer.h"
#include "protocol/native/groups.pb.h"

namespace sluice_transactions {

using namespace sluice;

namespace {

constexpr std::size_t kMostQueuedTransactions = 1'024;
constexpr Millis kPositionsAttempt{10'000}, kPositionsAgain{20};

/// Whether a new transaction with the same content would fail again.
bool is_lasting(ErrorCode code) {
  switch (code) {
    case ErrorCode::closed:
    case ErrorCode::fenced_instance:
    case ErrorCode::invalid_argument:
    case ErrorCode::invalid_record:
    case ErrorCode::invalid_timestamp:
    case ErrorCode::invalid_topic:
    case ErrorCode::invalid_transaction_timeout:
    case ErrorCode::too_large:
    case ErrorCode::unauthorized:
    case ErrorCode::unknown_topic:
    case ErrorCode::unsupported: return true;
    default: return false;
  }
}

Result<void> outcome_of_positions(const Result<native::Frame>& answer) {
  if (!answer) return answer.error();
  native::pb::GroupCommitted told;
  if (const auto parsed = parse_header(*answer, told); !parsed) return to_public(parsed.error());
  for (const auto& part : told.parts())
    if (part.has_error()) return to_public(part.error());
  return {};
}

Error client_has_closed() { return make_error(ErrorCode::closed, "the client was closed"); }

}  // namespace

// ---- The caller's side ----

Transaction::Impl::Impl(std::shared_ptr<TransactionWriter::Impl> writer)
    : writer_(std::move(writer)),
      core_(*writer_->core),
      producer_(std::make_shared<Producer::Impl>(writer_->core,
                                                 ProducerOptions{.compression = writer_->options.compression,
                                                                 .delivery_timeout = core_.limit({}),
                                                                 .create_topics = writer_->options.create_topics})),
      positions_(core_) {}

void Transaction::Impl::start() {
  auto failed = [weak = weak_from_this()](const Error& why) {
    if (const auto self = weak.lock()) self->fail(why);
  };
  producer_->start_within({writer_->options.id, std::move(failed)});
  core_.post([self = shared_from_this()] { self->enqueue(); });
}

bool Transaction::Impl::is_usable(std::string_view call) {
  if (core_.runtime->inherited()) return false;
  if (!ended_) return true;
  core_.log(LogLevel::error,
            fmt::format("{} has no effect, because the transaction of '{}' has ended; begin() a new one", call,
                        writer_->options.id));
  return false;
}

void Transaction::Impl::send(std::string_view topic, const Message& message) {
  if (!is_usable("send()")) return;
  if (const auto taken = producer_->send(topic, message, 0, {}, Producer::Impl::Then::go_on); !taken)
    fail(taken.error());
}

void Transaction::Impl::consume(Poller::Held& held, std::size_t count) {
  if (!is_usable("consumed()")) return;
  if (const auto added = positions_.add(held, count); !added) fail(added.error());
}

Pending<void> Transaction::Impl::end(Decision decision, Millis timeout) {
  auto pending = core_.pending<void>();
  if (core_.runtime->inherited()) return pending;
  if (ended_)
    return core_.refuse<void>(make_error(ErrorCode::invalid_argument, "the transaction has ended; begin() a new one"));
  if (decision == Decision::abort) let_go();
  ended_ = true;
  core_.post([self = shared_from_this(), decision, timeout, done = pending.finisher()] {
    self->wants_commit_ = decision == Decision::commit;
    self->caller_ = done;
    self->caller_timer_ =
        self->core_.runtime->clock().call_at(self->core_.deadline(timeout), [self] { self->time_is_over(); });
    self->advance();
  });
  return pending;
}

void Transaction::Impl::let_go() {
  if (ended_.exchange(true)) return;
  positions_.give_back();
  fail(make_error(ErrorCode::aborted, "the program has aborted the transaction"));
}

void Transaction::Impl::fail(const Error& why) {
  if (core_.runtime->inherited()) return;
  {
    const MutexLock lock(mutex_);
    if (failure_) return;
    failure_ = why;
  }
  core_.post([self = shared_from_this()] { self->advance(); });
}

std::optional<Error> Transaction::Impl::failure() const {
  if (core_.runtime->inherited()) return inherited_error();
  const MutexLock lock(mutex_);
  return failure_;
}

// ---- The loop's side ----

void Transaction::Impl::enqueue() {
  if (core_.cluster.closed() || writer_->is_abandoned) return abandon();
  core_.transactions.push_back(shared_from_this());
  writer_->queue.push_back(this);
  if (writer_->queue.size() == 1) take_turn();
  if (writer_->queue.size() > kMostQueuedTransactions)
    fail(make_error(ErrorCode::busy, fmt::format("{} earlier transactions have not ended", kMostQueuedTransactions),
                    true));
}

void Transaction::Impl::take_turn() {
  state_ = State::preparing;
  writer_->id.prepare(core_.deadline(kLongest), [this, self = shared_from_this()](const Result<void>& ready) {
    if (state_ != State::preparing) return;
    if (!ready) return finish(ready.error().code == ErrorCode::fenced ? ready.error() : aborted_by(ready.error()));
    state_ = State::open;
    keep_open();
    producer_->send_as(writer_->id.producer(), writer_->id.epoch());
    core_.post([self] { self->advance(); });  // not at once, or a queue of empty transactions would recurse
  });
}

void Transaction::Impl::keep_open() {
  keep_timer_ = core_.runtime->clock().call_at(writer_->id.keep(), [self = shared_from_this()] { self->keep_open(); });
}

/// Reacts to a failure, and to the caller's decision.
void Transaction::Impl::advance() {
  if (state_ == State::over) {
    if (!wants_commit_) return answer({});
    if (!outcome_ && outcome_.error().code == ErrorCode::outcome_unknown) positions_.doubt(outcome_.error());
    outcome_ ? positions_.committed() : positions_.give_back();
    return answer(outcome_);
  }
  if (const auto why = failure()) {
    if (state_ == State::waiting) finish(aborted_by(*why));
    if (state_ == State::open || state_ == State::flushing) decide(Decision::abort);
  } else if (state_ == State::open && wants_commit_) {
    state_ = State::flushing;
    producer_->drain([self = shared_from_this()] { self->store_positions(0); });
  }
}

void Transaction::Impl::store_positions(std::size_t nth_member) {
  if (state_ != State::flushing || failure()) return;
  if (nth_member == positions_.members().size()) return decide(Decision::commit);
  const ConsumerGroupMember& member = *positions_.members()[nth_member];
  // A plain commit that arrives later would replace the transaction's positions.
  if (member.is_committing())
    return stored_positions(nth_member, make_error(ErrorCode::busy, "a commit is under way", true));
  const auto commit = positions_.commit_of(member);
  if (!commit) return fail(commit.error());
  writer_->id.fill(*(*commit)->mutable_transaction());
  sent_positions_ = true;
  core_.cluster.ask(
      {(*commit)->group()},
      {native::FrameKind::group_commit, *commit, true, core_.deadline(kPositionsAttempt), native::kFeatureTransactions},
      [self = shared_from_this(), nth_member](const Result<native::Frame>& told) {
        self->stored_positions(nth_member, outcome_of_positions(told));
      });
}

void Transaction::Impl::stored_positions(std::size_t nth_member, const Result<void>& outcome) {
  if (outcome) return store_positions(nth_member + 1);
  // The member's next heartbeat brings its new epoch, or makes the pins stale.
  if (!is_passing(outcome.error()) && outcome.error().code != ErrorCode::stale_member_epoch)
    return fail(outcome.error());
  core_.runtime->clock().call_after(kPositionsAgain,
                                    [self = shared_from_this(), nth_member] { self->store_positions(nth_member); });
}

void Transaction::Impl::decide(Decision decision) {
  state_ = decision == Decision::commit ? State::committing : State::aborting;
  producer_->abandon();
  auto decided = [this, self = shared_from_this()](const Result<void>& told) {
    const bool is_final =
        told ? state_ == State::committing
             : told.error().code == ErrorCode::fenced || told.error().code == ErrorCode::outcome_unknown;
    if (state_ != State::over)
      finish(is_final ? told : aborted_by(state_ == State::committing ? told.error() : *failure()));
  };
  if (producer_->statistics().batches == 0 && !sent_positions_) return decided({});
  writer_->id.end(decision, std::move(decided));
}

void Transaction::Impl::finish(Result<void> outcome) {
  const auto self = shared_from_this();
  const bool had_turn = std::exchange(state_, State::over) != State::waiting;
  outcome_ = std::move(outcome);
  if (!outcome_) fail(outcome_.error());
  producer_->abandon();
  if (keep_timer_ != 0) core_.runtime->clock().cancel(std::exchange(keep_timer_, 0));
  std::erase(writer_->queue, this);
  std::erase(core_.transactions, self);
  advance();
  if (when_over_) std::exchange(when_over_, nullptr)();
  if (had_turn && !writer_->queue.empty()) writer_->queue.front()->take_turn();
}

void Transaction::Impl::time_is_over() {
  caller_timer_ = 0;
  if (state_ == State::committing)
    return answer(make_error(ErrorCode::outcome_unknown,
                             fmt::format("the commit of '{}' was not answered in time", writer_->options.id)));
  const Error late = make_error(ErrorCode::timed_out,
                                state_ == State::waiting ? "an earlier transaction of the writer has not ended in time"
                                                         : "the broker has not answered in time",
                                true);
  if (!wants_commit_) return answer(late);
  fail(late);
  positions_.give_back();
  answer(aborted_by(failure().value_or(late)));
}

void Transaction::Impl::answer(Result<void> outcome) {
  if (caller_timer_ != 0) core_.runtime->clock().cancel(std::exchange(caller_timer_, 0));
  if (caller_) std::exchange(caller_, nullptr)(std::move(outcome));
}

Error Transaction::Impl::aborted_by(const Error& cause) const {
  const bool by_broker = cause.code == ErrorCode::invalid_producer_epoch || cause.code == ErrorCode::fenced;
  return make_error(
      ErrorCode::aborted,
      fmt::format("the transaction of '{}' was aborted: {}", writer_->options.id,
                  by_broker ? "it took longer than its timeout, or its connection was lost" : cause.message),
      !is_lasting(cause.code));
}

void Transaction::Impl::wind_up(UniqueFunction<void()> then) {
  when_over_ = std::move(then);
  if (!wants_commit_) fail(client_has_closed());
}

void Transaction::Impl::abandon() {
  writer_->is_abandoned = true;
  finish(state_ == State::committing ? make_error(ErrorCode::outcome_unknown, "the client was closed during the commit")
                                     : aborted_by(client_has_closed()));
}

}  // namespace sluice_transactions
