#include "broker/shard/disk_probe.h"

namespace sluice::broker {

bool DiskProbe::is_slow(storage::Disk& disk, SteadyTime now) {
  if (!target_->busy && now >= due_) {
    due_ = now + std::chrono::seconds(1);
    write(disk);
  }
  return watch_.is_slow(target_->busy ? target_->syncs + 1 : 0, now);
}

/// An error is an answer, too. The writers of real data deal with full and failing disks.
void DiskProbe::write(storage::Disk& disk) {
  if (!target_->file) target_->file = disk.open(path_, {.create = true, .writable = true}).value_or(nullptr);
  if (!target_->file) return;
  target_->busy = true;
  target_->content = content_();
  target_->file->write(0, as_bytes(target_->content), storage::WriteSync::none,
                       [target = target_](const Result<void>&) {
                         target->file->sync([target](const Result<void>&) {
                           target->busy = false;
                           ++target->syncs;
                         });
                       });
}

}  // namespace sluice::broker
