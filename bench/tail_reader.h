// A consumer at the end of all partitions of a topic, which notes when each batch arrives. It sends Fetch requests
// (v4, no session) one after the other. Thread safety: one thread at a time.
#pragma once

#include <chrono>
#include <cstdint>
#include <string_view>
#include <vector>

#include "bench/kafka_client.h"

namespace sluice::bench {

class TailReader {
 public:
  using Times = std::vector<std::chrono::steady_clock::time_point>;

  /// Connects, and skips the records that the topic has.
  TailReader(const Arguments& given, std::string_view topic, std::size_t partitions);
  /// Reads so many batches. Returns the times of their arrival, by partition.
  std::vector<Times> read(std::uint64_t batches);

 private:
  /// Returns the number of batches that one Fetch has brought.
  std::uint64_t fetch();
  std::uint64_t take_partition(ByteReader& in);

  Connection connection_;
  Frames replies_;
  std::vector<std::byte> request_;
  std::vector<std::size_t> offset_at_;  ///< in the request, by partition
  std::vector<Times> arrivals_;
};

}  // namespace sluice::bench
