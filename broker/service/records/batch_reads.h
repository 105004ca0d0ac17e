// Reads batches for the node itself, from the leaders on any node. Nothing waits for records, and the reads do not count
// as fetches. The caller has checked the rights.
#pragma once

#include "broker/service/service_context.h"

namespace sluice::broker {

struct BatchRead {
  TopicRef topic;
  PartitionIndex partition;
  Offset offset;              ///< below the log's start, the read begins at the start
  std::size_t max_bytes = 0;  ///< the first batch is read whole
};
struct BatchesRead {
  std::optional<Error> error;
  Offset start = {}, end = {};                ///< of the log
  std::vector<SharedBytes> batches = {};      ///< without markers and fillers; empty: no record follows
  std::vector<Visibility> visibilities = {};  ///< one for each batch
};

/// The results are in the order of the reads. `done` is called on this thread, and never inside this call.
void read_batches(ServiceContext& context, std::vector<BatchRead> reads, Millis limit,
                  UniqueFunction<void(std::vector<BatchesRead>)> done);

/// Whether the read has found a record in front of `end`, which is the end of a batch.
bool has_record_below(const BatchesRead& read, Offset end);

/// The time of the record at `offset` in the first batch.
/// The newest time of the batch stands in for a record that is damaged, or far inside it.
std::optional<std::int64_t> time_of_record(const std::vector<SharedBytes>& batches, std::int64_t offset);

}  // namespace sluice::broker
