#include "client/gateway/streams/ring.h"

#include <algorithm>

#include "protocol/gateway/names.h"

namespace sluice::gateway {
namespace {

std::size_t memory_of(const Event& event) {
  constexpr std::size_t kIndexBytes = 64;
  return sizeof(Event) + event.lines.capacity() + (event.key.empty() ? 0 : event.key.size() + kIndexBytes);
}

}  // namespace

Ring::Ring(const Offsets& start) {
  for (const std::int64_t offset : start) lanes_.push_back({offset, offset});
}

bool Ring::append(const Batch::Extent& extent, std::span<const Record> records, std::int64_t least_time_ms) {
  const auto partition = static_cast<std::size_t>(extent.partition);
  if (partition >= kMostStreamedPartitions || extent.damaged) return false;
  while (partition >= lanes_.size()) lanes_.emplace_back();
  Lane& lane = lanes_[partition];
  if (extent.from != lane.head) return false;
  lane.head = extent.to;
  for (const Record& record : records) {
    const Event& event =
        lane.events.emplace_back(partition, record.offset, std::max(record.timestamp_ms, least_time_ms), ++arrived_,
                                 std::string(record.key.value_or("")), event_lines(record.value.value_or("")));
    if (!event.key.empty()) lane.by_key.emplace(event.key, event.offset);
    arrivals_.push_back(static_cast<std::uint8_t>(partition));
    bytes_ += memory_of(event);
  }
  return true;
}

void Ring::trim(std::size_t most_bytes, std::int64_t oldest_ms) {
  for (; !arrivals_.empty(); arrivals_.pop_front()) {
    Lane& lane = lanes_[arrivals_.front()];
    const Event& oldest = lane.events.front();
    if (bytes_ <= most_bytes && oldest.time_ms >= oldest_ms) return;
    bytes_ -= memory_of(oldest);
    lane.tail = oldest.offset + 1;
    lane.by_key.erase({oldest.key, oldest.offset});
    lane.events.pop_front();
  }
}

bool Ring::is_behind_tail(const Offsets& position) const {
  for (std::size_t nth = 0; nth < lanes_.size(); ++nth)
    if ((nth < position.size() ? position[nth] : 0) < lanes_[nth].tail) return true;
  return false;
}

bool Ring::is_ahead(const Offsets& position) const {
  for (std::size_t nth = 0; nth < position.size(); ++nth)
    if (nth >= lanes_.size() || position[nth] > lanes_[nth].head) return true;
  return false;
}

void Ring::move_to_head(Offsets& position) const {
  position.resize(std::max(position.size(), lanes_.size()));
  for (std::size_t nth = 0; nth < lanes_.size(); ++nth) position[nth] = std::max(position[nth], lanes_[nth].head);
}

const Event* Ring::next(Offsets& position, std::string_view key) const {
  position.resize(std::max(position.size(), lanes_.size()));
  const Event* first = nullptr;
  for (std::size_t nth = 0; nth < lanes_.size(); ++nth)
    if (const Event* event = next_in(nth, position[nth], key);
        event != nullptr && (first == nullptr || event->arrival < first->arrival))
      first = event;
  return first;
}

const Event* Ring::next_in(std::size_t partition, std::int64_t& offset, std::string_view key) const {
  if (partition >= lanes_.size() || offset >= lanes_[partition].head) return nullptr;
  const Lane& lane = lanes_[partition];
  if (!key.empty()) {
    const auto found = lane.by_key.lower_bound({key, offset});
    offset = found != lane.by_key.end() && found->first == key ? found->second : lane.head;
  }
  // Each event has an offset of its own, which bounds its distance from the end. Without holes, that is its place.
  auto event = lane.events.end() - std::min(lane.head - offset, std::ssize(lane.events));
  if (event != lane.events.end() && event->offset < offset)
    event = std::ranges::lower_bound(event, lane.events.end(), offset, {}, &Event::offset);
  offset = event == lane.events.end() ? lane.head : event->offset;
  return event == lane.events.end() ? nullptr : &*event;
}

}  // namespace sluice::gateway
