// The two layers of a partition's state. See partition_state.h; partition_codec.cc has the stored form.
//
// Memory (promise P4): an idle partition holds this Impl and one epoch, about
// 250 bytes. Producers and speculation are allocated only when there are some.
#include "broker/core/partition/partition_state.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "broker/core/partition/partition_impl.h"
#include "protocol/base/check.h"

namespace sluice::broker {
namespace {

using Verdict = PartitionState::Verdict;
using Outcome = PartitionState::Outcome;

Verdict refused(Errc code, std::string message) { return {Outcome::refused, {}, Error{code, std::move(message)}}; }

std::string sequence_text(const PartitionId& partition, const BatchHeader& header) {
  return fmt::format("producer {} with epoch {} sent sequences {} to {} to {}", header.producer_id.value,
                     header.producer_epoch, header.base_sequence, header.last_sequence(), partition.text());
}

/// Gives back the memory that a map keeps after many of its elements were erased.
template <class Map>
void shrink(std::unique_ptr<Map>& map) {
  constexpr std::size_t kKeptBuckets = 64;
  if (map->bucket_count() <= kKeptBuckets || map->size() * 8 > map->bucket_count()) return;
  if (map->empty()) {
    map.reset();
  } else {
    map->rehash(0);
  }
}

}  // namespace

// ---- Impl ----

PartitionState::Impl::Impl(PartitionId partition, LeaderEpoch base, TopicSettings topic_settings,
                           std::shared_ptr<ProducerBudget> producer_budget,
                           std::shared_ptr<const ProducerExpiry> producer_expiry)
    : id(partition),
      epoch_base(base),
      settings(topic_settings),
      budget(std::move(producer_budget)),
      expiry(std::move(producer_expiry)) {
  CHECK(budget != nullptr);
  if (in_memory()) {
    reserved_end = Offset(kOffsetBlock);
    restart(reserved_end);
  }
}

PartitionState::Impl::~Impl() { discard(); }

const ProducerState* PartitionState::Impl::latest(ProducerId producer) const {
  if (pending) {
    const auto at = pending->find(producer);
    if (at != pending->end()) return &at->second.state;
  }
  return applied(producer);
}

const ProducerState* PartitionState::Impl::applied(ProducerId producer) const {
  return producers ? producers->find(producer) : nullptr;
}

ProducerTable& PartitionState::Impl::producer_table() {
  if (!producers) producers = std::make_shared<ProducerTable>(budget, expiry);
  return *producers;
}

void PartitionState::Impl::discard() {
  if (pending) {
    for (const auto& [producer, speculation] : *pending) budget->remove(speculation.counted ? 1 : 0);
    pending.reset();
  }
  speculative_end = end;
}

ProducerState& PartitionState::Impl::speculate(ProducerId producer) {
  if (!pending) pending = std::make_unique<PendingMap>();
  const auto [at, is_new] = pending->try_emplace(producer);
  Pending& speculation = at->second;
  if (is_new) {
    if (const ProducerState* known = applied(producer)) {
      speculation.state = *known;
    } else {
      speculation.counted = true;
      budget->add(1);
    }
  }
  ++speculation.batches;
  return speculation.state;
}

bool PartitionState::Impl::confirm(ProducerId producer) {
  if (!pending) return false;
  const auto at = pending->find(producer);
  if (at == pending->end()) return false;
  const bool counted = std::exchange(at->second.counted, false);
  if (--at->second.batches == 0) {
    pending->erase(at);
    shrink(pending);
  }
  return counted;
}

Result<void> PartitionState::Impl::extend(const BatchHeader& header) {
  const auto broken = [&](std::string_view what) {
    return fail(
        Errc::internal,
        fmt::format("{}: a committed batch at offset {} with leader epoch {} and last offset delta {} {} (log end {})",
                    id.text(), header.base_offset.value, header.leader_epoch.value, header.last_offset_delta, what,
                    end.value));
  };
  constexpr std::int64_t kMostOffset = std::numeric_limits<std::int64_t>::max();
  if (header.base_offset != end) return broken("does not begin at the end of the log");
  if (header.last_offset_delta < 0 || header.base_offset.value >= kMostOffset - header.last_offset_delta) {
    return broken("has an impossible length");
  }
  if (in_memory() && header.next_offset() > reserved_end) return broken("takes offsets not reserved");
  if (header.leader_epoch < epoch_base) return broken("is older than the partition");
  if (!epochs.note(header.leader_epoch, header.base_offset)) return broken("is of an epoch before the last one");
  end = header.next_offset();
  speculative_end = std::max(speculative_end, end);
  return {};
}

void PartitionState::Impl::restart(Offset at) {
  discard();
  producers.reset();
  epochs = {};
  start = end = speculative_end = committed_end = at;
  aborted_before_start = 0;
}

// ---- PartitionState ----

PartitionState::PartitionState(PartitionId id, LeaderEpoch epoch_base, TopicSettings settings,
                               std::shared_ptr<ProducerBudget> producers, std::shared_ptr<const ProducerExpiry> expiry)
    : impl_(std::make_unique<Impl>(id, epoch_base, settings, std::move(producers), std::move(expiry))) {}
PartitionState::PartitionState(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
PartitionState::~PartitionState() = default;
PartitionState::PartitionState(PartitionState&&) noexcept = default;
PartitionState& PartitionState::operator=(PartitionState&&) noexcept = default;

const PartitionId& PartitionState::id() const { return impl_->id; }
const TopicSettings& PartitionState::settings() const { return impl_->settings; }
LeaderEpoch PartitionState::epoch_base() const { return impl_->epoch_base; }

Result<LeaderEpoch> PartitionState::leader_epoch(Term term) const {
  const std::int32_t base = impl_->epoch_base.value;
  const auto room = static_cast<std::uint64_t>(std::numeric_limits<std::int32_t>::max() - base);
  if (term.value > room) {
    return fail(Errc::internal, fmt::format("{}: epoch base {} + term {} does not fit a leader epoch of 32 bits",
                                            impl_->id.text(), base, term.value));
  }
  return LeaderEpoch(base + static_cast<std::int32_t>(term.value));
}

void PartitionState::begin_at(Offset first) {
  CHECK(!impl_->in_memory() && impl_->end == Offset(0), "only a new partition begins somewhere");
  impl_->restart(first);
}

bool PartitionState::knows(ProducerId producer) const {
  const ProducerState* const known = impl_->latest(producer);
  return known != nullptr && known->knows_sequence();
}

Verdict PartitionState::check(const BatchHeader& header, const Verification& verified) const {
  if (header.idempotent()) {
    const ProducerState* known = impl_->latest(header.producer_id);
    if (!known && header.base_sequence >= 0 && impl_->budget->full()) {
      return refused(Errc::busy,
                     fmt::format("{} producers are remembered on this node, which is its limit: producer {} "
                                 "must wait until idle ones expire",
                                 impl_->budget->max(), header.producer_id.value));
    }
    const ProducerState::Verdict match = known ? known->match(header) : ProducerState::Verdict{};
    if ((header.transactional() || (known && known->in_transaction())) &&
        match.match != ProducerState::Match::old_epoch)
      if (auto why = impl_->check_transaction(header, verified, known)) return {Outcome::refused, {}, std::move(*why)};
    switch (match.match) {
      case ProducerState::Match::next: break;
      case ProducerState::Match::remembered:
        return {
            match.base_offset < impl_->end ? Outcome::duplicate : Outcome::duplicate_pending, match.base_offset, {}};
      case ProducerState::Match::forgotten:
        return refused(Errc::duplicate_sequence, sequence_text(impl_->id, header) +
                                                     ", which were appended before, too long ago to tell their offset");
      case ProducerState::Match::out_of_order:
        return refused(Errc::out_of_order_sequence,
                       fmt::format("{}, and {} must come next", sequence_text(impl_->id, header),
                                   header.producer_epoch > known->epoch() ? 0 : known->expected_sequence()));
      case ProducerState::Match::old_epoch:
        return refused(Errc::invalid_producer_epoch,
                       fmt::format("{}, and its epoch is {} by now", sequence_text(impl_->id, header), known->epoch()));
    }
  }
  if (header.size_bytes > impl_->settings.max_message_bytes) {
    return refused(Errc::too_large,
                   fmt::format("a batch of {} bytes is larger than max.message.bytes of {}, which is {}",
                               header.size_bytes, impl_->id.text(), impl_->settings.max_message_bytes));
  }
  return {Outcome::append, impl_->speculative_end, {}};
}

void PartitionState::submitted(const BatchHeader& header) {
  CHECK(header.last_offset_delta >= 0);
  const Offset base = impl_->speculative_end;
  impl_->speculative_end = base.plus(std::int64_t{header.last_offset_delta} + 1);
  if (!header.idempotent()) return;
  ProducerState& state = impl_->speculate(header.producer_id);
  state.note(header, base, state.last_write_ms());
}

Offset PartitionState::next_offset() const { return impl_->speculative_end; }
void PartitionState::discard_speculation() { impl_->discard(); }

Result<void> PartitionState::apply_append(const BatchHeader& header, std::int64_t group_time_ms) {
  if (auto extended = impl_->extend(header); !extended) return extended;
  if (!header.transactional()) impl_->committed_end = impl_->end;
  if (header.transactional() || header.record_count <= header.last_offset_delta) impl_->gaps_end = impl_->end;
  if (header.idempotent()) impl_->producer_table().apply(header, group_time_ms, impl_->confirm(header.producer_id));
  return {};
}

bool PartitionState::apply_advance_start(Offset start) {
  start = std::min(start, impl_->end);
  if (start <= impl_->start) return false;
  const bool ends_aborted = impl_->committed_end < start && start <= std::min(impl_->gaps_end, last_stable_offset());
  impl_->aborted_before_start = ends_aborted ? start.value - impl_->committed_end.value : 0;
  impl_->start = start;
  impl_->epochs.trim(start);
  return true;
}

void PartitionState::apply_settings(TopicSettings settings) {
  settings.storage = impl_->settings.storage;
  impl_->settings = settings;
}

bool PartitionState::forget_expired_producers(std::size_t& most) {
  if (!impl_->producers) return false;
  const bool more = impl_->producers->forget_expired(most);
  if (impl_->producers->empty()) impl_->producers.reset();
  return more;
}

std::shared_ptr<ProducerTable> PartitionState::take_producers() { return std::exchange(impl_->producers, nullptr); }

bool PartitionState::in_memory() const { return impl_->in_memory(); }
Offset PartitionState::reserved_end() const { return impl_->reserved_end; }

void PartitionState::apply_reserve_offsets(Offset upto) {
  if (impl_->in_memory()) impl_->reserved_end = std::max(impl_->reserved_end, upto);
}
void PartitionState::begin_life(bool made_now) {
  CHECK(impl_->in_memory());
  impl_->restart(made_now ? Offset(0) : impl_->reserved_end);
}
void PartitionState::end_life() { begin_life(false); }

Offset PartitionState::start_offset() const { return impl_->start; }
Offset PartitionState::end_offset() const { return impl_->end; }
std::size_t PartitionState::producer_count() const { return impl_->producers ? impl_->producers->map().size() : 0; }

bool PartitionState::describe_producers(ProducerId& from, std::size_t most,
                                        std::vector<PartitionProducer>& into) const {
  return impl_->producers && impl_->producers->describe(from, most, into);
}

OldestWrites PartitionState::oldest_writes() const {
  return impl_->producers ? impl_->producers->oldest() : OldestWrites();
}

std::optional<PartitionState::EpochEnd> PartitionState::epoch_end(LeaderEpoch asked, LeaderEpoch current) const {
  const auto end = impl_->epochs.end_of(asked, current, impl_->end);
  if (!end) return std::nullopt;
  return EpochEnd{end->epoch, end->end_offset};
}
std::optional<LeaderEpoch> PartitionState::epoch_at(Offset offset) const { return impl_->epochs.at(offset); }

}  // namespace sluice::broker
