#include "broker/service/search/bucket_listings.h"

#include "broker/service/records/offset_service.h"
#include "protocol/platform/bucket_names.h"

namespace sluice::broker {
namespace {

constexpr Millis kListingReadTime{1'500}, kForgetListingAfter{60'000};

}  // namespace

void BucketListings::ask(ListingQuery query, UniqueFunction<void(Result<ListingPage>)> done) {
  if (questions_.size() >= kMostWaiting)
    return done(fail(Errc::busy, "many questions about buckets wait already; retry"));
  Clock& clock = thread_.context.clock;
  clock.cancel(std::exchange(forget_timer_, 0));
  questions_.push_back({std::move(query), std::move(done), clock.steady() + kListingReadTime});
  if (questions_.size() == 1) find_end();
}

void BucketListings::find_end() {
  const auto route =
      thread_.context.route({bucket_index_topic(questions_.front().query.bucket), {}}, PartitionIndex(0));
  if (!route) return answer(fail(route.error()));
  thread_.context.service<OffsetService>().list(
      {{{{}, route->id.topic}, PartitionIndex(0), OffsetQuery::latest, 0, {}, true}}, kListingReadTime,
      thread_.while_alive([this, index = route->id.topic](const std::vector<ListOffsetsResult>& ends) {
        ends.front().error ? answer(fail(*ends.front().error)) : read_index(index, ends.front().offset.value);
      }));
}

void BucketListings::read_index(const TopicId& index, std::int64_t end) {
  const SteadyTime now = thread_.context.clock.steady();
  std::erase_if(kept_, [now](const auto& one) { return now - one.second.asked >= kForgetListingAfter; });
  Kept& kept = kept_[index];
  kept.asked = now;
  others_bytes_ = 0;
  for (const auto& [id, other] : kept_) others_bytes_ += id == index ? 0 : other.listing.memory_bytes();
  ScanVisitor visitor;
  visitor.record = [this, &kept](std::int32_t, const RecordView& record, Visibility visibility) {
    if (visibility == Visibility::open || !make_room_for(kept)) return false;
    if (record.key && visibility == Visibility::committed)
      kept.listing.take(as_text(*record.key), record.value ? std::optional(as_text(*record.value)) : std::nullopt);
    kept.next = record.offset.value + 1;
    return true;
  };
  const auto damage = std::make_shared<std::optional<Error>>();
  visitor.unreadable = [damage](const ScanRange&, std::int64_t, const Error& why) {
    *damage = why;
    return false;
  };
  Scan::begin(thread_, index, {{0, kept.next, end}}, questions_.front().reads_until, std::move(visitor),
              [this, &kept, damage](const ScanEnd& scanned) {
                if (const auto& error = *damage ? *damage : scanned.error) return answer(fail(*error));
                ListingPage page = kept.listing.page(questions_.front().query, thread_.context.clock.wall().count());
                page.complete = scanned.rest.empty();
                answer(std::move(page));
              });
}

bool BucketListings::make_room_for(const Kept& kept) {
  if (others_bytes_ + kept.listing.memory_bytes() < kMostBytes) return true;
  std::erase_if(kept_, [&kept](const auto& one) { return &one.second != &kept; });
  others_bytes_ = 0;
  return kept.listing.memory_bytes() < kMostBytes;
}

void BucketListings::answer(Result<ListingPage> page) {
  questions_.front().done(std::move(page));
  questions_.pop_front();
  if (!questions_.empty()) return find_end();
  forget_timer_ = thread_.context.clock.call_after(kForgetListingAfter, thread_.while_alive([this] { kept_.clear(); }));
}

}  // namespace sluice::broker
