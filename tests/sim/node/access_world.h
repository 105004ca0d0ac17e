// A world of one seed on a guarded node. An administrator changes users, secrets, roles and rules, while clients log in,
// produce, wait in fetches and subscribe. The node crashes or stops. run() returns the first violation of these promises:
//
// - A request that begins after a change was acknowledged obeys it, on every shard.
// - No waiting fetch and no subscription is served by a right that was revoked more than a second before.
// - A client that has had a right all along is not refused, and its subscription gets the topic.
// - A start has every acknowledged change, and all or nothing of a change that was under way.
//
// Owner: the test. One thread.
#pragma once

#include <functional>
#include <map>
#include <set>

#include "tests/sim/node/history.h"
#include "tests/sim/node/node_life.h"

namespace sluice::broker::sim {

class AccessWorld {
 public:
  explicit AccessWorld(std::uint64_t seed);
  ~AccessWorld();

  std::string run();
  std::string summary() const;

  struct Counts {
    std::uint64_t served = 0, denied = 0, revoked = 0, logins = 0, failed_logins = 0, starts = 0;
  };
  const Counts& counts() const { return counts_; }

 private:
  /// The table as the administrator means it.
  struct Model {
    std::map<std::string, bool> enabled;  ///< by user
    std::map<std::string, std::string> secrets;
    std::set<std::string> in_role;
    std::set<Rule> rules;

    bool admits(const std::string& user) const { return enabled.contains(user) && enabled.at(user); }
    bool allows(const std::string& user, Operation operation, const std::string& topic) const;
    bool is_in(const AuthView& view) const;
  };
  /// A model may apply from the moment at which it is written, until the next one is acknowledged.
  struct Period {
    Model model;
    SteadyTime until = SteadyTime::max();
  };
  struct Client;

  void start_node();
  void end_node(bool in_order);
  bool runs_until(const std::function<bool()>& condition);
  void administer();
  std::vector<RowChange> change(Model& model);
  /// Whether a model that may have applied since `since` gives this answer.
  bool may_answer(SteadyTime since, bool answer, const std::function<bool(const Model&)>& question) const;
  void judge(const Client& client, Operation operation, const std::string& topic, SteadyTime since, bool served);
  void log_in(Client& client);
  void work(Client& client);
  void check_subscription(const Client& client);
  template <class All>
  const auto& any_of(const All& all) {
    return all[random_.below(all.size())];
  }

  const std::uint64_t seed_;
  SeededRandom random_;
  SimScheduler scheduler_;
  SimStore store_;
  History history_;
  Settings settings_;
  NodeIdentity identity_;
  std::unique_ptr<NodeLife> life_;
  std::vector<Period> periods_{1};
  bool writing_ = false;
  std::uint64_t last_secret_ = 0;
  std::vector<std::shared_ptr<Client>> clients_;
  Counts counts_;
};

}  // namespace sluice::broker::sim
