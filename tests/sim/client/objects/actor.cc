#include "tests/sim/client/objects/actor.h"

namespace sluice::images::sim {

void Actor::boot() {
  life_ = std::make_shared<int>();
  idle_ = true;
  std::vector<OwnerId> owners;
  bucket_ = {};
  client_ = yard_.new_client(owners);
  runtime_ = &yard_.newest_runtime();
  BucketOptions options = yard_.options;
  options.timeout = one_in(2) ? 400ms : 5s;
  options.collection = {.upload_idle = 2s, .trash_wait = 300ms, .all = false};
  bucket_ = client_.objects(std::string(kImageBucket), options);
}

void Actor::step() {
  if (std::exchange(idle_, false)) begin_job();
}

/// The connections break first, so nobody hears what the destructors say.
void Actor::crash() {
  yard_.count(idle_ ? "crashes between jobs" : "crashes within jobs");
  yard_.network.cut_all(owner());
  for (const OwnerId node : yard_.node_owners()) yard_.network.block(owner(), node);
  boot();
}

/// The nodes refuse records that are more than an hour ahead.
void Actor::set_clock_wrong() {
  yard_.count("wrong clocks");
  runtime_->clock().set_wall_skew(one_in(4) ? Millis(one_in(2) ? 50min : -50h) : yard_.millis(0, 2'000) - 1s);
}

void Actor::end_job(const std::string& event) {
  yard_.count(event);
  idle_ = true;
}

void Actor::fail_job(const Error& why, const Excuses& excuses) {
  if (excuses.contains(why.code)) return end_job(excuses.at(why.code));
  if (!is_outage(why)) yard_.promises.broken("a call fails without a reason: " + why.text());
  end_job(why.code == ErrorCode::outcome_unknown ? "unknown outcomes" : "outages");
}

void Actor::maybe_lag() {
  if (!one_in(3)) return;
  yard_.scheduler.schedule_after(Nanos(below(3'000'000)), owner(), [&yard = yard_, self = owner()] {
    yard.separate({self}, yard.node_owners(), yard.millis(10, 150));
  });
}

}  // namespace sluice::images::sim
