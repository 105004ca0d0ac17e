// See pacer.h.
#include "client/core/subscriber/pacer.h"

namespace sluice {

void Pacer::delivered() {
  if (!std::exchange(ticking_, true)) tick_later();
}

void Pacer::tick_later() {
  core_.runtime->clock().call_after(kTick, [weak = std::weak_ptr(inbox_.share(this))] {
    if (const auto self = weak.lock()) self->tick();
  });
}

void Pacer::tick() {
  ++ticks_;
  {
    const MutexLock lock(inbox_.mutex);
    if (inbox_.ended) return;
    for (Inbox::Held* const held : inbox_.held) held->interrupt();
    ticking_ = inbox_.out_bytes != 0 || !inbox_.held.empty() || !sated_.empty() || inbox_.next_lane() != nullptr;
  }
  ticking_ |= owner_.ticked();
  const bool slow = std::exchange(repaid_, sessions_.repayments()) == sessions_.repayments();
  if (slow && owner_.takes_slices() && sessions_.ready() && sessions_.lacks_credit()) lend_credit();
  if (ticking_) tick_later();
}

void Pacer::lend_credit() {
  native::pb::Pause pause;
  {
    const MutexLock lock(inbox_.mutex);
    const std::uint64_t beyond = inbox_.out_bytes - std::min(inbox_.out_bytes, options_.credit_bytes);
    if (inbox_.parts().size() < 2 || beyond > kMostLentBytes) return;
    for (const Inbox::Lane& lane : inbox_.lanes) {
      if (lane.empty() || lane.part->handle == 0 || lane.part->lost || std::exchange(lane.part->sated, true)) continue;
      pause.add_handles(lane.part->handle);
      sated_.push_back(lane.part);
    }
  }
  if (sated_.empty()) return;
  if (pause.handles_size() != 0) sessions_.send(pause);
  sessions_.lend(1 + options_.credit_records / 64, 1 + options_.credit_bytes / 64);
}

void Pacer::resume_drained() {
  if (sated_.empty()) return;
  std::vector<Inbox::PartPtr> drained;
  {
    const MutexLock lock(inbox_.mutex);
    std::erase_if(sated_, [&](const Inbox::PartPtr& part) REQUIRES(&Inbox::mutex) {
      if (part->sated && part->lane != nullptr && !part->lane->empty()) return false;
      part->sated = false;
      if (!part->paused && !part->lost) drained.push_back(part);
      return true;
    });
  }
  native::pb::Resume resume;
  for (const Inbox::PartPtr& part : drained) {
    owner_.go_back(*part);
    if (part->handle != 0) resume.add_handles(part->handle);
  }
  if (resume.handles_size() != 0 && sessions_.ready()) sessions_.send(resume);
}

}  // namespace sluice
