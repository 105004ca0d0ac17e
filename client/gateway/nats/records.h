// Stores the messages whose subjects are topics. The acknowledgements have JetStream's form, so `js.publish()` works.
//
// Invariants: an acknowledgement means that the record is durable. Each failure reaches its client, or is a problem.
// Thread safety: the loop's thread. Owner: Port.
#pragma once

#include "client/gateway/nats/router.h"
#include "client/gateway/nats/topics.h"

namespace sluice::gateway::nats {

class Records {
 public:
  Records(Hub& hub, Connections& connections, Router& router) : hub_(hub), connections_(connections), router_(router) {}

  /// Each connection has a limit of its own, so a topic that hangs stops only its publishers.
  bool has_room(const Connection& from) const;
  void store(Connection& from, Topic& topic, const Msg& msg);
  bool is_settled() const { return waiting_.empty(); }

 private:
  struct Waiting {
    Asker asker;
    std::size_t bytes = 0;
  };
  struct Outcome {
    std::string topic;
    std::vector<std::uint64_t> tags;
    Result<Published> first;
  };

  const Producer& producer();
  void take(const Outcome& outcome);
  void failed(const Asker& asker, std::string_view topic, std::string_view why);

  Hub& hub_;
  Connections& connections_;
  Router& router_;
  std::optional<Producer> producer_;
  std::unordered_map<std::uint64_t, Waiting> waiting_;  ///< by tag
  std::uint64_t last_tag_ = 0;
  std::size_t unstored_bytes_ = 0;
  Lifetime life_;
};

}  // namespace sluice::gateway::nats
