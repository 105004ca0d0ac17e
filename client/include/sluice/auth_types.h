// The classes behind sluice/auth.h. They have a namespace of their own, for the same reason as those of config_types.h.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

/// The classes of access. sluice/auth.h makes them `sluice::AuthStatus` and so on.
namespace sluice_auth {

/// A client of the last day that `sluice auth require` would cut off.
struct UnguardedClient {
  std::string address = {}, client_id = {}, software = {};
  std::string protocol = {};  ///< kafka, native, http or dns
  std::string principal = {};
  bool anonymous = false;    ///< it did not log in
  bool plaintext = false;    ///< it came from another machine, without TLS
  std::int64_t last_ms = 0;  ///< ms since 1970
};

/// An operation that the broker has denied during the last day.
struct DeniedOperation {
  std::string principal = {}, operation = {};
  std::string resource = {}, name = {};  ///< the type, such as topic, and the name
  std::string command = {};              ///< permits the operation
  std::uint64_t count = 0;
  std::int64_t last_ms = 0;  ///< ms since 1970
};

/// The certificate of a broker.
struct BrokerCertificate {
  bool offered = false;  ///< false: the broker refuses TLS
  /// The broker's own CA, and its hash as connection lines have it. Empty: the broker has the operator's certificate.
  std::string ca_pem = {}, ca_pin = {};
  std::int64_t expires_ms = 0;  ///< ms since 1970; 0 = unknown
};

/// The broker's verdict on a token or a certificate of an outside issuer.
struct CheckedCredential {
  std::string failure = {};  ///< the check that has failed; empty = the credential is valid
  std::string issuer = {};   ///< empty = none fits
  std::string subject = {}, principal = {};
  std::vector<std::string> roles = {};
  std::int64_t expires_ms = 0;  ///< ms since 1970
  bool logs_in = false;         ///< false = only gateways accept it
};

/// A client's identity, and its broker's posture.
struct AuthStatus {
  std::string principal = {};
  bool administrator = false;
  std::vector<std::string> roles = {};
  bool requires_login = false, requires_tls = false;
  /// Whether the client has Describe on the cluster. Otherwise it gets no clients, and only its own denials.
  bool complete = false;
  std::vector<UnguardedClient> clients = {};  ///< the latest first
  std::vector<DeniedOperation> denials = {};  ///< likewise
  std::int64_t broker_time_ms = 0;
  std::string kafka_address = {};      ///< HOST:PORT
  BrokerCertificate certificate = {};  ///< only if it was asked for
  /// The nodes of a cluster that have not answered. The two lists lack their entries.
  std::vector<std::int32_t> silent_nodes = {};
};

}  // namespace sluice_auth
