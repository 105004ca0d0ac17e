#include "broker/archive/group_fill.h"

#include <fmt/format.h>

#include "broker/archive/restored_segment.h"
#include "broker/core/cluster/cluster_words.h"
#include "broker/core/partition/partition_state.h"
#include "storage/log/segment.h"

namespace sluice::broker::archive {
namespace {

Result<PartitionState> state_of(const CheckpointedPartition& partition) {
  return PartitionState::decode(partition.state, make_producer_budget(SIZE_MAX));
}

/// A filler has the leader epoch of its last offset.
LeaderEpoch epoch_before(const CheckpointedPartition& partition, Offset next) {
  const auto state = state_of(partition);
  if (!state) return LeaderEpoch(0);
  return next <= state->start_offset() ? state->epoch_base()
                                       : state->epoch_at(next.plus(-1)).value_or(state->epoch_base());
}

}  // namespace

Result<Checkpoint> fetch_checkpoint(Site& site, const GroupFolder& folder, const Part& part) {
  storage::ObjectBuffer file;
  for (const ObjectRef& piece : part.checkpoint) {
    if (auto got = site.get(folder, piece); !got) return fail(got.error());
    file.append(site.buffer.span());
  }
  auto checkpoint = decode_checkpoint(file.span());
  if (checkpoint && checkpoint->group == folder.group) return checkpoint;
  return fail(Errc::corrupt, fmt::format("the checkpoint in the archive's folder {} can't be read", folder.path()));
}

Result<void> write_checkpoint(storage::Disk& disk, const std::string& directory, const Checkpoint& checkpoint) {
  return storage::sync_dir_blocking(disk, directory).and_then([&] {
    return storage::replace_file(disk, directory + "/" + checkpoint_file_name(checkpoint.snapshot.last_index),
                                 encode_checkpoint(checkpoint));
  });
}

std::string lost_group_text(const ClusterView& view, RaftGroupId group, const std::string& why) {
  return fmt::format("Group {} lacks all its records, because {}. Its topics: {}.", group.value, why,
                     topics_text(view, group));
}

Result<std::shared_ptr<GroupFill>> GroupFill::open(Site& site, GroupFolder folder, const ObjectRef& part,
                                                   std::string directory,
                                                   const std::function<bool(const PartitionId&)>& leaves_out) {
  auto lists = read_part(site, folder, part);
  auto checkpoint = lists ? fetch_checkpoint(site, folder, *lists) : fail(lists.error());
  if (!checkpoint) return fail(checkpoint.error());
  checkpoint->journal_position.reset();
  checkpoint->entries_from = {};
  checkpoint->deleting.clear();
  for (const CheckpointedPartition& partition : checkpoint->partitions) {
    const storage::LogState& log = partition.log;
    const BatchList& list = lists->partitions[partition.id].list;
    const auto state = state_of(partition);
    const bool is_whole =
        list.empty() ? log.start_offset >= log.end_offset || (state && state->settings().has_share())
                     : list.extents.front().base <= log.start_offset && list.extents.back().next == log.end_offset;
    if (!state || !is_whole)
      return fail(Errc::corrupt, fmt::format("the archive's object {} lacks offsets of partition {}",
                                             folder.name_of(part), partition.id.text()));
    if (leaves_out && leaves_out(partition.id)) lists->partitions[partition.id] = {};
  }
  auto fill = std::make_shared<GroupFill>();
  fill->folder_ = std::move(folder);
  fill->part_ = *std::move(lists);
  if (!directory.empty()) fill->checkpoint_ = *std::move(checkpoint);
  fill->directory_ = std::move(directory);
  fill->plan();
  return fill;
}

void GroupFill::plan() {
  std::map<ObjectRef, std::vector<Placed>> places;
  for (const auto& [id, partition] : part_.partitions) {
    const BatchList& list = partition.list;
    std::uint64_t packed_bytes = 0;
    for (const Extent& extent : list.extents) {
      const Offset segment = extent.is_packed() ? list.extents[list.chunks()].base : extent.base;
      places[extent.object].push_back({id, extent, segment, packed_bytes});
      if (extent.is_packed()) packed_bytes += extent.size_bytes;
    }
  }
  for (auto& [object, extents] : places) fetches_.push_back({object, std::move(extents)});
}

Result<void> GroupFill::fetch(Site& site, std::size_t nth) {
  Fetch& wanted = fetches_[nth];
  const auto bytes_of = [&](const Extent& extent) {
    return site.buffer.span().subspan(extent.position, extent.size_bytes);
  };
  Result<void> done = site.get(folder_, wanted.object);
  for (const Placed& placed : wanted.extents)
    if (done && !has_batches_of(bytes_of(placed.extent), placed.extent))
      done = fail(Errc::corrupt, "the archive's object " + folder_.name_of(wanted.object) + " has damaged batches");
  if (!done && !is_loss(done.error())) return fail(done.error());
  wanted.loss = done ? "" : done.error().message;
  if (!done || directory_.empty()) return {};

  for (const Placed& placed : wanted.extents) {
    const std::string directory = directory_of(placed.partition);
    if (auto made = site.disk.make_dirs(directory); !made) return fail(made.error());
    if (placed.extent.is_packed())
      done = site.disk.open(storage::segment_path(directory, placed.segment), {.create = true, .writable = true})
                 .and_then([&](const std::unique_ptr<storage::File>& file) {
                   return storage::write_blocking(site.disk, *file, placed.position, bytes_of(placed.extent),
                                                  storage::WriteSync::none);
                 });
    else
      done = write_segment(site, directory, placed.segment);
    if (!done) return fail(done.error());
  }
  return {};
}

std::vector<std::string> GroupFill::losses(const ClusterView& view) const {
  constexpr std::size_t kMostNamed = 20;
  std::vector<std::string> all;
  std::size_t count = 0;
  for (const Fetch& one : fetches_)
    for (const auto& [partition, extent, segment, position] : one.extents) {
      if (one.loss.empty() || ++count > kMostNamed) continue;
      const TopicInfo* const topic = view.find(partition.topic);
      const Offset doubtful = extent.first_aborted.value_or(extent.base);
      all.push_back(fmt::format(
          "{} lacks the offsets {} to {}{}, because {}.",
          topic != nullptr ? fmt::format("Partition {} of topic {}", partition.index.value, topic->name)
                           : "The spool of a queue's delayed and dead jobs",
          extent.base.value, extent.next.value - 1,
          doubtful < extent.base ? fmt::format(" and the transactions from offset {} on", doubtful.value) : "",
          one.loss));
    }
  if (count > kMostNamed)
    all.push_back(fmt::format("Group {} lacks {} more ranges. Its topics: {}.", folder_.group.value, count - kMostNamed,
                              topics_text(view, folder_.group)));
  return all;
}

std::uint64_t GroupFill::fetched_bytes() const {
  std::uint64_t bytes = 0;
  for (const Fetch& one : fetches_) bytes += one.object.size_bytes;
  return bytes;
}

bool GroupFill::is_lost(const Extent& extent) const {
  return !std::ranges::lower_bound(fetches_, extent.object, {}, &Fetch::object)->loss.empty();
}

Result<void> GroupFill::seal(Site& site, std::size_t nth) {
  CheckpointedPartition& partition = checkpoint_.partitions[nth];
  storage::LogState& log = partition.log;
  const BatchList& list = part_.partitions.at(partition.id).list;
  // The list may have records that the source had compacted, so compaction begins again.
  log.compaction = {.purged_below = std::min(list.purged_at_start, log.end_offset),
                    .filled_below = std::max(log.compaction.filled_below, log.compaction.clean_end),
                    .requested_below = log.compaction.requested_below};
  log.segments.clear();
  if (log.start_offset >= log.end_offset) return {};
  const std::string directory = directory_of(partition.id);
  if (auto made = site.disk.make_dirs(directory); !made) return made;
  if (list.empty() || std::ranges::any_of(list.extents, [this](const Extent& one) { return is_lost(one); }))
    log.compaction.filled_below = log.end_offset;
  if (list.empty()) {
    site.buffer.renew(0);
    append_fillers(site.buffer, log.start_offset, log.end_offset, epoch_before(partition, log.end_offset));
    log.segments.push_back({log.start_offset, site.buffer.size(), 0, 0});
    if (auto written = write_segment(site, directory, log.start_offset); !written) return written;
  }

  // It goes backwards, because a lost abort marker makes earlier records doubtful.
  Offset doubtful_from = log.end_offset;
  for (std::span<const Extent> rest = list.extents; !rest.empty();) {
    const std::size_t first = rest.back().is_packed() ? list.chunks() : rest.size() - 1;
    const auto segment = seal_segment(site, partition, rest.subspan(first), doubtful_from);
    if (!segment) return fail(segment.error());
    log.segments.push_back(*segment);
    rest = rest.first(first);
  }
  std::ranges::reverse(log.segments);
  return storage::sync_dir_blocking(site.disk, directory);
}

Result<storage::SegmentState> GroupFill::seal_segment(Site& site, const CheckpointedPartition& partition,
                                                      std::span<const Extent> extents, Offset& doubtful_from) const {
  storage::SegmentState state{.base = extents.front().base,
                              .opened_ms = std::max<std::int64_t>(extents.front().max_timestamp_ms, 0)};
  std::vector<Offset> doubts(extents.size());
  bool changes = false;
  for (std::size_t nth = extents.size(); nth-- > 0;) {
    const Extent& extent = extents[nth];
    doubts[nth] = doubtful_from;
    changes |= is_lost(extent) || doubtful_from < extent.next;
    state.size_bytes += extent.size_bytes;
    state.max_timestamp_ms = std::max(state.max_timestamp_ms, extent.max_timestamp_ms);
    if (!extent.first_aborted) continue;
    if (is_lost(extent))
      doubtful_from = std::min(doubtful_from, *extent.first_aborted);
    else
      state.first_aborted = std::min(*extent.first_aborted, state.first_aborted.value_or(extent.next));
  }
  if (!changes && !extents.front().is_packed()) return state;

  const std::string directory = directory_of(partition.id);
  const auto file = site.disk.open(storage::segment_path(directory, state.base), {.create = true, .writable = true});
  if (!file) return fail(file.error());
  if (!changes) return storage::sync_blocking(site.disk, **file).map([&] { return state; });
  storage::ObjectBuffer fetched;
  if (auto read = storage::read_blocking(site.disk, **file, 0, fetched.renew(state.size_bytes)); !read)
    return fail(read.error());
  site.buffer.renew(0);
  ByteSpan rest = fetched.span();
  for (std::size_t nth = 0; const Extent& extent : extents) {
    if (is_lost(extent))
      append_fillers(site.buffer, extent.base, extent.next, epoch_before(partition, extent.next));
    else
      append_certain(site.buffer, rest.first(extent.size_bytes), doubts[nth]);
    rest = rest.subspan(extent.size_bytes);
    ++nth;
  }
  state.size_bytes = site.buffer.size();
  return write_segment(site, directory, state.base).map([&] { return state; });
}

}  // namespace sluice::broker::archive
