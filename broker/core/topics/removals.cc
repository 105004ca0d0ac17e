#include "broker/core/topics/removals.h"

#include <vector>

#include "protocol/platform/bucket_names.h"
#include "protocol/platform/image_rows.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostUnpackedRemovals = 16U << 20;

bool is_row_of_garbage(std::string_view key, std::string_view value) {
  return key.starts_with(kTrashRows) || (key.starts_with(images::kLinkRows) && value == images::kMarkedLink);
}

}  // namespace

bool only_removes(const TopicInfo& topic, ByteSpan batch) {
  if (!topic.settings.compacts()) return false;
  const auto bucket = bucket_of_topic(topic.name);
  bool removes = false;
  std::vector<std::byte> unpacked;
  const auto read = for_each_record(batch, unpacked, kMostUnpackedRemovals, [&](const RecordView& record) {
    removes = !record.value || (bucket && bucket->is_index && record.key &&
                                is_row_of_garbage(as_text(*record.key), as_text(*record.value)));
    return removes;
  });
  return read && removes;
}

}  // namespace sluice::broker
