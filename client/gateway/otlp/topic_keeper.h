// Creates the topics of telemetry at their first use, and again after a deletion. It works in rounds: it counts the
// cluster's topics of logs, and then creates the wanted ones.
//
// Invariants: it never changes a topic. It creates no topic of logs beyond the hundredth. A failure counts for a while, so
// exporters can't flood the broker. Thread safety: the loop's thread. Owner: Receiver.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "client/gateway/base/context.h"

namespace sluice::gateway::otlp {

/// Exporters wait for 10 seconds by default. So they get their 503 in time to try again.
inline constexpr Millis kPatience = std::chrono::seconds(5);
inline constexpr std::string_view kGatewaysRight = "--produce 'otlp_>'";

/// An exporter sends again within this time, and that renews its problem.
inline constexpr Nanos kProblemLasts = std::chrono::minutes(5);

class TopicKeeper {
 public:
  enum class State : std::uint8_t {
    wanted,  ///< ask again after the next round
    there,
    refused,  ///< a limit is reached or the name collides, so a retry would not help
    unavailable,
  };

  TopicKeeper(const Context& context, UniqueFunction<void()> after_round)
      : context_(context), after_round_(std::move(after_round)) {}

  State want(const std::string& topic);
  /// The broker has said that the topic is missing.
  void forget(const std::string& topic);

 private:
  struct Known {
    State state = State::wanted;
    SteadyTime until = SteadyTime::max();
  };

  void begin_round();
  void create_wanted(const Result<std::vector<TopicInfo>>& log_topics);
  /// `other_remedy` is for a reached limit.
  void note_failure(const std::string& topic, const Error& why,
                    std::string_view other_remedy = "raise the broker's limit");
  void note_own_limit(const std::string& topic);
  void end_step();

  const Context& context_;
  UniqueFunction<void()> after_round_;
  std::map<std::string, Known> topics_;
  std::vector<std::string> wanted_;
  std::size_t open_steps_ = 0;  ///< of the present round
  std::string troubled_;        ///< the topic that the problem names
  ProblemSlot problem_{context_.problems};
  Deadline problem_ends_{context_.clock, [this] { problem_.clear(); }};
  Lifetime life_;
};

}  // namespace sluice::gateway::otlp
