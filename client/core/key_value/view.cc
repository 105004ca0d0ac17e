#include "client/core/key_value/view.h"

#include <fmt/format.h>

#include "client/core/key_value/view_call.h"
#include "client/core/producer/producer.h"
#include "protocol/base/partitioner.h"

namespace sluice_key_value {

using namespace sluice;

KeyValue::Impl::Impl(std::shared_ptr<Core> on, std::string name, KeyValueOptions chosen)
    : core(std::move(on)),
      topic(std::move(name)),
      options(std::move(chosen)),
      follower(std::make_shared<TopicFollower>(*this, *core, topic, options)),
      producer(std::make_shared<Producer::Impl>(
          core, ProducerOptions{.delivery_timeout = core->limit({}), .create_topics = false})) {}

// ---- Calls ----

void KeyValue::Impl::call(std::vector<KeyValueWrite> writes, Timeout timeout, Done done) {
  if (ended || !closing_.empty()) return done(ended.value_or(closed()));
  const auto call = std::make_shared<ViewCall>(shared_from_this(), ++last_call_, std::move(writes), std::move(done));
  calls_[last_call_] = call;
  call->start(core->deadline(timeout));
}

void KeyValue::Impl::call_ended(Wait last) {
  waits_.erase(last);
  calls_.erase(last.call);
  if (calls_.empty() && !closing_.empty()) end(closed());
}

// ---- Changes ----

void KeyValue::Impl::watch(std::string prefix, Changed changed) {
  if (ended) return;
  ViewEntries::Changes present;
  for (const KeyValueEntry& entry : entries.with_prefix(prefix)) present.push_back({.key = entry.key, .after = entry});
  watches_.push_back({std::move(prefix), std::move(changed)});
  report({watches_.back()}, std::move(present));
}

void KeyValue::Impl::report(std::vector<Watch> watches, ViewEntries::Changes changes) {
  if (changes.empty()) return;
  call_program("watch()", [self = shared_from_this(), watches = std::move(watches), changes = std::move(changes)] {
    for (const KeyValueChange& change : changes)
      for (const Watch& watch : watches)
        if (!self->muted_ && change.key.starts_with(watch.prefix)) watch.changed(change);
  });
}

void KeyValue::Impl::apply(std::int32_t partition, PartitionUpdate update) {
  constexpr std::size_t kRecentTombstoneBytes = 1U << 20;
  ViewEntries::Changes changes;
  {
    const auto lock = locked();
    entries.apply(partition, std::move(update), watches_.empty() ? nullptr : &changes);
    const bool loads = !follower->is_current();
    if (entries.forget_tombstones(std::max(kRecentTombstoneBytes, loads ? options.max_bytes / 4 : 0)) && loads)
      follower->forgot_tombstones();
  }
  report(watches_, std::move(changes));
}

void KeyValue::Impl::show(std::int32_t partition, PartitionUpdate update) {
  const auto self = shared_from_this();
  warn_of_misplaced_key(partition, update);
  apply(partition, std::move(update));
  if (entries.size_bytes() > options.max_bytes) return end(view_too_large(topic, options.max_bytes));
  const Wait first{partition}, unreached{partition, follower->position(partition) + 1};
  for (auto at = waits_.lower_bound(first); at != waits_.end() && *at < unreached; at = waits_.lower_bound(first))
    calls_.at(waits_.extract(at).value().call)->step();
}

void KeyValue::Impl::topic_grew() {
  const auto self = shared_from_this();
  for (const Wait& wait : std::exchange(waits_, {}))
    if (const auto call = calls_.find(wait.call); call != calls_.end()) call->second->topic_grew();
}

void KeyValue::Impl::topic_deleted() {
  const auto self = shared_from_this();
  caught_up_partitions = 0;
  core->cluster.log(LogLevel::warn, fmt::format("the topic '{}' was deleted, so its view has lost all keys", topic));
  ViewEntries::Changes changes;
  {
    const auto lock = locked();
    entries.clear(watches_.empty() ? nullptr : &changes);
  }
  report(watches_, std::move(changes));
  while (!waits_.empty()) calls_.at(waits_.extract(waits_.begin()).value().call)->catch_up();
}

void KeyValue::Impl::warn_of_misplaced_key(std::int32_t partition, const PartitionUpdate& update) {
  if (warned_of_key_ || follower->partitions() == 1) return;
  const auto home_of = [this](const KeyedRecord& record) {
    return partition_of_key(record.key, follower->partitions());
  };
  const auto found =
      std::ranges::find_if(update.records, [&](const KeyedRecord& one) { return home_of(one) != partition; });
  if (found == update.records.end()) return;
  warned_of_key_ = true;
  core->cluster.log(LogLevel::warn,
                    fmt::format("the key {} of '{}' is in partition {}, and belongs into {}. The topic has grown, or a "
                                "writer uses another hash: set partitioner=murmur2_random in librdkafka",
                                quoted_key(found->key), topic, partition, home_of(*found)));
}

// ---- The end ----

Error KeyValue::Impl::closed() const {
  return make_error(ErrorCode::closed, fmt::format("the view of '{}' or its client was closed", topic));
}

Pending<void> KeyValue::Impl::close(Timeout timeout) {
  muted_ = true;
  auto pending = core->pending<void>();
  if (core->runtime->inherited()) return pending;
  core->post([self = shared_from_this(), timeout, done = pending.finisher()] {
    if (self->ended) return done({});
    self->closing_.emplace_back(done);
    if (self->calls_.empty()) return self->end(self->closed());
    self->core->runtime->clock().call_at(self->core->deadline(timeout), [weak = self->weak_from_this()] {
      if (const auto late = weak.lock()) late->end(late->closed());
    });
  });
  return pending;
}

void KeyValue::Impl::end(const Error& why) {
  if (ended) return;
  const auto self = shared_from_this();
  follower->stop();
  {
    const auto lock = locked();
    ended = why;
  }
  if (is_open && why.code != ErrorCode::closed)
    core->cluster.log(LogLevel::error, fmt::format("the view of '{}' has ended: {}", topic, why.message));
  while (!calls_.empty()) calls_.begin()->second->fail(why);
  watches_.clear();
  producer->let_go();
  {
    const std::lock_guard lock(core->mutex);
    Core::drop(core->views, this);
  }
  for (auto& done : std::exchange(closing_, {})) done({});
}

}  // namespace sluice_key_value
