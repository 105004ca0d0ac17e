// `sluice logs --follow`: the lines that come.
#include <algorithm>
#include <map>
#include <utility>

#include "client/cli/logs/line_order.h"
#include "client/cli/logs/log_reading.h"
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

/// A topic joins again at its start when a lost right comes back. A topic that was made anew has later times.
class SeenRecords {
 public:
  explicit SeenRecords(const std::vector<Stretch>& read) {
    for (const Stretch& one : read)
      ends_[{one.partition.topic, one.partition.partition}] = {one.range.end, one.newest_ms};
  }

  bool is_new(const Record& record) {
    auto& [offset, time_ms] = ends_[{std::string(record.topic), record.partition}];
    if (record.offset < offset && record.timestamp_ms <= time_ms) return false;
    offset = record.offset + 1;
    time_ms = record.timestamp_ms;
    return true;
  }

 private:
  std::map<std::pair<std::string, std::int32_t>, std::pair<std::int64_t, std::int64_t>> ends_;
};

/// A cluster without a majority can keep its connections open. Its services must not just look quiet.
class StallNotes {
 public:
  StallNotes(const Session& session, Admin admin) : session_(session), admin_(std::move(admin)) {}

  void look(const Reading& reading) {
    const auto every = std::min(std::chrono::milliseconds(5'000), session_.timeout());
    if (question_ && question_->ready()) {
      const auto ends = question_->get();
      question_.reset();
      const bool stalls = !ends || std::ranges::any_of(*ends, [](const OffsetAnswer& one) {
        return one.error && (one.error->code == ErrorCode::not_leader || one.error->code == ErrorCode::timed_out);
      });
      if (std::exchange(stalls_, stalls) != stalls)
        session_.note(stalls ? "the broker does not serve all logs at present; see `sluice status`"
                             : "the broker serves the logs again");
    }
    if (question_ || follower_ms() < asked_ms_ + every.count()) return;
    asked_ms_ = follower_ms();
    std::vector<OffsetQuery> queries;
    for (const PartitionPosition& at : reading.positions()) queries.push_back({at.partition, Position::end()});
    if (!queries.empty()) question_ = admin_.offsets(std::move(queries), every);
  }

 private:
  const Session& session_;
  const Admin admin_;
  std::optional<Pending<std::vector<OffsetAnswer>>> question_;
  std::int64_t asked_ms_ = follower_ms();
  bool stalls_ = false;
};

}  // namespace

int follow_lines(Session& session, Client client, const std::set<std::string>& topics, const std::vector<Stretch>& read,
                 LinePicker& picker) {
  Reading reading(session, "cannot follow the logs", {.by_itself = false, .with_a_topic = false});
  StallNotes stalls(session, client.admin());
  SeenRecords seen(read);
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
        if (seen.is_new(record)) picker.pick(record, hold);
        reading.count(record);
      }
    if (was_readable && picker.unreadable() != unreadable_before)
      session.note("records in an unknown form are left out");
    sorter.advance(follower_ms());
    stalls.look(reading);
  }
  sorter.finish();
  return is_subscribed ? reading.finish() : kFailed;
}

}  // namespace sluice::cli
