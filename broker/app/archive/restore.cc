#include "broker/app/archive/restore.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <atomic>

#include "broker/app/directory/journal_directory.h"
#include "broker/core/console/phrases.h"
#include "broker/core/tables/table_state.h"
#include "protocol/base/size_text.h"
#include "protocol/platform/moment.h"
#include "storage/io/file_trees.h"

namespace sluice::broker {

const pb::PartSummary& Restore::part_of(RaftGroupId group) const {
  return order_.point.manifest.groups()[static_cast<int>(group.value)].finished();
}

std::string Restore::directory_of(RaftGroupId group) const {
  return order_.only_verifies ? "" : fmt::format("{}/group-{}", settings_.data_dir, group.value);
}

bool Restore::leaves_out(const TopicInfo& topic) const {
  return !order_.topics.empty() && !topic.internal && !order_.topics.contains(topic.name);
}

// ---- Before any write ----

Result<void> Restore::prepare() {
  identity_.groups = static_cast<std::uint32_t>(order_.point.manifest.groups().size());
  if (!order_.lost.empty() && order_.lost.rbegin()->value >= identity_.groups)
    return fail(Errc::invalid_argument,
                fmt::format("--accept-lost: the point's last group is {}", identity_.groups - 1));
  if (order_.only_verifies) return read_topics().and_then([this] { return open_groups(); });
  return identify()
      .and_then([this] { return read_topics(); })
      .and_then([this] { return open_groups(); })
      .and_then([this] { return check_losses(); })
      .and_then([this] { return check_room(); });
}

Result<void> Restore::identify() {
  storage::Disk& disk = seams_.site.disk;
  std::string flags = "--at " + order_.point.name.id() + (order_.is_drill ? " --drill" : "");
  if (order_.nodes > 1) flags += fmt::format(" --nodes {}", order_.nodes);
  if (!order_.topics.empty()) flags += fmt::format(" --topics {}", fmt::join(order_.topics, ","));
  flags = phrase::shortened(flags, 2'000);
  const auto found = read_identity(disk, settings_.data_dir);
  if (found && *found && !(*found)->identity.restoring.empty()) {
    identity_ = (*found)->identity;
    if (identity_.restoring == flags) return {};
    return fail(Errc::invalid_argument,
                fmt::format("{} has an unfinished restore; continue it with `{}`, or empty the directory",
                            settings_.data_dir, identity_.restoring));
  }
  for (const storage::DirEntry& entry : disk.list(settings_.data_dir).value_or(std::vector<storage::DirEntry>()))
    if (entry.name == "node.json" || entry.name == "node.json.unfinished" || entry.name == "joining" ||
        entry.name.starts_with("group-") || entry.name.starts_with("shard-"))
      return fail(Errc::invalid_argument,
                  fmt::format("nothing was done, because {} has the data of a node; move its content "
                              "away, or name an empty directory with --data-dir",
                              settings_.data_dir));
  identity_.cluster_id = new_identity(seams_.site.random, settings_.shards).cluster_id;
  identity_.shards = settings_.shards;
  identity_.guarded = order_.point.manifest.guarded();
  identity_.restoring = flags;
  // No node knows all kinds of data that its cluster has.
  for (const std::string_view need : kNeeds)
    if (need != kNeedsRuns && need != kNeedsRecovered && (need != kNeedsDrill || order_.is_drill))
      identity_.add_need(need);
  return check_no_journals(disk, settings_);
}

Result<void> Restore::read_topics() {
  const archive::GroupFolder folder = folder_of(kControllerGroup);
  const auto checkpoint =
      archive::read_part(seams_.site, folder, archive::object_of(part_of(kControllerGroup).object()))
          .and_then([&](const archive::Part& part) { return archive::fetch_checkpoint(seams_.site, folder, part); });
  if (!checkpoint && archive::is_loss(checkpoint.error()))
    return fail(Errc::corrupt,
                checkpoint.error().message + ", and it has the list of topics; name another point with --at");
  if (!checkpoint) return fail(checkpoint.error());
  for (const CheckpointedTable& stored : checkpoint->tables) {
    if (stored.name != kClusterTable) continue;
    const auto table = TableState::decode(stored.chunks, table_limits(kClusterTable));
    if (!table) return fail(table.error());
    for (const auto& [key, row] : table->rows())
      if (auto known = view_.apply_row(key, row.value, row.revision); !known) return known;
  }
  for (const std::string& name : order_.topics)
    if (const TopicInfo* const topic = view_.find(name); topic == nullptr || topic->phase == TopicPhase::deleting)
      return fail(
          Errc::invalid_argument,
          fmt::format(
              "--topics: the point {} of {} has no topic {:?}; correct the name, or take another point with --at",
              order_.point.name.id(), moment_text(order_.point.name.time_ms), name));
  return {};
}

Result<void> Restore::open_groups() {
  const auto is_left_out = [this](const PartitionId& id) {
    const TopicInfo* const topic = view_.find(id.topic);
    return topic != nullptr && leaves_out(*topic);
  };
  const auto is_checkpoint = [](const storage::DirEntry& entry) {
    return parse_checkpoint_file_name(entry.name).has_value();
  };
  for (RaftGroupId group; group.value < (order_.nodes > 1 ? 1 : identity_.groups); group = group.next()) {
    if (!order_.only_verifies)
      if (const auto files = seams_.site.disk.list(directory_of(group));
          files && std::ranges::any_of(*files, is_checkpoint))
        continue;
    auto fill = archive::GroupFill::open(seams_.site, folder_of(group), archive::object_of(part_of(group).object()),
                                         directory_of(group), is_left_out);
    if (!fill && !archive::is_loss(fill.error())) return fail(fill.error());
    if (fill)
      fills_[group] = *std::move(fill);
    else
      losses_[group] = {archive::lost_group_text(view_, group, fill.error().message)};
  }
  return {};
}

Result<void> Restore::check_room() const {
  storage::Disk& disk = seams_.site.disk;
  const auto space = disk.space(settings_.data_dir);
  if (!space) return fail(space.error());
  const std::uint64_t margin = settings_.disk_min_free_bytes + 2 * identity_.shards * settings_.disk_reserve_bytes;
  std::uint64_t needed = margin, free = space->free_bytes;
  for (const auto& [group, fill] : fills_) {
    needed += fill->disk_bytes();
    free += storage::size_of_file_tree(disk, directory_of(group));
  }
  if (needed <= free || fills_.empty()) return {};
  return fail(
      Errc::no_space,
      fmt::format("nothing was done, because the restore needs {} with the broker's reserve, and the disk of {} has {} "
                  "free; take a larger disk, or {}",
                  size_text(needed), settings_.data_dir, size_text(free),
                  order_.is_drill ? "fewer topics with --topics" : "spread the data with --nodes"));
}

std::vector<std::string> Restore::plan(WallTime now) const {
  const auto& [name, manifest, note] = order_.point;
  const std::int64_t age_ms = std::max<std::int64_t>(now.count() - name.time_ms, 0);
  std::vector<std::string> said{fmt::format("The {} point {} is of {}, {} ago. It has {}.", word_of(name.kind),
                                            name.id(), moment_text(name.time_ms), phrase::duration(age_ms),
                                            size_text(archive::restored_bytes(manifest)))};
  if (!note.empty()) said.push_back(note);
  if (name.kind == archive::PointKind::mixed)
    said.push_back(fmt::format(
        "Its oldest part is of {}. So transactions may be incomplete, and positions may be ahead of their output.",
        moment_text(archive::oldest_part_ms(manifest))));
  if (!order_.topics.empty()) said.emplace_back("All topics but those of --topics are empty in this drill.");
  if (order_.only_verifies || order_.is_drill) return said;
  said.emplace_back("All later writes are lost. Users and rights that were removed since then are back.");
  std::set<std::string> expiring;
  for (const auto& [key, topic] : view_.topics())
    if (const TopicSettings& set = topic.settings; set.deletes() && set.retention_ms >= 0 &&
                                                   set.retention_ms < 2 * age_ms && !topic.internal &&
                                                   !set.has_share() && set.storage == TopicStorage::log)
      expiring.insert(topic.name);
  if (!expiring.empty())
    said.push_back(fmt::format("Retention soon deletes most records of these topics: {}. A --drill keeps them.",
                               fmt::join(expiring, ", ")));
  return said;
}

// ---- The copy ----

Result<void> Restore::make_directories() {
  storage::Disk& disk = seams_.site.disk;
  Result<void> done = write_identity(disk, settings_.data_dir, identity_);
  if (done) done = seams_.write_keys(order_.point.manifest);
  for (ShardId shard(0); done && shard.value < identity_.shards; shard = shard.next())
    done = storage::make_dirs_durable(disk, fmt::format("{}/shard-{}", settings_.data_dir, shard.value)).and_then([&] {
      return storage::make_dirs_durable(disk, journal_directory(settings_, shard));
    });
  for (const RaftGroupId group : all_groups(identity_)) {
    if (done && (fills_.contains(group) || losses_.contains(group)))
      done = storage::remove_file_tree(disk, directory_of(group));
    if (done && fills_.contains(group)) done = disk.make_dirs(directory_of(group));
  }
  return done.and_then([&] { return storage::sync_dir_blocking(disk, settings_.data_dir); });
}

Result<std::vector<std::string>> Restore::run() {
  Result<void> done = order_.only_verifies ? Result<void>() : make_directories();
  std::uint64_t total_bytes = 0;
  std::atomic<std::uint64_t> done_bytes = 0;
  for (const auto& [group, fill] : fills_) total_bytes += fill->fetched_bytes();
  for (const archive::ObjectKind kind : {archive::ObjectKind::pack, archive::ObjectKind::chunk})
    for (const auto& [group, fill] : fills_) {
      if (!done) break;
      done = seams_.for_each(fill->objects(), [&](archive::Site& site, std::size_t nth) -> Result<void> {
        if (fill->object(nth).kind != kind) return {};
        return fill->fetch(site, nth).map(
            [&] { seams_.progress(done_bytes += fill->object(nth).size_bytes, total_bytes); });
      });
      if (done && kind == archive::ObjectKind::chunk) done = finish_group(group, *fill);
    }
  fills_.clear();
  if (!done)
    return order_.only_verifies ? fail(done.error())
                                : fail("the restore has not finished, and has to run again", done.error());
  std::vector<std::string> accepted;
  for (const auto& [group, sentences] : losses_) std::ranges::copy(sentences, std::back_inserter(accepted));
  return check_losses().map([&] { return accepted; });
}

Result<void> Restore::finish_group(RaftGroupId group, archive::GroupFill& fill) {
  if (auto lost = fill.losses(view_); !lost.empty()) losses_[group] = std::move(lost);
  if (order_.only_verifies || (losses_.contains(group) && !order_.lost.contains(group))) return {};
  return seams_.for_each(fill.partitions(), std::bind_front(&archive::GroupFill::seal, &fill)).and_then([&] {
    return archive::write_checkpoint(seams_.site.disk, directory_of(group), fill.checkpoint());
  });
}

Result<void> Restore::check_losses() const {
  std::string text;
  std::vector<std::uint32_t> groups;
  for (const auto& [group, sentences] : losses_) {
    if (order_.lost.contains(group)) continue;
    groups.push_back(group.value);
    text += fmt::format("  {}\n", fmt::join(sentences, "\n  "));
  }
  if (groups.empty()) return {};
  return fail(
      Errc::corrupt,
      fmt::format(
          "the point {} is damaged:\n{}{}", order_.point.name.id(), text,
          order_.only_verifies
              ? "Later points share the damage. If the cluster lives, delete these objects and run `sluice archive "
                "now`, which uploads their data again"
              : fmt::format("Other points may share these objects, which --verify shows. Restore a sound one "
                            "into an empty directory, or give these records up with --accept-lost {}",
                            fmt::join(groups, ","))));
}

RecoverySources Restore::sources() const {
  RecoverySources sources{.others = {}, .lost = order_.lost, .nodes = order_.nodes};
  for (const auto& [name, topic] : view_.topics())
    if (leaves_out(topic) || topic.settings.has_share()) sources.emptied.insert(topic.id);
  for (RaftGroupId group(1); order_.nodes > 1 && group.value < identity_.groups; group = group.next())
    sources.closed[group] = {.series = order_.point.name.series, .part = part_of(group).SerializeAsString()};
  return sources;
}

}  // namespace sluice::broker
