#include "client/gateway/otlp/topic_keeper.h"

#include <fmt/format.h>

#include <algorithm>

#include "client/telemetry/topics.h"

namespace sluice::gateway::otlp {
namespace {

constexpr std::size_t kMostLogTopics = 100, kMostKnownTopics = 20'000;

}  // namespace

TopicKeeper::State TopicKeeper::want(const std::string& topic) {
  if (const auto known = topics_.find(topic); known != topics_.end() && context_.clock.steady() < known->second.until)
    return known->second.state;
  if (wanted_.size() >= kMostKnownTopics / 4) return State::unavailable;
  if (topics_.size() >= kMostKnownTopics)
    std::erase_if(topics_, [](const auto& one) { return one.second.state != State::wanted; });
  topics_[topic] = {};
  wanted_.push_back(topic);
  begin_round();
  return State::wanted;
}

void TopicKeeper::forget(const std::string& topic) {
  if (const auto known = topics_.find(topic); known != topics_.end() && known->second.state == State::there)
    topics_.erase(known);
}

void TopicKeeper::begin_round() {
  if (open_steps_ != 0 || wanted_.empty()) return;
  ++open_steps_;
  context_.clients.logs.admin()
      .list_topics({std::string(telemetry::kLogTopics) + ">"}, kPatience)
      .then(context_.on_loop(life_, [this](const Result<std::vector<TopicInfo>>& found) {
        create_wanted(found);
        end_step();
      }));
}

void TopicKeeper::create_wanted(const Result<std::vector<TopicInfo>>& log_topics) {
  std::size_t count = log_topics ? log_topics->size() : 0;
  for (const std::string& topic : std::exchange(wanted_, {})) {
    const auto note_success = [this, topic] {
      topics_[topic] = {State::there};
      if (topic == troubled_) problem_.clear();
    };
    if (!log_topics) {
      note_failure(topic, log_topics.error());
    } else if (std::ranges::binary_search(*log_topics, topic, {}, &TopicInfo::name)) {
      note_success();
    } else if (topic.starts_with(telemetry::kLogTopics) && ++count > kMostLogTopics) {
      note_own_limit(topic);
    } else {
      TopicSpec spec = telemetry::topic_spec(topic);
      // The broker counts too, because other gateways may create topics at the same moment.
      if (topic.starts_with(telemetry::kLogTopics)) spec.most_log_topics = kMostLogTopics;
      ++open_steps_;
      context_.clients.logs.admin()
          .create_topic(std::move(spec))
          .then(context_.on_loop(life_, [this, topic, note_success](const Result<TopicInfo>& made) {
            made || made.error().code == ErrorCode::topic_exists ? note_success() : note_failure(topic, made.error());
            end_step();
          }));
    }
  }
}

void TopicKeeper::note_failure(const std::string& topic, const Error& why, std::string_view other_remedy) {
  const bool is_at_limit = why.code == ErrorCode::limit_reached, collides = why.code == ErrorCode::invalid_topic;
  topics_[topic] = {is_at_limit || collides ? State::refused : State::unavailable,
                    context_.clock.steady() + std::chrono::seconds(1)};
  if (is_outage(why)) return;
  troubled_ = topic;
  problem_ends_.set(kProblemLasts);
  const std::string text = fmt::format("the gateway rejects telemetry for {}: {}", topic, why.message);
  if (collides)
    return problem_.raise({"otlp_topic_name", text, "Upgrade the broker, or give the service another name", false});
  if (!is_at_limit)
    return problem_.raise("the gateway can't create the topic " + topic, why.with_grant(kGatewaysRight));
  problem_.raise(
      {"otlp_topic_limit", text, fmt::format("Delete the topics of former services, or {}", other_remedy), false});
}

void TopicKeeper::note_own_limit(const std::string& topic) {
  const TopicSpec spec = telemetry::topic_spec(topic);
  std::string command = fmt::format("sluice topic create {} --partitions {}", topic, spec.partitions);
  for (const Setting& setting : spec.settings) command += fmt::format(" --set {}={}", setting.name, setting.value);
  note_failure(topic, {ErrorCode::limit_reached, "gateways create at most 100 topics of logs"},
               fmt::format("run `{}`", command));
}

void TopicKeeper::end_step() {
  if (--open_steps_ != 0) return;
  after_round_();
  begin_round();
}

}  // namespace sluice::gateway::otlp
