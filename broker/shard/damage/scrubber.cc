#include "broker/shard/damage/scrubber.h"

#include <algorithm>
#include <utility>

#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

using storage::Progress;

constexpr Millis kFirstScrubAfter = std::chrono::minutes(5), kPlaceIsSavedEvery = std::chrono::minutes(1);
/// A small node ends its round soon, and lets its disk sleep.
constexpr double kLeastScrubbedASecond = 1U << 20;
/// The opening of a file counts as a read of this size.
constexpr std::uint64_t kScrubbedFileBytes = 32U << 10;
/// The scrubber makes up for delays of up to this time.
constexpr Nanos kScrubCatchesUp = std::chrono::milliseconds(20);

}  // namespace

Scrubber::Scrubber(DamageSite& site, std::string path, Millis period)
    : site_(site),
      path_(std::move(path)),
      period_(period),
      first_look_(site.context.clock.steady() + std::min(period / 16, kFirstScrubAfter)) {}

Scrubber::~Scrubber() {
  if (timer_ != 0) site_.context.clock.cancel(timer_);
}

void Scrubber::look() {
  Clock& clock = site_.context.clock;
  if (period_ == Millis(0) || clock.steady() < first_look_ || !load_place()) return;
  const std::int64_t now_ms = clock.wall().count();
  if (place_.has_ended && (place_.began_ms <= now_ms - period_.count() || place_.began_ms > now_ms))
    place_ = {.began_ms = now_ms, .has_ended = false};
  if (!place_.has_ended && bytes_per_s_ == 0) choose_pace();
  if (!is_saved_ && (place_.has_ended || clock.steady() - saved_at_ >= std::min(period_ / 64, kPlaceIsSavedEvery)))
    save_place();
}

bool Scrubber::load_place() {
  if (has_place_) return true;
  if (!place_file_)
    place_file_ = storage::BlockReader::open(site_.context.disk, path_, [] {}).value_or(storage::BlockReader());
  if (!place_file_->load(0, ScrubPlace::kFileBytes)) return false;
  place_ = ScrubPlace::decode(place_file_->from(0)).value_or(ScrubPlace());
  place_file_.reset();
  has_place_ = true;
  return true;
}

/// After a failure, the next start repeats some reads.
void Scrubber::save_place() {
  if (!saving_.expired()) return;
  is_saved_ = true;
  saved_at_ = site_.context.clock.steady();
  auto opened = site_.context.disk.open(path_, {.create = true, .writable = true});
  if (!opened) return;
  const std::shared_ptr<storage::File> file = std::move(*opened);
  const SharedBytes bytes = SharedBytes::take(place_.encode());
  saving_ = file;
  file->write(0, bytes, storage::WriteSync::none, [file, bytes](const Result<void>&) {});
}

void Scrubber::choose_pace() {
  std::uint64_t bytes = 0;
  for (const auto& replica : site_.replicas) {
    bytes += replica->checkpoint_bytes() + kScrubbedFileBytes;
    for (const auto& [id, partition] : replica->partitions()) {
      const auto files = partition->log ? partition->log->files() : storage::PartitionLog::Files();
      bytes += files.bytes + files.segments * kScrubbedFileBytes;
    }
  }
  const double seconds = std::chrono::duration<double>(period_).count() / 2;
  bytes_per_s_ = std::max(static_cast<double>(bytes) / seconds, kLeastScrubbedASecond);
}

void Scrubber::charge(std::uint64_t bytes) {
  if (bytes == 0) return;
  Clock& clock = site_.context.clock;
  next_read_ = std::max<SteadyTime>(next_read_, clock.steady() - kScrubCatchesUp) +
               Nanos(static_cast<Nanos::rep>(static_cast<double>(bytes) * 1e9 / bytes_per_s_));
  if (next_read_ <= clock.steady()) return;
  timer_ = clock.call_at(next_read_, [this] {
    timer_ = 0;
    site_.context.wake();
  });
}

Progress Scrubber::step() {
  if (timer_ != 0) return Progress::waits;
  is_saved_ = false;
  if (!in_group_) return begin_group();
  Replica* const replica = site_.running(place_.group);
  if (replica != nullptr && checkpoint_) return check_checkpoint(*replica, *checkpoint_);
  if (replica == nullptr || unread_.empty()) {
    end_group();
    return Progress::worked;
  }
  Partition* const partition = replica->find(unread_.back());
  if (segment_ && partition != nullptr && partition->log->has_segment(segment_->walk().segment().state))
    return check_segment(*replica, *partition, *segment_);
  begin_segment(partition);
  return Progress::worked;
}

Progress Scrubber::begin_group() {
  const Replica* next = nullptr;
  for (const auto& replica : site_.replicas)
    if (replica->group() >= place_.group && replica->checkpoint_index() != LogIndex() &&
        (next == nullptr || replica->group() < next->group()))
      next = replica.get();
  if (next == nullptr) {
    place_.has_ended = true;
    bytes_per_s_ = 0;
    ++site_.stats.scrub_rounds;
    return Progress::done;
  }
  if (next->group() != place_.group) place_ = {place_.began_ms, false, next->group()};
  in_group_ = true;
  choose_pace();  // the shard may have got more data meanwhile
  for (const auto& [id, partition] : next->partitions())
    if (partition->log && (place_.partition == PartitionId() || id >= place_.partition)) unread_.push_back(id);
  std::ranges::sort(unread_, std::greater());
  const std::string path = next->directory() + "/" + checkpoint_file_name(next->checkpoint_index());
  if (auto file = storage::BlockReader::open(site_.context.disk, path, [this] { site_.context.wake(); }))
    checkpoint_.emplace(std::move(*file));
  else
    log_warn("the scrubber skips a checkpoint: {}", file.error().message);
  charge(kScrubbedFileBytes);
  return Progress::worked;
}

void Scrubber::end_group() {
  forget(place_.group);
  place_ = {place_.began_ms, false, place_.group.next()};
}

void Scrubber::forget(RaftGroupId group) {
  if (group != place_.group) return;
  in_group_ = false;
  unread_ = std::vector<PartitionId>();
  until_.reset();
  checkpoint_.reset();
  segment_.reset();
}

Progress Scrubber::check_checkpoint(Replica& replica, CheckpointCheck& check) {
  const std::uint64_t before = check.read_bytes();
  const Progress progress = check.step();
  site_.stats.scrubbed_bytes += check.read_bytes() - before;
  charge(check.read_bytes() - before);
  if (progress != Progress::done) return progress;
  if (check.is_damaged()) {
    log_error("the checkpoint in {} is damaged, so the group takes a new one", replica.directory());
    ++site_.stats.found;
    ++site_.stats.repaired;
    replica.renew_checkpoint();
  }
  checkpoint_.reset();
  return Progress::worked;
}

void Scrubber::begin_segment(Partition* partition) {
  segment_.reset();
  if (std::exchange(place_.partition, unread_.back()) != unread_.back()) place_.offset = Offset(0);
  std::optional<storage::StoredSegment> segment;
  if (partition != nullptr) {
    if (!until_) until_ = partition->log->end_offset();
    place_.offset = std::max(place_.offset, partition->log->start_offset());
    if (place_.offset < until_) segment = partition->log->segment_at(place_.offset);
  }
  if (partition == nullptr || !segment) {
    until_.reset();
    return unread_.pop_back();
  }
  charge(kScrubbedFileBytes);
  if (auto walk = storage::SegmentWalk::open(site_.steps_on(*partition->log), *segment, place_.offset)) {
    segment_.emplace(std::move(*walk));
  } else {
    log_warn("the scrubber skips a segment: {}", walk.error().message);
    place_.offset = segment->next;
  }
}

Progress Scrubber::check_segment(Replica& replica, Partition& partition, SegmentCheck& check) {
  const storage::SegmentWalk& walk = check.walk();
  const std::uint64_t before = walk.read_bytes();
  const Progress progress = check.step(partition.state);
  site_.stats.scrubbed_bytes += walk.read_bytes() - before;
  charge(walk.read_bytes() - before);
  place_.offset = std::max(place_.offset, walk.position());
  if (progress != Progress::done && !check.is_damaged()) return progress;
  place_.offset = walk.segment().next;
  if (check.is_damaged()) {
    partition.log->suspect(walk.segment().state.base);
    replica.suspect(place_.partition);
  } else if (!walk.is_indexed() && walk.segment().next <= partition.log->sealed_end()) {
    partition.log->renew_index(walk.segment().state.base);
  }
  segment_.reset();
  return Progress::worked;
}

}  // namespace sluice::broker
