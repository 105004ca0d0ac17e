// Proves that this node still led the controller's group after a read had begun (Raft's ReadIndex; Ongaro's dissertation,
// 6.4). A majority of the voters must say that they know no later term. The proof uses no clock, so it also holds for a
// process that was paused.
//
// Invariants: an answer counts only for reads that began before its question. Each voter has at most one question, which
// all waiting reads share. The callers limit their requests under way, and so the reads.
// Owner: Leaders. Thread safety: the thread of the controller's shard.
#pragma once

#include <cstdint>
#include <deque>
#include <map>

#include "broker/service/cluster/question_handlers.h"

namespace sluice::broker {

class ReadIndex {
 public:
  /// Adds the handlers of the questions `catch_up` and `term`.
  explicit ReadIndex(ServiceContext& context);

  /// The answer's `applied` is the index that the reader must have applied. Errors: not_ready.
  void confirm(const pb::Question::Witness& asker, QuestionHandlers::Reply done);
  /// Ends the reads that are confirmed or hopeless, and repeats lost questions. Call it several times a second.
  void look();

 private:
  struct Read {
    std::uint64_t number = 0;
    Term term;
    LogIndex index;
    NodeId witness;  ///< it has confirmed the term with its question; 0: none
    SteadyTime until{0};
    QuestionHandlers::Reply done;
  };
  struct Voter {
    std::uint64_t confirmed = 0;  ///< the reads up to this number
    bool is_asked = false;
  };
  /// Returns the controller's replica if it leads and is ready, or else nullptr.
  const Replica* leader() const;
  bool is_confirmed(const Read& read, const Replica& replica);
  void ask(NodeId node, Term term);

  ServiceContext& context_;
  std::deque<Read> reads_;
  std::map<NodeId, Voter> voters_;
  std::uint64_t last_number_ = 0;
};

}  // namespace sluice::broker
