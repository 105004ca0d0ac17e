// One call, from its arrival to its record in the access log. Targets answer through it, so that every answer has the
// fields of CORS, and is counted once.
//
// Invariants: a visit lives as long as its exchange, so none of its calls destroys it.
// Thread safety: the loop's thread. Owner: the exchange.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "client/gateway/base/roster.h"
#include "client/gateway/definitions/figures.h"
#include "client/gateway/logins/logins.h"
#include "client/gateway/metering/meter.h"
#include "client/gateway/visits/access_log.h"
#include "client/gateway/visits/live_route.h"
#include "client/gateway/visits/refusal.h"
#include "client/gateway/visits/remote.h"
#include "client/gateway/visits/trace.h"

namespace sluice::gateway {

/// The parts of a gateway that all visits use.
struct Desk {
  const Context& context;
  Logins logins{context.options.names.set, context.options.bounds.tokens};
  Meter meter{context};
  AccessLog log{context};
  SeededRandom random{context.seams.random.next()};  ///< not for secrets
  RouteCounts without_route = {};
};

/// The reason why an answer without a foreseeable end must end.
enum class Ending : std::uint8_t {
  reconnect,  ///< the route leads elsewhere, the gateway stops, or it has missed revocations for too long
  expired,
  revoked,
};

class Visit final : public web::Task, public RosterEntry {
 public:
  static constexpr const char* kRevoked = "the caller lost its login or the route during the call";

  Visit(Desk& at, web::Exchange& of);
  ~Visit() override;

  const web::Head& request() const { return exchange.request(); }
  /// The route that decides whether the caller may stay.
  const LiveRoute& present_route() const { return successor ? *successor : *route; }
  std::string_view principal() const { return caller ? caller->principal : broker::kAnonymous; }
  /// The principal, or the address of an anonymous caller.
  const std::string& caller_name() const { return caller ? caller->principal : remote.address_text; }

  /// Makes the state of the target's work. It ends with the visit, or with the next work.
  template <class Work, class... Args>
  Work& begin(Args&&... args) {
    work_ = std::make_unique<Work>(*this, std::forward<Args>(args)...);
    return static_cast<Work&>(*work_);
  }
  /// As those of web::Exchange.
  void answer(int status, web::Fields fields, web::Length length);
  void write(std::string_view piece, bool last);
  void write_shared(const SharedBytes& piece, bool last);
  void reply(WholeAnswer whole);
  bool is_answered() const { return status_ != 0; }
  Nanos age() const { return desk.context.clock.steady() - began_; }
  /// Only the access log gets `detail`. An answer that has begun is cut off.
  void refuse(const Refusal& refusal, std::string detail = {}, web::Fields fields = {});
  /// The same, for a port whose errors have another form. `reason` must outlive the visit.
  void refuse_with(WholeAnswer whole, std::string_view reason, std::string detail);
  /// The target has got these bytes of the body.
  void count_input(std::size_t bytes);
  /// A call that waits far longer than usual counts against its route at once, because its deadline may be far away.
  void note_if_overdue();

  /// The answer has no foreseeable end. `end` runs in a turn of its own when it must end.
  void last_until(UniqueFunction<void(Ending)> end);
  /// This also counts for an answer that turns out to last only later.
  void end_lasting(Ending why, Nanos after = {});
  /// Takes the caller as it is after a change of `_auth`.
  void renew(CallerPtr same);
  bool is_revoked() const { return ending_ == Ending::revoked; }

  Desk& desk;
  web::Exchange& exchange;
  const Remote remote;
  const Trace trace;
  // The admission sets these.
  RoutePtr route;
  RoutePtr successor;  ///< it has taken over after a change, and `route` keeps the work
  CallerPtr caller;
  std::optional<std::string> key;  ///< of the records
  std::shared_ptr<Tally> tally;
  bool awaits_keys = false;
  // The target sets these.
  bool has_met_outage = false;      ///< the cluster was not available for the call
  bool has_reached_target = false;  ///< the call counts, even if the caller leaves
  std::string instance, version;
  std::string_view dropped;  ///< as Passage::dropped
  std::vector<FailedAttempt> retried_from;

 private:
  void count_output(std::size_t bytes);
  void count(int status);
  /// It is 0 unless the target is known to have the whole request, so a slow upload is no hang.
  Nanos waited_for_target(SteadyTime now) const;
  /// Returns false if the answer has begun, and cuts that off.
  bool note_refusal(int status, std::string_view reason, std::string detail);
  void plan_end();

  const SteadyTime began_;
  SteadyTime last_input_ = began_;
  int status_ = 0;
  bool is_overdue_ = false, is_counted_ = false;
  std::string_view reason_;
  std::string detail_;
  std::uint64_t bytes_in_ = 0, bytes_out_ = 0;
  std::optional<Ending> ending_;
  SteadyTime ending_at_ = SteadyTime::max();
  std::unique_ptr<Deadline> end_;  ///< only of an answer that lasts
  std::unique_ptr<web::Task> work_;
};

std::vector<UnansweredCalls> unanswered_calls(const Roster<Visit>& visits);

}  // namespace sluice::gateway
