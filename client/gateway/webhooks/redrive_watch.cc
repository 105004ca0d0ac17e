#include "client/gateway/webhooks/redrive_watch.h"

#include <functional>
#include <utility>

namespace sluice::gateway {
namespace {

constexpr Nanos kRedriveLooksEvery = std::chrono::seconds(5);

}  // namespace

RedriveWatch::RedriveWatch(const Context& context, const std::string& queue, UniqueFunction<void()> seen)
    : context_(context), queue_(queue), seen_(std::move(seen)), next_look_(context.clock, [this] { look(); }) {}

void RedriveWatch::watch_until(SteadyTime pause_ends) {
  if (std::exchange(pause_ends_, pause_ends) == pause_ends) return;
  life_.renew();
  look_later();
}

void RedriveWatch::look_later() {
  context_.clock.steady() + kRedriveLooksEvery < pause_ends_ ? next_look_.set(kRedriveLooksEvery) : next_look_.clear();
}

void RedriveWatch::look() {
  context_.clients.reading.admin().describe_queue(queue_).then(
      context_.on_loop(life_, std::bind_front(&RedriveWatch::on_queue, this)));
}

/// A redrive before the pause may count, too. That costs one post.
void RedriveWatch::on_queue(const Result<sluice_queues::QueueDescription>& described) {
  if (!described || described->redriven_ms == 0 ||
      std::exchange(redriven_ms_, described->redriven_ms) == described->redriven_ms)
    return look_later();
  seen_();
}

}  // namespace sluice::gateway
