// The state that all parts of the port share. Thread safety: the loop's thread. Owner: Port.
#pragma once

#include <map>

#include "client/gateway/base/context.h"
#include "client/gateway/nats/users.h"

namespace sluice::gateway::nats {

/// A part keeps a copy while a new SUB is not in force there. The connection goes on when the last copy has ended.
using Hold = std::shared_ptr<void>;

inline void keep(std::vector<Hold>& holds, const Hold& hold) {
  if (hold && (holds.empty() || holds.back() != hold)) holds.push_back(hold);
}

/// Closes a handle of the library at its own end, even if it never reaches the loop.
template <class Handle>
Result<std::shared_ptr<Handle>> closing(Result<Handle> made) {
  if (!made) return made.error();
  return std::shared_ptr<Handle>(new Handle(std::move(*made)),
                                 [](Handle* handle) { std::unique_ptr<Handle>(handle)->close().forget(); });
}

class Hub {
 public:
  Hub(const Context& of, const broker::AuthView& view) : context(of), users(view) {}

  /// Counts lost messages.
  void drop(const char* cause, std::uint64_t messages = 1) { figures.drops[cause] += messages; }
  /// Raises a problem about an event. It ends five minutes after the last one with its code, or when `is_over` says so.
  void report(Problem problem, std::function<bool()> is_over = {});
  void report_limit(std::string_view what);
  /// Reports that the gateway's own user lacks a right, until `has_it`. Returns the advice for the client.
  std::string report_missing_right(std::string_view option, std::string_view name,
                                   bool (User::*has_it)(std::string_view) const);
  void end_old_problems();
  /// Whether a line of this kind is due. Clients cause them, so each kind has at most one a second.
  bool may_log(const std::string& kind);

  const Context& context;
  Clock& clock = context.clock;
  const NatsOptions& options = context.options.nats;
  const Client& client = context.clients.nats;
  Users users;
  UserPtr self = users.get({});                      ///< the gateway's own user
  SeededRandom random{context.seams.random.next()};  ///< not for secrets
  NatsFigures figures = {.listen = options.listen};
  /// A receiver that falls behind sets it during a delivery. The source of that message then rests for so long.
  Nanos wanted_pause{0};
  std::uint64_t unfit_matches = 0;  ///< counts the subscriptions that have matched a message without a right to it
  bool drains = false;

 private:
  struct Event {
    explicit Event(Problems& problems) : slot(problems) {}
    ProblemSlot slot;
    SteadyTime ends{0};
    std::function<bool()> is_over;
  };
  struct MissingRight {
    std::string need;
    SteadyTime ends{0};
    std::function<bool()> is_granted;
  };
  void show_missing_rights();

  std::map<std::string, Event> events_;
  std::map<std::string, MissingRight> missing_rights_;  ///< by the flag that grants each. They share one problem
  ProblemSlot missing_slot_{context.problems};
  std::map<std::string, SteadyTime> quiet_until_;
};

}  // namespace sluice::gateway::nats
