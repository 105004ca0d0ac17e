// Collects the reply to a ShareFetch or a ShareAcknowledge.
// Invariants: each partition is listed once. A partition with records has no error, because clients would drop them.
// Owner: a ShareExchange.
#pragma once

#include <map>
#include <vector>

#include "broker/api/work_api.h"
#include "broker/kafka/handlers.h"
#include "protocol/kafka/share_fetch.h"

namespace sluice::broker {

class ShareReply {
 public:
  /// The call outlives this object.
  explicit ShareReply(KafkaCall& call) : call_(call) {}

  /// The whole request fails.
  void refuse(Refusal refusal) { refusal_ = std::move(refusal); }
  /// Lists a partition. Clients take the acknowledgements of a missing one as failed. Returns false if it is listed already.
  bool list(const PartitionId& partition) { return entries_.try_emplace(partition).second; }
  void fail_acknowledgements(const PartitionId& partition, Refusal refusal);
  void add(TakenPart part);

  bool has_jobs() const { return lease_.has_value(); }
  bool has_fetch_error() const { return has_fetch_error_; }

  /// `lease` is the queue's, for a reply without jobs. The connection may start its next request inside this call, or end.
  void send(Millis lease);

 private:
  template <class Response>
  void send_as(Millis lease);

  KafkaCall& call_;
  Refusal refusal_;
  std::map<PartitionId, kafka::ShareFetchPartitionResponse> entries_;
  std::optional<Millis> lease_;  ///< the shortest one of the jobs
  bool has_fetch_error_ = false;
};

}  // namespace sluice::broker
