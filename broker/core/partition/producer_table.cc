#include "broker/core/partition/producer_table.h"

#include <algorithm>
#include <utility>

#include "broker/core/partition/partition_snapshot.h"
#include "protocol/base/check.h"

namespace sluice::broker {

void OldestWrites::add(const ProducerState& producer) {
  std::int64_t& bound = producer.transactions().ended ? ended_ms : idle_ms;
  if (!producer.in_transaction()) bound = std::min(bound, producer.last_write_ms());
}

void OldestWrites::add(const OldestWrites& others) {
  idle_ms = std::min(idle_ms, others.idle_ms);
  ended_ms = std::min(ended_ms, others.ended_ms);
}

ProducerTable::ProducerTable(std::shared_ptr<ProducerBudget> budget, std::shared_ptr<const ProducerExpiry> expiry)
    : budget_(std::move(budget)), expiry_(std::move(expiry)) {}

ProducerTable::~ProducerTable() {
  CHECK(snapshot_ == nullptr, "a snapshot keeps its producers");
  budget_->remove(map_.size());
}

const ProducerState* ProducerTable::find(ProducerId producer) const {
  const auto at = map_.find(producer);
  return at == map_.end() || expiry().covers(at->second) ? nullptr : &at->second;
}

bool ProducerTable::describe(ProducerId& from, std::size_t most, std::vector<PartitionProducer>& into) const {
  auto at = map_.lower_bound(from);
  for (; at != map_.end() && most > 0; ++at, --most) {
    const auto& [id, state] = *at;
    if (expiry().covers(state)) continue;
    const std::int32_t last_sequence = state.batches().empty() ? -1 : state.batches().back().last_sequence;
    into.push_back({id, state.epoch(), last_sequence, state.last_write_ms(), state.transactions().open_from});
  }
  if (at == map_.end()) return false;
  from = at->first;
  return true;
}

void ProducerTable::before_change(ProducerId producer) {
  if (snapshot_ != nullptr) snapshot_->before(producer);
}

ProducerState& ProducerTable::begin_write(ProducerId producer, bool counted) {
  before_change(producer);
  const auto [at, is_new] = map_.try_emplace(producer);
  if (is_new && !counted) budget_->add(1);
  if (!is_new && counted) budget_->remove(1);
  if (expiry().covers(at->second)) at->second = {};
  return at->second;
}

void ProducerTable::end_write(const ProducerState& state) {
  if (map_.size() == 1) oldest_ = {};
  oldest_.add(state);
  oldest_seen_.add(state);
}

void ProducerTable::apply(const BatchHeader& header, std::int64_t group_time_ms, bool counted) {
  ProducerState& state = begin_write(header.producer_id, counted);
  if (header.transactional() && !state.in_transaction()) transactions_.emplace(header.base_offset, header.producer_id);
  state.note(header, header.base_offset, group_time_ms);
  end_write(state);
}

void ProducerTable::apply(const Marker& marker, std::int64_t group_time_ms, bool counted) {
  ProducerState& state = begin_write(marker.producer, counted);
  transactions_.erase(state.transactions().open_from);
  state.note(marker, group_time_ms);
  end_write(state);
}

bool ProducerTable::restore(ProducerId producer, const ProducerState& state) {
  CHECK(map_.empty() || map_.rbegin()->first < producer);
  map_.emplace_hint(map_.end(), producer, state);
  budget_->add(1);
  oldest_.add(state);
  return !state.in_transaction() || transactions_.emplace(state.transactions().open_from, producer).second;
}

bool ProducerTable::forget_expired(std::size_t& most) {
  const ProducerExpiry due = expiry();
  if (std::exchange(looked_for_, due) != due) looked_at_.reset();
  if (!looked_at_) oldest_seen_ = {};
  auto next = looked_at_ ? map_.upper_bound(*looked_at_) : map_.begin();
  for (; next != map_.end() && most > 0; --most) {
    looked_at_ = next->first;
    if (due.covers(next->second)) {
      before_change(next->first);
      next = map_.erase(next);
      budget_->remove(1);
    } else {
      oldest_seen_.add(next->second);
      ++next;
    }
  }
  if (next != map_.end()) return true;
  looked_at_.reset();
  oldest_ = oldest_seen_;
  return false;
}

bool ProducerTable::let_go(std::size_t& most) {
  if (snapshot_ != nullptr) return true;
  for (; !map_.empty() && most > 0; --most) {
    map_.erase(map_.begin());
    budget_->remove(1);
  }
  return !map_.empty();
}

}  // namespace sluice::broker
