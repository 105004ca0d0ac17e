#include "protocol/base/record_stream.h"

#include <gtest/gtest.h>

namespace sluice {
namespace {

/// The values of a batch, and "error" in the place of the first one that can't be read.
std::vector<std::string> streamed_values(std::vector<std::byte> batch) {
  const BatchHeader header = parse_batch_header(batch).value();
  RecordStream stream(SharedBytes::take(std::move(batch)), header);
  std::vector<std::string> values;
  for (RecordView record;;) {
    const auto got = stream.next(record);
    if (!got) values.emplace_back("error");
    if (!got || !*got) return values;
    values.emplace_back(as_text(record.value.value_or(ByteSpan())));
  }
}

TEST(RecordStream, ReadsRecordsOfAnySizeInEveryCodecAndNoticesACut) {
  std::vector<std::string> values;
  for (const std::size_t size : {0, 1, 70'000, 3, 300'000, 65'536, 9})
    values.emplace_back(size, static_cast<char>('a' + values.size()));
  for (const Codec codec : {Codec::none, Codec::gzip, Codec::snappy, Codec::lz4, Codec::zstd}) {
    BatchBuilder builder({.codec = codec});
    for (const std::string& value : values) builder.add(1, std::nullopt, as_bytes(value));
    std::vector<std::byte> batch = builder.build();
    EXPECT_TRUE(streamed_values(batch) == values) << static_cast<int>(codec);
    batch.resize(kBatchHeaderSize + (batch.size() - kBatchHeaderSize) / 2);
    store_be(batch.data() + 8, static_cast<std::int32_t>(batch.size() - kBatchLengthEnd));
    EXPECT_EQ(streamed_values(batch).back(), "error") << static_cast<int>(codec);
  }
}

}  // namespace
}  // namespace sluice
