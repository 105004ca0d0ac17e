// Gives each message to the subscriptions that match it, and whose users may receive it.
//
// Invariants: one member of each queue group gets it, in the whole set of gateways. While there is another gateway, the
// bus gets every live message. So none can overtake a subscription. Thread safety: the loop's thread. Owner: Port.
#pragma once

#include "client/gateway/nats/bus.h"
#include "client/gateway/nats/inboxes.h"

namespace sluice::gateway::nats {

/// The way back to a client that waits for the gateway's own answer.
struct Asker {
  std::string reply;  ///< empty: it wants none
  std::uint64_t user = 0;
  std::uint64_t connection = 0;  ///< 0: it is unknown
};

class Router {
 public:
  enum class Reached : std::uint8_t {
    nobody,
    listeners,  ///< only plain subscriptions with wildcards
    servers,
  };

  Router(Hub& hub, Interests& interests, Bus& bus, Inboxes& inboxes)
      : hub_(hub), interests_(interests), bus_(bus), inboxes_(inboxes) {}

  /// `unheard` is a publisher that wants no echo.
  Reached publish(const Envelope& envelope, const Connection* unheard = nullptr);
  /// As Bus::Arrived.
  void arrive(const Envelope& envelope, std::span<const QueueGroup> chosen);
  void answer(const Asker& asker, std::string_view body, std::string_view headers = {});
  void answer_no_responders(const Asker& asker, std::string_view subject = {});

  /// Delivers to the clients of this gateway: to one queue group, or to all plain subscriptions if its name is empty.
  void deliver_record(const Msg& msg, QueueGroup group);
  /// Returns a member of any queue group at this gateway that may serve the subject; nullptr: there is none.
  Subscription* choose_server(std::string_view subject);
  /// It may end the subscription.
  void deliver_to(Subscription& subscription, const Msg& msg);

 private:
  struct Delivery {
    Msg msg;
    const Connection* unheard = nullptr;
    bool is_status = false;
    SharedBytes shared_body = {};
  };
  struct Candidate {
    QueueGroup group;
    Interest* interest;
  };
  using Candidates = std::span<const Candidate>;

  /// Delivers to the plain subscriptions, and gathers the queue groups.
  Reached spread(const Envelope& envelope, Delivery& delivery);
  template <class Visit>
  void for_each_group(Visit visit);
  template <class Fits>
  Interest* choose(Candidates candidates, const Connection* unheard, Fits fits);
  Subscription& member_of(const Interest& interest, const Connection* unheard);
  void deliver(Subscription& subscription, Delivery& delivery);
  void take_own(const Envelope& envelope);
  void end_spent();

  Hub& hub_;
  Interests& interests_;
  Bus& bus_;
  Inboxes& inboxes_;
  std::vector<Candidate> candidates_;
  std::vector<Choice> choices_;
  std::vector<Subscription*> spent_;  ///< they have got the count of their UNSUB
};

}  // namespace sluice::gateway::nats
