#include "client/cli/backup/backup_groups.h"

#include <fmt/format.h>

#include <algorithm>

namespace sluice::cli {
namespace {

constexpr std::size_t kPositionsAtOnce = 500;  ///< this many with the longest names fit into one request

const BackupTopic* topic_of(const Backup& backup, const std::string& name) {
  const auto found = std::ranges::find(backup.topics, name, &BackupTopic::name);
  return found == backup.topics.end() ? nullptr : &*found;
}

}  // namespace

Outcome ask_groups(const Session& session, const Admin& admin, Backup& backup) {
  const auto failed = [](const Error& error) {
    return Problem{"cannot read the positions of consumer groups: " + error.message, std::string(error.advice())};
  };
  const auto groups = admin.list_groups(session.timeout()).get();
  if (!groups && groups.error().code == ErrorCode::unsupported) return {};
  if (!groups) return failed(groups.error());
  for (const GroupInfo& group : *groups) {
    const auto told = admin.describe_group(group.name, session.timeout()).get();
    if (!told && told.error().code == ErrorCode::unknown_group) continue;  // deleted since
    if (!told) return failed(told.error());
    BackupGroup saved{group.name, {}, told->muted};
    for (const GroupPartition& partition : told->partitions) {
      const BackupTopic* const topic = topic_of(backup, partition.partition.topic);
      if (topic != nullptr && !topic->memory && partition.position >= 0)
        saved.positions.push_back({partition.partition, partition.position});
    }
    if (!saved.positions.empty()) backup.groups.push_back(std::move(saved));
  }
  return {};
}

void lower_positions(Backup& backup) {
  for (BackupGroup& group : backup.groups)
    for (GroupPosition& position : group.positions) {
      const BackupTopic* const topic = topic_of(backup, position.partition.topic);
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
    for (std::size_t at = 0; at < positions.size(); at += kPositionsAtOnce) {
      const auto from = positions.begin() + static_cast<std::ptrdiff_t>(at);
      const auto size = static_cast<std::ptrdiff_t>(std::min(kPositionsAtOnce, positions.size() - at));
      const auto done = admin.set_group_positions(group.name, {from, from + size}, session.timeout()).get();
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
