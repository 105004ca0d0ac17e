// See inbox.h.
#include "client/core/subscriber/inbox.h"

#include <algorithm>

namespace sluice {

namespace pb = native::pb;

/// Makes the partition's queued records invalid. Returns the position from which they come again, or -1 if none is
/// known.
std::int64_t Inbox::begin_generation(Part& part) {
  const MutexLock lock(mutex);
  const auto first = std::ranges::find_if(queue, [&](const Delivered& one) REQUIRES(&Inbox::mutex) {
    return one.part.get() == &part && one.generation == part.generation;
  });
  ++part.generation;
  return first == queue.end() ? part.fetched : first->from;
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
  const auto last = std::find_if(queue.rbegin(), queue.rend(), [&](const Delivered& one) REQUIRES(&Inbox::mutex) {
    return one.part.get() == &part && one.generation == part.generation;
  });
  (last == queue.rend() ? part.taken : last->then) = part.fetched;
}

void Inbox::release(std::uint64_t records, std::uint64_t bytes) {
  if (core_.runtime->inherited()) return;
  const MutexLock lock(mutex);
  out_records -= records;
  out_bytes -= bytes;
  owed_records += records;
  owed_bytes += bytes;
  if (credit_posted_ || ended || (owed_records < options_.credit_records / 8 && owed_bytes < options_.credit_bytes / 8))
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
  for (const auto& [name, part] : by_name) all.push_back({part->name, part->taken, part->high_watermark, part->paused});
  return all;
}

SubscriberStatistics Inbox::statistics() const {
  if (core_.runtime->inherited()) return {};
  const MutexLock lock(mutex);
  return counts;
}

}  // namespace sluice
