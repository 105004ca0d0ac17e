// Notices that an instance of the new version has failed.
// Invariant: the remains of an earlier deployment don't count, and neither does an orderly end. Pure. Owner: Course.
#pragma once

#include <sluice/discovery.h>

namespace sluice::cli::rollout {

class Health {
 public:
  /// `instances` are those before the deployment.
  Health(std::string version, const std::vector<Instance>& instances);
  /// Returns what has happened since the last look; empty: nothing bad.
  std::string look(const std::vector<Instance>& instances, bool has_calls);

 private:
  struct Known {
    std::string id;
    InstanceState state = InstanceState::starting;
    bool is_earlier = false;  ///< the deployment may replace it
    bool has_paused = false;  ///< it had calls, and has drained itself
  };
  std::string version_;
  std::map<std::string, Known> known_;  ///< by key
};

/// Whether its agent restarts it for changed settings.
bool restarts_in_order(const Instance& instance);
/// Quotes the agent of an instance that is not ready, for the end of a sentence. Empty: none has given a reason.
std::string why_not_up(const std::string& version, const std::vector<Instance>& instances);
/// Leaves out the instances of other versions that the policy keeps calls from, because the version need not replace them.
/// If that would leave no such instance up, all stay.
std::vector<Instance> instances_that_count(const std::string& version, ServiceSnapshot service);
/// Says why the policy keeps agents and gateways from the version, although they call others. Empty: it does not.
std::string fault_of_policy(const std::string& version, const ServiceSnapshot& service);

}  // namespace sluice::cli::rollout
