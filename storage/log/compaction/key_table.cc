#include "storage/log/compaction/key_table.h"

#include <algorithm>
#include <bit>
#include <limits>
#include <utility>

namespace sluice::storage {

KeyTable::KeyTable(KeyHash hash, Offset from, Offset to, std::size_t most_bytes) : hash_(std::move(hash)), from_(from) {
  const auto offsets = static_cast<std::uint64_t>(std::max<std::int64_t>(to.value - from.value, 0));
  const std::size_t slots = std::max<std::size_t>(2, std::min(2 * offsets, most_bytes / sizeof(Slot)));
  const std::size_t words = std::min(offsets / 64 + 1, slots / 2);
  memory_ = AlignedBuffer(slots * sizeof(Slot) + words * sizeof(std::uint64_t));
  slots_ = {reinterpret_cast<Slot*>(memory_.data()), slots};
  gone_ = {reinterpret_cast<std::uint64_t*>(memory_.data() + slots_.size_bytes()), words};
  from_head_.resize(slots);
  room_ = slots - slots / 25 - 1;
}

KeyTable::Slot& KeyTable::find(const KeyHash::Digest& digest) {
  const std::array wanted{digest[1], digest[2], digest[3]};
  std::size_t at = digest[0] * slots_.size() >> 32;
  while (slots_[at].distance != 0 && slots_[at].hash != wanted)
    if (++at == slots_.size()) at = 0;
  return slots_[at];
}

std::optional<std::uint64_t> KeyTable::bit_of(Offset offset) const {
  const auto bit = static_cast<std::uint64_t>(offset.value - from_.value);
  return offset >= from_ && bit / 64 < gone_.size() ? std::optional(bit) : std::nullopt;
}

bool KeyTable::put(ByteSpan key, Offset offset, bool from_head) {
  if (!origin_) origin_ = offset.plus(-1);
  const std::int64_t distance = offset.value - origin_->value;
  if (distance > std::numeric_limits<std::uint32_t>::max()) return false;
  const KeyHash::Digest digest = hash_(key);
  Slot& slot = find(digest);
  const bool replaces = slot.distance != 0;
  if (replaces) {
    rely_on(slot);
    const Offset replaced = origin_->plus(slot.distance);
    drop(replaced, replaced.next());
  } else {
    if (room_ == 0) return false;
    --room_;
  }
  slot = {{digest[1], digest[2], digest[3]}, static_cast<std::uint32_t>(distance)};
  if (from_head) is_from_head(slot) = true;
  if (replaces) rely_on(slot);
  return true;
}

void KeyTable::rely_on(const Slot& slot) {
  if (!is_from_head(slot)) return;
  is_from_head(slot) = false;
  unchecked_.push_back(origin_->plus(slot.distance));
}

std::optional<Offset> KeyTable::take_unchecked() {
  if (unchecked_.empty()) return std::nullopt;
  const Offset offset = unchecked_.back();
  unchecked_.pop_back();
  return offset;
}

void KeyTable::drop(Offset first, Offset next) {
  for (Offset offset = first; offset < next; offset = offset.next()) {
    const auto bit = bit_of(offset);
    if (!bit) return;
    gone_[*bit / 64] |= std::uint64_t{1} << *bit % 64;
  }
}

bool KeyTable::is_replaced(ByteSpan key, Offset offset) {
  if (const auto bit = bit_of(offset)) return (gone_[*bit / 64] >> *bit % 64 & 1) != 0;
  if (!origin_) return false;
  const Slot& slot = find(hash_(key));
  if (slot.distance == 0 || origin_->plus(slot.distance) <= offset) return false;
  rely_on(slot);
  return true;
}

Offset KeyTable::gone_until(Offset offset, Offset limit) const {
  while (offset < limit) {
    const auto bit = bit_of(offset);
    const int run = bit ? std::countr_one(gone_[*bit / 64] >> *bit % 64) : 0;
    if (run == 0) return offset;
    offset = offset.plus(run);
  }
  return limit;
}

}  // namespace sluice::storage
