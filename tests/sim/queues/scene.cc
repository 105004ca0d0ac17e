#include "tests/sim/queues/scene.h"

#include <algorithm>

#include "protocol/base/log.h"

namespace sluice::broker::sim::queues {

void Scene::violate(const std::string& what) {
  log_info("---- {}", what);
  if (violation_.empty()) violation_ = what;
}

PartitionNumber Scene::number_of(const PartitionId& id) const {
  return static_cast<PartitionNumber>(std::ranges::find(ids, id) - ids.begin());
}

std::vector<PartitionNumber> Scene::partitions_of(const Queue& queue) const {
  std::vector<PartitionNumber> found;
  for (PartitionNumber partition = 0; partition < partitions && !queue.deleted; ++partition)
    if (partition != kInvoices || queue.has_invoices) found.push_back(partition);
  return found;
}

TrueRecord true_record_of(const RecordView& record) {
  TrueRecord read{.hash = static_cast<std::size_t>(record.timestamp_ms), .written = WallTime(record.timestamp_ms)};
  for (const auto& part : {record.key, record.value, std::optional(record.headers)})
    read.hash = read.hash * 31 + (part ? std::hash<std::string_view>()(as_text(*part)) : 0);
  if (record.key) read.key = as_text(*record.key);
  for (const RecordHeader& header : parse_record_headers(record).value_or(std::vector<RecordHeader>())) {
    if (header.key != kDueHeader) continue;
    const std::string text = header.value.value_or("");
    const bool is_number = !text.empty() && text.find_first_not_of("0123456789") == std::string::npos;
    read.due = is_number ? std::optional(WallTime(std::stoll(text))) : std::nullopt;
  }
  return read;
}

std::vector<std::pair<Offset, TrueRecord>> records_in(Scene& scene, const std::vector<SharedBytes>& batches) {
  std::vector<std::pair<Offset, TrueRecord>> records;
  std::vector<std::byte> scratch;
  const auto take = [&](const RecordView& record) {
    records.emplace_back(record.offset, true_record_of(record));
    return true;
  };
  for (const SharedBytes& batch : batches)
    if (!batch_crc_holds(batch) || !for_each_record(batch, scratch, 1U << 20, take))
      scene.violate("wrong record: a batch is damaged");
  return records;
}

}  // namespace sluice::broker::sim::queues
