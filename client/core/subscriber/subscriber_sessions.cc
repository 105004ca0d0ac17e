#include "client/core/subscriber/subscriber_sessions.h"

#include <algorithm>
#include <utility>

#include "client/core/subscriber/delivery_check.h"

namespace sluice {

using native::FrameKind;
namespace pb = native::pb;

bool SubscriberSessions::ready() const {
  return connected() && std::ranges::all_of(sessions_, [](const Session& one) { return one.connection->ready(); });
}

std::size_t SubscriberSessions::max_header_bytes() const {
  constexpr std::size_t kGroupBytes = 2;
  std::size_t most = SIZE_MAX;
  for (const Session& one : sessions_) most = std::min<std::size_t>(most, one.connection->welcome().max_header_bytes());
  return most - kGroupBytes * leaders_.size();
}

void SubscriberSessions::drop() {
  ++round_;
  subscribed_.Clear();
  early_.clear();
  leaders_.clear();
  unsent_.reset();
  needed_.reset();
  watches_ = false;
  for (const Session& one : std::exchange(sessions_, {})) one.connection->unlisten(one.id);
}

// ---- To the nodes ----

namespace {
/// A window may be as large as its type.
std::int64_t signed_credit(std::uint64_t credit) {
  return static_cast<std::int64_t>(std::min(credit, std::uint64_t{1} << 60));
}
}  // namespace

void SubscriberSessions::Session::grant(const pb::Credit& credit) {
  if (credit.records() == 0 && credit.bytes() == 0) return;
  left_records += signed_credit(credit.records());
  left_bytes += signed_credit(credit.bytes());
  connection->send(FrameKind::credit, id, credit);
}

bool SubscriberSessions::lacks_credit() const {
  return !unsent_ && std::ranges::any_of(std::span(sessions_).subspan(watches_ ? 1 : 0), &Session::lacks_credit);
}

void SubscriberSessions::lend(std::uint64_t records, std::uint64_t bytes) {
  for (Session& one : readers()) {
    pb::Credit loan;
    if (one.left_records <= 0) loan.set_records(records + static_cast<std::uint64_t>(-one.left_records));
    if (one.left_bytes <= 0) loan.set_bytes(bytes + static_cast<std::uint64_t>(-one.left_bytes));
    lent_records_ += loan.records();
    lent_bytes_ += loan.bytes();
    one.used_records -= std::min(one.used_records, loan.records());
    one.used_bytes -= std::min(one.used_bytes, loan.bytes());
    one.grant(loan);
  }
}

std::optional<Error> SubscriberSessions::begin(std::size_t nth, const pb::Subscribe& subscribe) {
  Session& one = sessions_[nth];
  if (auto refused = one.connection->too_large(FrameKind::subscribe, subscribe, {})) return refused;
  one.id = one.connection->new_id();
  one.connection->listen(one.id, [this, events = events_.lock(), nth, round = round_](const native::Frame& frame) {
    if (round == round_) take(nth, frame, *std::shared_ptr(events));
  });
  one.connection->send(FrameKind::subscribe, one.id, subscribe);
  return std::nullopt;
}

std::optional<Error> SubscriberSessions::begin_readers(pb::Subscribe subscribe) {
  sharers_.store(std::max<std::size_t>(readers().size(), 1), std::memory_order_relaxed);
  lent_records_ = lent_bytes_ = 0;
  subscribe.set_credit_records(std::max<std::uint64_t>(subscribe.credit_records() / sharers(), 1));
  subscribe.set_credit_bytes(std::max<std::uint64_t>(subscribe.credit_bytes() / sharers(), 1));
  for (std::size_t nth = watches_ ? 1 : 0; nth < sessions_.size(); ++nth) {
    Session& one = sessions_[nth];
    one.left_records = signed_credit(subscribe.credit_records());
    one.left_bytes = signed_credit(subscribe.credit_bytes());
    *subscribe.mutable_raft_groups() = one.groups;
    if (auto refused = begin(nth, subscribe)) return refused;
  }
  return std::nullopt;
}

/// Credit goes back to the nodes that have used it. The rest is of earlier sessions, and is shared out.
void SubscriberSessions::send(const pb::Credit& credit) {
  if (unsent_) {
    unsent_->set_credit_records(std::max(unsent_->credit_records(), unsent_->credit_records() + credit.records()));
    unsent_->set_credit_bytes(std::max(unsent_->credit_bytes(), unsent_->credit_bytes() + credit.bytes()));
    return;
  }
  const std::span<Session> nodes = readers();
  std::uint64_t records = credit.records(), bytes = credit.bytes();
  const auto take_from = [](std::uint64_t& left, std::uint64_t& used) {
    const std::uint64_t taken = std::min(left, used);
    left -= taken;
    used -= taken;
    return taken;
  };
  take_from(records, lent_records_);
  take_from(bytes, lent_bytes_);
  std::vector<pb::Credit> shares(nodes.size());
  for (std::size_t step = 0; step < nodes.size(); ++step) {
    const std::size_t nth = (repayments_ + step) % nodes.size();
    shares[nth].set_records(take_from(records, nodes[nth].used_records));
    shares[nth].set_bytes(take_from(bytes, nodes[nth].used_bytes));
  }
  ++repayments_;
  for (std::size_t nth = 0; nth < nodes.size(); ++nth) {
    shares[nth].set_records(shares[nth].records() + records / nodes.size());
    shares[nth].set_bytes(shares[nth].bytes() + bytes / nodes.size());
    nodes[nth].grant(shares[nth]);
  }
}

void SubscriberSessions::send(const pb::Seek& seek) {
  for (const auto& part : seek.parts()) {
    pb::Seek own;
    auto& into = *own.add_parts() = part;
    into.set_handle(inner(part.handle()));
    const Session& to = session_of(part.handle());
    to.connection->send(FrameKind::seek, to.id, own);
  }
}

template <class Message>
void SubscriberSessions::send_handles(FrameKind kind, const Message& message) {
  for (const Session& one : sessions_) {
    Message own;
    for (const std::uint32_t handle : message.handles())
      if (&session_of(handle) == &one) own.add_handles(inner(handle));
    if (own.handles_size() != 0) one.connection->send(kind, one.id, own);
  }
}

void SubscriberSessions::send(const pb::Pause& pause) { send_handles(FrameKind::pause, pause); }
void SubscriberSessions::send(const pb::Resume& resume) { send_handles(FrameKind::resume, resume); }

void SubscriberSessions::send(const pb::Claim& claim) {
  pb::Claim own = claim;
  for (auto& part : *own.mutable_parts()) part.set_handle(inner(part.handle()));
  const Session& to = session_of(claim.parts(0).handle());
  to.connection->send(FrameKind::claim, to.id, own);
}

void SubscriberSessions::send(const pb::Unsubscribe& unsubscribe) {
  if (unsent_) events_.reset();  // no reader begins after this
  for (const Session& one : sessions_) {
    pb::Unsubscribe own;
    own.set_comes_back(unsubscribe.comes_back());
    for (const auto& part : unsubscribe.unclaimed())
      if (&session_of(part.handle()) == &one) (*own.add_unclaimed() = part).set_handle(inner(part.handle()));
    if (one.id != 0 && one.connection->ready()) one.connection->send(FrameKind::unsubscribe, one.id, own);
  }
}

// ---- From the nodes ----

void SubscriberSessions::take(std::size_t nth, const native::Frame& frame, Events& events) {
  if (frame.kind == FrameKind::error) {
    pb::Error told;
    if (!parse_header(frame, told)) return;
    sessions_[nth].connection->unlisten(std::exchange(sessions_[nth].id, 0));
    return events.refused(to_public(told), told.topic());
  }
  if (frame.kind == FrameKind::subscribed) return take_subscribed(nth, frame, events);
  if (frame.kind == FrameKind::unsubscribed) {
    sessions_[nth].unsubscribed = true;
    return std::ranges::all_of(sessions_, &Session::unsubscribed) ? events.unsubscribed() : void();
  }
  if (watches_ && nth == 0) return take_groups(frame);
  if (!are_all_subscribed()) return early_.push_back({nth, frame});
  if (frame.kind == FrameKind::deliver) return take_delivery(nth, frame, events);
  if (frame.kind == FrameKind::subscription_event) return take_event(nth, frame, events);
  if (frame.kind == FrameKind::claimed) return events.claimed();
  if (pb::Sought told; frame.kind == FrameKind::sought && parse_header(frame, told)) {
    for (auto& part : *told.mutable_parts()) part.set_handle(outer(nth, part.handle()));
    events.sought(told);
  }
}

void SubscriberSessions::take_subscribed(std::size_t nth, const native::Frame& frame, Events& events) {
  pb::Subscribed told;
  if (!parse_header(frame, told)) return;
  for (const auto& partition : told.partitions())
    (*subscribed_.add_partitions() = partition).set_handle(outer(nth, partition.handle()));
  subscribed_.set_claims(told.claims());
  sessions_[nth].subscribed = true;
  tell_subscribed(events);
}

bool SubscriberSessions::are_all_subscribed() const {
  return !unsent_ && std::ranges::all_of(sessions_, &Session::subscribed);
}

void SubscriberSessions::tell_subscribed(Events& events) {
  if (!are_all_subscribed()) return;
  const std::uint64_t round = round_;
  const auto early = std::exchange(early_, {});
  events.subscribed(std::exchange(subscribed_, {}));
  for (const auto& [from, waiting] : early)
    if (round == round_) take(from, waiting, events);
}

void SubscriberSessions::take_event(std::size_t nth, const native::Frame& frame, Events& events) {
  pb::SubscriptionEvent told;
  if (!parse_header(frame, told)) return;
  for (auto& one : *told.mutable_joined()) one.set_handle(outer(nth, one.handle()));
  for (auto& one : *told.mutable_gone()) one.set_handle(outer(nth, one.handle()));
  for (auto& one : *told.mutable_reset()) one.set_handle(outer(nth, one.handle()));
  for (auto& one : *told.mutable_starts()) one.set_handle(outer(nth, one.handle()));
  events.event(told);
}

void SubscriberSessions::take_delivery(std::size_t nth, const native::Frame& frame, Events& events) {
  pb::Deliver told;
  auto parts = parse_header(frame, told).and_then([&] { return native::read_deliver(frame, told); });
  if (parts)
    for (native::DeliveredPart& part : *parts) {
      part.handle = outer(nth, part.handle);
      const std::uint64_t records = count_records(part.batches.span()).value_or(0);
      sessions_[nth].left_records -= signed_credit(records);
      sessions_[nth].left_bytes -= signed_credit(part.batches.size());
      sessions_[nth].used_records += records;
      sessions_[nth].used_bytes += part.batches.size();
    }
  events.delivered(parts);
}

}  // namespace sluice
