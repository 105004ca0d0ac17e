// Checks each PUB and SUB, and gives it to the part that its subject belongs to. docs/reference/nats.md has the rules.
// Thread safety: the loop's thread. Owner: Port.
#pragma once

#include "client/gateway/nats/feeds.h"
#include "client/gateway/nats/jobs.h"
#include "client/gateway/nats/records.h"
#include "client/gateway/nats/requests.h"

namespace sluice::gateway::nats {

class Switchboard {
 public:
  Switchboard(Hub& hub, Connections& connections) : hub_(hub), connections_(connections) {}

  /// Returns false if the client has to wait. The message has then had no effect.
  bool publish(Connection& from, Msg msg);
  /// Returns the reason why the user can't have this subscription; empty: there is none.
  std::string objection_to_subscription(const User& user, std::string_view pattern, std::string_view queue_group);
  /// It may refuse and end the subscription.
  void subscribe(Subscription& subscription, std::string_view pattern, std::string_view queue_group, const Hold& hold);
  void unsubscribe(Subscription& subscription);
  /// Whether its queue group has another member for its subjects, at any gateway.
  bool has_substitute(const Subscription& subscription);
  void end_duties_of(Connection& connection) { inboxes_.end_duties_of(connection); }

  /// After a change of rights or topics, and when the gateway begins to drain.
  void review();
  /// Uses the places that have become free at a limit.
  void look();
  bool is_ready() const { return topics_.are_known() && bus_.is_ready(); }
  void add_figures(NatsFigures& figures) const;
  void finish() { bus_.leave(); }
  bool is_settled() const { return records_.is_settled() && jobs_.is_settled() && bus_.is_settled(); }

 private:
  std::string objection_to_name(std::string_view subject);
  std::string objection_to_message(const User& user, const Msg& msg, bool is_topic);
  void publish_live(Connection& from, const Msg& msg);

  Hub& hub_;
  Connections& connections_;
  std::size_t text_bytes_ = 0;  ///< of all subscriptions
  std::string marked_reply_;
  Interests interests_{hub_.users};
  Bus bus_{hub_, interests_, [this](const Envelope& envelope, auto chosen) { router_.arrive(envelope, chosen); }};
  Inboxes inboxes_{hub_};
  Router router_{hub_, interests_, bus_, inboxes_};
  Topics topics_{hub_, [this] { review(); }};
  Records records_{hub_, connections_, router_};
  Feeds feeds_{hub_, interests_, router_, topics_};
  Requests requests_{hub_, connections_, interests_, inboxes_, router_, topics_};
  Jobs jobs_{hub_, inboxes_, router_};
};

}  // namespace sluice::gateway::nats
