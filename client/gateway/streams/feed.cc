#include "client/gateway/streams/feed.h"

namespace sluice::gateway {

Feed::Feed(const Context& context, std::string topic, const std::size_t& most_bytes)
    : context_(context),
      topic_(std::move(topic)),
      most_bytes_(most_bytes),
      problem_(context.problems, topic_),
      next_survey_(context.clock, [this] { survey(); }),
      next_turn_(context.clock, [this] { give_turns(); }),
      is_sound_(context.clock, [this] { problem_.clear(); }) {
  survey();
}

StreamPosition Feed::end() const {
  StreamPosition position{bounds_.id, bounds_.end};
  ring_->move_to_head(position.offsets);
  return position;
}

void Feed::survey() {
  survey_.emplace(context_, topic_, context_.clock.wall() - std::chrono::minutes(1),
                  [this](Result<TopicBounds> bounds) { on_survey(std::move(bounds)); });
}

void Feed::on_survey(Result<TopicBounds> bounds) {
  constexpr std::size_t kLeastEventBytes = 256;
  if (!bounds) return restart(bounds.error());
  bounds_ = std::move(*bounds);
  // The streams of a stopped gateway resume here, so the first ring begins a minute back. A later one would meet its hole again.
  const auto most_back =
      static_cast<std::int64_t>(epoch_++ == 0 ? most_bytes_ / kLeastEventBytes / bounds_.end.size() : 0);
  Offsets start = bounds_.at_time;
  for (std::size_t nth = 0; nth < start.size(); ++nth) start[nth] = std::max(start[nth], bounds_.end[nth] - most_back);
  ring_.emplace(start);
  reader_.emplace(context_, context_.clients.reading, reading_from(topic_, start),
                  TopicReader::Events{[this](const std::vector<Batch>& batches) { on_batches(batches); },
                                      [this](const Error& why) { restart(why); }});
  is_sound_.set(std::chrono::seconds(1));  // the broker may still refuse the subscription
  wake_all();
}

void Feed::restart(const Error& why) {
  const bool is_hole = why.code == ErrorCode::offset_out_of_range;
  if (!is_hole) problem_.raise("the gateway can't stream the topic " + topic_, why);
  next_survey_.set(is_hole                               ? Millis(100)
                   : why.code == ErrorCode::unauthorized ? kAskAgainAfter
                                                         : std::chrono::seconds(1));
  is_sound_.clear();
  wake_all();
  ring_.reset();
  reader_.reset();
  survey_.reset();
}

void Feed::on_batches(const std::vector<Batch>& batches) {
  for (const Batch& batch : batches) {
    if (!batch.empty()) wake_key({});
    for (const Record& record : batch)
      if (record.key && waiting_.size() > 0) wake_key(*record.key);
    const Batch::Extent extent = *batch.extent();
    const auto partition = static_cast<std::size_t>(extent.partition);
    const bool is_new = partition >= bounds_.end.size() || extent.from >= bounds_.end[partition];
    if (!ring_->append(extent, batch.records(), is_new ? context_.clock.wall().count() : 0))
      return restart({ErrorCode::offset_out_of_range});
  }
  give_turns();
}

void Feed::wake(Roster<Follower>& followers) {
  for (Follower& follower : followers) follower.wake();
  woken_.splice(woken_.end(), followers);
}

void Feed::wake_key(std::string_view key) {
  if (const auto followers = waiting_.find(std::string(key))) wake(*followers);
}

void Feed::wake_all() {
  waiting_.for_each([this](Roster<Follower>& followers) { wake(followers); });
  next_turn_.set({});
}

/// Each stream costs a system call, so other calls get their turn in between.
void Feed::give_turns() {
  constexpr int kStreamsOfATurn = 128;
  for (int nth = 0; nth < kStreamsOfATurn && !woken_.empty(); ++nth) {
    Follower& follower = woken_.front();
    woken_.pop_front();
    follower.advance();
  }
  if (!woken_.empty()) return next_turn_.set({});
  trim();
  if (reader_) reader_->read_on();
}

void Feed::trim() {
  // Streams resume within moments. Without this limit, the ring of a slow topic would grow for hours.
  constexpr Millis kKeptFor = std::chrono::minutes(10);
  if (ring_) ring_->trim(most_bytes_, (context_.clock.wall() - kKeptFor).count());
}

}  // namespace sluice::gateway
