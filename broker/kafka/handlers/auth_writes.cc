#include "broker/kafka/handlers/auth_writes.h"

#include <algorithm>
#include <memory>
#include <set>

#include "broker/core/tables/tables.h"

namespace sluice::broker {
namespace {

/// So many of the longest rules stay below kMostBytesAWrite.
constexpr std::size_t kAuthRowsAtOnce = 128;
constexpr int kMostAuthConflicts = 8;

class AuthWriter : public std::enable_shared_from_this<AuthWriter> {
 public:
  AuthWriter(CallPtr call, AuthWrites writes)
      : call_(std::move(call)), writes_(std::move(writes)), outcomes_(writes_.elements) {}

  void start() {
    if (const Refusal refusal = cluster_refusal(*call_); refusal.code != kafka::ErrorCode::none) {
      std::ranges::fill(outcomes_, refusal);
      next_ = writes_.elements;
    }
    write_next();
  }

 private:
  /// Plans elements from `next_` on. An element that touches a row of an earlier one waits until that is written.
  std::vector<RowChange> plan_batch() {
    std::vector<RowChange> batch;
    std::set<std::string> keys;
    for (; next_ < writes_.elements && batch.size() < kAuthRowsAtOnce; ++next_) {
      PlannedRows rows = writes_.plan(auth_view_of(*call_), next_);
      outcomes_[next_] = rows ? Refusal{} : std::move(rows.error());
      if (!rows) continue;
      if (std::ranges::any_of(*rows, [&](const RowChange& row) { return keys.contains(row.key); })) break;
      for (RowChange& row : *rows) {
        keys.insert(row.key);
        batch.push_back(std::move(row));
      }
    }
    return batch;
  }

  void write_next() {
    const std::size_t first = next_;
    std::vector<RowChange> batch = plan_batch();
    if (batch.empty()) return writes_.finish(*call_, outcomes_);
    call_->broker().rows().write_rows(
        call_->caller(),
        {.table = std::string(kAuthTable), .rows = std::move(batch), .validate_only = writes_.validate_only},
        [self = shared_from_this(), first](Result<std::uint64_t> written) {
          if (!written) self->take_error(first, written.error());
          self->write_next();
        });
  }

  void take_error(std::size_t first, const Error& error) {
    next_ = first;
    if (error.code == Errc::conflict && ++conflicts_ < kMostAuthConflicts) return;
    for (; next_ < writes_.elements; ++next_)
      if (outcomes_[next_].code == kafka::ErrorCode::none) outcomes_[next_] = {call_->code(error), error.message};
  }

  const CallPtr call_;
  AuthWrites writes_;
  std::vector<Refusal> outcomes_;
  std::size_t next_ = 0;  ///< the first element that is not planned
  int conflicts_ = 0;
};

}  // namespace

Refusal cluster_refusal(const KafkaCall& call) {
  const Result<void> allowed = call.require_on_cluster(kafka::api_info(call.api()).operation);
  return allowed ? Refusal{} : Refusal{kafka::ErrorCode::cluster_authorization_failed, allowed.error().message};
}

void write_auth_rows(CallPtr call, AuthWrites writes) {
  std::make_shared<AuthWriter>(std::move(call), std::move(writes))->start();
}

}  // namespace sluice::broker
