// See subscriber.h: what callers do.
#include <exception>

#include "client/core/no_handle.h"
#include "client/core/subscriber/subscriber.h"

namespace sluice {

namespace {
constexpr NoHandle kNoSubscriber{"Subscriber", "Client::subscribe()"};
constexpr std::size_t kMostUnpacked = std::size_t{256} << 20;  ///< of one batch
constexpr std::chrono::seconds kClaimTime{1};                  ///< that poll() may wait longer for a claim

std::optional<std::string_view> to_text(const std::optional<ByteSpan>& bytes) {
  if (!bytes) return std::nullopt;
  return as_text(*bytes);
}
}  // namespace

/// The next that is to be polled; what a seek or a deletion overtook is let go of.
std::optional<Batch> Subscriber::Impl::take_front() {
  while (true) {
    Delivered front;
    bool stale = false;
    {
      const std::lock_guard lock(mutex_);
      if (group_) group_->polled = true;
      const auto found = next_ready();
      if (found == queue_.end()) return std::nullopt;
      front = std::move(*found);
      queue_.erase(found);
      stale = front.generation != front.part->generation || front.part->leave_by != SteadyTime(0);
      // The batch counts as held before it is decoded. Otherwise its partition could be given up meanwhile.
      if (group_ && !stale) front.part->held.insert(front.from);
      front.held_round = front.part->held_round;
    }
    if (stale) {
      release(front.records, front.size_bytes());
      continue;
    }
    auto batch = decode(std::move(front));
    if (batch && !batch->empty()) return std::move(*batch);
  }
}

Result<Batch> Subscriber::Impl::decode(Delivered front) {
  auto held = std::make_shared<Held>();
  held->subscriber = shared_from_this();
  held->delivered = std::move(front);
  const Delivered& delivered = held->delivered;
  Batch batch;
  std::vector<Record>& records = BatchAccess::records(batch);
  records.reserve(delivered.records);
  std::int64_t next = delivered.from;
  std::size_t nth = 0;
  for (ByteSpan rest = delivered.batches; !rest.empty() || nth < delivered.more.size();) {
    if (rest.empty()) rest = delivered.more[nth++];
    const auto header = parse_batch_header(rest);
    if (!header || header->size_bytes > rest.size()) break;  // it was looked at before
    if (header->codec() != Codec::none) held->unpacked.emplace_back();
    std::vector<std::byte> none;
    std::vector<std::byte>& scratch = header->codec() != Codec::none ? held->unpacked.back() : none;
    auto read = for_each_record(rest.first(header->size_bytes), scratch, kMostUnpacked, [&](const RecordView& record) {
      if (record.offset.value < delivered.from) return true;
      records.push_back({delivered.part->name.topic, delivered.part->name.partition, record.offset.value,
                         record.timestamp_ms, to_text(record.key), to_text(record.value), as_text(record.headers),
                         record.header_count});
      return true;
    });
    if (!read) {
      const std::int64_t from = std::max(header->base_offset.value, delivered.from), to = header->next_offset().value;
      core->post([self = shared_from_this(), part = delivered.part, from, to, error = to_public(read.error())] {
        self->notice(
            {.kind = SubscriptionNotice::Kind::corrupt, .partition = part->name, .from = from, .to = to, .why = error});
      });
      const std::lock_guard lock(mutex_);
      ++counts_.corrupt_batches;
    }
    next = std::max(next, header->next_offset().value);
    rest = rest.subspan(header->size_bytes);
  }
  {
    const std::lock_guard lock(mutex_);
    held->taken_before = delivered.part->taken;
    held->exceptions = std::uncaught_exceptions();
    // A seek or a reset since then found no queued records, and set `taken` itself.
    if (delivered.generation == delivered.part->generation)
      delivered.part->taken = std::max({delivered.part->taken, next, delivered.then});
    counts_.records += records.size();
    ++counts_.batches;
  }
  BatchAccess::hold(batch, std::move(held), delivered.high_watermark);
  return batch;
}

void Subscriber::Impl::take_back(Batch batch) {
  const auto held = std::static_pointer_cast<Held>(BatchAccess::held(batch));
  if (!held || core->runtime->inherited()) return;
  {
    const std::lock_guard lock(mutex_);
    Part& part = *held->delivered.part;
    if (held->delivered.generation == part.generation) part.taken = held->taken_before;
    if (const auto at = part.held.find(held->delivered.from);
        at != part.held.end() && held->delivered.held_round == part.held_round)
      part.held.erase(at);
    counts_.records -= batch.size();
    --counts_.batches;
    queue_.push_front(std::move(held->delivered));
  }
  held->subscriber.reset();
  core->post([self = shared_from_this()] { self->offer(); });
}

void Subscriber::Impl::release(std::uint64_t records, std::uint64_t bytes) {
  if (core->runtime->inherited()) return;
  const std::lock_guard lock(mutex_);
  out_records_ -= records;
  out_bytes_ -= bytes;
  owed_records_ += records;
  owed_bytes_ += bytes;
  if (credit_posted_ || ended_ ||
      (owed_records_ < options.credit_records / 8 && owed_bytes_ < options.credit_bytes / 8))
    return;
  credit_posted_ = true;
  core->runtime->post([self = shared_from_this()] { self->send_credit(); });
}

/// Hands queued batches to the callback or to a waiting caller. On the loop's thread.
void Subscriber::Impl::offer() {
  if (options.on_batch) {
    while (auto batch = take_front()) options.on_batch(std::move(*batch));
    return claim();
  }
  bool polled = false;
  {
    const std::lock_guard lock(mutex_);
    polled = polls_waiting_ > 0;
    if (polled) changed_.notify_all();
  }
  if (!waiting_) return polled ? claim() : void();
  if (!wanted_()) return stop_waiting();
  std::optional<Batch> batch = take_front();
  std::optional<Error> ended;
  {
    const std::lock_guard lock(mutex_);
    ended = ended_;
  }
  if (!batch && !ended) {
    claim();
    const std::lock_guard lock(mutex_);
    if (!overdue_ || !claiming_.empty()) return;
    batch.emplace();  // nothing of what was claimed could be read
  }
  if (wait_timer_ != 0) core->runtime->clock().cancel(std::exchange(wait_timer_, 0));
  overdue_ = false;
  auto done = std::exchange(waiting_, nullptr);
  if (batch)
    done(std::move(*batch));
  else
    done(*ended);
}

/// The waiting call was cancelled.
void Subscriber::Impl::stop_waiting() {
  if (wait_timer_ != 0) core->runtime->clock().cancel(std::exchange(wait_timer_, 0));
  overdue_ = false;
  const auto gone = std::exchange(waiting_, nullptr);
}

void Subscriber::Impl::next(SteadyTime deadline, UniqueFunction<void(Result<Batch>)> done,
                            UniqueFunction<bool()> wanted) {
  if (waiting_ && !wanted_()) stop_waiting();
  if (waiting_) return done(make_error(ErrorCode::invalid_argument, "next() is called while another one waits"));
  waiting_ = std::move(done);
  wanted_ = std::move(wanted);
  wait_timer_ = core->runtime->clock().call_at(deadline, [self = shared_from_this()] {
    self->wait_timer_ = 0;
    {
      // The node gives claimed records to no other member. They arrive in a moment.
      const std::lock_guard lock(self->mutex_);
      self->overdue_ = self->waiting_ && !self->claiming_.empty();
      if (self->overdue_) return;
    }
    if (self->waiting_) std::exchange(self->waiting_, nullptr)(Batch());
  });
  offer();
}

Result<Batch> Subscriber::Impl::poll(std::chrono::milliseconds timeout) {
  if (core->runtime->inherited()) return inherited_error();
  const auto deadline = std::chrono::steady_clock::now() + std::min(timeout, kLongest);
  while (true) {
    if (auto batch = take_front()) return std::move(*batch);
    std::unique_lock lock(mutex_);
    if (ended_) return *ended_;
    const auto now = std::chrono::steady_clock::now();
    // Records are here, and only the node's answer to the CLAIM is missing. So a short wait beyond the deadline pays.
    const bool claims = claims_under_way();
    if (now >= (claims && !core->runtime->here() ? deadline + kClaimTime : deadline)) {
      lock.unlock();
      if (claims && core->runtime->here()) claim();
      return Batch();
    }
    if (core->runtime->here()) return sluice_detail::would_deadlock();
    if (next_ready() != queue_.end()) continue;
    if (claims && claiming_.empty() && !std::exchange(claim_posted_, true))
      core->post([self = shared_from_this()] { self->claim(); });
    ++polls_waiting_;
    changed_.wait_until(lock, claims ? deadline + kClaimTime : deadline);
    --polls_waiting_;
  }
}

std::vector<PartitionPosition> Subscriber::Impl::positions() const {
  if (core->runtime->inherited()) return {};
  std::vector<PartitionPosition> all;
  const std::lock_guard lock(mutex_);
  for (const auto& [name, part] : by_name_)
    all.push_back({part->name, part->taken, part->high_watermark, part->paused});
  return all;
}

SubscriberStatistics Subscriber::Impl::statistics() const {
  if (core->runtime->inherited()) return {};
  const std::lock_guard lock(mutex_);
  return counts_;
}

// ---- The handles ----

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
  if (const auto held = std::static_pointer_cast<Subscriber::Impl::Held>(held_); held && !records_.empty())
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
  return impl_->poll(timeout);
}
Pending<Batch> Subscriber::next(std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoSubscriber;
  auto pending = impl_->core->pending<Batch>();
  pending.when_unwanted(
      [on = impl_->shared_from_this()](Result<Batch> batch, bool) { on->take_back(std::move(*batch)); });
  impl_->core->post([impl = impl_, timeout, done = pending.finisher()]() mutable {
    const auto on = impl->shared_from_this();
    on->next(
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
  return impl_ ? impl_->positions() : std::vector<PartitionPosition>();
}
Pending<void> Subscriber::close() const {
  if (!impl_) return kNoSubscriber;
  auto pending = impl_->core->pending<void>();
  impl_->core->post([on = impl_->shared_from_this(), done = pending.finisher()] {
    on->close([on, done] { done(on->last_commit()); });
  });
  return pending;
}
SubscriberStatistics Subscriber::statistics() const { return impl_ ? impl_->statistics() : SubscriberStatistics{}; }

}  // namespace sluice
