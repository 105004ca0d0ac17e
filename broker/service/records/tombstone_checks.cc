#include "broker/service/records/tombstone_checks.h"

#include <utility>

#include "broker/service/records/offset_service.h"
#include "protocol/base/log.h"
#include "protocol/platform/bucket_names.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostTombstoneQuestions = 100'000;
constexpr Millis kTombstoneEndsLimit{2'000}, kTombstoneRetryPause{500}, kTombstoneDamagePause{15'000};
constexpr int kMostTombstoneRetries = 5;

}  // namespace

void TombstoneChecks::check(const PartitionId& partition, Offset below, Done done) {
  const TopicInfo* const topic = context_.view.find(partition.topic);
  if (topic == nullptr) return done(std::nullopt);
  // The keys of a bucket never move, and its values are large.
  if (topic->partitions.size() == 1 || topic->internal || bucket_of_topic(topic->name))
    return done(ApplyObserver::KeptTombstones());
  // The thread of long requests follows the shards. Simulators have none.
  const ShardId reader(context_.peers.size() > context_.shard_count ? context_.shard_count : 0U);
  context_.post_to<TombstoneChecks>(reader, [asked = Asked{partition, below, context_.id, std::move(done)}](
                                                TombstoneChecks& there) mutable { there.take(std::move(asked)); });
}

void TombstoneChecks::take(Asked asked) {
  if (result_for(asked) || waiting_.size() >= kMostTombstoneQuestions) return answer(std::move(asked));
  waiting_.push_back(std::move(asked));
  if (!busy_since_) begin_topic();
}

std::shared_ptr<const TombstoneChecks::Checked> TombstoneChecks::result_for(const Asked& asked) const {
  const auto found = results_.find(asked.partition.topic);
  const auto index = static_cast<std::size_t>(asked.partition.index.value);
  if (found == results_.end() || index >= found->second->ranges.size()) return nullptr;
  return found->second->ranges[index].to >= asked.below.value ? found->second : nullptr;
}

void TombstoneChecks::answer(Asked asked) {
  std::optional<ApplyObserver::KeptTombstones> kept;
  if (const auto checked = result_for(asked))
    kept.emplace([checked, index = asked.partition.index.value](std::string_view key) {
      return checked->tombstones.may_hide(index, key);
    });
  context_.post(asked.origin, [done = std::move(asked.done), kept = std::move(kept)](ServiceContext&) mutable {
    done(std::move(kept));
  });
}

void TombstoneChecks::begin_topic() {
  if (waiting_.empty()) return busy_since_.reset();
  busy_since_ = context_.clock.steady();
  const TopicInfo* const topic = context_.view.find(waiting_.front().partition.topic);
  if (topic == nullptr) return end_topic(nullptr);
  const auto count = static_cast<std::int32_t>(topic->partitions.size());
  std::vector<ListOffsetsPart> parts;
  parts.reserve(topic->partitions.size());
  for (std::int32_t index = 0; index < count; ++index)
    parts.push_back({{{}, topic->id}, PartitionIndex(index), OffsetQuery::latest, 0, {}, true});
  context_.service<OffsetService>().list(
      std::move(parts), kTombstoneEndsLimit,
      thread_.while_alive([this, count](const std::vector<ListOffsetsResult>& ends) {
        std::vector<ScanRange> ranges;
        for (const ListOffsetsResult& end : ends) {
          if (end.error) return end_topic(nullptr);
          ranges.push_back({static_cast<std::int32_t>(ranges.size()), 0, end.offset.value});
        }
        read(std::make_shared<Checked>(Checked{ranges, HidingTombstones(count, context_.random.next())}), ranges, 0);
      }));
}

void TombstoneChecks::read(const std::shared_ptr<Checked>& checked, std::vector<ScanRange> ranges, int failures) {
  ScanVisitor visitor;
  visitor.record = [checked](std::int32_t partition, const RecordView& record, Visibility visibility) {
    if (record.key && (visibility == Visibility::committed || visibility == Visibility::open))
      checked->tombstones.take(partition, as_text(*record.key), record.value.has_value());
    return true;
  };
  // A repair may bring a damaged range back, but no view will ever read a batch that can't be unpacked.
  const auto is_damaged = std::make_shared<bool>(false);
  visitor.unreadable = [is_damaged](const ScanRange&, std::int64_t time_ms, const Error&) {
    *is_damaged = time_ms < 0;
    return !*is_damaged;
  };
  Scan::begin(thread_, waiting_.front().partition.topic, std::move(ranges), SteadyTime::max(), std::move(visitor),
              [this, checked, is_damaged, failures](const ScanEnd& end) {
                if (*is_damaged) {
                  if (const TopicInfo* const topic = context_.view.find(waiting_.front().partition.topic))
                    log_warn("topic '{}' keeps its tombstones until its damage is repaired", topic->name);
                  context_.clock.call_after(kTombstoneDamagePause, thread_.while_alive([this] { end_topic(nullptr); }));
                  return;
                }
                if (end.error && failures == kMostTombstoneRetries) return end_topic(nullptr);
                if (!end.error)
                  return checked->tombstones.end_reading() ? read(checked, checked->ranges, 0) : end_topic(checked);
                const int in_a_row = end.records > 0 ? 1 : failures + 1;
                context_.clock.call_after(
                    kTombstoneRetryPause,
                    thread_.while_alive([this, checked, rest = end.rest, in_a_row] { read(checked, rest, in_a_row); }));
              });
}

void TombstoneChecks::end_topic(std::shared_ptr<const Checked> checked) {
  const TopicId topic = waiting_.front().partition.topic;
  std::erase_if(results_, [this](const auto& one) { return context_.view.find(one.first) == nullptr; });
  std::size_t remembered = 0;
  for (const auto& [id, result] : results_) remembered += result->tombstones.size();
  if (remembered > HidingTombstones::kMost) results_.clear();
  if (checked) results_[topic] = std::move(checked);
  for (Asked& asked : std::exchange(waiting_, {}))
    asked.partition.topic == topic ? answer(std::move(asked)) : waiting_.push_back(std::move(asked));
  constexpr int kRestsACheck = 3;  // so checks take a quarter of the time at most
  const SteadyTime now = context_.clock.steady();
  context_.clock.call_after(kRestsACheck * (now - busy_since_.value_or(now)),
                            thread_.while_alive([this] { begin_topic(); }));
}

}  // namespace sluice::broker
