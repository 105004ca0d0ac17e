// Bridges requests in both directions. Native callers reach the queue groups of literal subjects. A request of NATS
// becomes a native one if it finds no server of its own kind.
//
// Invariants: only the gateway writes kPrincipalHeader. Nothing is retried. Thread safety: the loop's thread. Owner: Port.
#pragma once

#include "client/gateway/nats/call_lanes.h"
#include "client/gateway/nats/router.h"
#include "client/gateway/nats/topics.h"

namespace sluice::gateway::nats {

class Requests {
 public:
  Requests(Hub& hub, Connections& connections, Interests& interests, Inboxes& inboxes, Router& router, Topics& topics)
      : hub_(hub),
        connections_(connections),
        interests_(interests),
        inboxes_(inboxes),
        router_(router),
        topics_(topics) {}

  /// With `has_listeners`, one of those may answer. So only a native server's answer counts.
  void call(Connection& from, const Msg& msg, bool has_listeners);
  /// Begins or ends the native service of the interest's subject, after a change of its members.
  void update(const Interest& interest, const Hold& hold = {});
  /// The same for all subjects.
  void review();
  bool has_room_again() const { return lacks_room_ && services_.size() < hub_.options.services; }

 private:
  struct Service {
    Service(Requests& of, const std::string& subject);
    std::shared_ptr<Responder> responder;
    std::optional<std::vector<Hold>> holds{std::in_place};
    ProblemSlot problem;
    Deadline next_start;
    Lifetime life;
  };

  void pass_reply(const Asker& asker, const std::string& subject, bool has_listeners, const Result<Reply>& reply);
  void answer_error(const Asker& asker, int code, std::string text);
  void serve(const std::string& subject, Service& service);
  void pass_request(const std::string& subject, Invocation call);

  Hub& hub_;
  Connections& connections_;
  Interests& interests_;
  Inboxes& inboxes_;
  Router& router_;
  Topics& topics_;
  std::map<std::string, Service> services_;
  CallLanes lanes_;
  std::size_t unanswered_bytes_ = 0;
  bool lacks_room_ = false;
  Lifetime life_;
};

}  // namespace sluice::gateway::nats
