// The public classes Subscriber, Batch and Record, and the call that makes a Subscriber. They run on the calling thread
// and pass the work on to the classes of subscriber.h.
#include <algorithm>
#include <exception>

#include "client/core/no_handle.h"
#include "client/core/subscriber/subscriber.h"
#include "protocol/base/record_batch.h"
#include "protocol/base/topic_pattern.h"
#include "protocol/base/utf8.h"

namespace sluice {

namespace {
constexpr NoHandle kNoSubscriber{"Subscriber", "Client::subscribe()"};

/// Nobody has used the batch, so it is polled again.
void take_back(const Batch& batch) {
  if (Poller::Held* const held = BatchAccess::held(batch)) held->put_back(0, false);
}

/// Waits for a batch, and completes the call with `outcome_of(batch)`.
template <class T, class Outcome>
void await_batch(const std::shared_ptr<Subscriber::Impl>& handle, const Pending<T>& pending,
                 std::chrono::milliseconds timeout, Outcome outcome_of) {
  handle->poller().asked_again();
  handle->core->post([impl = handle, timeout, outcome_of, done = pending.finisher()]() mutable {
    const auto on = impl->shared_from_this();
    on->poller().next(
        on->core->deadline(timeout),
        // The subscription stays for as long as this waits, and no longer: the program is to have the last handle.
        [impl = std::move(impl), outcome_of, done](Result<Batch> batch) mutable {
          impl.reset();
          done(std::move(batch).transform(outcome_of));
        },
        done.wanted());
  });
}
}  // namespace

Pending<Subscriber> start_subscriber(const std::shared_ptr<Core>& core, SubscribeOptions options,
                                     std::chrono::milliseconds timeout) {
  if (core->runtime->inherited()) return core->pending<Subscriber>();
  const auto refuse = [&](std::string why) {
    return core->refuse<Subscriber>(make_error(ErrorCode::invalid_argument, std::move(why)));
  };
  if (options.topics.empty() && options.partitions.empty()) return refuse("a subscription names no topic");
  for (const std::string& text : options.topics)
    if (auto pattern = TopicPattern::parse(text); !pattern) return core->refuse<Subscriber>(to_public(pattern.error()));
  if (!options.group.empty() && (!options.partitions.empty() || !options.queue_group.empty() || options.topics.empty()))
    return refuse(
        "a member of a consumer group names topics; the group decides about partitions, and is no queue group");
  if (!is_utf8(options.group) || !is_utf8(options.instance))
    return refuse("the names of a group and of an instance are UTF-8 text");
  if (options.credit_records == 0 || options.credit_bytes == 0)
    return refuse("a subscription without credit gets nothing");
  if (options.max_poll_records == 0) return refuse("`max_poll_records` is 0, and has to be at least 1");
  if (options.empty_batches && (!options.group.empty() || !options.queue_group.empty()))
    return refuse("`empty_batches` is for a subscriber that is in no consumer group and no queue group");
  if (options.on_record && options.on_batch)
    return refuse("a subscription has `on_record` or `on_batch`, and not both");
  if ((options.workers != 0 || options.executor) && !options.on_record && !options.on_batch)
    return refuse("`workers` and `executor` run a handler: set `on_record` or `on_batch`");
  auto pending = core->pending<Subscriber>();
  auto subscriber = std::make_shared<Subscriber::Impl>(core, std::move(options));
  if (auto started = subscriber->dispatcher().start(); !started) return core->refuse<Subscriber>(started.error());
  {
    const std::lock_guard lock(core->mutex);
    core->subscribers.push_back(subscriber);
    if (core->stopped) subscriber->poller().halt();
  }
  core->post([subscriber, timeout, done = pending.finisher()] {
    subscriber->start(subscriber->core->deadline(timeout), [subscriber, done](Result<void> outcome) {
      if (outcome)
        done(Subscriber(handle_of(*subscriber->core, subscriber)));
      else
        done(outcome.error());
    });
  });
  return pending;
}

Batch::Batch(Batch&& other) noexcept { *this = std::move(other); }
Batch& Batch::operator=(Batch&& other) noexcept {
  records_ = std::exchange(other.records_, {});
  progress_ = std::exchange(other.progress_, nullptr);
  high_watermark_ = other.high_watermark_;
  held_ = std::move(other.held_);
  return *this;
}
Batch::~Batch() = default;

std::optional<Batch::Extent> Batch::extent() const {
  const Poller::Held* const held = BatchAccess::held(*this);
  if (held == nullptr) return std::nullopt;
  const Inbox::Slice& slice = held->slice;
  return Batch::Extent{.topic = slice.part()->name.topic,
                       .partition = slice.part()->name.partition,
                       .from = slice.from(),
                       .to = slice.to(),
                       .caught_up = slice.to() >= high_watermark_,
                       .missed_deletes = slice.of->missed_deletes,
                       .damaged = slice.of->damaged,
                       .purged_below = slice.of->delivered.purged_below};
}

// `held_` stays until the destructor, because the iterators of a loop may still point to it.
void Batch::release() {
  if (Poller::Held* const held = BatchAccess::held(*this)) {
    const bool unwinds = std::uncaught_exceptions() > held->exceptions;
    held->end_batch(unwinds ? 0 : records_.size(), unwinds);
  }
  records_ = {};
}

void Batch::redeliver(std::int64_t from) {
  const auto finished = std::ranges::count_if(records_, [from](const Record& record) { return record.offset < from; });
  if (Poller::Held* const held = BatchAccess::held(*this)) held->end_batch(static_cast<std::size_t>(finished), true);
  records_ = {};
}

Subscriber::Records::Iterator Subscriber::Records::begin() {
  if (auto* const held = static_cast<Poller::Held*>(held_.get())) held->put_back(held->passed(), false);
  held_.reset();
  Iterator next;
  while (impl_) {
    const Result<Poller::HeldPtr> polled = impl_->poller().poll(Poller::Use::records, idle_);
    if (!polled || (!*polled && idle_ <= kLongest)) break;
    if (!*polled) continue;
    held_ = *polled;
    next.at_ = (*polled)->slice.records.data();
    next.progress_ = polled->get();
    next.loop_ = this;
    break;
  }
  return next;
}

std::vector<Header> Record::headers() const {
  std::vector<Header> found;
  ByteReader in(as_bytes(encoded_headers));
  const auto bytes = [&]() -> std::optional<std::string_view> {
    const std::int32_t size = in.zigzag32();
    if (size < 0) return std::nullopt;
    return as_text(in.take(static_cast<std::size_t>(size)));
  };
  for (std::int32_t i = 0; i < header_count && !in.failed(); ++i) {
    const auto name = bytes();
    const auto value_of = bytes();
    if (name && !in.failed()) found.push_back({*name, value_of});
  }
  return found;
}

std::optional<std::string_view> Record::header(std::string_view name) const {
  if (header_count == 0) return std::nullopt;
  for (const Header& one : headers())
    if (one.key == name) return one.value;
  return std::nullopt;
}

Result<Batch> Subscriber::poll(std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoSubscriber;
  return impl_->poller().poll(Poller::Use::batch, timeout).transform([this](Poller::HeldPtr held) {
    return impl_->poller().batch_of(std::move(held));
  });
}
Subscriber::Records Subscriber::records(std::chrono::milliseconds idle) const { return {impl_, idle}; }
Pending<void> Subscriber::wait(std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoSubscriber;
  auto pending = impl_->core->pending<void>();
  await_batch(impl_, pending, timeout, take_back);
  return pending;
}
std::optional<Error> Subscriber::failure() const {
  if (!impl_) return poll({}).error();
  if (impl_->core->runtime->inherited()) return inherited_error();
  const Inbox& inbox = impl_->inbox();
  const MutexLock lock(inbox.mutex);
  return inbox.ended && inbox.ended->code != ErrorCode::closed ? inbox.ended : std::nullopt;
}
Pending<Batch> Subscriber::next(std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoSubscriber;
  auto pending = impl_->core->pending<Batch>();
  pending.when_unwanted([](const Result<Batch>& batch, bool) { take_back(*batch); });
  await_batch(impl_, pending, timeout, [](Batch batch) { return batch; });
  return pending;
}
Pending<void> Subscriber::pause(std::vector<TopicPartition> partitions) const {
  if (!impl_) return kNoSubscriber;
  auto pending = impl_->core->pending<void>();
  impl_->core->post([on = impl_->shared_from_this(), partitions = std::move(partitions), done = pending.finisher()] {
    done(on->pause(partitions, true));
  });
  return pending;
}
Pending<void> Subscriber::resume(std::vector<TopicPartition> partitions) const {
  if (!impl_) return kNoSubscriber;
  auto pending = impl_->core->pending<void>();
  impl_->core->post([on = impl_->shared_from_this(), partitions = std::move(partitions), done = pending.finisher()] {
    done(on->pause(partitions, false));
  });
  return pending;
}
Pending<std::int64_t> Subscriber::seek(TopicPartition partition, Position to, std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoSubscriber;
  auto pending = impl_->core->pending<std::int64_t>();
  impl_->core->post([impl = impl_->shared_from_this(), partition = std::move(partition), to, timeout,
                     done = pending.finisher()] { impl->seek(partition, to, impl->core->deadline(timeout), done); });
  return pending;
}
Pending<void> Subscriber::commit() const {
  if (!impl_) return kNoSubscriber;
  auto pending = impl_->core->pending<void>();
  impl_->core->post([on = impl_->shared_from_this(), done = pending.finisher()] { on->commit(done); });
  return pending;
}
std::vector<PartitionPosition> Subscriber::positions() const {
  return impl_ ? impl_->inbox().positions() : std::vector<PartitionPosition>();
}
Pending<void> Subscriber::close() const {
  if (!impl_) return kNoSubscriber;
  impl_->halt_handlers();
  auto pending = impl_->core->pending<void>();
  impl_->core->post([on = impl_->shared_from_this(), done = pending.finisher()] {
    on->close([on, done] { done(on->last_commit()); });
  });
  // This thread can't wait for the end of its own record.
  if (!impl_->core->runtime->here() && impl_->poller().works_on_this_thread())
    return impl_->commits_by_itself() ? commit() : Pending<void>::done({}, impl_->core->runtime->driver());
  return pending;
}
SubscriberStatistics Subscriber::statistics() const {
  return impl_ ? impl_->inbox().statistics() : SubscriberStatistics{};
}

}  // namespace sluice
