#include "broker/shard/damage/scrub_place.h"

#include <cstring>

#include "protocol/base/crc32c.h"

namespace sluice::broker {

std::vector<std::byte> ScrubPlace::encode() const {
  ByteWriter out;
  out.le(std::uint32_t{0});
  out.le(began_ms);
  out.le(static_cast<std::uint8_t>(has_ended));
  out.le(group.value);
  out.raw(std::as_bytes(std::span(partition.topic.bytes)));
  out.le(partition.index.value);
  out.le(offset.value);
  store_le(out.at(0), crc32c(out.span().subspan(4)));
  return out.take();
}

std::optional<ScrubPlace> ScrubPlace::decode(ByteSpan file) {
  if (file.size() < kFileBytes || load_le<std::uint32_t>(file.data()) != crc32c(file.subspan(4, kFileBytes - 4)))
    return std::nullopt;
  ScrubPlace place{load_le<std::int64_t>(&file[4]), file[12] != std::byte{0},
                   RaftGroupId(load_le<std::uint32_t>(&file[13]))};
  std::memcpy(place.partition.topic.bytes.data(), &file[17], place.partition.topic.bytes.size());
  place.partition.index = PartitionIndex(load_le<std::int32_t>(&file[33]));
  place.offset = Offset(load_le<std::int64_t>(&file[37]));
  return place;
}

}  // namespace sluice::broker
