// See producer.h: what callers do. producer_sending.cc is the loop's side.
#include "client/core/producer/producer.h"

#include <fmt/core.h>

#include <limits>

#include "client/core/no_handle.h"
#include "protocol/base/utf8.h"
#include "protocol/native/values.h"

namespace sluice {
namespace {

constexpr NoHandle kNoProducer{"Producer", "Client::producer()"};
constexpr std::size_t kMostMessage = std::size_t{64} << 20;
constexpr std::size_t kMostTopicName = 249;

Error closed_error() {
  return make_error(ErrorCode::closed, "the producer was closed, or the last handle of its client is gone");
}

}  // namespace

Producer::Impl::Impl(std::shared_ptr<Core> on, ProducerOptions chosen)
    : core_(std::move(on)),
      options_(std::move(chosen)),
      idempotent_(options_.idempotent && options_.acks != Acks::none),
      most_batch_(options_.batch_bytes) {
  options_.delivery_timeout = std::min(options_.delivery_timeout, kLongest);
  options_.linger = std::min(options_.linger, kLongest);
  // Whole batches are dropped: each is to be a small part of what there is.
  if (options_.when_full == WhenFull::drop_oldest)
    most_batch_ = options_.batch_bytes = std::min<std::size_t>(options_.batch_bytes, options_.buffer_bytes / 16 + 1);
}

void Producer::Impl::start() {
  core_->post([self = shared_from_this()] {
    if (self->core_->cluster.closed()) return self->abandon();
    self->core_->cluster.observe(self.get());
  });
}

Result<void> Producer::Impl::send(std::string_view name, const Message& message, std::uint64_t tag,
                                  Callback<void(Result<Published>)> call, Then next, OutgoingBatchPtr conditional) {
  if (inherited()) return inherited_error();  // first, because another thread may have held the lock
  std::unique_lock lock(mutex_);
  auto taken = take(lock, name, message, tag, std::move(call), next, std::move(conditional));
  const bool queued = std::exchange(queued_, false);
  lock.unlock();
  if (!queued) return taken;
  const auto runtime = core_->runtime;  // a callback may let go of all else
  if (next == Then::wait && !options_.on_delivery)
    runtime->work_off();
  else
    runtime->rouse();
  return taken;
}

Result<void> Producer::Impl::take(std::unique_lock<std::mutex>& lock, std::string_view name, const Message& message,
                                  std::uint64_t tag, Callback<void(Result<Published>)> call, Then next,
                                  OutgoingBatchPtr conditional) {
  const std::size_t size = conditional ? conditional->bytes() : OutgoingBatch::most_bytes(message);
  if (size > kMostMessage) {
    return make_error(ErrorCode::too_large,
                      fmt::format("a message for '{}' has {} bytes and {} are the most", name, size, kMostMessage));
  }
  const std::int64_t timestamp_ms = time_of(message);
  const auto full = [&] { return buffered_ != 0 && buffered_ + size > options_.buffer_bytes; };
  if (full() && !closed_) {
    if (options_.when_full == WhenFull::drop_oldest)
      while (full() && drop_oldest()) {
      }
    else if (next != Then::never_block && options_.when_full == WhenFull::block && !core_->runtime->here()) {
      core_->runtime->rouse();  // nobody but this thread may have been about to take the answers
      has_room_.wait_for(lock, options_.delivery_timeout, [&] { return closed_ || !full(); });
    }
    if (full() && !closed_) {
      return make_error(
          ErrorCode::buffer_full,
          fmt::format("{} bytes wait to be published and {} are the most", buffered_, options_.buffer_bytes), true);
    }
  }
  if (closed_) return closed_error();
  if (name.empty() || name.size() > kMostTopicName) {
    return make_error(ErrorCode::invalid_argument, fmt::format("'{}' is no topic's name: it has 1 to {} characters",
                                                               name.substr(0, 64), kMostTopicName));
  }
  // The node would read nothing of a question with such a name, nor of the others that it is asked with.
  if (!(last_topic_ && last_topic_->name == name) && !is_utf8(name))
    return make_error(ErrorCode::invalid_argument,
                      fmt::format("'{}' is no topic's name: it is not UTF-8", to_utf8(name)));
  if (message.partition < -1)
    return make_error(ErrorCode::invalid_argument,
                      fmt::format("{} is no partition: they begin at 0, and -1 is any", message.partition));
  Topic& topic = topic_of(name);
  ++counts_.sent;
  ++counts_.waiting;
  if (!topic.has(message.partition))
    put_off(topic, message, timestamp_ms, tag, std::move(call), std::move(conditional));
  else if (conditional)
    put_conditional(topic, message, std::move(conditional), generation_, std::move(call));
  else
    put(topic, message, timestamp_ms, tag, generation_, std::move(call));
  return {};
}

Producer::Impl::Topic& Producer::Impl::topic_of(std::string_view name) {
  if (last_topic_ && last_topic_->name == name) return *last_topic_;
  std::unique_ptr<Topic>& topic = topics_[std::string(name)];
  if (!topic) {
    topic = std::make_unique<Topic>();
    topic->name = name;
  }
  return *(last_topic_ = topic.get());
}

void Producer::Impl::put_off(Topic& topic, const Message& message, std::int64_t timestamp_ms, std::uint64_t tag,
                             Callback<void(Result<Published>)> call, OutgoingBatchPtr conditional) {
  auto held = std::make_unique<Unplaced>();
  std::size_t size = (message.key ? message.key->size() : 0) + (message.value ? message.value->size() : 0);
  for (const Header& header : message.headers) size += header.key.size() + (header.value ? header.value->size() : 0);
  held->bytes.reserve(size);  // views into it stay
  const auto keep = [&](std::string_view bytes) {
    const std::size_t at = held->bytes.size();
    held->bytes += bytes;
    return std::string_view(held->bytes).substr(at);
  };
  if (message.key) held->message.key = keep(*message.key);
  if (message.value) held->message.value = keep(*message.value);
  for (const Header& header : message.headers)
    held->headers.push_back({keep(header.key), header.value ? std::optional(keep(*header.value)) : std::nullopt});
  held->message.headers = held->headers;
  held->message.partition = message.partition;
  held->message.due_ms = message.due_ms;
  held->timestamp_ms = timestamp_ms;
  held->tag = tag;
  held->call = std::move(call);
  held->conditional = std::move(conditional);
  held->generation = generation_;
  held->number = ++last_number_;
  buffered_ += OutgoingBatch::most_bytes(held->message);
  begun(generation_);
  topic.unplaced.push_back(std::move(held));
  wake();
}

void Producer::Impl::put(Topic& topic, const Message& message, std::int64_t timestamp_ms, std::uint64_t tag,
                         std::uint64_t generation, Callback<void(Result<Published>)> call) {
  Partition& partition = *topic.partitions[static_cast<std::size_t>(choose(topic, message))];
  const bool fits =
      !partition.waiting.empty() && !partition.waiting.back()->condition &&
      partition.waiting.back()->bytes() + OutgoingBatch::most_bytes(message) <= std::min(most_batch_, topic.most_batch);
  if (!fits) {
    const bool sticky = partition.index == topic.sticky;
    if (sticky) ++topic.begun;
    if (!partition.waiting.empty()) {
      if (sticky) topic.move_on();
      wake();  // a full one goes without waiting
    }
    OutgoingBatchPtr batch;
    if (spare_.empty()) {
      batch = std::make_shared<OutgoingBatch>();
    } else {
      batch = std::move(spare_.back());
      spare_.pop_back();
    }
    batch->number = ++last_number_;
    batch->generation = generation;
    begun(generation);
    partition.waiting.push_back(std::move(batch));
  }
  OutgoingBatch& batch = *partition.waiting.back();
  const std::size_t before = batch.bytes();
  if (call) batch.calls.emplace_back(batch.count(), std::move(call));
  batch.add(message, timestamp_ms);
  if (options_.on_delivery) batch.tags.push_back(tag);
  buffered_ += batch.bytes() - before;
  partition.added = true;
  if (partition.paced && batch.bytes() >= kPacedBytes) {
    partition.paced = false;
    wake();
  }
  list(partition);
}

std::int32_t Producer::Impl::choose(Topic& topic, const Message& message) {
  if (message.partition >= 0) return message.partition;
  if (message.key) return partition_of_key(*message.key, topic.count);
  const Partition& partition = *topic.partitions[static_cast<std::size_t>(topic.sticky)];
  if (topic.begun >= kBatchesInARow && partition.waiting.empty()) topic.move_on();
  return topic.sticky;
}

void Producer::Impl::list(Partition& partition) {
  if (partition.listed) return;
  partition.listed = true;
  listed_.push_back(&partition);
  wake();
}

void Producer::Impl::wake() {
  if (std::exchange(woken_, true)) return;
  queued_ = true;  // who is no caller has the loop, and sees it
  core_->runtime->queue([self = shared_from_this()] { self->pump(); });
}

bool Producer::Impl::drop_oldest() {
  Partition* oldest = nullptr;
  Topic* unplaced = nullptr;
  std::uint64_t number = std::numeric_limits<std::uint64_t>::max();
  for (auto& [name, topic] : topics_) {
    for (auto& partition : topic->partitions)
      if (!partition->waiting.empty() && partition->waiting.front()->number < number) {
        oldest = partition.get();
        number = oldest->waiting.front()->number;
      }
    if (!topic->unplaced.empty() && topic->unplaced.front()->number < number) {
      unplaced = topic.get();
      number = unplaced->unplaced.front()->number;
    }
  }
  if (unplaced) {
    auto held = std::move(unplaced->unplaced.front());
    unplaced->unplaced.pop_front();
    buffered_ -= OutgoingBatch::most_bytes(held->message);
    held->charged = false;
    ++counts_.dropped;
    dropped_unplaced_.emplace_back(unplaced, std::move(held));
    wake();
    return true;
  }
  if (!oldest) return false;
  OutgoingBatchPtr batch = std::move(oldest->waiting.front());
  oldest->waiting.pop_front();
  buffered_ -= batch->bytes();
  batch->charged = false;
  counts_.dropped += static_cast<std::uint64_t>(batch->count());
  dropped_.emplace_back(oldest, std::move(batch));
  wake();
  return true;
}

void Producer::Impl::ended(std::uint64_t generation) {
  const auto found = pending_.find(generation);
  if (--found->second == 0) pending_.erase(found);
}

ProducerStatistics Producer::Impl::statistics() const {
  if (inherited()) return {};
  const std::lock_guard lock(mutex_);
  ProducerStatistics counts = counts_;
  counts.buffered_bytes = buffered_;
  return counts;
}

std::uint64_t Producer::Impl::undelivered() const {
  const std::lock_guard lock(mutex_);
  return counts_.waiting + untold_;
}

Pending<void> Producer::Impl::room(std::chrono::milliseconds timeout) {
  auto pending = core_->pending<void>();
  core_->post([self = shared_from_this(), timeout, done = pending.finisher()] {
    self->add_waiter({.for_room = true, .done = done, .deadline = self->core_->deadline(timeout)});
  });
  return pending;
}

Pending<void> Producer::Impl::flush(std::chrono::milliseconds timeout) {
  auto pending = core_->pending<void>();
  if (inherited()) return pending;
  const std::lock_guard lock(mutex_);
  ++flushing_;
  core_->post([self = shared_from_this(), timeout, generation = generation_++, done = pending.finisher()] {
    self->add_waiter({.generation = generation,
                      .done =
                          [self, done](Result<void> outcome) {
                            {
                              const std::lock_guard held(self->mutex_);
                              --self->flushing_;
                            }
                            done(std::move(outcome));
                          },
                      .deadline = self->core_->deadline(timeout)});
    self->pump();
  });
  return pending;
}

Pending<CloseReport> Producer::Impl::close(std::chrono::milliseconds timeout) {
  auto pending = core_->pending<CloseReport>();
  if (inherited()) return pending;
  {
    const std::lock_guard lock(mutex_);
    closed_ = true;
  }
  has_room_.notify_all();
  const std::lock_guard lock(mutex_);
  ++flushing_;
  // Always over the loop's thread, where alone it may be given up.
  core_->post([self = shared_from_this(), timeout, generation = generation_, done = pending.finisher()] {
    self->add_waiter({.generation = generation,
                      .done =
                          [self, done](const Result<void>&) {
                            const CloseReport left{self->undelivered()};
                            self->give_back_identity([self, done, left] {
                              self->abandon();
                              done(left);
                            });
                          },
                      .deadline = self->core_->deadline(timeout)});
    self->pump();
  });
  return pending;
}

void Producer::Impl::let_go() {
  {
    const std::lock_guard lock(mutex_);
    if (closed_) return;
  }
  close(options_.delivery_timeout).forget();
}

// ---- The handle ----

Result<void> Producer::send(std::string_view topic, const Message& message, std::uint64_t tag) const {
  if (!impl_) return kNoProducer;
  return impl_->send(topic, message, tag, {}, Impl::Then::go_on);
}
Result<void> Producer::try_send(std::string_view topic, const Message& message, std::uint64_t tag) const {
  if (!impl_) return kNoProducer;
  return impl_->send(topic, message, tag, {}, Impl::Then::never_block);
}
void Producer::publish(std::string_view topic, const Message& message, Callback<void(Result<Published>)> done) const {
  auto taken = impl_ ? impl_->send(topic, message, 0, done, Impl::Then::go_on) : kNoProducer;
  if (taken) return;
  sluice_detail::call_later(impl_ ? impl_->driver() : std::weak_ptr<sluice_detail::Driver>(),
                            [done = std::move(done), why = taken.error()] { done(why); });
}
Pending<Published> Producer::publish(std::string_view topic, const Message& message) const {
  if (!impl_) return kNoProducer;
  auto pending = impl_->pending();
  const auto done = pending.finisher();
  if (auto taken = impl_->send(topic, message, 0, done, Impl::Then::wait); !taken) done(taken.error());
  return pending;
}
Pending<Published> Producer::publish_if(std::string_view topic, const Message& message,
                                        std::int64_t unchanged_since) const {
  if (!impl_) return kNoProducer;
  auto pending = impl_->pending();
  const auto done = pending.finisher();
  if (auto taken = impl_->send_if(topic, {&message, 1}, {unchanged_since}, done, Impl::Then::wait); !taken)
    done(taken.error());
  return pending;
}
Pending<void> Producer::room(std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoProducer;
  return impl_->room(timeout);
}
Pending<void> Producer::flush(std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoProducer;
  return impl_->flush(timeout);
}
Pending<CloseReport> Producer::close(std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoProducer;
  return impl_->close(timeout);
}
ProducerStatistics Producer::statistics() const { return impl_ ? impl_->statistics() : ProducerStatistics{}; }

}  // namespace sluice
