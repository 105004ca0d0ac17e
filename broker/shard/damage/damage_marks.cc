#include "broker/shard/damage/damage_marks.h"

#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

constexpr const char* kGroupMark = "damaged";
/// Beyond this number, the group's mark stands alone.
constexpr std::size_t kMostPartitionMarks = 64;

std::string damage_mark_of(const PartitionId& partition) { return "damaged-" + partition.text(); }

}  // namespace

DamageMarks::DamageMarks(Replica& replica, storage::Disk& disk) : disk_(disk) {
  if (!disk.exists(replica.directory() + "/" + kGroupMark).value_or(false)) return;
  log_warn("group {} had damaged files, so the node checks them again", replica.group().value);
  if (const auto entries = disk.list(replica.directory()))
    for (const storage::DirEntry& entry : *entries)
      if (entry.name.starts_with(kGroupMark)) files_.insert(entry.name);
  for (const auto& [id, partition] : replica.partitions()) {
    if (!partition->log || (files_.size() > 1 && !files_.contains(damage_mark_of(id)))) continue;
    for (const auto& segment : partition->log->segments()) partition->log->suspect(segment.base);
    replica.suspect(id);
  }
}

void DamageMarks::update(const Replica& replica) {
  std::set<std::string> wanted;
  if (replica.damaged()) wanted.insert(kGroupMark);
  if (replica.damaged_partitions().size() <= kMostPartitionMarks)
    for (const PartitionId& id : replica.damaged_partitions()) wanted.insert(damage_mark_of(id));
  std::erase_if(files_, [&](const std::string& name) {
    if (!wanted.contains(name)) disk_.remove(replica.directory() + "/" + name, [](const Result<void>&) {});
    return !wanted.contains(name);
  });
  const std::size_t before = files_.size();
  for (const std::string& name : wanted)
    if (!files_.contains(name) && disk_.open(replica.directory() + "/" + name, {.create = true, .writable = true}))
      files_.insert(name);
  if (files_.size() > before) disk_.sync_dir(replica.directory(), [](const Result<void>&) {});
}

}  // namespace sluice::broker
