// Keeps a member's CA for TLS equal to that of the other members. It asks them for theirs, at first often and then every
// 30 seconds, and takes the one that choose_ca() names. The links between nodes are encrypted, and don't depend on the CA.
//
// Invariants: a CA that a member has made stays new until all members have answered, and never replaces an older one.
// A node gives up an older CA only for that of a majority, or if all members have answered.
// Owner: Node. Thread safety: the first shard's thread.
#pragma once

#include <memory>
#include <vector>

#include "broker/app/ca_choice.h"
#include "protocol/base/clock.h"

namespace sluice::broker {

class NodeCertificates;
struct ServiceContext;

class SharedCa {
 public:
  /// Answers the other nodes from now on.
  SharedCa(ServiceContext& context, std::shared_ptr<NodeCertificates> certificates);
  ~SharedCa();
  SharedCa(const SharedCa&) = delete;
  SharedCa& operator=(const SharedCa&) = delete;

  /// Begins to compare, unless it has begun. The view must know the members.
  void begin();
  /// Whether the node has made a CA, and has yet to hear whether the cluster has another one.
  bool holds_up_clients() const;

 private:
  void ask_members();
  void decide(const std::vector<HeldCa>& others, std::size_t silent);

  ServiceContext& context_;
  const std::shared_ptr<NodeCertificates> certificates_;
  Millis pause_{250};
  Clock::TimerId timer_ = 0;
  bool has_begun_ = false, has_compared_ = false;
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::broker
