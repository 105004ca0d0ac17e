#include "client/cli/backup/backup_cut.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "client/cli/backup/backup_groups.h"
#include "client/cli/backup/backup_json.h"
#include "client/cli/backup/bucket_contents.h"
#include "protocol/platform/bucket_names.h"

namespace sluice::cli {
namespace {

constexpr auto kLookForQuietFor = std::chrono::seconds(2);
constexpr auto kAskForEndsEvery = std::chrono::milliseconds(20);

using TopicOffsets = std::map<std::string, std::vector<std::int64_t>>;

/// Asks for one offset in each partition of the backup.
struct OffsetSurvey {
  /// Only an `uncommitted` end lies behind open transactions.
  Outcome ask(Position position, bool uncommitted, TopicOffsets& into) const {
    std::vector<OffsetQuery> queries;
    for (const BackupTopic& topic : backup.topics)
      for (std::int32_t index = 0; index < std::ssize(topic.partitions) && !topic.memory; ++index)
        queries.push_back({{topic.name, index}, position, uncommitted});
    into.clear();
    if (queries.empty()) return {};
    const auto answers = admin.offsets(std::move(queries), session.timeout()).get();
    if (!answers)
      return Problem{"cannot ask for offsets: " + answers.error().message, std::string(answers.error().advice())};
    std::map<std::string, std::string> unread;
    for (const OffsetAnswer& answer : *answers) {
      into[answer.partition.topic].push_back(answer.offset);
      if (answer.error)
        unread.emplace(answer.partition.topic, fmt::format("partition {} cannot be read: {}",
                                                           answer.partition.partition, answer.error->message));
    }
    return leave_out_topics(unread, backup);
  }

  const Session& session;
  const Admin& admin;
  Backup& backup;
};

/// Enters the ends when the transactions that are open now have ended, or when the time is over.
Outcome await_committed_ends(const OffsetSurvey& survey, const Interrupt& interrupt, BackupCut& cut) {
  TopicOffsets written, committed;
  if (auto problem = survey.ask(Position::end(), true, written)) return problem;
  const auto deadline = std::chrono::steady_clock::now() + survey.session.timeout();
  for (;; std::this_thread::sleep_for(kAskForEndsEvery)) {
    if (auto problem = survey.ask(Position::end(), false, committed)) return problem;
    cut.held.clear();
    for (BackupTopic& topic : survey.backup.topics)
      for (std::size_t index = 0; index < topic.partitions.size() && !topic.memory; ++index) {
        const Range held{committed[topic.name].at(index), written[topic.name].at(index)};
        topic.partitions[index].end = held.start;
        if (held.start < held.end) cut.held[topic.name][static_cast<std::int32_t>(index)] = held;
      }
    if (cut.held.empty() || interrupt.raised() || std::chrono::steady_clock::now() >= deadline) return {};
  }
}

/// Transactions leave gaps, and buckets have none. A topic without an answer may have them.
void keep_topics_with_gaps(const OffsetSurvey& survey, TopicOffsets& ends) {
  std::erase_if(ends, [](const auto& topic) { return bucket_of_topic(topic.first).has_value(); });
  if (const auto all = survey.admin.topic_usage({}, survey.session.timeout()).get())
    for (const TopicUsage& topic : *all)
      if (!topic.has_gaps && !topic.error) ends.erase(topic.name);
}

Outcome try_cut(const OffsetSurvey& survey, const Interrupt& interrupt, BackupCut& cut) {
  TopicOffsets before;
  if (auto problem = survey.ask(Position::end(), true, before)) return problem;
  survey.backup.groups.clear();
  cut.moving = ask_groups(survey.session, survey.admin, survey.backup);
  if (auto problem = await_committed_ends(survey, interrupt, cut)) return problem;
  if (auto problem = survey.ask(Position::end(), true, cut.ends)) return problem;
  keep_topics_with_gaps(survey, cut.ends);
  for (const auto& [topic, ends] : cut.ends)
    if (ends != before[topic] || cut.held.contains(topic)) cut.moving.insert(topic);
  return {};
}

void store_held(const std::map<std::string, Ranges>& held, Backup& backup) {
  for (BackupTopic& topic : backup.topics) {
    if (!held.contains(topic.name)) continue;
    for (const auto& [index, range] : held.at(topic.name)) {
      BackupPartition& partition = topic.partitions[static_cast<std::size_t>(index)];
      // The copy of a compacted partition reads on if the transaction ends meanwhile.
      partition.held_from = std::max(range.start, partition.end);
      partition.held_to = range.end;
      backup.incomplete |= partition.held_from < partition.held_to;
    }
  }
}

}  // namespace

Outcome ask_cut(const Session& session, const Admin& admin, const Interrupt& interrupt, Backup& backup,
                BackupCut& cut) {
  const OffsetSurvey survey{session, admin, backup};
  if (auto problem = try_cut(survey, interrupt, cut)) return problem;
  const auto deadline = std::chrono::steady_clock::now() + kLookForQuietFor;
  while (!cut.moving.empty() && cut.held.empty() && !backup.incomplete && !interrupt.raised() &&
         std::chrono::steady_clock::now() < deadline)
    if (auto problem = try_cut(survey, interrupt, cut)) return problem;
  TopicOffsets starts;
  if (auto problem = survey.ask(Position::start(), false, starts)) return problem;
  for (BackupTopic& topic : backup.topics)
    for (std::size_t index = 0; index < topic.partitions.size() && !topic.memory; ++index) {
      BackupPartition& partition = topic.partitions[index];
      partition.start = starts[topic.name].at(index);
      partition.end = std::max(partition.start, partition.end);  // retention may have come between the requests
    }
  return {};
}

void store_cut(BackupCut cut, Backup& backup) {
  store_held(cut.held, backup);
  std::vector<std::string> moving;
  for (const BackupTopic& topic : backup.topics) {
    // The copy of a compacted partition follows its writers.
    const std::vector<std::int64_t>& ends = cut.ends[topic.name];
    for (std::size_t index = 0; index < ends.size(); ++index)
      if (topic.partitions[index].end > ends[index]) cut.moving.insert(topic.name);
    if (cut.moving.contains(topic.name)) moving.push_back(topic.name);
  }
  if (moving.empty()) return;
  backup.warnings.push_back(
      fmt::format("programs were using {} during the backup. If they use transactions, it can hold a part of one, and "
                  "their output can come twice after a restore",
                  names_text(moving)));
}

Outcome leave_out_topics(const std::map<std::string, std::string>& reasons, Backup& backup) {
  if (reasons.empty()) return {};
  Backup lost;
  lost.topics = backup.topics;
  choose_topics(lost, [&](const std::string& name) { return reasons.contains(name); });
  if (lost.topics.size() == backup.topics.size() && !backup.platform)
    return Problem{fmt::format("'{}' {}", reasons.begin()->first, reasons.begin()->second),
                   "look at `sluice status`, and at the broker's log"};
  for (const BackupTopic& topic : lost.topics)
    backup.lacks(fmt::format("the topic '{}'", topic.name), reasons.contains(topic.name)
                                                                ? reasons.at(topic.name)
                                                                : "the other topic of its bucket cannot be read");
  std::erase_if(backup.topics, [&](const BackupTopic& topic) { return lost.find(topic.name) != nullptr; });
  return {};
}

}  // namespace sluice::cli
