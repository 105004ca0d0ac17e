#include "broker/service/groups/row_writer.h"

#include <string_view>
#include <unordered_map>
#include <utility>

#include "broker/service/cluster/question_handlers.h"
#include "broker/shard/shard.h"
#include "protocol/base/check.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostBatchBytes = 1U << 20, kMostGroupBytes = 6U << 20;
constexpr Nanos kMostBatchTime = std::chrono::seconds(5);

std::size_t bytes_of(const CoordinatorRow& row) { return row.key.size() + (row.value ? row.value->size() : 0); }

}  // namespace

RowWriter::RowWriter(ServiceContext& context, const Replica& replica, const PartitionId& partition)
    : context_(context), group_(replica.group()), partition_(partition) {}

void RowWriter::write(Kind kind, std::vector<CoordinatorRow> rows, Done done, std::optional<Within> transaction) {
  CHECK(!rows.empty());
  writes_.push_back({kind, std::move(rows), std::move(done), transaction});
  if (writes_.size() == 1) send();
}

std::unordered_set<std::string_view> RowWriter::pending_keys() const {
  std::unordered_set<std::string_view> keys;
  for (const Write& write : writes_)
    for (const CoordinatorRow& row : write.rows) keys.insert(row.key);
  return keys;
}

std::unordered_set<std::string_view> RowWriter::transactional_keys() const {
  std::unordered_set<std::string_view> keys;
  for (const Write& write : writes_)
    if (write.transaction)
      for (const CoordinatorRow& row : write.rows) keys.insert(row.key);
  return keys;
}

std::vector<const CoordinatorRow*> RowWriter::take_batch() {
  std::vector<const CoordinatorRow*> batch;
  std::size_t bytes = 0;
  for (Write& write : writes_) {
    // A write that does not fit begins the next batch. So only the first write of a batch can be cut.
    std::size_t with_all = bytes;
    if (!batch.empty())
      for (const CoordinatorRow& row : write.rows) with_all += bytes_of(row);
    if (with_all > kMostBatchBytes || write.transaction) break;
    for (; write.taken < write.rows.size(); ++write.taken) {
      bytes += bytes_of(write.rows[write.taken]);
      if (!batch.empty() && bytes > (write.kind == Kind::group ? kMostGroupBytes : kMostBatchBytes)) return batch;
      batch.push_back(&write.rows[write.taken]);
    }
  }
  return batch;
}

void RowWriter::send() {
  if (!writes_.front().transaction) return send_batch(0, take_batch());
  for (std::size_t nth = 0; nth < writes_.size() && writes_[nth].transaction; ++nth) {
    std::vector<const CoordinatorRow*> rows;
    for (const CoordinatorRow& row : writes_[nth].rows) rows.push_back(&row);
    writes_[nth].taken = rows.size();
    send_batch(nth, rows);
  }
}

void RowWriter::send_batch(std::size_t first, const std::vector<const CoordinatorRow*>& rows) {
  const std::optional<Within>& transaction = writes_[first].transaction;
  std::unordered_map<std::string_view, const CoordinatorRow*> last;
  for (const CoordinatorRow* const row : rows) last[row->key] = row;
  const std::int64_t now = context_.cluster_time().count();
  BatchBuilder::Options options;
  if (transaction)
    options = {
        .producer_id = transaction->producer.id, .producer_epoch = transaction->producer.epoch, .transactional = true};
  BatchBuilder builder(options);
  for (const CoordinatorRow* const row : rows)
    if (last[row->key] == row)
      builder.add(now, as_bytes(row->key), row->value ? std::optional(as_bytes(*row->value)) : std::nullopt,
                  row->headers);
  const SharedBytes batch = SharedBytes::take(builder.build());
  const auto header = parse_batch_header(batch);
  CHECK(header, "what was just built has a header");
  waited_from_ = context_.clock.steady();
  watch_time();
  const std::weak_ptr alive = alive_;
  auto appended = [this, alive, first](const Result<AppendResult>& result) {
    if (alive.expired()) return;
    if (result) return sent(first, {});
    // A refusal may come inside append().
    context_.defer([this, alive, first, why = result.error()] {
      if (!alive.expired()) sent(first, fail(why));
    });
  };
  AppendRequest request{partition_, *header, batch, false, std::move(appended)};
  if (transaction) request.verified = transaction->verified;
  ++batches_under_way_;
  Replica* const replica = context_.shard->replica(group_);
  if (replica == nullptr) return request.done(fail(not_served(group_)));
  replica->append(std::move(request));
}

void RowWriter::sent(std::size_t first, Result<void> outcome) {
  writes_[first].outcome = outcome;
  if (--batches_under_way_ > 0) return;
  std::vector<std::pair<Done, Result<void>>> answers;
  while (!writes_.empty() && writes_.front().taken > 0) {
    Write& write = writes_.front();
    if (write.transaction) outcome = write.outcome;
    if (outcome && write.done && write.taken < write.rows.size()) break;
    if (write.done) answers.emplace_back(std::move(write.done), outcome);
    writes_.pop_front();
  }
  if (!writes_.empty()) send();
  for (auto& [done, result] : answers) done(std::move(result));
}

/// One timer serves many batches.
void RowWriter::watch_time() {
  if (std::exchange(watching_, true)) return;
  context_.clock.call_at(waited_from_ + kMostBatchTime, [this, alive = std::weak_ptr(alive_)] {
    if (alive.expired()) return;
    watching_ = false;
    if (writes_.empty()) return;
    if (context_.clock.steady() >= waited_from_ + kMostBatchTime) {
      waited_from_ = context_.clock.steady();
      give_up(Kind::positions, {Errc::not_ready, "the journal takes no positions at the moment; retry"});
    }
    watch_time();
  });
}

void RowWriter::give_up(Kind kind, const Error& why) {
  std::vector<Done> answers;
  for (Write& write : writes_)
    if (write.kind == kind && write.done) answers.push_back(std::exchange(write.done, nullptr));
  std::erase_if(writes_, [](const Write& write) { return !write.done && write.taken == 0; });
  for (Done& done : answers) done(fail(why));
}

void RowWriter::stop(const Error& why) {
  give_up(Kind::group, why);
  give_up(Kind::positions, why);
}

}  // namespace sluice::broker
