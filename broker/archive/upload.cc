#include "broker/archive/upload.h"

#include <fmt/format.h>

#include "broker/archive/series.h"
#include "broker/core/partition/partition_state.h"
#include "broker/group/checkpoint_file.h"

namespace sluice::broker::archive {
namespace {

/// Assumes that the offsets of a segment have equal sizes.
std::uint64_t bytes_from(const storage::LogState& log, Offset from) {
  double bytes = 0;
  Offset next = log.end_offset;
  for (auto one = log.segments.rbegin(); one != log.segments.rend() && next > from; next = one++->base)
    if (next > one->base)
      bytes += static_cast<double>(one->size_bytes) *
               static_cast<double>(next.value - std::max(from, one->base).value) /
               static_cast<double>(next.value - one->base.value);
  return static_cast<std::uint64_t>(bytes);
}

}  // namespace

Result<UploadProgress> Upload::step(Site& site, Haste haste) {
  site.buffer.renew(0);
  Result<void> done;
  if (!begun_)
    done = begin(site);
  else if (haste != Haste::end_now && !slow_.empty())
    done = put_pack(site);
  else if (haste != Haste::end_now && !busy_.empty())
    done = put_chunk(site, busy_, &ArchivedPartition::list);
  else if (haste == Haste::none && !renewals_.empty())
    done = put_chunk(site, renewals_, &ArchivedPartition::renewal);
  else
    done = put_part(site);
  if (!done) return fail(done.error());
  progress_.total_bytes = std::max(progress_.part ? 0 : progress_.total_bytes, progress_.done_bytes);
  return progress_;
}

Result<ObjectRef> Upload::put(Site& site, ObjectKind kind, ByteSpan content) {
  auto object = site.put(order_.folder, kind, order_.round, content);
  if (object) progress_.done_bytes += content.size();
  return object;
}

// ---- The plan ----

Result<void> Upload::begin(Site& site) {
  part_ = {};
  progress_ = {};
  summary_ = {};
  slow_ = busy_ = renewals_ = {};
  if (auto own = check_marker(site, order_.folder.series); !own) return own;
  auto last = order_.last_part ? read_part(site, order_.folder, *order_.last_part) : Part();
  if (!last && !is_loss(last.error())) return fail(last.error());
  if (!last) last = Part();
  const auto listing =
      order_.looks_for_losses ? site.store.list(order_.folder.path()) : std::vector<storage::ListedObject>();
  if (!listing) return fail(listing.error());

  const std::string path = order_.directory + "/" + checkpoint_file_name(order_.checkpoint);
  const auto header = visit_checkpoint(site.disk, path, [&](const CheckpointedPartition& partition) {
    return plan(partition, std::move(last->partitions[partition.id]), order_.looks_for_losses ? &*listing : nullptr);
  });
  if (!header) return fail(path, header.error());
  summary_.set_time_ms(order_.now_ms);
  summary_.set_term(header->snapshot.last_term.value);
  summary_.set_index(header->snapshot.last_index.value);
  progress_.needs_tombstones = needs_tombstones();
  return put_checkpoint(site, path).map([this] { begun_ = true; });
}

Result<void> Upload::put_checkpoint(Site& site, const std::string& path) {
  const auto file = site.disk.open(path, {});
  const auto size = file ? (*file)->size() : fail(file.error());
  if (!size) return fail(size.error());
  progress_.total_bytes += *size;
  // Each piece has whole frames, so that the bytes that go out are the ones that were checked.
  const std::uint64_t most_bytes = std::max(order_.options.object_bytes, 2 * kCheckpointFrameBytes);
  for (std::uint64_t at = 0; at < *size;) {
    const auto count =
        storage::read_blocking(site.disk, **file, at, site.buffer.renew(std::min(most_bytes, *size - at)));
    if (!count) return fail(count.error());
    const ByteSpan bytes = site.buffer.span().first(*count);
    std::size_t sound = 0;
    while (const auto frame = check_checkpoint_frame(bytes.subspan(sound), at + sound == 0)) sound += frame->size_bytes;
    if (sound == 0) return fail(Errc::corrupt, fmt::format("{} is damaged at byte {}", path, at));
    const auto piece = put(site, ObjectKind::checkpoint, bytes.first(sound));
    if (!piece) return fail(piece.error());
    part_.checkpoint.push_back(*piece);
    at += sound;
  }
  return {};
}

Result<void> Upload::plan(const CheckpointedPartition& partition, ArchivedPartition lists,
                          const std::vector<storage::ListedObject>* listing) {
  const storage::LogState& log = partition.log;
  if (log.start_offset >= log.end_offset) return {};
  const auto state = PartitionState::decode(partition.state, make_producer_budget(SIZE_MAX));
  if (!state) return fail(state.error());
  if (state->settings().has_share()) return {};
  const auto epoch_at = [&](Offset offset) {
    return offset < state->start_offset() ? std::nullopt : state->epoch_at(offset);
  };
  const ListRules rules = rules_of(log);
  for (BatchList* const one : {&lists.list, &lists.renewal}) {
    rules.fit(*one, epoch_at);
    const auto lost = std::ranges::find_if(one->extents, [&](const Extent& extent) {
      return listing != nullptr && !is_listed(*listing, order_.folder, extent.object);
    });
    rules.cut(*one, static_cast<std::size_t>(lost - one->extents.begin()));
  }

  BatchList& list = lists.list;
  if (list.empty()) std::swap(list, lists.renewal);
  const bool gets_chunk = rules.is_chunk_due(list);
  if (gets_chunk || list.extents.size() - list.chunks() >= order_.options.most_extents) {
    const std::int64_t packed_ms = list.packed_ms;
    rules.cut(list, list.chunks());
    if (!gets_chunk) list.packed_ms = packed_ms;
  }
  const Task task{partition.id, {order_.directory + "/" + partition.id.text(), log}, epoch_at(log.end_offset.plus(-1))};
  if (!lists.renewal.empty() || rules.is_renewal_due(list)) {
    if (rules.log_bytes() > order_.options.object_bytes)
      renewals_.push_back(task);
    else
      lists = {};
  }
  if (!rules.is_whole(list)) (gets_chunk ? busy_ : slow_).push_back(task);
  progress_.total_bytes += bytes_from(log, rules.end_of(list));
  summary_.set_chunks(summary_.chunks() + list.chunks());
  part_.partitions[partition.id] = std::move(lists);
  return {};
}

bool Upload::needs_tombstones() const {
  const auto is_exposed = [this](const Task& task, const BatchList& list) {
    const storage::LogState& log = task.batches.log();
    return rules_of(log).end_of(list) < log.compaction.purged_below;
  };
  for (const auto* const tasks : {&slow_, &busy_})
    for (const Task& task : *tasks)
      if (is_exposed(task, part_.partitions.at(task.id).list)) return true;
  return std::ranges::any_of(renewals_,
                             [&](const Task& task) { return is_exposed(task, part_.partitions.at(task.id).renewal); });
}

// ---- The batches ----

std::optional<Extent> Upload::read(Site& site, Task& task, BatchList& list, std::size_t most_bytes) {
  const ListRules rules = rules_of(task.batches.log());
  const std::size_t before = site.buffer.size();
  auto read = task.batches.read(site, rules.end_of(list), most_bytes);
  if (read && !list.empty() && read->base != rules.end_of(list)) {  // these are other batches than the list's
    rules.cut(list, 0);
    site.buffer.resize(before);
    read = task.batches.read(site, rules.end_of(list), most_bytes);
  }
  if (read && read->next == rules.log.end_offset) read->last_epoch = task.last_epoch.value_or(read->last_epoch);
  if (read) return *read;
  site.buffer.resize(before);
  progress_.hole.emplace(task.id, task.batches.position());
  if (&list == &part_.partitions[task.id].list) progress_.obstacle = read.error().message;
  return std::nullopt;
}

Result<void> Upload::put_pack(Site& site) {
  const ArchiveOptions& options = order_.options;
  std::vector<std::pair<Task, Extent>> packed;
  // Busy partitions count, too, so that a step stays short.
  for (std::size_t read_bytes = 0; !slow_.empty() && site.buffer.size() + options.busy_bytes <= options.object_bytes &&
                                   read_bytes < 16 * options.object_bytes;
       slow_.pop_front()) {
    Task& task = slow_.front();
    const auto taken = read(site, task, part_.partitions[task.id].list, options.busy_bytes);
    if (!taken) continue;
    read_bytes += taken->size_bytes;
    if (taken->next == task.batches.log().end_offset && taken->size_bytes <= options.busy_bytes) {
      packed.emplace_back(std::move(task), *taken);
    } else {
      site.buffer.resize(taken->position);
      busy_.push_back(std::move(task));
    }
  }
  if (packed.empty()) return {};
  const auto pack = put(site, ObjectKind::pack, site.buffer.span());
  for (auto& [task, taken] : packed) {
    taken.object = pack.value_or(ObjectRef());
    if (pack)
      rules_of(task.batches.log()).append(part_.partitions[task.id].list, taken);
    else
      slow_.push_back(std::move(task));
  }
  return pack.map([](const ObjectRef&) {});
}

Result<void> Upload::put_chunk(Site& site, std::deque<Task>& tasks, BatchList ArchivedPartition::* which) {
  const bool renews = which == &ArchivedPartition::renewal;
  if (!renews && summary_.chunks() >= kMostArchivedChunks) {
    progress_.obstacle = fmt::format(
        "it has {} chunks, which is the limit; shorten the retention of its topics, or "
        "join small chunks with `sluice archive now --new`",
        kMostArchivedChunks);
    tasks.clear();
    return {};
  }
  Task& task = tasks.front();
  const ListRules rules = rules_of(task.batches.log());
  ArchivedPartition& lists = part_.partitions[task.id];
  BatchList& list = lists.*which;
  rules.cut(list, list.chunks());
  auto taken = rules.is_whole(list) ? std::nullopt : read(site, task, list, order_.options.object_bytes);
  if (taken) {
    const auto chunk = put(site, ObjectKind::chunk, site.buffer.span());
    if (!chunk) return fail(chunk.error());
    taken->object = *chunk;
    rules.append(list, *taken);
    summary_.set_chunks(summary_.chunks() + 1);
  }
  const bool is_whole = rules.is_whole(list);
  if (is_whole && renews) lists.list = std::exchange(lists.renewal, {});
  if (is_whole || !taken) tasks.pop_front();
  return {};
}

Result<void> Upload::put_part(Site& site) {
  const auto object = put(site, ObjectKind::part, as_bytes(encode_part(part_)));
  if (!object) return fail(object.error());
  std::uint64_t chunks = 0;
  for (const auto& [id, partition] : part_.partitions) chunks += partition.list.chunks();
  *summary_.mutable_object() = message_of(*object);
  summary_.set_finished(slow_.empty() && busy_.empty() && progress_.obstacle.empty());
  summary_.set_size_bytes(part_.disk_bytes());
  summary_.set_chunks(chunks);
  progress_.part = summary_;
  progress_.needs_tombstones = needs_tombstones();
  return {};
}

}  // namespace sluice::broker::archive
