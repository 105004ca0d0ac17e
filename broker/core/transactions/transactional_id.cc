#include "broker/core/transactions/transactional_id.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace sluice::broker {
namespace {

constexpr Millis kMostWaitForMarkers{100};
/// A row that nobody waits for is written after this time. So is one whose write has failed.
constexpr Millis kRowDelay{100};
constexpr Millis kLookAtWriterEvery{200};
constexpr std::size_t kMostTransactionPartitions = 100'000;

}  // namespace

TransactionalId::TransactionalId(std::string name, TransactionRow row, TransactionHost& host,
                                 const TransactionOptions& options)
    : name_(std::move(name)), row_(std::move(row)), host_(host), options_(options) {
  const Millis age(host_.wall_ms() - row_.start_ms);
  times_out_at_ = host_.now() + row_.timeout - std::clamp(age, Millis(0), row_.timeout);
  heard_on_.begin(host_.now());
  if (is_ending(row_.state)) send_markers();
}

// ---- Answers ----

template <class Outcome>
void TransactionalId::answer(UniqueFunction<void(Outcome)> done, std::type_identity_t<Outcome> outcome) {
  save([done = std::move(done), outcome = std::move(outcome)](const Result<void>& saved) mutable {
    saved ? done(std::move(outcome)) : done(fail(saved.error()));
  });
}

Error TransactionalId::refusal(Errc code, std::string_view what) const {
  return {code, fmt::format("transactional id '{}' {}", name_, what)};
}

Error TransactionalId::fenced(ProducerIdentity writer) const {
  return refusal(
      Errc::producer_fenced,
      fmt::format(
          "has epoch {}, not {}: another producer has taken the id, or the transaction has timed out or was aborted",
          row_.producer.epoch, writer.epoch));
}

Error TransactionalId::not_owner(ProducerIdentity writer) const {
  if (writer.id == row_.producer.id || (row_.previous && writer.id == row_.previous->id)) return fenced(writer);
  return refusal(Errc::unknown_transaction,
                 fmt::format("does not belong to producer {}: initialise it again", writer.id.value));
}

Error TransactionalId::still_ending() const {
  return refusal(Errc::concurrent_transactions, "is ending its last transaction; retry");
}

// ---- Requests ----

void TransactionalId::init(Init request, Identified done) {
  const bool is_new = row_.producer.id.value < 0;
  const bool repeats = request.current && request.current == row_.previous;
  if (request.current && !is_new && !repeats && !is_owner(*request.current))
    return answer(std::move(done), fail(fenced(*request.current)));
  if (is_ending(row_.state)) return done(fail(still_ending()));
  const bool open = row_.state == TransactionState::ongoing;
  if (repeats && open) return answer(std::move(done), row_.producer);  // a late copy must not end the transaction

  if (is_new)
    row_.producer = {request.unused, options_.first_epoch};
  else if (!repeats)
    raise_epoch();
  open ? decide(Decision::abort, EndCause::new_owner) : enter(TransactionState::empty);
  replace_exhausted(request.unused);
  row_.previous = request.current;
  if (!repeats) row_.aborts.clear();
  row_.timeout = request.timeout;
  row_.owner = std::move(request.owner);
  if (!request.current) {
    row_.attached = false;
    connection_.reset();
  }
  if (!open) return answer(std::move(done), row_.producer);
  finish([this, done = std::move(done)](const Result<bool>& completed) mutable {
    if (!completed || !*completed) return done(fail(completed ? still_ending() : completed.error()));
    enter(TransactionState::empty);
    answer(std::move(done), row_.producer);
  });
}

void TransactionalId::add(ProducerIdentity writer, std::span<const PartitionId> partitions, Confirmed done,
                          const std::weak_ptr<const void>& connection) {
  if (is_owner(writer) && !is_ending(row_.state)) {
    std::set<PartitionId> added;
    for (const PartitionId& partition : partitions)
      if (!row_.partitions.contains(partition)) added.insert(partition);
    if (row_.partitions.size() + added.size() > kMostTransactionPartitions)
      return done(
          fail(refusal(Errc::limit_reached, fmt::format("may have {} partitions in a transaction: commit more often",
                                                        kMostTransactionPartitions))));
    if (!added.empty()) {
      if (row_.state != TransactionState::ongoing) begin();
      row_.partitions.merge(added);
      unsaved_ = true;
    }
    heard_on_.note(connection);
  }
  verify(writer, partitions, std::move(done));
}

/// A deposed coordinator may confirm a transaction that has ended. The partition sees that by the number.
void TransactionalId::verify(ProducerIdentity writer, std::span<const PartitionId> partitions, Confirmed done) {
  if (!is_owner(writer)) return answer(std::move(done), fail(not_owner(writer)));
  if (is_ending(row_.state)) return done(fail(still_ending()));
  Membership membership{row_.number};
  for (std::uint32_t nth = 0; nth < partitions.size(); ++nth)
    if (!row_.partitions.contains(partitions[nth])) membership.lacking.push_back(nth);
  if (!membership.lacking.empty()) return answer(std::move(done), std::move(membership));
  when_saved([membership, done = std::move(done)](const Result<void>& saved) mutable {
    done(saved.map([&] { return membership; }));
  });
}

void TransactionalId::end(const End& request, Identified done) {
  const bool raises = request.version == TransactionVersion::v2;
  const bool open = row_.state == TransactionState::ongoing, decided = !open && row_.state != TransactionState::empty;
  if (decided && (raises ? request.writer == row_.previous : is_owner(request.writer)))
    return repeat_end(request, std::move(done));
  if (!is_owner(request.writer)) return answer(std::move(done), fail(not_owner(request.writer)));
  if (is_ending(row_.state)) {
    // The owner gets its epoch before slow markers are applied. It may abort its next transaction, but has nothing to commit.
    if (request.decision == Decision::abort) return done(fail(still_ending()));
    return answer(std::move(done), fail(refusal(Errc::producer_fenced, "is still ending its previous epoch")));
  }
  // With v2 a writer may not know whether its first batch has begun a transaction. The new epoch fences that batch.
  if (!open && (!raises || request.decision == Decision::commit))
    return answer(std::move(done), fail(refusal(Errc::invalid_transaction_state, "has no open transaction")));
  // A client that still waits on this connection asks again, and a late request has nobody behind it.
  if (!raises && heard_on_.may_be_late(request.connection, request.connected_at)) {
    heard_on_.note(request.connection);
    return done(fail(refusal(Errc::concurrent_transactions, "has a transaction from another connection; retry")));
  }

  // A late request of the previous epoch must neither wipe out this outcome, nor take it for its own.
  raises ? raise_epoch() : row_.previous.reset();
  open ? decide(request.decision, EndCause::writer) : enter(TransactionState::complete_abort);
  if (open && !raises && request.decision == Decision::abort)
    for (const PartitionId& partition : row_.partitions) row_.aborts[partition] = {row_.number, row_.changed_ms};
  replace_exhausted(request.unused);
  if (!open) return answer(std::move(done), row_.producer);
  finish([next = row_.producer, done = std::move(done)](const Result<bool>& completed) mutable {
    done(completed.map([&](bool) { return next; }));
  });
}

void TransactionalId::repeat_end(const End& request, Identified done) {
  const bool committed =
      row_.state == TransactionState::prepare_commit || row_.state == TransactionState::complete_commit;
  if (committed != (request.decision == Decision::commit))
    return answer(std::move(done), fail(refusal(Errc::invalid_transaction_state,
                                                committed ? "has committed its transaction"
                                                          : "has aborted its transaction; it may have timed out")));
  if (is_ending(row_.state)) return done(fail(still_ending()));
  replace_exhausted(request.unused);
  answer(std::move(done), row_.producer);
}

void TransactionalId::abort(Done done) {
  if (is_ending(row_.state)) return done(fail(still_ending()));
  raise_epoch();
  row_.previous.reset();
  if (row_.state != TransactionState::ongoing) {
    enter(TransactionState::empty);
    return save(std::move(done));
  }
  decide(Decision::abort, EndCause::by_operator);
  finish([done = std::move(done)](const Result<bool>& completed) mutable { done(completed.map([](bool) {})); });
}

void TransactionalId::attach(ProducerIdentity writer, std::weak_ptr<const void> connection, Done done) {
  if (!is_owner(writer) && writer != row_.previous) return answer(std::move(done), fail(not_owner(writer)));
  if (!connection.expired()) {  // otherwise the request is late, and the writer may have a newer connection
    connection_ = std::move(connection);
    reconnect_by_ = kNever;
  }
  if (!std::exchange(row_.attached, true)) save_soon();
  done({});
}

// ---- Steps ----

void TransactionalId::enter(TransactionState state) {
  row_.state = state;
  row_.changed_ms = host_.wall_ms();
  if (state == TransactionState::empty) row_.start_ms = -1;
}

void TransactionalId::begin() {
  enter(TransactionState::ongoing);
  row_.start_ms = row_.changed_ms;
  std::erase_if(row_.aborts,
                [this](const auto& abort) { return abort.second.time_ms < row_.start_ms - kAbortsAreKeptFor.count(); });
  row_.number = std::max(row_.number, std::int64_t{host_.leader_epoch().value} << 32) + 1;
  times_out_at_ = host_.now() + row_.timeout;
  reconnect_by_ = kNever;
  heard_on_.begin(host_.now());
}

void TransactionalId::raise_epoch() {
  row_.previous = row_.producer;
  if (row_.producer.epoch <= kLastWriterEpoch) ++row_.producer.epoch;
}

void TransactionalId::replace_exhausted(std::optional<ProducerId> unused) {
  if (row_.producer.epoch <= kLastWriterEpoch) return;
  CHECK(unused.has_value(), "a request at the last epoch brings a new producer id");
  row_.producer = {*unused, options_.first_epoch};
}

void TransactionalId::decide(Decision decision, EndCause cause) {
  enter(decision == Decision::commit ? TransactionState::prepare_commit : TransactionState::prepare_abort);
  row_.in_markers = row_.producer;
  host_.note_end(name_, decision, cause);
}

void TransactionalId::finish(UniqueFunction<void(Result<bool>)> done) {
  save([this, done = std::move(done)](const Result<void>& saved) mutable {
    if (!saved) return done(fail(saved.error()));
    after_markers_ = std::move(done);
    answer_by_ = host_.now() + kMostWaitForMarkers;
  });
}

void TransactionalId::send_markers() {
  sent_number_ = row_.number;
  host_.send_markers(name_, row_, [this] {
    enter(row_.state == TransactionState::prepare_commit ? TransactionState::complete_commit
                                                         : TransactionState::complete_abort);
    row_.partitions.clear();
    save_soon();
    end_wait(true);
  });
}

void TransactionalId::end_wait(bool completed) {
  answer_by_ = kNever;
  if (after_markers_) std::exchange(after_markers_, nullptr)(completed);
}

// ---- Time ----

SteadyTime TransactionalId::next_deadline() const {
  const SteadyTime next = std::min(write_at_, answer_by_);
  // Without a transaction, the end of the connection only makes this object idle.
  if (row_.state != TransactionState::ongoing)
    return row_.attached ? std::min<SteadyTime>(next, host_.now() + options_.reconnect_within) : next;
  return std::min<SteadyTime>(
      {next, times_out_at_, reconnect_by_, row_.attached ? host_.now() + kLookAtWriterEvery : kNever});
}

void TransactionalId::on_time() {
  const SteadyTime now = host_.now();
  if (now >= answer_by_) end_wait(false);
  if (now >= write_at_) flush();
  if (row_.state != TransactionState::ongoing) return;
  if (row_.attached && connection_.expired() && reconnect_by_ == kNever)
    reconnect_by_ = now + options_.reconnect_within;
  if (now < std::min(times_out_at_, reconnect_by_)) return;
  raise_epoch();
  decide(Decision::abort, now >= times_out_at_ ? EndCause::timeout : EndCause::disconnect);
  save([](const Result<void>&) {});
}

void TransactionalId::stop(const Error& why) {
  for (Done& done : std::exchange(after_this_write_, {})) done(fail(why));
  for (Done& done : std::exchange(after_next_write_, {})) done(fail(why));
  end_wait(false);
}

bool TransactionalId::idle() const { return !is_open(row_.state) && !unsaved_ && !writing_ && connection_.expired(); }

// ---- The row ----

void TransactionalId::save(Done then) {
  unsaved_ = true;
  after_next_write_.push_back(std::move(then));
  flush();
}

void TransactionalId::save_soon() {
  unsaved_ = true;
  write_at_ = std::min<SteadyTime>(write_at_, host_.now() + kRowDelay);
}

void TransactionalId::when_saved(Done then) {
  if (unsaved_) return save(std::move(then));
  writing_ ? after_this_write_.push_back(std::move(then)) : then({});
}

void TransactionalId::flush() {
  write_at_ = kNever;
  if (writing_ || !std::exchange(unsaved_, false)) return;
  writing_ = true;
  after_this_write_ = std::exchange(after_next_write_, {});
  host_.write(name_, row_, [this, decided = is_ending(row_.state) ? row_.number : 0](const Result<void>& result) {
    written(result, decided);
  });
}

/// `decided` is the number of the transaction whose decision the row had, or 0.
void TransactionalId::written(const Result<void>& result, std::int64_t decided) {
  writing_ = false;
  if (!result) {
    save_soon();
    return stop(result.error());
  }
  for (Done& done : std::exchange(after_this_write_, {})) done({});
  if (decided > sent_number_) send_markers();
  flush();
}

}  // namespace sluice::broker
