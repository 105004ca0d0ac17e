// The service registry. It makes all changes of instances: those that clients ask for, and those that the leases
// demand. Only the object on the platform's thread is used.
//
//   a client's call ---------------------------+
//                                              v
//   heartbeats, probes, time --> LeaseBook --> InstanceWrites --> the table --> take_instance() --> LeaseBook, holders
//
// In a cluster every node writes the changes that its clients cause. The controller's node decides on silence, and runs
// the probes. A probe of a loopback address runs on the node that took its registration.
//
// Owner: ShardServices. Thread safety: the platform's thread.
#pragma once

#include <optional>
#include <set>

#include "broker/api/registry_stats.h"
#include "broker/core/registry/discovery_options.h"
#include "broker/core/registry/lease_book.h"
#include "broker/service/registry/instance_holders.h"
#include "broker/service/registry/instance_hosts.h"
#include "broker/service/registry/instance_writes.h"
#include "broker/service/registry/last_tokens.h"
#include "broker/service/registry/lease_signs.h"
#include "protocol/base/line_budget.h"

namespace sluice::broker {

class RegistryService final : public InstanceKeeper {
 public:
  static constexpr ServiceName kName = ServiceName::registry;

  RegistryService(ServiceContext& context, PlatformService& platform);
  ~RegistryService() { stop(); }
  RegistryService(const RegistryService&) = delete;
  RegistryService& operator=(const RegistryService&) = delete;

  /// The resolver has to live while calls come, and must not outlive this object.
  void configure(const DiscoveryOptions& options, HostResolver& resolver);
  /// Clients can reach the node from now on, so leases may expire. The prober has to live until stop().
  void begin(Prober& prober);
  /// Clients can't renew their leases any more, so none expires.
  void stop();

  // Messages of Registrars. `holder` is the connection whose instance it is.
  void add(const CallerPtr& caller, std::optional<HolderId> holder, HeldInstance held, InstanceDone done);
  void change(const CallerPtr& caller, std::optional<HolderId> holder, InstanceChange change, InstanceDone done);
  void report(CheckReport report, InstanceDone done);
  void fire_event(const CallerPtr& caller, std::string name, std::string json, InstanceDone done);
  /// A change of a node affects all its instances, so the caller must be allowed to serve each. Other keys pass.
  Result<void> require_for_node(const Caller& caller, const std::string& key) const;
  void heard(HolderId holder);
  void closed(HolderId holder);

  void take_sign(const LeaseSign& sign);
  /// The controller has another leader, or a node is down or up. The clients of a lost node need time to find another.
  void nodes_changed(bool lost_one);

  // InstanceKeeper
  void take_moves(const TableChanges& changes) override;
  void take_instance(const Row& row, const Instance* instance) override;
  void take_routes(const TableChanges& changes) override;
  std::string_view check_output(const Row& instance, std::size_t nth) const override {
    return leases_.output(instance.key, nth);
  }

  const LeaseBook& leases() const { return leases_; }
  RegistryStats stats() const;

 private:
  struct Registration {
    CallerPtr caller;
    std::optional<HolderId> holder;
    HeldInstance held;
    std::string key;
    std::string last_key = {};  ///< of one that resumes; it differs if the program had another address
  };
  struct WrittenRollout {
    std::string version;
    std::uint32_t percent = 0;
    SteadyTime at{0};
  };
  SteadyTime now() const { return context_.clock.steady(); }
  InstancePtr stored(const std::string& key) const;
  std::string advertised_host() const;
  RegistrationOrigin origin_of(const Caller& caller) const;
  bool may_serve(const Caller& caller, std::string_view key) const;
  void write_registration(Registration registration, InstanceDone done);
  std::vector<InstancePtr> replaced_by(const InstanceDraft& draft, const Registration& asked) const;
  Result<void> draft_registration(InstanceDraft& draft, const Registration& asked);
  void note_collision(const Instance& before, const Instance& after);
  void registered(const Registration& asked);
  Result<void> draft_change(InstanceDraft& draft, const Caller& caller, std::optional<HolderId> holder,
                            const InstanceChange& change);
  // registry_catalog.cc
  void add_parts(const CallerPtr& caller, const InstanceChange& change, InstanceDone done);
  Result<void> draft_parts(InstanceDraft& draft, const Caller& caller, const Instance& parts);
  void remove_node(const CallerPtr& caller, const std::string& key, InstanceDone done);
  void change_catalog(const CallerPtr& caller, InstanceChange change, InstanceDone done);
  void note_node_facts(const Row& row, const Instance* instance);
  void follow_nodes();

  void write_state(std::string key, InstanceDone done);
  void draft_state(InstanceDraft& draft, const std::string& key);
  void advance_at(SteadyTime when);
  void advance();
  const NodeInfo* home_of(const Instance& instance, const InstanceCheck& check) const;
  void run_probe(LeaseBook::DueProbe probe);

  ServiceContext& context_;
  const RegistryView& view_;
  InstanceWrites writes_;
  InstanceHolders holders_;
  InstanceHosts hosts_{context_.clock};
  bool unique_ids_ = false;
  std::map<std::string, std::uint64_t> claims_;     ///< the tokens of the registrations in the current write, by key
  std::set<std::string> unfollowed_;                ///< the instances that may lack the facts of their nodes
  std::map<std::string, WrittenRollout> rollouts_;  ///< by service
  LastTokens tokens_;
  LeaseBook leases_;
  LeaseSigns signs_{context_};
  Prober* prober_ = nullptr;  ///< between begin() and stop()
  Clock::TimerId timer_ = 0;
  SteadyTime timer_at_{0};
  RegistryStats counts_;
  LineBudget lines_{10, std::chrono::seconds(10)};
};

}  // namespace sluice::broker
