// A key-value view (sluice/key_value.h). A TopicFollower reads the topic, ViewEntries holds what the program sees, and a
// ViewCall does each call that takes time.
//
// Invariants:
// - The entries of a partition are those at the follower's position in it, unless that is -1.
// - Watches hear of a change before the write that made it completes.
//
// Thread safety: the loop's thread, unless a comment says otherwise. Only that thread changes the entries, so it reads
// them without the mutex. Owner: the handles and the calls share it. Core lists it until it has ended.
#pragma once

#include <sluice/key_value.h>

#include <map>
#include <set>

#include "client/core/core.h"
#include "client/core/key_value/topic_follower.h"
#include "client/core/key_value/view_entries.h"

namespace sluice {

class ViewCall;

// From every thread:
/// The view's first call loads it. nullptr: the client is closing.
std::shared_ptr<KeyValue::Impl> make_view(const std::shared_ptr<Core>& core, std::string topic,
                                          KeyValueOptions options);
Pending<KeyValue> start_view(const std::shared_ptr<Core>& core, std::string topic, KeyValueOptions options,
                             std::chrono::milliseconds timeout);
/// Ends all views. With `waits`, their calls have `timeout` to complete.
void close_views(Core& core, std::chrono::milliseconds timeout, bool waits);

}  // namespace sluice

struct sluice_key_value::KeyValue::Impl final : sluice::TopicFollower::Owner, std::enable_shared_from_this<Impl> {
  using Changed = sluice::Callback<void(const KeyValueChange&)>;
  using Done = sluice::UniqueFunction<void(sluice::Result<std::int64_t>)>;

  Impl(std::shared_ptr<sluice::Core> on, std::string name, KeyValueOptions chosen);

  /// A call without writes catches up.
  void call(std::vector<KeyValueWrite> writes, Timeout timeout, Done done);
  void watch(std::string prefix, Changed changed);
  void end(const sluice::Error& why) override;

  // From every thread:
  sluice::Pending<void> close(Timeout timeout);
  void let_go() { close({}).forget(); }
  /// In the child of a fork(), the mutex may be held for ever, and no other thread writes.
  std::unique_lock<std::mutex> locked() const {
    return core->runtime->inherited() ? std::unique_lock<std::mutex>() : std::unique_lock(mutex_);
  }

  // For the calls:
  struct Wait {
    std::int32_t partition = 0;
    std::int64_t position = 0;
    std::uint64_t call = 0;
    auto operator<=>(const Wait&) const = default;
  };
  /// Resumes the call when the follower has the position, or the topic grows or is deleted.
  void resume_at(Wait wait) { waits_.insert(wait); }
  /// Changes the entries, and tells the watches.
  void apply(std::int32_t partition, sluice::PartitionUpdate update);
  /// `last` is the call's last wait.
  void call_ended(Wait last);

  const std::shared_ptr<sluice::Core> core;
  const std::string topic;
  const KeyValueOptions options;
  const std::shared_ptr<sluice::TopicFollower> follower;
  const std::shared_ptr<sluice::Producer::Impl> producer;
  bool is_open = false;                   ///< the program has got it
  std::int32_t caught_up_partitions = 0;  ///< the topic had so many when the creator of a key last caught up
  sluice::ViewEntries entries;            ///< mutex
  std::optional<sluice::Error> ended;     ///< mutex

 private:
  struct Watch {
    std::string prefix;
    Changed changed;
  };
  void show(std::int32_t partition, sluice::PartitionUpdate update) override;
  bool has_copy(std::string_view key) const override { return entries.has_copy(key); }
  void topic_grew() override;
  void topic_deleted() override;
  void warn_of_misplaced_key(std::int32_t partition, const sluice::PartitionUpdate& update);
  void report(std::vector<Watch> watches, sluice::ViewEntries::Changes changes);
  sluice::Error closed() const;

  mutable std::mutex mutex_;
  std::atomic<bool> muted_ = false;  ///< close() was called
  std::vector<Watch> watches_;
  std::map<std::uint64_t, std::shared_ptr<sluice::ViewCall>> calls_;
  std::uint64_t last_call_ = 0;
  std::set<Wait> waits_;
  std::vector<sluice::UniqueFunction<void(sluice::Result<void>)>> closing_;
  bool warned_of_key_ = false;
};
