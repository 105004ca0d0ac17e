#include "broker/core/tables/table_snapshot.h"

#include <utility>

#include "broker/core/stored_values.h"
#include "broker/core/tables/table_state.pb.h"
#include "protocol/base/bytes.h"
#include "protocol/base/check.h"

namespace sluice::broker {
namespace {

template <class Message>
std::string with_length(const Message& message) {
  const std::string bytes = serialized(message);
  std::string out(sizeof(std::uint32_t), '\0');
  store_le(reinterpret_cast<std::byte*>(out.data()), static_cast<std::uint32_t>(bytes.size()));
  return out += bytes;
}

std::size_t size_of(const std::string& key, const std::optional<TableRow>& row) {
  return key.size() + (row ? row->value.size() : 0);
}

}  // namespace

TableSnapshot::TableSnapshot(const TableState& table)
    : table_(table), rows_(table.rows()), removals_(table.removed().by_key()) {
  pb::TableHeader header;
  header.set_version(table_version(table.name()));
  header.set_name(table.name());
  header.set_revision(table.revision());
  header.set_rows(table.rows().size());
  header.set_removals(removals_.size());
  header.set_forgotten(table.removed().forgotten());
  header_ = with_length(header);
}

void TableSnapshot::before(const WriteTableCommand& write) {
  if (done_) return;
  for (const TableWrite& change : write.writes)
    rows_.before(change.key, [this](const auto& key, const auto& row) { kept_bytes_ += size_of(key, row); });
}

std::string TableSnapshot::next(std::size_t chunk_bytes) {
  CHECK(!done_);
  std::string chunk = std::exchange(header_, {});
  auto place = rows_.taken();
  pb::TableRow stored;
  const auto add = [&](const std::string& key, const TableRow& row) {
    stored.Clear();
    stored.set_key(key);
    stored.set_value(row.value);
    stored.set_revision(row.revision);
    stored.set_created(row.created);
    stored.set_changed_ms(row.changed_ms);
    store_attributes(row.attributes, stored);
    const std::string encoded = with_length(stored);
    if (!chunk.empty() && chunk.size() + encoded.size() > chunk_bytes) return false;
    chunk += encoded;
    return true;
  };
  const bool more_rows = rows_.walk(place, add);
  rows_.take(place, [this](const auto& key, const auto& row) { kept_bytes_ -= size_of(key, row); });
  while (!more_rows && !removals_.empty() && add(removals_.begin()->first, {{}, removals_.begin()->second}))
    removals_.erase(removals_.begin());
  done_ = !more_rows && removals_.empty();
  return chunk;
}

}  // namespace sluice::broker
