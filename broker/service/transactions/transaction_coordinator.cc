#include "broker/service/transactions/transaction_coordinator.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/core/topics/coordinator_topics.h"
#include "broker/group/replica.h"
#include "broker/service/transactions/markers.h"
#include "broker/service/transactions/transaction_questions.h"
#include "protocol/base/log.h"

namespace sluice::broker {

TransactionCoordinator::TransactionCoordinator(ServiceContext& context, const LocalPartition& led)
    : context_(context),
      options_(context.options.transactions),
      raft_group_(led.replica->group()),
      leader_epoch_(led.epoch),
      records_(led.partition->latest),
      writer_(context, *led.replica, led.partition->state.id()),
      idle_ids_(*records_, [this](std::string_view id) { return active_.contains(id) || removing_.contains(id); }),
      deadlines_(
          context.clock,
          [this](const Deadline& deadline) {
            const auto at = active_.find(deadline.first);
            return at != active_.end() && at->second.due == deadline.second;
          },
          [this](const Deadline& deadline) {
            Active& active = active_.at(deadline.first);
            active.due = SteadyTime::max();
            active.id->on_time();
            touch(deadline.first);
          }) {
  records_->for_each("", "", [this](std::string_view key, const LatestRecord& record) {
    auto stored = decode_transaction(record.value);
    if (!stored) {
      log_error("transactional id {:?} begins anew: {}", key, stored.error().message);
    } else if (is_open(stored->state)) {
      const std::string id(key);
      activate(id, std::move(*stored));
      touch(id);
    }
    return true;
  });
}

void TransactionCoordinator::stop(const Error& why) {
  for (auto& [name, active] : active_) active.id->stop(why);
  writer_.stop(why);
}

// ---- Ids ----

std::optional<TransactionRow> TransactionCoordinator::row(std::string_view id) const {
  if (const auto at = active_.find(id); at != active_.end()) return at->second.id->row();
  const auto record = records_->find(id);
  if (!record) return std::nullopt;
  auto stored = decode_transaction(record->value);
  return stored ? std::optional(std::move(*stored)) : std::nullopt;
}

void TransactionCoordinator::for_each_open(const Visit& visit) const {
  for (const auto& [name, active] : active_)
    if (is_open(active.id->row().state)) visit(name, active.id->row());
}

void TransactionCoordinator::for_each(const Visit& visit) const {
  records_->for_each("", "", [&](std::string_view id, const LatestRecord&) {
    if (const auto latest = row(id)) visit(id, *latest);
    return true;
  });
}

TransactionalId* TransactionCoordinator::find(const std::string& id) {
  if (const auto at = active_.find(id); at != active_.end()) return at->second.id.get();
  auto stored = row(id);
  return stored ? &activate(id, std::move(*stored)) : nullptr;
}

TransactionalId& TransactionCoordinator::activate(const std::string& id, TransactionRow row) {
  TransactionHost& host = *this;
  auto& made = active_[id].id = std::make_unique<TransactionalId>(id, std::move(row), host, options_);
  return *made;
}

void TransactionCoordinator::touch(const std::string& id) {
  const auto at = active_.find(id);
  const SteadyTime before = at->second.due, next = at->second.id->next_deadline();
  if (at->second.id->idle()) {
    active_.erase(at);
  } else if (next < before) {
    at->second.due = next;
    deadlines_.add(next, {id, next});
  } else {
    return;  // the earlier deadline stays, so a busy id causes few timers
  }
  if (before != SteadyTime::max()) deadlines_.ended();
}

void TransactionCoordinator::init(const std::string& id, TransactionalId::Init request,
                                  TransactionalId::Identified done) {
  const std::size_t share = std::max<std::size_t>(1, options_.most_ids / kCoordinatorPartitions);
  if (id_count() < share || row(id)) return init_counted(id, true, std::move(request), std::move(done));
  auto counted = [this, alive = std::weak_ptr(alive_), id, request = std::move(request),
                  done = std::move(done)](std::size_t ids) mutable {
    if (alive.expired()) return done(fail(Errc::not_leader, "the transactional id has another coordinator"));
    init_counted(id, ids < options_.most_ids, std::move(request), std::move(done));
  };
  ask_for_id_count(context_, share, std::move(counted));
}

void TransactionCoordinator::init_counted(const std::string& id, bool has_room, TransactionalId::Init request,
                                          TransactionalId::Identified done) {
  TransactionalId* found = find(id);
  if (found == nullptr) {
    if (!has_room && !remove_longest_idle(options_.evictable_after)) {
      context_.stats.reached_limit = {"new transactional ids", "use fewer ids, or raise transactions.max_ids",
                                      context_.clock.steady()};
      return done(fail(Errc::limit_reached, fmt::format("there is no room for the transactional id '{}': use fewer "
                                                        "ids, or raise transactions.max_ids, which is {}",
                                                        id, options_.most_ids)));
    }
    found = &activate(id, {});
  }
  found->init(std::move(request), std::move(done));
  touch(id);
}

/// The write proves that this node still leads. A newer coordinator might know the id.
void TransactionCoordinator::refuse_unknown(const std::string& id, UniqueFunction<void(Error)> done) {
  write_row({id, std::nullopt}, [id, done = std::move(done)](const Result<void>& written) mutable {
    done(written ? no_transactional_id(id) : written.error());
  });
}

bool TransactionCoordinator::remove_longest_idle(Millis idle) {
  const auto id = idle_ids_.take(wall_ms(), idle);
  if (!id) return false;
  removing_.insert(*id);
  write_row({*id, std::nullopt}, [this, id](const Result<void>&) { removing_.erase(*id); });
  return true;
}

void TransactionCoordinator::expire_some() {
  constexpr std::size_t kMostRemoving = 100;
  while (removing_.size() < kMostRemoving && remove_longest_idle(options_.id_expiry)) {
  }
}

// ---- TransactionHost ----

void TransactionCoordinator::write_row(CoordinatorRow row, RowWriter::Done done) {
  writer_.write(RowWriter::Kind::positions, {std::move(row)},
                [done = std::move(done)](const Result<void>& written) mutable {
                  if (written) return done({});
                  const Errc why = written.error().code;
                  if (why == Errc::not_leader || why == Errc::leadership_lost)
                    return done(fail(Errc::not_leader, "the transactional id has another coordinator"));
                  done(fail(Errc::not_ready,
                            fmt::format("the coordinator of transactions can't write ({}); retry", errc_name(why))));
                });
}

void TransactionCoordinator::write(const std::string& id, const TransactionRow& row,
                                   UniqueFunction<void(Result<void>)> done) {
  write_row({id, encode_transaction(row)}, [this, id, done = std::move(done)](Result<void> written) mutable {
    done(std::move(written));
    touch(id);
  });
}

void TransactionCoordinator::send_markers(const std::string& id, const TransactionRow& row,
                                          UniqueFunction<void()> done) {
  deliver_markers(context_, alive_, row.marker(leader_epoch_), {row.partitions.begin(), row.partitions.end()},
                  [this, id, done = std::move(done)]() mutable {
                    done();
                    touch(id);
                  });
}

void TransactionCoordinator::note_end(const std::string& id, Decision decision, EndCause cause) {
  TransactionStats& stats = context_.stats.transactions;
  ++(decision == Decision::commit ? stats.commits : stats.aborts);
  switch (cause) {
    case EndCause::timeout: ++stats.timeouts; return log_info("transaction {:?} is aborted: its timeout is over", id);
    case EndCause::disconnect: return log_info("transaction {:?} is aborted: its writer has no connection", id);
    case EndCause::by_operator: return log_info("transaction {:?} is aborted by an operator", id);
    case EndCause::writer:
    case EndCause::new_owner: return;
  }
}

}  // namespace sluice::broker
