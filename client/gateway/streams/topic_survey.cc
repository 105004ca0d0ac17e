#include "client/gateway/streams/topic_survey.h"

namespace sluice::gateway {

TopicSurvey::TopicSurvey(const Context& context, std::string topic, WallTime time, Done done)
    : context_(context), topic_(std::move(topic)), time_(std::max(time, WallTime(0))), done_(std::move(done)) {
  context.clients.reading.admin().list_topics({topic_}).then(
      context.on_loop(life_, [this](const Result<std::vector<TopicInfo>>& listed) { on_topic(listed); }));
}

void TopicSurvey::on_topic(const Result<std::vector<TopicInfo>>& listed) {
  if (!listed) return finish(listed.error());
  if (listed->empty() || listed->front().partitions.empty())
    return finish(Error{ErrorCode::unknown_topic, "the topic does not exist"});
  partitions_ = listed->front().partitions.size();
  if (partitions_ > kMostStreamedPartitions)
    return finish(
        Error{ErrorCode::invalid_partitions,
              "it has more than 64 partitions, which no event's id can hold. Copy its records to a topic with fewer"});
  bounds_.id = listed->front().id;
  for (const PartitionInfo& one : listed->front().partitions)
    bounds_.leaders.emplace_back(one.leader_node, one.leader_epoch);
  ask_on();
}

/// The end comes before the time. Otherwise a record that arrives between the two questions would be skipped.
/// The start comes last. Otherwise records that are deleted meanwhile would look old.
void TopicSurvey::ask_on() {
  if (bounds_.end.empty()) return ask(Position::end(), bounds_.end);
  if (bounds_.at_time.empty()) return ask(Position::time(time_.count()), bounds_.at_time);
  if (bounds_.start.empty()) return ask(Position::start(), bounds_.start);
  for (std::size_t nth = 0; nth < partitions_; ++nth) {
    std::int64_t &end = bounds_.end[nth], &found = bounds_.at_time[nth];
    end = std::max(end, bounds_.start[nth]);
    found = found < 0 ? end : std::clamp(found, bounds_.start[nth], end);
  }
  finish(std::move(bounds_));
}

void TopicSurvey::ask(Position position, Offsets& into) {
  std::vector<OffsetQuery> queries;
  for (std::size_t nth = 0; nth < partitions_; ++nth)
    queries.push_back({{topic_, static_cast<std::int32_t>(nth)}, position});
  context_.clients.reading.admin()
      .offsets(std::move(queries))
      .then(context_.on_loop(life_, [this, &into](const Result<std::vector<OffsetAnswer>>& answers) {
        if (!answers) return finish(answers.error());
        into.resize(partitions_);
        for (const OffsetAnswer& answer : *answers) {
          if (answer.error) return finish(*answer.error);
          into.at(static_cast<std::size_t>(answer.partition.partition)) = answer.offset;
        }
        ask_on();
      }));
}

SubscribeOptions reading_from(const std::string& topic, const Offsets& offsets) {
  SubscribeOptions options{.topics = {topic}, .from = Position::start()};
  for (std::size_t nth = 0; nth < offsets.size(); ++nth)
    options.partitions.push_back({{topic, static_cast<std::int32_t>(nth)}, Position::offset(offsets[nth])});
  return options;
}

}  // namespace sluice::gateway
