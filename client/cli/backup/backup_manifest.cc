#include "client/cli/backup/backup_manifest.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstring>
#include <fstream>
#include <nlohmann/json.hpp>
#include <numeric>

#include "client/cli/backup/backup_platform.h"
#include "client/cli/backup/bucket_contents.h"
#include "client/cli/backup/queue_json.h"
#include "client/cli/base/output.h"
#include "client/cli/base/terminal.h"
#include "protocol/base/base64.h"
#include "protocol/base/topic_pattern.h"

namespace sluice::cli {
namespace {

using nlohmann::json;
using nlohmann::ordered_json;

constexpr std::int64_t kDenseFormat = 1, kFormat = 2;
constexpr std::uintmax_t kMostManifest = std::uintmax_t{1} << 30;
constexpr const char* kManifest = "manifest.json";

template <class Parts, class Count>
std::uint64_t sum_of(const Parts& parts, Count count) {
  return std::accumulate(parts.begin(), parts.end(), std::uint64_t{0},
                         [&](std::uint64_t sum, const auto& part) { return sum + count(part); });
}

ordered_json to_json(const BackupTopic& topic) {
  ordered_json settings = ordered_json::object(), partitions = ordered_json::array();
  for (const Setting& setting : topic.settings) settings[setting.name] = setting.value;
  for (const BackupPartition& partition : topic.partitions) {
    partitions.push_back({{"start", partition.start},
                          {"end", partition.end},
                          {"bytes", partition.bytes},
                          {"crc32c", fmt::format("{:08x}", partition.crc)}});
    if (partition.gaps != 0) partitions.back()["gaps"] = partition.gaps;
    if (partition.held_from < partition.held_to) {
      partitions.back()["held_from"] = partition.held_from;
      partitions.back()["held_to"] = partition.held_to;
    }
  }
  ordered_json told = {{"name", topic.name},
                       {"storage", topic.memory ? "memory" : "log"},
                       {"retention_ms", topic.retention_ms},
                       {"leader_epoch", topic.leader_epoch},
                       {"settings", std::move(settings)},
                       {"partitions", std::move(partitions)}};
  for (const TopicSchema& one : topic.schemas)
    told["schemas"].push_back(
        {{"part", one.of_key ? "key" : "value"}, {"name", one.name}, {"message", one.message}, {"texts", one.texts}});
  return told;
}

ordered_json to_json(const BackupGroup& group) {
  ordered_json positions = ordered_json::array();
  for (const GroupPosition& position : group.positions) {
    positions.push_back({{"topic", position.partition.topic},
                         {"partition", position.partition.partition},
                         {"offset", position.offset}});
    if (!position.metadata.empty()) positions.back()["metadata"] = to_base64(position.metadata);
  }
  ordered_json saved = {{"name", group.name}, {"positions", std::move(positions)}};
  if (group.muted) saved["muted"] = true;
  return saved;
}

/// Checks a topic's name, since it becomes a part of file names.
bool is_topic_name(std::string_view name) {
  const auto legal = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' || c == '_' ||
           c == '-';
  };
  return !name.empty() && name.size() <= TopicPattern::kMostBytes && std::ranges::all_of(name, legal);
}

/// Throws errors: a json::exception, or a std::string for people.
BackupPartition partition_from(const json& from) {
  BackupPartition partition;
  partition.start = from.at("start").get<std::int64_t>();
  partition.end = from.at("end").get<std::int64_t>();
  partition.bytes = from.at("bytes").get<std::uint64_t>();
  const auto crc = from.at("crc32c").get<std::string>();
  const auto read = std::from_chars(crc.data(), crc.data() + crc.size(), partition.crc, 16);
  if (read.ec != std::errc() || read.ptr != crc.data() + crc.size()) throw "'" + crc + "' is no CRC";
  if (partition.start < 0 || partition.end < partition.start)
    throw fmt::format("a partition can't reach from {} to {}", partition.start, partition.end);
  partition.gaps = from.value("gaps", std::int64_t{0});
  if (partition.gaps < 0 || (partition.gaps > 0 && partition.gaps >= partition.end - partition.start))
    throw fmt::format("a partition from {} to {} can't have {} gaps", partition.start, partition.end, partition.gaps);
  partition.held_from = std::max(partition.end, from.value("held_from", std::int64_t{0}));
  partition.held_to = from.value("held_to", std::int64_t{0});
  return partition;
}
BackupTopic topic_from(const json& from) {
  BackupTopic topic;
  topic.name = from.at("name").get<std::string>();
  if (!is_topic_name(topic.name)) throw std::string("a topic has an impossible name");
  topic.memory = from.at("storage").get<std::string>() == "memory";
  topic.leader_epoch = from.value("leader_epoch", -1);
  topic.retention_ms = from.at("retention_ms").get<std::int64_t>();
  for (const auto& [name, value] : from.at("settings").items())
    topic.settings.push_back({name, value.get<std::string>()});
  for (const json& partition : from.at("partitions")) topic.partitions.push_back(partition_from(partition));
  if (topic.partitions.empty()) throw "'" + topic.name + "' has no partition";
  for (const json& one : from.value("schemas", json::array()))
    topic.schemas.push_back({topic.name, one.at("part").get<std::string>() == "key", one.at("name").get<std::string>(),
                             one.at("texts").get<std::vector<std::string>>(), one.at("message").get<std::string>()});
  return topic;
}

BackupGroup group_from(const json& from) {
  BackupGroup group{from.at("name").get<std::string>(), {}, from.value("muted", false)};
  for (const json& position : from.at("positions"))
    group.positions.push_back({{position.at("topic").get<std::string>(), position.at("partition").get<std::int32_t>()},
                               position.at("offset").get<std::int64_t>(),
                               from_base64(position.value("metadata", "")).value_or("")});
  return group;
}

Outcome parse(const std::filesystem::path& path, Backup& into) {
  const auto damaged = [&](std::string_view why) {
    return Problem{fmt::format("{} is damaged: {}", path_text(path), why), "use another backup"};
  };
  try {
    std::ifstream file(path, std::ios::binary);
    const json read = json::parse(file);
    if (const auto format = read.at("format").get<std::int64_t>(); format < kDenseFormat || format > kFormat)
      return Problem{fmt::format("{} has format {}, and this program knows {}", path_text(path), format, kFormat),
                     "use a newer `sluice`"};
    into.cluster_id = read.at("cluster_id").get<std::string>();
    into.time_ms = read.at("time_ms").get<std::int64_t>();
    for (const json& topic : read.at("topics")) into.topics.push_back(topic_from(topic));
    if (read.contains("groups"))
      for (const json& group : read.at("groups")) into.groups.push_back(group_from(group));
    into.knows_queues = read.contains("queues");
    for (const json& queue : read.value("queues", json::array())) into.queues.push_back(saved_queue_from(queue));
    into.warnings = read.value("warnings", std::vector<std::string>());
    if (read.contains("platform_crc32c")) into.platform.emplace().crc = read.at("platform_crc32c").get<std::string>();
  } catch (const json::exception& error) {
    return damaged(error.what());
  } catch (const std::string& why) {
    return damaged(why);
  }
  std::ranges::sort(into.topics, {}, &BackupTopic::name);
  const auto twice = std::ranges::adjacent_find(into.topics, {}, &BackupTopic::name);
  if (twice != into.topics.end()) return damaged("it has '" + twice->name + "' twice");
  return {};
}

Outcome choose(const std::vector<std::string>& names_and_patterns, Backup& from) {
  std::vector<TopicPattern> patterns;
  for (const std::string& text : names_and_patterns) {
    auto pattern = TopicPattern::parse(text);
    if (!pattern) return Problem{pattern.error().message, "name topics, or patterns such as 'orders.*'"};
    if (std::ranges::none_of(from.topics, [&](const BackupTopic& topic) { return pattern->matches(topic.name); }))
      return Problem{fmt::format("the backup has no topic '{}'", text),
                     "`sluice backup DIR --verify` lists its topics; those of a bucket are 'objects.BUCKET.>'"};
    patterns.push_back(std::move(*pattern));
  }
  if (patterns.empty()) return {};
  choose_topics(from, [&](const std::string& name) {
    return std::ranges::any_of(patterns, [&](const TopicPattern& pattern) { return pattern.matches(name); });
  });
  return {};
}

}  // namespace

bool BackupTopic::has_policy(std::string_view word) const {
  const auto policy = std::ranges::find(settings, "cleanup.policy", &Setting::name);
  return policy == settings.end() ? word == "delete" : policy->value.find(word) != std::string::npos;
}
bool BackupTopic::has_gaps() const { return std::ranges::any_of(partitions, &BackupPartition::gaps); }
std::uint64_t BackupTopic::records() const {
  return sum_of(partitions, [](const auto& part) { return part.records(); });
}
std::uint64_t BackupTopic::bytes() const {
  return sum_of(partitions, [](const auto& part) { return part.bytes; });
}
void Backup::lacks(std::string_view what, std::string_view why) {
  warnings.push_back(fmt::format("the backup lacks {}: {}", what, why));
  incomplete = true;
}
const BackupTopic* Backup::find(const std::string& topic) const {
  const auto found = std::ranges::lower_bound(topics, topic, {}, &BackupTopic::name);
  return found == topics.end() || found->name != topic ? nullptr : &*found;
}
std::uint64_t Backup::records() const {
  return sum_of(topics, [](const auto& topic) { return topic.records(); });
}
std::uint64_t Backup::bytes() const {
  return sum_of(topics, [](const auto& topic) { return topic.bytes(); });
}

std::string path_text(const std::filesystem::path& path) { return visible(path.string()); }

Problem file_problem(std::string_view attempt, const std::filesystem::path& path, int reason) {
  const char* const next = reason == ENOSPC || reason == EDQUOT
                               ? "free some space, or choose a directory on another disk"
                           : reason == EACCES || reason == EPERM ? "choose a directory that you may use"
                                                                 : "look at the directory and its disk";
  return {fmt::format("cannot {} {}: {}", attempt, path_text(path), std::strerror(reason)), next};
}

std::filesystem::path partition_file(const std::filesystem::path& directory, std::string_view topic,
                                     std::size_t partition, std::int64_t start) {
  return directory / fmt::format("{}-{}", topic, partition) / fmt::format("{:020}.log", start);
}

Outcome sync_directory(const std::filesystem::path& directory) {
  const int fd = open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  int reason = fd < 0 ? errno : 0;
  if (fd >= 0 && fsync(fd) != 0 && errno != EINVAL) reason = errno;  // EINVAL: the file system cannot sync a directory
  if (fd >= 0) close(fd);
  if (reason == 0) return {};
  return file_problem("sync", directory, reason);
}

Outcome write_manifest(const std::filesystem::path& directory, const Backup& backup) {
  ordered_json topics = ordered_json::array(), groups = ordered_json::array();
  for (const BackupTopic& topic : backup.topics) topics.push_back(to_json(topic));
  for (const BackupGroup& group : backup.groups) groups.push_back(to_json(group));
  ordered_json manifest = {
      {"format", std::ranges::any_of(backup.topics, &BackupTopic::has_gaps) ? kFormat : kDenseFormat},
      {"cluster_id", backup.cluster_id},
      {"time_ms", backup.time_ms},
      {"topics", std::move(topics)},
      {"groups", std::move(groups)}};
  manifest["queues"] = ordered_json::array();
  for (const BackupQueue& queue : backup.queues) manifest["queues"].push_back(saved_queue_json(queue));
  if (!backup.warnings.empty()) manifest["warnings"] = backup.warnings;
  if (backup.platform) manifest["platform_crc32c"] = backup.platform->crc;
  const std::filesystem::path path = directory / kManifest, unfinished = directory / "manifest.json.unfinished";
  const int fd = open(unfinished.c_str(), O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC, 0666);
  if (fd < 0) return file_problem("make", unfinished, errno);
  int reason = write_whole(fd, manifest.dump(1, ' ', false, ordered_json::error_handler_t::replace) + "\n");
  if (reason == 0 && fsync(fd) != 0) reason = errno;
  close(fd);
  if (reason == 0 && rename(unfinished.c_str(), path.c_str()) != 0) reason = errno;
  if (reason != 0) {
    (void)unlink(unfinished.c_str());
    return file_problem("write", path, reason);
  }
  if (auto problem = sync_directory(directory)) {
    (void)unlink(path.c_str());
    return problem;
  }
  return {};
}

Outcome read_manifest(const std::filesystem::path& directory, const std::vector<std::string>& names_and_patterns,
                      Backup& into) {
  const std::filesystem::path path = directory / kManifest;
  std::error_code error;
  const std::uintmax_t size = std::filesystem::file_size(path, error);
  if (error == std::errc::no_such_file_or_directory)
    return Problem{fmt::format("{} is no backup: it has no {}", path_text(directory), kManifest),
                   "name the directory that `sluice backup` wrote; one that did not end is worth nothing"};
  if (error) return file_problem("read", path, error.value());
  if (size > kMostManifest)
    return Problem{fmt::format("{} is too large for a manifest", path_text(path)), "use another backup"};
  if (auto problem = parse(path, into)) return problem;
  if (auto problem = choose(names_and_patterns, into)) return problem;
  if (!names_and_patterns.empty()) into.platform.reset();
  drop_other_positions(into);
  return into.platform ? read_platform(directory, *into.platform) : Outcome();
}

void drop_other_positions(Backup& backup) {
  for (BackupGroup& group : backup.groups)
    std::erase_if(group.positions,
                  [&](const GroupPosition& position) { return backup.find(position.partition.topic) == nullptr; });
  std::erase_if(backup.groups, [](const BackupGroup& group) { return group.positions.empty(); });
  const auto is_left_out = [&](const SavedJobs& jobs) { return backup.find(jobs.topic) == nullptr; };
  // A queue that never had a topic belongs to the platform.
  std::erase_if(backup.queues, [&](const BackupQueue& queue) {
    return queue.partitions.empty() ? !backup.platform : std::ranges::all_of(queue.partitions, is_left_out);
  });
  for (BackupQueue& queue : backup.queues) std::erase_if(queue.partitions, is_left_out);
}

}  // namespace sluice::cli
