// The instances of one service, for all routes that lead there.
//
// Invariants: pick() does not block while is_ready(). Thread safety: the loop's thread. Owner: those routes.
#pragma once

#include <sluice/discovery.h>

#include <map>
#include <set>
#include <string>

#include "client/gateway/base/board.h"
#include "client/gateway/base/context.h"
#include "client/gateway/targets/mesh_identity.h"
#include "client/gateway/targets/slow_callers.h"

namespace sluice::gateway {

class Backend {
 public:
  /// The keys of a backend's rows have this prefix, the service in lower case, a slash, and perhaps an instance's id.
  static constexpr std::string_view kRows = "service/";

  /// All backends share `identity`, which exists only while one of them needs it.
  Backend(const Context& context, std::weak_ptr<MeshIdentity>& identity, std::string name);

  const Service& service() const { return service_; }
  bool is_ready() const { return is_ready_; }
  /// Chooses by the service's policy, and leaves out the instances that speak only gRPC.
  /// Errors: unsupported (only these are up), and those of Service::pick().
  Result<Choice> pick(const std::string& key, const std::vector<Endpoint>& except, bool affinity = false) const;
  const std::shared_ptr<MeshIdentity>& identity();
  /// A call has found an instance that the gateway must not call. The problem lasts for some seconds.
  void report(Problem problem);
  /// A call has found none. That problem lasts until there is one.
  void report_no_instance(const Error& why);
  /// A retry hides from callers that an instance takes no connection, so three in a row become a problem.
  void note_refusal(const Choice& instance);
  void note_answer(const Choice& instance);
  /// Only calls find these two problems, so they are rows of the board, which outlast this gateway. This stores their
  /// changes, and raises those of other gateways. Call it once a second.
  void share_problems(Board& board);

  std::size_t calls_under_way = 0;
  SlowCallers slow_callers;  ///< among these calls

 private:
  struct Refusals {
    Refusals(Problems& problems, std::string service) : problem(problems, std::move(service)) {}
    std::uint64_t count = 0;
    ProblemSlot problem;
  };

  void follow();
  void look();
  void take(const InstanceChange& change);
  void review();
  void review_identity();
  std::set<std::string> ids_that_are_up() const;
  Refusals& refusals_of(const std::string& id);
  void raise_refusals(const std::string& id);
  void raise_lack(const Error& why);
  /// `id` is empty for the lack of instances.
  void end_problem(ProblemSlot& problem, const std::string& id);
  void report(const Error& failure) { following_.raise("the gateway can't call the service " + name_, failure); }

  const Context& context_;
  const std::string name_;
  std::weak_ptr<MeshIdentity>& shared_identity_;
  std::shared_ptr<MeshIdentity> identity_;
  Service service_;
  std::set<std::string> in_mesh_;                ///< the keys of the instances with a `mesh` endpoint
  std::map<std::string, Endpoint> grpc_only_;    ///< those among them that are up with `--mesh grpc`
  std::map<std::string, Refusals> refusals_;     ///< by the ids of instances that are up
  std::map<std::string, std::string> unshared_;  ///< the new values of rows, by the ids in their keys
  bool is_ready_ = false;
  ProblemSlot following_, calling_, lacking_, speaking_;
  Deadline next_look_, calls_work_;
  Lifetime life_;
};

}  // namespace sluice::gateway
