#include "broker/kafka/share/share_session.h"

#include <algorithm>
#include <limits>
#include <utility>

namespace sluice::broker {
namespace {

/// A session counts as this many partitions besides its own.
constexpr std::size_t kShareSessionWeight = 16;

}  // namespace

Result<void> check_share_partition(const KafkaCall& call, const PartitionId& partition) {
  const TopicInfo* const topic = call.cluster().find(partition.topic);
  if (topic == nullptr || topic->phase != TopicPhase::live) return fail(Errc::unknown_topic_id, "no topic has this id");
  if (!call.require_by_id(Operation::read, *topic))
    return fail(Errc::topic_unauthorized, "the user may not read this topic");
  if (partition.index.value < 0 || std::cmp_greater_equal(partition.index.value, topic->partitions.size()))
    return fail(Errc::unknown_topic, "the topic has no such partition");
  return {};
}

ShareSession::ShareSession(std::shared_ptr<const CallContext> context, std::unique_ptr<WorkSession> work)
    : context_(std::move(context)), work_(std::move(work)) {
  count_partitions();
  work_->start(*this);
}

ShareSession::~ShareSession() { context_->stats->share_partitions -= counted_; }

void ShareSession::count_request() { epoch_ = epoch_ == std::numeric_limits<std::int32_t>::max() ? 1 : epoch_ + 1; }

void ShareSession::restart() {
  epoch_ = 1;
  partitions_.clear();
  count_partitions();
}

void ShareSession::count_partitions() {
  partitions_.shrink_to_fit();
  partitions_changed_ = true;
  context_->stats->share_partitions -= counted_;
  counted_ = kShareSessionWeight + partitions_.size();
  context_->stats->share_partitions += counted_;
}

bool ShareSession::change_partitions(std::span<const PartitionId> added, std::vector<PartitionId> forgotten) {
  const auto is_known = [&](const PartitionId& one) { return std::ranges::binary_search(partitions_, one); };
  if (!forgotten.empty() || !std::ranges::all_of(added, is_known)) {
    partitions_.insert(partitions_.end(), added.begin(), added.end());
    std::ranges::sort(partitions_);
    partitions_.erase(std::unique(partitions_.begin(), partitions_.end()), partitions_.end());
    std::ranges::sort(forgotten);
    std::erase_if(partitions_, [&](const PartitionId& one) { return std::ranges::binary_search(forgotten, one); });
    count_partitions();
  }
  // A reply may list all partitions of the session, so they must fit into a message.
  return partitions_.size() <= kafka::DecodeLimits().max_elements &&
         context_->stats->share_partitions <= context_->settings.max_share_partitions;
}

std::vector<TakenPart> ShareSession::review(const KafkaCall& call) {
  const std::uint64_t revision = call.cluster().topics_revision();
  if (std::exchange(reviewed_topics_, revision) == revision && !partitions_changed_ && refused_.empty()) return {};
  std::vector<PartitionId> served, refused;
  std::vector<TakenPart> errors;
  for (const PartitionId& one : partitions_) {
    Result<void> known = check_share_partition(call, one);
    (known ? served : refused).push_back(one);
    if (!known) errors.push_back({one, std::move(known.error())});
  }
  if (std::exchange(partitions_changed_, false) || refused != refused_) work_->set_partitions(std::move(served));
  refused_ = std::move(refused);
  return errors;
}

void ShareSession::take(TakeRequest request, UniqueFunction<void(TakenJobs)> done) {
  taken_ = std::move(done);
  if (taking_)
    next_take_ = request;
  else
    begin_take(request);
}

void ShareSession::begin_take(TakeRequest request) {
  taking_ = true;
  ready_while_taking_ = false;
  work_->take(request, [weak = weak_from_this()](TakenJobs jobs) {
    if (const auto self = weak.lock()) self->end_take(std::move(jobs));
  });
}

void ShareSession::end_take(TakenJobs jobs) {
  taking_ = false;
  if (next_take_) return begin_take(*std::exchange(next_take_, std::nullopt));
  std::size_t bytes = 0, count = 0;
  for (const TakenPart& part : jobs.parts) {
    for (const SharedBytes& batch : part.batches) bytes += batch.size();
    for (const LeasedJobs& some : part.jobs)
      count += static_cast<std::size_t>(some.range.to.value - some.range.from.value);
  }
  if (count > 0) job_bytes_ = bytes / count;
  if (auto taken = std::exchange(taken_, nullptr)) taken(std::move(jobs));
  if (std::exchange(ready_while_taking_, false)) ready();
}

void ShareSession::ready() {
  if (taking_)
    ready_while_taking_ = true;
  else if (woken_)
    wake();
  else if (!has_ended_)
    begin_take({.most_jobs = 0});
}

void ShareSession::ended(const Error&) {
  has_ended_ = true;
  wake();
}

void ShareSession::wake() {
  if (auto woken = std::exchange(woken_, nullptr)) woken();  // it may destroy this session
}

}  // namespace sluice::broker
