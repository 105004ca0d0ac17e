#include "client/gateway/streams/catch_up.h"

namespace sluice::gateway {

CatchUpQueue::CatchUpQueue(const Context& context)
    : context_(context), next_turn_(context.clock, [this] { give_turns(); }) {}

void CatchUpQueue::add(Follower& follower) {
  waiting_.push_back(follower);
  if (!next_turn_.is_set()) next_turn_.set({});
}

void CatchUpQueue::give_turns() {
  while (!waiting_.empty() && running_ < context_.options.bounds.catching_up) {
    Follower& follower = waiting_.front();
    waiting_.pop_front();
    follower.begin_catch_up();
  }
}

CatchUp::CatchUp(CatchUpQueue& queue, const std::string& topic, WallTime time, Events& events)
    : queue_(queue),
      topic_(topic),
      events_(events),
      survey_(queue.context_, topic, time,
              [this](const Result<TopicBounds>& bounds) {
                bounds ? events_.on_bounds(*bounds) : on_error(bounds.error());
              }),
      end_of_turn_(queue.context_.clock, [this] {
        has_failed_ || !queue_.waiting_.empty() ? events_.on_give_way() : end_of_turn_.set(std::chrono::seconds(1));
      }) {
  ++queue.running_;
}

CatchUp::~CatchUp() {
  --queue_.running_;
  if (!queue_.next_turn_.is_set()) queue_.next_turn_.set({});
}

void CatchUp::read(const Offsets& from, std::optional<std::size_t> only) {
  SubscribeOptions options = reading_from(topic_, from);
  reads_one_partition_ = only.has_value();
  if (only) options = {.partitions = {options.partitions.at(*only)}};
  const auto take = [this](const std::vector<Batch>& batches) {
    for (const Batch& batch : batches)
      if (!ring_->append(*batch.extent(), batch.records(), 0)) return events_.on_hole();
    events_.on_records();
  };
  ring_.emplace(from);
  reader_.emplace(queue_.context_, queue_.context_.clients.reading, std::move(options),
                  TopicReader::Events{take, [this](const Error& why) { on_error(why); }});
  end_of_turn_.set(std::chrono::seconds(5));
}

void CatchUp::read_on() {
  ring_->trim(0);
  reader_->read_on();
}

void CatchUp::on_error(const Error& why) {
  if (why.code == ErrorCode::offset_out_of_range) return events_.on_hole();
  has_failed_ = true;
  end_of_turn_.set(std::chrono::seconds(1));
}

}  // namespace sluice::gateway
