// The history of three replicas over all their lives. Each method takes one observation and checks it against all
// earlier ones. The first violation is kept.
//
// Checks:
// - No acknowledged batch is lost or moved, and none is in the log twice.
// - An offset has one value, on all nodes and for ever. Offsets have no gaps.
// - The leader of the newest term has all acknowledged batches.
// - A node votes once in a term. It never returns in a term below one that it has reported.
//
// The first record of a batch contains the batch's number, which identifies it when it is read. Owner: ClusterWorld.
// One thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "broker/raft/raft_group.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker::sim {

using BatchNumber = std::uint64_t;

class ClusterHistory {
 public:
  /// The first violation; empty: none.
  const std::string& violation() const { return violation_; }
  void violate(std::string what) {
    if (violation_.empty()) violation_ = std::move(what);
  }
  /// Goes into the hash by which two runs of a seed are compared.
  void note(std::uint64_t a, std::uint64_t b = 0);
  std::uint64_t hash() const { return hash_; }

  std::vector<std::byte> make_batch(const PartitionId& partition, BatchBuilder::Options options, std::int32_t count,
                                    BatchNumber& number);
  void acknowledged(BatchNumber number, Offset base);
  /// `node` has applied this batch.
  void applied(NodeId node, const PartitionId& partition, Offset expected, ByteSpan batch);
  /// Where what was acknowledged ends.
  Offset acknowledged_end(const PartitionId& partition) const;

  /// `node` leads this term, and has applied its barrier: its partitions end at `ends`.
  void leads(NodeId node, RaftGroupId group, Term term, const std::vector<std::pair<PartitionId, Offset>>& ends);
  void sent(RaftGroupId group, const RaftMessage& message);
  /// `node` has started, in this term.
  void started(NodeId node, RaftGroupId group, Term term);

  std::uint64_t acknowledgements() const { return acknowledgements_; }
  std::uint64_t terms() const { return leaders_.size(); }
  std::uint64_t batches_read() const { return batches_read_; }

  /// The highest term whose leader became ready.
  Term newest_term(RaftGroupId group) { return newest_leader_[group]; }

 private:
  struct Batch {
    PartitionId partition;
    std::int32_t count = 0;
    std::int64_t base = -1;  ///< -1: not seen yet
  };
  void learn(BatchNumber number, std::int64_t base, const std::string& how);
  void vote(NodeId voter, RaftGroupId group, Term term, NodeId candidate);

  std::string violation_;
  std::uint64_t hash_ = 0xcbf29ce484222325ULL;
  std::vector<Batch> batches_;
  std::map<std::pair<PartitionId, std::int64_t>, BatchNumber> known_;  ///< by base offset
  std::map<PartitionId, Offset> acknowledged_end_;
  std::map<std::pair<RaftGroupId, Term>, NodeId> leaders_;
  std::map<RaftGroupId, Term> newest_leader_;
  std::map<std::tuple<NodeId, RaftGroupId, Term>, NodeId> votes_;
  std::map<std::pair<NodeId, RaftGroupId>, Term> told_;  ///< the highest term that a node has told of
  std::uint64_t acknowledgements_ = 0, batches_read_ = 0;
  std::vector<std::byte> scratch_;
};

}  // namespace sluice::broker::sim
