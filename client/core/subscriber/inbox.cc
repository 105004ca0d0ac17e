// See inbox.h.
#include "client/core/subscriber/inbox.h"

#include <algorithm>

namespace sluice {

namespace pb = native::pb;

void Inbox::Part::forget_held() {
  interrupt();
  ++generation;
  ++held_round;
  held.clear();
  left_at.reset();
}

void Inbox::Part::interrupt() const {
  for (Held* const one : held) one->interrupt();
}

std::int64_t Inbox::Part::first_unpolled(std::int64_t otherwise) const {
  std::int64_t first = std::min(otherwise, decoding.value_or(otherwise));
  if (lane != nullptr && !lane->opened.empty() && !lane->opened.front().is_stale())
    first = std::min(first, lane->opened.front().from());
  for (const Held* const one : held)
    if (one->by_record) first = std::min(first, one->offset_of(one->passed()));
  return first;
}

std::int64_t Inbox::Part::first_unfinished(std::int64_t otherwise) const {
  std::int64_t first = std::min(first_unpolled(otherwise), left_at.value_or(otherwise));
  for (const Held* const one : held)
    if (!one->by_record) first = std::min(first, one->offset_of(0));
  return first;
}

std::size_t Inbox::Held::passed() const {
  const Record* const present = at.load(std::memory_order_acquire);
  return present == nullptr ? 0
                            : std::min(static_cast<std::size_t>(present - slice.records.data()), slice.records.size());
}

/// Makes the partition's queued records invalid. Returns the position from which they come again, or -1 if none is
/// known.
std::int64_t Inbox::begin_generation(Part& part) {
  const MutexLock lock(mutex);
  const std::uint32_t before = part.generation++;
  if (part.lane == nullptr) return part.fetched;
  const auto first = std::ranges::find(part.lane->queued, before, &Delivered::generation);
  return first == part.lane->queued.end() ? part.fetched : first->from;
}

std::uint32_t Inbox::session_generation(const Part& part) {
  const MutexLock lock(mutex);
  return part.generation - part.base_generation;
}

void Inbox::arrived(Part* part, const native::DeliveredPart& told, std::uint64_t records) {
  const MutexLock lock(mutex);
  if (part) part->high_watermark = std::max(part->high_watermark, told.high_watermark.value);
  out_records += records;
  out_bytes += told.batches.size();
  counts.bytes += told.batches.size();
}

/// Reading goes on at `fetched`, which is not where the last batch ended: for who polls once that is taken.
void Inbox::moved(Part& part) {
  const MutexLock lock(mutex);
  const bool waits =
      part.lane != nullptr && !part.lane->queued.empty() && part.lane->queued.back().generation == part.generation;
  (waits ? part.lane->queued.back().then : part.taken) = part.fetched;
}

Inbox::Lane& Inbox::lane_of(const PartPtr& part, bool next) {
  if (part->lane == nullptr) part->lane = &*lanes.insert(next ? lanes.begin() : lanes.end(), {part, {}, {}});
  return *part->lane;
}

Inbox::Lane* Inbox::next_lane() {
  for (std::size_t left = lanes.size(); left > 0; --left) {
    Lane& lane = lanes.front();
    if (lane.empty()) {
      lane.part->lane = nullptr;
      lanes.pop_front();
    } else if (lane.part->is_ready() && !lane.part->busy) {
      return &lane;
    } else {
      lanes.splice(lanes.end(), lanes, lanes.begin());
    }
  }
  return nullptr;
}

void Inbox::put_back(Slice slice) {
  const bool is_wanted = !slice.records.empty() || (options_.empty_batches && slice.of->records.empty());
  if (!is_wanted || slice.is_stale()) return owe(slice.credit_records, slice.credit_bytes);
  std::list<Slice>& opened = lane_of(slice.part(), true).opened;
  const auto later = std::ranges::find_if(opened, [&](const Slice& one) { return one.from() > slice.from(); });
  opened.insert(later, std::move(slice));
}

bool Inbox::drop_queued(Lane& lane) {
  bool set_back = false;
  for (const Delivered& one : std::exchange(lane.queued, {})) {
    if (one.generation == lane.part->generation && !std::exchange(set_back, true)) lane.part->fetched = one.from;
    owe(one.records, one.size_bytes());
  }
  return set_back;
}

void Inbox::failed_at(const PartPtr& part, std::int64_t offset, UniqueFunction<void()> rested) {
  constexpr Nanos kLeastRest = std::chrono::milliseconds(10), kMostRest = std::chrono::seconds(2);
  part->failures = std::exchange(part->failed_at, offset) == offset ? part->failures + 1 : 0;
  if (part->failures == 0) return;
  part->rests = true;
  const Nanos rest = std::min(kMostRest, kLeastRest * (1 << std::min(part->failures, 10U)));
  core_.post([self = share(this), part, rest, rested = std::move(rested)]() mutable {
    self->core_.runtime->clock().call_after(rest, [self, part, rested = std::move(rested)]() mutable {
      {
        const MutexLock lock(self->mutex);
        part->rests = false;
      }
      rested();
    });
  });
}

void Inbox::release(std::uint64_t records, std::uint64_t bytes) {
  if (core_.runtime->inherited()) return;
  const MutexLock lock(mutex);
  owe(records, bytes);
}

void Inbox::owe(std::uint64_t records, std::uint64_t bytes) {
  if (records == 0 && bytes == 0) return;
  out_records -= records;
  out_bytes -= bytes;
  owed_records += records;
  owed_bytes += bytes;
  // One node may send everything. Its credit must go back before its share is used up.
  const std::uint64_t steps = std::max<std::uint64_t>(8, 2 * sessions_.sharers());
  if (credit_posted_ || ended ||
      (owed_records < options_.credit_records / steps && owed_bytes < options_.credit_bytes / steps))
    return;
  credit_posted_ = true;
  core_.runtime->post([self = share(this)] { self->send_credit(); });
}

void Inbox::send_credit() {
  pb::Credit credit;
  {
    const MutexLock lock(mutex);
    credit_posted_ = false;
    credit.set_records(std::exchange(owed_records, 0));
    credit.set_bytes(std::exchange(owed_bytes, 0));
  }
  // A session that is being opened was told so with its SUBSCRIBE or is told now: its frames come in order.
  if (sessions_.ready() && (credit.records() != 0 || credit.bytes() != 0)) sessions_.send(credit);
}

std::vector<PartitionPosition> Inbox::positions() const {
  if (core_.runtime->inherited()) return {};
  std::vector<PartitionPosition> all;
  const MutexLock lock(mutex);
  for (const auto& [name, part] : by_name)
    all.push_back({part->name, part->first_unpolled(part->taken), part->high_watermark, part->paused});
  return all;
}

SubscriberStatistics Inbox::statistics() const {
  if (core_.runtime->inherited()) return {};
  const MutexLock lock(mutex);
  return counts;
}

}  // namespace sluice
