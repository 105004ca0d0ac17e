// One call of a view: its opening, a catch_up(), or a write. Each waits until the view has some positions.
//
//   catch_up(): DESCRIBE_TOPIC, OFFSETS --> step(): wait for the positions --> finish()
//        ^                                    |      ^
//        +------the view may be behind--------+      | stored, or a conflict
//                                             +--> send()
//
// A conditional write compares its revisions with the view. The broker then checks that the keys have no record behind
// the view's position. Its conflict can be false, so the call waits for a later position, and compares again. Only
// that comparison gives the program a conflict.
//
// A new key goes to a partition by the number of partitions. So the broker refuses it if that number is outdated, and a
// view catches up after a growth, to see the keys that others have created by the old number.
//
// Invariants: a call has one question, wait or batch at a time. `done` is called once, by the deadline.
// Thread safety: the loop's thread. Owner: KeyValue::Impl lists it until it has finished.
#pragma once

#include "client/core/key_value/view.h"

namespace sluice {

/// A key for a message: in quotes, shortened, and without control characters.
std::string quoted_key(std::string_view key);

class ViewCall : public std::enable_shared_from_this<ViewCall> {
 public:
  using View = KeyValue::Impl;

  ViewCall(std::shared_ptr<View> view, std::uint64_t number, std::vector<KeyValueWrite> writes, View::Done done)
      : view_(std::move(view)), writes_(std::move(writes)), done_(std::move(done)), wait_{.call = number} {}

  void start(SteadyTime deadline);
  void step();
  /// Asks for the present ends of all partitions, and waits for them.
  void catch_up();
  /// The growth may be the cause of a conflict, and the awaited record then never comes.
  void topic_grew() { stored_at_ || writes_.empty() ? step() : catch_up(); }
  /// The error becomes outcome_unknown if the write may be stored.
  void fail(const Error& why);

 private:
  template <class Reply>
  void ask(native::FrameKind kind, std::shared_ptr<ProtoMessage> question, void (ViewCall::*take)(const Reply&));
  void question_failed(const Error& why);
  void catch_up_later();
  void create_topic();
  void created(const native::pb::TopicCreated&) { catch_up(); }
  void described(const native::pb::TopicDescription& told);
  void ask_offsets(Position at, void (ViewCall::*take)(const native::pb::OffsetsReply&));
  /// Returns false if a partition has an error, which it has then dealt with.
  bool read_offsets(const native::pb::OffsetsReply& told, std::map<std::int32_t, std::int64_t>& into);
  void take_starts(const native::pb::OffsetsReply& told);
  void take_ends(const native::pb::OffsetsReply& told);

  // view_call_writing.cc
  void write();
  /// Whether a write expects its key to be missing.
  bool may_create() const;
  std::int32_t partition_of(std::string_view key) const;
  std::int64_t revision_of(std::string_view key) const;
  void refuse(const KeyValueWrite& write, std::int64_t position);
  void remove_stale_copy(const std::string& key, std::int32_t partition, bool is_conditional);
  void send(std::int32_t partition, std::optional<std::int64_t> unchanged_since);
  /// Makes the callback for the producer, which may call it on another thread than the loop's.
  Callback<void(Result<Published>)> on_loop(Callback<void(const Result<Published>&)> then);
  /// Steps on when the view has this position of the topic with id_.
  void await(std::int32_t partition, std::int64_t position);

  void finish(Result<std::int64_t> outcome);
  Core& core() const { return *view_->core; }
  TopicFollower& follower() const { return *view_->follower; }

  const std::shared_ptr<View> view_;
  const std::vector<KeyValueWrite> writes_;
  View::Done done_;  ///< empty: the call has finished
  View::Wait wait_;
  SteadyTime deadline_{0};
  Clock::TimerId timer_ = 0;
  TopicId id_;                                    ///< of the topic that the targets belong to
  std::map<std::int32_t, std::int64_t> targets_;  ///< positions by partition
  std::map<std::int32_t, std::int64_t> starts_;   ///< of the logs; they apply when the view has reached the targets
  std::int32_t partitions_ = 0;                   ///< of the last description, until the view has reached the targets
  bool keys_moved_ = false;                       ///< by that description
  bool caught_up_ = false, under_way_ = false;
  std::optional<std::int64_t> stored_at_;
};

}  // namespace sluice
