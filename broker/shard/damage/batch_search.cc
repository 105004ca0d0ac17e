#include "broker/shard/damage/batch_search.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/shard/copy_pace.h"

namespace sluice::broker {
namespace {

using storage::Progress;

constexpr std::size_t kSearchedAtOnce = 512U << 10;

}  // namespace

BatchSearch::BatchSearch(DamageSite& site, Replica& replica, Partition& partition)
    : site_(site), replica_(replica), partition_(partition), steps_(site.steps_on(*partition.log)) {}

void BatchSearch::begin(const Wanted& wanted) {
  wanted_ = wanted;
  outcome_ = {};
  outcome_.to = wanted.to;
  is_under_way_ = true;
  unasked_ = {site_.context.self};
  for (const bool votes : {true, false})
    for (const RaftServer& server : replica_.log().members())
      if ((server.role == ServerRole::voter) == votes && server.id != site_.context.self)
        server.id == wanted.first ? unasked_.push_front(server.id) : unasked_.push_back(server.id);
  std::erase_if(unasked_, [this](NodeId node) { return failed_.contains(node); });
}

Result<Progress> BatchSearch::step() {
  if (wanted_.from < partition_.log->start_offset())
    return fail(Errc::offset_out_of_range, "the records were deleted meanwhile");
  if (outcome_.batches.empty() && !unasked_.empty()) {
    const NodeId node = unasked_.front();
    auto progress = node == site_.context.self ? read_own() : ask(node);
    if (progress && *progress != Progress::done) return progress;
    if (!progress) failed_.emplace(node, std::move(progress.error()));
    reads_own_ = false;
    unasked_.pop_front();
    return Progress::worked;
  }
  is_under_way_ = false;
  if (!outcome_.batches.empty() || outcome_.purger != NodeId() || failed_.empty()) return Progress::done;
  const auto& [node, why] = *failed_.begin();
  return fail(Errc::not_ready, fmt::format("node {} may still have offset {}, but can't send it ({}); bring that node "
                                           "back, or remove it from the cluster",
                                           node.value, wanted_.from.value, why.message));
}

Result<Progress> BatchSearch::read_own() {
  if (!std::exchange(reads_own_, true)) own_.begin(wanted_.from, outcome_.to, kSearchedAtOnce);
  if (auto progress = own_.step(steps_); progress != Progress::done) return progress;
  storage::Salvaged found = own_.take();
  outcome_.own_hole = std::move(found.hole);
  return take(site_.context.self, {.checkpoint = {},
                                   .pieces = std::move(found.batches),
                                   .purged_below = partition_.log->purged_below(),
                                   .lacks_below = outcome_.own_hole.to});
}

Result<Progress> BatchSearch::ask(NodeId node) {
  if (!site_.ask) return fail(Errc::not_ready, "there is no link yet");
  if (!answer_.begun()) {
    Clock& clock = site_.context.clock;
    auto paced = [&clock, asked_at = clock.steady(), alive = std::weak_ptr(alive_),
                  store = answer_.begin(steps_)](Result<CopyAnswer> answer) {
      if (alive.expired()) return;
      const SteadyTime due = asked_at + (answer ? std::min(answer->pause, CopyStep::kLongestPause) : Nanos(0));
      if (due <= clock.steady()) return store(std::move(answer));
      clock.call_at(due, [store, answer = std::move(answer)]() mutable { store(std::move(answer)); });
    };
    site_.ask(node,
              {replica_.group(), replica_.applied_index(), partition_.state.id(), wanted_.from.value, outcome_.to.value,
               kSearchedAtOnce, true},
              std::move(paced));
  }
  if (answer_.waits()) return Progress::waits;
  return answer_.take().and_then([&](CopyAnswer answer) { return take(node, std::move(answer)); });
}

Result<Progress> BatchSearch::take(NodeId node, CopyAnswer answer) {
  if (answer.pieces.empty() ? answer.lacks_below <= wanted_.from : !are_sound(answer.pieces))
    return fail(Errc::malformed, "its answer is damaged");
  if (answer.pieces.empty()) {
    outcome_.to = std::min(outcome_.to, answer.lacks_below);
  } else if (answer.purged_below > wanted_.most_purged) {
    outcome_.purger = node;
  } else {
    outcome_.batches = std::move(answer.pieces);
    outcome_.purged_below = answer.purged_below;
    for (const SharedBytes& batch : outcome_.batches) {
      bytes_ += batch.size();
      if (node != site_.context.self) fetched_bytes_ += batch.size();
    }
  }
  return Progress::done;
}

bool BatchSearch::are_sound(const std::vector<SharedBytes>& batches) const {
  Offset next = wanted_.from;
  for (const SharedBytes& batch : batches) {
    const auto header = parse_batch_header(batch);
    if (!header || header->size_bytes != batch.size() || !batch_crc_holds(batch) || next >= outcome_.to) return false;
    // The log's start may lie within a batch.
    const bool may_overlap = next == wanted_.from && (header->filler() || next == partition_.log->start_offset());
    if (header->base_offset > next || header->base_offset < (may_overlap ? Offset(0) : next)) return false;
    if (header->next_offset() <= next || (header->next_offset() > outcome_.to && !header->filler())) return false;
    next = header->next_offset();
  }
  return true;
}

}  // namespace sluice::broker
