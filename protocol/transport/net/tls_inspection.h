// One handshake that finds out how a server speaks TLS, as bytes in and bytes out. It goes on after a certificate that it
// does not trust, and it sends no data. Thread safety: one thread at a time. Owner: the mesh's agent.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <string_view>

namespace sluice::broker {

class TlsInspection {
 public:
  struct Options {
    std::string server_name, bundle_pem, certificate_pem, key_pem;
  };
  struct Facts {
    bool ended = false;
    std::string failure;           ///< of the handshake
    bool has_certificate = false;  ///< the following facts need it
    std::string distrust;          ///< why it does not fit the bundle and the name
    bool is_ours = false;          ///< it is the certificate of the options
    std::chrono::seconds valid_for{0};
    bool asks_for_certificate = false;
  };

  explicit TlsInspection(const Options& options);
  ~TlsInspection();

  /// The bytes that the server is to get now. The last ones close the session.
  std::string take_output();
  void take_input(std::string_view bytes);
  const Facts& facts() const { return facts_; }

 private:
  struct Session;
  void look_at_certificate();

  const std::unique_ptr<Session> session_;
  Facts facts_;
};

}  // namespace sluice::broker
