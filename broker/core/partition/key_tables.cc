#include "broker/core/partition/key_tables.h"

#include <algorithm>
#include <utility>

#include "protocol/base/crc32c.h"

namespace sluice::broker {

/// No partitioner uses this hash. The keys of one partition would otherwise crowd into a few slots.
Offset& KeyTables::Table::slot_of(ByteSpan key) { return slots[crc32c(key) % kSlots]; }

void KeyTables::Table::skip_to(Offset offset) {
  if (std::exchange(end, offset) != offset) slots.fill(offset);
}

Result<Offset> KeyTables::unchanged_since(const PartitionId& partition, Offset end, ByteSpan batch, SteadyTime now) {
  if (tables_.size() == kMostTables && !tables_.contains(partition))
    tables_.erase(std::ranges::min_element(tables_, {}, [](const auto& entry) { return entry.second.used; }));
  Table& table = tables_[partition];
  table.used = now;
  table.skip_to(end);

  Offset since(0);
  bool has_keys = true;
  const auto read = for_each_record(batch, unpacked_, kMostUnpackedBytes, [&](const RecordView& record) {
    has_keys = record.key.has_value();
    if (has_keys) since = std::max(since, table.slot_of(*record.key));
    return has_keys;
  });
  if (!read)
    return fail(Errc::invalid_record, "the keys of a conditional batch can't be read: " + read.error().message);
  if (!has_keys) return fail(Errc::invalid_record, "each record of a conditional batch needs a key");
  return since;
}

void KeyTables::submitted(const PartitionId& partition, const BatchHeader& header, ByteSpan batch) {
  const auto found = tables_.find(partition);
  if (found == tables_.end()) return;
  Table& table = found->second;
  table.skip_to(header.base_offset);
  table.end = header.next_offset();
  if (header.control()) return;
  const auto read = for_each_record(batch, unpacked_, kMostUnpackedBytes, [&](const RecordView& record) {
    if (record.key) table.slot_of(*record.key) = table.end;
    return true;
  });
  if (!read) table.slots.fill(table.end);
}

void KeyTables::drop_idle(SteadyTime now) {
  std::erase_if(tables_, [now](const auto& entry) { return now - entry.second.used >= kIdleTime; });
  unpacked_ = std::vector<std::byte>();
}

}  // namespace sluice::broker
