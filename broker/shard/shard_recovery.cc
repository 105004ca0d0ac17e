#include "broker/shard/shard_recovery.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "broker/group/checkpoint_file.h"
#include "broker/shard/copies.h"
#include "broker/shard/replica_files.h"
#include "protocol/base/log.h"
#include "storage/io/file_trees.h"
#include "storage/journal/journal_format.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMaxJournalIdBytes = 64;

class ReplayInto final : public storage::JournalVisitor {
 public:
  ReplayInto(const ShardSite& shard, storage::JournalVisitor* reader) : shard_(shard), reader_(reader) {}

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
  const ShardSite& shard_;
  storage::JournalVisitor* const reader_;
};

std::string journal_id_text(std::uint64_t id) { return fmt::format("{:016x}\n", id); }

}  // namespace

Result<void> ShardRecovery::format() {
  const std::string shard_directory = fmt::format("{}/shard-{}", site_.options.data_directory, site_.options.id.value);
  for (const std::string& directory : {shard_directory, site_.options.journal.directory}) {
    if (auto made = make_dirs_durable(disk_, directory); !made) return made;
  }
  for (auto& replica : site_.replicas) {
    if (auto made = format_replica(disk_, site_.options, *replica); !made) return made;
  }
  return storage::sync_dir_blocking(disk_, site_.options.data_directory);
}

std::string ShardRecovery::journal_id_path() const {
  return fmt::format("{}/shard-{}/journal.id", site_.options.data_directory, site_.options.id.value);
}

/// A journal that is not there at all is most likely in another directory.
Result<void> ShardRecovery::check_journal_is_there() const {
  auto known = disk_.exists(journal_id_path());
  if (!known) return fail(known.error());
  if (!*known) return {};
  auto entries = disk_.list(site_.options.journal.directory);
  if (!entries && entries.error().code != Errc::not_found) return fail(entries.error());
  const auto is_journal = [](const storage::DirEntry& entry) {
    return storage::journal_file_number(entry.name).has_value();
  };
  if (entries && std::ranges::any_of(*entries, is_journal)) return {};
  return journal_is_gone();
}

/// Before the first checkpoints nothing else tells that there was a journal, and which one.
Result<void> ShardRecovery::check_journal_id() const {
  auto kept = storage::read_file(disk_, journal_id_path(), kMaxJournalIdBytes);
  if (!kept && kept.error().code == Errc::not_found) return {};
  if (!kept) return fail(kept.error());
  if (as_text(*kept) == journal_id_text(journal_.id())) return {};
  return journal_is_gone();
}

tl::unexpected<Error> ShardRecovery::journal_is_gone() const {
  return fail(
      Errc::corrupt,
      fmt::format("{} is not the journal that {} names, or it is gone. Acknowledged records are in that journal "
                  "alone. Mount its disk, or name its directory with --journal-dir",
                  site_.options.journal.directory, journal_id_path()));
}

Result<void> ShardRecovery::keep_journal_id() {
  auto there = disk_.exists(journal_id_path());
  if (!there) return fail(there.error());
  if (*there) return {};
  const std::string text = journal_id_text(journal_.id());
  auto kept = storage::replace_file(disk_, journal_id_path(), as_bytes(text));
  if (kept || kept.error().code != Errc::no_space) return kept;
  log_warn("{}", kept.error().message);  // the next start tries again
  return {};
}

Result<WallTime> ShardRecovery::replay(Copies& copies, bool of_any_cluster, storage::JournalVisitor* reader) {
  if (auto started = site_.space.start(); !started) return fail(started.error());
  if (auto there = check_journal_is_there(); !there) return fail(there.error());
  std::vector<storage::JournalProof> proofs;
  std::map<RaftGroupId, LogIndex> newest;  // of groups that go on from an older checkpoint, since this one is damaged
  for (auto& replica : site_.replicas) {
    const auto opened = load_replica(disk_, site_.options, *replica, of_any_cluster);
    if (!opened) return fail(opened.error());
    if (opened->proof.index < opened->newest) newest[replica->group()] = opened->newest;
    if (opened->invited_at) copies.note_invitation(replica->group(), *opened->invited_at);
    proofs.push_back(opened->proof);
  }
  while (disk_.in_flight() > 0) disk_.wait();
  ReplayInto visitor(site_, reader);
  if (auto replayed = journal_.recover(visitor, proofs); !replayed) return fail(replayed.error());
  if (auto same = check_journal_id(); !same) return fail(same.error());
  for (auto& replica : site_.replicas)
    if (auto whole = replica->recovered(); !whole) return fail(whole.error());
  for (const auto& [group, index] : newest)
    if (visitor.last_index[group] < index)
      return fail(Errc::corrupt,
                  fmt::format("{}/{} is damaged, and the journal does not hold all that lies between the one "
                              "before it and index {}",
                              site_.replica(group)->directory(), checkpoint_file_name(index), index.value));

  // A process may have been killed before the removal of a replica was durable.
  if (std::ranges::any_of(visitor.last_index,
                          [this](const auto& seen) { return site_.replica(seen.first) == nullptr; }))
    if (auto synced = storage::sync_dir_blocking(disk_, site_.options.data_directory); !synced)
      return fail(synced.error());
  for (const auto& [group, index] : visitor.last_index)
    if (site_.replica(group) == nullptr) journal_.restart(group, LogIndex());
  for (const auto& replica : site_.replicas) visitor.newest_ms = std::max(visitor.newest_ms, replica->group_time_ms());
  return WallTime(visitor.newest_ms);
}

Result<void> ShardRecovery::start_alone(const std::function<std::uint64_t(const Replica&)>& more_terms) {
  std::vector<GroupLog::Unapplied> changes;
  changes.reserve(site_.replicas.size());
  for (auto& replica : site_.replicas) changes.push_back(replica->force_alone(more_terms(*replica)));
  if (auto started = start_journal(); !started) return started;
  journal_.set_overdraft(true);
  for (const auto& [entry, payload] : changes) {
    auto appended = journal_.append_entry(entry, payload);
    while (!appended && disk_.in_flight() > 0) {
      disk_.wait();
      appended = journal_.append_entry(entry, payload);
    }
    if (!appended) return fail(appended.error());
  }
  journal_.set_overdraft(false);
  journal_.flush();
  while (!journal_.clean() && disk_.in_flight() > 0) disk_.wait();
  if (!journal_.clean())
    return fail(Errc::io_error,
                fmt::format("{} takes no write. {}", site_.options.journal.directory, journal_.space_error()));
  return {};
}

Result<void> ShardRecovery::start_journal() {
  // START states first: they must be durable before any group acts on them. The new file's table carries them.
  std::vector<storage::JournalVote> votes;
  for (auto& replica : site_.replicas) {
    const HardState state = replica->start_state();
    votes.push_back({replica->group(), state.term, state.vote});
  }
  if (auto started = journal_.start(votes); !started) return started;
  if (auto kept = keep_journal_id(); !kept) return kept;
  for (auto& replica : site_.replicas) journal_.release(replica->group(), replica->applied_index());
  return {};
}

}  // namespace sluice::broker
