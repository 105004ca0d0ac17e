// Fuzzes the reader of damaged segments. The input damages a sound segment and its index. Batches and holes must then
// cover all offsets, and each batch must have the records that were written at its offset.
//
// Input, for each damage: kind (1 byte), position (2, little endian), size (1), bytes. Bit 0 of the kind chooses the
// index, and bit 1 cuts the file after the bytes.
#include <algorithm>
#include <cstdint>
#include <map>
#include <string>

#include "storage/log/repair/salvage.h"
#include "tests/fuzz/fuzzed_log.h"

namespace sluice::storage {
namespace {

void damage(sim::SimStore& store, ByteReader& in) {
  const unsigned kind = in.le<std::uint8_t>();
  const std::string path =
      (kind & 1) != 0 ? index_path(FuzzedLog::kDirectory, Offset(0)) : segment_path(FuzzedLog::kDirectory, Offset(0));
  std::vector<std::byte> file = store.read_view(path).value();
  const std::size_t position = in.le<std::uint16_t>() % (file.size() + 1);
  const ByteSpan bytes = in.take(in.le<std::uint8_t>());
  file.resize(std::max(position + bytes.size(), (kind & 2) != 0 ? 0 : file.size()));
  std::ranges::copy(bytes, file.data() + position);
  store.put_file(path, file);
}

void fuzz(ByteReader in) {
  FuzzedLog fuzzed;
  std::map<Offset, SharedBytes> written;
  for (std::size_t nth = 0; nth < 8; ++nth) {
    BatchBuilder builder({});
    for (std::size_t record = 0; record <= nth % 3; ++record)
      builder.add(1, std::nullopt, as_bytes(std::string(nth * 10, 'x')));
    const Offset base = fuzzed.log.end_offset();
    written[base] = fuzzed.append(builder.build());
  }
  fuzzed.seal();
  while (in.remaining() > 0 && !in.failed()) damage(fuzzed.store, in);

  PartitionLog log(make_file_pool(fuzzed.disk, 4), FuzzedLog::kDirectory, fuzzed.log.options());
  log.open(fuzzed.log.spilled_state());
  const PassContext context{log, fuzzed.disk, {}, [] {}, {}};
  Salvage salvage;
  for (Offset at(0); at < log.end_offset();) {
    salvage.begin(at, log.end_offset(), 500);
    fuzzed.finish([&] { return salvage.step(context); });
    const Salvaged found = salvage.take();
    if (found.batches.empty()) {
      CHECK(found.hole.from <= at && at < found.hole.to && found.hole.to <= log.end_offset());
      at = found.hole.to;
    }
    for (const SharedBytes& batch : found.batches) {
      constexpr std::size_t kAfterEpoch = 16;  // no checksum covers the leader epoch
      CHECK(written.contains(at) &&
            std::ranges::equal(batch.span().subspan(kAfterEpoch), written[at].span().subspan(kAfterEpoch)));
      at = parse_batch_header(batch)->next_offset();
    }
  }
  fuzzed.scheduler.run_until_idle();
}

}  // namespace
}  // namespace sluice::storage

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  sluice::storage::fuzz(sluice::ByteReader(std::as_bytes(std::span(data, size))));
  return 0;
}
