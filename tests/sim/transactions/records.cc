#include "tests/sim/transactions/records.h"

#include <fmt/format.h>

#include <charconv>
#include <set>
#include <string>
#include <vector>

namespace sluice::broker::sim::txn {
namespace {

tl::unexpected<Error> wrong_batch(const Poll& poll, std::string_view what) {
  return fail(Errc::corrupt, fmt::format("partition {} gives {} at offset {}", poll.partition, what, poll.next.value));
}

Result<void> take_records(ByteSpan batch, Poll& poll, const RecordVisitor& visit = {}) {
  std::vector<std::byte> scratch;
  return for_each_record(batch, scratch, 1U << 20, [&](const RecordView& record) {
    if (record.offset < poll.from) return true;
    if (visit) visit(record);
    const auto headers = parse_record_headers(record);
    RecordNumber number = headers && headers->size() == 1 ? number_in(headers->front().key) : SIZE_MAX;
    if (record.value && number_in(as_text(*record.value)) != number) number = SIZE_MAX;
    poll.records.push_back(
        {record.offset, number, {number_in(as_text(record.key.value_or(ByteSpan()))), !record.value}});
    return true;
  });
}

}  // namespace

void add_record(BatchBuilder& batch, std::int64_t time_ms, RecordNumber number, Change change, std::size_t padding) {
  const std::string key = std::to_string(change.key), value = std::to_string(number) + std::string(padding, '.');
  batch.add(time_ms, as_bytes(key), change.deletes ? std::nullopt : std::optional(as_bytes(value)),
            {{std::to_string(number), std::nullopt}});
}

std::uint64_t number_in(std::string_view text) {
  std::uint64_t number = UINT64_MAX;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

Result<Poll> poll_of(PartitionNumber partition, Offset from, const FetchPartResult& answer,
                     const RecordVisitor& visit) {
  Poll poll{partition, from, from, answer.last_stable_offset};
  if (poll.stable < answer.log_start_offset || poll.stable > answer.high_watermark)
    return wrong_batch(poll, "a stable offset outside of its log");
  std::set<ProducerId> aborting;
  auto listed = answer.aborted.begin();
  for (const SharedBytes& batch : answer.batches) {
    const auto header = parse_batch_header(batch);
    if (!header || !batch_crc_holds(batch)) return wrong_batch(poll, "a damaged batch");
    if (header->filler()) return wrong_batch(poll, "a filler");
    if (header->next_offset() <= poll.next) return wrong_batch(poll, "an earlier batch");
    for (; listed != answer.aborted.end() && listed->first_offset <= header->last_offset(); ++listed)
      aborting.insert(listed->producer);
    if (header->control()) {
      const auto marker = parse_marker(batch);
      if (!marker) return wrong_batch(poll, "a damaged marker");
      if (marker->decision == Decision::abort) aborting.erase(marker->producer);
    } else if (!header->transactional() || !aborting.contains(header->producer_id)) {
      if (!take_records(batch, poll, visit)) return wrong_batch(poll, "damaged records");
    }
    poll.next = header->next_offset();
  }
  return poll;
}

Result<Poll> poll_of(PartitionNumber partition, Offset from, const Delivery& delivery) {
  Poll poll{partition, from, from, delivery.high_watermark};
  for (const SharedBytes& batch : delivery.batches) {
    const auto header = parse_batch_header(batch);
    if (!header || !batch_crc_holds(batch)) return wrong_batch(poll, "a damaged batch");
    if (header->control()) return wrong_batch(poll, "a marker");
    if (header->base_offset != poll.next) return wrong_batch(poll, "a gap or an overlap");
    if (!take_records(batch, poll)) return wrong_batch(poll, "damaged records");
    poll.next = header->next_offset();
  }
  return poll;
}

void apply_poll(const Poll& poll, Values& values) {
  for (const SeenRecord& record : poll.records) {
    values[record.change.key] = record.number;
    if (record.change.deletes) values.erase(record.change.key);
  }
}

}  // namespace sluice::broker::sim::txn
