// A worker's queue and topics. It resolves the names and patterns with LAYOUT, and attaches new topics with ENLIST.
// Invariants: one question is under way at a time. Only the first round can create the queue or a topic. A topic that the
// program has named must join in that round; other topics are left out with a warning if the broker refuses them.
// Thread safety: the loop's thread. Owner: Worker::Impl.
#pragma once

#include <deque>
#include <map>
#include <set>

#include "client/core/core.h"
#include "client/core/worker/held_job.h"

namespace sluice {

class WorkerTopics {
 public:
  struct Owner {
    virtual ~Owner() = default;
    virtual void queue_created(const std::string& hint) = 0;
    /// A round is over, and all() may have changed.
    virtual void enlisted() = 0;
    virtual void fail(const Error& why) = 0;
  };

  /// The options' topics must be valid patterns.
  WorkerTopics(Core& core, const WorkOptions& options, Owner& owner);

  /// Begins a round if the layout may have other topics for this worker.
  void layout_changed();
  /// Begins a round that enlists all topics. Later calls find out whether the queue still exists.
  void enlist_all();
  /// The owner hears nothing more.
  void end() { alive_.reset(); }

  /// Whether the first round is over.
  bool stands() const { return stands_; }
  std::uint64_t queue_id() const { return queue_id_; }
  const std::map<TopicId, std::string>& all() const { return topics_; }
  /// The reason why the last round had to be repeated, or empty.
  const std::string& obstacle() const { return obstacle_; }

 private:
  template <class Reply, class Then>
  void ask(native::FrameKind kind, std::shared_ptr<ProtoMessage> question, Millis patience, Then then);
  bool lacks_layout(const TopicId& id, const std::string& name) const;
  void search();
  void found(const native::pb::LayoutReply& reply);
  void enlist();
  void joined(const native::pb::Enlisted& reply, std::size_t count);
  void finish_round();
  void repeat_or_fail(const Error& why);

  Core& core_;
  const WorkOptions& options_;
  Owner& owner_;
  std::set<std::string> names_, patterns_;
  std::uint64_t queue_id_ = 0;
  std::map<TopicId, std::string> topics_;
  std::deque<std::pair<TopicId, std::string>> joining_;
  std::set<TopicId> left_out_;  ///< the log has warned of these
  std::uint64_t look_ = 0;      ///< Cluster::looks() at the last search
  std::string obstacle_;
  bool stands_ = false, in_round_ = false;
  bool doubts_queue_ = false;  ///< until an ENLIST succeeds
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice
