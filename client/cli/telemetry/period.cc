#include "client/cli/telemetry/period.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace sluice::cli {

Result<std::vector<TopicPartition>> partitions_of_topic(const Lookup& lookup, const std::string& topic) {
  const auto topics = lookup.client.admin().list_topics({topic}, lookup.timeout).get();
  if (!topics) return topics.error();
  const auto found = std::ranges::find(*topics, topic, &TopicInfo::name);
  if (found == topics->end() || found->partitions.empty())
    return Error{ErrorCode::unknown_topic, fmt::format("there is no topic '{}'", visible(topic)), false, 0};
  std::vector<TopicPartition> partitions;
  while (partitions.size() < found->partitions.size())
    partitions.push_back({topic, static_cast<std::int32_t>(partitions.size())});
  return partitions;
}

Result<std::vector<Stretch>> stretches_in(const Lookup& lookup, const std::vector<TopicPartition>& partitions,
                                          Period period, bool uncommitted) {
  std::vector<Stretch> stretches;
  stretches.reserve(partitions.size());
  for (const TopicPartition& partition : partitions) stretches.push_back({partition, {}, uncommitted});
  std::optional<Error> failure;
  const auto ask = [&](Position position, const std::function<void(Stretch&, std::int64_t)>& take) {
    if (failure || partitions.empty()) return;
    std::vector<OffsetQuery> queries;
    queries.reserve(partitions.size());
    for (const TopicPartition& partition : partitions) queries.push_back({partition, position, uncommitted});
    const auto answers = lookup.client.admin().offsets(std::move(queries), lookup.timeout).get();
    if (!answers) failure = answers.error();
    for (std::size_t nth = 0; !failure && nth < answers->size(); ++nth) {
      failure = (*answers)[nth].error;
      take(stretches[nth], (*answers)[nth].offset < 0 ? stretches[nth].range.end : (*answers)[nth].offset);
    }
  };
  ask(Position::start(), [](Stretch& stretch, std::int64_t offset) {
    stretch.range.start = offset;
    stretch.is_cut = offset > 0;
  });
  ask(Position::end(), [](Stretch& stretch, std::int64_t offset) { stretch.range.end = offset; });
  if (period.since_ms)
    ask(Position::time(std::max<std::int64_t>(0, *period.since_ms)), [](Stretch& stretch, std::int64_t offset) {
      stretch.is_cut &= offset <= stretch.range.start;
      stretch.range.start = std::min(offset, stretch.range.end);
    });
  if (period.until_ms)
    ask(Position::time(std::clamp<std::int64_t>(*period.until_ms, 0, INT64_MAX - 1) + 1),
        [](Stretch& stretch, std::int64_t offset) { stretch.range.end = std::min(offset, stretch.range.end); });
  if (failure) return *failure;
  return stretches;
}

std::string reach_text(const std::vector<Stretch>& read, Period period) {
  const std::string until = period.until_ms ? "from " + moment_text(*period.until_ms) + " " : "";
  if (period.since_ms) return until + "back to " + moment_text(*period.since_ms);
  std::int64_t oldest_ms = INT64_MAX;
  for (const Stretch& stretch : read)
    if (stretch.oldest_ms >= 0) oldest_ms = std::min(oldest_ms, stretch.oldest_ms);
  return until +
         (oldest_ms == INT64_MAX ? "back to the beginning" : "back to the oldest record, of " + moment_text(oldest_ms));
}

std::vector<std::string> gaps_in(const std::vector<Stretch>& read, std::uint64_t unreadable) {
  std::vector<std::string> gaps;
  std::map<std::string, std::int64_t> whole_since_ms;
  for (const Stretch& stretch : read) {
    const std::string& topic = stretch.partition.topic;
    if (stretch.is_cut) whole_since_ms[topic] = std::max(whole_since_ms[topic], stretch.oldest_ms);
    if (stretch.lacks_others)
      gaps.push_back(fmt::format("some partitions of {} were not searched; see `sluice status`", topic));
    if (stretch.is_damaged) gaps.push_back(fmt::format("some records of {} are damaged; see `sluice status`", topic));
  }
  for (const auto& [topic, since_ms] : whole_since_ms)
    gaps.push_back(fmt::format("retention has deleted records of {}{}", topic,
                               since_ms > 0 ? " from before " + moment_text(since_ms) : ""));
  if (unreadable != 0) gaps.push_back(fmt::format("left out {} in an unknown form", count_of(unreadable, "record")));
  return gaps;
}

}  // namespace sluice::cli
