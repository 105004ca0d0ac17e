// Fuzzes the short entries of direct writes. An entry that can be restored has one append for each of its batches.
// Input: size of the entry (2 bytes, little endian), the entry, the segment of all its runs.
#include <cstdint>

#include "broker/group/run_entries.h"
#include "storage/log/segment.h"
#include "tests/fuzz/fuzzed_log.h"

namespace sluice::broker {
namespace {

void fuzz(ByteReader in) {
  const SharedBytes entry = SharedBytes::copy_of(in.take(in.le<std::uint16_t>()));
  const ByteSpan segment = in.take(in.remaining());
  storage::FuzzedLog fuzzed;
  std::size_t batches = 0;
  for_each_append(entry, [&](const AppendCommand&) { ++batches; });
  for_each_run(entry, [&](const AppendRunCommand& run) {
    batches += run.batches.size();
    fuzzed.store.put_file(storage::segment_path("group/" + run.partition.text(), run.segment), segment);
  });
  const auto restored = fuzzed.run<SharedBytes>([&](auto done) {
    restore_entry(fuzzed.disk, "group", entry, 1U << 20,
                  [done](const tl::expected<SharedBytes, RestoreFailure>& outcome) {
                    done(outcome.map_error([](const RestoreFailure& failure) { return failure.error; }));
                  });
  });
  if (!restored) return;
  for_each_append(*restored, [&](const AppendCommand&) { --batches; });
  CHECK(batches == 0 && has_appends(*restored) && !has_runs(*restored));
  CHECK(as_text(shorten(*restored, [](const AppendCommand&) { return std::nullopt; })) == as_text(*restored));
}

}  // namespace
}  // namespace sluice::broker

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  sluice::broker::fuzz(sluice::ByteReader(std::as_bytes(std::span(data, size))));
  return 0;
}
