#include "broker/service/groups/group_lags.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "broker/service/records/log_figures.h"

namespace sluice::broker {

void GroupLags::add(GroupLags more) {
  if (more.error) error = std::move(more.error);
  other_records += more.other_records;
  for (GroupSigns& one : more.signs)
    if (signs.size() < kMostTopics) signs.push_back(std::move(one));
  std::ranges::move(more.topics, std::back_inserter(topics));
  // The names make the order the same each time.
  std::ranges::sort(topics, [](const TopicLag& one, const TopicLag& other) {
    return std::tie(other.records, one.group) < std::tie(one.records, other.group);
  });
  for (; topics.size() > kMostTopics; topics.pop_back()) other_records += topics.back().records;
}

void collect_log_ranges(ServiceContext& context, const std::optional<std::set<std::string>>& topics,
                        UniqueFunction<void(std::shared_ptr<const LogRanges>)> done) {
  // A silent leader must not use up the time of the whole page of metrics.
  constexpr LogFigureOptions kOptions{.limit = Millis(2'000), .leaders_limit = Millis(1'000), .also_unserved = true};
  std::vector<WantedLog> logs;
  for (const auto& [name, topic] : context.view.topics()) {
    if (topics && !topics->contains(name)) continue;
    for (PartitionIndex index(0); const PartitionPlacement& placed : topic.partitions) {
      logs.push_back({placed.group, {topic.id, index}});
      index = index.next();
    }
  }
  ask_log_figures(context, logs, kOptions, [logs, done = std::move(done)](const std::vector<LogFigures>& told) mutable {
    auto ranges = std::make_shared<LogRanges>();
    for (std::size_t nth = 0; nth < logs.size(); ++nth)
      if (!told[nth].error)
        ranges->emplace(logs[nth].id, LogRange{told[nth].start, told[nth].committed_end, logs[nth].id.topic,
                                               told[nth].aborted_before_start});
    done(std::move(ranges));
  });
}

void LagSum::add(const OffsetKey& key, const CommittedOffset& offset, const LogRange& range) {
  if (key.group != group_ || key.topic != topic_) {
    end_topic();
    group_ = key.group;
    topic_ = key.topic;
  }
  // The position may have moved since the end was read.
  const Offset position = std::max(offset.offset, range.start);
  if (position >= range.end) return;
  of_topic_ += static_cast<std::uint64_t>(range.end.value - position.value);
  if (offset.since_ms < 0) return;
  unmoved_ms_ = std::max(unmoved_ms_, now_ms_ - offset.since_ms);
  unmoved_.push_back({{range.topic, key.partition}, position, now_ms_ - offset.since_ms});
}

void LagSum::end_topic() {
  if (!topic_.empty()) lags_.topics.push_back({group_, topic_, of_topic_, unmoved_ms_, std::exchange(unmoved_, {})});
  of_topic_ = 0;
  unmoved_ms_ = 0;
  topic_.clear();
}

GroupLags LagSum::take() {
  end_topic();
  GroupLags bounded;
  bounded.add(std::move(lags_));
  return bounded;
}

}  // namespace sluice::broker
