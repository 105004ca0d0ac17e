#include "tests/sim/client/flow.h"

#include <fmt/format.h>

#include <cstdlib>

namespace sluice::client::sim {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kMostHeld = 6;
constexpr std::int64_t kOffsetsOfALife = std::int64_t{1} << 24;  ///< of a memory topic
constexpr std::int64_t kMostAhead = 400;                         ///< published and not yet acknowledged, per partition

/// The text begins with the number. The number also determines the rest.
std::string message_of(std::int32_t partition, std::int64_t number) {
  std::string text = fmt::format("{}:{}:", partition, number);
  const auto more = static_cast<std::size_t>(number % 29 == 0 ? 5'000 + number % 7'000 : number * 7 % 160);
  return text + std::string(more, static_cast<char>('a' + number % 26));
}

}  // namespace

Flow::Flow(SimScheduler& scheduler, Promises& promises, std::uint64_t seed, Process& publisher, Process& reader,
           Process& leaper)
    : scheduler_(scheduler),
      promises_(promises),
      random_(seed),
      publisher_(publisher),
      reader_(reader),
      leaper_(leaper) {
  pushed_ = random_.one_in(3);
  kept_.topic = "flow.kept";
  loose_.topic = "flow.loose";
  memory_.topic = "flow.memory";
  kept_.producer = publisher_.client.producer(producing(kept_, Acks::all));
  loose_.producer = publisher_.client.producer(producing(loose_, Acks::none));
  memory_.producer = publisher_.client.producer(producing(memory_, Acks::leader));
  make_topics(0);
}

Flow::~Flow() { alive_.reset(); }

ProducerOptions Flow::producing(Stream& stream, Acks acks) {
  ProducerOptions options;
  options.acks = acks;
  options.compression = static_cast<Compression>(below(3));
  options.when_full = WhenFull::fail;
  options.buffer_bytes = 8'000 + below(100'000);
  options.batch_bytes = 500 + below(20'000);
  options.linger = std::chrono::milliseconds(below(2) * below(10));
  options.create_topics = false;
  options.on_delivery = [this, weak = std::weak_ptr(alive_), &stream](const DeliveryReport& report) {
    if (!weak.expired()) delivered(stream, report);
  };
  return options;
}

/// Creates the topics one after the other, and tries again until each exists.
void Flow::make_topics(std::size_t nth) {
  const Stream* const streams[] = {&kept_, &loose_, &memory_};
  if (nth == std::size(streams)) return;
  TopicSpec spec{.name = streams[nth]->topic, .partitions = kPartitions, .settings = {}};
  if (streams[nth] == &memory_) spec.settings = {{"storage", "memory"}, {"retention.bytes", "100000"}};
  publisher_.client.admin()
      .create_topic(spec, 2'000ms)
      .then([this, weak = std::weak_ptr(alive_), nth](const Result<TopicInfo>& made) {
        if (weak.expired()) return;
        const bool there = made || made.error().code == ErrorCode::topic_exists;
        if (there)
          topics_made_ = nth + 1;
        else if (!made.error().retriable && made.error().code != ErrorCode::closed)
          return promises_.broken("a topic can't be made: " + made.error().text());
        publisher_.runtime->defer([this, weak, next = nth + (there ? 1 : 0)] {
          if (!weak.expired()) make_topics(next);
        });
      });
}

// ---- Publishing ----

void Flow::step(bool publishing) {
  if (publishing) {
    if (topics_made_ > 0) publish(kept_);
    if (topics_made_ > 1) publish(loose_);
    if (topics_made_ > 2) publish(memory_);
  }
  if (!subscribed_ && topics_made_ > 0) subscribe();
  if (subscribed_ && !pushed_) poll();
  while (!held_.empty() && held_.front().first <= scheduler_.now()) held_.pop_front();
  if (subscribed_ && (paused_ || publishing) && random_.one_in(40)) pause_some();
  if (leaps_subscribed_ && publishing && random_.one_in(10)) leap();
}

void Flow::publish(Stream& stream) {
  if (random_.one_in(3)) return;
  for (std::uint64_t count = below(random_.one_in(20) ? 60 : 6); count > 0; --count) {
    const auto partition = static_cast<std::int32_t>(below(kPartitions));
    std::int64_t& number = stream.published[partition];
    if (number - stream.acknowledged[partition] >= kMostAhead) return;
    const std::string text = message_of(partition, number);
    const auto sent = stream.producer.send(stream.topic, {.value = text, .partition = partition},
                                           static_cast<std::uint64_t>(number++));
    if (!sent) {
      if (sent.error().code != ErrorCode::buffer_full)
        promises_.broken("a message was not taken: " + sent.error().text());
      ++counts_.refused;
      --number;
      return;
    }
    ++counts_.published;
  }
}

void Flow::delivered(Stream& stream, const DeliveryReport& report) {
  if (report.error)
    return promises_.broken(fmt::format("{} partition {}: {}", stream.topic, report.partition, report.error->text()));
  std::int64_t& acknowledged = stream.acknowledged[report.partition];
  std::set<std::int64_t>& early = stream.early[report.partition];
  for (std::size_t i = 0; i < report.count; ++i) {
    const auto number = static_cast<std::int64_t>(report.tags[i]);
    if (number < acknowledged || number >= stream.published[report.partition] || !early.insert(number).second)
      return promises_.broken(fmt::format("{} partition {}: {} is acknowledged again, or was never published",
                                          stream.topic, report.partition, number));
    if (&stream == &kept_ && report.first_offset >= 0 && report.first_offset + static_cast<std::int64_t>(i) != number)
      return promises_.broken(fmt::format("partition {}: {} is said to be at offset {}", report.partition, number,
                                          report.first_offset + static_cast<std::int64_t>(i)));
  }
  while (early.erase(acknowledged) != 0) ++acknowledged;
  if (&stream == &memory_ && !report.memory) promises_.broken("a memory topic's acknowledgement does not say so");
  counts_.acknowledged += report.count;
  promises_.note(1, static_cast<std::uint64_t>(acknowledged));
}

// ---- Reading ----

void Flow::subscribe() {
  if (std::exchange(subscribing_, true)) return;
  SubscribeOptions options;
  options.topics = {"flow.>"};
  options.from = Position::start();
  options.credit_records = 50 + below(2'000);
  options.credit_bytes = 20'000 + below(100'000);
  options.on_notice = [this, weak = std::weak_ptr(alive_)](const SubscriptionNotice& notice) {
    if (!weak.expired()) told(notice);
  };
  if (pushed_)
    options.on_batch = [this, weak = std::weak_ptr(alive_)](Batch batch) {
      if (weak.expired()) return;
      take(batch);
      if (held_.size() < kMostHeld && random_.one_in(4))
        held_.emplace_back(scheduler_.now() + Millis(below(50)), std::move(batch));
    };
  reader_.client.subscribe(std::move(options), 3'000ms)
      .then([this, weak = std::weak_ptr(alive_)](Result<Subscriber> made) {
        if (weak.expired()) return;
        subscribing_ = false;
        if (!made) {
          if (!made.error().retriable) promises_.broken("no subscription: " + made.error().text());
          return;
        }
        subscriber_ = *made;
        subscribed_ = true;
      });
  if (leaps_subscribed_ || std::exchange(leaps_subscribing_, true)) return;
  SubscribeOptions leaping;
  leaping.topics = {kept_.topic};
  leaping.from = Position::end();
  leaping.credit_records = 20 + below(50);
  leaping.on_notice = [](const SubscriptionNotice&) {};
  leaper_.client.subscribe(std::move(leaping), 3'000ms)
      .then([this, weak = std::weak_ptr(alive_)](Result<Subscriber> made) {
        if (weak.expired()) return;
        leaps_subscribing_ = false;
        if (!made) return;
        leaps_ = *made;
        leaps_subscribed_ = true;
      });
}

void Flow::poll() {
  if (held_.size() >= kMostHeld || std::exchange(polling_, true)) return;
  subscriber_.next(std::chrono::milliseconds(1 + below(200)))
      .then([this, weak = std::weak_ptr(alive_)](Result<Batch> batch) {
        if (weak.expired()) return;
        polling_ = false;
        if (ending_) return;
        if (!batch) return promises_.broken("reading ended: " + batch.error().text());
        take(*batch);
        if (!batch->empty() && random_.one_in(4))
          held_.emplace_back(scheduler_.now() + Millis(below(50)), std::move(*batch));
      });
}

std::int64_t Flow::number_of(const Record& record) {
  const std::string text(record.value.value_or(""));
  const std::size_t colon = text.find(':');
  const std::int64_t number = colon == std::string::npos ? -1 : std::atoll(text.c_str() + colon + 1);
  if (number < 0 || text != message_of(record.partition, number)) {
    promises_.broken(fmt::format("{} {} offset {} is none of the messages: '{}'", record.topic, record.partition,
                                 record.offset, text.substr(0, 80)));
    return -1;
  }
  return number;
}

void Flow::take(const Batch& batch) {
  for (const Record& record : batch)
    if (promises_.kept()) take(record);
}

void Flow::take(const Record& record) {
  Stream& stream = record.topic == kept_.topic ? kept_ : record.topic == loose_.topic ? loose_ : memory_;
  const std::int64_t number = number_of(record);
  std::int64_t& due = stream.read[record.partition];
  std::int64_t& offset = stream.offset[record.partition];
  bool right = record.offset >= offset;
  if (&stream == &kept_) right = number == due && record.offset == due;
  // The node may deliver a message and crash before it acknowledges it. The message is then published again in the next
  // life, whose memory topic is empty.
  const bool new_life = &stream == &memory_ && record.offset / kOffsetsOfALife != offset / kOffsetsOfALife;
  if (!new_life && (memory_in_order_ || &stream != &memory_)) right = right && number >= due;
  if (!right)
    return promises_.broken(fmt::format("{} {}: got {} at offset {} where {} at {} is due", record.topic,
                                        record.partition, number, record.offset, due, offset));
  due = number + 1;
  offset = record.offset + 1;
  ++(&stream == &kept_ ? counts_.received : &stream == &loose_ ? counts_.loose : counts_.in_memory);
  promises_.note(2, static_cast<std::uint64_t>(record.offset));
}

void Flow::told(const SubscriptionNotice& notice) {
  using Kind = SubscriptionNotice::Kind;
  if (notice.kind == Kind::reset) ++counts_.resets;
  const bool memory = notice.partition.topic == memory_.topic;
  if (notice.kind == Kind::gone || notice.kind == Kind::corrupt || (notice.kind == Kind::reset && !memory))
    promises_.broken(fmt::format("{} {}: notice {} from {} to {}: {}", notice.partition.topic,
                                 notice.partition.partition, static_cast<int>(notice.kind), notice.from, notice.to,
                                 notice.why ? notice.why->text() : ""));
}

void Flow::pause_some() {
  const auto ignore = [](const Result<void>&) {};
  if (paused_) {
    subscriber_.resume({{kept_.topic, *std::exchange(paused_, std::nullopt)}}).then(ignore);
  } else {
    paused_ = static_cast<std::int32_t>(below(kPartitions));
    ++counts_.pauses;
    subscriber_.pause({{kept_.topic, *paused_}}).then(ignore);
  }
}

// ---- Seeking ----

void Flow::leap() {
  if (!std::exchange(leaps_polling_, true)) {
    leaps_.next(std::chrono::milliseconds(1 + below(50)))
        .then([this, weak = std::weak_ptr(alive_)](Result<Batch> batch) {
          if (weak.expired()) return;
          leaps_polling_ = false;
          leapt(std::move(batch));
        });
  }
  const auto partition = static_cast<std::int32_t>(below(kPartitions));
  if (leaping_ || kept_.acknowledged[partition] == 0) return;
  leaping_ = true;
  leapt_to_[partition] = -1;  // until the answer, records from the earlier position or none arrive
  const auto to = static_cast<std::int64_t>(below(static_cast<std::uint64_t>(kept_.acknowledged[partition])));
  leaps_.seek({kept_.topic, partition}, Position::offset(to))
      .then([this, weak = std::weak_ptr(alive_), partition, to](const Result<std::int64_t>& sought) {
        if (weak.expired()) return;
        leaping_ = false;
        if (!sought) {
          if (!sought.error().retriable && sought.error().code != ErrorCode::unknown_topic)
            promises_.broken("a seek failed: " + sought.error().text());
          return;
        }
        ++counts_.sought;
        if (*sought != to) promises_.broken(fmt::format("sought {}, and got {}", to, *sought));
        leapt_to_[partition] = to;
      });
}

void Flow::leapt(Result<Batch> batch) {
  if (ending_) return;
  if (!batch) return promises_.broken("leaping ended: " + batch.error().text());
  for (const Record& record : *batch) {
    const std::int64_t number = number_of(record);
    if (number != record.offset)
      return promises_.broken(
          fmt::format("partition {}: at offset {} lies {}", record.partition, record.offset, number));
    std::int64_t& expected = leapt_to_[record.partition];
    if (expected >= 0 && number != expected)
      return promises_.broken(
          fmt::format("partition {}: {} comes behind a seek where {} is due", record.partition, number, expected));
    if (expected >= 0) expected = number + 1;
  }
}

// ---- The end ----

bool Flow::settled() const { return unsettled().empty(); }

std::string Flow::unsettled() const {
  if (topics_made_ < 3) return fmt::format("{} of 3 topics are made", topics_made_);
  if (!subscribed_) return "the subscription does not stand";
  for (const Stream* stream : {&kept_, &loose_, &memory_})
    for (std::int32_t i = 0; i < kPartitions; ++i) {
      if (stream->acknowledged[i] != stream->published[i])
        return fmt::format("{} {}: {} published, {} acknowledged", stream->topic, i, stream->published[i],
                           stream->acknowledged[i]);
      if (stream == &kept_ && paused_ != i && stream->read[i] != stream->published[i])
        return fmt::format("{} {}: {} published, {} read", stream->topic, i, stream->published[i], stream->read[i]);
    }
  return paused_ ? "a partition is paused" : "";
}

void Flow::close() {
  ending_ = true;  // a pending poll may learn of the end only after the close
  held_.clear();
  counts_ = counts();
  for (Stream* stream : {&kept_, &loose_, &memory_}) {
    ++closing_;
    stream->producer.close(5'000ms).then(
        [this, weak = std::weak_ptr(alive_), stream](const Result<CloseReport>& report) {
          if (weak.expired()) return;
          --closing_;
          if (!report || report->undelivered != 0)
            promises_.broken(stream->topic + ": its producer leaves messages undelivered");
        });
  }
  for (Subscriber* subscriber : {&subscriber_, &leaps_}) {
    if (subscriber == &leaps_ && !leaps_subscribed_) continue;
    ++closing_;
    subscriber->close().then([this, weak = std::weak_ptr(alive_)](const Result<void>&) {
      if (!weak.expired()) --closing_;
    });
  }
}

Flow::Counts Flow::counts() const {
  Counts counts = counts_;
  counts.retries = kept_.producer.statistics().retries;
  counts.reconnects = subscribed_ ? subscriber_.statistics().reconnects : 0;
  return counts;
}

}  // namespace sluice::client::sim
