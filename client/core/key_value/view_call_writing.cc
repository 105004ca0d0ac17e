// The attempts of a view's write. See view_call.h.
#include <fmt/format.h>

#include "client/core/key_value/view_call.h"
#include "client/core/producer/producer.h"
#include "protocol/base/partitioner.h"
#include "protocol/base/utf8.h"

namespace sluice {

std::string quoted_key(std::string_view key) {
  constexpr std::size_t kShownBytes = 100;
  return fmt::format("{:?}{}", to_utf8(key.substr(0, kShownBytes)), key.size() > kShownBytes ? "..." : "");
}

/// An existing key stays in its partition, because the broker can check a condition only there.
std::int32_t ViewCall::partition_of(std::string_view key) const {
  const ViewEntries::Copy* const copy = view_->entries.shown(key);
  return copy != nullptr ? copy->partition : partition_of_key(key, follower().partitions());
}

std::int64_t ViewCall::revision_of(std::string_view key) const {
  const ViewEntries::Copy* const copy = view_->entries.shown(key);
  return copy != nullptr ? copy->revision : KeyValue::kAbsent;
}

bool ViewCall::may_create() const {
  return std::ranges::any_of(writes_, [](const KeyValueWrite& write) { return write.revision == KeyValue::kAbsent; });
}

void ViewCall::write() {
  id_ = *follower().id();
  const std::int32_t partition = partition_of(writes_.front().key);
  const std::int64_t position = follower().position(partition);
  // Only a conditional batch has several messages of one call.
  const bool is_conditional = writes_.size() > 1 || writes_.front().revision;
  if (may_create() && follower().partitions() > 1 && view_->caught_up_partitions != follower().partitions())
    return catch_up();
  if (is_conditional && position < 0) return await(partition, 0);
  for (const KeyValueWrite& write : writes_) {
    if (partition_of(write.key) != partition)
      return fail(make_error(ErrorCode::invalid_argument,
                             fmt::format("the keys {} and {} are in different partitions of '{}'; keys that change "
                                         "together need a topic with one partition",
                                         quoted_key(writes_.front().key), quoted_key(write.key), view_->topic)));
    if (write.revision && *write.revision != revision_of(write.key)) return refuse(write, position);
  }
  for (const KeyValueWrite& write : writes_)
    if (const auto stale = view_->entries.stale_partition(write.key, partition))
      return remove_stale_copy(write.key, *stale, true);
  send(partition, is_conditional ? std::optional(position) : std::nullopt);
}

void ViewCall::refuse(const KeyValueWrite& write, std::int64_t position) {
  // The program may know a newer state than this view, unless the view has passed its revision.
  const bool is_passed = *write.revision != KeyValue::kAbsent && *write.revision < position;
  if (!is_passed && !caught_up_) return catch_up();
  const std::int64_t actual = revision_of(write.key);
  fail(make_error(
      ErrorCode::conflict,
      fmt::format("the key {} of '{}' {}, and the write expects {}", quoted_key(write.key), view_->topic,
                  actual == KeyValue::kAbsent ? "does not exist" : fmt::format("has revision {}", actual),
                  *write.revision == KeyValue::kAbsent ? "a new key" : fmt::format("revision {}", *write.revision))));
}

/// The copy would otherwise appear after a removal, or after a write with an earlier timestamp.
/// The condition protects a value that another view has written there meanwhile.
void ViewCall::remove_stale_copy(const std::string& key, std::int32_t partition, bool is_conditional) {
  const std::int64_t position = follower().position(partition);
  if (position < 0) return await(partition, 0);
  const auto done = on_loop([this, &key, partition, position, is_conditional](const Result<Published>& stored) {
    if (stored) return await(partition, stored->offset + 1);
    const ErrorCode code = stored.error().code;
    if (code == ErrorCode::conflict) return await(partition, position + 1);
    if (code == ErrorCode::unsupported && is_conditional) return remove_stale_copy(key, partition, false);
    code == ErrorCode::unknown_topic_id ? catch_up_later() : fail(stored.error());
  });
  const Message tombstone{.key = key, .headers = {Header{kStaleCopyHeader, ""}}, .partition = partition};
  if (!is_conditional) return Producer(view_->producer).publish(view_->topic, tombstone, done);
  const auto taken =
      view_->producer->send_if(view_->topic, {&tombstone, 1}, {position, id_}, done, Producer::Impl::Then::go_on);
  if (!taken) done(taken.error());
}

void ViewCall::send(std::int32_t partition, std::optional<std::int64_t> unchanged_since) {
  std::vector<Message> messages;
  for (const KeyValueWrite& write : writes_)
    messages.push_back({.key = write.key, .value = write.value, .partition = partition});
  under_way_ = true;
  const std::int32_t partitions = follower().partitions();
  const auto done = on_loop([this, partition, partitions, unchanged_since](const Result<Published>& stored) {
    under_way_ = false;
    if (stored) {
      stored_at_ = stored->offset;
      return await(partition, stored->offset + std::ssize(writes_));
    }
    const ErrorCode code = stored.error().code;
    if (code == ErrorCode::conflict && unchanged_since)
      return partitions == follower().partitions() ? await(partition, *unchanged_since + 1) : catch_up();
    code == ErrorCode::unknown_topic_id ? catch_up_later() : fail(stored.error());
  });
  if (!unchanged_since) return Producer(view_->producer).publish(view_->topic, messages.front(), done);
  const auto taken =
      view_->producer->send_if(view_->topic, messages, {*unchanged_since, id_, static_cast<std::uint32_t>(partitions)},
                               done, Producer::Impl::Then::go_on);
  if (!taken) done(taken.error());
}

Callback<void(Result<Published>)> ViewCall::on_loop(Callback<void(const Result<Published>&)> then) {
  return [weak = weak_from_this(), runtime = std::weak_ptr(core().runtime),
          then = std::move(then)](Result<Published> outcome) {
    if (const auto loop = runtime.lock())
      loop->post([weak, then, outcome = std::move(outcome)] {
        if (const auto self = weak.lock(); self && self->done_) then(outcome);
      });
  };
}

void ViewCall::await(std::int32_t partition, std::int64_t position) {
  // The producer may have written to a new topic with this name, which the view has not noticed yet.
  const TopicLayout* const layout = core().cluster.known_topic(view_->topic);
  if (layout != nullptr && layout->id != id_) return catch_up();
  targets_[partition] = position;
  step();
}

}  // namespace sluice
