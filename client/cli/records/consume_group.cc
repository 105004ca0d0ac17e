// `sluice consume --group`: reads as a member of a consumer group, which keeps its position in each partition.
// A record counts as processed once it is written out. Without --follow it ends when the group has
// processed everything that was there at the start, whichever member has read it.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "client/cli/base/moment.h"
#include "client/cli/base/ranges.h"
#include "client/cli/records/consume.h"
#include "client/cli/records/reading.h"
#include "protocol/base/shell_word.h"

namespace sluice::cli {
namespace {

constexpr auto kPositionsEvery = std::chrono::milliseconds(500);  ///< between two looks at the group's positions

class GroupConsuming {
 public:
  GroupConsuming(Session& session, const ConsumeOptions& given, const ReadChoice& choice)
      : session_(session), given_(given), choice_(choice) {}
  int run();

 private:
  int check_flags();
  int find_ends(const Admin& admin);
  void note_positions(const Admin& admin) const;
  bool take(Reading& reading, const Batch& batch);
  bool has_processed_all(Reading& reading, const Admin& admin);

  Session& session_;
  const ConsumeOptions& given_;
  const ReadChoice& choice_;
  const std::string attempt_ =
      fmt::format("cannot consume '{}' in the group '{}'", fmt::join(given_.topics, "', '"), *given_.group);
  Position from_;
  std::map<std::pair<std::string, std::int32_t>, std::int64_t> ends_;  ///< of all partitions at the start
  std::set<std::pair<std::string, std::int32_t>> at_until_;            ///< their next records are later than --until
  std::int64_t left_ = -1;
  std::chrono::steady_clock::time_point looked_{};
};

int GroupConsuming::check_flags() {
  if (given_.group->empty()) return session_.misused("--group is empty", "name the group, for example --group billing");
  if (given_.partition || given_.to)
    return session_.misused(
        fmt::format("{} and --group exclude each other", given_.partition ? "--partition" : "--to"),
        "a group shares the partitions among its members, and reads on where it was; --until limits the time");
  const auto place = place_in_all(choice_.from.value_or(From()));
  if (!place)
    return session_.misused(
        fmt::format("'{}' is a place in one partition, and a group reads all", given_.from.value_or("")),
        "--from takes start, end or @TIME here; `sluice group reset` sets other positions");
  from_ = *place;
  left_ = given_.count.value_or(-1);
  return kDone;
}

int GroupConsuming::find_ends(const Admin& admin) {
  auto topics = admin.list_topics(given_.topics, session_.timeout()).get();
  if (!topics) return session_.complain(attempt_, topics.error());
  if (topics->empty() && !given_.follow)
    return session_.complain(ErrorCode::unknown_topic, attempt_ + ": no topic matches",
                             "`sluice topic list` shows them; --follow waits for one");
  const bool with_open = given_.uncommitted || given_.follow;  // --follow waits for the outcomes of transactions
  for (const TopicInfo& topic : *topics) {
    std::vector<std::int32_t> partitions;
    for (std::size_t nth = 0; nth < topic.partitions.size(); ++nth)
      partitions.push_back(static_cast<std::int32_t>(nth));
    const auto ranges = readable_ranges(session_, admin, topic.name, partitions, with_open);
    if (!ranges) return session_.complain(attempt_, ranges.error());
    for (const auto& [partition, range] : *ranges) ends_[{topic.name, partition}] = range.end;
    if (!choice_.end_ms) continue;
    const auto places =
        places_in(admin, topic.name, *ranges, {From::At::time, *choice_.end_ms}, session_.timeout(), with_open);
    if (!places) return session_.complain(attempt_, places.error());
    for (const auto& [partition, place] : *places)
      ends_[{topic.name, partition}] = std::min(place, ranges->at(partition).end);
  }
  return kDone;
}

/// Committed positions win over --from and --since, which surprises a user who wants to read old records again.
void GroupConsuming::note_positions(const Admin& admin) const {
  const auto told = admin.describe_group(*given_.group, session_.timeout()).get();
  if (!told) return;
  std::set<std::string> topics;
  for (const GroupPartition& one : told->partitions)
    if (one.position >= 0 && ends_.contains({one.partition.topic, one.partition.partition}))
      topics.insert(one.partition.topic);
  if (topics.empty()) return;
  const From from = choice_.from.value_or(From());
  const std::string place = from.at == From::At::time  ? "@" + moment_text(from.value)
                            : from.at == From::At::end ? "end"
                                                       : "start";
  session_.note(
      fmt::format("the group has positions, and {} applies only to partitions without one; `sluice group reset {} "
                  "--topic {} --to {}` moves them",
                  given_.times.since ? "--since" : "--from", shell_word(visible(*given_.group)),
                  fmt::join(topics, " --topic "), place));
}

/// Returns false after the last record of --count. The rest of the batch remains for the group.
bool GroupConsuming::take(Reading& reading, const Batch& batch) {
  for (const Record& record : batch) {
    if (choice_.end_ms && record.timestamp_ms >= *choice_.end_ms) {
      TopicPartition partition{std::string(record.topic), record.partition};
      reading.leave(partition);
      reading.processed_before(record.offset);
      at_until_.emplace(std::move(partition.topic), partition.partition);
      return true;
    }
    if (!given_.filter.takes(record)) continue;
    reading.write(choice_.format, record);
    if (left_ < 0) continue;
    if (--left_ != 0) continue;
    reading.processed_before(record.offset + 1);
    return false;
  }
  return true;
}

bool GroupConsuming::has_processed_all(Reading& reading, const Admin& admin) {
  const auto now = std::chrono::steady_clock::now();
  if (now - looked_ < kPositionsEvery) return false;
  looked_ = now;
  if (!reading.commit()) return false;  // it lost its partitions, and gets others
  const auto told = admin.describe_group(*given_.group, session_.timeout()).get();
  if (!told) {
    if (!told.error().retriable) reading.fail(told.error());
    return false;
  }
  std::size_t over = 0;
  for (const GroupPartition& partition : told->partitions) {
    const auto end = ends_.find({partition.partition.topic, partition.partition.partition});
    if (end == ends_.end()) continue;
    if (at_until_.contains(end->first) ||
        (partition.position >= end->second && partition.position <= partition.end_offset))
      ++over;
  }
  return over == ends_.size();
}

int GroupConsuming::run() {
  if (const int wrong = check_flags(); wrong != kDone) return wrong;
  auto client = session_.connect();
  if (!client) return kFailed;
  const Admin admin = client->admin();
  if (const int wrong = find_ends(admin); wrong != kDone) return wrong;
  if (choice_.from || given_.from_beginning) note_positions(admin);
  if (!given_.filter.takes_all()) session_.note("records that do not match count as processed by the group, too");
  Reading reading(session_, attempt_,
                  {.by_itself = !given_.follow,
                   .counted = given_.count || choice_.end_ms,
                   .with_a_topic = false,
                   .in_group = true});
  SubscribeOptions options;
  options.topics = given_.topics;
  options.group = *given_.group;
  options.from = from_;
  options.uncommitted = given_.uncommitted;
  if (!reading.start(*client, std::move(options))) return kFailed;
  bool follows = given_.follow;
  while (reading.goes_on()) {
    if (follows && choice_.end_ms && wall_ms() >= *choice_.end_ms) {
      follows = false;
      if (find_ends(admin) != kDone) return std::max<int>(reading.finish(), kFailed);
    }
    const Batch* batch = reading.next();
    if (batch && !take(reading, *batch)) break;
    if (!batch && !follows && reading.goes_on() && has_processed_all(reading, admin)) break;
  }
  return reading.finish();
}

}  // namespace

int consume_in_group(Session& session, const ConsumeOptions& given, const ReadChoice& choice) {
  return GroupConsuming(session, given, choice).run();
}

}  // namespace sluice::cli
