// The addresses of host names, for all programs: the library, the links between nodes, and each HostResolver.
//
// Invariants:
// - A name has one look-up at a time. Its answer is kept, however late it comes.
// - A failure of the name service never removes addresses.
// - A renewal delays callers by kRenewalWait at most, and not at all if the last one was slower. So a name that has
//   moved works at its first use, and a slow name server holds nobody up.
//
// Thread safety: the clock's thread, but any thread may destroy it. Owner: its user, by a shared pointer.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "protocol/base/clock.h"
#include "protocol/base/error.h"

namespace sluice::broker {

class EventLoop;

class NameCache : public std::enable_shared_from_this<NameCache> {
 public:
  using Addresses = base::Result<std::vector<std::string>>;
  using Done = UniqueFunction<void(Addresses)>;
  /// Asks the name service, and answers later on the clock's thread. Errors: config (it does not know the name); any other.
  using LookUp = UniqueFunction<void(const std::string& host, Done)>;

  static constexpr Nanos kRenewalWait = Millis(50), kAskAgain = Millis(250);
  struct Rules {
    Nanos fresh_for;
    std::optional<Nanos> longest_wait;  ///< for a name without addresses
    bool forgets_unknown;               ///< a name that the service denies loses its addresses
  };
  /// For Sluice's own nodes. Kubernetes denies the name of a pod while it restarts.
  static constexpr Rules kForNodes{kAskAgain, std::nullopt, false};
  /// For the hosts of services, whose addresses may pass to somebody else.
  static constexpr Rules kForServices{std::chrono::seconds(5), std::chrono::seconds(2), true};

  NameCache(Clock& clock, LookUp look_up, Rules rules) : clock_(clock), look_up_(std::move(look_up)), rules_(rules) {}

  /// `done` gets at least one address, possibly inside this call. Errors: those of the last look-up; not_ready.
  void resolve(const std::string& host, Done done);

 private:
  struct Name {
    Addresses known = fail(Errc::not_ready, "its name is being looked up");
    SteadyTime fresh_until{0};
    bool looking = false;  ///< it is in queued_, or under way
    bool slow = false;     ///< that look-up, or else the last one, has outlasted its timer
    bool awaited = false;  ///< callers wait for it
    Clock::TimerId timer = 0;
    std::vector<Done> waiting;
  };

  void renew(const std::string& host, Name& name);
  void start_queued();
  void looked_up(const std::string& host, Addresses found);
  void answer(Name& name);

  Clock& clock_;
  LookUp look_up_;
  const Rules rules_;
  std::map<std::string, Name> names_;
  std::deque<std::string> queued_;
  std::size_t under_way_ = 0, waiting_ = 0;
};

/// Asks the system, on a short-lived thread for each name. The function must not outlive the loop.
NameCache::LookUp system_look_up(EventLoop& loop);

}  // namespace sluice::broker
