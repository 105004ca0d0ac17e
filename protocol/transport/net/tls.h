// TLS 1.2 and 1.3 over any Stream, for both sides of a connection. This header does not expose OpenSSL.
//
// Invariants: OpenSSL is not initialised before the first handshake or TlsClient::make(). Sessions are never resumed
// or renegotiated. Streams keep what they need, so they may outlive their TlsServer or TlsClient, but not their loop.
// Thread safety: as each class says. Owner: protocol/transport/net.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/transport/net/event_loop.h"
#include "protocol/transport/net/stream.h"

namespace sluice::broker {

/// The first byte of a ClientHello.
inline constexpr std::byte kHandshakeRecord{0x16};
/// The number of first bytes that is_client_hello() needs.
inline constexpr std::size_t kClientHelloSignBytes = 3;
/// Whether the first bytes of a connection begin a handshake record of TLS.
inline bool is_client_hello(ByteSpan first) {
  return first.size() >= kClientHelloSignBytes && first[0] == kHandshakeRecord && first[1] == std::byte{3} &&
         first[2] >= std::byte{1} && first[2] <= std::byte{4};
}

/// A certificate, followed by those of its issuers, and its private key.
struct TlsIdentity {
  std::string chain_pem, key_pem;
};

/// The state that the TlsServers of a node share. Thread safety: any thread.
class TlsNode {
 public:
  /// The memory that one connection counts for.
  static constexpr std::size_t kConnectionBytes = 24U << 10;
  explicit TlsNode(std::size_t most) : max_connections(most) {}
  virtual ~TlsNode() = default;
  /// The identity for new handshakes. Never blocks for long. Errors: not_ready (it is being made; ask again), others.
  virtual Result<std::shared_ptr<const TlsIdentity>> identity() = 0;
  /// The identity for a client that names a server (SNI); nullptr: that of identity(). The name is as certificate_name()
  /// writes it. The thread of the handshakes calls this. Return the same pointer while an identity stays the same.
  virtual std::shared_ptr<const TlsIdentity> identity_for(std::string_view /*server_name*/) { return nullptr; }

  const std::size_t max_connections;
  std::atomic<std::size_t> connections{0};
  std::atomic<std::uint64_t> handshakes{0}, failed_handshakes{0}, refused_connections{0};
  /// The handshakes of the latest series that one side has rejected, and the steady time at which that series lapses.
  std::atomic<std::uint64_t> rejections{0};
  std::atomic<std::int64_t> rejections_lapse_ns{0};
};

struct TlsServerOptions {
  /// For ALPN, the preferred one first. A client that offers none of them gets no protocol, and no error.
  std::vector<std::string> protocols = {};
  /// Called on the loop before each handshake; empty: never. The client may show any certificate, or none. The stream's
  /// peer_certificates() has the chain from the end of the first read on.
  std::function<bool()> asks_for_certificate = {};
};

/// The server's side on one loop. It has an OSSL_LIB_CTX of its own, so that loops share no locks.
/// A thread of its own computes the handshakes. It starts with the first one.
/// Thread safety: the loop's thread. Destroy it and its streams on that thread, or after the thread has ended.
class TlsServer {
 public:
  /// It keeps the contexts of so many identities, and drops the one that was used longest ago.
  static constexpr std::size_t kMostContexts = 64;

  TlsServer(EventLoop& loop, std::shared_ptr<TlsNode> node, TlsServerOptions options = {});
  /// Replaces `stream` by a stream that speaks TLS over it. `received` are the bytes that were read from it. No read
  /// or write may be under way. If the handshake fails, the first read fails with `malformed`.
  /// Errors, which leave `stream` as it is: limit_reached.
  Result<void> upgrade(std::unique_ptr<Stream>& stream, ByteSpan received);
  /// Whether a step of a handshake waits or runs. The loop then gets work without any further input.
  bool busy() const;

 private:
  struct Shared;
  std::shared_ptr<Shared> shared_;
};

/// Which certificates a client accepts.
struct TlsTrust {
  enum class Kind : std::uint8_t {
    system,   ///< those of the CAs in the system's store
    pin,      ///< `value` is `sha256:` and the hash of a CA's certificate (DER), which the server sends in its chain
    file,     ///< `value` is the path of a PEM file with certificates of CAs
    anybody,  ///< every certificate, for any name
    pem,      ///< `value` is PEM text with certificates of CAs
  };
  Kind kind = Kind::system;
  std::string value = {};
};

/// The client's side. Thread safety: any thread.
class TlsClient {
 public:
  /// Reads the files that `trust` needs. The client offers `protocol` by ALPN, unless it is empty. It shows
  /// `identity` to a server that asks for a certificate. Errors: config.
  static Result<std::shared_ptr<TlsClient>> make(const TlsTrust& trust, std::string_view protocol = {},
                                                 const TlsIdentity* identity = nullptr);

  /// Shakes hands over `stream`, and checks that the certificate names `host`, a name or an address without brackets.
  /// `done` is called once, on the loop, and never inside this call. The handshake has no time limit. The returned
  /// function gives it up; `done` is then not called. Give up every unfinished handshake before the loop ends.
  /// Errors: config (the certificate is not accepted), unsupported (the peer's answer is no TLS that we
  /// speak), io_error (the connection ended).
  UniqueFunction<void()> connect(EventLoop& loop, std::unique_ptr<Stream> stream, const std::string& host,
                                 UniqueFunction<void(Result<std::unique_ptr<Stream>>)> done) const;

  /// Gives another library's SSL_CTX these CAs, and the same least version and strength. Not for `pin` or `anybody`.
  bool lend_trust(void* ssl_context) const;
  /// Continues "the certificate" for such a library's verify result. Without an error there, the name was wrong.
  std::string objection(long verify_result, const std::string& host) const;

  struct Context;  ///< only this folder sees it
  explicit TlsClient(std::shared_ptr<Context> context) : context_(std::move(context)) {}

 private:
  std::shared_ptr<Context> context_;
};

/// TLS 1.3 between two sides that have the same key, without certificates. Each connection also has a fresh key
/// exchange. Thread safety: any thread.
class TlsKey {
 public:
  static constexpr std::size_t kBytes = 32;
  enum class Side : std::uint8_t { dials, accepts };

  /// `key` has kBytes. Errors: internal.
  static Result<std::shared_ptr<const TlsKey>> make(std::string key);

  /// Reads and writes wait for the handshake, which has no time limit. They fail with `config` if the keys differ.
  std::unique_ptr<Stream> secure(EventLoop& loop, std::unique_ptr<Stream> stream, Side side) const;

  struct Context;  ///< only this folder sees it
  explicit TlsKey(std::shared_ptr<Context> context) : context_(std::move(context)) {}

 private:
  std::shared_ptr<Context> context_;
};

}  // namespace sluice::broker
