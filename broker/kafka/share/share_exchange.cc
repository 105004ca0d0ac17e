#include "broker/kafka/share/share_exchange.h"

#include <algorithm>
#include <set>
#include <utility>

#include "broker/api/queue_api.h"
#include "broker/kafka/share/acknowledgements.h"

namespace sluice::broker {
namespace {

using kafka::ErrorCode;

/// The acknowledgements of a fetch must fit into one request, even if each record has its own.
constexpr std::int32_t kMostJobsOfFetch = 10'000;

/// A take holds its memory during a flush. Members that take a few small jobs reserve little, so that many share the flush.
std::size_t expected_bytes(const TakeRequest& request, std::optional<std::size_t> job_bytes) {
  if (!job_bytes) return request.most_bytes;
  const std::size_t least = request.to_end_of_batch ? ConnectionMemory::kReplyShare : ConnectionMemory::kLeastFetch;
  return std::max(least, 2 * *job_bytes * request.most_jobs);
}

}  // namespace

ShareExchange::ShareExchange(ShareSessions& sessions, CallPtr call, kafka::ShareFetchRequest request)
    : sessions_(sessions),
      call_(std::move(call)),
      clock_(call_->clock()),
      request_(std::move(request)),
      group_(request_.group_id.value_or("")),
      member_(request_.member_id.value_or("")),
      deadline_(clock_.steady() + call_->bounded_wait(request_.max_wait_ms)) {}

void ShareExchange::run() {
  const bool goes_on = is_fetch() && request_.share_session_epoch != kafka::kCloseShareSession;
  if (goes_on && !change_partitions()) {
    drop_session();
    return refuse({ErrorCode::share_session_limit_reached,
                   "the share sessions have too many partitions: use fewer members or partitions"});
  }
  settle();
  fetching_ = goes_on && !request_.is_renew_ack && request_.max_records > 0;
  if (!fetching_) return advance();
  budget_ = call_->fetch_budget();
  if (request_.max_bytes > 0) return take();
  budget_->waits(calling(&ShareExchange::hurry));
  arm_deadline();  // as in Kafka, such a fetch gets nothing
}

bool ShareExchange::change_partitions() {
  std::vector<PartitionId> added, forgotten;
  for (const kafka::ShareTopic& topic : request_.topics)
    for (const kafka::SharePartition& partition : topic.partitions)
      added.push_back({topic.topic_id, partition.partition_index});
  for (const kafka::ForgottenShareTopic& topic : request_.forgotten_topics_data)
    for (const PartitionIndex index : topic.partitions) forgotten.push_back({topic.topic_id, index});
  return session_->change_partitions(added, std::move(forgotten));
}

void ShareExchange::settle() {
  std::set<PartitionId> repeated;
  for (const kafka::ShareTopic& topic : request_.topics)
    for (const kafka::SharePartition& partition : topic.partitions)
      if (const PartitionId id{topic.topic_id, partition.partition_index}; !reply_.list(id)) repeated.insert(id);
  std::vector<Settlement> settlements;
  for (const kafka::ShareTopic& topic : request_.topics) {
    for (const auto& [index, batches] : topic.partitions) {
      if (batches.empty()) continue;
      const PartitionId id{topic.topic_id, index};
      if (auto known = check_share_partition(*call_, id); !known)
        reply_.fail_acknowledgements(id, {call_->code(known.error()), known.error().message});
      else if (repeated.contains(id))
        reply_.fail_acknowledgements(id, {ErrorCode::invalid_request, "the request names this partition twice"});
      else if (auto read = append_acknowledgements(id, batches, request_.is_renew_ack, settlements); !read)
        reply_.fail_acknowledgements(id, {ErrorCode::invalid_request, read.error().message});
    }
  }
  if (settlements.empty()) return;
  for (const Settlement& one : settlements) settling_.push_back(one.jobs.partition);
  session_->work().settle(std::move(settlements), calling(&ShareExchange::settled));
}

void ShareExchange::settled(Settled outcomes) {
  CHECK(outcomes.size() == settling_.size(), "one outcome a settlement");
  for (std::size_t nth = 0; nth < outcomes.size(); ++nth)
    if (auto& error = outcomes[nth])
      reply_.fail_acknowledgements(settling_[nth], {call_->code(*error), std::move(error->message)});
  settling_.clear();
  advance();
}

void ShareExchange::take() {
  if (!fetching_) return;
  if (session_->has_ended()) return hurry();
  const std::size_t room = budget_->begin_read(0, calling(&ShareExchange::take));
  if (room == 0) return arm_deadline();
  clock_.cancel(std::exchange(timer_, 0));
  for (TakenPart& refused : session_->review(*call_)) reply_.add(std::move(refused));
  // librdkafka has no strict mode and can't renew. So a member that asks for one record gets only one.
  const bool strict = request_.share_acquire_mode == kafka::ShareAcquireMode::record_limit || request_.max_records == 1;
  TakeRequest request{
      .most_jobs = static_cast<std::uint32_t>(std::min(request_.max_records, kMostJobsOfFetch)),
      .most_bytes = std::min({room, static_cast<std::size_t>(request_.max_bytes), call_->settings().max_fetch_bytes}),
      .to_end_of_batch = !strict};
  const std::size_t expected = expected_bytes(request, session_->job_bytes());
  request.most_bytes = std::min(request.most_bytes, expected);
  if (session_->job_bytes() && expected < room) budget_->hold_only(expected);
  taking_ = true;
  session_->take(request, calling(&ShareExchange::taken));
}

void ShareExchange::taken(TakenJobs jobs) {
  taking_ = false;
  if (session_->has_ended()) return stop_fetching();
  for (TakenPart& part : jobs.parts) reply_.add(std::move(part));
  if (reply_.has_jobs()) return stop_fetching();
  budget_->end_read();
  if (reply_.has_fetch_error()) shorten_wait(session_->told_error());
  if (clock_.steady() >= deadline_) return stop_fetching();
  if (jobs.more) return take();
  if (request_.min_bytes <= 0) return stop_fetching();
  session_->wait(calling(&ShareExchange::take));
  budget_->waits(calling(&ShareExchange::hurry));
  arm_deadline();
}

void ShareExchange::arm_deadline() {
  clock_.cancel(timer_);
  timer_ = clock_.call_after(std::max(Nanos(0), deadline_ - clock_.steady()), calling(&ShareExchange::stop_fetching));
}

/// The reply may end the connection. So it does not run inside a call of the connections' memory.
void ShareExchange::hurry() {
  shorten_wait(false);
  arm_deadline();
}

void ShareExchange::stop_fetching() {
  if (taking_ || !std::exchange(fetching_, false)) return;
  session_->wait(nullptr);
  session_->set_told_error(reply_.has_fetch_error());
  advance();
}

void ShareExchange::advance() {
  if (fetching_ || !settling_.empty()) return;
  if (request_.share_session_epoch != kafka::kCloseShareSession) return send();
  session_->work().close(calling(&ShareExchange::send));
  drop_session();
}

void ShareExchange::send() {
  if (budget_) budget_->end_read();  // from here on, the connection counts the reply
  sessions_.under_way.reset();
  const QueueDefinition* const queue = call_->cluster().queues().find(group_);
  const bool has_own = queue != nullptr && queue->rules.lease > Millis(0);
  reply_.send(has_own ? queue->rules.lease : call_->broker().queues().default_lease());
}

}  // namespace sluice::broker
