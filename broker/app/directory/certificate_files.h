// The files behind the node's certificate: the operator's pair, or the node's own in DATA/tls.
//
//   DATA/tls/ca.key    the CA's key and certificate (0600). Clients have its hash, so only the cluster's replaces it.
//   DATA/tls/ca.pem    a copy of the CA's certificate, for clients
//   DATA/tls/node.pem  the node's key and chain (0600). It is made again whenever it is missing, damaged or due.
//
// Invariants: each file is replaced at once and durably. Everything here blocks, and uses the real file system.
// Thread safety: one thread at a time. Owner: NodeCertificates.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "broker/api/certificate_source.h"
#include "broker/app/ca_choice.h"
#include "broker/app/settings/settings.h"
#include "protocol/transport/net/certificates.h"

namespace sluice::broker {

/// Replaces a file durably. It does not use the Disk seam, which has no modes. Blocks. Errors: io_error.
Result<void> write_key_file(const std::string& directory, std::string_view name, std::string_view text, unsigned mode);

struct LoadedCertificate {
  std::shared_ptr<const TlsIdentity> identity;
  CertificateInfo info;
  WallTime valid_from{0};          ///< of the operator's whole chain
  std::string missing_names = {};  ///< advertised hosts that the operator's certificate lacks, separated by commas
  bool for_servers = true;
};

/// The names for the node's own certificate: localhost and its addresses, the names of this host, the
/// advertised ones, the hosts that the node listens on, and `tls.names`. It asks no name service.
std::vector<std::string> certificate_names(const Settings& settings);

/// Checks that `tls.cert` and `tls.key` go together, and reads their files if they name some.
/// Without files, the result has no identity. Errors: config.
Result<LoadedCertificate> read_operator_files(const Settings& settings);
/// Says why clients refuse the operator's certificate at this time, and what to do. Empty: it is valid.
std::string why_untimely(const Settings& settings, const LoadedCertificate& loaded, WallTime now);
/// Says why clients refuse the operator's certificate at any time: for its purpose or its names. Empty: it fits.
std::string why_unfit(const Settings& settings, const LoadedCertificate& loaded);
/// The system's time, by which certificates are judged.
WallTime certificate_time();

class OwnCertificates {
 public:
  static constexpr std::chrono::days kAuthorityLifetime{3653}, kLifetime{90};
  /// Certificates begin so much earlier, for clients whose clocks are behind.
  static constexpr std::chrono::hours kBackdated{1};

  OwnCertificates(const std::string& data_dir, std::vector<std::string> names)
      : directory_(data_dir + "/tls"), names_(std::move(names)) {}

  /// Reads or makes the CA and the certificate. Renews the certificate after two thirds of
  /// its lifetime, and if it lacks a name. Errors: io_error, corrupt (the CA), internal.
  Result<LoadedCertificate> refresh(WallTime now);
  /// Checks the CA that a start would find, and writes nothing. Errors: as above.
  Result<void> check() const;
  /// The CA in use, after a refresh().
  HeldCa authority() const { return {authority_.key_pem + authority_.chain_pem, authority_facts_.valid.from, is_new_}; }
  /// Takes the `ca.key` of another node. The next refresh() makes a certificate from it. Errors: config.
  Result<void> replace_authority(const HeldCa& ca);

 private:
  Result<TlsIdentity> read_authority() const;
  Result<void> open_authority(WallTime now);
  /// Keeps HeldCa::is_new over a restart: `ca.unconfirmed` has the certificate of a new CA.
  Result<void> mark_authority(const TlsIdentity& authority, bool is_new);
  /// Takes `identity` if it is good at this time.
  bool adopt(TlsIdentity identity, WallTime now);

  const std::string directory_;
  const std::vector<std::string> names_;
  TlsIdentity authority_;
  bool is_new_ = false;
  CertificateFacts authority_facts_;
  LoadedCertificate loaded_;
  Validity valid_;  ///< of `loaded_`
};

}  // namespace sluice::broker
