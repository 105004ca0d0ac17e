// See subscriber.h: a member of a queue group claims records before the application gets them, and gives back the rest.
//
// A CLAIM covers one delivery, as long as the application takes its time with each. If it comes back at once, the next
// CLAIM covers twice as many deliveries of a partition, and they are polled as one batch: so small records do not cost
// a round trip each, and a worker that dies takes no more with it than it would have done in a moment.
#include "client/core/subscriber/subscriber.h"
#include "protocol/native/values.h"

namespace sluice {

namespace pb = native::pb;

namespace {
constexpr std::size_t kMostAtOnce = 64;  ///< deliveries
constexpr std::size_t kLookedAt = 256;   ///< deliveries in the queue
constexpr Nanos kAtOnce = std::chrono::milliseconds(1);
/// Of a position in SUBSCRIBE, and of each of its ranges, at most.
constexpr std::size_t kPositionBytes = 48, kRangeBytes = 24;
}  // namespace

std::deque<Subscriber::Impl::Delivered>::iterator Subscriber::Impl::next_ready() {
  if (claims_) return !queue_.empty() && queue_.front().ours ? queue_.begin() : queue_.end();
  if (group_ && group_->left) return queue_.end();  // the others get what was not polled
  return std::ranges::find_if(queue_, [](const Delivered& one) { return !one.part->paused && !one.part->rests; });
}

bool Subscriber::Impl::claims_under_way() const {
  return claims_ && (!claiming_.empty() || (!queue_.empty() && !queue_.back().ours));
}

/// Somebody waits for records: claims the next ones, unless some are ready or being claimed.
void Subscriber::Impl::claim() {
  if (!claims_) return;
  pb::Claim claim;
  {
    const std::lock_guard lock(mutex_);
    claim_posted_ = false;
    if (ended_ || opening_ || !sessions_.ready() || !claiming_.empty()) return;
    if (queue_.empty() || queue_.front().ours) return;
    const bool at_once = core->runtime->clock().steady() - claimed_at_ < kAtOnce;
    claim_at_once_ = at_once ? std::min(2 * claim_at_once_, kMostAtOnce) : 1;
    const PartPtr part = queue_.front().part;
    for (std::size_t at = 0; at < queue_.size() && at < kLookedAt && claiming_.size() < claim_at_once_;) {
      const auto next = queue_.begin() + static_cast<std::ptrdiff_t>(at);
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
      queue_.erase(next);
    }
  }
  ++claims_out_;
  sessions_.send(claim);
}

/// CLAIMED came: the claimed deliveries are handed on as one batch.
void Subscriber::Impl::claimed() {
  if (claims_out_ == 0) return;
  --claims_out_;
  if (claims_out_ > 0) return;
  {
    const std::lock_guard lock(mutex_);
    if (claiming_.empty()) return;
    Delivered all = std::move(claiming_.front());
    for (Delivered& one : std::span(claiming_).subspan(1)) {
      all.records += one.records;
      all.high_watermark = std::max(all.high_watermark, one.high_watermark);
      all.ranges.insert(all.ranges.end(), one.ranges.begin(), one.ranges.end());
      all.more.push_back(std::move(one.batches));
    }
    claiming_.clear();
    all.ours = true;
    queue_.push_front(std::move(all));
    claimed_at_ = core->runtime->clock().steady();
    changed_.notify_all();
  }
  offer();
}

/// Damaged where it is kept: no member could read it, so it is not given back.
void Subscriber::Impl::claim_corrupt(const Part& part, DeliveryCheck::Range range) {
  pb::Claim claim;
  auto* into = claim.add_parts();
  into->set_handle(part.handle);
  into->set_from(range.from);
  into->set_to(range.to);
  ++claims_out_;
  sessions_.send(claim);
}

/// The subscription at the node ends. Records that are not claimed go back to the group. `also_claimed` is the message
/// that ends it: it names the records that were claimed and not polled, and they go back too. nullptr: the connection
/// is gone. Then confirmed records stay to be polled, and the next SUBSCRIBE names the others.
void Subscriber::Impl::give_back(pb::Unsubscribe* also_claimed) {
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
    const std::lock_guard lock(mutex_);
    if (!claims_) return;
    for (const Delivered& one : claiming_) let_go(one, true);
    claiming_.clear();
    std::erase_if(queue_, [&](const Delivered& one) {
      if (one.ours && also_claimed == nullptr) return false;
      let_go(one, one.ours);
      return true;
    });
    changed_.notify_all();
  }
  release(records, bytes);
  if (std::exchange(overdue_, false) && waiting_) std::exchange(waiting_, nullptr)(Batch());
}

/// The group gives out what members gave back before anything new. So once something new comes, nothing is left of what
/// this member gave back.
void Subscriber::Impl::came_again(Part& part, DeliveryCheck::Range range) {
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
void Subscriber::Impl::fill_known(pb::Subscribe& subscribe, std::size_t most_bytes) {
  std::size_t bytes = subscribe.ByteSizeLong();
  for (const auto& [name, part] : by_name_) {
    bytes += kPositionBytes + kRangeBytes * part->unclaimed.size();
    if (part->fetched < 0 || bytes > most_bytes) continue;
    auto* known = subscribe.add_known();
    known->set_topic_id(std::string(native::topic_id_bytes(part->id)));
    known->set_partition(part->name.partition);
    known->set_offset(part->fetched);
    for (const DeliveryCheck::Range& range : part->unclaimed) {
      auto* into = known->add_unclaimed();
      into->set_from(range.from);
      into->set_to(range.to);
    }
  }
}

}  // namespace sluice
