#include "broker/archive/part.h"

#include <algorithm>

namespace sluice::broker::archive {
namespace {

constexpr std::uint64_t kLargestObject = std::uint64_t{2} << 30;

void encode_list(const BatchList& list, pb::ArchivePart::List& into) {
  into.set_purged_at_start(list.purged_at_start.value);
  into.set_began_ms(list.began_ms);
  into.set_packed_ms(list.packed_ms);
  for (const Extent& extent : list.extents) {
    auto& to = *into.add_extents();
    *to.mutable_object() = message_of(extent.object);
    to.set_position(extent.position);
    to.set_size_bytes(extent.size_bytes);
    to.set_base(extent.base.value);
    to.set_last_epoch(extent.last_epoch.value);
    to.set_next(extent.next.value);
    to.set_max_timestamp_ms(extent.max_timestamp_ms);
    if (extent.first_aborted) to.set_first_aborted(extent.first_aborted->value);
  }
}

bool may_follow(const BatchList& list, const Extent& extent) {
  const std::uint64_t room = extent.object.size_bytes;
  if (extent.base < Offset(0) || extent.next <= extent.base || extent.size_bytes > room ||
      extent.position > room - extent.size_bytes || (!extent.is_packed() && extent.size_bytes != room))
    return false;
  return list.empty() ||
         (list.extents.back().next == extent.base && (extent.is_packed() || !list.extents.back().is_packed()));
}

bool decode_list(const pb::ArchivePart::List& from, BatchList& list) {
  list = {
      .purged_at_start = Offset(from.purged_at_start()), .began_ms = from.began_ms(), .packed_ms = from.packed_ms()};
  for (const auto& one : from.extents()) {
    Extent extent{object_of(one.object()), one.position(),     one.size_bytes(),
                  Offset(one.base()),      Offset(one.next()), one.max_timestamp_ms()};
    if (one.has_first_aborted()) extent.first_aborted = Offset(one.first_aborted());
    extent.last_epoch = LeaderEpoch(one.last_epoch());
    if (!may_follow(list, extent)) return false;
    list.extents.push_back(extent);
  }
  return true;
}

}  // namespace

std::uint64_t BatchList::size_bytes() const {
  std::uint64_t bytes = 0;
  for (const Extent& extent : extents) bytes += extent.size_bytes;
  return bytes;
}

std::size_t BatchList::chunks() const {
  std::size_t count = extents.size();
  while (count > 0 && extents[count - 1].is_packed()) --count;
  return count;
}

std::set<ObjectRef> Part::objects() const {
  std::set<ObjectRef> all(checkpoint.begin(), checkpoint.end());
  for (const auto& [id, partition] : partitions)
    for (const BatchList* const list : {&partition.list, &partition.renewal})
      for (const Extent& extent : list->extents) all.insert(extent.object);
  return all;
}

std::uint64_t Part::disk_bytes() const {
  std::uint64_t bytes = 0;
  for (const ObjectRef& piece : checkpoint) bytes += 2 * piece.size_bytes;  // the next one is written beside it
  // A segment has an index and whole blocks, and a partition has a directory.
  for (const auto& [id, partition] : partitions)
    if (!partition.list.empty())
      bytes += partition.list.size_bytes() / 128 * 129 + (partition.list.chunks() + 1) * 2 * storage::kDiskBlock;
  return bytes;
}

pb::ArchivedObject message_of(const ObjectRef& object) {
  pb::ArchivedObject message;
  message.set_kind(static_cast<std::uint32_t>(object.kind));
  message.set_round(object.round);
  message.set_random(object.random);
  message.set_size_bytes(object.size_bytes);
  return message;
}

ObjectRef object_of(const pb::ArchivedObject& message) {
  return {static_cast<ObjectKind>(std::min(message.kind(), static_cast<std::uint32_t>(ObjectKind::chunk))),
          message.round(), message.random(), std::min(message.size_bytes(), kLargestObject)};
}

std::string encode_part(const Part& part) {
  pb::ArchivePart message;
  for (const ObjectRef& piece : part.checkpoint) *message.add_checkpoint() = message_of(piece);
  for (const auto& [id, partition] : part.partitions) {
    if (partition.list.empty()) continue;
    auto& to = *message.add_partitions();
    to.set_topic_id(std::string(id.topic.bytes.begin(), id.topic.bytes.end()));
    to.set_index(id.index.value);
    encode_list(partition.list, *to.mutable_list());
    if (!partition.renewal.empty()) encode_list(partition.renewal, *to.mutable_renewal());
  }
  return message.SerializeAsString();
}

std::optional<Part> decode_part(std::string_view bytes) {
  pb::ArchivePart message;
  if (!message.ParseFromString(bytes)) return std::nullopt;
  Part part;
  for (const auto& piece : message.checkpoint()) part.checkpoint.push_back(object_of(piece));
  for (const auto& from : message.partitions()) {
    PartitionId id{{}, PartitionIndex(from.index())};
    if (from.topic_id().size() != id.topic.bytes.size()) return std::nullopt;
    std::ranges::copy(from.topic_id(), id.topic.bytes.begin());
    ArchivedPartition& partition = part.partitions[id];
    if (!decode_list(from.list(), partition.list) || !decode_list(from.renewal(), partition.renewal))
      return std::nullopt;
  }
  return part;
}

Result<Part> read_part(Site& site, const GroupFolder& folder, const ObjectRef& object) {
  if (auto got = site.get(folder, object); !got) return fail(got.error());
  if (auto part = decode_part(as_text(site.buffer.span()))) return *std::move(part);
  return fail(Errc::corrupt, "the archive's object " + folder.name_of(object) + " can't be read");
}

bool is_listed(const std::vector<storage::ListedObject>& listing, const GroupFolder& folder, const ObjectRef& object) {
  const std::string name = folder.name_of(object);
  const auto found = std::ranges::lower_bound(listing, name, {}, &storage::ListedObject::name);
  return found != listing.end() && found->name == name &&
         found->size_bytes >= storage::SealedObjects::stored_bytes(object.size_bytes);
}

}  // namespace sluice::broker::archive
