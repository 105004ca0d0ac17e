// Golden vectors of Java's murmur2 and default partitioner, as Kafka's own test (UtilsTest.testMurmur2) has them.
#include "protocol/base/partitioner.h"

#include <gtest/gtest.h>

namespace sluice {
namespace {

TEST(PartitionerTest, HashesAsJavaDoes) {
  const std::pair<const char*, std::int32_t> golden[] = {
      {"21", -973932308},
      {"foobar", -790332482},
      {"a-little-bit-long-string", -985981536},
      {"a-little-bit-longer-string", -1486304829},
      {"lkjh234lh9fiuh90y23oiuhsafujhadof229phr9h19h89h8", -58897971},
      {"abc", 479470107}};
  for (const auto& [key, hash] : golden) {
    EXPECT_EQ(static_cast<std::int32_t>(murmur2(key)), hash) << key;
    EXPECT_EQ(partition_of_key(key, 7), (hash & 0x7fffffff) % 7) << key;
  }
}

}  // namespace
}  // namespace sluice
