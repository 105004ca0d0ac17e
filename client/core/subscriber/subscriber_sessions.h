// One subscription at all the nodes that lead its partitions, shown to its Subscriber as if it were one.
//
// In a cluster the first session is a watch. It reads nothing, and tells which Raft groups have subscribed partitions.
// An older node has no watches, so all groups count there. The leaders of these groups are the readers. Each gets the same
// SUBSCRIBE, with the groups that it leads and a share of the credit. A handle of the nth of n sessions appears as
// handle * n + nth. The sessions begin and end together: when one of these groups gets another leader, the subscriber
// opens new ones at its positions. With a single node this class only passes frames on.
//
// Invariant: the sessions name each group at one node at most, so no partition comes twice.
// Thread safety: the loop's thread. Owner: Subscriber::Impl or TopicFollower.
#pragma once

#include <atomic>
#include <memory>
#include <span>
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

  /// The ways to treat partitions whose leader is missing.
  enum class Leaderless : std::uint8_t {
    await,
    leave_out,  ///< after the time of an election; the sessions are outdated when the leader comes
  };

  /// Takes the connection of the watch, or those of all readers. Returns false if one is missing. The arguments outlive
  /// this object. Errors: unsupported.
  Result<bool> connect(Cluster& cluster, Clock& clock, Leaderless leaderless);
  /// Whether connect() has succeeded since the last drop().
  bool connected() const { return !sessions_.empty(); }
  bool ready() const;
  bool is_spread() const { return !leaders_.empty(); }
  /// Whether subscribed partitions have other leaders than the sessions.
  bool is_outdated() const;
  /// Subscribes at the readers if they have waited for leaders or connections. Call it when the cluster changes.
  void open_readers();
  /// The number of nodes that share the credit. Any thread may call this.
  std::size_t sharers() const { return sharers_.load(std::memory_order_relaxed); }
  /// The room in the header of a SUBSCRIBE.
  std::size_t max_header_bytes() const;

  /// The connections keep `events` alive until drop(). Errors: too_large. Later ones go to refused().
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
  std::span<Session> readers() { return std::span(sessions_).subspan(unsent_ ? sessions_.size() : watches_ ? 1 : 0); }
  NodeId leader_of(std::uint32_t group) const;
  ConnectionPtr connection_for_watch() const;
  Result<bool> choose_readers(const std::vector<std::uint32_t>& needed);
  bool goes_on_without_leaders();
  std::optional<Error> begin(std::size_t nth, const native::pb::Subscribe& subscribe);
  std::optional<Error> begin_readers(native::pb::Subscribe subscribe);
  void take_groups(const native::Frame& frame);
  bool are_all_subscribed() const;
  void tell_subscribed(Events& events);
  void take(std::size_t nth, const native::Frame& frame, Events& events);
  void take_subscribed(std::size_t nth, const native::Frame& frame, Events& events);
  void take_event(std::size_t nth, const native::Frame& frame, Events& events);
  void take_delivery(std::size_t nth, const native::Frame& frame, Events& events);
  template <class Message>
  void send_handles(native::FrameKind kind, const Message& message);

  std::vector<Session> sessions_;
  Cluster* cluster_ = nullptr;
  Clock* clock_ = nullptr;
  std::weak_ptr<Events> events_;
  Leaderless leaderless_ = Leaderless::await;
  bool watches_ = false;                              ///< the first session is a watch
  std::optional<native::pb::Subscribe> unsent_;       ///< until the readers are chosen
  std::optional<std::vector<std::uint32_t>> needed_;  ///< the groups with subscribed partitions, once they are known
  std::vector<NodeId> leaders_;                       ///< the reader of each group; 0: none
  std::optional<SteadyTime> patient_until_;           ///< set while a leader is missing, also over drop()
  std::atomic<std::size_t> sharers_ = 1;
  std::uint64_t repayments_ = 0, lent_records_ = 0, lent_bytes_ = 0;
  std::uint64_t round_ = 0;            ///< counts the calls of drop()
  native::pb::Subscribed subscribed_;  ///< the answers that have come
  /// Frames that came before the last SUBSCRIBED. The credit limits them.
  std::vector<std::pair<std::size_t, native::Frame>> early_;
};

}  // namespace sluice
