// See queue_group_claims.h.
#include "client/core/subscriber/queue_group_claims.h"

#include <algorithm>
#include <span>

#include "protocol/native/values.h"

namespace sluice {

namespace pb = native::pb;

namespace {
constexpr std::size_t kMostAtOnce = 64;  ///< deliveries
constexpr std::size_t kLookedAt = 256;   ///< deliveries in the queue
constexpr Nanos kAtOnce = std::chrono::milliseconds(1);
/// Of a position in SUBSCRIBE, and of each of its ranges, at most.
constexpr std::size_t kPositionBytes = 56, kRangeBytes = 24;

/// Returns a delivery without bytes or credit, which has the offsets of the slice.
Inbox::Delivered ranges_of(const Inbox::Slice& slice) {
  Inbox::Delivered rest;
  rest.part = slice.part();
  rest.handle = slice.of->delivered.handle;
  // The records are in the order of the claimed ranges. A range may have offsets without a record.
  std::span<const Record> records = slice.records;
  for (const DeliveryCheck::Range& claimed : slice.of->delivered.ranges) {
    const auto outside = std::ranges::find_if(
        records, [&](const Record& record) { return record.offset < claimed.from || record.offset >= claimed.to; });
    if (outside != records.begin()) rest.ranges.push_back({records.front().offset, std::prev(outside)->offset + 1});
    records = {outside, records.end()};
  }
  return rest;
}
}  // namespace

std::uint64_t QueueGroupClaims::member() {
  while (member_ == 0) member_ = core_.runtime->random().next();
  return member_;
}

void QueueGroupClaims::subscribed(bool node_takes_claims) {
  owes_claimed_ = false;
  claims_out_ = 0;
  const MutexLock lock(inbox_.mutex);
  claims_ = node_takes_claims;
  claim_posted_ = false;
}

bool QueueGroupClaims::under_way() const {
  return claims_ && (!claiming_.empty() || (!inbox_.to_claim.empty() && !inbox_.to_claim.back().ours));
}

void QueueGroupClaims::post_claim() {
  if (claiming_.empty() && !std::exchange(claim_posted_, true))
    core_.post([self = inbox_.share(this)] { self->claim(); });
}

/// Somebody waits for records: claims the next ones, unless some are ready or being claimed.
void QueueGroupClaims::claim() {
  if (!active()) return;
  pb::Claim claim;
  {
    const MutexLock lock(inbox_.mutex);
    claim_posted_ = false;
    if (inbox_.ended || !owner_.is_subscribed() || !claiming_.empty()) return;
    if (inbox_.to_claim.empty() || inbox_.to_claim.front().ours) return;
    const bool at_once = core_.runtime->clock().steady() - claimed_at_ < kAtOnce;
    claim_at_once_ = at_once ? std::min(2 * claim_at_once_, kMostAtOnce) : 1;
    // Jobs behind one that fails stay unclaimed, so that a crash does not lose them.
    const auto first = std::ranges::find_if(
        inbox_.to_claim, [](const Delivered& one) REQUIRES(&Inbox::mutex) { return !one.part->rests; });
    if (first == inbox_.to_claim.end()) return;
    const PartPtr part = first->part;
    const auto begin = static_cast<std::size_t>(first - inbox_.to_claim.begin());
    for (std::size_t at = begin;
         at < inbox_.to_claim.size() && at < begin + kLookedAt && claiming_.size() < claim_at_once_;) {
      const auto next = inbox_.to_claim.begin() + static_cast<std::ptrdiff_t>(at);
      if (next->part != part) {
        ++at;
        continue;
      }
      for (const DeliveryCheck::Range& range : next->ranges) {
        auto* into = claim.add_parts();
        into->set_handle(next->handle);
        into->set_from(range.from);
        into->set_to(range.to);
      }
      claiming_.push_back(std::move(*next));
      inbox_.to_claim.erase(next);
    }
  }
  ++claims_out_;
  owner_.send_claim(claim);
}

/// CLAIMED came: the claimed deliveries are handed on as one batch.
bool QueueGroupClaims::claimed() {
  if (claims_out_ == 0) return false;
  --claims_out_;
  if (claims_out_ > 0) return false;
  {
    const MutexLock lock(inbox_.mutex);
    if (claiming_.empty()) return false;
    Delivered all = std::move(claiming_.front());
    for (Delivered& one : std::span(claiming_).subspan(1)) {
      all.records += one.records;
      all.high_watermark = std::max(all.high_watermark, one.high_watermark);
      all.ranges.insert(all.ranges.end(), one.ranges.begin(), one.ranges.end());
      all.more.push_back(std::move(one.batches));
    }
    claiming_.clear();
    all.ours = true;
    inbox_.to_claim.push_front(std::move(all));
    claimed_at_ = core_.runtime->clock().steady();
    inbox_.changed.notify_all();
  }
  return true;
}

/// Damaged where it is kept: no member could read it, so it is not given back.
void QueueGroupClaims::claim_corrupt(const Part& part, DeliveryCheck::Range range) {
  pb::Claim claim;
  auto* into = claim.add_parts();
  into->set_handle(part.handle);
  into->set_from(range.from);
  into->set_to(range.to);
  ++claims_out_;
  owner_.send_claim(claim);
}

/// The subscription at the node ends. Records that are not claimed go back to the group. `also_claimed` is the message
/// that ends it: it names the records that were claimed and not polled, and they go back too. nullptr: the connection
/// is gone. Then confirmed records stay to be polled, and the next SUBSCRIBE names the others.
bool QueueGroupClaims::give_back(pb::Unsubscribe* also_claimed) {
  std::uint64_t records = 0, bytes = 0;
  const auto let_go = [&](const Delivered& one, bool claimed) {
    records += one.records;
    bytes += one.batches.size();
    for (const SharedBytes& more : one.more) bytes += more.size();
    one.part->unclaimed.insert(one.part->unclaimed.end(), one.ranges.begin(), one.ranges.end());
    owes_claimed_ |= claimed;
    if (also_claimed == nullptr || !claimed) return;
    for (const DeliveryCheck::Range& range : one.ranges) {
      auto* into = also_claimed->add_unclaimed();
      into->set_handle(one.handle);
      into->set_from(range.from);
      into->set_to(range.to);
    }
  };
  {
    const MutexLock lock(inbox_.mutex);
    if (!claims_) return false;
    for (const Delivered& one : claiming_) let_go(one, true);
    claiming_.clear();
    std::erase_if(inbox_.to_claim, [&](const Delivered& one) {
      if (one.ours && also_claimed == nullptr) return false;
      let_go(one, one.ours);
      return true;
    });
    if (also_claimed != nullptr)
      for (Inbox::Lane& lane : inbox_.lanes)
        for (const Inbox::Slice& slice : std::exchange(lane.opened, {})) {
          let_go(ranges_of(slice), true);
          inbox_.owe(slice.credit_records, slice.credit_bytes);
        }
    inbox_.changed.notify_all();
  }
  inbox_.release(records, bytes);
  return true;
}

/// The group gives out what members gave back before anything new. So once something new comes, nothing is left of what
/// this member gave back.
void QueueGroupClaims::came_again(Part& part, DeliveryCheck::Range range) {
  if (part.unclaimed.empty()) return;
  std::vector<DeliveryCheck::Range> left;
  if (range.from < part.fetched)
    for (const DeliveryCheck::Range& one : part.unclaimed) {
      if (one.from < range.from) left.push_back({one.from, std::min(one.to, range.from)});
      if (one.to > range.to) left.push_back({std::max(one.from, range.to), one.to});
    }
  part.unclaimed = std::move(left);
}

/// For a node that has forgotten the group meanwhile.
void QueueGroupClaims::fill_known(pb::Subscribe& subscribe, std::size_t most_bytes) {
  std::size_t bytes = subscribe.ByteSizeLong();
  for (const auto& [name, part] : inbox_.parts()) {
    bytes += kPositionBytes + kRangeBytes * part->unclaimed.size();
    if (part->fetched < 0 || bytes > most_bytes) continue;
    auto* known = subscribe.add_known();
    known->set_topic_id(std::string(native::topic_id_bytes(part->id)));
    known->set_partition(part->name.partition);
    known->set_offset(part->fetched);
    if (!part->memory) known->set_read_in_epoch(part->fetched_epoch.value);
    for (const DeliveryCheck::Range& range : part->unclaimed) {
      auto* into = known->add_unclaimed();
      into->set_from(range.from);
      into->set_to(range.to);
    }
  }
}

}  // namespace sluice
