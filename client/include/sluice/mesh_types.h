// The classes behind sluice/mesh.h. They have a namespace of their own, because many programs have their own
// `Identity` and say `using namespace sluice`. Only programs that include sluice/mesh.h get the names in `sluice`.
#pragma once

#include <sluice/pending.h>

#include <chrono>
#include <map>
#include <vector>

/// The classes of the mesh. sluice/mesh.h makes them `sluice::Identity` and so on.
namespace sluice_mesh {

using sluice::Callback, sluice::Error, sluice::Pending, sluice::Result;

/// The options of Client::identity_with().
struct IdentityOptions {
  std::vector<std::string> services = {};  ///< at most 64; none for a program that only calls
  /// A private key on P-256; empty = a new one. A start from the cache takes the key of the cached certificate instead.
  std::string key_pem = {};
};

/// All that a program needs for mutual TLS, as a server and as a client.
struct MeshCredentials {
  std::string key_pem = {};          ///< PKCS #8. It stays the same for the life of the Identity
  std::string certificate_pem = {};  ///< it has the name SERVICE.service.sluice for each service
  std::string bundle_pem = {};       ///< the CAs to trust; several during a rotation
  std::string user = {};
  std::string spiffe_id = {};       ///< spiffe://DOMAIN/user/NAME
  std::string domain = {};          ///< the cluster's trust domain
  std::int64_t expiry_time_ms = 0;  ///< of the certificate, since 1970
  friend bool operator==(const MeshCredentials&, const MeshCredentials&) = default;
};

/// An enabled user that may call a service.
struct MeshCaller {
  std::string name = {};
  std::string spiffe_id = {};  ///< the only URI of its certificates
  friend bool operator==(const MeshCaller&, const MeshCaller&) = default;
};

/// A CA in the mesh's bundle. Times count from 1970.
struct MeshAuthority {
  /// The steps of a rotation. Peers trust a CA in all of them.
  enum class Stage : std::uint8_t { next, signing, retired };
  std::string id = {};  ///< 16 hexadecimal digits, which its subject has too
  Stage stage = Stage::signing;
  std::string certificate_pem = {};
  std::int64_t created_time_ms = 0, expiry_time_ms = 0;
  /// The planned end of the stage: the CA then signs, gets or yields to a successor, or leaves the bundle.
  std::int64_t until_time_ms = 0;
};

/// The answer of Admin::mesh().
struct MeshState {
  std::string domain = {};
  std::vector<MeshAuthority> authorities = {};  ///< the oldest first; empty before the first certificate
  std::chrono::milliseconds certificate_lifetime{0};
  /// The names of the users that may call, ascending, by service. It lacks the services that the client may not see.
  std::map<std::string, std::vector<std::string>> callers = {};
};

/// A key with a certificate that the library renews. It also follows the bundle, and the callers of its services. While
/// the broker is away it keeps the last of these. Copies are handles of one identity, and the last one closes it.
/// Thread safety: any thread. No function waits.
class Identity {
 public:
  /// An empty handle. Client::identity() makes usable ones.
  Identity() = default;

  /// Returns the present key, certificate and bundle.
  MeshCredentials credentials() const;
  /// Returns the users that may call one of its services, ascending by name. An empty list admits nobody. The list is
  /// empty while the broker refuses this client's login, or its right to serve.
  std::vector<MeshCaller> callers(std::string_view service) const;
  /// Calls `changed` on the library's thread once at first, and then after each change of credentials(), callers() or
  /// failure(). An identity may have several such callbacks. A copy of the handle in a callback keeps it open.
  void watch(Callback<void()> changed) const;
  /// Whether changes may be missing, because the broker is away or refuses this client.
  bool stale() const;
  /// The reason why the identity is of no use at present: unauthenticated, unauthorized, or timed_out (the certificate
  /// has expired). The library goes on trying, and the failure ends when it succeeds.
  std::optional<Error> failure() const;
  /// Ends the renewals and the following. No callback comes after the call has completed.
  Pending<void> close() const;

  struct Impl;
  explicit Identity(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

 private:
  std::shared_ptr<Impl> impl_;
};

}  // namespace sluice_mesh
