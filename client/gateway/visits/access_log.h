// The topic NAME.access, with one record in JSON for each call. A full buffer drops records, and counts them.
//
// Invariants: no record has a query, a header or a credential. Thread safety: the loop's thread. Owner: Gateway.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "client/gateway/base/own_topic.h"

namespace sluice::gateway {

/// An instance has failed a call, and the gateway has tried again.
struct FailedAttempt {
  std::string version, instance, detail;
};

/// An empty text becomes null.
struct AccessEntry {
  std::string_view route, method, path;
  int status = 0;
  std::string_view reason, detail;
  Nanos took{0};
  std::uint64_t bytes_in = 0, bytes_out = 0;
  std::string_view principal, address, service, version, instance, trace_id;
  std::span<const FailedAttempt> retried_from = {};
};

class AccessLog {
 public:
  explicit AccessLog(const Context& context);
  void open() { topic_.open(); }
  void write(const AccessEntry& entry);
  const OwnTopic& topic() const { return topic_; }

 private:
  Clock& clock_;
  OwnTopic topic_;
  WallTime time_{-1};
  std::string record_;          ///< the last one
  std::size_t time_bytes_ = 0;  ///< its beginning, which has `time_`
};

}  // namespace sluice::gateway
