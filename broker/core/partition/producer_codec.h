// The form of a producer in a stored partition (partition_state.proto). Internal to broker/core.
#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include "broker/core/partition/producer_state.h"
#include "protocol/base/error.h"
#include "protocol/base/ids.h"

namespace sluice::broker::pb {
class Producer;
}

namespace sluice::broker {

/// Encodes producers one after another, as elements of PartitionState.producers.
/// It keeps one message for that, and uses its memory again.
class ProducerEncoder {
 public:
  ProducerEncoder();
  ~ProducerEncoder();
  std::size_t size(ProducerId id, const ProducerState& state);
  void append(ProducerId id, const ProducerState& state, std::string& into);

 private:
  std::size_t fill(ProducerId id, const ProducerState& state);

  std::unique_ptr<pb::Producer> message_;
};

/// The error for a stored partition that no encoder wrote.
inline tl::unexpected<Error> malformed_partition(const std::string& what) {
  return fail(Errc::malformed, "stored partition: " + what);
}
/// Checks every invariant. `log_end` is the end of the partition's log. Errors: malformed.
Result<ProducerState> load_producer(const pb::Producer& from, Offset log_end);

}  // namespace sluice::broker
