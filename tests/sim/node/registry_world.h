// A world of one seed, in which programs register, hang, die, leave and return, for minutes of virtual time. Meanwhile
// the node crashes or stops, and the network fails. run() returns the first violation of these promises:
//
// - An instance whose program has kept its lease is never removed, and is up.
// - An instance whose program has died or hangs is not offered past its bound. Later it is forgotten.
// - The first view after a start has every acknowledged registration, except those that may have gone.
// - The rows of a synced follower equal the table's at that revision, and the follower reaches the latest one.
//
// Owner: the test. One thread.
#pragma once

#include <deque>
#include <functional>
#include <map>

#include "tests/sim/node/history.h"
#include "tests/sim/node/node_life.h"

namespace sluice::broker::sim {

class RegistryWorld final : Prober {
 public:
  explicit RegistryWorld(std::uint64_t seed);
  ~RegistryWorld();

  std::string run();
  std::uint64_t hash() const { return history_.hash(); }
  std::string summary() const;

  struct Counts {
    std::uint64_t kept = 0, withdrawn = 0, forgotten = 0, held = 0,
                  recovered = 0;  ///< checks that had something to say
  };
  const Counts& counts() const { return counts_; }

 private:
  enum class Health : std::uint8_t { gone, alive, hung, dead };
  struct Program {
    int port = 0;
    CheckKind by = CheckKind::ttl;
    Health health = Health::gone;
    SteadyTime since{0};       ///< of its health
    bool registered = false;   ///< that was acknowledged, and its instance can't have been forgotten
    bool registering = false;  ///< that is under way
    std::unique_ptr<Registrar> connection = {};
    std::string key = {};
  };

  void probe(const InstanceCheck& check, UniqueFunction<void(ProbeResult)> done) override;
  void start_node();
  void end_node(bool in_order);
  bool runs_until(const std::function<bool()>& condition);
  RegistryApi& any_api() {
    return life_->api(static_cast<std::uint32_t>(random_.below(life_->shard_count()))).instances();
  }
  void follow();
  void work(Program& program);
  void register_instance(Program& program);
  void change_health(Program& program);
  void check(Program& program);

  const std::uint64_t seed_;
  SeededRandom random_;
  SimScheduler scheduler_;
  SimStore store_;
  History history_;
  Settings settings_;
  NodeIdentity identity_;
  const CallerPtr caller_ = std::make_shared<const Caller>(Caller{.address = "10.0.0.7:1", .client_id = {}});
  std::unique_ptr<NodeLife> life_;
  std::deque<Program> programs_;
  SteadyTime started_at_{0}, cut_until_{0}, held_at_{0};
  std::unique_ptr<RowReader> reader_;
  std::map<std::string, std::string> followed_;
  std::uint64_t followed_revision_ = 0;
  Counts counts_;
};

}  // namespace sluice::broker::sim
