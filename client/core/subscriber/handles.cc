// The public classes Subscriber, Batch and Record, and the call that makes a Subscriber. They run on the calling thread
// and pass the work on to the classes of subscriber.h.
#include <algorithm>

#include "client/core/no_handle.h"
#include "client/core/subscriber/subscriber.h"
#include "protocol/base/record_batch.h"
#include "protocol/base/topic_pattern.h"
#include "protocol/base/utf8.h"

namespace sluice {

namespace {
constexpr NoHandle kNoSubscriber{"Subscriber", "Client::subscribe()"};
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
  auto pending = core->pending<Subscriber>();
  auto subscriber = std::make_shared<Subscriber::Impl>(core, std::move(options));
  {
    const std::lock_guard lock(core->mutex);
    core->subscribers.push_back(subscriber);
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

Batch::Batch(Batch&&) noexcept = default;
Batch& Batch::operator=(Batch&& other) noexcept {
  release();
  records_ = std::move(other.records_);
  high_watermark_ = other.high_watermark_;
  held_ = std::move(other.held_);
  return *this;
}
Batch::~Batch() = default;
void Batch::release() {
  records_.clear();
  held_.reset();
}

void Batch::redeliver(std::int64_t from) {
  if (const auto held = std::static_pointer_cast<Poller::Held>(held_); held && !records_.empty())
    held->redeliver = std::clamp(from, held->delivered.from, records_.back().offset + 1);
  release();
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
  return impl_->poller().poll(timeout);
}
Pending<Batch> Subscriber::next(std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoSubscriber;
  auto pending = impl_->core->pending<Batch>();
  pending.when_unwanted(
      [on = impl_->shared_from_this()](Result<Batch> batch, bool) { on->poller().take_back(std::move(*batch)); });
  impl_->core->post([impl = impl_, timeout, done = pending.finisher()]() mutable {
    const auto on = impl->shared_from_this();
    on->poller().next(
        on->core->deadline(timeout),
        // The subscription stays for as long as this waits, and no longer: the program is to have the last handle.
        [impl = std::move(impl), done](Result<Batch> batch) mutable {
          impl.reset();
          done(std::move(batch));
        },
        done.wanted());
  });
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
  auto pending = impl_->core->pending<void>();
  impl_->core->post([on = impl_->shared_from_this(), done = pending.finisher()] {
    on->close([on, done] { done(on->last_commit()); });
  });
  return pending;
}
SubscriberStatistics Subscriber::statistics() const {
  return impl_ ? impl_->inbox().statistics() : SubscriberStatistics{};
}

}  // namespace sluice
