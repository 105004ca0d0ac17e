// NodeWorld with the clients of transactions or of queues. Half of its lives end at a weak moment of theirs.
#include <algorithm>
#include <utility>

#include "protocol/base/log.h"
#include "tests/sim/node/node_world.h"
#include "tests/sim/queues/workload.h"
#include "tests/sim/transactions/workload.h"

namespace sluice::broker::sim {

void NodeWorld::add_shared_workload(Clients clients) {
  settings_.journal_file_bytes = 128U << 10;
  settings_.journal_capacity_bytes = 1U << 20;
  settings_.kafka_max_request_bytes = settings_.disk_reserve_bytes = 64U << 10;
  const auto serving = [this] { return serves_ ? std::vector{life_.get()} : std::vector<NodeLife*>(); };
  if (clients == Clients::queues)
    shared_ = queues::make_workload(scheduler_, serving, seed_ + 101, Millis(120));
  else
    shared_ = std::make_unique<txn::Workload>(scheduler_, serving, seed_ + 101, Millis(120));
  shared_->tune(settings_, Millis(50));
  shared_->begin();
}

/// The partition may stop, but no reader and no pass may take the damage for data.
void NodeWorld::damage_for_one_life(const std::vector<std::string>& segments) {
  if (segments.empty()) return;
  const std::string& path = segments[random_.below(segments.size())];
  const std::vector<std::byte> sound = *store_.read_view(path);
  const auto first = parse_batch_header(sound);
  if (!first || first->size_bytes > sound.size()) return;
  if (first->record_count == 1 && first->size_bytes > storage::kDiskBlock) return;  // a pass may trust its head
  constexpr std::uint64_t kCheckedFrom = 17;                                        // no CRC covers the leader epoch
  const std::uint64_t offset = kCheckedFrom + random_.below(first->size_bytes - kCheckedFrom);
  const auto bit = static_cast<unsigned>(random_.below(8));
  log_info("---- bit {} of byte {} of {} flipped", bit, offset, path);
  store_.flip_bit(path, offset, bit);
  damaged_segment_ = Flip{path, offset, bit, *store_.read_view(path)};
  damaged_segment_->file.resize(first->size_bytes);
}

/// A replay or a pass may have replaced the file.
void NodeWorld::mend_segment() {
  const std::optional<Flip> flip = std::exchange(damaged_segment_, std::nullopt);
  if (!flip) return;
  const auto now = store_.read_view(flip->path);
  if (now && std::ranges::mismatch(flip->file, *now).in1 == flip->file.end())
    store_.flip_bit(flip->path, flip->offset, flip->bit);
}

void NodeWorld::finish_shared_workload() {
  mend_segment();
  bring_up(true);
  shared_->wind_down();
  await_shared_workload();
  if (ok()) shared_->check_everything();
  await_shared_workload();
}

void NodeWorld::await_shared_workload() {
  for (const SteadyTime limit = scheduler_.now() + std::chrono::seconds(30); ok(); scheduler_.run_for(Millis(10))) {
    if (life_->fatal()) return history_.violate("the node gave up without a fault: " + life_->fatal()->message);
    const std::string what = shared_->waits_for();
    if (what.empty()) return;
    if (scheduler_.now() > limit) history_.violate("it does not come right: " + what);
  }
}

}  // namespace sluice::broker::sim
