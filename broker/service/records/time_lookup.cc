#include "broker/service/records/time_lookup.h"

#include <algorithm>
#include <utility>

#include "broker/group/replica.h"
#include "broker/service/ask_leaders.h"

namespace sluice::broker {

void TimeLookup::begin(ServiceContext& owner, Clock& clock, Query query, std::weak_ptr<const int> alive,
                       UniqueFunction<void(Found)> done) {
  std::make_shared<TimeLookup>(owner, clock, query, std::move(alive), std::move(done))->ask(Offset(0));
}

TimeLookup::TimeLookup(ServiceContext& owner, Clock& clock, Query query, std::weak_ptr<const int> alive,
                       UniqueFunction<void(Found)> done)
    : owner_(owner),
      clock_(clock),
      query_(query),
      alive_(std::move(alive)),
      done_(std::move(done)),
      deadline_(std::min(query.deadline, clock.steady() + kLongestLookup)) {}

/// Asks for batches with offsets from `from` on.
void TimeLookup::ask(Offset from) {
  if (clock_.steady() >= query_.deadline)
    return end(fail(Errc::timed_out, "the search for a record by its time did not end in time; retry"));
  const auto there = local_partition(*owner_.shard, query_.to.group, query_.to.id);
  if (!there) return end(fail(there.error()));
  Partition& partition = *there->partition;
  if (!query_.from_ms)
    return partition.find_max_time(query_.limit, [self = shared_from_this()](Result<std::vector<SharedBytes>> batches) {
      if (!batches) return self->end(fail(std::move(batches.error())));
      self->look_through(std::move(*batches));
    });
  from = std::max(from, partition.state.start_offset());
  partition.find_time(*query_.from_ms, from, query_.limit,
                      [self = shared_from_this()](Result<std::optional<SharedBytes>> batch) {
                        if (!batch) return self->end(fail(std::move(batch.error())));
                        if (!*batch) return self->end(std::nullopt);
                        self->look_through({std::move(**batch)});
                      });
}

void TimeLookup::look_through(std::vector<SharedBytes> batches) {
  if (alive_.expired()) return;
  const auto there = local_partition(*owner_.shard, query_.to.group, query_.to.id);
  if (!there) return end(fail(there.error()));
  for (SharedBytes& batch : batches)
    scans_.emplace_back(std::move(batch), there->partition->state.start_offset(), query_.from_ms);
  go_on();
}

void TimeLookup::go_on() {
  while (!scans_.empty()) {
    storage::TimeScan& scan = scans_.back();
    if (scan.go_on()) {
      if (clock_.steady() >= deadline_)
        return end(
            fail(Errc::timed_out, "the search for a record by its time took too long: its batch unpacks to too much"));
      return in_the_next_turn([this] { go_on(); });
    }
    if (!scan.found()) return end(fail(scan.found().error()));
    const std::optional<storage::TimeMatch> match = *scan.found();
    const Offset next = scan.next_offset();
    scans_.pop_back();
    if (query_.from_ms) return match ? end(match) : in_the_next_turn([this, next] { ask(next); });
    // Of records with the same time the first one counts; later batches are searched first.
    if (match && (!best_ || match->timestamp_ms >= best_->timestamp_ms)) best_ = match;
  }
  end(best_);
}

void TimeLookup::in_the_next_turn(UniqueFunction<void()> work) {
  clock_.call_after(Nanos(0), [self = shared_from_this(), work = std::move(work)]() mutable {
    if (!self->alive_.expired()) work();
  });
}

void TimeLookup::end(Found found) {
  if (!alive_.expired()) std::exchange(done_, nullptr)(std::move(found));
}

}  // namespace sluice::broker
