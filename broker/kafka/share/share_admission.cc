// The first steps of a ShareExchange: it checks the request, and finds or opens the session.
#include <fmt/format.h>

#include <algorithm>

#include "broker/api/queue_api.h"
#include "broker/kafka/share/share_exchange.h"
#include "protocol/base/crc32c.h"
#include "protocol/base/partitioner.h"

namespace sluice::broker {
namespace {

using kafka::ErrorCode;

constexpr std::size_t kMostShareMemberBytes = 255;
constexpr Millis kPauseOfFailedFetch{100};

bool has_acknowledgements(const kafka::ShareFetchRequest& request) {
  for (const kafka::ShareTopic& topic : request.topics)
    for (const kafka::SharePartition& partition : topic.partitions)
      if (!partition.acknowledgement_batches.empty()) return true;
  return false;
}

/// Leases belong to the member, so its worker is the same on each connection.
WorkerId worker_of_member(std::string_view member) {
  return WorkerId(std::max<std::uint64_t>(1, std::uint64_t{murmur2(member)} << 32 | crc32c(as_bytes(member))));
}

/// Clients open their session again after 122 and 133.
ErrorCode code_of_opening(Errc code) {
  switch (code) {
    case Errc::limit_reached: return ErrorCode::share_session_limit_reached;
    case Errc::group_unauthorized: return ErrorCode::group_authorization_failed;
    case Errc::unsupported: return ErrorCode::unsupported_version;
    default: return ErrorCode::share_session_not_found;
  }
}

}  // namespace

Refusal ShareExchange::check_request() const {
  if (auto served = call_->broker().queues().available(); !served)
    return {code_of_opening(served.error().code), served.error().message};
  if (group_.empty()) return {ErrorCode::invalid_request, "the request names no group"};
  if (auto allowed = call_->require({Resource::group, Operation::read}, group_); !allowed)
    return {ErrorCode::group_authorization_failed, allowed.error().message};
  if (member_.empty() || member_.size() > kMostShareMemberBytes)
    return {ErrorCode::invalid_request, fmt::format("a member's id must have 1 to {} bytes", kMostShareMemberBytes)};
  if (request_.share_acquire_mode != kafka::ShareAcquireMode::batch_optimized &&
      request_.share_acquire_mode != kafka::ShareAcquireMode::record_limit)
    return {ErrorCode::invalid_request, "ShareAcquireMode must be 0 or 1"};
  if (request_.share_session_epoch != kafka::kOpenShareSession) return {};
  if (!is_fetch()) return {ErrorCode::invalid_share_session_epoch, "only a ShareFetch opens a session"};
  if (has_acknowledgements(request_))
    return {ErrorCode::invalid_request, "the request that opens a session can't have acknowledgements"};
  return {};
}

void ShareExchange::start() {
  if (Refusal refusal = check_request(); refusal.code != ErrorCode::none) return refuse(std::move(refusal));
  if (const auto found = sessions_.by_member.find(std::tuple(group_, member_)); found != sessions_.by_member.end()) {
    if (found->second->has_ended())
      sessions_.by_member.erase(found);
    else
      session_ = found->second;
  }
  const std::int32_t epoch = request_.share_session_epoch;
  if (epoch == kafka::kOpenShareSession) {
    if (!session_) return open();
    session_->restart();
    return run();
  }
  if (!session_)
    return refuse(
        {ErrorCode::share_session_not_found, "the member has no session on this connection: open one with epoch 0"});
  if (epoch != kafka::kCloseShareSession && epoch != session_->epoch())
    return refuse({ErrorCode::invalid_share_session_epoch,
                   fmt::format("the session expects epoch {}, and not {}", session_->epoch(), epoch)});
  session_->count_request();
  run();
}

void ShareExchange::open() {
  const std::size_t most = call_->settings().max_share_sessions;
  if (sessions_.by_member.size() >= most)
    std::erase_if(sessions_.by_member, [](const auto& one) { return one.second->has_ended(); });
  if (sessions_.by_member.size() >= most)
    return opened(fail(Errc::limit_reached, fmt::format("a connection can have {} share sessions", most)));
  const QueueDefinition* const queue = call_->cluster().queues().find(group_);
  WorkRequest request{.queue = std::string(group_),
                      .id = queue != nullptr ? queue->id : QueueId(),  // the view may lag
                      .worker = worker_of_member(member_),
                      .kind = WorkerKind::kafka,
                      .name = std::string(member_),
                      .generation = static_cast<std::uint64_t>(clock_.steady().count())};
  call_->broker().work().open(call_->caller(), std::move(request), calling(&ShareExchange::opened));
}

void ShareExchange::opened(Result<std::unique_ptr<WorkSession>> work) {
  if (!work) return refuse({code_of_opening(work.error().code), work.error().message});
  session_ = std::make_shared<ShareSession>(sessions_.context, std::move(*work));
  sessions_.by_member.emplace(std::tuple(std::string(group_), std::string(member_)), session_);
  run();
}

void ShareExchange::drop_session() {
  sessions_.by_member.erase(sessions_.by_member.find(std::tuple(group_, member_)));
  session_.reset();
}

void ShareExchange::refuse(Refusal refusal) {
  reply_.refuse(std::move(refusal));
  session_.reset();
  shorten_wait(true);
  timer_ = clock_.call_after(std::max(Nanos(0), deadline_ - clock_.steady()), calling(&ShareExchange::send));
}

void ShareExchange::shorten_wait(bool with_pause) {
  deadline_ = std::min(deadline_, clock_.steady() + (with_pause ? kPauseOfFailedFetch : Millis(0)));
}

}  // namespace sluice::broker
