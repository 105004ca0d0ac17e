#include "tests/sim/archive/true_history.h"

#include <fmt/format.h>

#include "broker/core/queues/queue_state.h"
#include "broker/group/queue_machine.h"
#include "storage/log/segment.h"

namespace sluice::broker::sim {
namespace {

struct SeenRecord {
  std::string key;
  std::optional<std::string> value;
  bool is_open = false;
  friend bool operator==(const SeenRecord&, const SeenRecord&) = default;
};
using SeenRecords = std::map<Offset, SeenRecord>;

/// Leaves out markers and aborted records.
SeenRecords records_of(const std::map<Offset, SharedBytes>& batches, const storage::LogState& log,
                       const std::map<ProducerId, Offset>& open) {
  SeenRecords records;
  std::map<ProducerId, Offset> aborted_from;
  std::vector<std::byte> scratch;
  for (auto one = std::reverse_iterator(batches.lower_bound(log.end_offset)); one != batches.rend(); ++one) {
    const BatchHeader header = parse_batch_header(one->second).value();
    const auto is_within = [&](const std::map<ProducerId, Offset>& from) {
      return header.transactional() && from.contains(header.producer_id) && one->first >= from.at(header.producer_id);
    };
    if (header.control())
      if (const Marker marker = parse_marker(one->second).value();
          marker.decision == Decision::abort && marker.first_offset >= Offset(0))
        aborted_from[marker.producer] = marker.first_offset;
    if (header.control() || header.filler() || is_within(aborted_from)) continue;
    const auto read = for_each_record(one->second, scratch, 1U << 24, [&](const RecordView& record) {
      if (record.offset >= log.start_offset)
        records[record.offset] = {std::string(as_text(record.key.value_or(ByteSpan()))),
                                  record.value ? std::optional<std::string>(as_text(*record.value)) : std::nullopt,
                                  is_within(open)};
      return true;
    });
    CHECK(read.has_value());
  }
  return records;
}

std::map<std::string, Offset> last_values_of(const SeenRecords& records) {
  std::map<std::string, Offset> last;
  for (const auto& [offset, record] : records) {
    const std::string key = record.is_open ? fmt::format("open {}", offset.value) : record.key;
    if (record.value || record.is_open)
      last[key] = offset;
    else
      last.erase(key);
  }
  return last;
}

}  // namespace

void TrueHistory::written(const SharedBytes& entry) {
  for (EntryReader reader = EntryReader::open(entry).value(); !reader.done();)
    if (const auto command = reader.next().value(); const auto* const append = std::get_if<AppendCommand>(&command))
      written_[parse_batch_header(append->batch)->crc] = SharedBytes::copy_of(append->batch);
}

void TrueHistory::applied(const Replica& replica, const SharedBytes& entry, WallTime now) {
  EntryReader reader = EntryReader::open(entry).value();
  const auto [known, is_new] =
      entries_[replica.group()].try_emplace(replica.applied_index(), Entry{WallTime(reader.time_ms()), now});
  if (replica.is_mark_at(RoundMark::Stage::submitted)) {
    known->second.partitions = replica.partitions().size();
    for (const auto& [index, queue] : replica.queues().all())
      for (const auto& [from, range] : queue->jobs.ranges())
        if (queue->holds_log(range.job) && range.job.attempts > 0) known->second.jobs[queue->partition].insert(from);
  }
  while (is_new && !reader.done()) {
    const auto command = reader.next().value();
    if (const auto* const append = std::get_if<AppendCommand>(&command))
      logs_[append->partition][parse_batch_header(append->batch)->base_offset] = SharedBytes::copy_of(append->batch);
    if (const auto* const run = std::get_if<AppendRunCommand>(&command))
      for (const BatchHeader& header : run->batches) {
        const ByteSpan whole = written_.at(header.crc);
        std::vector<std::byte> batch(whole.begin(), whole.end());
        stamp_batch(batch, header.base_offset, header.leader_epoch);
        logs_[run->partition][header.base_offset] = SharedBytes::take(std::move(batch));
      }
  }
}

std::string TrueHistory::check_cut(const pb::ArchiveManifest& exact, WallTime time) const {
  Entry last_inside{WallTime(0), WallTime(0)}, first_outside{WallTime::max(), WallTime::max()};
  for (RaftGroupId group; const auto& parts : exact.groups()) {
    const LogIndex mark(parts.finished().index());
    for (const auto& [index, entry] : entries_.at(group)) {
      if (index < mark && entry.made > last_inside.made) last_inside = entry;
      if (index > mark && entry.made < first_outside.made) first_outside = entry;
      if (index > mark && entry.applied < time)
        return fmt::format("it lacks entry {} of group {}", index.value, group.value);
    }
    group = group.next();
  }
  if (last_inside.made <= first_outside.made) return {};
  const auto times_of = [time](const Entry& entry) {
    return fmt::format("made at {:+} ms, applied at {:+} ms", (entry.made - time).count(),
                       (entry.applied - time).count());
  };
  return fmt::format("it has an entry ({}), and lacks an older one ({})", times_of(last_inside),
                     times_of(first_outside));
}

std::string TrueHistory::check_records(const sluice::sim::SimStore& restored, const std::string& directory,
                                       const Checkpoint& checkpoint) const {
  const auto& entries = entries_.at(checkpoint.group);
  Entry mark = entries.contains(checkpoint.snapshot.last_index) ? entries.at(checkpoint.snapshot.last_index) : Entry();
  if (checkpoint.partitions.size() < mark.partitions) return "it lacks a partition";
  for (const auto& [id, encoded, log] : checkpoint.partitions) {
    Batches batches;
    for (const storage::SegmentState& segment : log.segments) {
      auto file = restored.read_durable(storage::segment_path(directory + "/" + id.text(), segment.base));
      if (!file || file->size() < segment.size_bytes) return "a restored segment is not durable";
      const SharedBytes bytes = SharedBytes::take(*std::move(file));
      for (std::size_t at = 0; at < segment.size_bytes;) {
        const BatchHeader header = parse_batch_header(bytes.span().subspan(at)).value();
        batches[header.base_offset] = bytes.slice(std::exchange(at, at + header.size_bytes), header.size_bytes);
      }
    }
    if (!logs_.contains(id)) continue;
    const PartitionState state = PartitionState::decode(encoded, make_producer_budget(SIZE_MAX)).value();
    const SeenRecords found = records_of(batches, log, state.transaction_starts());
    const SeenRecords all = records_of(logs_.at(id), log, state.transaction_starts());
    for (const auto& [offset, record] : found)
      if (!all.contains(offset) || all.at(offset) != record)
        return fmt::format("offset {} of {} is aborted or wrong", offset.value, id.text());
    if (!state.settings().compacts() && found.size() != all.size()) return id.text() + " lacks records";
    if (last_values_of(found) != last_values_of(all)) return "a key of " + id.text() + " lacks its last value";
    for (const Offset job : mark.jobs[id])
      if (all.contains(job) && !found.contains(job))
        return fmt::format("the job {} of {} lacks its record", job.value, id.text());
  }
  return {};
}

}  // namespace sluice::broker::sim
