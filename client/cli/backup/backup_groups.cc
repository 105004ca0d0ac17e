#include "client/cli/backup/backup_groups.h"

#include <fmt/format.h>

#include <algorithm>

namespace sluice::cli {
namespace {

/// Takes the positions that fit into one request out of `rest`.
std::vector<GroupPosition> take_some_positions(std::vector<GroupPosition>& rest) {
  constexpr std::size_t kMostBytes = 128U << 10, kBytesOfNameAndOffset = 280;
  std::vector<GroupPosition> some;
  for (std::size_t bytes = 0; !rest.empty() && bytes < kMostBytes; rest.pop_back()) {
    bytes += kBytesOfNameAndOffset + rest.back().metadata.size();
    some.push_back(std::move(rest.back()));
  }
  return some;
}

std::vector<GroupInfo> groups_to_save(const Session& session, const Admin& admin, Backup& backup) {
  auto groups = admin.list_groups(session.timeout()).get();
  if (!groups && groups.error().code != ErrorCode::unsupported) {
    backup.lacks("the positions of the consumer groups that are not served", groups.error().message);
    groups = admin.list_served_groups(session.timeout()).get();
  }
  return groups ? std::move(*groups) : std::vector<GroupInfo>();
}

}  // namespace

std::set<std::string> ask_groups(const Session& session, const Admin& admin, Backup& backup) {
  std::set<std::string> in_transactions;
  for (const GroupInfo& group : groups_to_save(session, admin, backup)) {
    const auto told = admin.describe_group(group.name, session.timeout()).get();
    if (!told && told.error().code != ErrorCode::unknown_group)
      backup.lacks(fmt::format("the positions of the group '{}'", group.name), told.error().message);
    if (!told) continue;
    BackupGroup saved{group.name, {}, told->muted};
    for (const GroupPartition& partition : told->partitions) {
      const BackupTopic* const topic = backup.find(partition.partition.topic);
      if (topic != nullptr && !topic->memory && partition.position >= 0)
        saved.positions.push_back({partition.partition, partition.position, partition.metadata});
      if (topic != nullptr && !told->transactions.empty()) in_transactions.insert(topic->name);
    }
    if (!saved.positions.empty()) backup.groups.push_back(std::move(saved));
  }
  return in_transactions;
}

void lower_positions(Backup& backup) {
  for (BackupGroup& group : backup.groups)
    for (GroupPosition& position : group.positions) {
      const BackupTopic* const topic = backup.find(position.partition.topic);
      const auto index = static_cast<std::size_t>(position.partition.partition);
      if (topic != nullptr && index < topic->partitions.size())
        position.offset = std::min(position.offset, topic->partitions[index].end);
    }
}

Outcome check_groups(const Session& session, const Admin& admin, const Backup& backup) {
  for (const BackupGroup& group : backup.groups) {
    const auto told = admin.describe_group(group.name, session.timeout()).get();
    if (told && !told->members.empty())
      return Problem{fmt::format("the group '{}' has {}, so its positions cannot be restored", visible(group.name),
                                 count_of(told->members.size(), "member")),
                     "stop them first, or leave the positions out with --without-groups"};
  }
  return {};
}

bool restore_groups(const Session& session, const Admin& admin, const Backup& backup,
                    const std::set<std::string>& restored) {
  bool all = true;
  for (const BackupGroup& group : backup.groups) {
    std::vector<GroupPosition> positions = group.positions;
    std::erase_if(positions, [&](const GroupPosition& one) { return !restored.contains(one.partition.topic); });
    for (std::vector<GroupPosition> rest = positions; !rest.empty();) {
      const auto done = admin.set_group_positions(group.name, take_some_positions(rest), session.timeout()).get();
      if (done) continue;
      all = false;
      if (done.error().code == ErrorCode::unsupported)
        return session.complain(
                   "the positions of consumer groups are not restored: the broker is of an earlier release",
                   "upgrade it, or set them by hand"),
               false;
      (void)session.complain(fmt::format("the positions of the group '{}' are not restored", visible(group.name)),
                             done.error());
      break;
    }
    if (!group.muted || positions.empty()) continue;
    if (const auto muted = admin.set_group_muted(group.name, true, session.timeout()).get(); !muted)
      session.note(fmt::format("the group '{}' is not muted again: {}", visible(group.name), muted.error().message));
  }
  return all;
}

}  // namespace sluice::cli
