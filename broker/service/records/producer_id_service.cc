#include "broker/service/records/producer_id_service.h"

#include <algorithm>

namespace sluice::broker {
namespace {
constexpr std::int64_t kBlock = 1000;
constexpr std::size_t kMaxWaiting = 10'000;

/// An old copy of a directory has forgotten the ids that it gave later, but the clock has moved on. Each second has 2^20
/// ids. They stay below 2^53, which JavaScript's numbers hold, until the year 2242.
std::int64_t least_id_at(WallTime now) { return (now.count() / 1000 << 20) + now.count() % 1000 * kBlock; }
}  // namespace

ProducerIdService::~ProducerIdService() {
  for (const Waiting& waiting : waiting_) context_.clock.cancel(waiting.timer);
}

void ProducerIdService::init(Millis limit, UniqueFunction<void(Result<ProducerIdentity>)> done) {
  if (next_ < end_) {
    const ProducerIdentity identity{ProducerId(next_++), 0};
    return context_.defer([identity, done = std::move(done)]() mutable { done(identity); });
  }
  if (waiting_.size() >= kMaxWaiting)
    return context_.defer(
        [done = std::move(done)]() mutable { done(fail(Errc::busy, "too many producers wait for an id; retry")); });
  const std::uint64_t number = ++last_;
  const auto timer = context_.clock.call_after(limit, [this, number] { time_is_over(number); });
  waiting_.push_back({number, timer, std::move(done)});
  ask_for_block();
}

void ProducerIdService::begin(const std::string& user, Millis limit,
                              UniqueFunction<void(Result<ProducerIdentity>)> done) {
  context_.post_to<ProducerIdService>(
      context_.shard_of(kControllerGroup),
      [origin = context_.id, user, limit, done = std::move(done)](ProducerIdService& controller) mutable {
        const auto used = controller.ended_.take(user);
        controller.context_.post_to<ProducerIdService>(
            origin, [used, limit, done = std::move(done)](ProducerIdService& asker) mutable {
              if (used) return done(*used);
              asker.init(limit, std::move(done));
            });
      });
}

void ProducerIdService::end(const std::string& user, ProducerIdentity producer) {
  context_.post_to<ProducerIdService>(
      context_.shard_of(kControllerGroup),
      [user, producer](ProducerIdService& controller) { controller.ended_.ended(producer, user); });
}

void ProducerIdService::time_is_over(std::uint64_t number) {
  const auto found = std::ranges::find(waiting_, number, &Waiting::number);
  if (found == waiting_.end()) return;
  Waiting waiting = std::move(*found);
  waiting_.erase(found);
  end(std::move(waiting), fail(Errc::timed_out, "the controller gave no producer id in time; retry"));
}

void ProducerIdService::end(Waiting waiting, Result<ProducerIdentity> outcome) {
  context_.clock.cancel(waiting.timer);
  waiting.done(std::move(outcome));
}

void ProducerIdService::ask_for_block() {
  if (std::exchange(asking_, true)) return;
  context_.post_to<ProducerIdService>(
      context_.shard_of(kControllerGroup), [origin = context_.id](ProducerIdService& controller) {
        controller.allocate_block([origin, &controller](Result<std::int64_t> first) {
          controller.context_.post_to<ProducerIdService>(
              origin, [first = std::move(first)](ProducerIdService& asker) { asker.take_block(first); });
        });
      });
}

void ProducerIdService::take_block(const Result<std::int64_t>& first) {
  asking_ = false;
  auto waiting = std::move(waiting_);
  waiting_.clear();
  if (!first) {
    for (Waiting& one : waiting) end(std::move(one), fail(first.error()));
    return;
  }
  next_ = *first;
  end_ = next_ + kBlock;
  for (Waiting& one : waiting) {
    if (next_ < end_)
      end(std::move(one), ProducerIdentity{ProducerId(next_++), 0});
    else
      waiting_.push_back(std::move(one));
  }
  if (!waiting_.empty()) ask_for_block();
}

void ProducerIdService::allocate_block(UniqueFunction<void(Result<std::int64_t>)> done) {
  const auto first = std::make_shared<std::int64_t>(0);
  tables_.update(
      kClusterTable,
      [this, first](const TableState& table) -> Result<std::vector<TableWrite>> {
        const TableRow* const row = table.find(kProducerIdsKey);
        const auto next = row ? decode_number_row(row->value) : Result<std::int64_t>(0);
        if (!next) return fail(next.error());
        *first = std::max(*next, least_id_at(context_.clock.wall()));
        return std::vector<TableWrite>{{std::string(kProducerIdsKey), encode_number_row(*first + kBlock), {}}};
      },
      [this, first, done = std::move(done)](const Result<std::uint64_t>& written) mutable {
        if (!written) return done(fail(written.error()));
        ended_.given(*first, *first + kBlock);
        done(*first);
      });
}

}  // namespace sluice::broker
