// Chooses an instance of one service for each call. Pure: the caller passes the time.
//
// 1. The candidates are the instances that are up, have the endpoint, and have a version in the range.
//    Only the lowest rank_of() stays, and the call may then exclude some.
//    The service's policy may choose the endpoint (protocol/platform/mesh_choice.h).
// 2. The service's split chooses a part of them (protocol/platform/route_choice.h).
// 3. Two candidates are drawn at random. The cost of each is `latency x (calls under way + 1) / weight`, and its chance
//    is the other's share of both costs. So a slow instance gets few calls, and these show when it has recovered.
//    With affinity, rendezvous hashing of the key chooses instead.
// 4. Five failures in a row eject an instance for 10 seconds. The time doubles with each ejection, up to 5 minutes. At
//    most a third of the instances of one rank is ejected. A part whose instances are all ejected counts as empty.
//
// Owner: Service::Impl, under its lock.
#pragma once

#include <sluice/discovery.h>

#include <map>
#include <memory>
#include <tuple>

#include "protocol/base/clock.h"
#include "protocol/base/random.h"
#include "protocol/platform/mesh_choice.h"
#include "protocol/platform/route_choice.h"

namespace sluice {

class Balancer {
 public:
  /// An instance, and the experience with it. Calls under way keep it after the instance has gone.
  struct Member {
    Instance instance;
    double latency_ns = 0;  ///< a moving average; 0: none is known
    std::uint32_t under_way = 0, failures = 0, ejections = 0;
    SteadyTime ejected_until{0};
  };
  using MemberPtr = std::shared_ptr<Member>;

  explicit Balancer(std::uint64_t seed) : random_(seed) {}

  /// These two return the instance that was there before.
  std::optional<Instance> put(Instance instance);
  std::optional<Instance> remove(const std::string& key);
  void set_split(Split split);
  const Split& split() const { return split_; }
  void set_policy(const ServicePolicy& policy);
  const ServicePolicy& policy() const { return policy_; }
  const MeshCensus& census() const { return census_; }
  const std::map<std::string, MemberPtr>& members() const { return members_; }

  /// Begins a call. nullptr: there is no candidate.
  MemberPtr choose(const PickOptions& options, SteadyTime now);
  /// Ends a call. nullopt: its outcome is not known.
  void finish(Member& member, std::optional<bool> succeeded, Nanos took, SteadyTime now);
  std::uint64_t fallbacks() const { return fallbacks_; }

  bool needs_tls(const PickOptions& options) const;
  /// The endpoint that such a call goes to. nullptr: the instance has none.
  const Endpoint* endpoint_of(const Instance& instance, const PickOptions& options) const;

 private:
  struct Candidates {
    std::vector<MemberPtr> all;
    std::vector<std::vector<MemberPtr>> by_part;
    SplitParts empty_parts;
  };
  void count(const Instance& instance, int change);
  Candidates find_candidates(const PickOptions& options) const;
  const Candidates& candidates_for(const PickOptions& options);
  std::size_t draw(const std::vector<MemberPtr>& from, std::optional<std::size_t> except, SteadyTime now);
  void eject(Member& member, SteadyTime now);

  SeededRandom random_;
  std::map<std::string, MemberPtr> members_;  ///< by key
  Split split_;
  ServicePolicy policy_;
  MeshCensus census_;  ///< of members_
  /// By the options `endpoint`, `versions` and `mesh`, until a change.
  std::map<std::tuple<std::string, std::string, bool>, Candidates> candidates_;
  std::uint64_t fallbacks_ = 0;
};

}  // namespace sluice
