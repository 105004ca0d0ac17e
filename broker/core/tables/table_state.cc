// Conditional writes and the stored form of a table. See table_state.h and table_state.proto.
#include "broker/core/tables/table_state.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/stored_values.h"
#include "broker/core/tables/table_snapshot.h"
#include "broker/core/tables/table_state.pb.h"
#include "protocol/base/bytes.h"

namespace sluice::broker {
namespace {

/// A key for people: cut to a length, and without characters that a terminal would take for commands.
std::string shown(std::string_view key) {
  constexpr std::size_t kShown = 100;
  std::string text(key.substr(0, kShown));
  for (char& c : text) c = c < ' ' || c == 0x7f ? '?' : c;
  return key.size() > kShown ? text + "..." : text;
}

std::size_t row_size(std::string_view key, std::string_view value, const RowAttributes& attributes) {
  return key.size() + value.size() + attribute_bytes(attributes);
}
std::size_t row_size(std::string_view key, const TableRow& row) { return row_size(key, row.value, row.attributes); }

RowAttributes with_lock_of(const TableRow& row, RowAttributes attributes) {
  for (const std::string_view name :
       {attribute::kEphemeral, attribute::kFence, attribute::kLockIndex, attribute::kSession})
    if (attribute_of(attributes, name).empty()) add_attribute(attributes, name, attribute_of(row.attributes, name));
  return attributes;
}

bool names_a_key_twice(const std::vector<TableWrite>& writes) {
  if (writes.size() < 2) return false;
  std::vector<std::string_view> keys;
  keys.reserve(writes.size());
  for (const TableWrite& write : writes) keys.emplace_back(write.key);
  std::sort(keys.begin(), keys.end());
  return std::adjacent_find(keys.begin(), keys.end()) != keys.end();
}

/// Reads the messages of all chunks, one after another.
class ChunkReader {
 public:
  explicit ChunkReader(const std::vector<std::string>& chunks) : chunks_(chunks) {}
  bool done() {
    while (chunk_ < chunks_.size() && position_ == chunks_[chunk_].size()) {
      ++chunk_;
      position_ = 0;
    }
    return chunk_ == chunks_.size();
  }
  template <class Message>
  bool read(Message& message) {
    if (done()) return false;
    ByteReader in(as_bytes(chunks_[chunk_]).subspan(position_));
    const ByteSpan bytes = in.take(in.le<std::uint32_t>());
    position_ += in.position();
    constexpr std::size_t kMostBytes = 0x7fffffff;  // Protobuf's own limit
    return !in.failed() && bytes.size() <= kMostBytes &&
           message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()));
  }

 private:
  const std::vector<std::string>& chunks_;
  std::size_t chunk_ = 0;
  std::size_t position_ = 0;
};

/// Reads the removals, which follow the rows.
Result<RemovedRows> read_removals(ChunkReader& in, const pb::TableHeader& header, const TableState& table) {
  const auto wrong = [&] {
    return fail(Errc::malformed, fmt::format("stored table {}: its removed rows are damaged", shown(table.name())));
  };
  if (header.forgotten() > header.revision()) return wrong();
  RemovedRows removed;
  removed.forget(header.forgotten());
  pb::TableRow stored;
  for (std::uint64_t left = header.removals(); left > 0; --left) {
    if (!in.read(stored) || stored.revision() <= header.forgotten() || stored.revision() > header.revision() ||
        table.find(stored.key()) != nullptr || removed.by_key().contains(stored.key()))
      return wrong();
    removed.add(stored.key(), stored.revision());
  }
  return removed;
}

}  // namespace

Result<void> check_expectation(std::string_view table, const TableWrite& write, const TableRow* row) {
  const std::uint64_t revision = row ? row->revision : 0;
  if (!write.expected_revision || *write.expected_revision == revision) return {};
  if (row == nullptr)
    return fail(Errc::conflict, fmt::format("row '{}' of table {} does not exist", shown(write.key), table),
                {.subject = write.key});
  return fail(Errc::conflict,
              fmt::format("row '{}' of table {} has revision {}, not {}: read it again", shown(write.key), table,
                          revision, *write.expected_revision),
              {.subject = write.key});
}

TableState::TableState(std::string name, TableLimits limits)
    : name_(std::move(name)), limits_(limits), revision_(is_platform_table(name_) ? kEmptyRevision : 0) {}

const TableRow* TableState::find(std::string_view key) const {
  const auto at = rows_.find(key);
  return at == rows_.end() ? nullptr : &at->second;
}

Result<void> TableState::check(const WriteTableCommand& command, RowSource source) const {
  if (command.writes.empty() || names_a_key_twice(command.writes)) {
    return fail(Errc::invalid_argument, fmt::format("a write to table {} must name one row or more, each once", name_));
  }
  std::size_t rows = rows_.size();
  std::size_t bytes = bytes_;
  for (const TableWrite& write : command.writes) {
    const TableRow* row = find(write.key);
    if (auto expected = check_expectation(name_, write, row); !expected) return expected;
    if (!attributes_are_sound(write.attributes)) {
      return fail(Errc::invalid_argument,
                  fmt::format("row '{}' of table {} may have {} attributes of {} bytes in all, sorted by name",
                              shown(write.key), name_, kMostAttributes, kMostAttributeBytes));
    }
    if (command.unless_same && leaves_same(write)) continue;
    if (row) {
      --rows;
      bytes -= row_size(write.key, *row);
    }
    if (!write.value) continue;
    const std::size_t size = row_size(write.key, *write.value, write.attributes);
    if (size > limits_.max_row_bytes) {
      return fail(Errc::too_large, fmt::format("row '{}' of table {} would have {} bytes, and a row has {} at most",
                                               shown(write.key), name_, size, limits_.max_row_bytes));
    }
    ++rows;
    bytes += size;
  }
  if (source == RowSource::session_end) return {};
  // A write that makes a table smaller is always accepted, even if the table is over its limits.
  if ((rows > limits_.max_rows && rows > rows_.size()) || (bytes > limits_.max_bytes && bytes > bytes_)) {
    return fail(Errc::limit_reached, fmt::format("table {} would have {} rows and {} bytes, and it may have {} and {}: "
                                                 "delete rows first",
                                                 name_, rows, bytes, limits_.max_rows, limits_.max_bytes));
  }
  return {};
}

bool TableState::leaves_same(const TableWrite& write) const {
  const TableRow* const row = find(write.key);
  if (row == nullptr || !write.value) return row == nullptr && !write.value;
  return row->value == *write.value &&
         attribute_of(row->attributes, attribute::kFlags) == attribute_of(write.attributes, attribute::kFlags);
}

WriteTableCommand TableState::without_same(const WriteTableCommand& command) const {
  WriteTableCommand rest{command.table, {}};
  for (const TableWrite& write : command.writes)
    if (!command.unless_same || !leaves_same(write)) rest.writes.push_back(write);
  return rest;
}

Result<std::uint64_t> TableState::apply(const WriteTableCommand& command, std::int64_t time_ms, RowSource source) {
  if (auto ok = check(command, source); !ok) return fail(std::move(ok.error()));
  const std::uint64_t next = revision_ + 1;
  for (const TableWrite& write : command.writes) {
    if (command.unless_same && leaves_same(write)) continue;
    revision_ = next;
    put(write, time_ms, source);
  }
  removed_.keep(limits_.max_removals);
  return revision_;
}

void TableState::put(const TableWrite& write, std::int64_t time_ms, RowSource source) {
  const bool platform = is_platform_table(name_);
  auto at = rows_.lower_bound(write.key);
  const bool exists = at != rows_.end() && at->first == write.key;
  if (exists) {
    bytes_ -= row_size(write.key, at->second);
    locks_.remove(write.key, at->second.attributes);
  }
  if (!write.value) {
    if (!exists) return;
    rows_.erase(at);
    if (platform) removed_.add(write.key, revision_);
    return;
  }
  if (!exists) at = rows_.emplace_hint(at, write.key, TableRow{});
  TableRow& row = at->second;
  std::string(*write.value).swap(row.value);  // an assignment would keep the memory of a larger value
  row.revision = revision_;
  if (platform) {
    if (!exists) row.created = revision_;
    row.changed_ms = time_ms;
    // The attributes would take an eighth of the memory of instances. Their feed has them.
    if (name_ != kDiscoveryTable)
      row.attributes = source == RowSource::client ? with_lock_of(row, write.attributes) : write.attributes;
    removed_.erase(write.key);
  }
  bytes_ += row_size(write.key, row);
  locks_.add(write.key, row.attributes);
}

std::vector<std::string> TableState::encode(std::size_t chunk_bytes) const {
  std::vector<std::string> chunks;
  for (TableSnapshot all(*this); !all.done();) chunks.push_back(all.next(chunk_bytes));
  return chunks;
}

Result<TableState> TableState::decode(const std::vector<std::string>& chunks, TableLimits limits) {
  ChunkReader in(chunks);
  pb::TableHeader header;
  if (!in.read(header)) return fail(Errc::malformed, "a stored table does not begin with its header");
  if (header.version() > kPlatformTableVersion) {
    return fail(Errc::unsupported, fmt::format("stored table: version {} is newer than {}, which this build reads",
                                               header.version(), kPlatformTableVersion));
  }
  if (header.version() != table_version(header.name()) || header.name().empty()) {
    return fail(Errc::malformed,
                fmt::format("stored table '{}' has version {}", shown(header.name()), header.version()));
  }
  const bool limited = !is_platform_table(header.name());
  if (limited && header.rows() > limits.max_rows) {
    return fail(Errc::limit_reached, fmt::format("stored table {} has {} rows, and {} are allowed",
                                                 shown(header.name()), header.rows(), limits.max_rows));
  }
  TableState table(header.name(), limits);
  table.revision_ = header.revision();
  pb::TableRow stored;
  while (!in.done() && (limited || table.rows_.size() < header.rows())) {
    if (!in.read(stored)) {
      return fail(Errc::malformed, fmt::format("stored table {}: what follows row {} is no row", shown(table.name_),
                                               table.rows_.size()));
    }
    if ((!table.rows_.empty() && stored.key() <= table.rows_.rbegin()->first) || stored.revision() == 0 ||
        stored.revision() > table.revision_) {
      return fail(Errc::malformed,
                  fmt::format("stored table {}: row '{}' with revision {} is out of order, or above {}",
                              shown(table.name_), shown(stored.key()), stored.revision(), table.revision_));
    }
    TableRow row{stored.value(), stored.revision(), stored.created(), stored.changed_ms(), load_attributes(stored)};
    if (row.created > row.revision || !attributes_are_sound(row.attributes)) {
      return fail(Errc::malformed,
                  fmt::format("stored table {}: row '{}' is damaged", shown(table.name_), shown(stored.key())));
    }
    const std::size_t size = row_size(stored.key(), row);
    table.bytes_ += size;
    if (limited &&
        (size > limits.max_row_bytes || table.bytes_ > limits.max_bytes || table.rows_.size() == header.rows())) {
      return fail(Errc::limit_reached, fmt::format("stored table {} exceeds its limits at row '{}'", shown(table.name_),
                                                   shown(stored.key())));
    }
    table.locks_.add(stored.key(), row.attributes);
    table.rows_.emplace_hint(table.rows_.end(), stored.key(), std::move(row));
  }
  if (table.rows_.size() != header.rows()) {
    return fail(Errc::malformed, fmt::format("stored table {} has {} rows instead of {}", shown(table.name_),
                                             table.rows_.size(), header.rows()));
  }
  auto removed = read_removals(in, header, table);
  if (!removed) return fail(removed.error());
  if (!in.done()) return fail(Errc::malformed, fmt::format("stored table {} has too many rows", shown(table.name_)));
  table.removed_ = std::move(*removed);
  return table;
}

}  // namespace sluice::broker
