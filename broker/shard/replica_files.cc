#include "broker/shard/replica_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <set>

#include "broker/group/checkpoint_file.h"
#include "protocol/base/log.h"
#include "storage/log/segment.h"

namespace sluice::broker {
namespace {

/// Whether compaction has removed segments that a replaced checkpoint names. The journal can't bring these back.
bool names_replaced_segments(storage::Disk& disk, const std::string& directory, const Checkpoint& checkpoint) {
  return std::ranges::any_of(checkpoint.partitions, [&](const CheckpointedPartition& partition) {
    const auto entries = disk.list(directory + "/" + partition.id.text());
    if (!entries) return entries.error().code != Errc::not_found;
    std::set<std::pair<Offset, std::uint32_t>> files;
    for (const storage::DirEntry& entry : *entries)
      if (const auto name = storage::parse_log_file_name(entry.name); name.kind == storage::LogFileKind::segment)
        files.emplace(name.base, name.generation);
    const auto is_missing = [&](const storage::SegmentState& one) {
      return !files.contains({one.base, one.generation});
    };
    const bool compacted = std::ranges::any_of(files, [](const auto& file) { return file.second > 0; });
    return compacted && std::ranges::any_of(partition.log.segments, is_missing);
  });
}

Result<LogIndex> read_invited_file(storage::Disk& disk, const std::string& directory) {
  constexpr std::size_t kMostBytes = 32;
  const std::string path = fmt::format("{}/{}", directory, kInvitedFile);
  const auto file = storage::read_file(disk, path, kMostBytes);
  if (!file) return fail(file.error());
  const std::string_view text = as_text(*file);
  LogIndex index;
  std::from_chars(text.data(), text.data() + text.size(), index.value);
  if (!text.empty() && text != fmt::format("{}\n", index.value)) return fail(Errc::corrupt, path + " holds no index");
  return index;
}

struct LoadedCheckpoint {
  Checkpoint checkpoint;
  LogIndex newest;  ///< as in LoadedReplica
};

Result<std::optional<LoadedCheckpoint>> load_checkpoint(storage::Disk& disk, const std::string& directory) {
  auto entries = disk.list(directory);
  if (!entries) return fail(entries.error());
  std::vector<LogIndex> indexes;
  for (const storage::DirEntry& entry : *entries)
    if (auto index = parse_checkpoint_file_name(entry.name)) indexes.push_back(*index);
  std::ranges::sort(indexes, std::greater{});
  std::optional<Error> newest_error;
  // An older one serves only if the journal holds every later index: recovered() refuses a gap, recover() an end
  // before the newest one's.
  for (LogIndex index : indexes) {
    const std::string path = directory + "/" + checkpoint_file_name(index);
    auto checkpoint = read_checkpoint(disk, path);
    if (!checkpoint && checkpoint.error().code != Errc::corrupt && checkpoint.error().code != Errc::malformed)
      return fail(checkpoint.error());
    if (checkpoint && newest_error && names_replaced_segments(disk, directory, *checkpoint)) break;
    if (checkpoint && checkpoint->snapshot.last_index == index)
      return std::optional(LoadedCheckpoint{std::move(*checkpoint), indexes.front()});
    const Error why = checkpoint ? Error{Errc::corrupt, "its name and its content disagree"} : checkpoint.error();
    log_error("checkpoint {} is damaged: {}", path, why.message);
    if (!newest_error) newest_error = Error{Errc::corrupt, path + ": " + why.message};
  }
  if (newest_error) return fail("no checkpoint of the group can be used", std::move(*newest_error));
  return std::optional<LoadedCheckpoint>();
}

void report_unknown(storage::Disk& disk, const std::vector<storage::DirEntry>& entries, Replica& replica) {
  std::vector<std::string> known;
  for (const auto& [id, partition] : replica.partitions()) known.push_back(id.text());
  for (const PartitionId& id : replica.deleting()) known.push_back(id.text());
  std::ranges::sort(known);
  std::vector<std::string> unknown;
  for (const storage::DirEntry& entry : entries) {
    const std::string path = replica.directory() + "/" + entry.name;
    // A temporary file that a crash left must be gone before a checkpoint takes its name.
    if (entry.name.ends_with(".new") || (entry.name == kInvitedFile && replica.checkpoint_index() != LogIndex())) {
      bool ended = false;
      disk.remove(path, [&ended](const Result<void>&) { ended = true; });
      while (!ended) disk.wait();
      continue;
    }
    if (const auto index = parse_checkpoint_file_name(entry.name); index && *index < replica.checkpoint_index()) {
      disk.remove(path, [path](const Result<void>& removed) {
        if (!removed) log_warn("the replaced checkpoint {} stays: {}", path, removed.error().message);
      });
      continue;
    }
    if (entry.is_directory && !std::ranges::binary_search(known, entry.name)) unknown.push_back(path);
  }
  // They may belong to partitions that the journal is about to create again; nothing is ever deleted by inference.
  if (!unknown.empty())
    log_info("the group's checkpoint does not name {}{}; that is usual for new topics, and nothing is deleted",
             unknown.front(), unknown.size() == 1 ? "" : fmt::format(" and {} more", unknown.size() - 1));
}

}  // namespace

std::vector<std::byte> first_checkpoint(const ShardOptions& options, RaftGroupId group, RaftConfiguration members) {
  Checkpoint first;
  first.group = group;
  first.cluster_id = options.cluster_id;
  first.snapshot = {LogIndex(1), Term(1), std::move(members), LogIndex(1)};
  return encode_checkpoint(first);
}

Result<void> format_replica(storage::Disk& disk, const ShardOptions& options, const Replica& replica) {
  const std::string& directory = replica.directory();
  if (auto made = disk.make_dirs(directory); !made) return made;
  const auto there = load_checkpoint(disk, directory);
  if (!there) return fail(there.error());
  const std::string invited_path = fmt::format("{}/{}", directory, kInvitedFile);
  const auto invited = disk.exists(invited_path);
  if (!invited) return fail(invited.error());
  // A format that was killed may have left its name in memory only.
  if (*there || *invited) return storage::sync_dir_blocking(disk, directory);
  if (options.invited) return storage::replace_file(disk, invited_path, {});
  const RaftConfiguration alone{{options.node, fmt::format("node-{}", options.node.value), ServerRole::voter}};
  const auto first = first_checkpoint(options, replica.group(), options.members.empty() ? alone : options.members);
  return storage::replace_file(disk, directory + "/" + checkpoint_file_name(LogIndex(1)), first);
}

Result<LoadedReplica> load_replica(storage::Disk& disk, const ShardOptions& options, Replica& replica,
                                   bool of_any_cluster) {
  auto entries = disk.list(replica.directory());
  if (!entries && entries.error().code == Errc::not_found && options.finds_groups)
    return fail(Errc::corrupt, fmt::format("{} is missing: the group's data is gone", replica.directory()));
  if (!entries) return fail(entries.error());
  auto from = load_checkpoint(disk, replica.directory());
  if (!from) return fail(fmt::format("group {}", replica.group().value), from.error());
  // An empty replica has no entries. Those in the journal are of an earlier replica of the group.
  LoadedReplica opened{{replica.group(), LogIndex(), {}, {.file = ~std::uint64_t{0}}}, LogIndex()};
  if (*from) {
    Checkpoint& checkpoint = (*from)->checkpoint;
    if (of_any_cluster) checkpoint.cluster_id = options.cluster_id;
    if (auto loaded = replica.load(checkpoint); !loaded)
      return fail(fmt::format("group {}: its checkpoint", replica.group().value), loaded.error());
    opened = {{replica.group(), checkpoint.snapshot.last_index,
               checkpoint.journal_position.value_or(storage::JournalPosition{}), checkpoint.entries_from},
              (*from)->newest};
  } else if (std::ranges::find(*entries, kInvitedFile, &storage::DirEntry::name) == entries->end()) {
    return fail(Errc::corrupt, fmt::format("{} holds no checkpoint: the group's data is gone", replica.directory()));
  } else {
    const auto index = read_invited_file(disk, replica.directory());
    if (!index) return fail(index.error());
    opened.invited_at = *index;
  }
  // The last process may have been killed before the checkpoint's name was durable. The name must be durable before the
  // journal releases entries, and before the older checkpoint is removed.
  if (auto synced = storage::sync_dir_blocking(disk, replica.directory()); !synced) return fail(synced.error());
  replica.recovered_files(*entries);
  report_unknown(disk, *entries, replica);
  return opened;
}

}  // namespace sluice::broker
