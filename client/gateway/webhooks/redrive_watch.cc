#include "client/gateway/webhooks/redrive_watch.h"

#include <functional>
#include <utility>

namespace sluice::gateway {
namespace {

constexpr Nanos kRedriveLooksEvery = std::chrono::seconds(5);
/// A job that is due so soon may have woken by itself, because the broker has another clock.
constexpr Millis kDueSoonWithin = std::chrono::seconds(30);

}  // namespace

RedriveWatch::RedriveWatch(const Context& context, const std::string& queue, UniqueFunction<void()> seen)
    : context_(context), queue_(queue), seen_(std::move(seen)), next_look_(context.clock, [this] { look(); }) {}

void RedriveWatch::watch_until(SteadyTime pause_ends) {
  if (std::exchange(pause_ends_, pause_ends) == pause_ends) return;
  life_.renew();
  if (pause_ends == SteadyTime(0)) {
    dead_ = 0;
    due_ = WallTime(0);
  }
  look_later();
}

void RedriveWatch::look_later() {
  context_.clock.steady() + kRedriveLooksEvery < pause_ends_ ? next_look_.set(kRedriveLooksEvery) : next_look_.clear();
}

void RedriveWatch::look() {
  context_.clients.reading.admin().describe_queue(queue_).then(
      context_.on_loop(life_, std::bind_front(&RedriveWatch::on_queue, this)));
}

/// A redrive has happened if fewer jobs are dead, or if the waiting ones are gone before their time.
void RedriveWatch::on_queue(const Result<sluice_queues::QueueDescription>& described) {
  if (!described || !described->queue.complete) return look_later();
  const sluice_queues::JobCounts& jobs = described->queue.jobs;
  const std::uint64_t dead = jobs.dead + described->expired;
  const bool one_should_wait = due_ > context_.clock.wall() + kDueSoonWithin;
  if (dead < std::exchange(dead_, dead) || (one_should_wait && jobs.waiting == 0)) {
    due_ = WallTime(0);
    return seen_();
  }
  if (one_should_wait || jobs.waiting == 0) return look_later();
  context_.clients.reading.admin()
      .peek_jobs(queue_, {.state = "waiting", .limit = 1})
      .then(context_.on_loop(life_, std::bind_front(&RedriveWatch::on_waiting, this)));
}

void RedriveWatch::on_waiting(const Result<sluice_queues::JobPage>& page) {
  if (page && !page->jobs.empty()) due_ = WallTime(page->jobs.front().time_ms);
  look_later();
}

}  // namespace sluice::gateway
