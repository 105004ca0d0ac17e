#include "client/gateway/nats/bus.h"

#include <fmt/format.h>

namespace sluice::gateway::nats {
namespace {

constexpr std::uint8_t kBusVersion = 1;
constexpr Nanos kBeatEvery = Millis(1'000), kLateAfter = Millis(1'500);
constexpr unsigned kMostMissedBeats = 3;
constexpr std::size_t kFullRecordBytes = 96U << 10;
/// All gateways together stay below the topic's size. A reader that has stopped holds a writer up only once.
constexpr std::uint64_t kMostLeadBytes = 2U << 20;
constexpr Nanos kReaderKeepsUpWithin = Millis(500);

}  // namespace

Bus::Bus(Hub& hub, Interests& interests, Arrived arrived)
    : hub_(hub),
      interests_(interests),
      arrived_(std::move(arrived)),
      topic_(hub, [this] { on_second(); }, [this](std::string_view record) { take(record); }) {}

bool Bus::answers(std::uint64_t gateway) const { return hub_.clock.steady() - peers_.at(gateway).heard < kLateAfter; }

// ---- Writing ----

ByteWriter& Bus::add(Item item) {
  if (record_.size() >= kFullRecordBytes) write_record();
  if (record_.size() == 0) {
    record_.le(kBusVersion);
    for (const std::uint64_t number : {id_, position_, messages_}) record_.le(number);
    next_flush_.set({});
  }
  record_.varint32(static_cast<std::uint32_t>(item));
  return record_;
}

void Bus::write_record() {
  if (record_.size() == 0) return;
  if (!has_left_) topic_.send(as_text(record_.span()));
  position_ += record_.size();
  record_ = record_.size() > 2 * kFullRecordBytes ? ByteWriter() : ByteWriter(record_.take());
  is_ahead_ = is_ahead();
}

void Bus::flush() {
  if (std::exchange(owes_beat_, false)) {
    add(Item::beat).varint64(peers_.size());
    for (auto& [gateway, peer] : peers_) {
      peer.told_position = peer.position;
      for (const std::uint64_t number : {gateway, peer.position, std::uint64_t{peer.wants_list}})
        record_.varint64(number);
    }
  }
  write_record();
}

void Bus::beat_soon() {
  owes_beat_ = true;
  next_flush_.set({});
}

void Bus::on_second() {
  next_second_.set(kBeatEvery);
  if (!awaited_beat_) awaited_beat_ = position_;
  beat_soon();
  release_holds();
}

bool Bus::is_ahead() {
  bool waits = false;
  for (auto& [gateway, peer] : peers_) {
    if (position_ <= peer.has_read.value_or(position_) + kMostLeadBytes) continue;
    if (!peer.behind_since) peer.behind_since = hub_.clock.steady();
    waits |= hub_.clock.steady() - *peer.behind_since < kReaderKeepsUpWithin;
  }
  return waits;
}

void Bus::send(const Envelope& envelope, std::span<const Choice> choices) {
  write_envelope(add(Item::message), envelope, choices);
  ++messages_;
}

void Bus::announce(const Interest& interest, const Hold& hold) {
  if (peers_.empty() || !interest.is_announced()) return;
  write_text(add(Item::interest), interest.key);
  record_.varint64(interest.members.size());
  if (hold && (holds_.empty() || holds_.back() != std::pair(position_, hold))) holds_.emplace_back(position_, hold);
  release_holds();
}

void Bus::release_holds() {
  std::uint64_t read_by_all = UINT64_MAX;
  for (const auto& [gateway, peer] : peers_)
    if (answers(gateway)) read_by_all = std::min(read_by_all, peer.has_read.value_or(0));
  while (!holds_.empty() && holds_.front().first < read_by_all) holds_.pop_front();
}

/// A list may be larger than the topic, so it goes out in steps.
void Bus::list_on() {
  if (is_ahead()) return next_listing_.set(Millis(1));
  const Interests::ByKey& own = interests_.of(kHere);
  const std::uint64_t began = position_;
  for (auto next = own.upper_bound(listed_up_to_); next != own.end(); ++next) {
    announce(next->second);
    if (position_ == began) continue;
    listed_up_to_ = next->first;
    return next_listing_.set(Millis(1));
  }
  add(Item::list_ends);
}

void Bus::leave() {
  add(Item::farewell);
  write_record();
  has_left_ = true;
}

// ---- Reading ----

void Bus::take(std::string_view record) {
  ByteReader from(as_bytes(record));
  const auto version = from.le<std::uint8_t>();
  const auto gateway = from.le<std::uint64_t>(), position = from.le<std::uint64_t>(),
             messages = from.le<std::uint64_t>();
  if (from.failed() || version != kBusVersion || gateway == kHere) return hub_.drop("bus");
  if (gateway == id_) return take_own(position);
  if (!peers_.contains(gateway)) {
    // A rolling update has further gateways for a while.
    if (peers_.size() + 1 >= kMostGateways)
      hub_.report_limit(fmt::format("the set has more than {} gateways", kMostGateways));
    if (peers_.size() + 1 >= 2 * kMostGateways) return hub_.drop("bus");
    const Peer* const earlier = former_peers_.find(gateway);
    if (earlier != nullptr && position < earlier->position) return;
    peers_[gateway] = earlier != nullptr ? Peer{earlier->position, earlier->messages} : Peer{position, messages};
    beat_soon();
  }
  Peer& peer = peers_[gateway];
  if (position < peer.position) return;
  if (messages > peer.messages) hub_.drop("bus", messages - peer.messages);
  peer.wants_list |= position > peer.position;
  if (position > peer.position || position + record.size() > peer.told_position + kMostLeadBytes / 4) beat_soon();
  peer.position = position + record.size();
  peer.messages = messages;
  peer.heard = hub_.clock.steady();
  peer.missed_beats = 0;
  while (from.remaining() > 0) {
    const auto item = static_cast<Item>(from.le<std::uint8_t>());
    if (item == Item::farewell) return forget(gateway);
    take_item(item, gateway, peer, from);
  }
}

/// The own beats prove that the bus works. Only then does the silence of another gateway mean its end.
void Bus::take_own(std::uint64_t position) {
  ready_at_ = std::min(ready_at_, hub_.clock.steady() + kBeatEvery);
  if (!awaited_beat_ || position < *awaited_beat_) return;
  awaited_beat_.reset();
  std::vector<std::uint64_t> silent;
  for (auto& [gateway, peer] : peers_)
    if (++peer.missed_beats > kMostMissedBeats) silent.push_back(gateway);
  for (const std::uint64_t gateway : silent) forget(gateway);
}

void Bus::take_item(Item item, std::uint64_t gateway, Peer& peer, ByteReader& from) {
  switch (item) {
    case Item::message:
      ++peer.messages;
      if (const Envelope envelope = read_envelope(from, id_, chosen_); !from.failed()) arrived_(envelope, chosen_);
      return;
    case Item::interest:
      if (Interest* const interest = interests_.get(gateway, read_text(from))) {
        interest->remote_members = from.varint32();
        interest->is_doubted = false;
        if (interest->remote_members == 0) return interests_.erase(*interest);
        return beat_soon();
      }
      return from.fail();
    case Item::list_begins:
      peer.wants_list = false;
      for (auto& [key, interest] : interests_.of(gateway)) interest.is_doubted = true;
      return;
    case Item::list_ends:
      for (auto next = interests_.of(gateway).begin(); !peer.wants_list && next != interests_.of(gateway).end();)
        if (Interest& interest = next++->second; interest.is_doubted) interests_.erase(interest);
      return;
    case Item::beat: return take_beat(peer, from);
    default: return from.fail();
  }
}

void Bus::take_beat(Peer& peer, ByteReader& from) {
  bool is_listed = false;
  for (std::uint32_t left = from.varint32(); left > 0 && !from.failed(); --left) {
    const std::uint64_t gateway = from.varint64(), position = from.varint64(), wants_list = from.varint64();
    if (gateway != id_) continue;
    is_listed = true;
    if (std::exchange(peer.has_read, position) != position) peer.behind_since.reset();
    if (wants_list == 0 || position <= list_position_) continue;  // the last list is still on its way to that gateway
    add(Item::list_begins);
    list_position_ = position_;
    listed_up_to_.clear();
    list_on();
  }
  // That gateway has forgotten this one's interests. It knows of no message that it should have sent, so none is counted.
  if (!is_listed && !from.failed() && std::exchange(peer.has_read, std::nullopt) && !interests_.of(kHere).empty())
    hub_.report({"nats_messages_missed",
                 "subscribers may have missed live messages within the last 5 minutes: another gateway heard nothing "
                 "from this one for over 3 s",
                 "Look at this machine's load, and at its network to the broker", false});
  release_holds();
}

void Bus::forget(std::uint64_t gateway) {
  interests_.forget(gateway);
  former_peers_[gateway] = peers_.extract(gateway).mapped();
  release_holds();
}

}  // namespace sluice::gateway::nats
