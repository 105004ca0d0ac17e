#include "client/gateway/streams/event_stream.h"

#include "protocol/transport/web/wire.h"

namespace sluice::gateway {
namespace {

constexpr Nanos kBeatEvery = std::chrono::seconds(15);
/// A leader that is cut off names no ends by then, whatever the election timeout is.
constexpr Nanos kSecondLookAfter = std::chrono::seconds(3);
constexpr Millis kUsualReplay = std::chrono::hours(1);

bool is_anywhere_before(const Offsets& position, const Offsets& other) {
  for (std::size_t nth = 0; nth < other.size(); ++nth)
    if ((nth < position.size() ? position[nth] : 0) < other[nth]) return true;
  return false;
}

/// Returns the reason why a stream can't resume at this position; empty: it can.
std::string_view gap_at(const StreamPosition& position, const TopicBounds& bounds, const Ring* ring) {
  if (position.topic_id != bounds.id) return "other_topic";
  // The bounds may come from a node that is cut off, or from before the topic grew.
  const bool was_read = ring != nullptr && !ring->is_ahead(position.offsets);
  if (!was_read && (position.offsets.size() > bounds.end.size() || is_anywhere_before(bounds.end, position.offsets)))
    return "beyond_end";
  return is_anywhere_before(position.offsets, bounds.start) ? "deleted" : "";
}

}  // namespace

EventStream::EventStream(Visit& visit, Feed& feed, CatchUpQueue& queue)
    : visit_(visit),
      feed_(feed),
      queue_(queue),
      key_(visit.key.value_or("")),
      waiting_(feed.waiting_for(key_)),
      epoch_(feed.epoch()),
      next_beat_(visit.desk.context.clock, [this] { beat(); }),
      second_look_(visit.desk.context.clock, [this] { advance(); }) {}

void EventStream::start(std::string_view id, Millis since) {
  if (auto given = StreamPosition::parse(id)) {
    position_ = std::move(*given);
  } else if (!id.empty()) {
    gap_ = "bad_id";
  } else if (since > Millis(0) || feed_.ring() == nullptr) {
    since_ = std::max(visit_.desk.context.clock.wall() - since, oldest_time());
  } else {
    position_ = feed_.end();
    is_checked_ = true;
  }
  visit_.last_until([this](Ending why) { end(why); });
  next_beat_.set(kBeatEvery);
  advance();
  // A client without a position could not resume, so its stream opens only with the first id.
  if (!position_.offsets.empty() && !visit_.is_answered()) send({});
}

WallTime EventStream::oldest_time() const {
  const Millis replay(visit_.route->given.replay_ms);
  return visit_.desk.context.clock.wall() - (replay == Millis(0) ? kUsualReplay : replay);
}

void EventStream::wake() {
  if (std::exchange(is_at_head_, false)) feed_.ring()->move_to_head(position_.offsets);
}

void EventStream::advance() {
  wake();
  unlink();
  while (!is_stopped_ && !visit_.is_revoked() && !second_look_.is_set()) {
    if (visit_.exchange.is_full()) return visit_.exchange.when_drained([this] { advance(); });
    if (feed_.ring() == nullptr) {
      catch_up_.reset();
      return feed_.is_refused() && !visit_.is_answered() ? end(Ending::reconnect) : waiting_->push_back(*this);
    }
    check_position();
    if (!gap_.empty()) {
      send_gap();
    } else if (is_checked_ && !std::exchange(is_told_, true)) {
      send_notice({}, {});
    } else if (!needs_catch_up()) {
      catch_up_.reset();
      if (send_events(*feed_.ring())) continue;
      is_at_head_ = !begun_;
      return waiting_->push_back(*this);
    } else if (!catch_up_) {
      return queue_.add(*this);
    } else if (catch_up_->ring() == nullptr) {
      return;
    } else if (!send_events(*catch_up_->ring()) && needs_catch_up()) {
      return catch_up_->read_on();
    }
  }
}

void EventStream::check_position() {
  if (std::exchange(epoch_, feed_.epoch()) != feed_.epoch()) {
    is_checked_ = false;
    catch_up_.reset();
  }
  if (is_checked_ || since_ || doubted_ || !gap_.empty()) return;
  const Ring& ring = *feed_.ring();
  Offsets& offsets = position_.offsets;
  if (position_.topic_id != feed_.bounds().id) {
    gap_ = "other_topic";
  } else if (is_anywhere_before(offsets, feed_.bounds().start) && !ring.is_ahead(offsets)) {
    gap_ = "deleted";
  } else if (!ring.is_behind_tail(offsets) && !ring.is_ahead(offsets)) {
    is_checked_ = true;
    if (is_told_) return;
    Offsets probe = offsets;
    ring.next(probe, {});
    for (std::size_t nth = 0; nth < probe.size(); ++nth)
      if (const Event* next = ring.next_in(nth, probe[nth], {});
          next != nullptr && next->time_ms < oldest_time().count())
        gap_ = "too_old";
  }
}

/// An id may lie before the replay's start with only markers of transactions between. So only a record proves its age.
bool EventStream::meets_old_record(const Ring& ring) const {
  for (std::size_t nth = 0; nth < replay_start_.size(); ++nth) {
    std::int64_t offset = nth < position_.offsets.size() ? position_.offsets[nth] : 0;
    if (offset < replay_start_[nth] && ring.next_in(nth, offset, {}) != nullptr && offset < replay_start_[nth])
      return true;
  }
  return false;
}

void EventStream::begin_catch_up() {
  catch_up_ = std::make_unique<CatchUp>(queue_, feed_.topic(), since_.value_or(oldest_time()),
                                        static_cast<CatchUp::Events&>(*this));
}

void EventStream::on_bounds(const TopicBounds& bounds) {
  if (feed_.ring() != nullptr && bounds.id != feed_.bounds().id) feed_.restart({ErrorCode::offset_out_of_range});
  if (std::exchange(since_, std::nullopt)) position_ = {bounds.id, bounds.at_time};
  gap_ = gap_at(position_, bounds, feed_.ring());
  if (gap_ == "beyond_end" && !doubted_) {
    doubted_ = bounds.leaders;
    gap_ = {};
    is_checked_ = false;
    second_look_.set(kSecondLookAfter);
    return catch_up_.reset();
  }
  // Leaders that have stayed were right, even if new records have reached the position since.
  if (std::exchange(doubted_, std::nullopt) == bounds.leaders && gap_.empty()) gap_ = "beyond_end";
  if (!is_told_ && is_anywhere_before(position_.offsets, bounds.at_time)) replay_start_ = bounds.at_time;
  is_checked_ = true;
  if (gap_.empty() && feed_.ring() != nullptr && needs_catch_up())
    catch_up_->read(position_.offsets, begun_ ? std::optional(begun_->partition) : std::nullopt);
  else
    catch_up_.reset();
  advance();
}

void EventStream::on_hole() {
  gap_ = "deleted";
  on_give_way();
}

void EventStream::on_give_way() {
  catch_up_.reset();
  advance();
}

bool EventStream::send_events(const Ring& ring) {
  if (meets_old_record(ring)) {
    gap_ = "too_old";
    return true;
  }
  Offsets& offsets = position_.offsets;
  std::string text;
  const Event* event = nullptr;
  if (begun_) {
    std::int64_t found_at = offsets[begun_->partition];
    event = ring.next_in(begun_->partition, found_at, key_);
    if (found_at != offsets[begun_->partition] || (event != nullptr && event->lines.size() <= begun_->sent_bytes)) {
      gap_ = "deleted";
      return true;
    }
  } else {
    event = ring.next(offsets, key_);
  }
  for (; event != nullptr && text.size() < web::kFullBytes; event = ring.next(offsets, key_)) {
    const std::size_t before = begun_ ? begun_->sent_bytes : 0,
                      size = std::min(event->lines.size() - before, web::kFullBytes);
    if (text.empty()) text.reserve(2 * size + 128);
    text.append(event->lines, before, size);
    if (before + size < event->lines.size()) {
      begun_ = {event->partition, before + size};
      break;
    }
    ++offsets[event->partition];
    position_.end_event(text);
    if (std::exchange(begun_, std::nullopt) && catch_up_ && catch_up_->reads_one_partition()) {
      catch_up_.reset();
      break;
    }
  }
  if (!text.empty()) send(text);
  return event != nullptr;
}

void EventStream::send(std::string_view text, bool last) {
  if (!visit_.is_answered())
    visit_.answer(200,
                  {{"Content-Type", "text/event-stream"},
                   {"Cache-Control", "no-cache, no-store, no-transform"},
                   {"X-Accel-Buffering", "no"}},
                  std::nullopt);
  visit_.write(text, last);
}

void EventStream::send_notice(std::string_view name, std::string_view data, bool last) {
  std::string text;
  if (!name.empty()) text.append("event: ").append(name).append("\ndata: ").append(data).push_back('\n');
  position_.end_event(text);
  send(text, last);
}

void EventStream::send_gap() {
  if (begun_) return end(Ending::reconnect);  // the client drops the half event, and comes back with its id
  catch_up_.reset();
  since_.reset();
  doubted_.reset();
  replay_start_.clear();
  const StreamPosition before = std::exchange(position_, feed_.end());
  // A real position may be ahead of this gateway in another partition, and must not go back there.
  if ((gap_ == "deleted" || gap_ == "too_old") && before.topic_id == position_.topic_id) {
    Offsets& offsets = position_.offsets;
    offsets.resize(std::max(offsets.size(), before.offsets.size()));
    std::ranges::transform(before.offsets, offsets, offsets.begin(), std::ranges::max);
  }
  is_checked_ = is_told_ = true;
  send_notice("gap", std::exchange(gap_, {}));
}

void EventStream::beat() {
  if (position_.offsets.empty()) return end(Ending::reconnect);
  next_beat_.set(kBeatEvery);
  if (is_at_head_) feed_.ring()->move_to_head(position_.offsets);
  if (!begun_ && !visit_.exchange.is_full()) send_notice({}, {});
}

void EventStream::end(Ending why) {
  if (is_stopped_) return;
  stop();
  visit_.has_met_outage = why == Ending::reconnect;
  if (!visit_.is_answered())
    return visit_.refuse(why == Ending::reconnect ? refusals::kUnavailable : refusals::kLoginRequired,
                         "the stream ended before the gateway could read its topic");
  if (begun_) return visit_.exchange.abort();
  send_notice(why == Ending::reconnect ? "" : "login", why == Ending::revoked ? "revoked" : "expired", true);
}

void EventStream::stop() {
  is_stopped_ = true;
  wake();
  unlink();
  catch_up_.reset();
  next_beat_.clear();
}

}  // namespace sluice::gateway
