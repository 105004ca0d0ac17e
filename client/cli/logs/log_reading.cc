#include "client/cli/logs/log_reading.h"

#include <deque>
#include <map>

#include "client/cli/logs/line_order.h"
#include "client/cli/records/reading.h"

namespace sluice::cli {
namespace {

std::int64_t follower_ms() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now().time_since_epoch())
      .count();
}

/// A subscription can't name a topic that does not exist. So it is renewed when a missing one has been created.
class FollowedTopics {
 public:
  FollowedTopics(Client client, const std::set<std::string>& topics, const std::vector<Stretch>& read, Reading& reading)
      : client_(std::move(client)), wanted_(topics), reading_(reading) {
    for (const Stretch& stretch : read) first_.push_back({stretch.partition, stretch.range.end});
  }

  bool start() { return subscribe(first_, {}); }

  /// Returns false after a failure, which is reported.
  bool add_new_topics() {
    constexpr std::chrono::milliseconds kEvery{500};
    if (wanted_.empty() || follower_ms() < looked_ms_ + kEvery.count()) return true;
    looked_ms_ = follower_ms();
    const std::vector<PartitionPosition> positions = reading_.positions();
    std::set<std::string> missing = wanted_, created;
    for (const PartitionPosition& at : positions) missing.erase(at.partition.topic);
    if (missing.empty()) return true;
    if (const auto topics = client_.admin().list_topics({kAllLogTopics}, kEvery).get())
      for (const TopicInfo& topic : *topics)
        if (missing.contains(topic.name)) created.insert(topic.name);
    return created.empty() || subscribe(positions, std::move(created));
  }

 private:
  bool subscribe(const std::vector<PartitionPosition>& positions, std::set<std::string> topics) {
    SubscribeOptions options{.from = Position::start(), .credit_bytes = 4U << 20, .max_deliver_bytes = 128U << 10};
    for (const PartitionPosition& at : positions) {
      topics.insert(at.partition.topic);
      if (at.position >= 0) options.partitions.push_back({at.partition, Position::offset(at.position)});
    }
    if (wanted_.empty()) topics = {kAllLogTopics};
    // No service has this topic. The pattern only keeps a subscription without topics open.
    topics.insert("otlp_logs..*");
    options.topics.assign(topics.begin(), topics.end());
    return reading_.start(client_, std::move(options));
  }

  Client client_;
  const std::set<std::string>& wanted_;
  Reading& reading_;
  std::vector<PartitionPosition> first_;
  std::int64_t looked_ms_ = 0;
};

}  // namespace

Result<WrittenLines> write_newest_lines(const Lookup& lookup, std::vector<Stretch>& stretches, LinePicker& picker,
                                        std::size_t count, Output& output) {
  NewestLines newest(count);
  const auto wants = [&](std::int64_t arrival_ms) { return newest.wants(arrival_ms); };
  const auto take = [&](const Record& record) {
    if (wants(record.timestamp_ms)) picker.pick(record, [&](ShownLine line) { newest.add(std::move(line)); });
  };
  for (Stretch& stretch : stretches)
    if (const auto read = read_backwards(lookup, stretch, take, wants); !read) return read.error();
  for (Stretch& stretch : stretches) stretch.is_cut &= wants(stretch.oldest_ms);
  WrittenLines written;
  if (newest.is_cut()) written.cut_at_ms = newest.complete_from_ms();
  LineSorter sorter(kSortedWithinMs, [&](std::string_view text) { output.write(text); });
  for (ShownLine& line : std::move(newest).take()) {
    sorter.add(std::move(line));
    ++written.count;
  }
  sorter.finish();
  return written;
}

Result<WrittenLines> write_all_lines(const Lookup& lookup, std::vector<Stretch>& stretches, LinePicker& picker,
                                     Output& output) {
  std::deque<RangeReader> readers;
  std::multimap<std::int64_t, std::pair<RangeReader*, const Record*>> next;  // by arrival
  for (Stretch& stretch : stretches)
    next.emplace(INT64_MIN, std::pair(&readers.emplace_back(lookup, stretch, stretch.range), nullptr));
  WrittenLines written;
  LineSorter sorter(kSortedWithinMs, [&](std::string_view text) {
    output.write(text);
    ++written.count;
  });
  while (!next.empty() && output.usable()) {
    const auto [reader, record] = next.extract(next.begin()).mapped();
    if (record != nullptr) picker.pick(*record, [&](ShownLine line) { sorter.add(std::move(line)); });
    const auto following = reader->next();
    if (!following) return following.error();
    if (*following != nullptr) next.emplace((*following)->timestamp_ms, std::pair(reader, *following));
  }
  sorter.finish();
  return written;
}

int follow_lines(Session& session, Client client, const std::set<std::string>& topics, const std::vector<Stretch>& read,
                 LinePicker& picker) {
  Reading reading(session, "cannot follow the logs", {.by_itself = false, .with_a_topic = false});
  FollowedTopics followed(std::move(client), topics, read, reading);
  LineSorter sorter(kFollowedWithinMs, [&](std::string_view text) { reading.output().write(text); });
  const auto hold = [&](ShownLine line) {
    line.arrival_ms = follower_ms();
    sorter.add(std::move(line));
  };
  const std::uint64_t unreadable_before = picker.unreadable();
  bool is_subscribed = followed.start();
  for (; is_subscribed && reading.goes_on(); is_subscribed = followed.add_new_topics()) {
    const bool was_readable = picker.unreadable() == unreadable_before;
    if (const Batch* const batch = reading.next())
      for (const Record& record : *batch) {
        picker.pick(record, hold);
        reading.count(record);
      }
    if (was_readable && picker.unreadable() != unreadable_before)
      session.note("records in an unknown form are left out");
    sorter.advance(follower_ms());
  }
  sorter.finish();
  return is_subscribed ? reading.finish() : kFailed;
}

}  // namespace sluice::cli
