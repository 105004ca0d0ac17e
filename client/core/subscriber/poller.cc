// See poller.h.
#include "client/core/subscriber/poller.h"

#include <algorithm>
#include <exception>

#include "client/core/subscriber/consumer_group_member.h"
#include "client/core/subscriber/queue_group_claims.h"
#include "protocol/base/record_batch.h"

namespace sluice {

namespace {
constexpr std::size_t kMostUnpacked = std::size_t{256} << 20;  ///< of one batch
constexpr std::chrono::seconds kClaimTime{1};                  ///< that poll() may wait longer for a claim

std::optional<std::string_view> to_text(const std::optional<ByteSpan>& bytes) {
  if (!bytes) return std::nullopt;
  return as_text(*bytes);
}
}  // namespace

Poller::Held::~Held() {
  if (!poller) return;
  if (poller->group_) poller->group_->processed(delivered, redeliver, exceptions);
  poller->inbox_.release(delivered.records, delivered.size_bytes());
}

std::deque<Inbox::Delivered>::iterator Poller::next_ready() const {
  if (claims_.active())
    return !inbox_.queue.empty() && inbox_.queue.front().ours ? inbox_.queue.begin() : inbox_.queue.end();
  if (group_ && group_->has_left()) return inbox_.queue.end();  // the others get what was not polled
  return std::ranges::find_if(
      inbox_.queue, [](const Delivered& one) REQUIRES(&Inbox::mutex) { return !one.part->paused && !one.part->rests; });
}

/// The next that is to be polled; what a seek or a deletion overtook is let go of.
std::optional<Batch> Poller::take_front() {
  while (true) {
    Delivered front;
    bool stale = false;
    {
      const MutexLock lock(inbox_.mutex);
      if (group_) group_->polled();
      const auto found = next_ready();
      if (found == inbox_.queue.end()) return std::nullopt;
      front = std::move(*found);
      inbox_.queue.erase(found);
      stale = front.generation != front.part->generation || front.part->is_leaving();
      // The batch counts as held before it is decoded. Otherwise its partition could be given up meanwhile.
      if (group_ && !stale) front.part->held.insert(front.from);
      front.held_round = front.part->held_round;
    }
    if (stale) {
      inbox_.release(front.records, front.size_bytes());
      continue;
    }
    auto batch = decode(std::move(front));
    if (batch && !batch->empty()) return std::move(*batch);
  }
}

Result<Batch> Poller::decode(Delivered front) {
  auto held = std::make_shared<Held>();
  held->poller = shared_from_this();
  held->delivered = std::move(front);
  const Delivered& delivered = held->delivered;
  Batch batch;
  std::vector<Record>& records = BatchAccess::records(batch);
  records.reserve(delivered.records);
  std::int64_t next = delivered.from;
  std::size_t nth = 0;
  for (ByteSpan rest = delivered.batches; !rest.empty() || nth < delivered.more.size();) {
    if (rest.empty()) rest = delivered.more[nth++];
    const auto header = parse_batch_header(rest);
    if (!header || header->size_bytes > rest.size()) break;  // it was looked at before
    if (header->codec() != Codec::none) held->unpacked.emplace_back();
    std::vector<std::byte> none;
    std::vector<std::byte>& scratch = header->codec() != Codec::none ? held->unpacked.back() : none;
    auto read = for_each_record(rest.first(header->size_bytes), scratch, kMostUnpacked, [&](const RecordView& record) {
      if (record.offset.value < delivered.from) return true;
      records.push_back({delivered.part->name.topic, delivered.part->name.partition, record.offset.value,
                         record.timestamp_ms, to_text(record.key), to_text(record.value), as_text(record.headers),
                         record.header_count});
      return true;
    });
    if (!read) {
      const std::int64_t from = std::max(header->base_offset.value, delivered.from), to = header->next_offset().value;
      core_.post([self = shared_from_this(), part = delivered.part, from, to, error = to_public(read.error())] {
        self->owner_.notice(
            {.kind = SubscriptionNotice::Kind::corrupt, .partition = part->name, .from = from, .to = to, .why = error});
      });
      const MutexLock lock(inbox_.mutex);
      ++inbox_.counts.corrupt_batches;
    }
    next = std::max(next, header->next_offset().value);
    rest = rest.subspan(header->size_bytes);
  }
  {
    const MutexLock lock(inbox_.mutex);
    held->taken_before = delivered.part->taken;
    held->exceptions = std::uncaught_exceptions();
    // A seek or a reset since then found no queued records, and set `taken` itself.
    if (delivered.generation == delivered.part->generation)
      delivered.part->taken = std::max({delivered.part->taken, next, delivered.then});
    inbox_.counts.records += records.size();
    ++inbox_.counts.batches;
  }
  BatchAccess::hold(batch, std::move(held), delivered.high_watermark);
  return batch;
}

void Poller::take_back(Batch batch) {
  const auto held = std::static_pointer_cast<Held>(BatchAccess::held(batch));
  if (!held || core_.runtime->inherited()) return;
  {
    const MutexLock lock(inbox_.mutex);
    Part& part = *held->delivered.part;
    if (held->delivered.generation == part.generation) part.taken = held->taken_before;
    if (const auto at = part.held.find(held->delivered.from);
        at != part.held.end() && held->delivered.held_round == part.held_round)
      part.held.erase(at);
    inbox_.counts.records -= batch.size();
    --inbox_.counts.batches;
    inbox_.queue.push_front(std::move(held->delivered));
  }
  held->poller.reset();
  core_.post([self = shared_from_this()] { self->offer(); });
}

/// Hands queued batches to the callback or to a waiting caller. On the loop's thread.
void Poller::offer() {
  if (options_.on_batch) {
    while (auto batch = take_front()) options_.on_batch(std::move(*batch));
    return claims_.claim();
  }
  bool polled = false;
  {
    const MutexLock lock(inbox_.mutex);
    polled = polls_waiting_ > 0;
    if (polled) inbox_.changed.notify_all();
  }
  if (!waiting_) return polled ? claims_.claim() : void();
  if (!wanted_()) return stop_waiting();
  std::optional<Batch> batch = take_front();
  std::optional<Error> ended;
  {
    const MutexLock lock(inbox_.mutex);
    ended = inbox_.ended;
  }
  if (!batch && !ended) {
    claims_.claim();
    const MutexLock lock(inbox_.mutex);
    if (!overdue_ || claims_.is_claiming()) return;
    batch.emplace();  // nothing of what was claimed could be read
  }
  if (wait_timer_ != 0) core_.runtime->clock().cancel(std::exchange(wait_timer_, 0));
  overdue_ = false;
  auto done = std::exchange(waiting_, nullptr);
  if (batch)
    done(std::move(*batch));
  else
    done(*ended);
}

void Poller::answer_overdue() {
  if (std::exchange(overdue_, false) && waiting_) std::exchange(waiting_, nullptr)(Batch());
}

/// The waiting call was cancelled.
void Poller::stop_waiting() {
  if (wait_timer_ != 0) core_.runtime->clock().cancel(std::exchange(wait_timer_, 0));
  overdue_ = false;
  const auto gone = std::exchange(waiting_, nullptr);
}

void Poller::next(SteadyTime deadline, UniqueFunction<void(Result<Batch>)> done, UniqueFunction<bool()> wanted) {
  if (waiting_ && !wanted_()) stop_waiting();
  if (waiting_) return done(make_error(ErrorCode::invalid_argument, "next() is called while another one waits"));
  waiting_ = std::move(done);
  wanted_ = std::move(wanted);
  wait_timer_ = core_.runtime->clock().call_at(deadline, [self = shared_from_this()] {
    self->wait_timer_ = 0;
    {
      // The node gives claimed records to no other member. They arrive in a moment.
      const MutexLock lock(self->inbox_.mutex);
      self->overdue_ = self->waiting_ && self->claims_.is_claiming();
      if (self->overdue_) return;
    }
    if (self->waiting_) std::exchange(self->waiting_, nullptr)(Batch());
  });
  offer();
}

Result<Batch> Poller::poll(std::chrono::milliseconds timeout) {
  if (core_.runtime->inherited()) return inherited_error();
  const auto deadline = std::chrono::steady_clock::now() + std::min(timeout, kLongest);
  while (true) {
    if (auto batch = take_front()) return std::move(*batch);
    WaitingLock lock(inbox_.mutex);
    if (inbox_.ended) return *inbox_.ended;
    const auto now = std::chrono::steady_clock::now();
    // Records are here, and only the node's answer to the CLAIM is missing. So a short wait beyond the deadline pays.
    const bool claims = claims_.under_way();
    if (now >= (claims && !core_.runtime->here() ? deadline + kClaimTime : deadline)) {
      lock.unlock();
      if (claims && core_.runtime->here()) claims_.claim();
      return Batch();
    }
    if (core_.runtime->here()) return sluice_detail::would_deadlock();
    if (next_ready() != inbox_.queue.end()) continue;
    if (claims) claims_.post_claim();
    ++polls_waiting_;
    lock.wait_until(inbox_.changed, claims ? deadline + kClaimTime : deadline);
    --polls_waiting_;
  }
}

}  // namespace sluice
