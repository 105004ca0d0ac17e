// One ShareFetch or ShareAcknowledge under way:
//
//   find or open the session -+-> settle the acknowledgements -----+-> close the session (epoch -1) -> reply
//                             +-> take -> wait -> take -> ... -----+
//
// The acknowledgements and the first take share a flush. Clients repeat a failed fetch without a pause, so the reply to
// one waits for a moment.
//
// Invariant: the reply waits for a take that has begun, because its jobs are leased.
// Thread safety: the shard's thread. Owner: ShareSessions, until the reply; callbacks hold it weakly.
#pragma once

#include <memory>

#include "broker/kafka/share/share_reply.h"
#include "broker/kafka/share/share_session.h"
#include "broker/kafka/share/share_sessions.h"

namespace sluice::broker {

class ShareExchange final : public std::enable_shared_from_this<ShareExchange> {
 public:
  /// A ShareAcknowledge comes as a fetch of no records.
  ShareExchange(ShareSessions& sessions, CallPtr call, kafka::ShareFetchRequest request);
  ~ShareExchange() { clock_.cancel(timer_); }
  ShareExchange(const ShareExchange&) = delete;
  ShareExchange& operator=(const ShareExchange&) = delete;

  /// Called once, after `sessions` holds this object.
  void start();

 private:
  /// A callback that does nothing if the connection has ended.
  template <class... Arguments>
  auto calling(void (ShareExchange::*step)(Arguments...)) {
    return [weak = weak_from_this(), step](Arguments... arguments) {
      if (const auto self = weak.lock()) ((*self).*step)(std::move(arguments)...);
    };
  }
  bool is_fetch() const { return call_->api() == kafka::ApiKey::share_fetch; }

  // In share_admission.cc.
  Refusal check_request() const;
  void open();
  void opened(Result<std::unique_ptr<WorkSession>> work);
  void drop_session();
  void refuse(Refusal refusal);
  void shorten_wait(bool with_pause);

  void run();
  bool change_partitions();
  void settle();
  void settled(Settled outcomes);
  void take();
  void taken(TakenJobs jobs);
  void arm_deadline();
  void hurry();
  void stop_fetching();
  void advance();
  void send();

  ShareSessions& sessions_;
  const CallPtr call_;
  Clock& clock_;
  const kafka::ShareFetchRequest request_;
  const std::string_view group_, member_;
  SteadyTime deadline_;
  ShareReply reply_{*call_};
  std::shared_ptr<ShareSession> session_;
  std::unique_ptr<FetchBudget> budget_;
  std::vector<PartitionId> settling_;  ///< of each settlement under way
  Clock::TimerId timer_ = 0;
  bool fetching_ = false;  ///< the request still looks for jobs
  bool taking_ = false;
};

}  // namespace sluice::broker
