#include "broker/service/spool/spool.h"

#include <algorithm>

#include "broker/core/queues/led_queues.pb.h"
#include "broker/service/spool/spool_mover.h"
#include "broker/service/spool/spool_opener.h"
#include "broker/service/spool/spool_sweeper.h"

namespace sluice::broker {
namespace {
/// A second, except in simulators. The opener keeps a record for two ticks or more, so it lasts until its job is due.
Millis spool_tick_of(const SpoolOptions& options) { return std::max(options.open_ahead, Millis(100)); }

bool has_jobs_for_spool(const JobIndex& index) {
  return index.count(JobState::waiting) + index.count(JobState::blocked) + index.count(JobState::dead) > 0;
}
}  // namespace

struct Spool::Parts {
  Parts(ServiceContext& context, SpoolHost& host, SpoolShare& share) : site(context, host, share) {}

  bool needs_ticks() const {
    const Partition* const spool = site.spool();
    return has_jobs_for_spool(site.board().index()) || mover.rests() || opener.has_cache() || site.oldest_place() ||
           (spool != nullptr && spool->state.start_offset() < spool->state.next_offset());
  }

  SpoolSite site;
  SpoolOpener opener{site};
  SpoolMover mover{site};
  SpoolSweeper sweeper{site};
  Clock::TimerId timer = 0;
  SteadyTime timer_at{0};
  std::optional<SteadyTime> tick_at;
};

Spool::Spool(ServiceContext& context, SpoolHost& host, SpoolShare& share)
    : context_(context), host_(host), share_(share) {}

Spool::~Spool() {
  if (parts_ && parts_->timer != 0) context_.clock.cancel(parts_->timer);
}

Spool::Parts& Spool::parts() {
  if (!parts_) parts_ = std::make_unique<Parts>(context_, host_, share_);
  return *parts_;
}

SpoolSite& Spool::site() { return parts().site; }

void Spool::poke() {
  if (!parts_ && !host_.board().state().spool && !has_jobs_for_spool(host_.board().index())) return;
  Parts& all = parts();
  all.opener.poke();
  all.mover.poke();
  all.mover.make_room(all.opener.lacks_room());
  set_timer();
}

void Spool::press() {
  const JobIndex& index = host_.board().index();
  if (resting_jobs(index) > 0 || has_resting_lines(index)) parts().mover.press();
}

void Spool::free_below(Offset offset) { parts().mover.free_below(offset); }

void Spool::set_timer() {
  Parts& all = *parts_;
  const std::optional<std::int64_t> round_ms = all.opener.lacks_room() ? std::nullopt : all.opener.next_round_ms();
  if (!all.tick_at && !all.needs_ticks()) return;
  const Millis tick = spool_tick_of(all.site.options());
  if (!all.tick_at) all.tick_at = context_.clock.steady() + tick;
  SteadyTime at = *all.tick_at;
  if (round_ms)
    at = std::min(at, context_.clock.steady() + std::clamp(Millis(*round_ms - all.site.now_ms()), Millis(0), tick));
  if (all.timer != 0 && all.timer_at <= at + Millis(1)) return;
  if (all.timer != 0) context_.clock.cancel(all.timer);
  all.timer_at = at;
  all.timer = context_.clock.call_at(at, all.site.guarded([this] { on_timer(); }));
}

void Spool::on_timer() {
  Parts& all = *parts_;
  all.timer = 0;
  if (context_.draining) return;
  if (context_.clock.steady() >= all.tick_at) {
    all.tick_at.reset();
    all.sweeper.tick();
    all.opener.tick();
    all.mover.tick();
  }
  poke();
}

bool Spool::may_wake(const DueOrder& job) const {
  const QueueState& state = host_.board().state();
  return state.rules.per_key == 0 || job <= state.runs.first_due().value_or(job);
}

bool Spool::is_behind() const { return parts_ && (parts_->mover.is_behind() || parts_->opener.claims_room()); }

void Spool::read(std::vector<Offset> places, UniqueFunction<void(Result<std::vector<SharedBytes>>)> done) {
  parts().opener.read(std::move(places), std::move(done));
}

void Spool::add_figures(pb::LedQueue& into) const {
  into.set_disk_full(host_.replica()->lacks_room());
  if (const auto& id = host_.board().state().spool)
    if (const Partition* const spool = host_.replica()->find(*id)) into.set_spool_bytes(spool->size_bytes());
  if (!parts_) return;
  // A limit that the next move lifts has stopped nothing.
  if (parts_->mover.makes_room()) {
    into.clear_at_open_limit();
    into.clear_at_memory_limit();
    into.clear_at_blocked_limit();
  }
  const SpoolMover::Obstacles& obstacles = parts_->mover.obstacles();
  into.set_disk_full(into.disk_full() || obstacles.disk_full);
  into.set_at_spool_limit(obstacles.spool_limit);
  into.set_at_run_limit(obstacles.run_limit);
  if (const auto& error = obstacles.error ? obstacles.error : parts_->opener.error())
    into.set_read_error(error->message);
}

}  // namespace sluice::broker
