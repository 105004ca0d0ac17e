// The interface between a shard and its links. No function calls the links back, except through ShardSeams::send.
#pragma once

#include <vector>

#include "broker/shard/copy_source.h"

namespace sluice::broker {

struct GroupMessage {
  RaftGroupId group;
  RaftMessage message;
};

class PeerHost {
 public:
  /// Takes a message of another node's replica. One for a group that is not here is dropped.
  virtual void receive(RaftGroupId group, RaftMessage message) = 0;
  /// The process has stood still, so heartbeats may wait unread. Followers must not stand for election at once.
  virtual void was_paused() = 0;
  /// Returns a heartbeat for each group that this shard leads and of which `node` has a replica.
  virtual std::vector<GroupMessage> beats_for(NodeId node) = 0;
  /// As GroupLog::attach().
  virtual void attach(RaftGroupId group, RaftMessage append, std::size_t max_bytes, GroupLog::Attached done) = 0;
  /// Answers another node that copies a group, as answer_copy_question() does.
  virtual void answer(const CopyQuestion& question, CopyAnswered done) = 0;

 protected:
  ~PeerHost() = default;
};

}  // namespace sluice::broker
