// Fuzzes compaction with the batches that a producer can store, also before its topic gets the policy. No pass may fail
// or change the last value of a key.
//
// Input, for each batch: options (1 byte), count of records (1), size (1), the records. The options are the codec
// (bits 0 to 2), a pass after the batch (3), and 8 KiB of zeros after the records (4), which make a batch large.
#include <cstdint>
#include <map>
#include <string>

#include "protocol/base/compression.h"
#include "protocol/base/crc32c.h"
#include "storage/log/compaction/pass.h"
#include "tests/fuzz/fuzzed_log.h"

namespace sluice::storage {
namespace {

constexpr unsigned kCodecBits = 7, kCodecs = 5, kPassBit = 8, kLargeBit = 16;
using LastValues = std::map<std::string, std::pair<Offset, std::string>>;

/// record_batch.h draws the positions.
std::vector<std::byte> take_batch(ByteReader& in, unsigned options) {
  const auto codec = static_cast<Codec>((options & kCodecBits) % kCodecs);
  const std::int32_t count = in.le<std::uint8_t>();
  const ByteSpan given = in.take(in.le<std::uint8_t>());
  std::vector<std::byte> records(given.begin(), given.end());
  if ((options & kLargeBit) != 0) records.resize(records.size() + (8U << 10));
  if (codec != Codec::none) records = compress(codec, records).value();
  BatchBuilder builder({});
  builder.add(1, std::nullopt, std::nullopt);
  std::vector<std::byte> batch = builder.build();
  batch.resize(kBatchHeaderSize);
  batch.insert(batch.end(), records.begin(), records.end());
  store_be(batch.data() + 8, static_cast<std::int32_t>(batch.size() - kBatchLengthEnd));
  store_be(batch.data() + 21, static_cast<std::int16_t>(codec));
  store_be(batch.data() + 23, count - 1);
  store_be(batch.data() + 57, count);
  store_be(batch.data() + 17, crc32c(ByteSpan(batch).subspan(21)));
  return batch;
}

/// A batch counts only if all its records can be read.
bool take_values(ByteSpan batch, LastValues& values) {
  std::vector<std::byte> scratch;
  LastValues changed = values;
  const auto read = for_each_record(batch, scratch, kMostUnpackedBytes, [&](const RecordView& record) {
    if (record.key) changed.erase(std::string(as_text(*record.key)));
    if (record.key && record.value)
      changed.emplace(as_text(*record.key), std::pair(record.offset, as_text(*record.value)));
    return true;
  });
  if (read) values = std::move(changed);
  return read.has_value();
}

LastValues compact_and_read(FuzzedLog& fuzzed) {
  PartitionLog& log = fuzzed.log;
  fuzzed.seal();
  const auto& notes = log.compaction().notes;
  CompactionPass pass(fuzzed.context, {log.end_offset(), notes.empty() ? Offset(0) : notes.back().end});
  fuzzed.finish([&] { return pass.step(1); });
  LastValues values;
  for (Offset at(0); at < log.end_offset();) {
    const auto read = fuzzed.run<LogRead>([&](auto done) { log.read(at, 1, log.end_offset(), std::move(done)); });
    CHECK(read && read->batches.size() == 1);
    take_values(read->batches.front(), values);
    at = parse_batch_header(read->batches.front())->next_offset();
  }
  return values;
}

void fuzz(ByteReader in) {
  FuzzedLog fuzzed;
  LastValues values;
  for (int nth = 0; nth < 16 && in.remaining() > 0 && !in.failed(); ++nth) {
    const unsigned options = in.le<std::uint8_t>();
    const std::vector<std::byte> batch = take_batch(in, options);
    const auto header = validate_batch(batch, {});
    if (!header) continue;
    std::vector<std::int32_t> keyless;
    const bool accepted = check_keys(*header, batch, 2, keyless).has_value();
    const bool readable = take_values(fuzzed.append(batch), values);
    CHECK(accepted == (readable && keyless.empty()) && keyless.size() <= 2);
    if ((options & kPassBit) != 0) CHECK(compact_and_read(fuzzed) == values);
  }
}

}  // namespace
}  // namespace sluice::storage

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  sluice::storage::fuzz(sluice::ByteReader(std::as_bytes(std::span(data, size))));
  return 0;
}
