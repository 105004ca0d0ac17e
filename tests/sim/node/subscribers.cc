#include "tests/sim/node/subscribers.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "tests/broker/caller.h"

namespace sluice::broker::sim {
namespace {
constexpr std::size_t kSubscribers = 3;
constexpr Nanos kSubscriberStep = std::chrono::milliseconds(3);
constexpr Nanos kSubscriberSettle = std::chrono::milliseconds(5);
constexpr std::int64_t kEndless = std::int64_t{1} << 40;
}  // namespace

/// A client with at most one subscription.
class Subscribers::Subscriber final : public SubscriptionSink {
 public:
  struct Place {
    PartitionId id;
    Offset next{-1};  ///< -1: not known yet
    std::uint32_t generation = 0;
    bool seeking = false;
    bool adrift = false;  ///< a SEEK failed: the position is unknown until the next one succeeds
    bool paused = false;
  };
  Subscriber(Subscribers& all, std::size_t nth) : all_(all), nth_(nth) {}

  std::unique_ptr<Subscription> subscription;
  bool asking = false;
  std::int64_t records = 0, bytes = 0;  ///< credit
  std::size_t room_left = 0;
  bool blocked = false;                      ///< the node learned that there is no room
  std::map<std::uint32_t, Place> places;     ///< by handle
  std::map<PartitionId, Offset> remembered;  ///< positions that are kept over the lives of the node
  std::set<PartitionId> lost;                ///< partitions that failed in this life
  /// Positions that were beyond the end when they were sought. The end may have passed them before the reset arrives.
  std::set<std::pair<PartitionId, std::int64_t>> sought_ahead;

  void begin(SubscribeResult result) {
    for (const SubscribedPartition& partition : result.partitions) join(partition);
    subscription = std::move(result.subscription);
    subscription->start(*this);
  }
  void forget() {
    for (const auto& [handle, place] : places)
      if (place.next.value >= 0) remembered[place.id] = place.next;
    places.clear();
    subscription.reset();
  }
  void give(std::int64_t more_records, std::int64_t more_bytes) {
    records += more_records;
    bytes += more_bytes;
    subscription->add_credit(more_records, more_bytes);
  }
  void make_room(std::size_t size) {
    room_left = size;
    if (std::exchange(blocked, false) && subscription) subscription->room_grew();
  }

  // SubscriptionSink
  std::size_t room() override {
    blocked = blocked || room_left == 0;
    return room_left;
  }
  void deliver(Delivery delivery) override {
    ++all_.deliveries_;
    Place* const place = find(delivery.handle, "a delivery");
    if (place == nullptr) return;
    if (room_left == 0) return violate("a delivery came where there was no room");
    for (const SharedBytes& batch : delivery.batches) {
      if (records <= 0 || bytes <= 0)
        return violate(fmt::format("a batch came with {} records and {} bytes of credit left", records, bytes));
      const auto header = parse_batch_header(batch);
      if (!header) return violate("a batch was delivered that has no header");
      records -= header->record_count;
      bytes -= static_cast<std::int64_t>(batch.size());
    }
    room_left -= std::min(room_left, delivery.bytes);
    if (delivery.generation > place->generation) return violate("a generation came that was not asked for");
    if (delivery.generation < place->generation) {
      if (!place->seeking) violate("an older generation came behind its SOUGHT");
      return;
    }
    if (place->seeking) return violate("a generation came before its SOUGHT");
    if (place->adrift) return violate("a delivery came behind a SEEK that failed");
    PartitionModel& model = *all_.history_.find(place->id);
    FetchPartResult as_fetched;
    as_fetched.high_watermark = delivery.high_watermark;
    as_fetched.batches = std::move(delivery.batches);
    const auto first = parse_batch_header(as_fetched.batches.front());
    if (first && first->base_offset != delivery.base_offset) violate("a delivery begins elsewhere than it says");
    const auto last = parse_batch_header(as_fetched.batches.back());
    // The batch's high watermark dates from the time of the read, so it is not compared with later ends.
    place->next = all_.history_.fetched(model, place->next, 0, as_fetched);
    if (model.damaged && last) place->next = last->next_offset();  // the client skips damaged batches
  }
  void joined(SubscribedPartition partition) override {
    ++all_.joins_;
    join(partition);
  }
  void gone(std::uint32_t handle, const Error& why) override {
    Place* const place = find(handle, "an end");
    if (place == nullptr) return;
    all_.may_fail(place->id, "", why);
    if (why.code != Errc::unknown_topic) lost.insert(place->id);
    if (place->next.value >= 0) remembered[place->id] = place->next;
    places.erase(handle);
  }
  void reset(std::uint32_t handle, Offset from, Offset to, const std::optional<Error>& why) override {
    ++all_.resets_;
    Place* const place = find(handle, "a reset");
    if (place == nullptr) return;
    if (from != place->next)
      return violate(
          fmt::format("a reset of {} from {} came, where {} was due", place->id.text(), from.value, place->next.value));
    if (why && why->code == Errc::offset_out_of_range) {
      PartitionModel& model = *all_.history_.find(place->id);
      // A reset may go forwards past deleted records. It may go
      // back only from an offset beyond every end that was seen.
      const std::int64_t start = all_.life_->start_now(place->id);
      if (to > from ? to.value > start : from.value <= model.end && !sought_ahead.contains({place->id, from.value}))
        violate(fmt::format("a position of {} was moved from {} to {}; it starts at {} and had an end of {}",
                            place->id.text(), from.value, to.value, start, model.end));
    } else if (why || from.value >= 0) {
      violate("a reset without a reason");
    }
    place->next = to;
  }
  void sought(std::vector<SeekResult> results) override {
    for (const SeekResult& result : results) {
      const auto found = places.find(result.handle);
      if (found == places.end()) continue;  // the partition has left in the meantime
      Place& place = found->second;
      if (result.generation < place.generation) continue;  // a newer SEEK has replaced this one
      place.seeking = place.adrift = false;
      if (!result.error) {
        place.next = result.offset;
      } else {
        all_.may_fail(place.id, "", *result.error);
        place.adrift = true;
      }
    }
  }

  void act() {
    Subscription& now = *subscription;
    for (auto& [handle, place] : places)
      if (place.adrift && !place.seeking) seek(now, handle, place, {StartAt::offset, place.next.value});
    if (all_.winding_down_) {
      if (records < kEndless / 2 || bytes < kEndless / 2) give(kEndless, kEndless);
      std::vector<std::uint32_t> paused;
      for (auto& [handle, place] : places)
        if (std::exchange(place.paused, false)) paused.push_back(handle);
      now.resume(paused);
      return make_room(100U << 20);
    }
    SeededRandom& random = all_.random_;
    if (random.one_in(2))
      give(static_cast<std::int64_t>(random.below(30)), static_cast<std::int64_t>(random.below(20'000)));
    make_room(random.one_in(4) ? 0 : 1 + random.below(60'000));
    if (random.one_in(150)) {
      forget();
      records = bytes = 0;
      return;
    }
    if (places.empty()) return;
    auto at = places.begin();
    std::advance(at, random.below(places.size()));
    auto& [handle, place] = *at;
    if (random.one_in(6)) {
      place.paused = !place.paused;
      place.paused ? now.pause({&handle, 1}) : now.resume({&handle, 1});
    } else if (random.one_in(8)) {
      const PartitionModel* const model = all_.history_.find(place.id);
      if (model == nullptr) return;
      StartPosition to{static_cast<StartAt>(random.below(3)), 0};
      if (to.at == StartAt::offset)
        to.value = static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(model->end) + 3));
      if (to.value > model->end) sought_ahead.emplace(place.id, to.value);
      seek(now, handle, place, to);
    }
  }
  std::string text() const { return fmt::format("subscriber {}", nth_); }
  void violate(const std::string& what) { all_.history_.violate(text() + ": " + what); }

 private:
  void seek(Subscription& now, std::uint32_t handle, Place& place, StartPosition to) {
    ++all_.seeks_;
    place.seeking = true;
    now.seek({{handle, to, ++place.generation}});
  }
  void join(const SubscribedPartition& partition) {
    const PartitionId id{partition.topic_id, partition.partition};
    if (places.contains(partition.handle)) return violate("a handle was given twice");
    for (const auto& [handle, place] : places)
      if (place.id == id) return violate(fmt::format("{} joined twice", id.text()));
    places[partition.handle] = {id, partition.offset};
  }
  Place* find(std::uint32_t handle, const char* what) {
    const auto found = places.find(handle);
    if (found != places.end() && all_.history_.find(found->second.id) != nullptr) return &found->second;
    if (found == places.end()) violate(fmt::format("{} of handle {}, which is not there", what, handle));
    return nullptr;  // the partition joined and left before the client saw it
  }

  Subscribers& all_;
  const std::size_t nth_;
};

Subscribers::Subscribers(SimScheduler& scheduler, History& history, std::uint64_t seed)
    : scheduler_(scheduler), history_(history), random_(seed) {
  for (std::size_t nth = 0; nth < kSubscribers; ++nth) subscribers_.push_back(std::make_unique<Subscriber>(*this, nth));
}
Subscribers::~Subscribers() = default;

template <class F>
void Subscribers::after(Nanos delay, F run) {
  scheduler_.schedule_after(delay, 0, [this, life = life_number_, run = std::move(run)]() mutable {
    if (life == life_number_ && up() && history_.violation().empty()) run();
  });
}

void Subscribers::node_up(NodeLife& life) {
  life_ = &life;
  ++life_number_;
  io_errors_ = false;
  for (const auto& subscriber : subscribers_) {
    subscriber->lost.clear();
    after(kSubscriberSettle + kSubscriberStep * static_cast<std::int64_t>(random_.below(3)),
          [this, &one = *subscriber] { step(one); });
  }
}

void Subscribers::node_down() {
  life_ = nullptr;
  ++life_number_;
  for (const auto& subscriber : subscribers_) {
    subscriber->asking = false;
    subscriber->forget();
    subscriber->records = subscriber->bytes = 0;
  }
}

void Subscribers::wind_down() { winding_down_ = true; }

void Subscribers::may_fail(const PartitionId& id, const std::string&, const Error& error) {
  const PartitionModel* const model = history_.find(id);
  const bool lost = error.code == Errc::unknown_topic || error.code == Errc::unknown_topic_id;
  const bool gone = model == nullptr || model->topic->phase != TopicModel::Phase::live;
  const bool rotten = error.code == Errc::io_error || error.code == Errc::corrupt || error.code == Errc::malformed ||
                      error.code == Errc::internal || error.code == Errc::not_found;
  if ((lost && !gone) || (rotten && !gone && !model->damaged && !io_errors_ && !life_->fatal()))
    history_.violate(
        fmt::format("a subscription to {} was told {}: {}", id.text(), errc_name(error.code), error.message));
}

void Subscribers::step(Subscriber& subscriber) {
  after(kSubscriberStep + std::chrono::microseconds(random_.below(6'000)), [this, &subscriber] { step(subscriber); });
  if (subscriber.subscription) return subscriber.act();
  if (!subscriber.asking) subscribe(subscriber);
}

void Subscribers::subscribe(Subscriber& subscriber) {
  SubscribeRequest request;
  request.patterns.push_back(*TopicPattern::parse("*"));
  request.from.at = StartAt::start;
  request.max_deliver_bytes = 1 + random_.below(1U << (10 + random_.below(10)));
  subscriber.records = request.credit_records = static_cast<std::int64_t>(random_.below(20));
  subscriber.bytes = request.credit_bytes = static_cast<std::int64_t>(random_.below(20'000));
  for (const auto& [id, next] : subscriber.remembered) {
    const PartitionModel* const model = history_.find(id);
    if (model == nullptr || model->topic->phase != TopicModel::Phase::live) continue;
    request.partitions.push_back({{"", id.topic}, id.index, {StartAt::offset, next.value}});
  }
  subscriber.asking = true;
  const auto shard = static_cast<std::uint32_t>(random_.below(life_->shard_count()));
  life_->api(shard).subscribe(kSomebody, std::move(request),
                              [this, life = life_number_, &subscriber](Result<SubscribeResult> result) {
                                if (life != life_number_) return;
                                subscriber.asking = false;
                                if (result) return subscriber.begin(std::move(*result));
                                subscriber.remembered.clear();  // one of the topics may just have been deleted
                                subscriber.records = subscriber.bytes = 0;
                              });
}

bool Subscribers::settled(std::string& why) const {
  for (const auto& subscriber : subscribers_) {
    for (TopicModel* const topic : history_.live_topics()) {
      for (std::int32_t index = 0; index < topic->partitions; ++index) {
        const PartitionModel& model = history_.partition(*topic, index);
        if (model.damaged || subscriber->lost.contains(model.id)) continue;
        const auto place =
            std::ranges::find_if(subscriber->places, [&](const auto& p) { return p.second.id == model.id; });
        if (place != subscriber->places.end() && place->second.next.value >= model.kept_end) continue;
        why = fmt::format("{} has {} of {} up to {}, and {} was kept", subscriber->text(), model.id.text(), topic->name,
                          place == subscriber->places.end() ? -2 : place->second.next.value, model.kept_end);
        return false;
      }
    }
  }
  return true;
}

}  // namespace sluice::broker::sim
