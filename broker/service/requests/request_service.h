// The requests of one shard's connections. Each request finds a shard where
// its subject is served and there is room. Its reply finds the way back.
//
// Every shard knows which others serve a subject, and about how much room they have. That is the
// room that they reported with their last answer, less the requests sent there since. The shard
// with the most room gets the request, and this shard wins a tie. If the chosen shard has no
// room after all, the request comes back and the next one is asked. Nothing is posted within a
// shard: a request reaches its responder, and a reply the caller, in the call that brought it.
// If the service has a split, the request chooses a part first. If no shard has a server of that part, it chooses among
// the other parts, and at last in the order of rank_of().
// A request or a reply waits here for a few seconds if its receiver is still reading earlier output.
// Invariants: each request has exactly one outcome, at its deadline at the latest. Requests and their bytes are
// bounded. Large requests and replies count as memory of their senders until they are passed on.
// Owner: ShardServices. Thread: the shard's.
#pragma once

#include <tsl/robin_map.h>

#include <bitset>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/service/requests/responders.h"

namespace sluice::broker {

class RequestService {
 public:
  static constexpr ServiceName kName = ServiceName::requests;

  explicit RequestService(ServiceContext& context);
  ~RequestService() { context_.clock.cancel(retry_timer_); }

  /// See BrokerApi::request().
  void request(RequestCall call, UniqueFunction<void(Result<RequestReply>)> done);
  std::unique_ptr<Responder> connect(CallerPtr caller, ResponderSink& sink) {
    return responders_.connect(std::move(caller), sink);
  }
  /// See BrokerApi::list_servers().
  void list_servers(const std::string& service, UniqueFunction<void(std::vector<ServerInfo>)> done);
  /// The message of RegistryService. nullptr: the service has no split.
  void take_route(const std::string& service, const SplitPtr& split);

  // From the services of other shards.
  void take_call(RoutedCall call);
  void take_outcome(RequestOutcome outcome);
  void delivered(std::uint64_t id);
  void take_share(const std::string& subject, ShardId shard, const Responders::Share& share);

  std::size_t under_way() const { return pending_.size(); }
  std::size_t bytes_under_way() const { return bytes_; }
  std::size_t servings() const { return responders_.count(); }
  Responders& responders() { return responders_; }

 private:
  struct Pending {
    UniqueFunction<void(Result<RequestReply>)> done;
    UniqueFunction<void()> delivered;
    UniqueFunction<bool()> is_congested;
    std::optional<SteadyTime> waits_since;  ///< for a congested receiver
    SteadyTime deadline{0};
    std::size_t bytes = 0;
    std::bitset<kMostShards> tried;
    std::optional<RequestOutcome::What> refused;  ///< the reason of the shards that were tried
    ChosenPart part;
    SplitParts empty_parts;
    std::uint64_t point = 0;  ///< for choose_part()
  };
  struct Remote {
    ShardId shard;
    std::int64_t room = 0;  ///< as far as known
  };

  /// Passes the call to the next shard. `call` is moved from.
  void try_next(std::uint64_t id, RequestCall call);
  void choose_first_part(Pending& pending, const RequestCall& call);
  /// The request's part has no server. Returns false if there is nothing else to try.
  bool choose_next_part(Pending& pending);
  /// The shard to try next; nullopt: all were tried.
  std::optional<ShardId> choose(const Pending& pending, const std::string& subject);
  void pass_reply(Pending& pending, RequestOutcome& outcome);
  /// Takes the outcome, unless the request may not wait any longer.
  bool postpone(Pending& pending, RequestOutcome& outcome);
  void retry_postponed();
  void release_charge(const RequestOutcome& outcome);
  static void note_refusal(Pending& pending, RequestOutcome::What what);
  void count_refusal(const std::string& subject, RequestEnd how);
  void finish(std::uint64_t id, Result<RequestReply> result);
  void tell_outcome(ShardId origin, RequestOutcome outcome);
  void announce(const std::string& subject, const Responders::Share& share, UniqueFunction<void()> told);

  ServiceContext& context_;
  tsl::robin_map<std::uint64_t, Pending> pending_;
  std::uint64_t next_id_ = 1;
  std::size_t bytes_ = 0;  ///< of small requests, which keep their frames until they end
  std::vector<RequestOutcome> postponed_;
  Clock::TimerId retry_timer_ = 0;
  std::map<std::uint64_t, std::shared_ptr<const void>> charges_;  ///< of replies that went to other shards
  tsl::robin_map<std::string, std::vector<Remote>> elsewhere_;
  tsl::robin_map<std::string, SplitPtr> routes_;  ///< by service
  DeadlineQueue<std::uint64_t> deadlines_;
  Responders responders_;
};

}  // namespace sluice::broker
