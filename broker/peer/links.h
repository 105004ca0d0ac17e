// The links of one shard to the other nodes. The node with the higher id dials, and dials again when a link ends.
//
// Invariants: a node has at most one open link. A newer connection of the same process replaces it. One of another
// process is refused while it is open, because the data directory has been copied then. A message without a link is
// lost. Thread safety: the shard's thread. The host outlives this object.
#pragma once

#include <list>
#include <map>
#include <string>

#include "broker/peer/link.h"

namespace sluice::broker {

class Links {
 public:
  Links(LinkOptions options, Clock& clock, PeerHost& host, Dial dial);
  ~Links();
  Links(const Links&) = delete;
  Links& operator=(const Links&) = delete;

  /// Adds a member of the cluster, or changes its address. Other nodes are refused.
  void set_member(NodeId node, std::string address, int port);
  /// Takes a connection that the other side has made.
  void accept(std::unique_ptr<Stream> stream);

  /// For ShardSeams::send.
  void send(RaftGroupId group, RaftMessage message);
  /// For ShardSeams::ask.
  void ask(NodeId node, const CopyQuestion& question, CopyAnswered done);
  bool reachable(NodeId node) const { return link_to(node) != nullptr; }

 private:
  struct Member {
    std::string address;
    int port = 0;
    Link* link = nullptr;  ///< the admitted one, or the dialled one; it may be closed
    bool dialling = false;
    UniqueFunction<void()> give_up;
    SteadyTime dialled{0};
    Nanos pause{0};  ///< between that attempt and the next
  };
  Link* link_to(NodeId node) const;
  Link& add(std::unique_ptr<Stream> stream, NodeId node);
  Result<void> admit(Link& link);
  void dial(NodeId node, Member& member);
  void beat();

  const LinkOptions options_;
  Clock& clock_;
  PeerHost& host_;
  Dial dial_;
  std::map<NodeId, Member> members_;
  std::list<Link> links_;  ///< closed ones stay until the next beat
  Clock::TimerId timer_ = 0;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< callbacks hold it weakly
};

}  // namespace sluice::broker
