#include "broker/service/queues/job_walks.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <deque>
#include <memory>
#include <utility>

namespace sluice::broker {
namespace {

constexpr std::size_t kPartitionsWalkedAtOnce = 16;
constexpr std::uint32_t kMostJobsOfQueuePage = 1'000;

struct PartitionWalk {
  ServiceContext& context;
  UniqueFunction<void(std::size_t, JobsCounted)> work;
  UniqueFunction<void(std::vector<Result<std::uint64_t>>)> done;
  std::vector<Result<std::uint64_t>> answers;
  std::size_t begun = 0, ended = 0;

  /// Each further partition would wait as long. So a purge could drop new jobs minutes after its client has given up.
  void give_up(const Error& why) {
    for (; begun < answers.size(); ++begun, ++ended) answers[begun] = fail(why);
  }

  static void begin_next(const std::shared_ptr<PartitionWalk>& walk) {
    if (walk->begun == walk->answers.size()) return;
    const std::size_t nth = walk->begun++;
    walk->work(nth, [walk, nth](Result<std::uint64_t> answer) {
      if (!answer && is_retried_for_jobs(answer.error().code)) walk->give_up(answer.error());
      walk->answers[nth] = std::move(answer);
      if (++walk->ended == walk->answers.size()) return walk->done(walk->answers);
      walk->context.defer([walk] { begin_next(walk); });
    });
  }
};

struct QueuePeek {
  ServiceContext& context;
  JobPeek rest;
  QueueApi::Done<JobPage> done;
  std::deque<std::pair<std::string, JobsAddress>> partitions = {};
  JobPage page = {};

  static void go_on(std::unique_ptr<QueuePeek> peek) {
    if (peek->partitions.empty()) return peek->done(std::move(peek->page));
    const auto& [topic, at] = peek->partitions.front();
    QueuePeek& self = *peek;
    if (self.rest.most_jobs == 0 || self.rest.most_bytes == 0) {
      self.page.cursor = fmt::format("{}/{}/{}", topic, at.partition.index.value, self.rest.cursor);
      return self.done(std::move(self.page));
    }
    peek_jobs(self.context, at, self.rest, [peek = std::move(peek)](Result<PeekedJobs> peeked) mutable {
      if (!peeked) return peek->done(fail(std::move(peeked.error())));
      peek->take(*std::move(peeked));
      go_on(std::move(peek));
    });
  }

  void take(PeekedJobs peeked) {
    for (JobFacts& job : peeked.jobs) {
      rest.most_jobs -= std::min(rest.most_jobs, 1U);
      rest.most_bytes -= std::min(rest.most_bytes, job.record.size());
      page.jobs.push_back({partitions.front().first, partitions.front().second.partition.index, std::move(job)});
    }
    rest.cursor = std::move(peeked.cursor);
    if (rest.cursor.empty())
      partitions.pop_front();
    else
      rest.most_jobs = 0;  // the partition has ended the page
  }
};

/// Takes the topic and the partition off the front of a cursor.
std::optional<std::pair<std::string, std::int32_t>> take_cursor_place(std::string& cursor) {
  std::pair<std::string, std::int32_t> place(cursor.substr(0, cursor.find('/')), 0);
  if (cursor.empty()) return place;
  if (place.first.size() == cursor.size()) return std::nullopt;
  const auto [end, error] =
      std::from_chars(cursor.c_str() + place.first.size() + 1, cursor.c_str() + cursor.size(), place.second);
  if (error != std::errc() || *end != '/') return std::nullopt;
  cursor.erase(0, static_cast<std::size_t>(end + 1 - cursor.c_str()));
  return place;
}

}  // namespace

Result<JobsAddress> address_of_job(const ClusterView& view, const QueueDefinition& queue, const JobName& job) {
  const TopicInfo* const topic = attached_topic(view, queue.name, job.topic);
  const auto index = static_cast<std::size_t>(job.partition.value);
  if (topic == nullptr || index >= topic->partitions.size())
    return fail(Errc::unknown_topic, fmt::format("queue '{}' has no partition {} of topic '{}'", queue.name,
                                                 job.partition.value, job.topic.substr(0, kMaxTopicNameSize)));
  return JobsAddress{topic->partitions[index].group, {topic->id, job.partition}, queue.id};
}

std::vector<JobsAddress> addresses_of_topics(QueueId queue, const std::vector<const TopicInfo*>& topics) {
  std::vector<JobsAddress> all;
  for (const TopicInfo* const topic : topics)
    for (PartitionIndex index(0); const PartitionPlacement& placed : topic->partitions) {
      all.push_back({placed.group, {topic->id, index}, queue});
      index = index.next();
    }
  return all;
}

void for_many_partitions(ServiceContext& context, std::size_t count,
                         UniqueFunction<void(std::size_t, JobsCounted)> work,
                         UniqueFunction<void(std::vector<Result<std::uint64_t>>)> done) {
  if (count == 0) return done({});
  const auto walk = std::make_shared<PartitionWalk>(
      PartitionWalk{context, std::move(work), std::move(done), std::vector<Result<std::uint64_t>>(count)});
  for (std::size_t nth = 0; nth < kPartitionsWalkedAtOnce; ++nth) PartitionWalk::begin_next(walk);
}

void peek_topics(ServiceContext& context, QueueId queue, const std::vector<const TopicInfo*>& topics, JobPeek peek,
                 QueueApi::Done<JobPage> done) {
  const auto first = take_cursor_place(peek.cursor);
  if (!first) return done(fail(Errc::invalid_argument, "the cursor is not that of an earlier page; begin without one"));
  peek.most_jobs = std::clamp(peek.most_jobs, 1U, kMostJobsOfQueuePage);
  peek.most_bytes = std::clamp<std::size_t>(peek.most_bytes, 1, JobPeek().most_bytes);
  auto walk = std::make_unique<QueuePeek>(QueuePeek{context, std::move(peek), std::move(done)});
  for (const TopicInfo* const topic : topics)
    for (const JobsAddress& at : addresses_of_topics(queue, {topic})) {
      const std::pair place(topic->name, at.partition.index.value);
      if (place < *first) continue;
      if (walk->partitions.empty() && place != *first) walk->rest.cursor.clear();  // the cursor's partition is gone
      walk->partitions.emplace_back(topic->name, at);
    }
  QueuePeek::go_on(std::move(walk));
}

}  // namespace sluice::broker
