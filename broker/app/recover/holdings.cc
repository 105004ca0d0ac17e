#include "broker/app/recover/holdings.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>

#include "broker/core/commands.h"
#include "broker/group/checkpoint_file.h"
#include "protocol/platform/moment.h"

namespace sluice::broker {
namespace {

constexpr std::ptrdiff_t kMostDoubtfulNamed = 200;

void note_cluster_row(std::string_view key, std::string_view value, Holdings& into) {
  if (const auto name = topic_of_row(key)) {
    const auto topic = decode_topic_row(*name, value);
    if (!topic) return;
    for (const auto* const partitions : {&topic->partitions, &topic->growing})
      for (const PartitionPlacement& placed : *partitions) {
        into.topics[placed.group].insert(topic->name);
        if (topic->settings.compacts() && !topic->internal) into.compacted[placed.group].insert(topic->name);
        std::uint64_t& lowest = into.epoch_bases.try_emplace(placed.group, UINT64_MAX).first->second;
        lowest = std::min(lowest, static_cast<std::uint64_t>(placed.epoch_base.value));
      }
  } else if (key.starts_with(kGroupRowKeys)) {
    RaftGroupId group;
    std::from_chars(key.data() + kGroupRowKeys.size(), key.data() + key.size(), group.value);
    if (auto row = decode_group_row(value); row && group.value < kMostGroups) into.rows[group] = *std::move(row);
  }
}

/// Reads the entries behind the checkpoints of a shard.
class TailReader final : public storage::JournalVisitor {
 public:
  TailReader(Shard& shard, Holdings& into) : shard_(shard), into_(into) {}

  void on_entry(const storage::JournalEntry& entry, const SharedBytes& payload,
                const storage::JournalPosition&) override {
    const Replica* const replica = shard_.replica(entry.group);
    into_.log_ends.erase(entry.group);  // an entry replaces all behind it
    if (replica == nullptr || entry.index <= replica->checkpoint_index()) return;
    into_.log_ends[entry.group] = {entry.term, entry.index};
    if (entry.group != kControllerGroup || static_cast<EntryType>(entry.type) != EntryType::command) return;
    for (auto reader = EntryReader::open(payload); reader && !reader->done();) {
      const auto next = reader->next();
      if (!next) return;
      const auto* const write = std::get_if<WriteTableCommand>(std::get_if<Command>(&*next));
      if (write == nullptr || write->table != kClusterTable) continue;
      for (const TableWrite& row : write->writes)
        if (row.value) note_cluster_row(row.key, *row.value, into_);
    }
  }
  void on_vote(const storage::JournalVote&) override {}

 private:
  Shard& shard_;
  Holdings& into_;
};

/// A member's shards take the checkpoints of any cluster, because they already have the new id. But only a recovery that was
/// interrupted may have left checkpoints with another id than that of node.json.
Result<void> note_member_checkpoint(storage::Disk& disk, const NodeIdentity& identity, const Replica& replica,
                                    Holdings& into) {
  const auto checkpoint =
      read_checkpoint(disk, replica.directory() + "/" + checkpoint_file_name(replica.checkpoint_index()));
  if (!checkpoint) return fail(checkpoint.error());
  if (checkpoint->entries_from != storage::JournalMark{}) into.copied.insert(replica.group());
  if (checkpoint->cluster_id == identity.cluster_id || identity.has_need(kNeedsRecovering)) return {};
  return fail(Errc::corrupt, fmt::format("nothing was done, because {} is of cluster {}, but node.json names cluster "
                                         "{}; put the node's own files back",
                                         replica.directory(), checkpoint->cluster_id, identity.cluster_id));
}

/// Returns the place of the directory with the newest log. Of equal ones, the first wins.
std::optional<std::size_t> newest_holder(std::span<const Holdings> all, RaftGroupId group) {
  std::optional<std::size_t> best;
  for (std::size_t nth = 0; nth < all.size(); ++nth)
    if (all[nth].log_ends.contains(group) && (!best || all[nth].log_ends.at(group) > all[*best].log_ends.at(group)))
      best = nth;
  return best;
}

template <class Id>
std::string ids_text(const std::vector<Id>& ids, std::string_view between) {
  std::string text;
  for (const Id id : ids) text += fmt::format("{}{}", text.empty() ? "" : between, id.value);
  return text;
}

std::string some_topics_text(const std::set<std::string>& topics, std::ptrdiff_t most = 5) {
  const auto named = std::min<std::ptrdiff_t>(std::ssize(topics), most);
  return fmt::format("{}{}", fmt::join(topics.begin(), std::next(topics.begin(), named), ", "),
                     named == std::ssize(topics) ? "" : fmt::format(" and {} more", std::ssize(topics) - named));
}

Error lacking_groups(const std::vector<RaftGroupId>& lacking, const Holdings& controller) {
  std::string text = "nothing was done, because the data of some Raft groups is not here:\n";
  for (const RaftGroupId group : lacking) {
    const auto row = controller.rows.find(group);
    text += fmt::format("  group {} belongs on {}, and has partitions of {}\n", group.value,
                        row == controller.rows.end() ? "all nodes" : "nodes " + ids_text(row->second.members, ", "),
                        some_topics_text(controller.topics.at(group)));
  }
  return {
      Errc::invalid_argument,
      text + fmt::format("Stop those nodes, copy or mount their data directories here, and name each with --from DIR.\n"
                         "If no disk has these groups any more, --accept-lost {} gives up their records",
                         ids_text(lacking, ","))};
}

}  // namespace

Result<Holdings> read_holdings(storage::Disk& disk, const NodeIdentity& identity,
                               std::span<const std::unique_ptr<Shard>> shards) {
  Holdings holdings{identity.node};
  for (const auto& shard : shards) {
    TailReader tails(*shard, holdings);
    const auto replayed = shard->replay(identity.in_cluster(), &tails);
    if (!replayed) return fail(replayed.error());
    holdings.newest = std::max(holdings.newest, *replayed);
    for (const auto& replica : shard->replicas()) {
      if (replica->checkpoint_index() == LogIndex()) continue;
      holdings.log_ends.try_emplace(replica->group(), replica->log().applied_term(), replica->checkpoint_index());
      if (!identity.in_cluster()) continue;
      if (auto own = note_member_checkpoint(disk, identity, *replica, holdings); !own) return fail(own.error());
    }
  }
  if (!holdings.log_ends.contains(kControllerGroup)) return holdings;
  auto later_rows = std::exchange(holdings.rows, {});
  for (const auto& [key, row] : shards.front()->replica(kControllerGroup)->table(kClusterTable)->rows())
    note_cluster_row(key, row.value, holdings);
  for (auto& [group, row] : later_rows) holdings.rows[group] = std::move(row);
  return holdings;
}

Result<ReplicaChoice> choose_replicas(std::span<const Holdings> all, std::uint32_t least_groups,
                                      const std::set<RaftGroupId>& lost, std::span<const WallTime> archived) {
  const auto with_rows = newest_holder(all, kControllerGroup);
  if (!with_rows)
    return fail(Errc::invalid_argument,
                "this node has not copied group 0 since it joined; recover another node, or a backup");
  const Holdings& controller = all[*with_rows];
  ReplicaChoice choice;
  choice.groups = least_groups;
  choice.epoch_bases = controller.epoch_bases;
  const auto count = [&](const auto& by_group) {
    if (!by_group.empty()) choice.groups = std::max(choice.groups, by_group.rbegin()->first.value + 1);
  };
  count(controller.rows);
  for (const Holdings& one : all) count(one.log_ends);
  if (!lost.empty() && lost.rbegin()->value >= choice.groups)
    return fail(Errc::invalid_argument, fmt::format("--accept-lost: the cluster has no group {}; its last one is {}",
                                                    lost.rbegin()->value, choice.groups - 1));
  std::vector<RaftGroupId> lacking;
  std::set<std::string> doubtful;
  for (RaftGroupId group; group.value < choice.groups; group = group.next()) {
    const auto topics = controller.topics.find(group);
    if (const auto holder = newest_holder(all, group)) {
      const Holdings& from = all[*holder];
      choice.highest_term = std::max(choice.highest_term, from.log_ends.at(group).first);
      if (*holder != 0) choice.taken[*holder].push_back(group);
      // A catch-up reads its source's live log, where compaction may have dropped a record for one that never arrived.
      if (from.copied.contains(group) && controller.compacted.contains(group))
        doubtful.insert(controller.compacted.at(group).begin(), controller.compacted.at(group).end());
      const auto row = controller.rows.find(group);
      if (group != kControllerGroup && row != controller.rows.end() && !row->second.names(from.node))
        choice.notes.push_back(fmt::format("Group {} was moving away from node {}. Nodes {} may have later records.",
                                           group.value, from.node.value, ids_text(row->second.members, ", ")));
    } else if (topics == controller.topics.end()) {
      choice.empty.push_back(group);
    } else if (lost.contains(group)) {
      choice.empty.push_back(group);
      choice.notes.push_back(fmt::format("Group {} is lost, with all records in its partitions of {}.", group.value,
                                         some_topics_text(topics->second)));
    } else if (group.value < archived.size()) {
      choice.archived.push_back(group);
      choice.notes.push_back(
          fmt::format("No directory has group {}, so its partitions of {} go back to the archive of {}. Add --from if "
                      "another disk has it.",
                      group.value, some_topics_text(topics->second), moment_text(archived[group.value].count())));
    } else {
      lacking.push_back(group);
    }
  }
  if (!lacking.empty()) return fail(lacking_groups(lacking, controller));
  if (!doubtful.empty())
    choice.notes.push_back(
        fmt::format("These compacted topics may lack keys if their replicas were still catching up: {}.",
                    some_topics_text(doubtful, kMostDoubtfulNamed)));
  for (const auto& [nth, groups] : choice.taken)
    choice.notes.push_back(
        fmt::format("The directory of node {} gives these groups: {}.", all[nth].node.value, ids_text(groups, ", ")));
  if (!choice.taken.empty())
    choice.notes.emplace_back(
        "This node's older replicas stay as group-G.replaced. Delete them when all topics can be read.");
  return choice;
}

}  // namespace sluice::broker
