#include "client/gateway/metering/limits.h"

namespace sluice::gateway {
namespace {

constexpr std::uint8_t kCountsVersion = 1;
constexpr Millis kTellEvery{100}, kOldestCounts{1'000};

}  // namespace

Limits::Limits(const Context& context)
    : context_(context),
      buckets_(context.options.bounds.buckets),
      topic_(context, context.clients.control, context.options.names.counts_topic(),
             {{"storage", "memory"}, {"retention.bytes", "1048576"}},
             {.acks = Acks::leader, .idempotent = false, .buffer_bytes = 2U << 20, .delivery_timeout = kOldestCounts}),
      clocks_differ_(context.problems),
      next_telling_(context.clock, [this] { tell(); }),
      clocks_agree_(context.clock, [this] { clocks_differ_.clear(); }) {}

void Limits::start() {
  // The others may learn of a new limit first, and count at once.
  topic_.follow(Position::start(), [this](const Record& record) { hear(record); });
}

Nanos Limits::admit(std::uint64_t route_id, const Allowances& limits, const Caller* caller,
                    const web::IpAddress& address) {
  const auto halves = std::bit_cast<std::array<std::uint64_t, 2>>(address.site().bytes);
  const std::uint64_t id = caller != nullptr ? caller->id : joined_id(~halves[0], halves[1]);
  const Nanos wait = buckets_.admit(route_id, limits, caller, id, context_.clock.steady());
  if (wait == Nanos(0) && !next_telling_.is_set()) next_telling_.set(kTellEvery);
  return wait;
}

void Limits::tell() {
  ByteWriter record;
  record.le(kCountsVersion);
  record.le(context_.run);
  record.le<std::int64_t>(context_.clock.wall().count());
  buckets_.write_counts(record);
  topic_.send({}, as_text(record.span()));
}

void Limits::hear(const Record& record) {
  ByteReader counts(as_bytes(record.value.value_or("")));
  if (counts.le<std::uint8_t>() != kCountsVersion || counts.le<std::uint64_t>() == context_.run) return;
  const WallTime sent(counts.le<std::int64_t>()), now = context_.clock.wall();
  if (sent < now - kOldestCounts) return;
  buckets_.subtract_counts(counts, context_.clock.steady());
  if (sent < now + kOldestCounts) return;
  clocks_differ_.raise(
      {"clocks_differ",
       "another gateway's clock is more than a second ahead, so it ignores this gateway's calls in its limits",
       "Synchronise the clocks of the gateways", false});
  clocks_agree_.set(std::chrono::minutes(1));
}

}  // namespace sluice::gateway
