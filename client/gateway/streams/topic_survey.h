// Asks the broker for the id and the offsets of a streamed topic. Thread safety: the loop's thread. Owner: a Feed or a CatchUp.
#pragma once

#include <string>

#include "client/gateway/base/context.h"
#include "client/gateway/streams/event_text.h"

namespace sluice::gateway {

/// The node and the epoch of each partition's leader.
using PartitionLeaders = std::vector<std::pair<std::int32_t, std::int32_t>>;

struct TopicBounds {
  std::string id;
  Offsets start, end;
  Offsets at_time;  ///< between them: the first record at or after the time
  PartitionLeaders leaders;
};

class TopicSurvey {
 public:
  /// Errors: invalid_partitions (too many for an id), and those of Admin.
  using Done = UniqueFunction<void(Result<TopicBounds>)>;
  /// `done` may destroy the survey.
  TopicSurvey(const Context& context, std::string topic, WallTime time, Done done);

 private:
  void on_topic(const Result<std::vector<TopicInfo>>& listed);
  void ask_on();
  void ask(Position position, Offsets& into);
  void finish(Result<TopicBounds> outcome) { std::exchange(done_, nullptr)(std::move(outcome)); }

  const Context& context_;
  const std::string topic_;
  const WallTime time_;
  Done done_;
  std::size_t partitions_ = 0;
  TopicBounds bounds_;
  Lifetime life_;
};

/// A subscription from these offsets on. New partitions join from their start.
SubscribeOptions reading_from(const std::string& topic, const Offsets& offsets);

}  // namespace sluice::gateway
