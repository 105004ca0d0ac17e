// The certificate that a node's listeners present, kept current by a thread of its own.
//
// The thread starts when a certificate is first needed. Every 30 s it reads the operator's files, or renews the node's
// own certificate if that is due. Invariants: a failure leaves the last good certificate in use. A valid certificate
// is never replaced by one that has expired or is not valid yet. Only ensure() and stop() wait for files.
// Thread safety: any thread. Owner: Node, which calls stop() before it unlocks the directory.
#pragma once

#include <condition_variable>
#include <memory>
#include <mutex>
#include <optional>
#include <thread>

#include "broker/app/directory/certificate_files.h"
#include "broker/core/console/certificate_faults.h"

namespace sluice::broker {

class NodeCertificates final : public TlsNode,
                               public CertificateSource,
                               public std::enable_shared_from_this<NodeCertificates> {
 public:
  static constexpr Nanos kCheckInterval = std::chrono::seconds(30);

  /// Does no I/O. `memory_bytes` is the machine's memory, of which TLS connections may use an eighth.
  NodeCertificates(Settings settings, std::uint64_t memory_bytes, Nanos check_interval = kCheckInterval);
  ~NodeCertificates() override { stop(); }

  /// Checks the settings, and reads the operator's files if there are some. Errors: config, limit_reached.
  Result<void> start();
  void stop();
  /// Makes the next check happen at once.
  void check_soon();
  bool offers_tls() const { return settings_.tls_cert != kNoTls; }
  /// When the certificate in use expires; nullopt while none is in use.
  std::optional<WallTime> expiry() const;
  CertificateFaults faults() const;

  // For SharedCa.
  HeldCa own_ca() const;
  /// Names the CA of the cluster. If the node has another one, its thread replaces that, and changes_ca() until then.
  /// A new CA stays in doubt.
  void take_ca(const HeldCa& ca);
  bool changes_ca() const;
  /// The other members may have another CA.
  void doubt_ca();

  Result<std::shared_ptr<const TlsIdentity>> identity() override;
  Result<CertificateInfo> ensure() override;
  void describe(Clock& clock, UniqueFunction<void(Result<CertificateInfo>)> done) override;

 private:
  /// Starts the thread if it does not run. Errors: not_ready, and that of the last check.
  Result<std::shared_ptr<const LoadedCertificate>> current();
  void describe_until(Clock& clock, SteadyTime limit, Nanos delay, UniqueFunction<void(Result<CertificateInfo>)> done);
  void run();
  Result<void> refresh();
  /// Needs `files_mutex_`.
  Result<LoadedCertificate> refresh_own(WallTime now, const HeldCa& next_ca);

  const Settings settings_;
  const Nanos check_interval_;

  std::mutex files_mutex_;  ///< guards the next two, and is taken before `mutex_`
  std::optional<OwnCertificates> own_;
  std::string warned_;  ///< the last warning, which is not repeated

  mutable std::mutex mutex_;  ///< guards the rest; never held during I/O
  std::condition_variable changed_;
  std::shared_ptr<const LoadedCertificate> loaded_;
  std::optional<Error> failure_;  ///< of the last check
  HeldCa ca_;
  HeldCa next_ca_;  ///< replaces `ca_` at the next check, unless its text is empty
  bool ca_is_in_doubt_ = false;
  bool due_ = false, stopped_ = false;
  std::thread thread_;
};

}  // namespace sluice::broker
