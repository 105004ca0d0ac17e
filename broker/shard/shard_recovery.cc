// Shard, start-up: checkpoints, journal, START.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <set>

#include "broker/shard/applied_notes.h"
#include "broker/shard/group_directories.h"
#include "broker/shard/shard.h"
#include "protocol/base/log.h"
#include "storage/journal/journal_format.h"
#include "storage/log/segment.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMaxJournalIdBytes = 64;

class ReplayInto final : public storage::JournalVisitor {
 public:
  ReplayInto(Shard& shard, storage::JournalVisitor* reader) : shard_(shard), reader_(reader) {}

  void on_entry(const storage::JournalEntry& entry, const SharedBytes& payload,
                const storage::JournalPosition& position) override {
    if (reader_ != nullptr) reader_->on_entry(entry, payload, position);
    last_index[entry.group] = entry.index;
    if (static_cast<EntryType>(entry.type) == EntryType::command)
      if (const auto reader = EntryReader::open(payload)) newest_ms = std::max(newest_ms, reader->time_ms());
    if (Replica* const replica = shard_.replica(entry.group)) replica->recovered_entry(entry, payload);
  }
  void on_vote(const storage::JournalVote& vote) override {
    if (Replica* const replica = shard_.replica(vote.group)) replica->recovered_vote(vote);
  }

  std::map<RaftGroupId, LogIndex> last_index;  ///< where each group's entries end
  std::int64_t newest_ms = 0;

 private:
  Shard& shard_;
  storage::JournalVisitor* const reader_;
};

/// Makes a directory with its parents, durably: a name lives in its parent, so every parent of one that was missing is
/// synced. The nearest parent is synced in any case: an earlier attempt may have ended before it came to that.
Result<void> make_dirs_durable(storage::Disk& disk, const std::string& path) {
  const auto parent_of = [](const std::string& of) -> std::string {
    const std::size_t slash = of.find_last_of('/');
    return slash == std::string::npos ? "." : slash == 0 ? "/" : of.substr(0, slash);
  };
  std::vector<std::string> parents{parent_of(path)};
  for (;;) {
    auto there = disk.exists(parents.back());
    if (!there) return fail(there.error());
    if (*there) break;
    parents.push_back(parent_of(parents.back()));
  }
  if (auto made = disk.make_dirs(path); !made) return made;
  for (const std::string& parent : parents)
    if (auto synced = storage::sync_dir_blocking(disk, parent); !synced) return synced;
  return {};
}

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

std::string journal_id_text(std::uint64_t id) { return fmt::format("{:016x}\n", id); }

}  // namespace

Result<void> Shard::format() {
  const std::string shard_directory = fmt::format("{}/shard-{}", options_.data_directory, options_.id.value);
  for (const std::string& directory : {shard_directory, options_.journal.directory}) {
    if (auto made = make_dirs_durable(seams_.disk, directory); !made) return made;
  }
  for (auto& replica : replicas_) {
    if (auto made = seams_.disk.make_dirs(replica->directory()); !made) return made;
    auto there = load_checkpoint(replica->group());
    if (!there) return fail(there.error());
    const auto invited = seams_.disk.exists(fmt::format("{}/{}", replica->directory(), kInvitedFile));
    if (!invited) return fail(invited.error());
    if (*there || *invited) {  // a format that was killed may have left its name in memory only
      if (auto synced = storage::sync_dir_blocking(seams_.disk, replica->directory()); !synced) return synced;
      continue;
    }
    if (options_.invited) {
      const std::string path = fmt::format("{}/{}", replica->directory(), kInvitedFile);
      if (auto written = storage::replace_file(seams_.disk, path, {}); !written) return written;
      continue;
    }
    const RaftConfiguration alone{{options_.node, fmt::format("node-{}", options_.node.value), ServerRole::voter}};
    const auto first = first_checkpoint(replica->group(), options_.members.empty() ? alone : options_.members);
    const std::string path = replica->directory() + "/" + checkpoint_file_name(LogIndex(1));
    if (auto written = storage::replace_file(seams_.disk, path, first); !written) return written;
  }
  return storage::sync_dir_blocking(seams_.disk, options_.data_directory);
}

Result<std::optional<Shard::Loaded>> Shard::load_checkpoint(RaftGroupId group) {
  const std::string directory = group_directory(group);
  auto entries = seams_.disk.list(directory);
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
    auto checkpoint = read_checkpoint(seams_.disk, path);
    if (!checkpoint && checkpoint.error().code != Errc::corrupt && checkpoint.error().code != Errc::malformed)
      return fail(checkpoint.error());
    if (checkpoint && newest_error && names_replaced_segments(seams_.disk, directory, *checkpoint)) break;
    if (checkpoint && checkpoint->snapshot.last_index == index)
      return std::optional(Loaded{std::move(*checkpoint), indexes.front()});
    const Error why = checkpoint ? Error{Errc::corrupt, "its name and its content disagree"} : checkpoint.error();
    log_error("checkpoint {} is damaged: {}", path, why.message);
    if (!newest_error) newest_error = Error{Errc::corrupt, path + ": " + why.message};
  }
  if (newest_error) return fail("no checkpoint of the group can be used", std::move(*newest_error));
  return std::optional<Loaded>();
}

void Shard::report_unknown(const std::vector<storage::DirEntry>& entries, Replica& replica) {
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
      seams_.disk.remove(path, [&ended](const Result<void>&) { ended = true; });
      while (!ended) seams_.disk.wait();
      continue;
    }
    if (const auto index = parse_checkpoint_file_name(entry.name); index && *index < replica.checkpoint_index()) {
      seams_.disk.remove(path, [path](const Result<void>& removed) {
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

std::string Shard::journal_id_path() const {
  return fmt::format("{}/shard-{}/journal.id", options_.data_directory, options_.id.value);
}

/// A journal that is not there at all is most likely in another directory.
Result<void> Shard::check_journal_is_there() const {
  auto known = seams_.disk.exists(journal_id_path());
  if (!known) return fail(known.error());
  if (!*known) return {};
  auto entries = seams_.disk.list(options_.journal.directory);
  if (!entries && entries.error().code != Errc::not_found) return fail(entries.error());
  const auto is_journal = [](const storage::DirEntry& entry) {
    return storage::journal_file_number(entry.name).has_value();
  };
  if (entries && std::ranges::any_of(*entries, is_journal)) return {};
  return journal_is_gone();
}

/// Before the first checkpoints nothing else tells that there was a journal, and which one.
Result<void> Shard::check_journal_id() const {
  auto kept = storage::read_file(seams_.disk, journal_id_path(), kMaxJournalIdBytes);
  if (!kept && kept.error().code == Errc::not_found) return {};
  if (!kept) return fail(kept.error());
  if (as_text(*kept) == journal_id_text(journal_->id())) return {};
  return journal_is_gone();
}

tl::unexpected<Error> Shard::journal_is_gone() const {
  return fail(
      Errc::corrupt,
      fmt::format("{} is not the journal that {} names, or it is gone. Acknowledged records are in that journal "
                  "alone. Mount its disk, or name its directory with --journal-dir",
                  options_.journal.directory, journal_id_path()));
}

Result<void> Shard::keep_journal_id() {
  auto there = seams_.disk.exists(journal_id_path());
  if (!there) return fail(there.error());
  if (*there) return {};
  const std::string text = journal_id_text(journal_->id());
  auto kept = storage::replace_file(seams_.disk, journal_id_path(), as_bytes(text));
  if (kept || kept.error().code != Errc::no_space) return kept;
  log_warn("{}", kept.error().message);  // the next start tries again
  return {};
}

/// Gives a new replica the content of its directory. Blocking.
Result<Shard::Opened> Shard::load(Replica& replica, bool of_any_cluster) {
  auto entries = seams_.disk.list(replica.directory());
  if (!entries && entries.error().code == Errc::not_found && options_.finds_groups)
    return fail(Errc::corrupt, fmt::format("{} is missing: the group's data is gone", replica.directory()));
  if (!entries) return fail(entries.error());
  auto from = load_checkpoint(replica.group());
  if (!from) return fail(fmt::format("group {}", replica.group().value), from.error());
  // An empty replica has no entries. Those in the journal are of an earlier replica of the group.
  Opened opened{{replica.group(), LogIndex(), {}, {.file = ~std::uint64_t{0}}}, LogIndex()};
  if (*from) {
    Checkpoint& checkpoint = (*from)->checkpoint;
    if (of_any_cluster) checkpoint.cluster_id = options_.cluster_id;
    if (auto loaded = replica.load(checkpoint); !loaded)
      return fail(fmt::format("group {}: its checkpoint", replica.group().value), loaded.error());
    opened = {{replica.group(), checkpoint.snapshot.last_index,
               checkpoint.journal_position.value_or(storage::JournalPosition{}), checkpoint.entries_from},
              (*from)->newest};
  } else if (std::ranges::find(*entries, kInvitedFile, &storage::DirEntry::name) == entries->end()) {
    return fail(Errc::corrupt, fmt::format("{} holds no checkpoint: the group's data is gone", replica.directory()));
  } else {
    const auto index = read_invited_file(seams_.disk, replica.directory());
    if (!index) return fail(index.error());
    invited_at_[replica.group()] = *index;
  }
  // The last process may have been killed before the checkpoint's name was durable. The name must be durable before the
  // journal releases entries, and before the older checkpoint is removed.
  if (auto synced = storage::sync_dir_blocking(seams_.disk, replica.directory()); !synced) return fail(synced.error());
  replica.recovered_files(*entries);
  report_unknown(*entries, replica);
  return opened;
}

Result<void> Shard::recover() {
  if (const auto replayed = replay(); !replayed) return fail(replayed.error());
  recover_applied_notes(seams_.disk, probe_path(), replicas_);
  return start_journal().and_then([this] { return start_groups(); });
}

/// A process may have ended before it listed a new replica, or before it renamed one that had left the list.
Result<void> Shard::add_found_groups() {
  if (!options_.finds_groups) return {};
  return directories_->find().map([this](const std::vector<RaftGroupId>& groups) {
    for (const RaftGroupId group : groups)
      if (replica(group) == nullptr)
        replicas_.push_back(std::make_unique<Replica>(group, group_directory(group), context_));
    quiet_.resize(replicas_.size());
  });
}

Result<WallTime> Shard::replay(bool of_any_cluster, storage::JournalVisitor* reader) {
  if (auto added = add_found_groups(); !added) return fail(added.error());
  if (auto started = space_.start(); !started) return fail(started.error());
  if (auto there = check_journal_is_there(); !there) return fail(there.error());
  std::vector<storage::JournalProof> proofs;
  std::map<RaftGroupId, LogIndex> newest;  // of groups that go on from an older checkpoint, since this one is damaged
  for (auto& replica : replicas_) {
    const auto opened = load(*replica, of_any_cluster);
    if (!opened) return fail(opened.error());
    if (opened->proof.index < opened->newest) newest[replica->group()] = opened->newest;
    proofs.push_back(opened->proof);
  }
  while (seams_.disk.in_flight() > 0) seams_.disk.wait();
  ReplayInto visitor(*this, reader);
  if (auto replayed = journal_->recover(visitor, proofs); !replayed) return fail(replayed.error());
  if (auto same = check_journal_id(); !same) return fail(same.error());
  for (auto& replica : replicas_)
    if (auto whole = replica->recovered(); !whole) return fail(whole.error());
  for (const auto& [group, index] : newest)
    if (visitor.last_index[group] < index)
      return fail(Errc::corrupt,
                  fmt::format("{}/{} is damaged, and the journal does not hold all that lies between the one "
                              "before it and index {}",
                              group_directory(group), checkpoint_file_name(index), index.value));

  // A process may have been killed before the removal of a replica was durable.
  if (std::ranges::any_of(visitor.last_index, [this](const auto& seen) { return replica(seen.first) == nullptr; }))
    if (auto synced = storage::sync_dir_blocking(seams_.disk, options_.data_directory); !synced)
      return fail(synced.error());
  for (const auto& [group, index] : visitor.last_index)
    if (replica(group) == nullptr) journal_->restart(group, LogIndex());
  for (const auto& replica : replicas_) visitor.newest_ms = std::max(visitor.newest_ms, replica->group_time_ms());
  return WallTime(visitor.newest_ms);
}

Result<void> Shard::start_alone(const MoreTerms& more_terms) {
  std::vector<GroupLog::Unapplied> changes;
  changes.reserve(replicas_.size());
  for (auto& replica : replicas_) changes.push_back(replica->force_alone(more_terms(*replica)));
  if (auto started = start_journal(); !started) return started;
  journal_->set_overdraft(true);
  for (const auto& [entry, payload] : changes) {
    auto appended = journal_->append_entry(entry, payload);
    while (!appended && seams_.disk.in_flight() > 0) {
      seams_.disk.wait();
      appended = journal_->append_entry(entry, payload);
    }
    if (!appended) return fail(appended.error());
  }
  journal_->set_overdraft(false);
  journal_->flush();
  while (!journal_->clean() && seams_.disk.in_flight() > 0) seams_.disk.wait();
  if (!journal_->clean())
    return fail(Errc::io_error,
                fmt::format("{} takes no write. {}", options_.journal.directory, journal_->space_error()));
  return start_groups();
}

Result<void> Shard::start_journal() {
  // START states first: they must be durable before any group acts on them. The new file's table carries them.
  std::vector<storage::JournalVote> votes;
  for (auto& replica : replicas_) {
    const HardState state = replica->start_state();
    votes.push_back({replica->group(), state.term, state.vote});
  }
  if (auto started = journal_->start(votes); !started) return started;
  if (auto kept = keep_journal_id(); !kept) return kept;
  for (auto& replica : replicas_) journal_->release(replica->group(), replica->applied_index());
  return {};
}

Result<void> Shard::start_groups() {
  if (options_.finds_groups)
    if (const auto begun = directories_->discard_leftovers(); !begun)
      log_warn("the files of removed replicas stay: {}", begun.error().message);
  started_at_ = seams_.clock.steady();
  for (auto& replica : replicas_)
    if (auto started = replica->start(); !started) return started;
  arm_housekeeping();
  seams_.wake();
  return {};
}

}  // namespace sluice::broker
