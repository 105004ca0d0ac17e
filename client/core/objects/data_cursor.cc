#include "client/core/objects/data_cursor.h"

#include "client/core/platform/admin.h"
#include "client/core/subscriber/subscriber.h"

namespace sluice::objects {

namespace {

constexpr Millis kLongestSilence = std::chrono::seconds(2);
constexpr Nanos kInterruptionPause = std::chrono::milliseconds(100);  ///< it grows with each attempt
constexpr int kLongestPauseAfter = 10;

/// Whether the topic is deleted, or ends before the position. The subscription would then wait for ever.
bool interrupts(const SubscriptionNotice& notice) {
  return notice.kind == SubscriptionNotice::Kind::gone ||
         (notice.kind == SubscriptionNotice::Kind::reset && notice.to < notice.from);
}

}  // namespace

const Record* DataCursor::take() {
  while (!records_.empty() && records_.front().offset < position_) records_ = records_.subspan(1);
  skip_to(records_.empty() ? fetched_ : records_.front().offset + 1);
  return records_.empty() ? nullptr : &records_.front();
}

void DataCursor::fetch(const Done<void>& done) {
  records_ = {};
  owner_.reset();
  if (position_ - fetched_ > bucket_.options.chunks_in_flight) unsubscribe();
  if (!subscriber_) return subscribe(done);
  await_batch(bucket_.core->deadline(bucket_.options.timeout), done);
}

void DataCursor::await_batch(SteadyTime deadline, const Done<void>& done) {
  const Done<Batch> arrived = [this, deadline, done](const Result<Batch>& batch) {
    if (!batch) return interrupted(batch.error(), done);
    if (!batch->extent()) return explain_silence(deadline, done);
    accept(*batch);
    done({});
  };
  subscriber_->poller().next(std::min(deadline, bucket_.core->deadline(kLongestSilence)),
                             on_loop(bucket_.core, arrived), [] { return true; });
}

/// A subscription waits silently for a partition that has stopped after damage, or that was trimmed up to its end.
void DataCursor::explain_silence(SteadyTime deadline, const Done<void>& done) {
  const std::string place = fmt::format("partition {} of '{}'", partition_, bucket_data_topic(bucket_.name));
  if (bucket_.core->runtime->clock().steady() >= deadline)
    return done(
        make_error(ErrorCode::timed_out, fmt::format("{} did not deliver offset {} in time", place, position_), true));
  const Done<TopicDescription> described = [this, place, deadline, done](const Result<TopicDescription>& topic) {
    if (!topic || partition_ >= std::ssize(topic->partitions)) return await_batch(deadline, done);
    const PartitionDescription& partition = topic->partitions[static_cast<std::size_t>(partition_)];
    if (partition.error && partition.error->code == ErrorCode::io_error)
      return done(bucket_.error(
          ErrorCode::io_error,
          fmt::format("can't read {}, which has stopped after a disk error; `sluice status` names the remedy", place)));
    if (partition.start_offset <= position_) return await_batch(deadline, done);
    skip_to(partition.start_offset);
    done({});
  };
  const Admin admin(std::make_shared<Admin::Impl>(bucket_.core));
  await(bucket_.core, admin.describe_topic(bucket_data_topic(bucket_.name), kLongestSilence), described);
}

void DataCursor::accept(const Batch& batch) {
  const Inbox::Slice& slice = BatchAccess::held(batch)->slice;
  records_ = slice.records;
  owner_ = slice.of;
  fetched_ = slice.to();
  if (fetched_ > position_) interruptions_ = 0;
  if (fetched_ > last_offset_) unsubscribe();  // before the batch returns its credit
}

void DataCursor::subscribe(const Done<void>& done) {
  const CorePtr& core = bucket_.core;
  const auto weak = std::make_shared<std::weak_ptr<Subscriber::Impl>>();
  SubscribeOptions options{
      .partitions = {{{bucket_data_topic(bucket_.name), partition_}, Position::offset(position_)}},
      .from = Position::start(),  // the end might lie behind the position by then, and so hide chunks
      .credit_records = static_cast<std::uint64_t>(last_offset_ - position_ + 1),
      .credit_bytes = std::uint64_t{bucket_.options.chunks_in_flight} * bucket_.options.chunk_bytes,
      .empty_batches = true};
  options.on_notice = [weak](const SubscriptionNotice& notice) {
    if (const auto subscriber = weak->lock(); subscriber && interrupts(notice)) subscriber->let_go();
  };
  const auto subscriber = std::make_shared<Subscriber::Impl>(core, std::move(options));
  subscriber->outlasts_stop = true;
  if (!enlist(*core, core->subscribers, subscriber)) return done(client_closed());
  *weak = subscriber_ = subscriber;
  fetched_ = position_;
  subscriber->start(core->deadline(bucket_.options.timeout),
                    on_loop<void>(core, [this, done](const Result<void>& started) {
                      started ? fetch(done) : interrupted(started.error(), done);
                    }));
}

void DataCursor::unsubscribe() {
  if (const auto subscriber = std::exchange(subscriber_, nullptr); subscriber && !bucket_.core->ended)
    subscriber->let_go();
}

void DataCursor::interrupted(const Error& why, const Done<void>& done) {
  unsubscribe();
  if (why.code == ErrorCode::unknown_topic) return done(no_bucket(bucket_.name));
  if (why.code != ErrorCode::closed || bucket_.core->ended) return done(why);
  // A deposed leader may lack the newest chunks, and the election timeout decides for how long it answers.
  if (interruptions_++ == 0) gives_up_at_ = bucket_.core->deadline(bucket_.options.timeout);
  if (bucket_.core->runtime->clock().steady() >= gives_up_at_)
    return done(bucket_.error(ErrorCode::offset_out_of_range,
                              fmt::format("has no offset {} in partition {} of its data", position_, partition_)));
  bucket_.core->runtime->clock().call_after(std::min(interruptions_, kLongestPauseAfter) * kInterruptionPause,
                                            [this, done] { subscribe(done); });
}

}  // namespace sluice::objects
