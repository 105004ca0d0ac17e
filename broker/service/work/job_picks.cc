#include "broker/service/work/job_picks.h"

#include <algorithm>

namespace sluice::broker {
namespace {

/// At least the size of the record in a batch.
std::size_t bytes_in_piece(const RecordView& record) {
  constexpr std::size_t kMostBesideFields = 36;
  return kMostBesideFields + (record.key ? record.key->size() : 0) + (record.value ? record.value->size() : 0) +
         record.headers.size();
}

bool is_whole_batch(const SharedBytes& stored, const OffsetRange& range) {
  const BatchHeader header = *parse_batch_header(stored);
  return range == OffsetRange{header.base_offset, header.next_offset()} &&
         std::cmp_equal(header.record_count, size_of(range));
}

void add_job_pieces(const SharedBytes& stored, const SplitBatch& records, OffsetRange range,
                    std::vector<SharedBytes>& into) {
  while (auto piece = cut_jobs(stored, records, range, INT32_MAX)) {
    range.from = piece->range.to;
    into.push_back(std::move(piece->batch));
  }
}

}  // namespace

std::optional<std::uint64_t> careful_response(std::uint32_t used, std::uint32_t attempts, std::uint64_t equal_jobs) {
  if (attempts == 0 || used == 0) return std::nullopt;
  if (used + 1 >= attempts) return 1;
  if (used < attempts - attempts / 2) return std::nullopt;
  return std::max<std::uint64_t>(equal_jobs / 2, 1);
}

OffsetRange JobPicks::add(const JobBatch& batch, OffsetRange wanted, std::uint32_t attempt) {
  wanted.to = std::min(wanted.to, batch.part.range.to);
  const bool fits = batch.stored.size() <= budget_.left.most_bytes;
  if ((fits || size_of(wanted) == 1) && is_whole_batch(batch.stored, wanted)) {
    if (!fits && budget_.has_jobs) {
      budget_.close();
      return {wanted.from, wanted.from};
    }
    keep({wanted, attempt, batch.stored}, batch.stored.size());
    return wanted;
  }
  const SplitBatch& split = *batch.part.records;
  const RecordView* const end = std::to_address(split.records().end());
  OffsetRange picked{wanted.from, wanted.from};
  std::size_t bytes = kBatchHeaderSize + split.packed_bytes();
  for (const RecordView* record = split.find(wanted.from);
       record != end && record->offset == picked.to && picked.to < wanted.to; ++record) {
    bytes += bytes_in_piece(*record);
    if (bytes > budget_.left.most_bytes && (budget_.has_jobs || picked.from < picked.to)) {
      budget_.close();
      break;
    }
    picked.to = picked.to.next();
  }
  if (picked.from < picked.to) keep({picked, attempt, batch.stored, batch.part.records}, bytes);
  return picked;
}

void JobPicks::add_spooled(SharedBytes batch, Offset job, std::uint32_t attempt) {
  const std::size_t bytes = batch.size();
  keep({range_of(job), attempt, std::move(batch)}, bytes);
}

void JobPicks::keep(Pick pick, std::size_t bytes) {
  TakeRequest& left = budget_.left;
  left.most_jobs -= static_cast<std::uint32_t>(std::min<std::uint64_t>(left.most_jobs, size_of(pick.range)));
  left.most_bytes -= std::min(left.most_bytes, bytes);
  if (left.most_bytes == 0) budget_.close();
  budget_.has_jobs = true;
  picks_.push_back(std::move(pick));
}

void JobPicks::finish(const LeaseNumber& lease, TakenPart& into) {
  std::ranges::sort(picks_, {}, [](const Pick& pick) { return pick.range.from; });
  for (const Pick& pick : picks_) {
    if (!into.jobs.empty() && into.jobs.back().range.to == pick.range.from && into.jobs.back().attempt == pick.attempt)
      into.jobs.back().range.to = pick.range.to;
    else
      into.jobs.push_back({pick.range, lease, pick.attempt});
  }
  for (auto next = picks_.begin(); next != picks_.end();) {
    Pick& pick = *next++;
    for (; pick.records && next != picks_.end() && next->records == pick.records && next->range.from == pick.range.to;
         ++next)
      pick.range.to = next->range.to;
    if (!pick.records || is_whole_batch(pick.stored, pick.range))
      into.batches.push_back(std::move(pick.stored));
    else
      add_job_pieces(pick.stored, *pick.records, pick.range, into.batches);
  }
}

}  // namespace sluice::broker
