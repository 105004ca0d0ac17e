// The subjects that one shard's connections serve, and the requests that they have.
//
// A request goes to the least loaded of the connections that serve its subject and can take it. If there
// are many, it goes to the least loaded of the next few in turn. Its place is free again when it is
// answered or its time is over. A connection that has registered for the subject's service gets requests only while its
// instance is up, and only those for its version.
// Invariants: no connection has more requests than the limit that it named.
// Each accepted request has one outcome: a reply, or the end of its responder. If its time is over first,
// it has none, because the caller knows the same deadline. Owner: RequestService. Thread: the shard's.
#pragma once

#include <tsl/robin_map.h>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "broker/api/request_api.h"
#include "broker/service/requests/deadline_queue.h"
#include "broker/service/service_context.h"
#include "protocol/platform/route_choice.h"

namespace sluice::broker {

using SplitPtr = std::shared_ptr<const Split>;

/// The part of its service's split that a request goes to.
struct ChosenPart {
  SplitPtr split = {};  ///< nullptr: any server may have the request
  std::size_t nth = 0;  ///< the split's size stands for the versions without a part
};

/// A request on its way to a shard where its subject is served.
struct RoutedCall {
  ShardId origin;
  std::uint64_t id = 0;  ///< given by its origin
  SteadyTime deadline{0};
  RequestCall call;
  bool tell_delivered = false;  ///< its origin waits for the news that it was accepted
  ChosenPart part = {};
};

/// The outcome of a routed call.
struct RequestOutcome {
  /// If shards refuse a call for different reasons, the last of these counts.
  enum class What : std::uint8_t { replied, gone, no_responders, unfit, too_large, busy, congested };
  std::uint64_t id = 0;
  What what = What::replied;
  RequestReply reply;
  RequestCall call;  ///< returned if it was not accepted
  ShardId from;
  std::int64_t room = 0;     ///< the subject's room on that shard at this moment
  std::uint64_t charge = 0;  ///< the number under which that shard keeps RequestReply::charge
};

class Responders {
 public:
  /// The facts about a subject that other shards are told.
  struct Share {
    std::size_t servings = 0;
    std::int64_t room = 0;
  };
  struct Events {
    /// The connections that serve a subject have changed. All shards
    /// must be told. `told`, if any, is called when they know.
    UniqueFunction<void(const std::string& subject, Share share, UniqueFunction<void()> told)> changed;
    UniqueFunction<void(ShardId origin, RequestOutcome outcome)> outcome;
  };
  Responders(ServiceContext& context, Events events);
  ~Responders();

  std::unique_ptr<Responder> connect(CallerPtr caller, ResponderSink& sink);
  /// The room of a subject here; nullopt: nobody serves it here.
  std::optional<std::int64_t> room(const std::string& subject) const;
  /// Gives the call to a connection. nullopt: a connection has it, or has answered it already,
  /// or its time is over. Otherwise returns the reason for the refusal, with the call.
  std::optional<RequestOutcome> take(RoutedCall routed);
  /// The servers of a service in lower case, or of all services.
  std::vector<ServerInfo> list(const std::string& service) const;
  std::size_t count() const { return servings_; }
  /// Counts the servers of a service in lower case, or of all services, by subject and version.
  std::map<std::pair<std::string, std::string>, std::uint32_t> count_servers(const std::string& service) const;
  /// A request counts on the shard of its server. Without a server, it counts where it came in.
  RequestFigures& figures() { return figures_; }

 private:
  class Connected;
  struct Subject;
  /// One subject of one connection.
  struct Serving {
    Connected* responder = nullptr;
    std::uint32_t service = 0;
    std::string subject;
    Subject* of = nullptr;  ///< until it is removed
    std::uint32_t max_in_flight = 0, in_flight = 0;
    bool open = false;  ///< all shards know of it
    std::int64_t room() const { return std::int64_t{max_in_flight} - in_flight; }
  };
  using ServingPtr = std::shared_ptr<Serving>;
  struct Subject {
    std::vector<std::string> services;  ///< that it belongs to, in lower case; the longest name comes first
    std::vector<ServingPtr> servings;
    std::int64_t room = 0;  ///< the sum of all servings
    std::size_t next = 0;   ///< where the next search begins
  };
  struct UnderWay {
    ShardId origin;
    std::uint64_t id = 0;
    SteadyTime deadline{0};
    ServingPtr serving;
    SteadyTime began{0};
    RequestSeries* series = nullptr;
  };
  struct Key {
    std::uint64_t responder = 0, token = 0;
  };

  Result<void> add(const ServingPtr& serving, UniqueFunction<void()> told);
  void remove(const ServingPtr& serving);
  void tell(const std::string& subject, UniqueFunction<void()> told);
  /// A request of this serving is over.
  void leave(Serving& serving);
  void count_end(const UnderWay& request, RequestEnd how);
  static std::string_view version_of(const Serving& serving);
  /// The registration of the connection for the subject; nullptr: it has none.
  static const ServerStanding* standing_of(const Serving& serving);
  static bool may_have(const Serving& serving, const RoutedCall& routed);
  ServingPtr choose(Subject& subject, const RoutedCall& routed, RequestOutcome::What& why);

  ServiceContext& context_;
  Events events_;
  RequestFigures figures_;
  std::unordered_map<std::string, Subject> subjects_;  ///< elements never move, so servings point to them
  tsl::robin_map<std::uint64_t, Connected*> responders_;
  std::uint64_t next_responder_ = 1;
  std::size_t servings_ = 0;
  DeadlineQueue<Key> deadlines_;
};

}  // namespace sluice::broker
