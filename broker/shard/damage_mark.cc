#include "broker/shard/damage_mark.h"

#include <algorithm>

#include "protocol/base/log.h"

namespace sluice::broker {

DamageMark::DamageMark(const Replica& replica, storage::Disk& disk)
    : disk_(disk), path_(replica.directory() + "/damaged"), marked_(disk.exists(path_).value_or(false)) {}

bool DamageMark::is_damaged(Replica& replica) {
  if (replica.damaged()) {
    scan_.reset();
    if (!marked_ && disk_.open(path_, {.create = true, .writable = true})) {
      marked_ = true;
      disk_.sync_dir(replica.directory(), [](const Result<void>&) {});
    }
    return true;
  }
  if (marked_ && !scan_) {
    log_warn("group {} had damaged files, so the node reads all its records", replica.group().value);
    scan_ = std::make_shared<Scan>();
    for (const auto& [id, partition] : replica.partitions()) scan_->unread.push_back(id);
  }
  if (marked_ && !scan_->reads && !replica.stopped() && !replica.held()) read_more(replica);
  return marked_;
}

/// A read that meets damage tells the replica.
void DamageMark::read_more(Replica& replica) {
  constexpr std::size_t kBytesARead = 4U << 20;
  for (; !scan_->unread.empty(); scan_->unread.pop_back(), scan_->next = Offset(0)) {
    const Partition* const partition = replica.find(scan_->unread.back());
    if (partition == nullptr || partition->memory) continue;
    const Offset from = std::max(scan_->next, partition->state.start_offset());
    if (from >= partition->state.end_offset()) continue;
    scan_->reads = true;
    return replica.read_applied(
        scan_->unread.back(), from, kBytesARead, [scan = scan_](const Result<ReadResult>& read) {
          scan->reads = false;
          if (!read || read->batches.empty()) return;
          const Offset next = parse_batch_header(read->batches.back()).value().next_offset();
          scan->next = next < read->high_watermark ? next : Offset(INT64_MAX);  // a partition may grow all the time
        });
  }
  log_info("the records of group {} are sound", replica.group().value);
  marked_ = false;
  disk_.remove(path_, [](const Result<void>&) {});
}

}  // namespace sluice::broker
