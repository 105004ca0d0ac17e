// A member of a queue group claims records before the application gets them, and gives back the rest.
//
// The states of a delivery:
//
//   queued --claim()--> claiming --claimed()--> ours --> polled
//     |                    |                     |
//     +--------------------+--give_back()--------+--> unclaimed --came_again()--> forgotten
//
// A CLAIM covers one delivery, as long as the application takes its time with each. If it comes back at once, the next
// CLAIM covers twice as many deliveries of a partition. They are polled as one batch, so small records do not cost a
// round trip each. A worker that dies takes no more with it than it would have done in a moment.
//
// Invariants:
// - Only deliveries that are `ours` are polled. They stand in front of all others in the queue.
// - The deliveries in `claiming_` are of one partition and one CLAIM. They are not in the queue.
// - Unclaimed records go back to the group when the connection or the subscription ends. `fetched` is then the group's
//   last known position.
// - Nothing is claimed or given back unless the node takes claims.
//
// Thread safety: the loop's thread. A function with REQUIRES runs on every thread. Owner: Subscriber::Impl.
#pragma once

#include "client/core/subscriber/inbox.h"

namespace sluice {

class QueueGroupClaims {
 public:
  using Part = Inbox::Part;

  class Owner {
   public:
    /// Whether the nodes have answered the SUBSCRIBE, and their connections are ready.
    virtual bool is_subscribed() const = 0;
    virtual void send_claim(const native::pb::Claim& claim) = 0;

   protected:
    ~Owner() = default;
  };

  QueueGroupClaims(Owner& owner, Core& core, Inbox& inbox) : owner_(owner), core_(core), inbox_(inbox) {}

  /// The member's number, over all connections. The first call draws it.
  std::uint64_t member();
  void fill_known(native::pb::Subscribe& subscribe, std::size_t most_bytes);
  /// A session begins.
  void subscribed(bool node_takes_claims);
  /// Whether the node takes claims. On the loop's thread, or under the lock.
  bool active() const { return without_lock(claims_); }
  /// Whether the node may count records as claimed that the application did not get.
  bool owes_claimed() const { return owes_claimed_; }

  void claim() EXCLUDES(inbox_.mutex);
  /// Lets the loop's thread call claim(), unless a CLAIM is on its way.
  void post_claim() REQUIRES(&Inbox::mutex);
  /// Returns whether a batch has become ready.
  [[nodiscard]] bool claimed() EXCLUDES(inbox_.mutex);
  void claim_corrupt(const Part& part, DeliveryCheck::Range range);
  /// Whether a CLAIM waits for its confirmation.
  bool is_claiming() const REQUIRES(&Inbox::mutex) { return !claiming_.empty(); }
  /// Whether records have come that are not confirmed yet.
  bool under_way() const REQUIRES(&Inbox::mutex);

  /// Returns false, and does nothing, unless the node takes claims.
  [[nodiscard]] bool give_back(native::pb::Unsubscribe* also_claimed) EXCLUDES(inbox_.mutex);
  static void came_again(Part& part, DeliveryCheck::Range range);

 private:
  using PartPtr = Inbox::PartPtr;
  using Delivered = Inbox::Delivered;

  Owner& owner_;
  Core& core_;
  Inbox& inbox_;
  bool claims_ GUARDED_BY(&Inbox::mutex) = false;              ///< only the loop's thread changes it
  std::vector<Delivered> claiming_ GUARDED_BY(&Inbox::mutex);  ///< of the CLAIM that is not confirmed
  bool claim_posted_ GUARDED_BY(&Inbox::mutex) = false;
  std::uint64_t member_ = 0;
  std::uint32_t claims_out_ = 0;   ///< CLAIMs that are not confirmed
  std::size_t claim_at_once_ = 1;  ///< deliveries
  SteadyTime claimed_at_{0};
  bool owes_claimed_ = false;
};

}  // namespace sluice
