#include "broker/service/records/read_ahead.h"

#include <algorithm>
#include <utility>

#include "broker/service/records/batch_filters.h"

namespace sluice::broker {
namespace {

/// Keeps at least one batch, as each read does.
void cut_read(ReadResult& read, std::size_t max_bytes) {
  for (; read.bytes > max_bytes && read.batches.size() > 1; read.batches.pop_back())
    read.bytes -= read.batches.back().size();
  const Offset behind = offset_behind(read.batches, Offset(0));
  std::erase_if(read.aborted, [behind](const AbortedTransaction& one) { return one.first_offset >= behind; });
}

}  // namespace

void ReadAhead::begin(Replica& replica, const Place& place) {
  const Partition* const partition = replica.find(place.partition);
  if (partition == nullptr || !partition->is_stored(place.offset, place.isolation)) return;
  const std::size_t bytes = std::max<std::size_t>(std::min(place.max_bytes, storage::kMostReadBytes),
                                                  partition->state.settings().max_message_bytes);
  if (!reads_.empty() && reserved_bytes_ + bytes > most_bytes_) return;
  const auto [at, is_new] = reads_.try_emplace({place.partition, place.offset, place.isolation});
  if (!is_new) return;
  const auto read = at->second = std::make_shared<Read>(Read{replica.log().term(),
                                                             partition->log->segment_at(place.offset)->state,
                                                             bytes,
                                                             clock_.steady() + kKeptFor,
                                                             {},
                                                             {}});
  reserved_bytes_ += bytes;
  if (!expiry_.is_set()) expiry_.set(kKeptFor);
  replica.read_applied(
      place.partition, place.offset, place.max_bytes,
      [read](Result<ReadResult> result) {
        if (read->taker) return read->taker(std::move(result));
        read->result = std::move(result);
      },
      place.isolation);
  if (read->result) extract(at);  // its batches are in memory, and would keep the journal's buffers
}

void ReadAhead::read(Replica& replica, const Place& place, Done done) {
  const auto read = extract(reads_.find({place.partition, place.offset, place.isolation}));
  const Partition* const partition = read ? replica.find(place.partition) : nullptr;
  if (partition == nullptr || partition->failed || !partition->is_stored(place.offset, place.isolation) ||
      read->term != replica.log().term() || !partition->log->has_segment(read->segment) ||
      (read->result ? !*read->result : read.use_count() == 1))
    return replica.read_applied(place.partition, place.offset, place.max_bytes, std::move(done), place.isolation);
  // The partition's marks may have moved since the read began.
  read->taker = [max_bytes = place.max_bytes, start = partition->state.start_offset(),
                 end = partition->state.end_offset(), stable = partition->state.last_stable_offset(),
                 done = std::move(done)](Result<ReadResult> result) mutable {
    if (result) {
      std::tie(result->log_start_offset, result->high_watermark, result->last_stable_offset) =
          std::tie(start, end, stable);
      cut_read(*result, max_bytes);
    }
    done(std::move(result));
  };
  if (read->result) read->taker(std::move(*read->result));
}

std::shared_ptr<ReadAhead::Read> ReadAhead::extract(Reads::iterator at) {
  if (at == reads_.end()) return nullptr;
  reserved_bytes_ -= at->second->reserved_bytes;
  return std::move(reads_.extract(at).mapped());
}

/// A read that still waits for the disk keeps its memory.
void ReadAhead::expire() {
  for (auto next = reads_.begin(); next != reads_.end();)
    if (const auto at = next++; at->second.use_count() == 1 && at->second->expires <= clock_.steady()) extract(at);
  if (!reads_.empty()) expiry_.set(kKeptFor);
}

}  // namespace sluice::broker
