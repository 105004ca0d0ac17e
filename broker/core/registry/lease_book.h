// The liveness of instances: one lease for each check, with the status that the check's row ought to have. The book
// says which rows have to change, and which probes are due. Nothing of it is stored. Pure: the caller passes the time.
//
// - A lease that is not renewed in its period becomes suspect. A closed connection makes it critical a second later.
// - An instance is forgotten when one of its checks has failed for that check's `forget` time.
// - If more than half of the leases, and more than five, fall silent together, the cause is the network or this node.
//   The book then *holds*: silence changes no status and nothing is forgotten, for ten minutes at most.
// - In a cluster every node has a book, and hears of all signs of life. Only one book *decides* on silence.
// - The book has its own time, which stands still while the thread is stopped.
//
// Owner: RegistryService.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "broker/core/registry/instance.h"

namespace sluice::broker {

class LeaseBook {
 public:
  static constexpr Nanos kStartGrace = std::chrono::seconds(15), kLongestHold = std::chrono::minutes(10);
  struct DueProbe {
    std::string key;
    std::size_t nth = 0, definition = 0;
  };
  struct Due {
    std::set<std::string> changed;  ///< the keys whose rows have to be compared with the book
    std::vector<DueProbe> probes;
  };

  /// Takes a row of the table; nullptr: it is gone. A check that has not changed keeps its lease.
  void take(const std::string& key, const Instance* instance, SteadyTime steady);
  /// Gives the leases the statuses of a row that another node has written. Call it before take().
  void adopt(const std::string& key, const Instance& instance, SteadyTime steady);
  /// A book that does not decide only runs probes. One that begins to decide needs begin().
  void set_decides(bool decides) { decides_ = decides; }
  bool decides() const { return decides_; }
  /// Clients can reach the node from now on. Nothing is due before this call. All leases begin after kStartGrace.
  void begin(SteadyTime steady);
  /// The instance has registered. Its times begin again, and its probes run at once.
  void registered(const std::string& key, SteadyTime steady);

  /// A heartbeat. Returns whether it changes the status of its check.
  bool report(const std::string& key, std::size_t nth, CheckStatus status, std::string output, SteadyTime steady);
  /// The same at another node. A new status comes with that node's row.
  void renew(const std::string& key, std::size_t nth, std::string output, SteadyTime steady);
  /// `status` is suspect if no response came, and nullopt if the node could not run the probe.
  void probed(const DueProbe& probe, std::optional<CheckStatus> status, std::string output, SteadyTime steady);
  /// These are about the lease of the instance's connection. heard() with a status sets it.
  void heard(const std::string& key, std::optional<CheckStatus> status, SteadyTime steady);
  void closed(const std::string& key, SteadyTime steady);
  /// The row could not be written, so the next advance() names it again.
  void touch(const std::string& key) { changed_.insert(key); }

  Due advance(SteadyTime steady);
  /// The latest time for the next advance(). nullopt: none is needed.
  std::optional<SteadyTime> next_due() const;

  /// Gives the instance's checks the statuses of their leases. Returns whether one of them has changed.
  bool apply_statuses(const std::string& key, Instance& instance) const;
  /// Whether a check fails. Another node may then forget the instance.
  bool is_down(const std::string& key) const;
  bool is_forgotten(const std::string& key) const;
  /// The text of the check's last result.
  std::string_view output(const std::string& key, std::size_t nth) const;
  bool holds() const { return held_since_.has_value(); }

 private:
  struct Lease {
    std::size_t definition = 0;
    Nanos period{0}, forget{0};
    SteadyTime renewed{0};        ///< of a probe: the time of its next run
    SteadyTime failing_since{0};  ///< of a check that has not passed yet: the time of its registration
    std::unique_ptr<std::string> output = {};
    std::uint16_t failures = 0, most_failures = 1;
    CheckKind by = CheckKind::ttl;
    CheckStatus status = CheckStatus::starting, before_silence = CheckStatus::passing;
    bool silent = false, closed = false, probing = false;
    bool eager = false;       ///< a probe that runs each second, until it passes
    bool has_result = false;  ///< its row is not `starting`
  };
  struct Entry {
    std::vector<Lease> leases;
    SteadyTime due = SteadyTime::max();  ///< its place in due_; the real time may be later
    bool forgotten = false;
  };
  using Entries = std::map<std::string, Entry>;
  using Place = Entries::iterator;
  struct Earlier {
    bool operator()(Place a, Place b) const {
      return std::tie(a->second.due, a->first) < std::tie(b->second.due, b->first);
    }
  };

  SteadyTime time_of(SteadyTime steady);
  static void rearrange(std::vector<Lease>& leases, const Instance& instance);
  Lease* connection_of(Place place);
  void set_status(Place place, Lease& lease, CheckStatus status);
  void fall_silent(Place place, Lease& lease);
  SteadyTime due_of(const Lease& lease) const;
  SteadyTime forgotten_at(const Entry& entry) const;
  void schedule(Place place);
  void expire(Place place, std::vector<DueProbe>& probes);
  bool is_mass_silence() const;
  void review_silence();

  Entries entries_;
  std::set<Place, Earlier> due_;
  std::set<std::string> changed_;
  bool begun_ = false, decides_ = true;
  SteadyTime now_{0};  ///< the book's time at the last call
  Nanos stopped_{0};   ///< the steady time minus the book's
  bool fell_silent_ = false;
  SteadyTime next_review_{0};
  std::optional<SteadyTime> held_since_;
};

}  // namespace sluice::broker
