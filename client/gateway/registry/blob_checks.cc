#include "client/gateway/registry/blob_checks.h"

#include "client/gateway/registry/failure.h"
#include "protocol/platform/object_row.h"

namespace sluice::gateway::registry {
namespace {

constexpr std::size_t kMostBlobReadings = 16, kMostBlobWaiters = 1'000;
constexpr Nanos kBlobPatience = std::chrono::seconds(10), kDamageLasts = std::chrono::hours(1);
/// A sound blob is trusted for a time that grows with its size. So its checks read about this much a second at most.
constexpr std::uint64_t kCheckedBytesASecond = 4U << 20;

}  // namespace

void BlobChecks::Reading::answer(bool is_sound) {
  for (Answer& one : std::exchange(waiting, {})) one(is_sound);
}

BlobChecks::Copy BlobChecks::copy_of(const std::string& digest) const {
  const auto rows = bucket_.rows({.prefix = object_key(digest), .limit = 1});
  const auto row = rows.empty() ? std::nullopt : decode_object_row(rows.front().value);
  return row ? Copy{digest, std::hash<std::string>()(row->upload), row->size()} : Copy{digest};
}

void BlobChecks::check(const std::string& digest, Answer answer) {
  const Copy copy = copy_of(digest);
  if (const Verdict* const known = verdicts_.find(copy.id); known != nullptr && context_.clock.steady() < known->until)
    return answer(known->is_sound);
  if (!readings_.contains(copy.id)) {
    if (readings_.size() == kMostBlobReadings) return answer(true);
    readings_.try_emplace(copy.id, context_.clock).first->second.patience.set(kBlobPatience);
    images::read_through(bucket_, digest,
                         context_.on_loop(life_, [this, copy](const Result<void>& read) { end(copy, read); }));
  }
  Reading& reading = readings_.at(copy.id);
  if (!reading.patience.is_set() || reading.waiting.size() == kMostBlobWaiters) return answer(true);
  reading.waiting.push_back(std::move(answer));
}

void BlobChecks::end(const Copy& copy, const Result<void>& read) {
  const bool is_damaged = !read && is_damage(read.error());
  if (is_damaged) upkeep_.report(read.error());
  if (read || is_damaged) remember(copy, !is_damaged);
  readings_.extract(copy.id).mapped().answer(!is_damaged);
}

void BlobChecks::note(const std::string& digest, bool is_sound) { remember(copy_of(digest), is_sound); }

void BlobChecks::remember(const Copy& copy, bool is_sound) {
  if (!is_sound) upkeep_.note_damage(copy.digest);
  const Nanos trusted = std::chrono::seconds(copy.size_bytes / kCheckedBytesASecond);
  verdicts_[copy.id] = {is_sound, context_.clock.steady() + (is_sound ? trusted : kDamageLasts)};
}

}  // namespace sluice::gateway::registry
