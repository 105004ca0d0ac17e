// The parts that the two programs for a library's CPU time share: sdk_sluice.cc and sdk_rdkafka.cc.
#pragma once

#include <fmt/format.h>
#include <sys/resource.h>

#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <string>
#include <string_view>

#include "bench/kafka_client.h"
#include "bench/messaging.h"

namespace sluice::bench {

inline constexpr std::size_t kSdkValue = 128;

struct SdkLoad {
  std::uint64_t port, messages, batch_bytes, linger_ms;
  bool produces;
  bool statistics;  ///< counts batches; librdkafka needs CPU for that
  std::string topic, mode;
};

inline SdkLoad sdk_load(int argc, char** argv) {
  const Arguments given(argc, argv,
                        "--port P --mode produce|consume [--topic T] [--messages N] [--batch-kib N] [--linger-ms N] "
                        "[--statistics 1]",
                        {"port", "mode", "topic", "messages", "batch-kib", "linger-ms", "statistics"});
  return {.port = given.number("port", 0),
          .messages = given.number("messages", 1'000'000),
          .batch_bytes = given.number("batch-kib", 256) << 10,
          .linger_ms = given.number("linger-ms", 5),
          .produces = given.text("mode", "produce") == "produce",
          .statistics = given.number("statistics", 0) != 0,
          .topic = given.text("topic", "bench"),
          .mode = given.text("mode", "produce")};
}

inline void verify_value(std::string_view value, std::uint64_t number) {
  if (value.size() != kSdkValue || std::memcmp(value.data(), &number, sizeof number) != 0)
    void_run(fmt::format("what came is not message {}", number));
}

inline void print_sdk(std::uint64_t batches, std::string_view version) {
  rusage used{};
  getrusage(RUSAGE_SELF, &used);
  const auto seconds = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) * 1e-6;
  };
  fmt::print("{{\"cpu_s\": {:.6f}, \"batches\": {}, \"version\": \"{}\"}}\n",
             seconds(used.ru_utime) + seconds(used.ru_stime), batches, version);
  std::fflush(stdout);
}

}  // namespace sluice::bench
