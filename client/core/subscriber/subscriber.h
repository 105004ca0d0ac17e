// The subscriber: it keeps a subscription at the nodes, checks deliveries, and puts them into the Inbox. The Poller
// hands them to the application, or to the Dispatcher for its handler.
// A ConsumerGroupMember chooses the partitions in a consumer group. QueueGroupClaims
// decide what may be polled in a queue group.
//
//   start() --> unconnected --open()--> opening --SUBSCRIBED--> open
//                    ^                     |                     |
//                    +-------refused-------+---------------------+ a connection is lost, a leader moves, or reopen()
//
//   each of these --end()--> ended
//   each of these --close()--> ended and closing --UNSUBSCRIBED, a lost connection, or the time limit--> closed
//
// A member of a consumer group leaves its group before it is closing. A closing member of a queue group subscribes once
// more if it has lost its connection and owes claimed records.
//
// Invariants (inbox.h explains the positions):
// - Records below `fetched` are dropped, so none comes twice. A gap is reported as a reset, so none is skipped
//   silently.
// - A batch with a wrong CRC, or one that does not follow the batch before it, ends the connection. The node then sends
//   it again. If the same place is damaged twice, the stored batch is damaged, and the caller gets `corrupt`.
// - A paused partition may fill half of the window, or the others would starve. Above that, its queued records are
//   dropped, `behind` is set, and resume() seeks back to `fetched`.
//
// Thread safety: the loop's thread, unless a comment says otherwise. Owner: the handles, batches and callbacks share
// it. Core lists it until it has ended.
#pragma once

#include <set>
#include <unordered_map>

#include "client/core/core.h"
#include "client/core/subscriber/consumer_group_member.h"
#include "client/core/subscriber/delivery_check.h"
#include "client/core/subscriber/dispatcher.h"
#include "client/core/subscriber/inbox.h"
#include "client/core/subscriber/pacer.h"
#include "client/core/subscriber/poller.h"
#include "client/core/subscriber/queue_group_claims.h"
#include "client/core/subscriber/subscriber_sessions.h"
#include "protocol/native/batches.h"

namespace sluice {

Pending<Subscriber> start_subscriber(const std::shared_ptr<Core>& core, SubscribeOptions options,
                                     std::chrono::milliseconds timeout);

struct Subscriber::Impl final : ClusterObserver,
                                SubscriberSessions::Events,
                                ConsumerGroupMember::Owner,
                                QueueGroupClaims::Owner,
                                Poller::Owner,
                                Pacer::Owner,
                                std::enable_shared_from_this<Subscriber::Impl> {
  Impl(std::shared_ptr<Core> on, SubscribeOptions chosen)
      : core(std::move(on)),
        options(std::move(chosen)),
        inbox_(*this, *core, options, sessions_),
        claims_(*this, *core, inbox_),
        poller_(*this, *core, options, inbox_, claims_),
        pacer_(*this, *core, options, inbox_, sessions_),
        dispatcher_(*core, options, inbox_, claims_, poller_, pacer_) {}

  void start(SteadyTime deadline, UniqueFunction<void(Result<void>)> done);
  void cluster_changed() override;
  void abandon();
  /// It first waits for the present records of handlers and loops. Each step takes `limit` at most; 0: as long as the client's calls may take.
  void close(UniqueFunction<void()> done, std::chrono::milliseconds limit = {});
  void seek(const TopicPartition& name, Position to, SteadyTime deadline,
            UniqueFunction<void(Result<std::int64_t>)> done);
  Result<void> pause(const std::vector<TopicPartition>& names, bool paused);
  /// In a consumer group.
  void commit(UniqueFunction<void(Result<void>)> done);
  /// After close(): whether the last positions were committed.
  Result<void> last_commit() const { return group_ ? group_->last_commit() : Result<void>(); }

  // From every thread:
  bool in_group() const { return !options.queue_group.empty(); }
  /// Of a queue group or a consumer group.
  bool is_member() const { return in_group() || !options.group.empty(); }
  /// Nobody has it any more: ends, if it is polled.
  void let_go();
  /// Whether other threads than the library's work on single records, or run the handler.
  bool works_apart() const { return dispatcher_.apart() || poller_.has_loops(); }
  /// Ends handlers and loops. poll() still returns the records that have arrived.
  void halt_handlers() {
    if (dispatcher_.has_handler() || poller_.has_loops()) poller_.halt();
  }
  bool commits_by_itself() const { return !options.group.empty() && options.commit_every.count() > 0; }
  Dispatcher& dispatcher() { return dispatcher_; }
  Poller& poller() { return poller_; }
  const Inbox& inbox() const { return inbox_; }

  const std::shared_ptr<Core> core;
  bool outlasts_stop = false;  ///< it serves a download, which Client::stop() does not end; set before Core lists it

 private:
  using Part = Inbox::Part;
  using PartPtr = Inbox::PartPtr;
  using Delivered = Inbox::Delivered;
  using Frame = native::Frame;
  static constexpr Nanos kLeastPause = std::chrono::milliseconds(50);
  static constexpr Nanos kMostPause = std::chrono::seconds(2);

  void started(Result<void> outcome) override;
  void open();
  void reopen(Nanos pause) override;
  void leave_sessions();
  void drop_sessions();
  void give_back(native::pb::Unsubscribe* also_claimed);
  void subscribed(const native::pb::Subscribed& told) override;
  void join(const native::pb::Subscribed::Partition& told, bool by_itself);
  void event(const native::pb::SubscriptionEvent& told) override;
  void refused(const Error& error, const std::string& denied_topic) override;
  bool continue_without(const std::string& topic, const Error& denial);
  void notice(SubscriptionNotice told) override;
  void call_on_notice(SubscriptionNotice told);

  // subscriber_ending.cc
  void end(Error why) override;
  void unsubscribe(UniqueFunction<void()> done, SteadyTime deadline);
  void leave();
  void unsubscribed() override { closed(); }
  void closed();

  // subscriber_delivery.cc
  void delivered(const base::Result<std::vector<native::DeliveredPart>>& parts) override;
  bool accept(const native::DeliveredPart& told);
  void enqueue(const PartPtr& part, const native::DeliveredPart& told, const DeliveryCheck& seen);
  void claimed() override;
  void report_reset(Part& part, DeliveryCheck::Range range, std::optional<Error> why);
  void recovered_at(const PartPtr& part, std::int64_t end);
  void lost(const Part& part, DeliveryCheck::Range range);
  void corrupt(Part& part, DeliveryCheck::Range range);
  void begin_again(Part& part, SubscriptionNotice told);
  void begun_again(Part& part, std::int64_t at);
  void send_seek(Part& part, Position to) override;
  void answer_seek(Part& part, Result<std::int64_t> outcome) override;
  void sought(const native::pb::Sought& told) override;
  void shed_paused();
  void shed_backlog();
  void go_back(Part& part) override;

  // For the classes that it owns:
  void offer() override {
    pacer_.resume_drained();
    dispatcher_.has_handler() ? dispatcher_.offer() : poller_.offer();
  }
  bool is_waited_for() const override REQUIRES(&Inbox::mutex) {
    return poller_.is_waited_for() || dispatcher_.is_idle();
  }
  bool takes_slices() const override { return !in_group() && (group_ || works_apart()); }
  bool ticked() override {
    shed_paused();
    offer();
    return group_ && group_->ticked();
  }
  bool is_subscribed() const override { return !opening_ && sessions_.ready(); }
  void send_claim(const native::pb::Claim& claim) override { sessions_.send(claim); }

  SubscribeOptions options;
  SubscriberSessions sessions_;
  Inbox inbox_;
  QueueGroupClaims claims_;
  std::unique_ptr<ConsumerGroupMember> group_;  ///< null: it is in no consumer group
  Poller poller_;
  Pacer pacer_;
  Dispatcher dispatcher_;
  bool opening_ = false, ever_open_ = false, suspended_ = false;
  bool back_to_leave_ = false;  ///< it subscribed again only to give claimed records back, and then leaves
  std::unordered_map<std::uint32_t, PartPtr> by_handle_;
  std::set<std::string> deleted_;  ///< of options.topics: they were, while the connection was lost
  UniqueFunction<void(Result<void>)> starting_;
  std::vector<UniqueFunction<void()>> closing_;  ///< told once nothing more comes
  Clock::TimerId start_timer_ = 0, reopen_timer_ = 0;
  Nanos pause_{0};
};

struct SubscriberAccess {
  static Subscriber::Impl& impl(const Subscriber& handle) { return *handle.impl_; }
};

}  // namespace sluice
