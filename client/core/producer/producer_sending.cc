// See producer.h: the loop's side.
#include <fmt/core.h>

#include "client/core/producer/producer.h"
#include "protocol/native/values.h"

namespace sluice {

using native::Frame;
using native::FrameKind;

namespace {

constexpr std::size_t kMostFramePayload = std::size_t{1} << 20;
constexpr std::size_t kPartHeader = 48;                    ///< of a part of PUBLISH, beside its topic's name
constexpr std::size_t kMostUnsent = std::size_t{1} << 20;  ///< of a connection, without acknowledgement
constexpr Nanos kMostPublishTime = std::chrono::seconds(30);
constexpr Nanos kLeastGrace = std::chrono::milliseconds(50), kMostGrace = std::chrono::seconds(5);
constexpr Nanos kLeastPause = std::chrono::milliseconds(10);
constexpr Nanos kMostPause = std::chrono::seconds(1);
constexpr Nanos kGiveBackTime = std::chrono::seconds(1);
constexpr std::uint32_t kMostCorrupt = 3;

Codec to_codec(Compression compression) {
  switch (compression) {
    case Compression::lz4: return Codec::lz4;
    case Compression::zstd: return Codec::zstd;
    case Compression::none: break;
  }
  return Codec::none;
}

bool leaves_in_doubt(ErrorCode code) {
  return code == ErrorCode::connection_lost || code == ErrorCode::timed_out || code == ErrorCode::leadership_lost;
}

}  // namespace

void Producer::Impl::pump() {
  if (pumping_) return;
  pumping_ = true;
  const auto self = shared_from_this();
  recycle();
  std::vector<Topic*> unplaced;
  {
    const std::lock_guard lock(mutex_);
    woken_ = false;
    busy_.insert(busy_.end(), listed_.begin(), listed_.end());
    listed_.clear();
    for (auto& [name, topic] : topics_)
      if (!topic->unplaced.empty()) unplaced.push_back(topic.get());
  }
  tell_dropped();
  for (Topic* topic : unplaced) place(*topic);
  if (!unplaced.empty()) {
    const std::lock_guard lock(mutex_);
    busy_.insert(busy_.end(), listed_.begin(), listed_.end());
    listed_.clear();
  }
  {
    const std::lock_guard lock(mutex_);
    for (Partition* partition : busy_) partition->added = partition->paced = false;
  }
  std::map<std::int32_t, Parcel> parcels;
  for (Partition* partition : busy_) look_at(*partition, parcels);
  for (auto& [node, parcel] : parcels) send(parcel);
  {
    const std::lock_guard lock(mutex_);
    std::erase_if(busy_, [this](Partition* partition) {
      if (!partition->waiting.empty() || !partition->in_flight.empty()) {
        // Added behind the look at it, to one that no answer will bring back.
        if (partition->added && !partition->paced && partition->in_flight.empty()) wake();
        return false;
      }
      partition->listed = false;
      return true;
    });
  }
  pumping_ = false;
  settle_waiters();  // one of them may give up everything, for which it pumps
}

void Producer::Impl::ask_identity() {
  if (transaction_ || std::exchange(asking_identity_, true)) return;
  auto question = std::make_shared<native::pb::InitProducer>();
  if (identity_) {
    question->set_producer_id(identity_->id.value);
    question->set_producer_epoch(identity_->epoch);
  }
  core_->cluster.ask(FrameKind::init_producer, question, true, core_->runtime->clock().steady() + kMostPublishTime,
                     [self = shared_from_this()](Result<Frame> answer) {
                       self->asking_identity_ = false;
                       native::pb::Producer told;
                       if (answer && parse_header(*answer, told)) {
                         self->identity_ = OutgoingBatch::Identity{ProducerId(told.producer_id()),
                                                                   static_cast<std::int16_t>(told.producer_epoch()), 0};
                       } else if (!answer && answer.error().code == ErrorCode::unauthorized) {
                         // The user may write to no topic. Later messages ask again.
                         self->identity_refusal_ = answer.error();
                         self->pump();
                         self->identity_refusal_.reset();
                       } else if (!answer && !answer.error().retriable) {
                         self->identity_.reset();  // another id altogether
                       }
                       if (!self->abandoned_)
                         self->wake_at(self->core_->runtime->clock().steady() + (answer ? Nanos(0) : kLeastPause));
                     });
}

/// All is over: another producer may take this one's place at the node, if the outcome of each batch is known.
void Producer::Impl::give_back_identity(UniqueFunction<void()> done) {
  const auto identity = std::exchange(identity_, std::nullopt);
  bool known = identity && !asking_identity_;
  {
    const std::lock_guard lock(mutex_);
    known = known && pending_.empty();
    for (const auto& [name, topic] : topics_)
      for (const auto& partition : topic->partitions)
        known = known &&
                !(partition->must_renew && partition->producer == identity->id && partition->epoch == identity->epoch);
  }
  const ConnectionPtr connection = known ? core_->cluster.connection(NodeId(0)) : nullptr;
  if (!connection) return done();
  native::pb::EndProducer question;
  question.set_producer_id(identity->id.value);
  question.set_producer_epoch(identity->epoch);
  connection->ask(FrameKind::end_producer, question, {}, core_->runtime->clock().steady() + kGiveBackTime,
                  [done = std::move(done)](const Result<Frame>&) mutable { done(); });
}

/// A topic that was created again needs sequences from 0, because a new leader refuses others for a while. A batch that
/// may be stored there already keeps its sequence.
void Producer::Impl::follow_topic_id(Partition& partition, const TopicId& id) const {
  if (partition.counted_in == id || partition.outstanding != 0 ||
      std::ranges::any_of(partition.in_flight, &OutgoingBatch::ambiguous))
    return;
  if (std::exchange(partition.counted_in, id) && !transaction_) partition.must_renew = true;
}

/// Whether the partition has the identity under which its next batches go.
bool Producer::Impl::ready_to_send(Partition& partition) {
  if (!idempotent_) return true;
  const auto current = [&] { return partition.producer == identity_->id && partition.epoch == identity_->epoch; };
  if (!identity_ || (partition.must_renew && current())) {
    ask_identity();
    return false;
  }
  if (current()) return true;
  if (partition.outstanding != 0) return false;
  if (!partition.must_renew && !partition.in_flight.empty()) return true;  // first settled under the epoch they have
  partition.producer = identity_->id;
  partition.epoch = identity_->epoch;
  partition.next_sequence = 0;
  partition.must_renew = false;
  for (const OutgoingBatchPtr& batch : partition.in_flight) {
    batch->reseal({identity_->id, identity_->epoch, partition.next_sequence});
    partition.next_sequence += batch->count();
  }
  return true;
}

bool Producer::Impl::has_batches(const Partition& partition) const {
  const std::lock_guard lock(mutex_);
  return !partition.in_flight.empty() || !partition.waiting.empty();
}

void Producer::Impl::look_at(Partition& partition, std::map<std::int32_t, Parcel>& parcels) {
  const SteadyTime now = core_->runtime->clock().steady();
  const TopicLayout* layout = core_->cluster.known_topic(partition.topic->name);
  const auto index = static_cast<std::size_t>(partition.index);
  const bool there = layout && index < layout->partitions.size();
  std::optional<Error> gone = there ? std::nullopt : partition.topic->gone;
  if (layout && !there) gone = no_partition(partition.topic->name, layout->partitions.size(), partition.index);
  if (!gone) gone = identity_refusal_;
  expire(partition, now, gone);
  if (abandoned_ || gone || !has_batches(partition)) return;
  if (!layout) core_->cluster.topic(partition.topic->name, options_.create_topics);
  if (now < partition.retry_at) return wake_at(partition.retry_at);
  if (!there) return wake_at(now + kMostPause);
  const NodeId leader = layout->partitions[index].leader;
  if (leader.value == 0) {
    core_->cluster.refresh_layout();
    return retry_later(partition);
  }
  Parcel& parcel = parcels[leader.value];
  if (!parcel.connection) parcel.connection = core_->cluster.connection(leader);
  if (!parcel.connection) {
    partition.trouble = core_->cluster.last_error().message;
    partition.disk_is_full = false;
    return wake_at(now + kMostPause);
  }
  follow_topic_id(partition, layout->id);
  if (!ready_to_send(partition)) return;
  if (partition.outstanding == 0 && !partition.in_flight.empty()) return send_again(partition, parcel);
  if (partition.outstanding != partition.in_flight.size())
    return;  // some are to be sent again, behind the answers of others
  take_waiting(partition, parcel);
}

void Producer::Impl::send_again(Partition& partition, Parcel& parcel) {
  for (const OutgoingBatchPtr& batch : partition.in_flight) {
    batch->outstanding = true;
    ++partition.outstanding;
    parcel.bytes += OutgoingBatch::wire(batch).size();
    parcel.batches.push_back({&partition, batch});
  }
  const std::lock_guard lock(mutex_);
  counts_.retries += partition.in_flight.size();
}

void Producer::Impl::take_waiting(Partition& partition, Parcel& parcel) {
  const bool answers = options_.acks != Acks::none;
  const std::size_t most = idempotent_ || !answers ? kMostInFlight : 1;
  const SteadyTime now = core_->runtime->clock().steady();
  while (partition.in_flight.size() < most) {
    OutgoingBatchPtr batch;
    {
      const std::lock_guard lock(mutex_);
      if (partition.waiting.empty()) return;
      const OutgoingBatchPtr& front = partition.waiting.front();
      if (!partition.in_flight.empty() && (front->condition || partition.in_flight.back()->condition)) return;
      const bool full = partition.waiting.size() > 1 || front->condition || front->bytes() >= options_.batch_bytes;
      if (!full && answers && !partition.in_flight.empty()) return;
      if (!full && flushing_ == 0) {
        if (front->first_at == SteadyTime(0)) front->first_at = now;
        const SteadyTime due = front->first_at + options_.linger;
        if (now < due) return wake_at(due);
        if (!answers && now < partition.paced_until && front->bytes() < kPacedBytes) {
          partition.paced = true;
          return wake_at(partition.paced_until);
        }
      }
      const std::size_t bytes = parcel.bytes + front->bytes();
      if (answers ? !parcel.connection->may_publish(bytes) : parcel.bytes + parcel.connection->unsent() > kMostUnsent)
        return;
      batch = std::move(partition.waiting.front());
      partition.waiting.pop_front();
      partition.paced_until = now + options_.pace;
      if (!answers && partition.in_flight.size() + 1 == most) wake();  // no answer will bring us back
    }
    OutgoingBatch::Identity identity;
    if (idempotent_) {
      identity = {partition.producer, partition.epoch, partition.next_sequence, transaction_.has_value()};
      // From 2147483647 on to 0.
      partition.next_sequence =
          static_cast<std::int32_t>((static_cast<std::int64_t>(partition.next_sequence) + batch->count()) & 0x7fffffff);
    }
    batch->seal(to_codec(options_.compression), identity);
    batch->outstanding = true;
    ++partition.outstanding;
    partition.in_flight.push_back(batch);
    parcel.bytes += OutgoingBatch::wire(batch).size();
    parcel.batches.push_back({&partition, std::move(batch)});
  }
}

void Producer::Impl::send(Parcel& parcel) {
  if (parcel.batches.empty()) return;
  std::vector<Sent> frame;
  std::size_t bytes = 0, header = 0;
  const std::size_t most_header = parcel.connection->welcome().max_header_bytes();
  const std::size_t most = std::min(kMostFramePayload, parcel.connection->max_frame_bytes() - kFrameSlack);
  for (Sent& sent : parcel.batches) {
    const std::size_t size = OutgoingBatch::wire(sent.batch).size();
    const std::size_t of_header = sent.partition->topic->name.size() + kPartHeader;
    if (!frame.empty() && (bytes + header + size > most || header + of_header > most_header)) {
      send_frame(*parcel.connection, std::exchange(frame, {}));
      bytes = header = 0;
    }
    bytes += size;
    header += of_header;
    frame.push_back(std::move(sent));
  }
  if (!frame.empty()) send_frame(*parcel.connection, std::move(frame));
}

/// Without acknowledgements, the node does not tell which batches were too large.
void Producer::Impl::refuse_too_large(std::vector<Sent>& batches) {
  std::erase_if(batches, [this](const Sent& sent) {
    const Topic& topic = *sent.partition->topic;
    const std::size_t bytes = OutgoingBatch::wire(sent.batch).size();
    if (bytes <= topic.most_batch) return false;
    const Error error = make_error(ErrorCode::too_large,
                                   fmt::format("a batch for '{}' has {} bytes, and its max.message.bytes allows {}",
                                               topic.name, bytes, topic.most_batch));
    sent.batch->outstanding = false;
    --sent.partition->outstanding;
    resolve(*sent.partition, sent.batch, nullptr, &error);
    return true;
  });
}

void Producer::Impl::send_frame(Connection& connection, std::vector<Sent> batches) {
  if (options_.acks == Acks::none) refuse_too_large(batches);
  refuse_unfit_conditions(connection, batches);
  if (batches.empty()) return;
  native::pb::Publish publish;
  if (transaction_) publish.set_transactional_id(transaction_->id);
  publish.set_acks(options_.acks == Acks::all      ? native::pb::ACKS_ALL
                   : options_.acks == Acks::leader ? native::pb::ACKS_LEADER
                                                   : native::pb::ACKS_NONE);
  const Nanos time = std::min<Nanos>(kMostPublishTime, options_.delivery_timeout);
  publish.set_timeout_ms(
      static_cast<std::uint32_t>(std::max<std::int64_t>(std::chrono::duration_cast<Millis>(time).count(), 1)));
  std::vector<SharedBytes> payload;
  payload.reserve(batches.size());
  std::size_t bytes = 0;
  for (const Sent& sent : batches) {
    auto* part = publish.add_parts();
    const auto& condition = sent.batch->condition;
    if (condition) {
      part->set_unchanged_since(condition->unchanged_since);
      part->set_most_partitions(condition->most_partitions);
    }
    if (condition && condition->topic)
      part->set_topic_id(native::topic_id_bytes(*condition->topic));
    else
      part->set_topic(sent.partition->topic->name);
    part->set_partition(sent.partition->index);
    payload.push_back(OutgoingBatch::wire(sent.batch));
    part->set_batch_bytes(static_cast<std::uint32_t>(payload.back().size()));
    bytes += payload.back().size();
    ++sent.batch->attempts;
  }
  {
    const std::lock_guard lock(mutex_);
    counts_.batches += batches.size();
  }
  if (options_.acks == Acks::none) {
    const auto refused = connection.too_large(FrameKind::publish, publish, payload);
    if (!refused) connection.send(FrameKind::publish, 0, publish, payload);
    for (const Sent& sent : batches) {
      sent.batch->outstanding = false;
      --sent.partition->outstanding;
      resolve(*sent.partition, sent.batch, nullptr, refused ? &*refused : nullptr);
    }
    return;
  }
  connection.publish_begins(bytes);
  const ConnectionPtr held = connection.shared_from_this();
  connection.ask(FrameKind::publish, publish, payload,
                 core_->runtime->clock().steady() + time + std::clamp(time / 10, kLeastGrace, kMostGrace),
                 [self = shared_from_this(), held, bytes, batches = std::move(batches)](Result<Frame> answer) mutable {
                   held->publish_ended(bytes);
                   self->answered(std::move(batches), std::move(answer));
                 });
}

void Producer::Impl::answered(std::vector<Sent> batches, Result<Frame> answer) {
  native::pb::Published told;
  std::optional<Error> whole;
  if (!answer)
    whole = answer.error();
  else if (!parse_header(*answer, told) || static_cast<std::size_t>(told.parts_size()) != batches.size())
    whole = make_error(ErrorCode::connection_lost, "PUBLISHED does not answer what was asked", true);
  for (std::size_t i = 0; i < batches.size(); ++i) {
    Partition& partition = *batches[i].partition;
    OutgoingBatchPtr& batch = batches[i].batch;
    if (!batch->outstanding) continue;  // given up meanwhile
    batch->outstanding = false;
    --partition.outstanding;
    const auto* part = whole ? nullptr : &told.parts(static_cast<int>(i));
    if (part && !part->has_error()) {
      partition.pause = Nanos(0);
      partition.trouble.clear();
      partition.disk_is_full = false;
      resolve(partition, batch, part, nullptr);
      continue;
    }
    refused(partition, *batch, whole ? *whole : to_public(part->error()));
  }
  pump();
}

void Producer::Impl::refused(Partition& partition, OutgoingBatch& batch, const Error& error) {
  const bool first = !partition.in_flight.empty() && partition.in_flight.front().get() == &batch;
  const auto itself =
      std::ranges::find_if(partition.in_flight, [&](const OutgoingBatchPtr& one) { return one.get() == &batch; });
  if (itself == partition.in_flight.end()) return;
  if (error.code == ErrorCode::duplicate_sequence) return resolve(partition, *itself, nullptr, nullptr);
  partition.trouble = error.message;
  if (error.code == ErrorCode::no_space && !std::exchange(partition.disk_is_full, true) &&
      complaints_.take(core_->runtime->clock().steady()))
    core_->cluster.log(LogLevel::warn,
                       fmt::format("messages for '{}' wait to be published: {}", partition.topic->name, error.text()));
  if (leaves_in_doubt(error.code)) {
    batch.ambiguous = true;
    if (error.code == ErrorCode::leadership_lost) core_->cluster.refresh_layout();
    return retry_later(partition);
  }
  if (error.code == ErrorCode::out_of_order_sequence && idempotent_ && !(first && transaction_)) {
    if (first) {
      // All before it succeeded, so the node has forgotten them; it would know this one had it been appended.
      batch.ambiguous = false;
      partition.must_renew = true;
    }
    return retry_later(partition);
  }
  if (error.code == ErrorCode::corrupt && batch.attempts < kMostCorrupt) return retry_later(partition);
  // The next layout shows whether the topic is gone or was created again.
  const bool missing = error.code == ErrorCode::unknown_topic || error.code == ErrorCode::unknown_topic_id;
  if (error.code == ErrorCode::not_leader || missing) core_->cluster.refresh_layout();
  if (error.retriable || missing) return retry_later(partition);
  if (batch.condition && error.code != ErrorCode::invalid_producer_epoch)
    return conditional_refused(partition, *itself, error);
  if (error.code == ErrorCode::unauthorized) {
    // A new identity for each denied batch would use up the node's producers. The first batch that is allowed again
    // gets out_of_order_sequence, and asks for one.
    const Error in_doubt =
        caused_by(error, ErrorCode::outcome_unknown, false, "an earlier attempt got no answer, and ");
    return resolve(partition, *itself, nullptr, batch.ambiguous ? &in_doubt : &error);
  }
  // The error is final. The batch did not use its sequences, so the batches behind it need new ones.
  partition.must_renew = true;
  resolve(partition, *itself, nullptr, &error);
}

/// The pause doubles with each attempt that failed, not with each of the batches that were under way in it.
void Producer::Impl::retry_later(Partition& partition) {
  const SteadyTime now = core_->runtime->clock().steady();
  if (now < partition.retry_at) return;
  partition.pause = std::clamp(2 * partition.pause, kLeastPause, kMostPause);
  const auto half = static_cast<std::uint64_t>(partition.pause.count() / 2);
  partition.retry_at = now + Nanos(static_cast<std::int64_t>(half + core_->runtime->random().below(half)));
  wake_at(partition.retry_at);
}

void Producer::Impl::abandon() {
  const auto self = shared_from_this();
  {
    const std::lock_guard lock(mutex_);
    closed_ = true;
  }
  abandoned_ = true;
  has_room_.notify_all();
  pump();
  if (unlogged_ != 0)
    core_->cluster.log(LogLevel::warn, fmt::format("{} more messages were not published", std::exchange(unlogged_, 0)));
  core_->cluster.forget(this);
  {
    const std::lock_guard lock(core_->mutex);
    Core::drop(core_->producers, this);
  }
  if (timer_ != 0) core_->runtime->clock().cancel(std::exchange(timer_, 0));
}

// ---- Waiting ----

void Producer::Impl::add_waiter(Waiter waiter) {
  const SteadyTime deadline = waiter.deadline;
  waiters_.push_back(std::move(waiter));
  settle_waiters();
  if (!waiters_.empty()) wake_at(deadline);
}

void Producer::Impl::settle_waiters() {
  if (waiters_.empty()) return;
  const SteadyTime now = core_->runtime->clock().steady();
  std::vector<std::pair<Waiter, Result<void>>> over;
  {
    const std::lock_guard lock(mutex_);
    std::erase_if(waiters_, [&](Waiter& waiter) {
      const bool done = waiter.for_room ? buffered_ < options_.buffer_bytes / 2 || abandoned_
                                        : pending_.empty() || pending_.begin()->first > waiter.generation;
      if (!done && now < waiter.deadline) return false;
      Result<void> outcome;
      if (!done)
        outcome =
            make_error(ErrorCode::timed_out, fmt::format("{} messages have no outcome yet", counts_.waiting), true);
      over.emplace_back(std::move(waiter), std::move(outcome));
      return true;
    });
  }
  for (auto& [waiter, outcome] : over) waiter.done(std::move(outcome));
  // All waiters share one timer, which is set for the earliest deadline. The next one needs it from here on.
  const auto next = std::ranges::min_element(waiters_, {}, &Waiter::deadline);
  if (next != waiters_.end()) wake_at(next->deadline);
}

void Producer::Impl::wake_at(SteadyTime when) {
  if (timer_ != 0 && timer_at_ <= when) return;
  if (timer_ != 0) core_->runtime->clock().cancel(timer_);
  timer_at_ = when;
  timer_ = core_->runtime->clock().call_at(when, [self = shared_from_this()] {
    self->timer_ = 0;
    self->pump();
  });
}

}  // namespace sluice
