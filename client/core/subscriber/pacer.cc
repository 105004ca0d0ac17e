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
    ticking_ = inbox_.out_bytes != 0 || !inbox_.held.empty() || inbox_.next_lane() != nullptr;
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
    if (inbox_.parts().size() < 2 || inbox_.out_records - inbox_.out_records / 3 > options_.credit_records ||
        inbox_.out_bytes - inbox_.out_bytes / 3 > options_.credit_bytes)
      return;
    for (const Inbox::Lane& lane : inbox_.lanes) {
      if (lane.queued.empty() || lane.part->handle == 0 || lane.part->lost || std::exchange(lane.part->sated, true))
        continue;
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
  native::pb::Resume resume;
  {
    const MutexLock lock(inbox_.mutex);
    std::erase_if(sated_, [&](const Inbox::PartPtr& part) REQUIRES(&Inbox::mutex) {
      if (part->sated && part->lane != nullptr && !part->lane->queued.empty()) return false;
      if (std::exchange(part->sated, false) && !part->paused && !part->lost && part->handle != 0)
        resume.add_handles(part->handle);
      return true;
    });
  }
  if (resume.handles_size() != 0 && sessions_.ready()) sessions_.send(resume);
}

}  // namespace sluice
