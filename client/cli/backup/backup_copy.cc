// Each thread has its own subscription to a share of the partitions. So memory and open files are
// limited, whatever the number of partitions, and one long partition does not hold up the others.
#include "client/cli/backup/backup_copy.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>

#include "client/cli/backup/backup_partition.h"
#include "client/cli/base/terminal.h"

namespace sluice::cli {
namespace {

constexpr std::size_t kPartitionsOfShare = 32;
constexpr std::uint64_t kRecordsOfShare = 100'000;
constexpr int kMostRounds = 10;
constexpr auto kPollWait = std::chrono::milliseconds(200);

bool is_gone(const Error& why) {
  return why.code == ErrorCode::unknown_topic || why.code == ErrorCode::unknown_topic_id;
}

Problem broker_problem(std::string_view attempt, const Error& error) {
  return {fmt::format("{}: {}", attempt, error.message), std::string(error.advice())};
}

}  // namespace

/// The partitions that one subscription has to read, as indexes into the backup.
struct BackupCopy::Share {
  std::vector<std::pair<std::size_t, std::size_t>> partitions;
  std::uint64_t records = 0;
  // Only copy_on() sets these. Its shares have one partition.
  ChunkCensus* census = nullptr;
  std::int64_t end = 0;
  IsGarbage is_garbage = {};
};

struct BackupCopy::Part {
  Part(const BackupCopy& of, const Share& share, std::size_t topic_at, std::size_t index, const BackupPartition& known)
      : topic(topic_at),
        name{of.backup_.topics[topic_at].name, static_cast<std::int32_t>(index)},
        census(share.census),
        is_garbage(share.is_garbage),
        compacted(census == nullptr && of.backup_.topics[topic_at].has_policy("compact")),
        next(known.bytes == 0 ? known.start : known.end),
        end(census == nullptr ? known.end : share.end),
        file(of.directory_, name.topic, index, known.bytes == 0 ? BackupPartition{next, next} : known) {}
  /// Makes the partition end without its other records. Its topic is then left out.
  void give_up(std::string_view why) {
    fault = fmt::format("partition {} cannot be read: {}", name.partition, why);
    next = end;
  }
  void give_up_damaged(std::int64_t from, std::int64_t to) {
    give_up(fmt::format("its records {} to {} are damaged at the broker", from, to - 1));
  }

  const std::size_t topic;
  const TopicPartition name;
  ChunkCensus* const census;
  const IsGarbage is_garbage;
  const bool compacted;  ///< not the data of a bucket, where no key is replaced, and tombstones don't matter
  std::int64_t next;     ///< all offsets below it have been read
  std::int64_t end;      ///< that of a compacted partition moves on until the reading catches up
  int rounds = 1;
  PartitionWriter file;
  bool done = false;
  std::string fault;
};

/// The partitions of one subscription.
struct BackupCopy::Parts {
  /// Returns the partition if it is still being read; otherwise nullptr.
  Part* find(const TopicPartition& name) const {
    const auto found = all.find({name.topic, name.partition});
    return found == all.end() || found->second->done ? nullptr : found->second.get();
  }
  struct Gone {
    std::mutex mutex;
    std::vector<SubscriptionNotice> notices;
  };
  std::map<std::pair<std::string, std::int32_t>, std::unique_ptr<Part>> all;
  std::size_t left = 0;  ///< the number that is still being read
  std::shared_ptr<Gone> gone = std::make_shared<Gone>();
};

std::vector<BackupCopy::Share> BackupCopy::shares(const std::set<std::size_t>& topics) const {
  std::vector<Share> all;
  for (const std::size_t topic : topics)
    for (std::size_t index = 0; index < backup_.topics[topic].partitions.size(); ++index) {
      const std::uint64_t records = backup_.topics[topic].partitions[index].records();
      if (records == 0) continue;
      if (all.empty() || all.back().partitions.size() == kPartitionsOfShare ||
          all.back().records + records > kRecordsOfShare)
        all.emplace_back();
      all.back().partitions.emplace_back(topic, index);
      all.back().records += records;
    }
  std::ranges::sort(all, std::greater(), &Share::records);  // the longest first, so that no long one is left at the end
  return all;
}

void BackupCopy::fail(Problem problem) {
  const std::lock_guard lock(mutex_);
  if (!problem_) problem_ = std::move(problem);
  crew_.stop();
}

Outcome BackupCopy::copy(const std::set<std::size_t>& topics) { return copy_shares(shares(topics)); }

Outcome BackupCopy::ask_ends(const BackupTopic& topic, std::vector<std::int64_t>& into) {
  std::vector<OffsetQuery> queries;
  for (std::int32_t index = 0; index < std::ssize(topic.partitions); ++index)
    queries.push_back({{topic.name, index}, Position::end()});
  const auto refused = [&](const Error& why) -> Outcome {
    if (!is_gone(why)) unreadable_.emplace(topic.name, "cannot be read: " + why.message);
    gone_.insert(topic.name);
    into.clear();
    return {};
  };
  const auto answers = client_.admin().offsets(std::move(queries), timeout_).get();
  if (!answers) return refused(answers.error());
  for (const OffsetAnswer& answer : *answers) {
    if (answer.error) return refused(*answer.error);
    into.push_back(answer.offset);
  }
  return {};
}

Outcome BackupCopy::copy_anew(std::size_t topic) {
  BackupTopic& known = backup_.topics[topic];
  std::vector<std::int64_t> ends;
  if (auto problem = ask_ends(known, ends); problem || ends.empty()) return problem;
  for (std::size_t index = 0; index < ends.size(); ++index) {
    BackupPartition& old = known.partitions[index];
    if (auto problem = PartitionWriter(directory_, known.name, index, old).begin_anew(old.start)) return problem;
    old = {old.start, std::max(old.start, ends[index])};
  }
  return copy({topic});
}

Outcome BackupCopy::copy_on(std::size_t topic, ChunkCensus& census, const IsGarbage& is_garbage) {
  std::vector<std::int64_t> ends;
  if (auto problem = ask_ends(backup_.topics[topic], ends)) return problem;
  std::vector<Share> all;
  for (std::size_t index = 0; index < ends.size(); ++index) {
    BackupPartition& known = backup_.topics[topic].partitions[index];
    if (known.bytes == 0) known.end = known.start;
    if (ends[index] > known.end) all.push_back({{{topic, index}}, 0, &census, ends[index], is_garbage});
  }
  return copy_shares(all);
}

Outcome BackupCopy::copy_shares(const std::vector<Share>& all) {
  crew_.run(all.size(), [&](std::size_t nth) {
    if (auto problem = copy_share(all[nth])) fail(std::move(*problem));
  });
  return problem_;
}

Outcome BackupCopy::copy_share(const Share& share) {
  Parts parts;
  for (const auto& [topic, index] : share.partitions) {
    auto part = std::make_unique<Part>(*this, share, topic, index, backup_.topics[topic].partitions[index]);
    parts.all.emplace(std::pair(part->name.topic, part->name.partition), std::move(part));
  }
  parts.left = parts.all.size();
  Subscriber subscriber;
  if (auto problem = subscribe(parts, subscriber)) return problem;
  auto heard = std::chrono::steady_clock::now();
  while (parts.left != 0 && !crew_.stopped()) {
    auto batch = subscriber.poll(kPollWait);
    if (!batch) return broker_problem("cannot read the records", batch.error());
    const std::optional<Batch::Extent> extent = batch->extent();
    if (!extent) {
      if (auto problem = look_at_silent(parts, subscriber)) return problem;
      if (parts.left == 0 || std::chrono::steady_clock::now() - heard < timeout_) continue;
      const std::size_t before = parts.left;
      if (auto problem = end_unserved(parts)) return problem;
      heard = std::chrono::steady_clock::now();
      if (parts.left != before) continue;
      return Problem{fmt::format("the broker has sent nothing for {} s, and {} not whole",
                                 std::chrono::duration_cast<std::chrono::seconds>(timeout_).count(),
                                 count_of(parts.left, "partition") + (parts.left == 1 ? " is" : " are")),
                     "look at the broker's log, or give it more time with --timeout"};
    }
    Part* const part = parts.find({std::string(extent->topic), extent->partition});
    if (part == nullptr) continue;
    const bool is_stale = extent->missed_deletes && part->census == nullptr;
    if (auto problem = is_stale ? begin_again(*part, subscriber) : take(*part, *batch, *extent)) return problem;
    if (part->next >= part->end) {
      if (auto problem = end_of(parts, *part)) return problem;
      if (parts.left != 0) (void)subscriber.pause({part->name}).get();  // others may keep writing to this partition
    }
    heard = std::chrono::steady_clock::now();
  }
  (void)subscriber.close().get();
  return {};
}

/// Subscribes to the partitions. Topics that were deleted meanwhile are left out.
Outcome BackupCopy::subscribe(Parts& parts, Subscriber& into) {
  while (parts.left != 0) {
    SubscribeOptions options;
    options.credit_bytes = std::uint64_t{4} << 20;
    options.empty_batches = true;
    options.on_notice = [gone = parts.gone](const SubscriptionNotice& notice) {
      if (notice.kind != SubscriptionNotice::Kind::gone) return;
      const std::lock_guard lock(gone->mutex);
      gone->notices.push_back(notice);
    };
    for (const auto& [name, part] : parts.all)
      if (!part->done) options.partitions.push_back({part->name, Position::offset(part->next)});
    auto subscriber = client_.subscribe(std::move(options), timeout_).get();
    if (subscriber) {
      into = std::move(*subscriber);
      return {};
    }
    const std::size_t before = parts.left;
    if (is_gone(subscriber.error())) {
      auto topics = client_.admin().list_topics({}, timeout_).get();
      if (!topics) return broker_problem("cannot list the topics", topics.error());
      for (const auto& [name, part] : parts.all)
        if (!std::ranges::binary_search(*topics, part->name.topic, {}, &TopicInfo::name)) end_gone(parts, *part);
    } else if (auto problem = end_unserved(parts)) {
      return problem;
    }
    if (parts.left == before) return broker_problem("cannot read the records", subscriber.error());
  }
  return {};
}

/// Handles partitions that sent nothing for a moment, and may never send more.
Outcome BackupCopy::look_at_silent(Parts& parts, const Subscriber& subscriber) {
  // The last records may have been deleted meanwhile.
  for (const PartitionPosition& at : subscriber.positions()) {
    Part* const part = parts.find(at.partition);
    if (part == nullptr || at.position < part->end) continue;
    if (auto problem = skip_to(*part, part->end)) return problem;
    if (auto problem = end_of(parts, *part)) return problem;
  }
  std::vector<SubscriptionNotice> notices;
  {
    const std::lock_guard lock(parts.gone->mutex);
    notices.swap(parts.gone->notices);
  }
  for (const SubscriptionNotice& notice : notices) {
    Part* const part = parts.find(notice.partition);
    if (part == nullptr) continue;
    if (notice.why && !is_gone(*notice.why)) part->give_up(notice.why->message);
    end_gone(parts, *part);
  }
  return {};
}

Outcome BackupCopy::take(Part& part, const Batch& batch, const Batch::Extent& extent) {
  // Compaction may have replaced a record by one behind the end that the partition had at first.
  if (part.compacted) part.end = batch.high_watermark();
  if (extent.damaged) {
    part.give_up_damaged(extent.from, extent.to);
    return {};
  }
  if (auto problem = skip_to(part, std::max(part.next, std::min(extent.from, part.end)))) return problem;
  const std::uint64_t before = part.file.written().bytes;
  std::uint64_t records = 0;
  for (const Record& record : batch) {
    if (record.offset < part.next || record.offset >= part.end) continue;
    if (part.is_garbage && part.is_garbage(record)) continue;
    if (auto problem = part.file.add(record)) return problem;
    ++records;
    if (part.census == nullptr || !record.value) continue;
    const std::lock_guard lock(mutex_);
    part.census->add(part.name.partition, record.offset, record.key.value_or(""));
  }
  part.next = std::max(part.next, extent.to);
  crew_.did(records, part.file.written().bytes - std::min(before, part.file.written().bytes));
  return {};
}

/// The file may have keys whose tombstones are gone.
Outcome BackupCopy::begin_again(Part& part, const Subscriber& subscriber) const {
  if (++part.rounds > kMostRounds)
    return Problem{fmt::format("compaction removes the tombstones of '{}' faster than they are read", part.name.topic),
                   fmt::format("`sluice topic set {} delete.retention.ms=1d` keeps them longer", part.name.topic)};
  const auto start = subscriber.seek(part.name, Position::start(), timeout_).get();
  if (!start) return broker_problem("cannot read the records", start.error());
  part.next = *start;
  return part.file.begin_anew(*start);
}

/// Reading goes on at this offset. If records before it were deleted, the file has to begin there.
Outcome BackupCopy::skip_to(Part& part, std::int64_t offset) const {
  if (offset == part.next) return {};
  auto start = client_.admin().offsets({{part.name, Position::start()}}, timeout_).get();
  if (!start) return broker_problem("cannot read the records", start.error());
  if (start->front().offset < offset) {
    part.give_up_damaged(part.next, offset);
    return {};
  }
  part.next = offset;
  return part.file.begin_anew(offset);
}

void BackupCopy::end_gone(Parts& parts, Part& part) {
  if (std::exchange(part.done, true)) return;
  --parts.left;
  const std::lock_guard lock(mutex_);
  gone_.insert(part.name.topic);
  if (!part.fault.empty()) unreadable_.emplace(part.name.topic, part.fault);
}

/// Ends the partitions that have stopped, or have lost their leader.
Outcome BackupCopy::end_unserved(Parts& parts) {
  std::vector<OffsetQuery> queries;
  for (const auto& [name, part] : parts.all)
    if (!part->done) queries.push_back({part->name, Position::end()});
  const auto answers = client_.admin().offsets(std::move(queries), timeout_).get();
  if (!answers) return broker_problem("cannot read the records", answers.error());
  for (const OffsetAnswer& answer : *answers) {
    Part* const part = parts.find(answer.partition);
    if (part == nullptr || !answer.error) continue;
    if (!is_gone(*answer.error)) part->give_up(answer.error->message);
    end_gone(parts, *part);
  }
  return {};
}

Outcome BackupCopy::end_of(Parts& parts, Part& part) {
  if (!part.fault.empty()) {
    end_gone(parts, part);
    return {};
  }
  part.done = true;
  --parts.left;
  if (auto problem = part.census == nullptr ? part.file.finish() : part.file.sync()) return problem;
  BackupPartition& known = backup_.topics[part.topic].partitions[static_cast<std::size_t>(part.name.partition)];
  if (part.file.written().start != known.start) {
    const std::lock_guard lock(mutex_);
    deleted_[part.name.topic] += static_cast<std::uint64_t>(part.file.written().start - known.start);
  }
  known = part.file.written();
  return {};
}

}  // namespace sluice::cli
