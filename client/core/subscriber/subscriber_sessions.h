// One subscription at all the nodes that lead Raft groups, shown to its Subscriber as if it were one.
//
// Each node gets the same SUBSCRIBE, with the groups that it leads and a share of the credit. A handle of the nth of n
// nodes appears as handle * n + nth. The sessions begin and end together: after any change of leaders, the subscriber
// opens new ones at its positions. With a single node this class only passes frames on.
// Thread safety: the loop's thread. Owner: Subscriber::Impl or TopicFollower.
#pragma once

#include <memory>
#include <vector>

#include "client/core/cluster.h"
#include "protocol/native/batches.h"

namespace sluice {

class SubscriberSessions {
 public:
  /// Each function may call drop().
  class Events {
   public:
    virtual void subscribed(const native::pb::Subscribed& told) = 0;
    virtual void event(const native::pb::SubscriptionEvent& told) = 0;
    virtual void sought(const native::pb::Sought& told) = 0;
    /// An error means that the frame is damaged.
    virtual void delivered(const base::Result<std::vector<native::DeliveredPart>>& parts) = 0;
    virtual void claimed() = 0;
    virtual void unsubscribed() = 0;
    virtual void refused(const Error& error, const std::string& denied_topic) = 0;

   protected:
    ~Events() = default;
  };

  /// Takes the connections. Returns false if one is missing, or a group has no leader. Errors: unsupported.
  Result<bool> connect(Cluster& cluster);
  /// Whether connect() has succeeded since the last drop().
  bool connected() const { return !sessions_.empty(); }
  bool ready() const;
  bool is_spread() const { return !leaders_.empty(); }
  /// Whether the cluster has other leaders than connect() has found.
  bool is_outdated(const Cluster& cluster) const { return is_spread() && leaders_ != cluster.group_leaders(); }
  /// The room in the header of a SUBSCRIBE.
  std::size_t max_header_bytes() const;

  /// The connections keep `events` alive until drop(). Errors: too_large.
  std::optional<Error> subscribe(native::pb::Subscribe subscribe, const std::shared_ptr<Events>& events);
  void send(const native::pb::Credit& credit);
  /// Counts the calls of the function above.
  std::uint64_t repayments() const { return repayments_; }
  /// Whether a node has used up its credit.
  bool lacks_credit() const;
  /// Each of those nodes gets this much credit in advance. The next repayments are smaller.
  void lend(std::uint64_t records, std::uint64_t bytes);
  void send(const native::pb::Seek& seek);
  void send(const native::pb::Pause& pause);
  void send(const native::pb::Resume& resume);
  /// All its parts are of one partition.
  void send(const native::pb::Claim& claim);
  void send(const native::pb::Unsubscribe& unsubscribe);
  /// No event comes after this. The nodes are not told.
  void drop();

 private:
  struct Session {
    ConnectionPtr connection;
    std::vector<std::uint32_t> groups = {};
    std::uint32_t id = 0;
    std::uint64_t used_records = 0, used_bytes = 0;  ///< of its credit
    std::int64_t left_records = 0, left_bytes = 0;   ///< likewise; a batch may overdraw it
    bool subscribed = false, unsubscribed = false;
    bool lacks_credit() const { return left_records <= 0 || left_bytes <= 0; }
    void grant(const native::pb::Credit& credit);
  };
  std::uint32_t outer(std::size_t nth, std::uint32_t handle) const {
    return handle == 0 ? 0 : handle * static_cast<std::uint32_t>(sessions_.size()) + static_cast<std::uint32_t>(nth);
  }
  std::uint32_t inner(std::uint32_t handle) const { return handle / static_cast<std::uint32_t>(sessions_.size()); }
  Session& session_of(std::uint32_t handle) { return sessions_[handle % sessions_.size()]; }
  void take(std::size_t nth, const native::Frame& frame, Events& events);
  void take_subscribed(std::size_t nth, const native::Frame& frame, Events& events);
  void take_event(std::size_t nth, const native::Frame& frame, Events& events);
  void take_delivery(std::size_t nth, const native::Frame& frame, Events& events);
  template <class Message>
  void send_handles(native::FrameKind kind, const Message& message);

  std::vector<Session> sessions_;
  std::vector<NodeId> leaders_;
  std::uint64_t repayments_ = 0, lent_records_ = 0, lent_bytes_ = 0;
  std::uint64_t round_ = 0;            ///< counts the calls of drop()
  native::pb::Subscribed subscribed_;  ///< the answers that have come
  /// Frames that came before the last SUBSCRIBED. The credit limits them.
  std::vector<std::pair<std::size_t, native::Frame>> early_;
};

}  // namespace sluice
