// An Identity follows the bundle and its callers at one node, and asks that node for certificates. See sluice/mesh.h.
//
// Invariants: the program gets the handle when there is a certificate whose CA is in the bundle. From then on the key
// stays, and only a close ends the identity. A refusal empties the callers, also in the cache. An outage changes nothing.
// Thread safety: the loop's thread, except where noted. Owner: Core, from start() to end().
#pragma once

#include <sluice/mesh_types.h>

#include "client/core/platform/certificate_times.h"
#include "client/core/platform/identity_cache.h"
#include "protocol/transport/net/mesh_certificates.h"

namespace sluice {
Pending<sluice_mesh::Identity> start_identity(const std::shared_ptr<Core>& core, sluice_mesh::IdentityOptions options,
                                              std::chrono::milliseconds timeout);
}

struct sluice_mesh::Identity::Impl final : sluice::ClusterObserver, std::enable_shared_from_this<Impl> {
  /// The state that the program sees.
  struct Shown {
    MeshCredentials credentials;
    std::map<std::string, std::vector<std::string>> callers;
    std::optional<Error> failure;
  };

  /// `services` are in lower case, and ascending.
  Impl(std::shared_ptr<sluice::Core> on, std::vector<std::string> services, sluice::broker::MeshKey key)
      : core(std::move(on)), services_(std::move(services)), key_(std::move(key)) {}

  void start(sluice::SteadyTime deadline, Callback<void(Result<void>)> started);
  void watch(const Callback<void()>& changed);
  void end(const Error& why);
  void cluster_changed() override;

  // For any thread.
  void let_go();
  std::shared_ptr<const Shown> shown() const;
  const std::shared_ptr<sluice::Core> core;
  std::atomic<bool> stale = true;

 private:
  sluice::CertificateTimes::Now now() const;
  /// Does all that is due, and sets the timer.
  void step();
  // The bundle and the callers.
  void follow();
  void take(const sluice::native::Frame& frame);
  void unfollow();
  void refuse(const Error& why);
  // The certificate.
  std::vector<std::string> served() const;
  bool trusts(const sluice::native::pb::Certified& certificate) const;
  bool needs_certificate() const;
  void ask_for_certificate();
  void renewal_failed(const Error& why);
  void report_late_renewal();
  // In identity_showing.cc.
  void finish_start();
  void start_from_cache();
  void store();
  std::optional<Error> present_failure() const;
  void show();

  const std::vector<std::string> services_;
  sluice::broker::MeshKey key_;
  Callback<void(Result<void>)> started_;  ///< set until the program has its answer
  sluice::SteadyTime deadline_{0};
  sluice::Clock::TimerId timer_ = 0;
  bool ended_ = false;

  sluice::ConnectionPtr connection_;
  std::uint32_t id_ = 0;
  bool is_current_ = false;  ///< `mesh_` has come over `connection_`
  sluice::native::pb::MeshDescription mesh_;
  std::optional<Error> refusal_;   ///< of the login or the following
  std::optional<Error> obstacle_;  ///< the last error of a node that is connected
  sluice::SteadyTime follow_at_{0};

  sluice::native::pb::Certified certificate_;
  std::vector<std::string> certified_;  ///< the services in `certificate_`
  sluice::CertificateTimes times_;
  std::uint64_t question_ = 0, last_question_ = 0;  ///< the CERTIFY whose answer counts; 0: none
  sluice::SteadyTime ask_at_{0};
  sluice::Nanos pause_{0};
  std::optional<sluice::SteadyTime> report_at_;  ///< set while a renewal is due
  bool reported_ = false;

  std::optional<sluice::IdentityCache> cache_;
  bool tried_cache_ = false, is_unstored_ = false, is_unshown_ = false;
  std::vector<Callback<void()>> watchers_;
  std::atomic<bool> muted_ = false;  ///< the program has closed it, and end() is on its way
  mutable std::mutex mutex_;
  std::shared_ptr<const Shown> shown_ = std::make_shared<Shown>();  ///< guarded by mutex_
};
