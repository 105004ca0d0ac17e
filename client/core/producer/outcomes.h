// Tells the program what became of its messages: through callbacks, or else through flush() and the log.
// Thread safety: the loop's thread. Owner: Producer::Impl.
#pragma once

#include <atomic>

#include "client/core/producer/buffer.h"
#include "protocol/base/line_budget.h"

namespace sluice {

/// The outcome of a refused batch that an earlier attempt may have stored.
inline Error after_unanswered_attempt(const Error& refusal) {
  return caused_by(refusal, ErrorCode::outcome_unknown, false, "an earlier attempt got no answer, and ");
}

class ProducerOutcomes {
 public:
  using Partition = ProducerBuffer::Partition;
  using Topic = ProducerBuffer::Topic;

  ProducerOutcomes(ProducerContext& context, ProducerBuffer& buffer) : context_(context), buffer_(buffer) {}

  /// The batch leaves its window with this outcome. `part` is the node's acknowledgement, if there is one.
  void resolve(Partition& partition, const OutgoingBatchPtr& finished, const native::pb::PublishedPart* part,
               const Error* error);
  /// For a batch that is in no window.
  void fail(const Partition& partition, OutgoingBatch& batch, const Error& error);
  void fail(const Topic& topic, std::span<const ProducerBuffer::UnplacedPtr> messages, const Error& error);
  void tell_dropped(const ProducerBuffer::News& news);
  /// Gives finished batches back to the buffer.
  void recycle();

  void warn_of_delay(const Topic& topic, const Error& error);
  /// Logs the number of failures that no line has counted yet.
  void log_rest();
  /// The messages that failed without a callback. Any thread may ask.
  std::uint64_t untold() const { return untold_; }
  /// The first failure of such a message up to this generation, unless it is forgotten.
  Result<void> first_failure(std::uint64_t generation) const;
  void forget_failures(std::uint64_t generation) {
    failures_.erase(failures_.begin(), failures_.upper_bound(generation));
  }

 private:
  void report(const Partition& partition, OutgoingBatch& batch, const native::pb::PublishedPart* part,
              const Error* error);
  void complain(const Topic& topic, std::size_t messages, std::uint64_t generation, const Error& error);

  ProducerContext& context_;
  ProducerBuffer& buffer_;
  std::vector<OutgoingBatchPtr> finished_;  ///< they become spare when nobody holds their bytes
  LineBudget complaints_{1, std::chrono::seconds(1)};
  std::atomic<std::uint64_t> untold_{0};
  std::map<std::uint64_t, Error> failures_;  ///< the first of each generation
  std::uint64_t unlogged_ = 0;               ///< of the untold messages
};

}  // namespace sluice
